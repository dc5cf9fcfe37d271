// Package program tests kscope run with real clients and a real broker, as a user without
// privileges.
//
// Its benchmark compares the throughput of producers with and without kscope:
//
//	go test -run '^$' -bench . -benchtime 5x ./program
package program
