package subject

import (
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// Reader reads the subjects of messages. It is not safe for concurrent use.
type Reader struct {
	catalog *catalog.Catalog
	marks   map[*layout.Layout][]mark
}

// mark is what an op of a layout contributes.
type mark struct {
	role      catalog.Role
	array     bool
	topic     bool // a struct with the name or id of a topic
	partition bool // a struct with the index of a partition
}

// NewReader returns a Reader that takes the roles of fields from a catalog.
func NewReader(c *catalog.Catalog) *Reader {
	return &Reader{c, map[*layout.Layout][]mark{}}
}

func (r *Reader) marksOf(l *layout.Layout) []mark {
	m, ok := r.marks[l]
	if ok {
		return m
	}
	roles := r.catalog.Roles(l)
	m = make([]mark, len(roles))
	for i, role := range roles {
		m[i].role, m[i].array = role, l.Ops[i].Kind.IsArray()
		if !l.Ops[i].Kind.IsStruct() {
			continue
		}
		for f := range l.Fields(i) {
			switch single := !l.Ops[f].Kind.IsArray(); roles[f] {
			case catalog.TopicRole, catalog.TopicIDRole:
				m[i].topic = m[i].topic || single
			case catalog.PartitionRole:
				m[i].partition = m[i].partition || single
			}
		}
	}
	r.marks[l] = m
	return m
}

// Read replaces the contents of m with the subjects of the message on a tape.
func (r *Reader) Read(m *Message, t *tape.Tape) {
	m.Reset()
	s := scan{Message: m, tape: t}
	var last *layout.Layout
	var marks []mark
	for i := 0; i < len(t.Nodes); i++ {
		ref := t.At(i)
		l, op := t.Layout(ref)
		if l.Schema == nil { // such as the frame
			continue
		}
		if l != last {
			last, marks = l, r.marksOf(l)
		}
		k := &marks[op]
		if k.topic || k.partition {
			s.open(k, i)
		}
		if k.role == "" {
			continue
		}
		s.add(k, ref, i)
		if k.role == catalog.RecordsRole {
			i = int(t.Nodes[i].Next) - 1 // the fields of records are not subjects
		}
	}
}

// scan is the state of Read.
type scan struct {
	*Message
	tape             *tape.Tape
	topic, partition int // nodes after the current struct of each kind
}

// open begins a struct about a topic or partition.
func (s *scan) open(k *mark, node int) {
	end := int(s.tape.Nodes[node].Next)
	if k.topic {
		s.Topics = append(s.Topics, Topic{})
		s.topic, s.partition = end, 0
	}
	if k.partition && node < s.topic {
		s.addPartition(0)
		s.partition = end
	}
}

func (s *scan) addPartition(index int32) {
	s.Partitions = append(s.Partitions, Partition{Topic: len(s.Topics) - 1, Index: index, Offset: NoOffset, End: -1, Stable: -1, Start: -1})
}

// add adds a field with a role.
func (s *scan) add(k *mark, r tape.Ref, node int) {
	role := k.role
	if k.array {
		if role == catalog.PartitionRole && node < s.topic {
			for v := range s.tape.Value(r).Elements() {
				s.addPartition(int32(v.Int()))
			}
		}
		return // elements of other arrays have nodes of their own
	}
	var p *Partition
	if node < s.partition {
		p = &s.Partitions[len(s.Partitions)-1]
	}
	switch role {
	case catalog.TopicRole, catalog.TopicIDRole:
		s.addTopic(role, r, node)
	case catalog.PartitionRole, catalog.OffsetRole, catalog.EndRole, catalog.StableRole, catalog.StartRole:
		if p != nil {
			p.set(role, s.tape.Int(r))
		}
	case catalog.RecordsRole:
		if p != nil {
			p.Records, _ = s.tape.Bytes(r)
		}
	case catalog.ErrorRole:
		if code := int16(s.tape.Int(r)); code != 0 {
			s.Errors = append(s.Errors, code)
			switch {
			case p != nil && p.Error == 0:
				p.Error = code
			case p == nil && node < s.topic:
				s.Topics[len(s.Topics)-1].Error = code
			}
		}
	case catalog.GroupRole:
		s.Groups = s.text(s.Groups, r)
	case catalog.TransactionRole:
		s.Transactions = s.text(s.Transactions, r)
	case catalog.DetailRole:
		s.Details = s.text(s.Details, r)
	case catalog.HostRole:
		b, _ := s.tape.Bytes(r)
		s.Addresses = append(s.Addresses, Address{Host: b})
	case catalog.PortRole:
		if n := len(s.Addresses); n > 0 {
			s.Addresses[n-1].Port = int32(s.tape.Int(r))
		}
	case catalog.ThrottleRole:
		s.Throttle = int32(s.tape.Int(r))
	}
}

// set sets the number with a role.
func (p *Partition) set(role catalog.Role, n int64) {
	switch role {
	case catalog.PartitionRole:
		p.Index = int32(n)
	case catalog.OffsetRole:
		if p.Offset == NoOffset {
			p.Offset = n
		}
	case catalog.EndRole:
		p.End = n
	case catalog.StableRole:
		p.Stable = n
	case catalog.StartRole:
		p.Start = n
	}
}

// addTopic sets the name or id of the current topic, or adds an element of a list.
func (s *scan) addTopic(role catalog.Role, r tape.Ref, node int) {
	b, null := s.tape.Bytes(r)
	if null {
		return
	}
	if node >= s.topic || s.tape.Info(r).Element {
		s.Topics = append(s.Topics, Topic{})
	}
	topic := &s.Topics[len(s.Topics)-1]
	if role == catalog.TopicRole {
		topic.Name = b
	} else {
		copy(topic.ID[:], b)
	}
}

// text appends the text at r unless it is null, empty or the same as the last one.
func (s *scan) text(list [][]byte, r tape.Ref) [][]byte {
	b, _ := s.tape.Bytes(r)
	if len(b) == 0 || len(list) > 0 && string(list[len(list)-1]) == string(b) {
		return list
	}
	return append(list, b)
}
