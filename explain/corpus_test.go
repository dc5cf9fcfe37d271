package explain

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/nested"
	"github.com/kscope/kscope/tape"
)

// corpusRow is a case with the expected result. Its source is a public report, or "kscope"
// for bytes that were made for this test.
type corpusRow struct {
	ID      string            `json:"id"`
	Source  string            `json:"source"`
	Kind    string            `json:"kind"`
	As      string            `json:"as,omitempty"`
	Topic   string            `json:"topic,omitempty"` // of batches without a message
	Hex     string            `json:"hex,omitempty"`
	Verdict string            `json:"verdict"`         // ok, damaged, or "no bytes" if the report has none
	Later   string            `json:"later,omitempty"` // the part of the case that this package does not cover
	Read    string            `json:"read,omitempty"`  // what it was read as: MESSAGE@VERSION, or a unit
	Offset  *int              `json:"offset,omitempty"`
	Path    string            `json:"path,omitempty"`
	Hints   []string          `json:"hints,omitempty"`
	Finding string            `json:"finding,omitempty"`
	Values  map[string]string `json:"values,omitempty"`
	Note    string            `json:"note,omitempty"`
}

func readCorpus(t testing.TB) (rows []corpusRow) {
	t.Helper()
	data := samples(t, "corpus.jsonl")
	lines := bufio.NewScanner(bytes.NewReader(data))
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var row corpusRow
		if err := json.Unmarshal(lines.Bytes(), &row); err != nil {
			t.Fatal(err)
		}
		rows = append(rows, row)
	}
	return rows
}

func newExplainer() *Explainer { return explainerOf("") }

// explainerOf returns an explainer that reads single batches as those of a topic.
func explainerOf(topic string) *Explainer {
	c := message.New(catalog.Builtin(), "")
	return New(c).WithNester(nested.New(c, nested.Options{Topic: topic}))
}

// TestCorpus compares the reading of each case with the expected result.
func TestCorpus(t *testing.T) {
	x := newExplainer()
	count := map[string]int{}
	for _, row := range readCorpus(t) {
		count[row.Verdict]++
		if row.Later != "" {
			count["in part later"]++
		}
		x := x
		if row.Topic != "" {
			x = explainerOf(row.Topic)
		}
		if row.Hex != "" {
			t.Run(row.ID, func(t *testing.T) { checkRow(t, x, row) })
		}
	}
	t.Logf("%v", count)
	if total := count["ok"] + count["damaged"] + count["no bytes"]; total < 120 {
		t.Errorf("only %d cases", total)
	}
}

func checkRow(t *testing.T, x *Explainer, row corpusRow) {
	as, err := x.ParseAs(row.As)
	if err != nil {
		t.Fatal(err)
	}
	data, err := hex.DecodeString(row.Hex)
	if err != nil {
		t.Fatal(err)
	}
	r, err := x.Read(data, as, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := verdictOf(r); got != row.Verdict {
		t.Errorf("%s, expected %s: %v %v", got, row.Verdict, r.Tape.Err, r.Findings)
	}
	what := string(r.Unit)
	if r.Spec != nil {
		what = r.Spec.String()
	}
	if what != row.Read {
		t.Errorf("read as %s, expected %s", what, row.Read)
	}
	checkError(t, r.Tape.Err, row)
	for i, id := range row.Hints {
		if i >= len(r.Hints) || r.Hints[i].ID != id {
			t.Errorf("hints %v, expected %v", r.Hints, row.Hints)
			break
		}
	}
	if row.Finding != "" && !hasFinding(r, row.Finding) {
		t.Errorf("findings %v lack %q", r.Findings, row.Finding)
	}
	for path, want := range row.Values {
		if got := valueAt(r.Tape, path); got != want {
			t.Errorf("%s is %s, expected %s", path, got, want)
		}
	}
}

func verdictOf(r *Reading) string {
	if r.Damaged {
		return "damaged"
	}
	return "ok"
}

func checkError(t *testing.T, e *tape.Error, row corpusRow) {
	t.Helper()
	switch {
	case row.Offset == nil && e != nil:
		t.Errorf("unexpected: %v", e)
	case row.Offset != nil && e == nil:
		t.Errorf("no error, expected one at %d", *row.Offset)
	case e != nil && (e.Offset != *row.Offset || e.Path != row.Path):
		t.Errorf("error at %d %s, expected at %d %s", e.Offset, e.Path, *row.Offset, row.Path)
	case e != nil && len(row.Hints) > 0 && e.Hint == "":
		t.Errorf("no hint: %v", e)
	}
}

func hasFinding(r *Reading, text string) bool {
	for _, f := range r.Findings {
		if f.Text == text {
			return true
		}
	}
	return false
}

// valueAt returns the value at a path: decimal numbers, text, other bytes in hex, or
// the number of array elements.
func valueAt(t *tape.Tape, path string) string {
	r, ok := t.Find(path)
	if !ok && path == "value" {
		r = t.At(0)
	} else if !ok {
		return "nothing"
	}
	op := t.Op(r)
	switch k := op.Kind; {
	case t.IsNull(r):
		return "null"
	case k.IsArray():
		n, _ := t.Count(r)
		return fmt.Sprintf("%d elements", n)
	case k.IsString():
		b, _ := t.Bytes(r)
		return string(b)
	case k.IsBytes(), k == layout.UUID:
		b, _ := t.Bytes(r)
		return hex.EncodeToString(b)
	}
	return fmt.Sprint(t.Int(r))
}

// TestCorpusAlone reads the cases without their names, and counts how many are read as
// what they are. Some are a few bytes that could be anything.
func TestCorpusAlone(t *testing.T) {
	const least = 92 // percent
	x := newExplainer()
	messages, right := 0, 0
	for _, row := range readCorpus(t) {
		name, _, isMessage := strings.Cut(row.Read, "@")
		if row.Hex == "" || !isMessage {
			continue
		}
		messages++
		r := mustRead(t, x, unhex(t, row.Hex), As{})
		if r.Spec != nil && r.Spec.Name == name {
			right++
		} else {
			t.Logf("%s: read as %s %s, expected %s", row.ID, specName(r), r.Unit, row.Read)
		}
	}
	t.Logf("%d of %d", right, messages)
	if right*100 < least*messages {
		t.Errorf("only %d of %d are right", right, messages)
	}
}

// TestVerdicts checks that cases get the same explanation with and without their names.
func TestVerdicts(t *testing.T) {
	data := samples(t, "verdicts.jsonl")
	x := newExplainer()
	for row := range bytes.Lines(data) {
		var c struct {
			ID, As, Want, Hex string
			NeedsName         bool // the bytes alone are not recognized
		}
		if err := json.Unmarshal(row, &c); err != nil {
			t.Fatal(err)
		}
		named, err := x.ParseAs(c.As)
		if err != nil {
			t.Fatal(err)
		}
		ways := []As{named, {}}
		if c.NeedsName || c.As == "" {
			ways = ways[:1]
		}
		for _, as := range ways {
			r := mustRead(t, x, unhex(t, c.Hex), as)
			if got := fmt.Sprintln(specName(r), r.Unit, verdictOf(r), r.Hints, r.Notes, r.Findings); !strings.Contains(got, c.Want) {
				t.Errorf("%s as %v: %swant %q", c.ID, as, got, c.Want)
			}
		}
	}
}
