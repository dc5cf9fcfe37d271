// Package failures provokes failures with real clients against a real broker, and checks that
// kscope error finds their causes in the logs of the clients.
//
// Each client runs until the first problem in its log has the expected cause, or until it ends.
// Where a client's log does not show the true cause, the test expects a broader one whose text
// includes it.
package failures
