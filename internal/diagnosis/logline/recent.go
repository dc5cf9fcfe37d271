package logline

import "strings"

// recent has the first lines of the last entries, in a ring.
type recent struct {
	lines [64][]byte
	count int
}

func (r *recent) add(line []byte) {
	slot := &r.lines[r.count%len(r.lines)]
	*slot, r.count = append((*slot)[:0], line[:min(len(line), maxHead)]...), r.count+1
}

// Last returns the first lines of the last entries, without secrets, and without the middle of a long one.
func (l *Log) Last() (all []string) {
	const start, end = 24, 110 // the time, and the message after the names of threads and classes
	r := &l.recent
	for i := max(r.count-len(r.lines), 0); i < r.count; i++ {
		line := []rune(strings.Join(strings.Fields(WithoutSecrets(string(r.lines[i%len(r.lines)]))), " "))
		if len(line) > start+end {
			line = append(append(line[:start:start], []rune(" … ")...), line[len(line)-end:]...)
		}
		all = append(all, string(line))
	}
	return all
}
