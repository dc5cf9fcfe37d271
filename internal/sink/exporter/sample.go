package exporter

import (
	"bufio"
	"fmt"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// sample is the value of a series. There can be millions, so it has no pointer, and the partitions of a topic share their labels.
type sample struct {
	place
	value float64
}

// place has the labels of a series.
type place struct {
	labels    int32 // the index in snapshot.labels
	partition int32 // negative if it has no such label
}

// around are the labels before and after that of a partition, with their commas.
type around struct{ before, after string }

// measured is a reading with the method of its time lag. The group may be nil, and the method "".
type measured struct {
	reading
	method traffic.Method
}

func (s *snapshot) add(m metric, labels string, value float64) { s.addAt(m, s.newPlace(labels), value) }

// newPlace returns some labels without a partition.
func (s *snapshot) newPlace(labels string) place {
	s.labels = append(s.labels, around{before: labels})
	return place{int32(len(s.labels) - 1), -1}
}

func (s *snapshot) addAt(m metric, at place, value float64) {
	s.series[m] = append(s.series[m], sample{at, value})
}

// placeOf returns the labels of a partition, or of a group in one.
func (s *snapshot) placeOf(g *model.Group, p *model.Partition, method traffic.Method) place {
	key := measured{reading{g, p.Topic}, method}
	if i, ok := s.shared[key]; ok {
		return place{i, p.Index}
	}
	l := around{after: "," + labels("topic", p.Topic)}
	if g != nil {
		l.before = labels("consumergroup", g.Name) + ","
	}
	if method != "" {
		l.after += "," + labels("method", string(method))
	}
	s.shared[key], s.labels = int32(len(s.labels)), append(s.labels, l)
	return place{s.shared[key], p.Index}
}

// write writes the series of a metric in the text format, each with some constant labels.
func (s *snapshot) write(out *bufio.Writer, m metric, constant string) {
	if len(s.series[m]) == 0 {
		return
	}
	name, help := m.describe()
	kind := "gauge"
	if strings.HasSuffix(name, "_total") {
		kind = "counter"
	}
	fmt.Fprintf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, kind)
	var line []byte
	for _, x := range s.series[m] {
		line = s.labels[x.labels].append(append(line[:0], name...), constant, x.partition)
		line = strconv.AppendFloat(append(line, ' '), x.value, 'f', -1, 64)
		line = append(line, '\n')
		_, _ = out.Write(line) // Flush has the error
	}
}

func (l around) append(line []byte, constant string, partition int32) []byte {
	if l == (around{}) && constant == "" {
		return line
	}
	line = append(append(line, '{'), constant...)
	if l != (around{}) && constant != "" {
		line = append(line, ',')
	}
	line = append(line, l.before...)
	if partition >= 0 {
		line = strconv.AppendInt(append(line, `partition="`...), int64(partition), 10)
		line = append(line, '"')
	}
	return append(append(line, l.after...), '}')
}

// labels returns the text for names and values, which alternate.
func labels(pairs ...string) string {
	text := make([]byte, 0, 128)
	for i := 0; i < len(pairs); i += 2 {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(append(text, pairs[i]...), `="`...)
		for _, c := range []byte(strings.ToValidUTF8(pairs[i+1], "\ufffd")) {
			switch c {
			case '\n':
				text = append(text, `\n`...)
			case '"', '\\':
				text = append(text, '\\', c)
			default:
				text = append(text, c)
			}
		}
		text = append(text, '"')
	}
	return string(text)
}
