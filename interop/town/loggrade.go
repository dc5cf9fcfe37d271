package town

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
)

// reading is a run of kscope error on some logs.
type reading struct {
	name, pattern string
	cause         string // of the first problem, or "" if there must be no warning
}

func (r reading) output() string { return "error-" + r.name + ".json" }

// readings returns the readings of the healthy time, and one for each fault that logs show.
func (t *Truth) readings() []reading {
	const ofNodes = "node-*.log"
	all := []reading{
		{name: "healthy-nodes", pattern: path.Join(healthyLogs, ofNodes)},
		{name: "healthy-all", pattern: path.Join(healthyLogs, "*.log")}, // some clients never log a success
	}
	causes := map[string]string{deadBroker: "broker-down", tooLarge: "message-too-large", misspeltTopic: "unknown-topic"}
	for _, f := range t.Faults {
		files := clientLog(f.Service)
		if f.Name == deadBroker {
			files = ofNodes
		}
		if cause, ok := causes[f.Name]; ok {
			all = append(all, reading{f.Name, path.Join(faultyLogs, files), cause})
		}
	}
	return all
}

func (r reading) run(ctx context.Context, p Program) error {
	names, err := fs.Glob(os.DirFS(p.Dir), r.pattern)
	if err != nil {
		return err
	}
	if len(names) == 0 {
		return os.WriteFile(p.file(r.output()+failedFile), []byte("no file matches "+r.pattern), 0o644)
	}
	args := []string{"error"}
	for _, name := range names {
		args = append(args, p.file(name))
	}
	return p.run(ctx, r.output(), args...)
}

// gradeLogs judges the output of a reading. A dead broker shows in every log, so it may precede another fault.
func (t *Truth) gradeLogs(r reading, output []byte) (row Row) {
	hasDeadBroker := slices.ContainsFunc(t.Faults, func(f Fault) bool { return f.Name == deadBroker })
	var causes []string
	for line := range bytes.Lines(output) {
		var p struct {
			ID, Title, File string
			Line, EffectOf  int
			Harmless        bool
		}
		if err := json.Unmarshal(line, &p); err != nil {
			return Row{Result: "invalid JSON: " + err.Error()}
		}
		if p.Title != "" && !p.Harmless && p.EffectOf == 0 {
			causes = append(causes, p.ID)
			row.Details = append(row.Details, fmt.Sprintf("%s [%s] %s:%d", p.Title, p.ID, p.File, p.Line))
		}
	}
	switch i := slices.Index(causes, r.cause); {
	case r.cause == "":
		row.Passed, row.Result = len(causes) == 0, fmt.Sprintf("%d needless (at most 0)", len(causes))
	case i < 0:
		row.Result = "no warning"
	default:
		isAfterBroker := i == 1 && hasDeadBroker && causes[0] == "broker-down"
		row.Passed, row.Result = i == 0 || isAfterBroker, fmt.Sprintf("rank %d; %d other", i+1, len(causes)-1)
	}
	return row
}
