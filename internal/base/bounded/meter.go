package bounded

import (
	"reflect"
	"time"
	"unsafe"
)

// SizeOf returns the bytes of a value, without what it points to.
func SizeOf[T any]() int {
	var v T
	return int(unsafe.Sizeof(v))
}

// Root is embedded in the owner of a Budget. A measurement does not follow a pointer to one.
type Root struct{}

func (*Root) isRoot() {}

// Meter adds up the memory that some state keeps alive. It follows all pointers, slices, strings and maps, except for
//
//   - interfaces and functions,
//   - fields with the tag size:"-",
//   - the keys and values of maps with the tag size:"slots", which only point to values that a Table has,
//   - pointers to a Root, and to the values that a Table has, which that table adds.
type Meter struct {
	bytes  int
	round  uint32
	seen   map[unsafe.Pointer]struct{}
	shapes map[reflect.Type]*shape
}

// Deep adds a value with all that it points to.
func Deep[T any](m *Meter, v *T) { deep(m, shapeFor[T](m), v) }

func shapeFor[T any](m *Meter) *shape { return m.shapeOf(reflect.TypeFor[T]()) }

// deep is Deep with the shape of the type, which the values of a table share.
func deep[T any](m *Meter, s *shape, v *T) {
	m.block(s.size)
	m.follow(s, unsafe.Pointer(v))
}

// block adds an allocation of a number of bytes.
func (m *Meter) block(size int) {
	const unit = 16 // the runtime rounds up, to the next size class
	m.bytes += (size + size/16 + unit - 1) &^ (unit - 1)
}

// slots adds a map with a number of entries, without what these point to.
func (m *Meter) slots(entries, entrySize int) {
	const header, least = 48, 8
	m.block(header + max(2*entries, least)*(1+entrySize)) // it doubles when it is nearly full
}

// shape has the references in a type. Reading them by their offsets is several times as fast as reflect.Value.
type shape struct {
	size  int
	entry int // the offset of its Entry, or -1
	refs  []ref
}

// ref is a pointer, a slice, a string or a map in a shape.
type ref struct {
	offset    uintptr
	kind      reflect.Kind
	of        reflect.Type
	key, elem *shape
	// last is what the field has referred to in the last value. Neighbors often share names and empty parts.
	last unsafe.Pointer
}

func (m *Meter) shapeOf(t reflect.Type) *shape {
	if s := m.shapes[t]; s != nil {
		return s
	}
	if m.shapes == nil {
		m.shapes, m.seen = map[reflect.Type]*shape{}, map[unsafe.Pointer]struct{}{}
	}
	s := &shape{size: int(t.Size()), entry: -1}
	m.shapes[t] = s
	m.addRefs(s, t, 0)
	return s
}

// addRefs adds the references in a part of a shape.
func (m *Meter) addRefs(s *shape, t reflect.Type, offset uintptr) {
	r := ref{offset: offset, kind: t.Kind(), of: t}
	switch r.kind {
	case reflect.Struct:
		if t == reflect.TypeFor[Entry]() && s.entry < 0 {
			s.entry = int(offset)
		}
		for i := range t.NumField() {
			m.addField(s, t.Field(i), offset)
		}
		return
	case reflect.Array:
		for i := 0; i < t.Len() && len(m.shapeOf(t.Elem()).refs) > 0; i++ {
			m.addRefs(s, t.Elem(), offset+uintptr(i)*t.Elem().Size())
		}
		return
	case reflect.Pointer:
		if t.Implements(reflect.TypeFor[interface{ isRoot() }]()) || t == reflect.TypeFor[*time.Location]() {
			return
		}
	case reflect.Slice, reflect.Map, reflect.String:
	default:
		return
	}
	s.refs = append(s.refs, r) // before the shapes of its elements, which can lead back to this one
	i := len(s.refs) - 1
	if r.kind == reflect.Map {
		s.refs[i].key = m.shapeOf(t.Key())
	}
	if r.kind != reflect.String {
		s.refs[i].elem = m.shapeOf(t.Elem())
	}
}

// addField adds the references in a field of a struct at an offset.
func (m *Meter) addField(s *shape, f reflect.StructField, offset uintptr) {
	switch f.Tag.Get("size") {
	case "-":
	case "slots":
		key, elem := &shape{size: int(f.Type.Key().Size())}, &shape{size: int(f.Type.Elem().Size())}
		s.refs = append(s.refs, ref{offset: offset + f.Offset, kind: reflect.Map, of: f.Type, key: key, elem: elem})
	default:
		m.addRefs(s, f.Type, offset+f.Offset)
	}
}

// sliceHeader is the layout of a slice. A string has only the first two fields, and a pointer or a map the first one.
type sliceHeader struct {
	data     unsafe.Pointer
	len, cap int
}

// follow adds what the value at an address points to.
func (m *Meter) follow(s *shape, value unsafe.Pointer) {
	for i := range s.refs {
		r := &s.refs[i]
		field := unsafe.Add(value, r.offset)
		data := *(*unsafe.Pointer)(field)
		if data == nil || data == r.last {
			continue
		}
		r.last = data
		switch r.kind {
		case reflect.String:
			m.block(len(*(*string)(field)))
		case reflect.Pointer:
			if m.claim(r.elem, data) {
				m.block(r.elem.size)
				m.follow(r.elem, data)
			}
		case reflect.Slice:
			m.followSlice(r, (*sliceHeader)(field))
		case reflect.Map:
			m.followMap(r, reflect.NewAt(r.of, field).Elem())
		}
	}
}

// claim reports whether this measurement has yet to add the value at an address.
func (m *Meter) claim(s *shape, value unsafe.Pointer) bool {
	if s.entry >= 0 {
		e := (*Entry)(unsafe.Add(value, s.entry))
		isNew := !e.kept && e.round != m.round
		if isNew {
			e.round = m.round
		}
		return isNew
	}
	_, isSeen := m.seen[value]
	m.seen[value] = struct{}{}
	return !isSeen
}

func (m *Meter) followSlice(r *ref, all *sliceHeader) {
	isSet := r.of.Elem().Kind() == reflect.String // many members share the names of their topics
	if all.cap == 0 || isSet && !m.claim(r.elem, all.data) {
		return
	}
	m.block(all.cap * r.elem.size)
	for i := 0; i < all.len && r.elem.refs != nil; i++ {
		m.follow(r.elem, unsafe.Add(all.data, i*r.elem.size))
	}
}

func (m *Meter) followMap(r *ref, all reflect.Value) {
	m.slots(all.Len(), r.key.size+r.elem.size)
	if all.Len() == 0 || r.key.refs == nil && r.elem.refs == nil {
		return
	}
	key, value := reflect.New(r.of.Key()), reflect.New(r.of.Elem())
	for entries := all.MapRange(); entries.Next(); {
		key.Elem().SetIterKey(entries)
		value.Elem().SetIterValue(entries)
		m.follow(r.key, key.UnsafePointer())
		m.follow(r.elem, value.UnsafePointer())
	}
}
