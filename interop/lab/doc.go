// Package lab downloads Kafka's jars and starts real clusters on loopback for tests.
//
//	c := lab.ForTest(t, lab.Options{Release: lab.Newest, Controllers: 3, Brokers: 1})
//	response, err := lab.Roundtrip(ctx, c.Brokers()[0].Addr, frame)
//	c.Kill(c.Controllers()[0])
//
// Package launch describes the clusters. They also stop at the end of the test (ForTest), and
// after SIGINT or SIGTERM.
package lab
