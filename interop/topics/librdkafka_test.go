package topics_test

import (
	"bufio"
	"os/exec"
	"strings"
	"testing"

	"github.com/kscope/kscope/interop/mockclients"
	"github.com/kscope/kscope/interop/tool"
)

// mockCluster prints the address of librdkafka's mock cluster, and runs until its input ends.
const mockCluster = `
import sys
from confluent_kafka import Consumer, Producer, TopicPartition
p = Producer({'test.mock.num.brokers': 3})
for topic in 'shop', 'other':
    for i in range(40):
        p.produce(topic, key='k%d' % i, value='{"id":%d}' % i, partition=i % 4)
p.flush()
b = next(iter(p.list_topics().brokers.values()))
addr = '%s:%d' % (b.host, b.port)
c = Consumer({'bootstrap.servers': addr, 'group.id': 'billing'})
c.commit(offsets=[TopicPartition('shop', i, 3) for i in range(4)], asynchronous=False)
c.close()
print(addr, flush=True)
sys.stdin.read()
`

// TestLibrdkafkaMock runs the daily commands against brokers that have only what ordinary clients need.
func TestLibrdkafkaMock(t *testing.T) {
	t.Parallel()
	cluster, err := tool.Python(t.Context(), []string{mockclients.ConfluentKafka}, mockCluster)
	tool.Require(t, err)
	f := &fixture{TB: t}
	f.kscope, err = tool.BuildFor(t, t.TempDir())
	f.check(err)
	in, err := cluster.StdinPipe()
	f.check(err)
	out, err := cluster.StdoutPipe()
	f.check(err)
	f.check(cluster.Start())
	t.Cleanup(func() { in.Close(); _ = cluster.Wait() })
	addr, err := bufio.NewReader(out).ReadString('\n')
	f.check(err)
	for _, step := range [][2]string{
		{"records ADDR", "shop"},
		{"records ADDR shop/0@2", `{"id":8}`},
		{"records ADDR sh* key:k3", "1 of 40 records"},
		{"records ADDR shp", "did you mean shop?"},
		{"records ADDR --group billing", "28 records in 4 partitions of shop"},
		{"records ADDR other --group billing", "no committed offsets in other, only in shop"},
		{"seek ADDR nobody shop --to end", `no group "nobody"`},
		{"seek ADDR billing --all-topics --to +1", "shop/0@4 shop/1@4 shop/2@4 shop/3@4"},
		{"seek ADDR billing shop/0@10 --write", "and read the offsets back"},
		{"records ADDR shop --group billing", "21 records"},
		{"describe ADDR group billing", "Lag: 21"},
		{"produce ADDR shop --write", "stored 1 record"},
		{"describe ADDR topic shop", "the formats are those of the newest 41 records"},
		{"__complete records ADDR o", "other\n"},
	} {
		cmd := exec.CommandContext(t.Context(), f.kscope, strings.Fields(strings.ReplaceAll(step[0], "ADDR", addr))...)
		cmd.Stdin, cmd.Env = strings.NewReader(`{"id":40}`), append(cmd.Environ(), "XDG_CACHE_HOME="+t.TempDir())
		if text, err := cmd.CombinedOutput(); !strings.Contains(string(text), step[1]) {
			t.Errorf("kscope %s: %v\n%s\nwant %s", step[0], err, text, step[1])
		}
	}
}
