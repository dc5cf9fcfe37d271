package connect

import (
	"strings"
	"testing"
)

func TestPlaceholderIsFoundAtEachPosition(t *testing.T) {
	for _, form := range append([]string{Placeholder}, placeholders()...) {
		for at := range 2 * stride {
			data := strings.Repeat("_", at) + form
			if !MayHavePlaceholder([]byte(data)) {
				t.Errorf("missed in %s", data)
			}
		}
	}
	if MayHavePlaceholder([]byte(`{"status":"__debezium_unavailable_valuX"}`)) {
		t.Error("another text counts")
	}
}
