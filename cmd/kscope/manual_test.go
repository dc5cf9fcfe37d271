package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/kscope/kscope/internal/dev/testkit/golden"
	"github.com/kscope/kscope/internal/dev/testkit/uncached"
	"github.com/kscope/kscope/internal/dev/tools/manual"
)

const repository = "../.."

// TestManualOutputs runs the examples of the manual, and compares what they print to stdout and stderr. With -update, it writes that to the pages.
func TestManualOutputs(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the examples need the shell and the signals of Unix")
	}
	uncached.Mark() // child processes read the files
	shop := openShop(t)
	for _, file := range manual.Pages(repository) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		parts := manual.Parse(string(text))
		for i, p := range parts {
			needsNode := filepath.Base(file) == "guide.md" && !strings.HasPrefix(p.Source, "<!--") // interop/guide runs it
			if p.Kind == manual.Example && !needsNode {
				parts[i].Output = outputOfExample(t, shop, p.Command)
			}
		}
		golden.File(t, file, []byte(manual.Format(parts)))
	}
}

var (
	// usesShop matches a command for a cluster that has not started a mock itself.
	usesShop       = regexp.MustCompile(`^[^;]*kscope \w+ (prod|localhost:9092) `)
	trailingSpaces = regexp.MustCompile(`(?m) +$`)
)

// inManualShell returns a command that has the functions of testdata/manual.sh.
func inManualShell(ctx context.Context, home, command string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", ". cmd/kscope/testdata/manual.sh; "+command)
	cmd.Dir = repository
	cmd.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH"), "TZ=UTC"}
	return cmd
}

// openShop starts the mock for the examples that only read, and returns the home folder in which it has the name prod.
func openShop(t *testing.T) (home string) {
	home = t.TempDir()
	cmd := inManualShell(context.Background(), home, "shop; echo open; read -r _") // a killed shell would leave its mock
	in, err := cmd.StdinPipe()
	check(t, err)
	out, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())
	t.Cleanup(func() {
		in.Close()
		cmd.Wait()
	})
	if line, err := bufio.NewReader(out).ReadString('\n'); line != "open\n" {
		t.Fatalf("the shop has printed %q: %v", line, err)
	}
	return home
}

// outputOfExample runs a command. One that writes gets a shop of its own.
func outputOfExample(t *testing.T, shop, command string) string {
	home := t.TempDir()
	if usesShop.MatchString(command) {
		command = strings.ReplaceAll(command, "localhost:9092", "prod")
		if strings.Contains(command, "--write") {
			command = "shop; " + command
		} else {
			home = shop
		}
	}
	cmd := inManualShell(t.Context(), home, command)
	output, err := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != 0 && code != 1 || len(output) == 0 { // 1 is a finding
		t.Errorf("%s: %v, with the output %q", command, err, output)
	}
	return strings.Trim(trailingSpaces.ReplaceAllString(string(output), ""), "\n") + "\n"
}

// TestManualTools compares the table of tools in the manual with what kscope mcp offers.
func TestManualTools(t *testing.T) {
	transport := &mcp.CommandTransport{Command: exec.Command("kscope", "mcp")}
	session, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), transport, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	table := "\n| tool | purpose | arguments |\n|---|---|---|\n"
	for tool, err := range session.Tools(t.Context(), nil) {
		if err != nil {
			t.Fatal(err)
		}
		purpose, _, _ := strings.Cut(tool.Description, ". ")
		table += fmt.Sprintf("| `%s` | %s. | %s |\n", tool.Name, purpose, argumentsOf(t, tool))
	}
	const file = repository + "/docs/reference/mcp.md"
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	page, err := manual.WithList(string(text), "tools", table)
	if err != nil {
		t.Fatal(err)
	}
	golden.File(t, file, []byte(page))
}

// argumentsOf returns the names of the arguments of a tool, beginning with the required ones in bold.
func argumentsOf(t *testing.T, tool *mcp.Tool) string {
	var schema struct {
		Properties map[string]any
		Required   []string
	}
	text, _ := json.Marshal(tool.InputSchema) // it came from JSON
	if err := json.Unmarshal(text, &schema); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, name := range schema.Required {
		names = append(names, "**`"+name+"`**")
	}
	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		if !slices.Contains(schema.Required, name) {
			names = append(names, "`"+name+"`")
		}
	}
	return strings.Join(names, ", ")
}
