package env

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/value"
)

func TestProxyAppliesToTheRegistry(t *testing.T) {
	a, cmd := &Env{Quiet: true}, &cobra.Command{SilenceErrors: true, SilenceUsage: true}
	a.AddConnect(cmd, SmallResponse)
	values := a.AddValues(cmd)
	cmd.RunE = func(*cobra.Command, []string) error {
		d, err := values.Decoder()
		if err == nil {
			_, err = d.Source.Schema(value.ID{Kind: value.Number, Number: 1}, value.Use{})
		}
		return err
	}
	a.AcceptClusters()
	cmd.SetArgs([]string{"127.0.0.1:0", "--registry", "http://127.0.0.1:0", "--proxy", "socks5://127.0.0.1:0"})
	if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), "proxyconnect") {
		t.Errorf("got %v, want a failure of the proxy", err)
	}
}
