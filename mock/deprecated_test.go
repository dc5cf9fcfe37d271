package mock

import (
	"slices"
	"testing"
)

// TestDeprecated uses the names that rules had in this package.
func TestDeprecated(t *testing.T) {
	rules, err := ParseRules("rules.jsonl", []byte(`{"api":"Produce","times":2,"error":"NOT_LEADER_OR_FOLLOWER"}`))
	o := Options{Rules: append(rules, Rule{API: "JoinGroup", Request: Body{"groupId": "g"}})}
	if err != nil || len(o.Rules) != 2 || o.Rules[0].Times != 2 {
		t.Errorf("%+v, %v", o.Rules, err)
	}
	if _, err := ReadRules(t.TempDir()); err == nil {
		t.Error("a folder is read as rules")
	}
	if !slices.Contains(Sources(), "mirror") {
		t.Errorf("sources: %q", Sources())
	}
}
