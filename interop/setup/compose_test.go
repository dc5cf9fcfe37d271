package setup_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/interop/lab"
)

const uuid = "q1Sh-9_ISia_zwGINzRvyQ"

// composeWith returns a Compose file with one service.
func composeWith(release string, variables configs) string {
	text := "services:\n  kafka:\n    image: apache/kafka:" + release + "\n    environment:\n"
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		text += "      " + name + ": " + variables[name] + "\n"
	}
	return text
}

// configsOf returns the configs that Apache's image makes of some variables.
func configsOf(variables configs) configs {
	c := configs{"cluster.id": uuid}
	for name, value := range variables {
		c[strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(name, "KAFKA_"), "_", "."))] = value
	}
	if c["listeners"] == "" && c["advertised.listeners"] != "" {
		c["listeners"] = regexp.MustCompile(`://[^:]*:`).ReplaceAllString(c["advertised.listeners"], "://0.0.0.0:")
	}
	return c
}

// formatCases returns the variables of nodes with each role, kind of quorum and kind of cluster id.
func formatCases() (all []configs) {
	nodes := []configs{
		{"KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_NODE_ID": "1", "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093"},
		{"KAFKA_PROCESS_ROLES": "controller", "KAFKA_NODE_ID": "1", "KAFKA_LISTENERS": "CONTROLLER://:9093"},
		{"KAFKA_PROCESS_ROLES": "broker", "KAFKA_NODE_ID": "2", "KAFKA_LISTENERS": "PLAINTEXT://:9092"},
	}
	for _, node := range nodes {
		for _, quorum := range [][2]string{{"VOTERS", "1@a.example:9093"}, {"BOOTSTRAP_SERVERS", "a.example:9093"}} {
			for _, id := range []string{uuid, uuid + "==", "MkU3OEVBNTcwNTJENDM2Qk", "my-cluster", uuid[1:], uuid + "AAAA", "q1Sh+9/ISia_zwGINzRvyQ"} {
				c := maps.Clone(node)
				c["KAFKA_CONTROLLER_LISTENER_NAMES"], c["KAFKA_CONTROLLER_QUORUM_"+quorum[0]], c["CLUSTER_ID"] = "CONTROLLER", quorum[1], id
				all = append(all, c)
			}
		}
	}
	return all
}

func TestAgreesWithFormat(t *testing.T) {
	cases := formatCases()
	var files []configs
	for _, variables := range cases {
		files = append(files, configsOf(variables))
	}
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			lab.FurtherIfOld(t, release)
			for i, result := range ask(t, release, "format", files) {
				got := check(t, composeWith(release, cases[i]), release).Nodes[0].Starts
				if (got == finding.Fine) != (result == "ok") {
					t.Errorf("got %s, but Kafka has %s for\n%s", got, result, files[i].text())
				}
			}
		})
	}
}

// onLoopback returns configs with free ports of this machine in place of the addresses of the container.
func onLoopback(t *testing.T, c configs) configs {
	byPort := map[string]string{}
	for key, value := range c {
		c[key] = regexp.MustCompile(`(kafka|localhost|0\.0\.0\.0)?:\d{4,5}`).ReplaceAllStringFunc(value, func(address string) string {
			_, port, _ := strings.Cut(address, ":")
			if byPort[port] == "" {
				byPort[port] = lab.FreeAddress(t)
			}
			return byPort[port]
		})
	}
	c["test.address"], c["log.cleaner.enable"] = byPort["9092"], "false"
	return c
}

// TestRepairedNodeHasController starts Kafka with the lines of one run. A valid file can still lack a controller.
func TestRepairedNodeHasController(t *testing.T) {
	const both = "PLAINTEXT://kafka:9092,CONTROLLER://kafka:9093"
	var files []configs
	for _, variables := range []configs{
		{"KAFKA_LISTENERS": both, "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@kafka:9093"},
		{"KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://kafka:9092"},
		{"KAFKA_BROKER_ID": "7", "KAFKA_ZOOKEEPER_CONNECT": "zookeeper:2181", "KAFKA_ADVERTISED_LISTENERS": "INSIDE://kafka:9092"},
		{"KAFKA_PROCESS_ROLES": "broker", "KAFKA_NODE_ID": "2", "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:29093"},
		{"KAFKA_PROCESS_ROLES": "broker", "KAFKA_LISTENERS": "PLAINTEXT://:9092"},
		{"KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_LISTENERS": both, "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS": "kafka:9093"},
	} {
		r := check(t, composeWith(lab.Newest, variables), lab.Newest)
		fixed := repaired(variables, r, ": ")
		if again := check(t, composeWith(lab.Newest, fixed), lab.Newest); !r.Incidents().HasErrors() || again.Incidents().HasErrors() {
			t.Fatalf("got %v, and then %v for\n%s", r.Findings, again.Findings, fixed.text())
		}
		files = append(files, onLoopback(t, configsOf(fixed)))
	}
	for i, result := range ask(t, lab.Newest, "start", files) {
		if result != "ok" {
			t.Errorf("%s\n%s", result, files[i].text())
		}
	}
}
