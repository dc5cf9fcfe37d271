package places

import (
	"cmp"
	"strconv"
	"strings"
)

// Place is the address of a partition.
type Place struct {
	Topic string
	Index int32
}

// Of returns a partition of a topic.
func Of(topic string, index int32) Place { return Place{topic, index} }

// String returns the topic and the index: orders/3.
func (p Place) String() string { return p.Topic + "/" + strconv.Itoa(int(p.Index)) }

// Compare orders partitions by their topics and indexes.
func (p Place) Compare(other Place) int {
	return cmp.Or(strings.Compare(p.Topic, other.Topic), cmp.Compare(p.Index, other.Index))
}

// Hint returns a number for the method Near of package bounded.
func (p Place) Hint() int {
	if p.Topic == "" {
		return 0
	}
	return int(p.Index) + 67*(len(p.Topic)+int(p.Topic[len(p.Topic)-1]))
}
