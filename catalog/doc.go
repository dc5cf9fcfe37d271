// Package catalog contains the facts about every Kafka release: its messages
// and their layouts, API keys, versions, headers and error codes, with
// descriptions.
//
// # Terminology
//
// A release is a minor release ("4.4"). An entry is a message with its history:
// which versions are valid in which releases. An edition is a schema with the
// range of releases that agree with it; a message has several editions if its
// layout changed without a new version. An API is a request and its response
// with the same key, even if they were renamed.
//
// # Where facts come from
//
//	data/releases.txt     releases                              written by the importer,
//	data/versions.txt     messages, keys, versions per release  from Kafka's jars
//	data/schemas/*.txt    editions, one file a message
//	data/errorcodes.txt   codes, names, retriable, since
//	data/fields.txt       descriptions of fields                written by hand
//	data/messages.txt     descriptions of messages and types
//	data/changes.txt      KIPs and descriptions of versions
//	data/errors.txt       descriptions of errors, and the APIs that return them
//	data/headers.txt      which header a version has
//	data/meanings.txt     which fields are error codes, times, ...
//	data/nested.txt       which fields contain other messages or formats
//	data/effects.txt      which requests change a cluster, and how
//	data/offers.txt       which nodes offer which APIs
//	data/kips.txt         titles, descriptions and addresses of proposals
//	data/clienterrors.txt errors of librdkafka
//	data/subjects.txt     which fields say what a message is about
//	data/errorkinds.txt   errors that are normal steps, or that clients recover from
//	data/waits.txt        responses that brokers delay on purpose
//	data/presets.txt      better defaults for fields of requests
//	data/addresses.txt    addresses of nodes, and what a proxy does with them
//
// All data is read lazily. To describe one message, only versions.txt, the
// message's own file and its descriptions are parsed.
//
// # Guarantees
//
// A layout belongs to a message, a version and a range of releases. If the
// caller names no release, the newest one with the version is used. The versions
// of releases before 2.2 are known, but not their layouts. The oldest edition
// with the version is used instead, which the returned Edition shows. For
// releases before 2.8, only the messages in kafka-clients are known, such as
// requests, responses and headers.
//
// Schemas loaded at run time ([Catalog.WithSchemas]) take precedence over
// built-in ones for every release. They belong to the pseudo-release [Loaded].
//
// A Catalog is safe for concurrent use. Its results are shared, so callers must not
// change messages or slices.
//
// # Design
//
// Importing a release extends the newest edition of a message or adds one, so that the
// diff shows what the release changed.
//
// Descriptions belong to field names. Kafka's descriptions are not copied because of their
// license. The catalog has one line for each field name, and overrides for paths where the
// meaning differs. Schemas that are loaded at run time have their own descriptions.
//
// The default of a field is not always useful in a request. For example, brokers reject an
// empty software name, and a request for the metadata of a topic creates the topic.
// presets.txt has better values for these fields.
package catalog
