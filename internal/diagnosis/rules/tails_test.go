package rules_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/profile"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value/trait"
	"github.com/kscope/kscope/record"
)

// sampler is a doctor that takes the responses to its Fetch requests for the newest records of topics. It passes
// them through JSON, as a saved check does.
type sampler struct {
	*doctor
	like    profile.Spread
	samples map[string]*profile.Spread
}

func (s *sampler) Add(e *traffic.Event) error {
	m := e.Message(true)
	for _, p := range m.Partitions {
		name := e.TopicName(&m.Topics[p.Topic])
		if s.samples[name] == nil {
			sample := s.like
			sample.Topic, sample.Grown, s.samples[name] = name, map[int32]guarantees.Range{}, &sample
		}
		sample := s.samples[name]
		grown, isKnown := sample.Grown[p.Index]
		switch {
		case e.API == "Fetch":
			sample.SetNewest(record.NewWalker(&codec.Records.Codecs), p.Index, 0, p.Records)
		case e.API != "ListOffsets" || p.Offset == 0:
		case isKnown:
			sample.Grown[p.Index] = guarantees.Range{From: grown.From, To: p.Offset}
		default:
			sample.Grown[p.Index] = guarantees.Range{From: p.Offset, To: p.Offset}
		}
	}
	return s.doctor.Add(e)
}

func (s *sampler) AddAll(all []*traffic.Event) error {
	for _, e := range all {
		if err := s.Add(e); err != nil {
			return err
		}
	}
	return nil
}

func (s *sampler) Close(summary *traffic.Summary) error {
	var all []trait.Profile
	for _, sample := range s.samples {
		sample.Now = s.now
		all = append(all, sample.Newest())
	}
	text, err := json.Marshal(all)
	if err == nil {
		err = json.Unmarshal(text, &s.Newest)
	}
	return cmp.Or(err, s.doctor.Close(summary))
}

// tailRounds has 12 rounds with the topic orders, its group billing, and another topic. Each round has the number t.
const tailRounds = `
let other = "refunds"
let slow = false
let member = true
let at = -1
partition orders/0-5
%s
repeat 12 every 2s as t
  %s
  tool call ListGroups@4
  tool metadata orders {{other}}=1
  if member
    tool call ConsumerGroupDescribe@0 {} -> {"groups":[{"groupId":"billing","groupState":"Stable","members":[{"memberId":"a","subscribedTopicNames":["orders"],"assignment":{"topicPartitions":[{"topicName":"orders","partitions":[0,1,2,3,4,5]}]}}]}]}
  end
  if slow || at >= 0
    tool committed orders/0={{slow ? t : at}}
  end
  tool offsets orders/0-5 {{other}}/0
end
tool fetch orders/0-5=0 {{other}}/0=0 n=9999
`

// hashed returns statements that write some keys to the partitions that a hash chooses.
func hashed(name string, partitions int32, keys int) (statements string) {
	for i := range keys {
		key := fmt.Sprint("user-", i)
		statements += fmt.Sprintf("write orders/%d key=%s | ", partitioner.All()[name]([]byte(key), partitions), key)
	}
	return statements + "wait 1s | "
}

// transacted returns statements for a transaction with the epochs of its batch and its marker.
func transacted(epoch, marker, end string) string {
	return "write orders/0 producer=7 transactional epoch={{" + epoch + "}} | wait 10ms | " +
		"marker orders/0 producer=7 epoch={{" + marker + "}} " + end + " | "
}

// writtenBy returns statements for a source connector with a topic and a state.
func writtenBy(topic, state string) string {
	return "write states/0 key=status-topic-" + topic + ":connector-cdc | " +
		`write states/0 key=status-connector-cdc value={"state":"` + state + `","worker_id":"w1:8083"} | tool fetch states/0=0 n=2 | `
}

const (
	beats      = `let other = "heartbeat" | repeat 15 every 1s | write heartbeat/0 | end | `
	slowGroup  = "let slow = true | "
	steadyFlow = "repeat 15 every 1s | write orders/0 | end | "
	registered = `write orders/0 n=30 value="\x00\x00\x00\x00\x07a%d" | `
	letters    = "write refunds/0 header=kafka_dlt-original-topic=orders;kafka_dlt-exception-fqcn=Oops"
	retries    = "write orders-retry-0/0 header=kafka_original-topic=orders;kafka_exception-fqcn=a.Failed"
	twice      = "write orders/0 key=a value=v{{t}} timestamp={{start}} | "
	// twoInstances write each record a few milliseconds apart, and sometimes in the same one.
	twoInstances = "write orders/0 n=2 keys=a,b value=v{{t}} timestamp={{start + 2000 * t}} | " +
		"write orders/0 n=2 keys=a,b value=v{{t}} timestamp={{start + 2000 * t + t % 6}}"
)

var dated = `write orders/0 n=2 keys=a,b value={{start + 1001 * t + 1}} timestamp={{start + 1001 * t + 1`

const (
	limited    = "tool metadata orders | tool settings orders "
	anHour     = limited + "message.timestamp.before.max.ms=3600000"
	oldRecords = "if t < 4 | write orders/0-5 age=3h | end"
	kilobytes  = "write orders/0 n=4 size=980 "
	queued     = kilobytes + "age={{1500 * t}}ms"
	returning  = "if t > 4 | write orders/0 n=3 keys=a,b,c value=again | end | "
)

func flowOf(options string) string {
	return "repeat 15 every 1s | write orders/0 " + options + " | end | "
}

func writeQuota(rate int) string {
	return fmt.Sprintf(`tool call DescribeClientQuotas@1 {} -> {"entries":[{"entity":[{"entityName":"app",`+
		`"entityType":"client-id"}],"values":[{"key":"producer_byte_rate","value":%d}]}]}`, rate)
}

func idInState(state string) string {
	return `tool call DescribeTransactions@0 {} -> {"transactionStates":[{"transactionalId":"pay","producerId":7,` +
		`"transactionState":"` + state + `"}]}`
}

var steadyCommits = "repeat 15 every 1s | " + transacted("0", "0", "") + "end | "

type tailCase struct{ name, flags, before, each, want string }

// tailCases has statements before the rounds and in each one, for each rule. The result is the severity, followed by
// a part of the finding. Flags are compact, forever (no retention) and named.
var tailCases = map[string][]tailCase{
	"writes-refused": {
		{"size", "", flowOf("size=900") + limited + "max.message.bytes=800", "", "warning max.message.bytes=800"},
		{"fits", "", flowOf("size=900") + limited + "max.message.bytes=1100", "", "none"},
		{"one large", "", steadyFlow + "write orders/0 size=900 | " + limited + "max.message.bytes=800", "", "none"},
		{"goes on", "", flowOf("size=900") + limited + "max.message.bytes=800", "write orders/0", "none"},
		{"no keys", "compact", flowOf("key=null"), "", "warning Give each record"},
		{"keys", "compact", steadyFlow, "", "none"},
		{"not compacted", "", flowOf("key=null"), "", "none"},
		{"out of use", "compact", flowOf("key=null") + "wait 25h", "", "none"},
		{"periodic", "compact", flowOf("key=null") + "wait 1m | " + flowOf("key=null"), "", "none"},
		{"burst", "compact", "repeat 15 | write orders/0 key=null | end", "", "none"},
		{"few", "compact", "repeat 9 every 1s | write orders/0 key=null | end", "", "none"},
		{"old", "", anHour, oldRecords, "warning before.max.ms=3600000"},
		{"old broker", "", limited + "message.timestamp.difference.max.ms=9", oldRecords, "warning"},
		{"young enough", "", anHour + "0", oldRecords, "none"},
		{"append time", "", anHour + " message.timestamp.type=LogAppendTime", oldRecords, "none"},
		{"ended long ago", "", steadyFlow + "wait 3h | " + anHour, "", "none"},
	},
	"throttled": {
		{"behind", "", writeQuota(2000), queued, "warning remove that producer_byte_rate"},
		{"higher quota", "", writeQuota(9000), queued, "none"},
		{"lower quota", "", writeQuota(900), queued, "none"},
		{"burst", "", writeQuota(400), "if t > 9 | " + queued + " | end", "none"},
		{"prompt", "", writeQuota(2000), kilobytes, "none"},
		{"prompt and named", "named", writeQuota(2000), kilobytes, "notice"},
		{"steady delay", "", writeQuota(2000), kilobytes + "age=1m", "notice"},
		{"backfill", "", writeQuota(2600), kilobytes + "age=1h", "none"},
	},
	"hot-key": {
		{"lag", "", slowGroup, "write orders/0 n=20 key=a | write orders/1", "warning gets 95"},
		{"no lag", "", "", "write orders/0 n=20 key=a", "none"},
		{"named", "named", "", "write orders/0 n=20 key=a", "notice"},
		{"quiet", "named", "write orders/0 n=200 key=a", "write orders/0 key=a", "none"},
		{"other partition", "named", "", "write orders/3 n=20 key=a | write orders/0", "notice orders/3"},
		{"lag elsewhere", "", slowGroup, "write orders/3 n=90 key=a | write orders/0 n=20", "none"},
		{"many keys", "", slowGroup, "write orders/0 n=20", "none"},
		{"even", "", slowGroup, "write orders/0 n=20 key=a | write orders/1-5 n=19", "none"},
	},
	"lag-growing": {
		{"hot key", "", slowGroup, "write orders/0 n=20 key=a", "warning more distinct values"},
		{"fixed partition", "", slowGroup, "write orders/0 n=20", "warning Leave the choice"},
	},
	"uneven-partitions": {
		{"lately", "", slowGroup, "write orders/0 n=20 | if t < 5 | write orders/1-5 n=20 | end", "warning"},
		{"lately without lag", "named", "", "write orders/0 n=20 | if t < 5 | write orders/1-5 n=20 | end", "none"},
		{"fixed", "", slowGroup, "write orders/0 n=20", "warning without their hash"},
		{"few keys", "", slowGroup, "write orders/0 n=20 keys=a,b | write orders/1 n=20 keys=c,d", "warning 4 different keys."},
		{"half", "", slowGroup, "write orders/0-2 n=20", "none"},
		{"no lag", "", "", "write orders/0 n=20", "none"},
		{"few", "named", "", "write orders/0 n=2", "none"},
		{"sticky", "named", "write orders/0-5 n=99 key=null", "write orders/0 n=20 key=null", "none"},
		{"sticky and new", "named", "", "write orders/0 n=9 key=null", "none"},
		{"keyed", "named", "write orders/0-5 n=99", "write orders/0 n=20", "notice"},
		{"too long for sticky", "named", "write orders/0-5 n=200 key=null", "write orders/0 n=200 key=null", "notice"},
		{"always", "named", "", "write orders/0 n=20 key=null", "notice"},
	},
	"partitioner-mismatch": {
		{"two hashes", "", hashed("murmur2", 6, 20) + hashed("CRC32", 6, 20), "", "warning CRC32, and the others murmur2"},
		{"one hash", "", hashed("CRC32", 6, 20) + hashed("CRC32", 6, 20), "", "none"},
		{"few keys", "", hashed("murmur2", 6, 5) + hashed("CRC32", 6, 5), "", "none"},
		{"old change", "", hashed("murmur2", 6, 20) + "wait 2h | " + hashed("CRC32", 6, 20), "", "none"},
		{"unused", "", hashed("murmur2", 6, 20) + hashed("CRC32", 6, 20) + "wait 25h", "", "none"},
	},
	"keys-moved": {
		{"read", "", hashed("murmur2", 3, 20) + hashed("murmur2", 6, 20) + "let at = 99", "", "notice with 3 partitions"},
		{"unread", "", hashed("murmur2", 3, 20) + hashed("murmur2", 6, 20) + "let at = 0", "", "warning"},
		{"compacted", "compact", hashed("CRC32", 1, 20) + hashed("CRC32", 6, 20), "", "warning sets partition 0"},
	},
	"keys-scattered": {
		{"round robin", "", "", "write orders/{{t % 6}} n=3 keys=a,b,c", "notice 3 of 3 keys"},
		{"compacted", "compact", "", "write orders/{{t % 6}} n=3 keys=a,b,c", "warning"},
		{"a signal", "", "", "write orders/0-5 key=a", "none"},
		{"few", "", "write orders/0-2 n=2 keys=a,b", "", "none"},
		{"rare", "", "write orders/0-5 n=3 keys=a,b,c", "write orders/0-5 n=5", "none"},
	},
	"mixed-formats": {
		{"passed", "", registered + "write orders/0 | " + registered, "", "notice offset 30"},
		{"stopped", "", registered + "write orders/0 | " + registered + "let at = 30 | let member = false", "", "notice offset 30"},
		{"before", "", registered + "write orders/0 | " + registered + "let at = 3 | let member = false", "", "notice"},
		{"aborted", "", registered + transacted("0", "0", "abort"), "", "none"},
		{"broken", "", "", `write orders/0 | write orders/0 value='{"a'`, "notice invalid JSON"},
		{"switched", "", "write orders/0 n=9", "write orders/0 n=5 value=null", "notice tombstone"},
	},
	"wrong-timestamps": {
		{"microseconds", "", "", "write orders/0 timestamp={{start * 1000}}", "warning microseconds"},
		{"no retention", "forever", "", "write orders/0 age=-99h", "notice"},
		{"minutes", "", "", "write orders/0 age=-9m", "notice"},
		{"our clock", "", "", "write orders/0 age=-50s", "none"},
		{"seconds", "", "write orders/0 timestamp=1700000000", "", "warning in 1970"},
		{"seconds that stay", "forever", "", "write orders/0 timestamp=1700000000", "notice"},
		{"old seconds that stay", "forever", "write orders/0 timestamp=1700000000", "", "none"},
		{"none", "", "", "write orders/0 timestamp=-1", "none"},
		{"expired", "", "", "write orders/0 age=49h", "warning older than retention.ms"},
		{"backfill", "", "", "write orders/0 age=49h | write orders/0", "none"},
		{"old", "", "write orders/0 age=49h", "", "none"},
	},
	"flow-ended": {
		{"before", "", steadyFlow, "", "notice is not at fault"},
		{"goes on", "", steadyFlow, "write orders/1", "none"},
		{"nobody waits", "", steadyFlow + "let member = false", "", "none"},
		{"behind", "", steadyFlow + "let at = 3", "", "none"},
		{"periodic", "", steadyFlow + "wait 1m | " + steadyFlow, "", "none"},
		{"burst", "", "repeat 15 every 100ms | write orders/0 | end", "", "none"},
		{"few", "", "repeat 9 every 2s | write orders/0 | end", "", "none"},
		{"out of use", "", steadyFlow + "wait 25h", "", "none"},
		{"source", "", steadyFlow + writtenBy("orders", "RUNNING") + "let member = false", "", `notice Connector "cdc" stopped writing`},
		{"paused source", "", steadyFlow + writtenBy("orders", "PAUSED"), "", "notice It was paused"},
		{"heartbeat", "", beats + writtenBy("heartbeat", "RUNNING") + "wait 1m", "", "warning every 1.0 s"},
		{"restart", "", beats + writtenBy("heartbeat", "RUNNING"), "", "notice"},
		{"paused heartbeat", "", beats + writtenBy("heartbeat", "PAUSED"), "", "notice It was paused"},
		{"uneven heartbeat", "", beats + "wait 3s | write heartbeat/0 | " + writtenBy("heartbeat", "RUNNING") + "wait 1m", "", "notice"},
	},
	"unread-topic": {
		{"empty", "", `let other = "order"`, "write order/0", "warning typo"},
		{"switched", "", steadyFlow + `let other = "order"`, "write order/0", "warning"},
		{"quiet", "", `write orders/0 | let other = "order"`, "write order/0", "notice"},
		{"both grow", "", `let other = "order"`, "write order/0 orders/0", "none"},
		{"both quiet", "", `let other = "order"`, "", "none"},
		{"read", "", `let other = "order"`, "write order/0 | tool committed order/0={{t}} group=b", "none"},
		{"never written", "", `let other = "order"`, "write order/0 n=5 | tool committed order/0={{5 * t}} group=b", "warning never got a record"},
		{"once written", "", `write orders/0 | let other = "order"`, "write order/0 n=5 | tool committed order/0={{5 * t}} group=b", "none"},
		{"unrelated", "", "", "write refunds/0", "none"},
	},
	"producer-fenced": {
		{"taken over", "", steadyCommits, idInState("Empty"), `warning id "pay"`},
		{"taken in a transaction", "", transacted("0", "1", "abort"), idInState("Empty"), "warning"},
		{"silent", "", steadyCommits, idInState("CompleteCommit"), "none"},
		{"idle restart", "", transacted("0", "0", ""), idInState("Empty"), "none"},
		{"later restart", "", steadyCommits + "wait 16m", idInState("Empty"), "none"},
		{"earlier restart", "", idInState("Empty") + " | wait 1s | " + steadyCommits, "", "none"},
		{"just restarted", "", "", transacted("0", "0", "") + idInState("Empty"), "none"},
		{"duel", "", "", transacted("2 * t", "2 * t + 1", "abort"), "warning aborted 11 transactions"},
		{"job", "", "", transacted("t", "t", ""), "notice 11 times"},
		{"deploys", "", "", transacted("int(t / 4)", "int(t / 4)", ""), "none"},
		{"an epoch for each", "", "", transacted("t", "t + 1", "abort"), "none"},
		{"other topics", "", "", transacted("6 * t", "6 * t + 1", "") + transacted("6 * t + 2", "6 * t + 3", "") +
			transacted("6 * t + 4", "6 * t + 5", "abort"), "none"},
		{"over", "", "repeat 9 as t | " + transacted("2 * t", "2 * t + 1", "abort") + "end | wait 6m", "", "none"},
	},
	"records-aborted": {
		{"all", "", "", transacted("0", "0", "abort"), "warning last 12 transactions"},
		{"some", "", "", transacted("0", "0", "") + transacted("0", "0", "abort"), "none"},
		{"over", "", "repeat 9 | " + transacted("0", "0", "abort") + "end | wait 6m", "", "none"},
	},
	"producer-per-record": {
		{"each", "", "", "repeat 3 as i | write orders/0 producer={{3 * t + i}} | end", "warning 36 producers"},
		{"fleet", "", "", "repeat 3 as i | write orders/0 producer={{3 * t + i}} sequence=9 | end", "none"},
		{"pool", "", "", "repeat 30 as i | write orders/0 producer={{i}} sequence={{t}} | end", "none"},
		{"job", "", "", "write orders/0 producer={{t}}", "none"},
		{"over", "", "repeat 30 as i | write orders/0 producer={{i}} | end", "write orders/0", "none"},
	},
	"records-duplicated": {
		{"retries", "", "", twice + twice, "warning enable.idempotence"},
		{"idempotent", "", "", strings.ReplaceAll(twice+twice, " | ", " producer=7 | "), "warning a broker that was down"},
		{"once", "", "let t = 0 | " + twice + twice, "write orders/0", "notice"},
		{"earlier", "", "repeat 12 as t | " + twice + twice + "end", "", "notice"},
		{"compacted", "compact", "", twice + twice, "none"},
		{"one batch", "", "", "write orders/0 n=2 key=a value=v{{t}}", "none"},
		{"all partitions", "", "", "write orders/0-1 key=a value=v{{t}}", "none"},
		{"heartbeats", "", "let t = 0 | " + twice + twice, "", "none"},
		{"two instances", "", "", twoInstances, "none"},
	},
	"records-rewritten": {
		{"events", "", "", dated + "}} | " + dated + " + 9}}", "warning"},
		{"pairs", "", "", "repeat 2 every 9ms | write orders/0 n=2 keys=a,b value=v{{t}} | end", "notice may be duplicates"},
		{"pairs and a heartbeat", "", "",
			"repeat 2 every 9ms | write orders/0 n=2 keys=a,b value=v{{t}} | end | write orders/0 key=c value=up", "notice 24 records"},
		{"two instances", "", "", twoInstances, "notice 24 records"},
		{"two turns of a cycle", "", "", "write orders/0 n=4 keys=a,b,c,d value=v{{t % 6}}", "none"},
		{"states", "", "", "write orders/0 n=4 keys=a,b,c,d value=v{{t % 3}}", "none"},
	},
	"records-loop": {
		{"retries", "", "", returning + "write orders/0 n=4", "notice coming back"},
		{"heartbeats", "", "", "write orders/0 n=3 keys=a,b,c value=up | write orders/0 n=4", "none"},
		{"nothing unique", "", "", returning + "write orders/0 key=d value=up", "none"},
		{"states", "", "", "write orders/0 n=3 keys=a,b,c value=v{{int(t / 6)}} | write orders/0 n=4", "none"},
		{"swelling", "", "", "write orders/0 n=2 size={{20 + 20 * t}}", "notice grew steadily"},
		{"aggregates", "compact", "", "write orders/0 n=2 size={{20 + 20 * t}}", "none"},
		{"unread", "", "", "write refunds/0 n=2 size={{20 + 20 * t}}", "none"},
	},
	"dead-letters": {
		{"headers", "", "", letters, `warning came from topic "orders"`},
		{"old", "", letters + " n=50", "", "none"},
		{"few", "", "", "if t > 8 | " + letters + " | end", "notice"},
		{"trickle", "", "", letters + " | write orders/0 n=99", "notice"},
		{"most retried", "", `let other = "orders-retry-0"`, retries + " | write orders/0", "warning went to the retry topic"},
		{"some retried", "", `let other = "orders-retry-0"`, retries + " | write orders/0 n=3", "notice went to the retry topic"},
		{"name", "", `let other = "orders.dlq"`, "write orders/0 orders.dlq/0 n=2", "warning In the same time"},
		{"name and few", "", `let other = "orders.dlq"`, "write orders/0 orders.dlq/0", "notice"},
		{"name alone", "", `let other = "dlq"`, "write dlq/0 n=2", "notice"},
		{"name and trickle", "", `let other = "orders.dlq"`, "write orders/0 n=9 | write orders.dlq/0", "none"},
	},
	"records-lost": {
		{"truncated", "", "write orders/0 n=50", "if t == 5 | truncate orders/0=20 | end", "error offsets 20 to 49"},
		{"one response", "", "write orders/0 n=50", "if t == 5 | tool offsets orders/0=20 | end", "none"},
		{"new topic", "", "write orders/0 n=50", "if t == 5 | recreate orders | tool offsets orders/0 | end", "none"},
	},
	"topic-recreated": {
		{"downtime", "", "write orders/0 n=50 | let at = 9 | let member = false",
			"if t == 5 | recreate orders | let at = -1 | let member = true | end", "warning 41 records"},
		{"abandoned", "", "write orders/0 n=50 | let at = 9 | let member = false",
			"if t == 5 | recreate orders | let at = -1 | end", "notice"},
		{"unread", "", "write orders/0 n=50 | let at = 9", "if t == 5 | recreate orders | end", "warning 41 records"},
		{"race", "", "write orders/0 n=50 | let at = 9", "if t == 5 | recreate orders | tool offsets orders/0 | end", "warning 41"},
		{"read", "", "write orders/0 n=50 | let at = 50", "if t == 5 | recreate orders | let at = -1 | end", "notice"},
	},
}

func TestTails(t *testing.T) {
	for rule, cases := range tailCases {
		for _, c := range cases {
			t.Run(rule+"/"+c.name, func(t *testing.T) {
				r := c.report(t)
				noteCases(t, r.Incidents().Rows())
				severity, part, _ := strings.Cut(c.want, " ")
				state.Check(t, reportNames(r), fmt.Sprintf("found(%q), r.Err() => %s <nil>", rule, severity), c.name)
				if part != "" {
					state.Check(t, reportNames(r), fmt.Sprintf("says(%q, %q) => true", rule, part), c.name)
				}
			})
		}
	}
}

func (c tailCase) report(t *testing.T) *report.Report {
	r := newReport()
	s := &sampler{doctor: asking(r), samples: map[string]*profile.Spread{}}
	s.like = profile.Spread{Partitions: 6, Compacts: c.flags == "compact"}
	if c.flags != "forever" {
		s.like.Retention = 48 * time.Hour
	}
	if c.flags != "named" {
		s.Topics = nil
	}
	text := fmt.Sprintf("let start = %d"+tailRounds, synth.Start.UnixMilli(), c.before, c.each)
	feed.Packets(t, codec, state.Play(t, codec, strings.ReplaceAll(text, " | ", "\n")), s)
	return r
}

// The timestamps are three hours old, and only the commits show when the records have arrived.
func TestArrivalByCommits(t *testing.T) {
	for _, c := range []struct {
		pause, before time.Duration
		records       int64
		want          string
	}{
		{time.Second, 0, 15, "warning"},
		{time.Second, 3 * time.Hour, 15, "none"},
		{time.Second, 0, 12, "none"},
		{time.Second / 10, 0, 15, "none"},
		{5 * time.Second, 0, 15, "none"},
	} {
		u := &traffic.CommitHistory{Topic: "orders"}
		for i := range c.records {
			at := synth.Start.Add(-c.before - time.Duration(c.records-i)*c.pause)
			u.Commits = append(u.Commits, traffic.Mark{At: at.UnixMilli(), Offset: i + 1})
		}
		past := &traffic.GroupHistory{Name: "billing", Cursors: []*traffic.CommitHistory{u}}
		r := tailCase{before: flowOf("age=3h") + "let at = 15 | " + anHour}.report(t)
		round := &traffic.Round{
			Began: synth.Start, Ended: state.At(40), Backlog: func(string, int32, int64) *traffic.Backlog { return nil },
			History: &traffic.History{From: synth.Start.Add(-4 * time.Hour), To: state.At(40), Background: true},
		}
		round.History.Groups = []*traffic.GroupHistory{past}
		if err := r.Round(round, &traffic.Summary{}); err != nil {
			t.Fatal(err)
		}
		state.Check(t, reportNames(r), `found("writes-refused") => `+c.want, fmt.Sprint(c))
	}
}
