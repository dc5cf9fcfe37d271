// Package mockclients tests kscope mock with real clients: they can use it like a broker,
// and they recover from the faults that its rules inject.
//
// The clients are from four families: kcat and confluent-kafka (an old and a new
// librdkafka), Java's console producer and consumer, kafka-python, and franz-go. Each
// produces to a node and consumes from it as the member of a group.
//
// TestScenarios plays one list of scenarios with Java's clients, confluent-kafka, franz-go and
// kafka-python against the fake broker and a real node, and compares what the clients observe.
// Each difference must be named in the log of the fake broker and in the manual.
//
// pip installs the Python packages into $KSCOPE_CACHE or the user's cache directory, where
// they stay.
package mockclients
