package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/cli/env"
)

func TestEveryCommandHasGroup(t *testing.T) {
	for _, c := range Root(env.New(os.Stdin, os.Stdout, os.Stderr)).Commands() {
		if c.GroupID == "" && !c.Hidden {
			t.Errorf("the command %s has no group; add it to tasks", c.Name())
		}
	}
}

// TestSynonyms checks that each word leads to a command, and that no command or earlier line
// hides it.
func TestSynonyms(t *testing.T) {
	root := Root(env.New(os.Stdin, os.Stdout, os.Stderr))
	taken := map[string]bool{}
	for _, c := range root.Commands() {
		taken[c.Name()] = true
	}
	for _, s := range synonyms() {
		for word := range strings.FieldsSeq(s.words) {
			if taken[word] {
				t.Errorf("%s is a command, or is listed twice", word)
			}
			taken[word] = true
			if len(suggestions(root, word)) == 0 {
				t.Errorf("%s leads to no command", word)
			}
		}
	}
}
