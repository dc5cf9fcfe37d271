package nested

import (
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// Coordinators pass subscriptions and assignments on without reading them, and the members of a group only have to
// agree with each other. kafka-go, for example, sends version 1 without the field that this version adds.

// salvages returns the rules that read only the beginning of a format, which all its versions share. The longest is first.
func salvages(of rule) (all []rule) {
	version := number("version", layout.Int16, "version of the format")
	topic := layout.Part{Name: "topic", Type: "string", Kind: layout.String, About: "name of the topic"}
	userData := layout.Part{Name: "userData", Type: "bytes", Kind: layout.Bytes, Nullable: true, About: "data of the assignor"}
	var topics layout.Part
	switch of.name {
	case "ConsumerProtocolSubscription":
		topics = layout.Part{Name: "topics", Type: "[]string", Kind: layout.Array, About: "topics of the member", Parts: []layout.Part{topic}}
	case "ConsumerProtocolAssignment":
		partitions := layout.Part{Name: "partitions", Type: "[]int32", Kind: layout.Array, Parts: []layout.Part{number("partition", layout.Int32, "")}}
		topics = list("assignedPartitions", "TopicPartition", "partitions of the member", topic, partitions)
	default:
		return nil
	}
	rest := layout.Leaf("rest", "bytes", "bytes that do not match the version", layout.Body)
	rest.Info[0].Opaque = true
	for _, parts := range [][]layout.Part{{version, topics, userData}, {version, topics}} {
		start := layout.Literal(of.name, "", "the fields that all versions have", layout.Body, parts...)
		all = append(all, rule{name: of.name, when: of.when, read: func(t tape.Builder) error {
			if t.Run(start) && len(t.Upcoming()) > 0 {
				t.Run(rest)
			}
			return nil
		}})
	}
	return all
}
