package model

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/tape"
)

// Failure is an error that a client got for the same group, transactional id and topic.
type Failure struct {
	Client                    *Client
	Error                     string
	Group, Transaction, Topic string
	Evidence

	APIs       []string
	Partitions []int32
	Brokers    []string // that returned it
	Message    string   // of the broker; "" if it sent none
	Largest    int      // size of the largest batch that was refused
	Records    int64    // in the refused batches

	// Recovered reports that a request like the last failed one has succeeded since.
	Recovered bool
	// Longest is the longest time from one failure to another without a success between them.
	Longest time.Duration

	key   failureKey
	api   string    // of the last one
	part  int       // its partition
	since time.Time // the first one after the last success
	last  int64     // serial of the exchange
}

type failureKey struct {
	client                           *Client
	error, group, transaction, topic string
}

// maxFailing bounds the failures of a client whose end is watched for.
const maxFailing = 32

// judge adds the failures of an exchange, and ends those that it shows to be over.
func (c *Cluster) judge(x *exchange) {
	if !x.answered() || x.Undecoded != "" {
		return
	}
	x.client.failing = slices.DeleteFunc(x.client.failing, func(f *Failure) bool {
		f.Recovered = f.isOver(x)
		return f.Recovered
	})
	for _, name := range x.Failure {
		found := false
		for i := range x.AllParts() {
			if p := &x.AllParts()[i]; p.Error == name {
				c.fail(x, name, p)
				found = true
			}
		}
		if !found {
			c.fail(x, name, &row.Part{Partition: row.NoPartition})
		}
	}
}

// isOver reports whether an exchange does successfully what has failed.
func (f *Failure) isOver(x *exchange) bool {
	if x.API == f.api && x.Missing > 0 && !x.Failed() { // its success can be in the missing part
		return true
	}
	if x.API != f.api || f.Group != groupOf(x) || f.Topic != "" && !slices.Contains(x.Topic, f.Topic) {
		return false
	}
	if f.Topic == "" {
		return !x.Failed()
	}
	tried := f.part == row.NoPartition || f.api == "Metadata"
	for _, p := range x.AllParts() {
		if p.Topic == f.Topic && x.IsFailure(p.Error) && (p.Partition == f.part || p.Error == f.Error) {
			return false
		}
		tried = tried || p.Topic == f.Topic && p.Partition == f.part
	}
	return tried
}

// groupOf returns the group of an exchange, or "".
func groupOf(x *exchange) string {
	if len(x.Group) > 0 {
		return x.Group[0]
	}
	return coordinated(x, groupKey)
}

// The key types of FindCoordinator.
const (
	groupKey       = 0
	transactionKey = 1
)

// coordinated returns the key of a FindCoordinator request if it has a type, or else "".
func coordinated(x *exchange, keyType int64) string {
	if x.API == "FindCoordinator" && len(x.Detail) > 0 && x.request().Get("KeyType").Int() == keyType {
		return x.Detail[0]
	}
	return ""
}

func (c *Cluster) fail(x *exchange, name string, p *row.Part) {
	key := failureKey{x.client, name, groupOf(x), coordinated(x, transactionKey), p.Topic}
	if len(x.Transaction) > 0 {
		key.transaction = x.Transaction[0]
	}
	f, added := c.failures.At(key)
	if added {
		*f = Failure{Client: x.client, Error: name, Group: key.group, Transaction: key.transaction, Topic: key.topic, key: key, Recovered: true}
	}
	if p.Partition != row.NoPartition && len(f.Partitions) < 64 && !slices.Contains(f.Partitions, int32(p.Partition)) {
		f.Partitions = append(f.Partitions, int32(p.Partition))
	}
	if x.API == "Produce" {
		f.refused(x, p)
	}
	if f.last == x.serial {
		return
	}
	f.Add(x.Seen, x.Weight)
	f.last, f.api, f.part = x.serial, x.API, p.Partition
	f.APIs, f.Brokers = remember(f.APIs, x.API), remember(f.Brokers, x.BrokerAddr)
	if f.Recovered {
		f.since, f.Recovered = x.Seen.At, false
	}
	if !slices.Contains(x.client.failing, f) {
		x.client.failing = keepLast(x.client.failing, f, maxFailing)
	}
	f.Longest = max(f.Longest, x.Seen.At.Sub(f.since))
	if f.Message == "" && x.API != "SaslAuthenticate" { // brokers repeat parts of invalid tokens
		f.Message = errorMessage(x)
	}
}

// refused adds the batch of a Produce request for the partition of a part.
func (f *Failure) refused(x *exchange, failed *row.Part) {
	const most = 256 // so that the time does not grow with the square of the partitions
	parts := x.AllParts()
	for i := range parts[:min(len(parts), most)] {
		if p := &parts[i]; p.Count > 0 && p.Topic == failed.Topic && p.Partition == failed.Partition {
			f.Largest, f.Records = max(f.Largest, p.Bytes/p.Count), f.Records+int64(p.Records)*x.Weight
		}
	}
}

// errorMessage returns the text of the error in the responses that clients usually get.
func errorMessage(x *exchange) string {
	text := func(v tape.Value) string { return v.Get("ErrorMessage").Text() }
	body := x.response()
	message := cmp.Or(text(body), text(body.Get("Responses").Index(0).Get("PartitionResponses").Index(0)))
	const most = 200
	return prose.Cut(strings.ToValidUTF8(message, "\ufffd"), most)
}
