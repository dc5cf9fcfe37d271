package doctor_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

// The bytes of the small disk, and of the records that fill logs.
const diskSize, bulkSize = 32 << 20, 256 << 10

func secondDir(n *lab.Node) string { return n.DataDir + "-more" }

// onSmallDisk returns a command that runs its arguments with a directory on a volume in memory. That needs no
// privileges, and the volume ends with the process.
func onSmallDisk(dir string) []string {
	script := fmt.Sprintf(`(cd "$0" && mount -t tmpfs -o size=%d tmpfs "$0" && cp -R . "$0") && exec "$@"`, diskSize)
	return []string{"unshare", "--map-root-user", "--mount", "sh", "-c", script, dir}
}

// trySmallDisk returns an error if the system does not allow such a volume.
var trySmallDisk = sync.OnceValue(func() error {
	dir, err := os.MkdirTemp("", "disk")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	args := append(onSmallDisk(dir), "true")
	if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("a mount in a user namespace (%v: %s): %w", err, out, tool.ErrMissing)
	}
	return nil
})

func withSmallDisk(n *lab.Node) []string {
	if n.ID != 2 || trySmallDisk() != nil {
		return nil
	}
	return onSmallDisk(secondDir(n))
}

// storage checks the risks of disks, retention and compaction in a cluster withRisks.
func (f *fixture) storage() {
	a, n := f.admin(), f.cluster.Nodes
	type config = map[string]string
	a.Create(
		lab.PlacedTopic("on-two", nil, slices.Repeat([][]*lab.Node{n[1:2]}, 4)...),
		lab.PlacedTopic("capped", config{"retention.bytes": "100000"}, n[:1]),
		lab.PlacedTopic("huge", config{"retention.bytes": "1000000000000000", "retention.ms": "-1"}, n[:1], n[:1]),
		lab.PlacedTopic("shop-counts-store-changelog", nil, n[:1]),
		lab.PlacedTopic("prices", config{"cleanup.policy": "compact", "segment.bytes": "1048576"}, []*lab.Node{n[0], n[2]}),
	)
	f.must(f.writeBulk("capped", 0, 1<<20))
	a.SetOffsets("monthly", "capped", 1)
	f.breakCleaner(n[2], "prices")
	want := []string{
		`^warning: Retention of .*"capped".* waits for segments`, `capped/0 has 1.0 MB, although retention.bytes is 100 kB`,
		`^warning: The retention.bytes of topic "huge" allows more`, `Broker 1 has 2 partitions of "huge"`,
		`^warning: Retention deletes the state of Kafka Streams`,
		`^warning: The log cleaner of broker 3 seems not to compact prices/0`,
		`^warning: The committed offsets of .* expire in (at most )?(9.\d|10.0) h`, `offsets of .*"monthly"`,
	}
	f.Run("small disk", func(t *testing.T) { tool.Require(t, trySmallDisk()) })
	if trySmallDisk() == nil {
		defer f.fillSlowly(a)()
		want = append(want, `^warning: The disk of broker 2 is 9\d % full, and fills in about`,
			`Topic "on-two" takes \d+ MB, grows by`, `of the same broker has .* left`, `Fix +Add space`)
	}
	f.awaitFindings([]string{"--for", "5s"}, want...)
}

// writeBulk writes about a number of bytes with one key, and returns the first error.
func (f *fixture) writeBulk(topic string, partition int32, size int64) error {
	c := f.client(kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableIdempotentWrite(),
		kgo.RecordRetries(3), kgo.MetadataMinAge(100*time.Millisecond), kgo.ProducerLinger(0))
	for range size / bulkSize {
		r := &kgo.Record{Topic: topic, Partition: partition, Key: []byte("key"), Value: make([]byte, bulkSize)}
		if err := c.ProduceSync(f.Context(), r).FirstErr(); err != nil {
			return err
		}
	}
	return nil
}

// breakCleaner corrupts the first batch in the copy of a follower, and then lets the log grow.
func (f *fixture) breakCleaner(n *lab.Node, topic string) {
	const magicAt = 16
	f.must(f.writeBulk(topic, 0, bulkSize))
	segment, err := os.OpenFile(filepath.Join(n.DataDir, topic+"-0", "00000000000000000000.log"), os.O_WRONLY, 0)
	f.must(err)
	defer segment.Close()
	_, err = segment.WriteAt([]byte{85}, magicAt)
	f.must(err)
	f.must(f.writeBulk(topic, 0, 16<<20))
}

// smallDisk returns a partition of the topic on-two that is on the small disk, and the bytes that are free there.
func (f *fixture) smallDisk(a *lab.Admin) (partition int32, free int64) {
	r, err := kmsg.NewPtrDescribeLogDirsRequest().RequestWith(f.Context(), a.Broker(2))
	f.must(err)
	for _, d := range r.Dirs {
		for _, t := range d.Topics {
			if d.TotalBytes == diskSize && t.Topic == "on-two" {
				return t.Partitions[0].Partition, d.UsableBytes
			}
		}
	}
	f.Fatalf("no such partition in %+v", r.Dirs)
	return 0, 0
}

// fillSlowly fills the small disk to 92 %, and then adds less than the rest until stop is called.
func (f *fixture) fillSlowly(a *lab.Admin) (stop func()) {
	partition, free := f.smallDisk(a)
	f.must(f.writeBulk("on-two", partition, free-diskSize*8/100))
	c := f.client(kgo.ProducerBatchCompression(kgo.NoCompression()))
	ctx, stop := context.WithCancel(f.Context())
	go func() {
		for i := 0; i < 1000 && ctx.Err() == nil; i++ {
			c.Produce(ctx, &kgo.Record{Topic: "on-two", Partition: partition, Value: make([]byte, 1000)}, nil)
			pace.Wait(ctx, 200*time.Millisecond)
		}
	}()
	return stop
}

// breakDisk lets the second directory of node 2 fail. Without a small disk, it takes the directory away.
func (f *fixture) breakDisk(a *lab.Admin) {
	if dir := secondDir(f.cluster.Nodes[1]); trySmallDisk() != nil {
		f.must(os.Rename(dir, dir+"-gone"))
		return
	}
	partition, _ := f.smallDisk(a)
	if f.writeBulk("on-two", partition, diskSize) == nil {
		f.Fatal("the disk has taken more than its size")
	}
}
