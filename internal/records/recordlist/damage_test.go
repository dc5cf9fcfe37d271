package recordlist_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/records/recordlist"
	"github.com/kscope/kscope/internal/value/content"
)

// listed is a line of records -o json.
type listed struct {
	Topic     string
	Partition int32
	Offset    *int64
	Damage    []struct{ Rule, Group string }
}

// TestAgreesWithFindings compares the damage of the listed records with the findings, in the scenes of their rules.
func TestAgreesWithFindings(t *testing.T) {
	for _, rule := range []string{
		"records-lost", "records-skipped", "records-duplicated", "records-reordered", "records-deleted", "records-reread",
		"records-aborted", "aborted-delivered", "topic-recreated",
	} {
		equal := 0
		for _, c := range scenesOf(t, rule) {
			equal += compareCase(t, c, rule)
		}
		if equal == 0 {
			t.Errorf("%s: no scene has all records of a finding", rule)
		}
	}
}

// compareCase returns the number of findings whose records are all in the traffic.
func compareCase(t *testing.T, c *scene.Case, rule string) (complete int) {
	found, records, _ := play(t, c)
	found = slices.DeleteFunc(found, func(f finding.Row) bool { return f.Rule != rule || f.Records == 0 })
	// A report leaves out deletions and aborts that are by design, or that another rule counts.
	if len(found) == 0 && rule != "records-deleted" && rule != "aborted-delivered" {
		found = finding.Apart(finding.Finding{Rule: rule}).Rows()
	}
	for _, f := range found {
		marked, present := count(records, f.Finding)
		if marked != present {
			t.Errorf("%s: %s: %d records have the damage, want %d of %d", c.Place, c.Title, marked, present, f.Records)
		}
		if marked > 0 && marked == f.Records {
			complete++
		}
	}
	return complete
}

// count returns the number of records with the damage of a finding, and of its offsets that the list has.
func count(records []listed, f *finding.Finding) (marked, present int64) {
	offsets := map[[2]int64]bool{}
	for _, r := range records {
		if r.Offset == nil || f.Records > 0 && r.Topic != f.Subject.Topic {
			continue
		}
		for _, d := range r.Damage {
			if d.Rule == f.Rule && (f.Records == 0 || d.Group == f.Subject.Group) {
				marked++
			}
		}
		for _, x := range f.Offsets {
			if x.Partition == r.Partition && x.First <= *r.Offset && *r.Offset <= x.Last {
				offsets[[2]int64{int64(r.Partition), *r.Offset}] = true
			}
		}
	}
	return marked, int64(len(offsets))
}

func play(t *testing.T, c *scene.Case) (found []finding.Row, records []listed, notes string) {
	capture, err := c.Play(codec, false)
	if err != nil {
		t.Fatal(err)
	}
	var out, borrowed bytes.Buffer
	report, decoder := report.New(codec, "4.4"), content.NewDecoder(codec, nil, false)
	list := recordlist.NewList(&out, codec, recordlist.ListOptions{Format: recordlist.Format{Decoder: decoder, Output: recordlist.JSON}})
	borrower := recordlist.NewList(&borrowed, codec, recordlist.ListOptions{Format: recordlist.Format{Decoder: decoder, Output: recordlist.JSON}, Options: recordlist.Options{Diagnosis: report}})
	feed.Packets(t, codec, capture.Packets, report, list, borrower)
	if out.String() != borrowed.String() {
		t.Errorf("%s: with the model of the report, the list is\n%swant\n%s", c.Place, &borrowed, &out)
	}
	for line := range bytes.Lines(out.Bytes()) {
		var r listed
		if err := json.Unmarshal(line, &r); err != nil {
			t.Fatal(err)
		}
		records = append(records, r)
	}
	return report.Incidents().Rows(), records, strings.Join(list.Notes(), "\n")
}

func scenesOf(t *testing.T, rule string) []*scene.Case {
	name := filepath.Join("../../diagnosis/rules/testdata/scenes", rule+".txt")
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	cases, err := scene.Parse(name, string(text))
	if err != nil {
		t.Fatal(err)
	}
	return cases
}

func TestNoteForTwoClusters(t *testing.T) {
	cases := scenesOf(t, "records-lost")
	i := slices.IndexFunc(cases, func(c *scene.Case) bool { return strings.Contains(c.Title, "leads a client to another cluster") })
	if i < 0 {
		t.Fatal("the scene is missing")
	}
	_, records, notes := play(t, cases[i])
	isDamaged := slices.ContainsFunc(records, func(r listed) bool { return r.Damage != nil })
	if !strings.Contains(notes, "1 partition was not checked for data loss") || isDamaged {
		t.Errorf("notes %q, records %v", notes, records)
	}
}
