package agents_test

import (
	_ "embed"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/interop/tool"
)

//go:embed client.py
var script string

// packages are the client and what it needs.
const packages = `mcp==2.4.1
annotated_types==0.9.0 anyio==4.17.0 attrs==26.2.0 cffi==2.1.1 click==8.5.1 cryptography==51.0.1 h11==0.16.0 httpcore2==2.19.0
httpx2==2.19.0 idna==3.22 jsonschema==4.26.0 jsonschema_specifications==2025.9.1 mcp_types==2.4.1 opentelemetry_api==1.46.2
pycparser==3.13 pydantic==2.14.4 pydantic_core==2.50.5 pyjwt==2.16.0 python_multipart==0.0.38 referencing==0.37.0
rpds_py==2026.12.2 sse_starlette==5.0.1 starlette==1.11.2 truststore==0.10.5 typing_extensions==4.16.0 typing_inspection==0.4.5
uvicorn==0.59.1 `

func TestPythonClient(t *testing.T) {
	kscope, err := tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	cmd, err := tool.Python(t.Context(), strings.Fields(packages), script, kscope, "testdata")
	tool.Require(t, err)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	var got struct {
		Tools, Offset              int
		ReadOnly, Fields, Messages []string
		Records                    []struct {
			Offset int
			Value  any
			Trail  []any
		}
	}
	if err != nil || json.Unmarshal(out, &got) != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if got.Tools != 11 || len(got.ReadOnly) != got.Tools || !strings.Contains(strings.Join(got.Fields, ""), "VoterDirectoryId") {
		t.Errorf("tools or fields: %s", out)
	}
	isBlocking := len(got.Records) == 1 && got.Records[0].Offset == got.Offset && got.Records[0].Value != nil && len(got.Records[0].Trail) > 1
	if !isBlocking || !slices.Equal(got.Messages, []string{"FetchRequest", "FetchResponse"}) {
		t.Errorf("the record or its exchange: %s", out)
	}
}
