package model

import (
	"bytes"
	"strings"

	"github.com/kscope/kscope/tape"
)

// A field that was not captured reads as zero or empty, like one that the version lacks. This file
// keeps such values, and those that kscope redact has overwritten, out of the model.

// extent names the last fields of both messages that the reader of an API needs. The zero value needs
// both messages as a whole.
type extent struct{ request, response string }

// anyPart in an extent means that the reader checks each value itself.
const anyPart = "*"

// extents returns the extents of the APIs whose messages are often longer than captured packets.
func extents() map[string]extent {
	all := map[string]extent{
		"ApiVersions":     {anyPart, ""},
		"FindCoordinator": {anyPart, ""},
		"JoinGroup":       {"ProtocolType", "MemberId"},
		"SyncGroup":       {"MemberId", "ErrorCode"},
		"Heartbeat":       {"MemberId", "ErrorCode"},
		"LeaveGroup":      {"", "ErrorCode"},
		"OffsetCommit":    {"Topics", anyPart},
		"TxnOffsetCommit": {"Topics", anyPart},
	}
	for _, name := range []string{"Metadata", "Produce", "Fetch", "ShareFetch", "ListOffsets", "OffsetFetch"} {
		all[name] = extent{anyPart, anyPart}
	}
	return all
}

// covers reports whether the messages of an exchange are intact, and were captured up to an extent.
func (x *exchange) covers(e extent) bool {
	if x.Missing == 0 {
		return x.Undecoded == ""
	}
	reaches := func(missing int, body tape.Value, field string) bool {
		return missing == 0 || field == anyPart || field != "" && body.Get(field).Exists()
	}
	frames := x.Event.Exchange
	return x.Undecoded == "" && reaches(frames.Request.Missing, x.request(), e.request) && reaches(frames.Response.Missing, x.response(), e.response)
}

// skim adds an exchange that its reader cannot use. It still shows that its member is alive.
func (c *Cluster) skim(x *exchange) {
	if x.API != "JoinGroup" && x.API != "LeaveGroup" && !strings.HasSuffix(x.API, "Heartbeat") {
		return
	}
	g := c.groupIn(x)
	for _, joined := range x.client.groups { // the request can end before the name of its group
		joined.Obscured = joined.Obscured || g == nil || g == joined
	}
	if g != nil && x.API != "LeaveGroup" {
		c.hears(x, g)
		g.rebalance(x, firstOf(x.response(), "GenerationId", "MemberEpoch").Int())
	}
}

// isBlank reports whether kscope redact seems to have overwritten a key or value. It writes asterisks,
// and some letters if the batch is compressed.
func isBlank(b []byte) bool {
	return len(b) > 0 && (b[0] == '*' || b[len(b)-1] == '*') && 2*bytes.Count(b, []byte{'*'}) >= len(b)
}
