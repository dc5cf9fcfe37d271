package main

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/env"
	packet "github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/message"
)

// TestNamesLearnedLater lists a request that has only the id of a topic, whose name appears
// later in the file.
func TestNamesLearnedLater(t *testing.T) {
	r := &packet.Recorder{}
	app := r.App(t, message.New(catalog.Builtin(), ""), "app", "10.0.0.5:50001", "10.0.0.9:9092")
	app.Call("Fetch", 13, `{"topics":[{"topicId":"AAAAAAAAAAAAAAAAAAAABQ","partitions":[{"partition":3}]}]}`, `{}`)
	app.Call("Metadata", 12, `{}`, `{"topics":[{"name":"orders","topicId":"AAAAAAAAAAAAAAAAAAAABQ"}]}`)
	got := execute(t, "capture", writeCapture(t, r.Packets, "a.pcapng"))
	if !strings.Contains(got, " orders/3 ") {
		t.Errorf("the name is missing:\n%s", got)
	}
}

// TestInterruptPipe interrupts a command as Ctrl-C does for all programs of a pipe. It must
// still print the result when the pipe ends.
func TestInterruptPipe(t *testing.T) {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program)
	cmd.Args = []string{"kscope", "stats", "-", "-o", "json"}
	var out bytes.Buffer
	cmd.Stdout = &out
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if _, err := in.Write(packets(1 << 20)); err != nil { // more than the pipe holds, so that the program has read some of it
		t.Fatal(err)
	}
	cmd.Process.Signal(os.Interrupt)
	in.Close()
	err = cmd.Wait()
	if cmd.ProcessState.ExitCode() == env.ExitInterrupted {
		t.Skip("the program had too little time for the rest of the pipe")
	}
	if err != nil || !bytes.Contains(out.Bytes(), []byte(`"api":"Produce"`)) {
		t.Errorf("%v: %s", err, &out)
	}
}

// TestUI reads the list of exchanges from the page that capture serves, and interrupts it.
func TestUI(t *testing.T) {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program)
	cmd.Args = []string{"kscope", "capture", "../../capture/testdata/produce.pcap", "--ui"}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	address, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	address = strings.TrimSpace(address)
	events, err := http.Get(address + "events") // ends with the program
	if err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(events.Body); lines.Scan(); {
		if !strings.Contains(lines.Text(), `"ended":true`) {
			continue
		}
		response, err := http.Get(address + "rows?count=100")
		if err != nil {
			t.Fatal(err)
		}
		rows, err := io.ReadAll(response.Body)
		if err != nil || !bytes.Contains(rows, []byte(`"api":"Produce"`)) {
			t.Errorf("%s %v", rows, err)
		}
		if err := cmd.Process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}
