package lab

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"

	"github.com/kscope/kscope/interop/tool"
)

// Tool runs one of Kafka's command line tools that changes nothing, and returns its standard output. The class is below
// org.apache.kafka.tools.
//
// On a busy machine, a tool can give up at a timeout of its own, and still end as if it had succeeded. So Tool repeats
// it until isComplete accepts the output, and otherwise returns an error with what the tool has complained about.
func (j Jars) Tool(ctx context.Context, class string, isComplete func(string) bool, args ...string) (string, error) {
	const attempts = 3
	java, err := tool.Path("java")
	if err != nil {
		return "", err
	}
	flags := []string{"-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", j.Classpath, "org.apache.kafka.tools." + class}
	for attempt := 1; ; attempt++ {
		var complaints bytes.Buffer
		cmd := exec.CommandContext(ctx, java, append(flags, args...)...)
		cmd.Stderr = &complaints
		out, err := cmd.Output()
		if err == nil && isComplete(string(out)) {
			return string(out), nil
		}
		if attempt == attempts || ctx.Err() != nil {
			return "", fmt.Errorf("%s: no complete output in %d attempts (%v):\n%s%s", class, attempt, cmd.ProcessState, out, &complaints)
		}
	}
}
