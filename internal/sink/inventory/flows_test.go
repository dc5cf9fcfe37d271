package inventory_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/sink/inventory"
)

func TestUnknownWaitIsNotSmall(t *testing.T) {
	for want, s := range map[string]flow.Standing{
		`"state":"keeps up","waitSeconds":2,"waitIsLowerBound":false,"usualWaitSeconds":5,`: {
			State: flow.KeepsUp, Wait: 2 * time.Second, Usual: 5 * time.Second, HasHabit: true,
		},
		`"waitSeconds":2,"waitIsLowerBound":true,"usualWaitSeconds":null,`: {State: flow.NotKnown, Wait: 2 * time.Second, AtLeast: true},
		`"state":"not known yet","waitSeconds":null,`:                      {State: flow.NotKnown, Lacks: flow.LacksOffsets},
	} {
		got, err := json.Marshal(inventory.FlowsOf(&report.Group{Flows: []report.TopicState{{Topic: "orders", Standing: s}}}))
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("got %s, %v; want %s", got, err, want)
		}
	}
}
