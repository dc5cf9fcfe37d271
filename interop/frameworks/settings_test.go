package frameworks_test

import (
	"archive/zip"
	"encoding/json"
	"io/fs"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

// Classes that define settings.
const (
	producer  = "org.apache.kafka.clients.producer.ProducerConfig"
	consumer  = "org.apache.kafka.clients.consumer.ConsumerConfig"
	clients   = producer + " " + consumer
	group     = "org.apache.kafka.coordinator.group.GroupConfig"
	worker    = "org.apache.kafka.connect.runtime.distributed.DistributedConfig"
	connector = "org.apache.kafka.connect.runtime.SinkConnectorConfig"
	// springMetadata stands for the file in which Spring Boot describes its properties.
	springMetadata = "META-INF/spring-configuration-metadata.json"
)

// dialect has the forms that settings can have on a platform. The first one that matches applies: its last group
// must be a name in one of its classes.
type dialect struct {
	jars  []string
	forms [][2]string
}

func dialects() map[cause.Platform]dialect {
	protocol := dialect{[]string{lab.Kafka(lab.Newest)}, [][2]string{{`(.+) of the group`, group}, {`(.+)`, clients}}}
	return map[cause.Platform]dialect{
		"consumer-protocol": protocol, "streams-protocol": protocol, "share-protocol": protocol,
		"streams": {streams.jars, [][2]string{
			{`producer\.(.+)`, producer}, {`consumer\.(.+)`, consumer},
			{`the Stream(Partitioner) of the sink`, "org.apache.kafka.streams.kstream.Produced"},
			{`(.+)`, "org.apache.kafka.streams.StreamsConfig " + clients},
		}},
		"connect": {connectWorker.jars, [][2]string{
			{`producer\.override\.(.+)`, producer}, {`consumer\.override\.(.+)`, consumer}, {`(.+) of the workers`, worker},
			{`(.+)`, connector + " " + worker},
		}},
		"connect-worker": {connectWorker.jars, [][2]string{{`(.+) of the workers`, worker + " " + clients}, {`(.+)`, worker}}},
		"mirrormaker":    {connectWorker.jars, [][2]string{{`TARGET\.producer\.(.+)`, producer}, {`SOURCE\.consumer\.(.+)`, consumer}, {`(.+)`, worker}}},
		"flink": {flink.jars, [][2]string{
			{`(.+) of the sink`, "org.apache.flink.connector.kafka.sink.KafkaSinkBuilder"},
			{`(.+) of the source`, "org.apache.flink.connector.kafka.source.KafkaSourceBuilder"},
			{`OffsetsInitializer\.(\w+)\(.*`, "org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer"},
			{`(.+)`, "org.apache.flink.configuration.CheckpointingOptions " + clients},
		}},
		"spark": {spark.jars, [][2]string{{`kafka\.(.+)`, clients}, {`(.+)`, "org.apache.spark.sql.kafka010.KafkaSourceProvider$"}}},
		"spring": {spring.jars, [][2]string{
			{`spring\.kafka\.producer\.properties\.(.+)`, producer}, {`spring\.kafka\.consumer\.properties\.(.+)`, consumer},
			{`spring\.kafka\.properties\.(.+)`, clients}, {`(.+)`, springMetadata},
		}},
	}
}

// TestSettings checks that the frameworks and group protocols have the settings that remedies name for them.
func TestSettings(t *testing.T) {
	if !*live {
		t.Skip("make frameworks runs it")
	}
	catalog := cause.New()
	for platform, d := range dialects() {
		t.Run(string(platform), func(t *testing.T) {
			library, names, recommended := cause.Java, d.names(t), map[string]bool{}
			if platform == "spring" {
				library = cause.Spring
			}
			for _, c := range catalog.All() {
				for _, java := range c.Recommended(library, platform) {
					own, _ := catalog.Setting(library, java, platform)
					recommended[values.ReplaceAllString(own, "")] = true
				}
			}
			for _, own := range slices.Sorted(maps.Keys(recommended)) {
				if classes, name := d.resolve(own); !slices.ContainsFunc(classes, func(c string) bool { return names[key(c, name)] }) {
					t.Errorf("%s: none of %v has %s", own, classes, name)
				}
			}
			t.Logf("checked %d settings", len(recommended))
		})
	}
}

var values = regexp.MustCompile(`=\S+`)

// key ignores what builders add to the name of a setting, and case, as Spark does.
func key(class, name string) string {
	return class + " " + regexp.MustCompile(`^(set|withstream)`).ReplaceAllString(strings.ToLower(name), "")
}

// resolve returns the classes that can have a setting, and its name there.
func (d dialect) resolve(own string) (classes []string, name string) {
	for _, form := range d.forms {
		if found := regexp.MustCompile("^" + form[0] + "$").FindStringSubmatch(own); found != nil {
			return strings.Fields(form[1]), found[1]
		}
	}
	return nil, own
}

// names returns the keys of all settings in the classes of the forms.
func (d dialect) names(t *testing.T) map[string]bool {
	jars, err := lab.Fetch(t.Context(), d.jars...)
	tool.Require(t, err)
	all, args := map[string]bool{}, []string{"-XX:TieredStopAtLevel=1", "-cp", jars.Classpath, "java/Settings.java"}
	for _, form := range d.forms {
		if form[1] != springMetadata {
			args = append(args, strings.Fields(form[1])...)
			continue
		}
		for _, name := range springProperties(t, jars) {
			all[key(springMetadata, name)] = true
		}
	}
	output, err := exec.CommandContext(t.Context(), "java", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	for line := range strings.Lines(string(output)) {
		class, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		all[key(class, name)] = true
	}
	return all
}

func springProperties(t *testing.T, jars lab.Jars) (all []string) {
	path, _ := jars.Path("spring-boot-autoconfigure")
	jar, err := zip.OpenReader(path)
	tool.Require(t, err)
	defer jar.Close()
	data, err := fs.ReadFile(jar, springMetadata)
	tool.Require(t, err)
	var metadata struct{ Properties []struct{ Name string } }
	tool.Require(t, json.Unmarshal(data, &metadata))
	for _, p := range metadata.Properties {
		all = append(all, p.Name)
	}
	return all
}
