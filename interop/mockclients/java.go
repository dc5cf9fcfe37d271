package mockclients

import (
	"context"
	"os/exec"
	"strconv"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

// Tools are Kafka's own command line tools.
type Tools struct{ java, classpath string }

// NewTools downloads the tools.
func NewTools(ctx context.Context) (*Tools, error) {
	java, err := tool.Path("java")
	if err != nil {
		return nil, err
	}
	set, err := lab.Fetch(ctx, "org.apache.kafka:kafka_2.13:"+lab.Newest, "org.apache.kafka:kafka-tools:"+lab.Newest)
	return &Tools{java, set.Classpath}, err
}

// Run runs a tool, such as TopicCommand, with lines on stdin, and returns the words
// on its stdout.
func (x *Tools) Run(ctx context.Context, lines []string, tool string, args ...string) ([]string, error) {
	flags := []string{"-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", x.classpath, "org.apache.kafka.tools." + tool}
	return run(ctx, exec.Command(x.java, append(flags, args...)...), lines)
}

// Client returns the console producer, which is idempotent, and the console consumer.
func (x *Tools) Client() *Client {
	return &Client{
		Name: "java",
		Produce: func(ctx context.Context, addr, topic string, lines []string) error {
			_, err := x.Run(ctx, lines, "ConsoleProducer", "--bootstrap-server", addr, "--topic", topic, "--sync", "--timeout", "1")
			return err
		},
		Consume: func(ctx context.Context, addr, topic, group string, n int) ([]string, error) {
			return x.Run(ctx, nil, "consumer.ConsoleConsumer", "--bootstrap-server", addr, "--topic", topic, "--group", group,
				"--from-beginning", "--max-messages", strconv.Itoa(n))
		},
	}
}
