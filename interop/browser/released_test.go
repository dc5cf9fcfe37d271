package browser_test

import "testing"

// TestReleasedLinks opens links that the playgrounds of releases have written.
func TestReleasedLinks(t *testing.T) {
	const request = "ApiVersionsRequest@0 in a frame, 20 bytes, from hex: valid"
	for name, c := range map[string]struct{ fragment, want string }{
		"compressed": {"#in=z:MzAAAUMDBQMDQyMFEBtMgMRADDMFsyRzYzNjszRzAzNTrlEwCkbBsAcA", request},
		"guess":      {"#in=" + apiVersions + "&guess=1", request},
		"as and input": {"#in=ABk%3D&as=body:HeartbeatResponse@0&input=base64&release=3.9",
			"the body of HeartbeatResponse@0, 2 bytes, from base64: valid"},
		"request": {"#in=0000000a00000001000000000000&request=" + apiVersions + "&reveal=1",
			"ApiVersionsResponse@0 in a frame, 14 bytes, from hex: valid"},
	} {
		t.Run(name, func(t *testing.T) { playground(t, c.fragment).WaitText(verdict, c.want) })
	}
}
