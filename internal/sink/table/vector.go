package table

import (
	"github.com/kscope/kscope/internal/dataset"
	"github.com/kscope/kscope/internal/dataset/columnar"
)

// vector has the values of a column in a buffer. As long as all are the same, as in most columns, it has
// only one.
type vector struct {
	dataset.Column
	texts        []string
	numbers      []int64
	ofPartitions bool // it has a value for each partition, and not for each exchange
}

// addRow adds the values of the variables of some columns that have n rows. It returns the size of the long
// texts among them.
func addRow(columns []*vector, n int) (text int) {
	for _, v := range columns {
		if v.Type != dataset.Text {
			if number := v.Number(); len(v.numbers) != 1 || v.numbers[0] != number {
				v.numbers = extend(v.numbers, n, number)
			}
		} else if s := v.Text(); len(v.texts) != 1 || v.texts[0] != s {
			v.texts = extend(v.texts, n, s)
			if len(s) > shortText {
				text += len(s)
			}
		}
	}
	return text
}

// extend appends a value to those of n rows.
func extend[T any](values []T, n int, next T) []T {
	for len(values) < n {
		values = append(values, values[0])
	}
	return append(values, next)
}

// write adds a row for each of some exchanges, with the partition at the same index.
func (f *largeFile) write(columns []*vector, exchanges, partitions []int32) {
	zeros := make([]int32, min(len(exchanges), columnar.BatchRows))
	for len(exchanges) > 0 {
		to, n := f.Add(fitting(columns, partitions[:min(len(partitions), len(zeros))]))
		for _, v := range columns {
			places := exchanges
			if len(v.texts)+len(v.numbers) == 1 {
				places = zeros
			} else if v.ofPartitions {
				places = partitions
			}
			if v.Type == dataset.Text {
				to = to.Texts(v.texts, places[:n])
			} else {
				to = to.Numbers(v.numbers, places[:n])
			}
		}
		exchanges, partitions = exchanges[n:], partitions[n:]
	}
}

// fitting returns how many of some partitions a file can take at once, but at least one. A single exchange
// can have more names than a buffer should.
func fitting(columns []*vector, partitions []int32) int {
	for _, v := range columns {
		if !v.ofPartitions || len(v.texts) <= 1 {
			continue
		}
		n := 0
		for text := 0; n < len(partitions) && text < bufferText; n++ {
			text += len(v.texts[partitions[n]])
		}
		partitions = partitions[:n]
	}
	return len(partitions)
}
