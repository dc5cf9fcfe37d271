// Package oldtown starts three real brokers that look as if they had run for months. Its benchmark runs the daily commands
// against them over a slow link, beside kcat and Kafka's own tools.
//
//	go test -run '^$' -bench . -benchtime 1x -timeout 60m ./oldtown
//
// The flags -round-trip, -mbit and -abandoned change the link and the town. The benchmark fails for a wrong result. It only
// reports a count that misses its goal.
//
// # The town
//
// It has 300 topics with about 2,000 partitions, 14 hours of commits, and these groups:
//
//	billing     stuck at a poison pill for 20 minutes
//	mailer      without members for 15 minutes
//	analytics   half as fast as its topic for 30 minutes
//	search      was stuck at a poison pill 8 hours ago, for 25 minutes
//	invoicing   had no members 6 hours ago, for 40 minutes
//	svc-*       24 healthy services
//	job-*       3 healthy jobs, which run for 30 seconds in each half hour
//	ticker      healthy, and has committed after each record
//	old-*       abandoned 2 to 5 days ago; their number is a parameter
//
// # Design
//
// A broker sets the time of a commit, so no client can make a past. The package writes segments into the log directories, about
// 1 GB, and then creates the topics, which adopt them. One plan gives the end of each partition and the position of each group
// at any moment. The segments follow it up to the present, and clients from then on.
package oldtown
