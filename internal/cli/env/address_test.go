package env

import (
	"os"
	"testing"

	"github.com/kscope/kscope/client"
)

func TestFolderIsNoHost(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("data", 0o700); err != nil {
		t.Fatal(err)
	}
	for text, isAddress := range map[string]bool{"data": false, ".": false, "b:9092,data": false, "data:9092": true, "other": true} {
		if _, err := Addresses([]string{text}, client.Config{}); (err == nil) != isAddress {
			t.Errorf("%s: %v", text, err)
		}
	}
}
