package explain

import (
	"strings"
	"testing"
)

// TestRemarks reads valid messages with impossible values.
func TestRemarks(t *testing.T) {
	x := newExplainer()
	for _, c := range []struct{ as, hex, want string }{
		{"payload:ApiVersionsResponse@4", "1b2c3d4e 0000 01 00120004 00", "two int16 18 and 4"},
		{"batch", "00000000000000000000004a00000000020b182d2800000000000000000000684ee18000000000684ee180ffffffffffffffffffffffffffff00000001300000000e6f726465722d311674776f20636f666665657300", "looks like seconds"},
		{"body:ApiVersionsRequest@3", "03 2d61 02 31 00", "brokers reject"},
		{"body:MetadataRequest@1", "00000001 0003 612062", "not a valid topic name"},
		{"body:SyncGroupResponse@0", "0000 00000000", "Assignment is empty"},
		{"body:HeartbeatResponse@1", "00000000 0000", ""},
	} {
		as, err := x.ParseAs(c.as)
		if err != nil {
			t.Fatal(err)
		}
		r := mustRead(t, x, unhex(t, c.hex), as)
		if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, c.want) || c.want == "" && strings.Contains(notes, "offset") {
			t.Errorf("%s: %q, want %q", c.as, notes, c.want)
		}
	}
}
