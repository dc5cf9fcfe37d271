package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/base/oserror"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/internal/traffic"
)

// obstacle is the reason why a check was not possible. It is also the error of a request.
type obstacle struct {
	kind   traffic.Obstacle
	node   int32  // negative if the broker does not matter
	code   string // the name of the error code, if any
	reason string
}

func (o obstacle) Error() string { return o.reason }

func isDenied(code string) bool { return strings.HasSuffix(code, "_AUTHORIZATION_FAILED") }

// refusal returns the obstacle for an error code. The node is not used for a missing permission.
func refusal(c *check, n *node, code string) obstacle {
	if !isDenied(code) {
		return obstacle{traffic.Failed, n.id, code, n.name() + " returned " + code}
	}
	resource := strings.ToLower(strings.ReplaceAll(strings.TrimSuffix(code, "_AUTHORIZATION_FAILED"), "_", " "))
	reason := fmt.Sprintf("the user lacks the permission %s on the %s", cmp.Or(c.operation, "Describe"), resource)
	return obstacle{traffic.Denied, -1, code, reason}
}

// failure returns the obstacle for a request without a valid response.
func (s *survey) failure(n *node, api string, err error) obstacle {
	o := obstacle{kind: traffic.Failed, node: n.id}
	switch {
	case errors.Is(err, readonly.ErrNotSent):
		o.kind = traffic.NotSent
		o.node = -1
		o.reason = err.Error()
	case errors.Is(err, context.DeadlineExceeded):
		o.kind = traffic.TimedOut
		o.reason = fmt.Sprintf("%s did not respond to %s within %v", n.name(), api, cmp.Or(s.config().Timeout, client.DefaultTimeout))
	case oserror.IsClosed(err):
		o.reason = fmt.Sprintf("%s closed the connection instead of responding to %s", n.name(), api)
	default:
		o.reason = fmt.Sprintf("%s to %s failed: %v", api, n.name(), err)
	}
	return o
}

// isRoutine reports whether an obstacle also arises for a moment in a healthy cluster, when a leader
// or coordinator moves, or something is created or deleted. Other rules report brokers that were down.
func (o obstacle) isRoutine() bool {
	return o.kind != traffic.Failed && o.kind != traffic.TimedOut || slices.Contains([]string{
		"NOT_LEADER_OR_FOLLOWER", "LEADER_NOT_AVAILABLE", "OFFSET_NOT_AVAILABLE", "FENCED_LEADER_EPOCH", "UNKNOWN_LEADER_EPOCH",
		"NOT_CONTROLLER",
		"NOT_COORDINATOR", "COORDINATOR_LOAD_IN_PROGRESS", "UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_ID", "TRANSACTIONAL_ID_NOT_FOUND",
	}, o.code)
}
