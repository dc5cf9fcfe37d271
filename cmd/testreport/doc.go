// Command testreport shortens the output of go test -json:
//
//	go test -json ./... | go run ./cmd/testreport
//
// It prints the result of each package, the output of the tests that fail or do not end, and finally each skipped
// test with its reason, which go test only shows among everything else. The tests that are left to make test-all
// have a list of their own. With -logs, it also prints what passed tests have logged.
// The exit code is 1 if something has failed, or if there was no test.
package main
