package table

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/account"
	"github.com/kscope/kscope/internal/atomicfile"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// notesKey is the key of a recording in the metadata of a file of exchanges. The value is a checksum,
// because the footer has none, a space, and JSON.
const notesKey = "kscope.notes"

// recording has what a Writer's source has left out, from its start to the end of an interval.
type recording struct {
	Machine string          `json:"machine"`
	Start   time.Time       `json:"start"`
	Entries []account.Entry `json:"entries"`
}

// entriesOf returns all entries of the account of a source.
func entriesOf(s *traffic.Summary) []account.Entry {
	a := s.Account()
	return slices.Concat(a.LeftOut, a.Remarks)
}

// hasGaps reports whether an entry can make results incomplete.
func (r *recording) hasGaps() bool {
	return slices.ContainsFunc(r.Entries, func(e account.Entry) bool { return !e.Harmless })
}

func checksum(text string) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text))) }

// text returns the value for notesKey, or "" if there is nothing to note.
func (r *recording) text() string {
	b, err := json.Marshal(r)
	if err != nil || len(r.Entries) == 0 { // the error is a year beyond 9999
		return ""
	}
	return checksum(string(b)) + " " + string(b)
}

// notes has the last state of each recording in a folder.
type notes struct {
	all []recording
	at  map[string]int // index in all, by machine and start
}

// add adds the value of notesKey in the next file.
func (n *notes) add(value string) error {
	if value == "" {
		return nil
	}
	var r recording
	if sum, text, _ := strings.Cut(value, " "); sum != checksum(text) || json.Unmarshal([]byte(text), &r) != nil {
		return fmt.Errorf("the metadata %s is invalid", notesKey)
	}
	if n.at == nil {
		n.at = map[string]int{}
	}
	key := r.Machine + " " + r.Start.String()
	if i, ok := n.at[key]; ok {
		n.all[i] = r
	} else {
		n.at[key], n.all = len(n.all), append(n.all, r)
	}
	return nil
}

// entries returns the entries of all recordings. Those with the same reason are one entry, because a
// folder can have thousands of recordings. It has the text of the largest one.
func (n *notes) entries() (all []account.Entry) {
	if len(n.all) == 1 {
		return n.all[0].Entries
	}
	type reason struct {
		unit     account.Unit
		name     string
		harmless bool
	}
	type merged struct {
		index, cases int
		largest      int64
		text         string
	}
	byReason := map[reason]*merged{}
	for _, r := range n.all {
		for _, e := range r.Entries {
			key := reason{e.Unit, e.Reason, e.Harmless}
			m := byReason[key]
			if m == nil {
				m = &merged{index: len(all)}
				byReason[key], all = m, append(all, account.Entry{Unit: e.Unit, Reason: e.Reason, Harmless: e.Harmless})
			}
			if m.cases++; m.cases == 1 || e.Count > m.largest {
				m.largest, m.text = e.Count, fmt.Sprintf("on %s from %s on, %s", r.Machine, r.Start.Format(time.DateTime), e.Text)
			}
			sum := &all[m.index]
			if sum.Count, sum.Text = sum.Count+e.Count, m.text; m.cases > 1 {
				sum.Text += " (and " + prose.Count(m.cases-1, "smaller case") + ")"
			}
		}
	}
	return all
}

// firstBegan returns the beginning of the first interval among some files, or zero.
func firstBegan(names []string) (first time.Time) {
	for _, name := range names {
		if at, ok := began(name); ok && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	return first
}

// killed returns an entry if a process was killed before it had completed an interval.
func killed(dir string) []account.Entry {
	from := firstBegan(atomicfile.Abandoned(dir))
	if from.IsZero() {
		return nil
	}
	text := "a kscope that wrote the tables was killed: its exchanges from " + from.Format(time.DateTime) + " on are missing"
	return []account.Entry{{Unit: account.Files, Count: 1, Reason: "killed", Text: text}}
}
