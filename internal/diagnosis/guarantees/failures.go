package guarantees

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Failure is a response with an error to a client of a Relay.
type Failure struct {
	model.Seen
	API, Error string
}

// noteFailure adds an exchange with an error.
func (j *journal) noteFailure(x *exchange) {
	if j.hosts[x.client.Host] && j.failed < JournalRecords {
		j.failures[x.client] = append(j.failures[x.client], Failure{x.end, x.API, x.Error[0]})
		j.failed++
	}
}

// anyAPI is the key of the failures of all APIs.
const anyAPI = ""

// failuresOf returns the failures of the consumers and producers of a relay by their API, in ascending order.
func (j *journal) failuresOf(t *tally) map[string][]Failure {
	clients, all := map[*model.Client]bool{}, map[string][]Failure{}
	for _, in := range t.records {
		clients[in.client] = true
	}
	for _, c := range t.Writers {
		clients[c] = true
	}
	for c := range clients {
		all[anyAPI] = append(all[anyAPI], j.failures[c]...)
	}
	slices.SortFunc(all[anyAPI], func(a, b Failure) int { return a.At.Compare(b.At) })
	for _, f := range all[anyAPI] {
		all[f.API] = append(all[f.API], f)
	}
	return all
}

// inHandAt returns the records that the program was working on at one of some failures: it had received them, and the failure is
// between the outputs of their neighbours. The output of the record itself does not matter, so that all have the same chance.
func (t *tally) inHandAt(failures []Failure) map[*traced]Failure {
	all, written := map[*traced]Failure{}, map[*Reading]time.Time{}
	until := make([]time.Time, len(t.records))
	for i, in := range slices.Backward(t.records) {
		until[i] = written[in.reading()]
		if in.outputs != nil {
			written[in.reading()] = in.outputs[0].At
		}
	}
	clear(written)
	for i, in := range t.records {
		from := model.Later(in.At, written[in.reading()])
		next, _ := slices.BinarySearchFunc(failures, from, func(f Failure, at time.Time) int { return f.At.Compare(at) })
		if next < len(failures) && failures[next].At.Before(until[i]) {
			all[in] = failures[next]
		}
		if in.outputs != nil {
			written[in.reading()] = in.outputs[0].At
		}
	}
	return all
}

// blameFailures returns the failure for each record without an output, or nil if any of them has none, as with a filter.
// isCertain reports that a filter would hardly have selected only such records by chance.
func (j *journal) blameFailures(t *tally, missing []*traced) (blamed map[*traced]Failure, isCertain bool) {
	byAPI := j.failuresOf(t)
	for _, api := range slices.Sorted(maps.Keys(byAPI)) {
		inHand := t.inHandAt(byAPI[api])
		if slices.ContainsFunc(missing, func(in *traced) bool { return !inHand[in].Known() }) {
			continue
		}
		if blamed == nil || len(inHand) <= len(blamed) {
			blamed = inHand
		}
	}
	chance := math.Pow(float64(len(blamed))/float64(len(t.records)), float64(len(missing)))
	return blamed, blamed != nil && chance*noise <= 1
}
