package decodecmd

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/inspect/logline"
	"github.com/kscope/kscope/internal/prose/near"
	"github.com/kscope/kscope/internal/textfile"
)

func (a *app) errorCommand() *cobra.Command {
	var output string
	var negative digits
	cmd := &cobra.Command{
		Use:   "error CODE|NAME|LOG LINE...",
		Short: "explain error codes and log lines",
		Long: `error prints the meaning of error codes, the APIs that return them, whether
clients may retry, and the first release that has them. It accepts codes, present
and former names, Java exceptions, and the local errors of librdkafka.

It also explains whole lines from the logs of brokers and clients: numbers that are
really the text or the TLS handshake of another protocol, values that were read from
the wrong place or with swapped bytes, and well-known messages. With -, the lines are
read from stdin.`,
		Example: `  kscope error 74
  kscope error NotLeaderOrFollowerException _TRANSPORT -o json
  kscope error "Invalid receive (size = 369295617 larger than 104857600)"`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(_ *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
			return a.CompleteErrors(args, toComplete)
		},
		RunE: func(_ *cobra.Command, args []string) error {
			c, err := a.Codec()
			if err != nil {
				return err
			}
			args = append(args, negative.codes()...)
			if len(args) == 0 {
				return errors.New("expected kscope error CODE|NAME|LOG LINE, found nothing; see kscope list errors")
			}
			if len(args) == 1 && args[0] == "-" {
				text, err := io.ReadAll(io.LimitReader(textfile.NewReader(a.In), maxLog))
				if err != nil {
					return err
				}
				args[0] = string(text)
			}
			e, err := explainError(c.Catalog, args)
			if err != nil {
				return err
			}
			return a.writeExplained(e, output)
		},
	}
	env.AddOutput(cmd, &output, []string{"text", "json"})
	// Negative codes would be parsed as flags, so their digits are defined as flags.
	for d := '0'; d <= '9'; d++ {
		name := "digit-" + string(d)
		cmd.Flags().VarPF(&negative, name, string(d), "a digit of a negative code").NoOptDefVal = string(d)
		cmd.Flags().Lookup(name).Hidden = true
	}
	return cmd
}

// maxLog bounds the size of a log that is explained.
const maxLog = 1 << 20

// digits collects the digits of negative codes.
type digits string

func (d *digits) String() string     { return "" }
func (d *digits) Type() string       { return "digit" }
func (d *digits) Set(s string) error { *d += digits(s); return nil }

// negativeCode matches -1, the only negative code of Kafka, and those of librdkafka.
var negativeCode = regexp.MustCompile(`1[3-9]\d|\d+`)

func (d *digits) codes() (all []string) {
	for _, code := range negativeCode.FindAllString(string(*d), -1) {
		all = append(all, "-"+code)
	}
	return all
}

// explained is what the arguments of the command mean.
type explained struct {
	findings []logline.Finding
	codes    []catalog.ErrorCode
	local    []catalog.ClientError
}

// explainError looks up each argument, or explains all of them as a log line.
func explainError(c *catalog.Catalog, args []string) (e explained, err error) {
	var unknown error
	for _, arg := range args {
		if local, ok := c.ClientError(arg); ok {
			e.local = append(e.local, local)
		} else if code, err := findError(c, arg); err == nil {
			e.codes = append(e.codes, code)
		} else if unknown == nil {
			unknown = err
		}
	}
	if unknown == nil {
		return e, nil
	}
	text := strings.Join(args, " ")
	line := explained{findings: logline.Explain(c, text)}
	line.codes, line.local = logline.Errors(c, text)
	switch {
	case len(line.findings)+len(line.codes)+len(line.local) > 0:
		return line, nil
	case len(strings.Fields(text)) == 1:
		return e, unknown
	}
	return e, errors.New("no explanation: I can't tell what this means; it contains no known error, message or number; the lines before it or the log of the other side may have the cause")
}

func (a *app) writeExplained(e explained, output string) error {
	if output == "json" {
		return a.writeExplainedJSON(e)
	}
	var rows [][]string
	add := func(more [][]string) {
		if len(rows) > 0 {
			rows = append(rows, nil)
		}
		rows = append(rows, more...)
	}
	for _, f := range e.findings {
		part := [][]string{{"Found", f.Found}, {"Cause", f.Cause}}
		if f.Next != "" {
			part = append(part, []string{"Next", f.Next})
		}
		add(part)
	}
	for _, l := range e.local {
		add([][]string{{"Code", strconv.Itoa(l.Code)}, {"Name", l.Name}, {"Meaning", l.Meaning}, {"Reported by", "librdkafka in the client, not a broker"}})
	}
	for _, code := range e.codes {
		add(errorRows(code))
	}
	return a.Table(rows)
}

func (a *app) writeExplainedJSON(e explained) error {
	for _, f := range e.findings {
		if err := env.WriteJSON(a.Out, map[string]string{"found": f.Found, "cause": f.Cause, "next": f.Next}); err != nil {
			return err
		}
	}
	for _, l := range e.local {
		if err := env.WriteJSON(a.Out, map[string]any{"code": l.Code, "name": l.Name, "meaning": l.Meaning, "local": true}); err != nil {
			return err
		}
	}
	for _, code := range e.codes {
		if err := env.WriteJSON(a.Out, errorJSON(code)); err != nil {
			return err
		}
	}
	return nil
}

// nameAndCode matches NAME(6) and NAME (6).
var nameAndCode = regexp.MustCompile(`^(\w+) ?\(-?\d+\)$`)

func findError(c *catalog.Catalog, arg string) (catalog.ErrorCode, error) {
	if m := nameAndCode.FindStringSubmatch(arg); m != nil {
		arg = m[1]
	}
	if n, err := strconv.ParseInt(arg, 0, 16); err == nil {
		if e, ok := c.Error(int16(n)); ok {
			return e, nil
		}
		all := c.Errors()
		return catalog.ErrorCode{}, fmt.Errorf("unknown error code %d; Kafka has %d to %d", n, all[0].Code, all[len(all)-1].Code)
	}
	if e, ok := c.ErrorByName(arg[strings.LastIndexByte(arg, '.')+1:]); ok {
		return e, nil
	}
	var names []string
	for _, e := range c.Errors() {
		names = append(names, e.Name)
	}
	return catalog.ErrorCode{}, fmt.Errorf("unknown error %q%s", arg, near.Hint(near.Some(arg, names, 3)...))
}

func errorRows(e catalog.ErrorCode) [][]string {
	rows := [][]string{
		{"Code", strconv.Itoa(int(e.Code))},
		{"Name", e.Name},
		{"Meaning", e.Meaning},
		{"Retriable", env.Cell(e.Retriable)},
		{"Since", string(e.Since)},
	}
	if e.Exception != "" {
		rows = append(rows, []string{"Exception", e.Exception})
	}
	for _, f := range e.Former {
		rows = append(rows, []string{"Former name", f.Name + ", up to " + string(f.Until)})
	}
	if len(e.ReturnedBy) > 0 {
		rows = append(rows, []string{"Returned by", strings.Join(e.ReturnedBy, ", ")})
	}
	return rows
}

func errorJSON(e catalog.ErrorCode) any {
	former := []map[string]string{}
	for _, f := range e.Former {
		former = append(former, map[string]string{"name": f.Name, "until": string(f.Until)})
	}
	return map[string]any{
		"code": e.Code, "name": e.Name, "meaning": e.Meaning, "retriable": e.Retriable, "since": e.Since,
		"exception": e.Exception, "former": former, "returnedBy": append([]string{}, e.ReturnedBy...),
	}
}
