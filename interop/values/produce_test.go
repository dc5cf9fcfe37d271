package values

import (
	"bytes"
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/interop/tool"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/mock/broker"
)

// withProduce lets kscope produce encode changed values with the schemas of the serializers, and Confluent's deserializers read them.
func withProduce(t *testing.T, registry string, out output) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	kscope, err := tool.BuildFor(t, t.TempDir())
	check(err)
	topics, want, others := map[string]int{}, map[string]any{}, out.Cases[:0:0]
	for _, c := range out.Cases {
		if topic, rest, _ := strings.Cut(c.Name, " "); rest == "value prefix_schema_id_serializer" && topic != "union" { // its JSON lacks the branch
			topics[topic], others = 1, append(others, c)
		}
	}
	node, err := mock.New(message.New(catalog.Builtin(), ""), mock.Options{Handler: broker.New(broker.Options{Topics: topics})})
	check(err)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	go node.Serve(t.Context(), l)

	change := strings.NewReplacer("é", "other", `"second"`, `"third"`, "nested", "inner", "aGVsbG8", "aGFsbG8")
	for i, c := range others {
		topic, _, _ := strings.Cut(c.Name, " ")
		client, err := kgo.NewClient(kgo.SeedBrokers(l.Addr().String()), kgo.ConsumeTopics(topic))
		check(err)
		defer client.Close()
		check(client.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: c.Data}).FirstErr()) // it shows the message of Protobuf
		text, err := json.Marshal(c.Want)
		check(err)
		var changed any
		check(json.Unmarshal([]byte(change.Replace(string(text))), &changed))
		want[c.Name] = changed
		cmd := exec.CommandContext(t.Context(), kscope, "produce", l.Addr().String(), topic, "--registry", registry, "--write")
		cmd.Stdin = strings.NewReader(change.Replace(string(text)))
		if said, err := cmd.CombinedOutput(); err != nil || bytes.Contains(said, []byte("note:")) {
			t.Fatalf("%s: %v\n%s", c.Name, err, said)
		}
		var stored []*kgo.Record
		for len(stored) < 2 {
			fetches := client.PollFetches(t.Context())
			check(fetches.Err())
			stored = append(stored, fetches.Records()...)
		}
		others[i].Data = stored[1].Value
	}

	file := filepath.Join(t.TempDir(), "cases.json")
	text, err := json.Marshal(others)
	check(err)
	check(os.WriteFile(file, text, 0o600))
	for _, c := range serialize(t, "mock://", file).Cases {
		if w, ok := want[c.Name]; ok && !reflect.DeepEqual(c.Want, w) {
			t.Errorf("%s:\n got %v\nwant %v", c.Name, c.Want, w)
		}
	}
}
