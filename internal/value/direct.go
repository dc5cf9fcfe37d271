package value

// AppendAvro appends the JSON of a key or value whose headers name no schema. It returns false unless that is
// Avro whose Result has no error, notes or branches, and for some rare forms of these. It also reports whether the schema is one
// of Kafka Connect.
func (d *Decoder) AppendAvro(dst []byte, isKey bool, topic string, data []byte) (_ []byte, isOfConnect, ok bool) {
	var in input
	var room [2]plan
	d.prepare(&in, partName(isKey), topic, data, nil)
	plans, missing := d.plans(room[:0], &in)
	if p := &plans[0]; missing == nil && p.isDirect() {
		dst, ok = p.schema.avro.AppendDirect(dst, data[p.size:])
		return dst, p.schema.avro.IsOfConnect, ok
	}
	return dst, false, false
}

// isDirect reports whether the data after the prefix is binary Avro that has only one reading, and needs no notes.
func (p *plan) isDirect() bool {
	s := p.schema
	if s == nil || s.avro == nil {
		return false
	}
	return s.avro.Unsized == nil && len(s.notes) == 0 && !p.packed && !p.isJSON
}
