// Package walk contains what the readers of Avro, Protobuf and JSON values share: layouts
// that are made from the schemas of users, limits, errors with paths, and the text of
// decimals and times.
//
// A leaf includes the bytes that announce it, such as its tag, the branch of its union and
// its length. In a container these bytes are leaves of their own, without a value in JSON.
package walk
