// Package smoke runs the main commands of kscope on one real node, as a part of make test.
//
// It needs only Java and Maven, and no shell, so that it runs on all systems. The other packages of this module
// compare the commands with Kafka's tools and with real clients.
package smoke
