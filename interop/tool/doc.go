// Package tool finds and runs the commands that tests need, such as java or
// tshark, and keeps what they download or compile.
//
// Tests pass errors to [Require]. If a command or a download is missing, it
// skips the test with the words LEFT OUT, which go test prints with -v only. If
// CI=true or KSCOPE_REQUIRE=1 is set, it fails the test instead.
//
// The go command does not cache the result of a test that has called [Build], [Path] or
// [Require], because it would not notice changes of kscope or of the other programs.
package tool
