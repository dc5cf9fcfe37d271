package finding

import (
	"cmp"
	"fmt"
	"strconv"
)

// lineWidth limits the first line of a finding and the lines of an overview, also in files and on wide terminals.
const lineWidth = 100

// name returns the name by which users know the subject.
func (f *Finding) name() string {
	s := &f.Subject
	node := f.Subject.Node
	if _, err := strconv.Atoi(node); err == nil {
		node = "node " + node
	}
	return cmp.Or(s.Connector, s.Group, s.Transaction, s.Client, s.Topic, node, s.User, s.Host)
}

// Columns returns the beginning of a line in an overview: a severity or a count, and a state.
func Columns(first string, s State) string { return fmt.Sprintf("%-7s  %-7s  ", first, s) }
