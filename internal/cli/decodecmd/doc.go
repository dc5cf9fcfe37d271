// Package decodecmd contains the commands decode and error, and prints decoded messages for
// other commands.
//
// # Design
//
// The format of Kafka's own tools only represents bodies, so that two messages of a stream
// could not be told apart. -o json therefore has an object around the body, and -o body
// writes that format alone. So does -o json if --as selects bytes without a header,
// because the object would only repeat the command line.
package decodecmd
