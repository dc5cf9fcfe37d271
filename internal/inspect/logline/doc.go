// Package logline explains lines from the logs of Kafka's brokers and clients.
//
// The evidence in a log line is often a number: a frame size that is really the text
// "GET ", an array size that is the length and the beginning of a string, or an error
// code with its bytes swapped. Numbers are therefore examined as the bytes from which
// they were read. Known phrases, error names and exceptions follow.
//
// The phrases are in catalog/data/logs.txt. Explain returns nothing for lines without
// evidence, instead of a guess.
package logline
