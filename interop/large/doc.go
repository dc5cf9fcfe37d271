// Package large measures kscope on a large cluster, beside the least work that a lag monitor does.
//
//	go test -run '^$' -bench . -benchtime 1x -timeout 30m ./large
//
// The cluster is the program standin, with 10,000 and then 100,000 partitions. The peer is kadmlag. The benchmark reports the
// processor time and the peak of memory of each command, the ratio of that time to the peer's, its growth with the
// cluster, and the share of the garbage collector. It compares ui, whose overview is open, with a watch too.
// At its end, it prints the table about large clusters in docs/project/performance.md. It fails for a wrong result, and only logs a
// figure that misses its goal.
package large
