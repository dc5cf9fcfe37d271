package oldtown

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/lab"
)

// check returns what is wrong with the output of a program.
type check func(program, output string) error

// causes has the cause of each group that deserves a warning.
type causes map[string]string

func faultsNow() causes {
	return causes{"billing": "poison-record", "mailer": "no-members", "analytics": "lag-growing"}
}

func faultsOfTheNight() causes {
	all := causes{"search": "poison-record", "invoicing": "no-members"}
	maps.Copy(all, faultsNow())
	return all
}

// healthy matches the names of the groups that have never had a fault.
var healthy = regexp.MustCompile(`\b((job|svc|old)-\d+|ticker)\b`)

// hasWarnings accepts the JSON of doctor if it warns about these groups and no others. Warnings without a group can be about
// the machine, such as about its disk.
func hasWarnings(want causes) check {
	return func(_, output string) (wrong error) {
		missing := maps.Clone(want)
		for line := range strings.Lines(output) {
			var f struct {
				Severity, Cause, Text string
				Subject               struct{ Group string }
			}
			if err := json.Unmarshal([]byte(line), &f); err != nil {
				return err
			}
			switch cause, isFaulty := want[f.Subject.Group]; {
			case f.Severity != "warning" && f.Severity != "error":
			case isFaulty && f.Cause == cause:
				delete(missing, f.Subject.Group)
			case f.Subject.Group != "" || healthy.MatchString(f.Text):
				wrong = errors.Join(wrong, fmt.Errorf("false warning with the cause %q: %s", f.Cause, f.Text))
			}
		}
		if len(missing) > 0 {
			wrong = errors.Join(wrong, fmt.Errorf("missing warnings: %v", missing))
		}
		return wrong
	}
}

// describesGroups accepts a table with a row for each group. Only that of kscope has statuses.
func (t *Town) describesGroups(program, output string) (wrong error) {
	rows := map[string]string{}
	for line := range strings.Lines(output) {
		name, _, _ := strings.Cut(line, " ")
		rows[name] = line
	}
	trouble := regexp.MustCompile(`stopped|falls behind`)
	want := map[string]string{"billing": "stopped", "mailer": "stopped", "analytics": "falls behind"}
	for _, g := range t.groups {
		row, ok := rows[g.name]
		if !ok {
			return fmt.Errorf("no row for %s", g.name)
		}
		if got := trouble.FindString(row); program == "kscope" && got != want[g.name] {
			wrong = errors.Join(wrong, fmt.Errorf("the trouble of %s is %q, want %q", g.name, got, want[g.name]))
		}
	}
	return wrong
}

// shifts accepts a table that moves each offset of a group without members.
func (t *Town) shifts(name string, by int64) check {
	g := t.groups[slices.IndexFunc(t.groups, func(g *group) bool { return g.name == name })]
	committed := map[int32]int64{}
	request := &kmsg.OffsetFetchRequest{Groups: []kmsg.OffsetFetchRequestGroup{{Group: name, MemberEpoch: -1}}}
	lab.Ask(t.Admin, request, func(r *kmsg.OffsetFetchResponse) error {
		for _, topic := range r.Groups[0].Topics {
			for _, p := range topic.Partitions {
				committed[p.Partition] = p.Offset
			}
		}
		return kerr.ErrorForCode(r.Groups[0].ErrorCode)
	})
	return func(_, output string) error {
		for p := range g.topic.partitions {
			// kscope prints "orders/0 OLD NEW", and Kafka's tool "orders 0 NEW".
			row := fmt.Sprintf(`%s(/%d +%d| +%[2]d) +%[4]d\b`, g.topic.name, p, committed[p], committed[p]+by)
			if !regexp.MustCompile(row).MatchString(output) {
				return fmt.Errorf("no row matches %s:\n%s", row, output)
			}
		}
		return nil
	}
}

// isRecord accepts the value of one record.
func isRecord(partition, offset int) check {
	return func(_, output string) error {
		var value struct{ ID int }
		if err := json.Unmarshal([]byte(output), &value); err != nil || value.ID != 100*offset+partition {
			return fmt.Errorf("not the value at offset %d of partition %d: %q", offset, partition, output)
		}
		return nil
	}
}

// growsByOne requires that a topic has one record more at each check.
func (t *Town) growsByOne(name string) check {
	topic := t.topics[slices.IndexFunc(t.topics, func(t *topic) bool { return t.name == name })]
	count := func() (sum int64) {
		for _, end := range t.Admin.Ends(name, int(topic.partitions)) {
			sum += end
		}
		return sum
	}
	last := count()
	return func(string, string) error {
		before := last
		if last = count(); last != before+1 {
			return fmt.Errorf("%s has grown by %d records, want 1", name, last-before)
		}
		return nil
	}
}

func TestWrongWarningsFail(t *testing.T) {
	finding := func(severity, group, cause string) string {
		return fmt.Sprintf(`{"severity":%q,"subject":{"group":%q},"cause":%q}`+"\n", severity, group, cause)
	}
	right := finding("warning", "billing", "poison-record")
	for output, isRight := range map[string]bool{
		right + finding("notice", "old-001", "no-members") + finding("warning", "", "disk-filling"): true,
		"":                                       false,
		finding("warning", "billing", "stalled"): false,
		right + finding("warning", "job-0", "no-members"):                false,
		right + `{"severity":"error","text":"svc-01 and 3 more groups"}`: false,
	} {
		if err := hasWarnings(causes{"billing": "poison-record"})("kscope", output); (err == nil) != isRight {
			t.Errorf("got %v for:\n%s", err, output)
		}
	}
}
