package doctor_test

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

func TestPermissions(t *testing.T) {
	jars, err := lab.Fetch(t.Context(), "org.apache.kafka:kafka_2.13:"+lab.Newest, "org.apache.kafka:kafka-tools:"+lab.Newest)
	tool.Require(t, err)
	f := start(t, lab.Options{
		Release: lab.Newest, Controllers: 1, Combined: true, Listeners: map[string]string{"SASL": "SASL_PLAINTEXT"},
		Properties: map[string]string{
			"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:ANONYMOUS",
			"sasl.enabled.mechanisms":                   "PLAIN",
			"listener.name.sasl.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-password";`,
		},
	})
	f.sameVerdicts()
	f.lockedOut(jars)
}

// alice returns a client with the login of that user.
func (f *fixture) alice(options ...kgo.Opt) *kgo.Client {
	login := kgo.SASL(plain.Auth{User: "alice", Pass: "alice-password"}.AsMechanism())
	c, err := kgo.NewClient(append(options, login, kgo.SeedBrokers(f.node.Listeners["SASL"]))...)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(c.Close)
	return c
}

func allow(kind acl.Kind, name string, op acl.Operation) *acl.ACL {
	return &acl.ACL{Pattern: acl.Pattern{Resource: acl.Resource{Kind: kind, Name: name}}, Principal: "User:alice", Host: "*", Operation: op}
}

// create creates ACLs, and then topics. A broker that has the topics therefore has the ACLs too.
func (f *fixture) create(all []*acl.ACL, topics ...string) {
	code := map[bool]int{false: 3, true: 4}
	permission := map[bool]int{false: 3, true: 2}
	var creations, list []string
	for _, a := range all {
		creations = append(creations, fmt.Sprintf(
			`{"resourceType":%d,"resourceName":%q,"resourcePatternType":%d,"principal":%q,"host":%q,"operation":%d,"permissionType":%d}`,
			a.Kind, a.Name, code[a.Prefixed], a.Principal, a.Host, a.Operation, permission[a.Denies]))
	}
	for _, name := range topics {
		list = append(list, fmt.Sprintf(`{"name":%q,"numPartitions":1,"replicationFactor":1}`, name))
	}
	f.run(f.kscope, "call", f.node.Addr, "CreateAcls", "--write", `{"creations":[`+strings.Join(creations, ",")+`]}`)
	f.run(f.kscope, "call", f.node.Addr, "CreateTopics", "--write", `{"topics":[`+strings.Join(list, ",")+`]}`)
	admin := f.client()
	for _, name := range topics {
		f.produce(admin, name, 0, 3)
	}
}

// sameVerdicts compares the operations that package acl allows on some topics with those that the broker reports.
func (f *fixture) sameVerdicts() {
	var all []*acl.ACL
	var topics []string
	for i, change := range []func(*acl.ACL){
		func(*acl.ACL) {},
		func(a *acl.ACL) { a.Operation = acl.All },
		func(a *acl.ACL) { a.Operation = acl.AlterConfigs },
		func(a *acl.ACL) { a.Principal = "User:*" },
		func(a *acl.ACL) { a.Principal = "User:Alice" },
		func(a *acl.ACL) { a.Principal = "user:alice" },
		func(a *acl.ACL) { a.Principal = "User:ali*" },
		func(a *acl.ACL) { a.Name = strings.TrimSuffix(a.Name, "x") },
		func(a *acl.ACL) { a.Name, a.Prefixed = strings.TrimSuffix(a.Name, "x"), true },
		func(a *acl.ACL) { a.Name = strings.TrimSuffix(a.Name, "x") + "*" },
		func(a *acl.ACL) { a.Name, a.Prefixed = strings.TrimSuffix(a.Name, "x")+"*", true },
		func(a *acl.ACL) { a.Host = "127.0.0.1" },
		func(a *acl.ACL) { a.Host = "localhost" },
		func(a *acl.ACL) { a.Host = "127.0.0.0/8" },
		func(a *acl.ACL) { a.Host = "10.0.0.0/8" },
		func(a *acl.ACL) { a.Denies, a.Operation = true, acl.Delete },
		func(a *acl.ACL) { a.Denies, a.Operation = true, acl.Describe },
		func(a *acl.ACL) { a.Denies, a.Operation, a.Principal = true, acl.All, "User:*" },
	} {
		name := fmt.Sprintf("t%d-x", i)
		a := allow(acl.Topic, name, acl.Read)
		change(a)
		all, topics = append(all, a, allow(acl.Topic, name, acl.Delete)), append(topics, name)
	}
	f.create(all, topics...)
	request := kmsg.NewPtrMetadataRequest()
	request.IncludeTopicAuthorizedOperations = true
	response, err := request.RequestWith(f.Context(), f.alice())
	if err != nil {
		f.Fatal(err)
	}
	reported := map[string]int32{}
	for _, t := range response.Topics {
		reported[*t.Topic] = t.AuthorizedOperations
	}
	list := acl.NewList(all)
	for _, name := range topics {
		var want int32
		for _, op := range []acl.Operation{acl.Read, acl.Write, acl.Delete, acl.Describe, acl.DescribeConfigs, acl.AlterConfigs} {
			if list.Allows(acl.Request{Resource: acl.Resource{Kind: acl.Topic, Name: name}, Principal: "User:alice", Host: "127.0.0.1", Operation: op}) {
				want |= 1 << op
			}
		}
		const others = 1<<acl.Create | 1<<acl.Alter
		if want&(1<<acl.Describe) == 0 {
			want = 0 // Metadata leaves the topic out
		}
		if got := reported[name] &^ others; got != want {
			f.Errorf("%s: the broker allows %b, and package acl %b", name, got, want)
		}
	}
}

// lockedOut checks that doctor names a missing Read with both logins, and that its command ends the problem.
func (f *fixture) lockedOut(jars lab.Jars) {
	f.create([]*acl.ACL{allow(acl.Topic, "parcels", acl.Write), allow(acl.Group, "shipping", acl.Read)}, "parcels")
	assigned := make(chan bool, 1)
	consumer := f.alice(kgo.ConsumerGroup("shipping"), kgo.ConsumeTopics("parcels"), kgo.OnPartitionsAssigned(signal(assigned)))
	<-assigned

	out, _ := f.doctor(f.node.Addr, "--for", "1s", "--group", "shipping")
	f.expect(out, `^warning: Group "shipping" cannot consume: .* User:alice read topic "parcels"`)
	own, _ := f.doctor(f.node.Listeners["SASL"], "--for", "1s", "--sasl", "PLAIN", "--plaintext", "--user", "alice", "--trust-advertised")
	f.expect(own, `^warning: Group "shipping" needs the permission Read on topic "parcels"`, `kafka-acls.sh \S+ --command-config=admin.properties --add`)
	table, _ := f.run(f.kscope, "describe", f.node.Addr, "topic", "parcels")
	f.expect(table, `^User:alice +\* +Write +parcels`)

	command := regexp.MustCompile(`kafka-acls.sh (\S+) --command-config=\S+ (.*)`).FindStringSubmatch(out)
	if command == nil {
		f.Fatal("no command")
	}
	java := []string{"-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", jars.Classpath, "org.apache.kafka.tools.AclCommand"}
	f.run("java", append(java, strings.Fields(command[1]+" "+command[2])...)...)
	for consumer.PollFetches(f.Context()).NumRecords() == 0 {
		continue // the earlier refusals come first
	}
}

func signal(to chan<- bool) func(context.Context, *kgo.Client, map[string][]int32) {
	return func(context.Context, *kgo.Client, map[string][]int32) {
		select {
		case to <- true:
		default:
		}
	}
}
