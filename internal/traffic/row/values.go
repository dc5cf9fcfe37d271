package row

import "strconv"

// partitionText returns the index of the partition, or "" if there is none.
func (p *Part) partitionText() string {
	if p.Partition == NoPartition {
		return ""
	}
	return strconv.Itoa(p.Partition)
}

// Grouping returns the fields that exchanges can be grouped by: names and small numbers,
// but not measurements.
func Grouping() (all []Field) {
	for _, f := range fields {
		if Values(f.Name) != nil {
			all = append(all, f)
		}
	}
	return all
}

// Values returns a function that appends the values of a field as text, or nil if exchanges
// cannot be grouped by it. A client is grouped by its id, so that its connections are together,
// and the time by its minute.
func Values(name string) func(r *Row, dst []string) []string {
	text := func(of func(*Row) string) func(*Row, []string) []string {
		return func(r *Row, dst []string) []string { return append(dst, of(r)) }
	}
	names := func(of func(*Row) Names) func(*Row, []string) []string {
		return func(r *Row, dst []string) []string { return append(dst, of(r)...) }
	}
	switch canonical(name) {
	case "time":
		return text(func(r *Row) string { return r.At.Format("2006-01-02 15:04") })
	case "connection":
		return text(func(r *Row) string { return strconv.Itoa(r.Conn) })
	case "client":
		return text(func(r *Row) string { return r.Client })
	case "software":
		return text(func(r *Row) string { return r.Software })
	case "user":
		return text(func(r *Row) string { return r.User })
	case "clientId":
		return text(func(r *Row) string { return r.ClientID })
	case "host":
		return text(func(r *Row) string { return r.Host })
	case "broker":
		return text(func(r *Row) string { return r.Broker })
	case "api":
		return text(func(r *Row) string { return r.API })
	case "version":
		return text((*Row).versionText)
	case "topics":
		return names(func(r *Row) Names { return r.Topic })
	case "partitions":
		return func(r *Row, dst []string) []string {
			for _, p := range r.Partition {
				dst = append(dst, strconv.Itoa(p))
			}
			return dst
		}
	case "groups":
		return names(func(r *Row) Names { return r.Group })
	case "transactions":
		return names(func(r *Row) Names { return r.Transaction })
	case "details":
		return names(func(r *Row) Names { return r.Detail })
	case "compression":
		return text(func(r *Row) string { return r.Codec })
	case "wait":
		return text(func(r *Row) string { return r.Wait })
	case "errors":
		return names(func(r *Row) Names { return r.Error })
	case "outcome":
		return text(func(r *Row) string { return r.Outcome })
	}
	return nil
}

// PartValue returns a function that returns the value of a field for a part of an exchange, or
// nil if the field has the same values for all parts.
func PartValue(name string) func(*Part) string {
	switch canonical(name) {
	case "topics":
		return func(p *Part) string { return p.Topic }
	case "partitions":
		return (*Part).partitionText
	}
	return nil
}

// versionText returns the version of a request; SASL tokens have none.
func (r *Row) versionText() string {
	if r.Key == NoKey || r.API == "" {
		return ""
	}
	return strconv.Itoa(r.Version)
}
