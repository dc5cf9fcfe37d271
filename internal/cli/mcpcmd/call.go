package mcpcmd

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/kscope/kscope/internal/pace"
)

// call is a command line that is being built. Its first error ends the call.
type call struct {
	*server
	command     string
	flags, args []string
	stdin       string
	skip        int
	err         error
}

// flags returns names and values as flags, without those whose value is "".
func flags(pairs ...string) (all []string) {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			all = append(all, "--"+pair[0]+"="+pair[1])
		}
	}
	return all
}

func (c *call) set(pairs ...string) { c.flags = append(c.flags, flags(pairs...)...) }

func (c *call) refuse(format string, args ...any) { c.err = cmp.Or(c.err, fmt.Errorf(format, args...)) }

// file adds a file or folder in the roots.
func (c *call) file(name string) {
	if name == "" {
		c.refuse("expected a file")
		return
	}
	path, err := c.roots.open(name)
	if err == nil {
		err = c.roots.around(path)
	}
	c.args, c.err = append(c.args, path), cmp.Or(c.err, err)
}

// name adds the name of a message or topic, which the command must not take for a file.
func (c *call) name(text string) {
	_, err := os.Lstat(text)
	if isFile := strings.ContainsAny(text, `/\`) || strings.HasPrefix(text, "@") || text == "-"; isFile || err == nil && c.command != "records" {
		c.refuse("expected a name, found the path %q", text)
	}
	c.args = append(c.args, text)
}

// input adds a text or else a file.
func (c *call) input(name, text, file string) {
	switch {
	case (text == "") == (file == ""):
		c.refuse("expected one of the arguments %s and file", name)
	case file != "":
		c.file(file)
	default:
		c.stdin = text
	}
}

// add adds a tool. Its arguments are a struct, from which the schema is derived.
func add[Arguments any](s *server, to *mcp.Server, name, description string, build func(*call, Arguments)) {
	output, _ := jsonschema.For[result](nil) // the type has a schema
	tool := &mcp.Tool{
		Name: name, Description: description, OutputSchema: output,
		Annotations: &mcp.ToolAnnotations{ReadOnlyHint: true, IdempotentHint: true, DestructiveHint: new(false), OpenWorldHint: new(false)},
	}
	mcp.AddTool(to, tool, func(ctx context.Context, request *mcp.CallToolRequest, a Arguments) (*mcp.CallToolResult, any, error) {
		c := &call{server: s}
		if build(c, a); c.err != nil {
			return nil, nil, c.err
		}
		defer reportProgress(ctx, request)()
		r, err := c.run(ctx)
		if err != nil {
			return nil, nil, err
		}
		// The library would round large numbers if it got the result as a value.
		text := encode(r)
		return &mcp.CallToolResult{StructuredContent: json.RawMessage(text), Content: []mcp.Content{&mcp.TextContent{Text: string(text)}}}, nil, nil
	})
}

// reportProgress reports the seconds of a call if the client asks for that, until the result is called.
func reportProgress(ctx context.Context, request *mcp.CallToolRequest) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	token := request.Params.GetProgressToken()
	go func() {
		for seconds := 0.0; token != nil && ctx.Err() == nil; seconds++ {
			_ = request.Session.NotifyProgress(ctx, &mcp.ProgressNotificationParams{ProgressToken: token, Progress: seconds}) // it is optional
			pace.Wait(ctx, time.Second)
		}
	}()
	return stop
}

// mostLine is the size of the longest line of a command that is read.
const mostLine = 64 << 20

// run runs the command. Its exit code 1 is no error, because that stands for findings or damage.
func (c *call) run(ctx context.Context) (*result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.program, slices.Concat([]string{c.command}, c.global, c.flags, []string{"--"}, c.args)...)
	notes := &firstBytes{}
	cmd.Stdin, cmd.Stderr = strings.NewReader(c.stdin), notes
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, err
	}
	page, lines := &page{skip: c.skip, noValues: c.noValues}, bufio.NewScanner(out)
	for lines.Buffer(nil, mostLine); lines.Scan(); {
		page.add(lines.Bytes())
	}
	if lines.Err() != nil {
		cancel()
	}
	if err := cmd.Wait(); lines.Err() != nil || err != nil && cmd.ProcessState.ExitCode() != 1 {
		return nil, cmp.Or(lines.Err(), errors.New(cmp.Or(strings.Join(notes.lines(), "\n"), err.Error())))
	}
	return page.end(notes.lines()), nil
}

// firstBytes keeps the beginning of what is written.
type firstBytes struct {
	text  []byte
	isCut bool
}

func (f *firstBytes) Write(b []byte) (int, error) {
	n := min(len(b), mostNotes-len(f.text))
	f.text, f.isCut = append(f.text, b[:n]...), f.isCut || n < len(b)
	return len(b), nil
}

func (f *firstBytes) lines() (all []string) {
	for line := range strings.Lines(string(f.text)) {
		all = append(all, strings.TrimPrefix(strings.TrimSpace(line), "note: "))
	}
	if f.isCut {
		all = append(all, "more notes are left out")
	}
	return all
}
