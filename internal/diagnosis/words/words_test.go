package words

import "testing"

func TestCapital(t *testing.T) {
	for text, want := range map[string]string{
		"the lag grows":                       "The lag grows",
		"stopped.":                            "Stopped.",
		`topic "a.b" is empty`:                `Topic "a.b" is empty`,
		"clicks/1 and 3 more partitions lag":  "clicks/1 and 3 more partitions lag",
		"metadata.version is at level 7 of 9": "metadata.version is at level 7 of 9",
	} {
		if got := Capital(text); got != want {
			t.Errorf("Capital(%q) = %q, want %q", text, got, want)
		}
	}
}
