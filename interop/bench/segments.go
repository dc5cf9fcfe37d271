package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"text/tabwriter"
	"time"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/logs"
)

// segmentRow compares a command for segments with Kafka's DumpLogSegments, from the
// start of the process to its end. Both can use all processors.
type segmentRow struct {
	name   string
	codec  string
	size   logs.Size
	sizeIs string
	ours   []string
	theirs []string // options of DumpLogSegments, or nil if it has no such function
	target float64  // how many times faster kscope must be
}

var segmentRows = []segmentRow{
	{"list batches, CRCs checked", "none", logs.Small(), "1 MB", []string{"log"}, []string{}, 20},
	{"list batches, CRCs checked", "none", logs.Big(), "256 MB", []string{"log"}, []string{}, 5},
	{"print every record", "none", logs.Middle(), "400,000 records", []string{"log", "--deep"}, []string{"--deep-iteration"}, 10},
	{"print every record", "lz4", logs.Middle(), "400,000 records, lz4", []string{"log", "--deep"}, []string{"--deep-iteration"}, 10},
	{"print every record", "zstd", logs.Middle(), "400,000 records, zstd", []string{"log", "--deep"}, []string{"--deep-iteration"}, 10},
	{"every record as JSON Lines", "none", logs.Middle(), "400,000 records", []string{"log", "--deep", "-o", "json"}, []string{"--deep-iteration", "--print-data-log"}, 8},
	{"verify", "none", logs.Big(), "256 MB", []string{"log", "verify"}, nil, 0},
	{"verify --deep", "none", logs.Big(), "256 MB", []string{"log", "verify", "--deep"}, nil, 0},
}

func segments(ctx context.Context, out io.Writer, binary string) error {
	dumper, err := logs.NewDumper(ctx, lab.Newest)
	if err != nil {
		return err
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\ncommand\tinput\tkscope\tDumpLogSegments\ttimes faster\ttarget\t")
	for _, r := range segmentRows {
		if err := r.print(ctx, table, binary, dumper); err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
	}
	return table.Flush()
}

// measure runs both commands in turns, and returns the medians in nanoseconds.
func (r segmentRow) measure(ctx context.Context, binary, path string, dumper *logs.Dumper) (ours, theirs float64, err error) {
	var us, them []float64
	for range 5 {
		begin := time.Now()
		if err := exec.CommandContext(ctx, binary, append(r.ours, path)...).Run(); err != nil {
			return 0, 0, err
		}
		us = append(us, float64(time.Since(begin).Nanoseconds()))
		if r.theirs == nil {
			continue
		}
		took, err := dumper.Dump(ctx, io.Discard, path, r.theirs...)
		if err != nil {
			return 0, 0, err
		}
		them = append(them, float64(took.Nanoseconds()))
	}
	return median(us), median(them), nil
}

// print measures the row, and prints its line.
func (r segmentRow) print(ctx context.Context, out io.Writer, binary string, dumper *logs.Dumper) error {
	path, err := logs.Large(ctx, r.codec, r.size)
	if err != nil {
		return err
	}
	ours, theirs, err := r.measure(ctx, binary, path, dumper)
	if err != nil {
		return err
	}
	line := fmt.Sprintf("%s\t%s\t%s", r.name, r.sizeIs, nanos(ours))
	if r.theirs == nil {
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "%s\t\t%.1f GB/s\t\t\n", line, float64(info.Size())/ours)
		return err
	}
	times := theirs / ours
	_, err = fmt.Fprintf(out, "%s\t%s\t%.0f\t>= %.0f  %s\t\n", line, nanos(theirs), times, r.target, reached(times >= r.target))
	return err
}
