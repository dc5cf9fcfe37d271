package logline

import (
	"bytes"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// recent has the first lines of the last entries, in a ring.
type recent struct {
	lines [64][]byte
	count int
}

func (r *recent) add(line []byte) {
	slot := &r.lines[r.count%len(r.lines)]
	*slot, r.count = append((*slot)[:0], line[:min(len(line), maxHead)]...), r.count+1
}

// afterGroup matches any word after "group" or "groupId". Unlike those of groupName, its matches need a cluster to confirm them.
var afterGroup = lazy.Compile(`(?i)group(?:[._ ]?id)?["']?[ :=]+["']?([\w-]+(?:\.[\w-]+)*)`)

// nameWord matches what can be the name of a group, a client or a topic.
var nameWord = lazy.Compile(`\w[\w-]*(?:\.[\w-]+)*`)

// partitionSuffix matches what follows the topic in the name that Java gives a partition.
var partitionSuffix = lazy.Compile(`-\d+$`)

// noteGroups keeps the words and the groups that the last entries of a file name, if it began after a number of entries. Those of a broker
// are left out, because it names the groups of others.
func (l *Log) noteGroups(file string, began int) {
	r, names, all := &l.recent, []string(nil), finding.Words{}
	for i := max(r.count-len(r.lines), began); i < r.count; i++ {
		if line := r.lines[i%len(r.lines)]; !bytes.Contains(line, []byte("[GroupCoordinator ")) {
			for _, m := range afterGroup().FindAllSubmatch(line, -1) {
				names = lists.AppendNew(names, string(m[1]))
			}
			for _, word := range nameWord().FindAll(line, -1) {
				all.Add(word)
				all.Add(partitionSuffix().ReplaceAll(word, nil))
			}
		}
	}
	if l.report.groups == nil {
		l.report.groups, l.report.words = map[string][]string{}, map[string]finding.Words{}
	}
	l.report.groups[file], l.report.words[file] = names, all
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
