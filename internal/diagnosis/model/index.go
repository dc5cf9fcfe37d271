package model

import "github.com/kscope/kscope/internal/base/lists"

// Index is a value that depends only on which partitions and cursors a cluster has, such as their order. Most polls add and
// remove none, so it outlasts them.
type Index[T any] struct{ find func(*Cluster) T }

// NewIndex returns the index that a function computes. The function may read the Place of a partition, and the Group and the
// Partition of a cursor.
func NewIndex[T any](find func(*Cluster) T) *Index[T] { return &Index[T]{find} }

// In returns the value of an index, which the caller must not change.
func (x *Index[T]) In(c *Cluster) T {
	c.dropOldIndexes()
	v, ok := c.indexes.values[x].(T)
	if !ok {
		v = x.find(c)
		c.indexes.values[x] = v
	}
	return v
}

// indexes has the value of each Index, as of a number of changes of the partitions and cursors.
type indexes struct {
	values  map[any]any
	changes int
}

func (c *Cluster) dropOldIndexes() {
	changes := c.partitions.Changes() + c.cursors.Changes()
	if c.indexes.values == nil || changes != c.indexes.changes {
		c.indexes = indexes{map[any]any{}, changes}
	}
}

var keptCursors = NewIndex(func(c *Cluster) []*Cursor {
	return lists.Without(c.cursors.List(), func(u *Cursor) bool { return !u.Partition.Kept() })
})

// PartitionsByTopic has the partitions of each topic together.
var PartitionsByTopic = NewIndex(func(c *Cluster) [][]*Partition {
	return lists.GroupBy(c.Partitions(), func(p *Partition) string { return p.Topic })
})

// CursorsByReading has the cursors of each group in each topic together. Those without a group count as one group.
var CursorsByReading = NewIndex(func(c *Cluster) [][]*Cursor {
	return lists.GroupBy(c.Cursors(), func(u *Cursor) reading { return reading{u.Group, u.Partition.Topic} })
})
