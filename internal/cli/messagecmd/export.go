package messagecmd

import (
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/inspect/wireshark"
)

func (a *app) exportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "export",
		Short:   "write the protocol in the form that other programs read",
		Example: "  kscope export wireshark > kafka.lua",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(&cobra.Command{
		Use:   "wireshark",
		Short: "write a dissector for Wireshark, with every version of every API",
		Long: `Wireshark prints a dissector in Lua, which shows the fields of all requests and
responses. It replaces Wireshark's own dissector on the ports 9092 to 9094. For
other ports, choose kscope in Decode As.

To install it, save it in the folder of personal Lua plugins, which Wireshark
lists in Help > About > Folders. Filters use the names of fields in lower case:
kscope.errorcode == 6, or kscope.message_name contains "Fetch".`,
		Example: `  kscope export wireshark > ~/.local/lib/wireshark/plugins/kafka.lua
  tshark -X lua_script:kafka.lua -r trace.pcap -d tcp.port==19092,kscope`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			c, err := a.Codec()
			if err != nil {
				return err
			}
			return wireshark.Write(a.Out, c)
		},
	})
	return cmd
}
