package signs

import (
	"fmt"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// mostReadRanges is the number of ranges up to which a command lists them.
const mostReadRanges = 200

// ReadCommands returns the commands that read some offsets of a topic.
func ReadCommands(q *check.Pass, topic string, offsets []finding.Range) (all []finding.Command) {
	if len(offsets) > mostReadRanges || strings.HasPrefix(topic, "-") {
		return nil
	}
	// The flag takes one range for each partition, so further ranges get commands of their own.
	var commands [][]string
	counts := map[int32]int{}
	for _, r := range offsets {
		if counts[r.Partition] == len(commands) {
			commands = append(commands, nil)
		}
		commands[counts[r.Partition]] = append(commands[counts[r.Partition]], fmt.Sprintf("%d@%d-%d", r.Partition, r.First, r.Last))
		counts[r.Partition]++
	}
	for _, ranges := range commands {
		if text, ok := check.Command("kscope", "records", q.Summary.Name, topic, "--ranges", strings.Join(ranges, ",")); ok {
			all = append(all, finding.Command{Text: text, ReadsLoss: true})
		}
	}
	return all
}
