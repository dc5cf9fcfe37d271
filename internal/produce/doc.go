// Package produce writes lines, or the JSON of kscope records, to a topic.
//
// The producer is that of franz-go, with acks=all, and with idempotence unless the cluster refuses it. It creates no topic
// and registers no schema.
//
// # Intent
//
// A line of JSON can be a copy, an edit or a selection of members, and null in it can be a tombstone or undecoded bytes. Its
// member checksum tells these apart; see content.Checksum. A line without it is taken only where the readings agree, or
// where the manual has always defined one.
//
// The first line that names the topic of the target is looked up there, to tell that topic from one with the same name in
// another cluster. Only a flag makes a registry encode an unedited copy of plain JSON.
//
// # Guarantees
//
// A key, value or header from JSON has the bytes of the original record, or those of its edit. If they are missing, or if an
// edit cannot be applied to them, the line is an error. A number that a tool has rounded is restored, or reported.
//
// Records are sent in rounds, with at most one batch for each partition. A round begins when the one before is
// acknowledged, so after a failure no record has overtaken another one of its partition. A [Receipt] then lists the lines
// as stored, as not stored, or as unknown.
package produce
