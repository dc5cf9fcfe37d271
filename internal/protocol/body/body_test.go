package body_test

import (
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/message"
)

// TestJSON writes bodies with fields of several versions.
func TestJSON(t *testing.T) {
	codec := message.New(catalog.Builtin(), "")
	for _, c := range []struct {
		name    string
		version int16
		fields  map[string]any
		want    string
	}{
		{"ListGroupsResponse", 0, map[string]any{"throttleTimeMs": 1, "errorCode": "INVALID_REQUEST", "_taggedFields": []any{}}, `{"errorCode":42}`},
		{"ListGroupsResponse", 3, map[string]any{"groups": []any{map[string]any{"groupId": "g"}}, "_taggedFields": []any{}}, `{"groups":[{"groupId":"g"}],"_taggedFields":[]}`},
		{"MetadataRequest", 1, map[string]any{"topics": nil}, `{"topics":null}`},
		{"MetadataRequest", 0, map[string]any{"topics": nil}, `{}`},
		{"SaslAuthenticateResponse", 0, map[string]any{"authBytes": []byte(nil)}, `{"errorMessage":null,"authBytes":""}`},
	} {
		spec, err := codec.Spec(c.name, c.version)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := body.JSON(codec.Catalog, spec.Body, c.fields); err != nil || string(got) != c.want {
			t.Errorf("%s %v: %s %v\nnot %s", spec, c.fields, got, err, c.want)
		}
	}
	spec, err := codec.Spec("SaslHandshakeRequest", 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := body.JSON(codec.Catalog, spec.Body, map[string]any{"mechanism": func() {}}); err == nil {
		t.Error("a function is accepted")
	}
}
