package guarantees

import "testing"

func TestFilterHidesNoFault(t *testing.T) {
	l := &Log{}
	for _, c := range []struct {
		earlier, later, want Drop
		records              int64
	}{{ByContent, Onward, Onward, 10}, {Onward, Lately, Onward, 1}, {Onward, AtAnEnd, Onward, 11}, {Lately, ByContent, Lately, 11}} {
		r := &Relay{Drop: c.later, Dropped: Damages{l: {Records: 10}}}
		r.join(&Relay{Drop: c.earlier, Dropped: Damages{l: {Records: 1}}})
		if r.Drop != c.want || r.Dropped[l].Records != c.records {
			t.Errorf("%+v: pattern %d with %d records", c, r.Drop, r.Dropped[l].Records)
		}
	}
}
