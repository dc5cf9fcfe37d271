// Package registry finds schemas by their ids: in a registry with Confluent's API, or in the
// topic in which such a registry stores them.
//
// A [Client] only sends GET requests, and only to the hosts of its URLs. It uses no HTTP proxy
// and follows no redirect to another host. Errors contain no credentials.
package registry
