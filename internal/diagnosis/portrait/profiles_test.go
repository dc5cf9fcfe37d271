package portrait

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/trait"
)

func TestRecordsOnlyArriveWithEvidence(t *testing.T) {
	const late = 30 * time.Second
	for want, l := range map[string]trait.Link{
		"9 of 10 arrived there, after about 30 s":                              {Delay: late},
		"9 of 10 arrived from there, after about 30 s":                         {Delay: late, IsEarlier: true},
		"9 of 10 in orders are in both, about 30 s apart, which can be chance": {Delay: late, MayBeChance: true},
		"9 of 10 in mails are in both, about 30 s apart, which can be chance":  {Delay: late, MayBeChance: true, IsEarlier: true},
		"9 of 10 in orders are in both, within a second":                       {},
	} {
		l.Topic, l.Arrived, l.Followed = "mails", 9, 10
		if got := arrivalText("orders", &l); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
