package guarantees

import "testing"

func TestHasOwnTime(t *testing.T) {
	const timestamp = 1767355201250 // 2026-01-02 12:00:01.250 UTC
	for value, want := range map[string]bool{
		`{"at":1767355201249}`:                  true,
		`{"at":1767355200998}`:                  true,
		`{"at":1767355201.2493}`:                true,
		`paid at 2026-01-02T14:00:01.249+02:00`: true,
		`{"at":1767355201,"n":1}`:               false,
		`{"window":1767355201000}`:              false,
		`{"since":1767355100249}`:               false,
		`paid at 2026-01-02T12:00:01Z.`:         false,
		`at the end: 17673552012`:               false,
	} {
		if got := hasOwnTime([]byte(value), timestamp); got != want {
			t.Errorf("hasOwnTime(%q) = %v, want %v", value, got, want)
		}
	}
}
