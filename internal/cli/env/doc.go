// Package env contains what all commands share: the streams, the global flags, the flags
// for connections and outputs, interrupts, and exit codes.
package env
