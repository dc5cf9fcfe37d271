// Package registry finds schemas by their ids: in a registry with Confluent's API, or in the
// topic in which such a registry stores them.
//
// A [Client] only sends GET requests, and only to the hosts of its URLs, through the proxy of its
// settings or of the environment. It follows no redirect to another host. Errors contain no credentials.
//
// Each context of a registry counts its own ids. Both sources choose among the schemas of an id by
// the subject of the topic, and add a note or fail if that leaves a doubt.
//
// A definition has the rules that may apply to writing: all that are not disabled, except those for reading and
// migration. Unknown lists, kinds and modes count as such rules, and do not affect reading.
package registry
