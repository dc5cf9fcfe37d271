package rules

import "github.com/kscope/kscope/internal/finding"

// rule describes a problem. Its texts can contain
//
//	{who}      the party, such as a client
//	{problem}  the error, if the rule distinguishes them, and its {meaning}
//	{what}     the most frequent details
//	{n} {all}  the number of exchanges that show the problem, and of those that could
//	{times}    {n} times; {requests} is {n} requests
//	{rate}     {n} in each second
//	{release}  the release of Kafka to compare with
//
// They begin with a capital letter when they are shown.
type rule struct {
	name     string
	severity finding.Severity
	// A finding needs this much evidence: exchanges, percent of all that could show the
	// problem, and exchanges in each second.
	least, share, rate int
	text, remedy       string
	start              func(*Report, *tally) watcher
}

// applies reports whether there is enough evidence.
func (r *rule) applies(c *evidence, seen int) bool {
	return c.hits >= r.least && c.hits*100 >= r.share*seen && c.rate() >= float64(r.rate)
}

var rules = []rule{
	{
		name: "refused-version", severity: finding.Error, least: 1, start: refusedVersion,
		text:   "{who} uses {what}, which Kafka {release} does not support",
		remedy: "Update the client before the brokers.",
	},
	{
		name: "authentication-rejected", severity: finding.Error, least: 1, start: authenticationRejected,
		text:   "brokers rejected {who}: {what}",
		remedy: "Compare the mechanism and the credentials of the client with those of the broker's listener.",
	},
	{
		name: "authentication-expired", severity: finding.Warning, least: 1, start: authenticationExpired,
		text:   "{who} sent {requests} after its authentication had expired",
		remedy: "Brokers close such connections. Use a client that authenticates again in time (KIP-368), or increase connections.max.reauth.ms.",
	},
	{
		name: "tls-failed", severity: finding.Error, least: 1, start: tlsFailed,
		text:   "connections from {who} failed {times}: {what}",
		remedy: "Compare security.protocol of the client with the listener, and the key stores and trust stores of both.",
	},
	{
		name: "certificate-expires", severity: finding.Warning, least: 1, start: certificateExpires,
		text:   "the certificate of {who} expires within 30 days: {what}",
		remedy: "Replace the certificate. Afterwards, clients cannot connect any more.",
	},
	{
		name: "local-address", severity: finding.Error, least: 1, start: localAddress,
		text:   "{who} learned the address {what}, which is its own machine",
		remedy: "Set advertised.listeners of the brokers to addresses that clients can reach.",
	},
	{
		name: "unreachable-address", severity: finding.Error, least: 2, start: unreachableAddress,
		text:   "{who} cannot connect to {what}, an address that it learned from a broker",
		remedy: "Check advertised.listeners, firewalls, and whether the broker runs.",
	},
	{
		name: "unmatched-response", severity: finding.Error, least: 1, start: unmatchedResponse,
		text:   "{who} responded {times} without a matching request, to {what}",
		remedy: "The correlation ids are wrong or in another order. Look for a proxy or a broker that is not Apache Kafka.",
	},
	{
		name: "failing-requests", severity: finding.Warning, least: 10, share: 1, start: failingRequests,
		text:   "{n} of {all} requests of {who} failed with {problem}: {what}",
		remedy: "{meaning}",
	},
	{
		name: "retries-without-pause", severity: finding.Error, least: 10, start: retriesWithoutPause,
		text:   "{who} repeated failed requests {times} without a pause: {what}",
		remedy: "Increase retry.backoff.ms of the client, and find the cause of the errors.",
	},
	{
		name: "rebalances", severity: finding.Warning, least: 3, start: rebalances,
		text:   "group {who} rebalanced {times}: {what}",
		remedy: "If processing takes too long, decrease max.poll.records or increase max.poll.interval.ms. For restarts, use static members (group.instance.id).",
	},
	{
		name: "throttled", severity: finding.Warning, least: 1, start: throttled,
		text:   "a quota delayed {who} {times}, in {what}",
		remedy: "Increase the quota of the user or client, or spread the load over more time.",
	},
	{
		name: "slow-partition", severity: finding.Warning, least: 10, share: 50, start: slowPartition,
		text:   "{n} of {all} {who} took more than 10 times as long as usual, on broker {what}",
		remedy: "Compare the disks and the load of this broker and of its followers. With acks=all, the slowest replica in sync determines the time.",
	},
	{
		name: "sequence-gap", severity: finding.Warning, least: 1, start: sequenceGap,
		text:   "{who} skipped sequence numbers {times}, in {what}",
		remedy: "The producer gave up on them, for example after delivery.timeout.ms, or another connection was not captured. Look for errors in the log of the client.",
	},
	{
		name: "not-idempotent", severity: finding.Notice, least: 1, start: notIdempotent,
		text:   "{who} writes without idempotence to {what}",
		remedy: "Set enable.idempotence=true and acks=all. Otherwise, a retry can store records twice or in another order.",
	},
	{
		name: "tiny-batches", severity: finding.Notice, least: 100, share: 50, rate: 20, start: tinyBatches,
		text:   "{who} sends {rate} batches a second with less than 1 kB each, to {what}",
		remedy: "Increase linger.ms, so that more records share a batch. It costs less work on client and broker.",
	},
	{
		name: "no-compression", severity: finding.Notice, least: 100, share: 50, start: noCompression,
		text:   "{who} sends batches of 16 kB and more without compression, to {what}",
		remedy: "Set compression.type=lz4 or zstd, unless the values are compressed already.",
	},
	{
		name: "short-connections", severity: finding.Notice, least: 50, share: 20, start: shortConnections,
		text:   "{who} opened {n} connections for {all} requests",
		remedy: "Create the client once and keep it as long as the application runs.",
	},
}
