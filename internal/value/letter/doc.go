// Package letter defines dead letters.
//
// A dead letter is a record that a consumer has put aside because it could not process it. Its headers have its original
// place, the group, the attempts and the exception. The package reads those of Spring Kafka, Spring Cloud Stream, Kafka
// Connect, Kafka Streams, SmallRye, and of the broker for share groups.
//
// Headers alone make no dead letter. They stay on a record that is replayed, and applications such as Kafka Streams copy them
// to their output. [Letter.StatusIn] tells these cases apart.
package letter
