package timing

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Waiter is a client with the times for which it waits.
type Waiter struct {
	Client *model.Client

	// Work are its writes and commits.
	Work Load
	*Strain
	// Ages are the ages of the oldest record in each write. Youngest and Age are the least and the last one.
	Ages          Sum
	Youngest, Age time.Duration
	// Lingered are the writes whose records had waited for a timer, while the client had nothing in flight.
	Lingered Trend
	// Paced are the writes of one record that came a second after the last response.
	Paced Trend
	// Gated counts the records that it has written. Slow ones were in slow requests that it sent as soon as it had the last response.
	Gated Trend
	// Lookups are the times of its requests for offsets and metadata, with their wait behind others.
	Lookups Sum
	// Unacknowledged is the number of its Produce requests that the broker's TCP has not confirmed.
	Unacknowledged int64
	// WithoutAcks reports that it has written with acks=0.
	WithoutAcks bool

	// Held are the times for which the broker held records back, because of MinBytes and MaxWait.
	Held     Trend
	MinBytes int64
	MaxWait  time.Duration
	// Idle are the times without a Fetch after which records were waiting.
	Idle Trend

	worked      time.Time    // the end of its last work
	uncommitted time.Time    // the first delivery since its last commit
	commit      model.Period // its last one
	spoke       time.Time    // its latest request
	silence     model.Period
	relieved    time.Time // the end of the last response that it has waited for as long as a pause
}

// Strain is the part of a Waiter that most do not need. These share one value, until own gives them theirs.
type Strain struct {
	// Backlog is the work since its records were last as young as they can be.
	Backlog Load
	// Behind are its Fetch requests for records that were already waiting. The first and the last of them
	// left FirstLag and LastLag records in the log.
	Behind            Load
	FirstLag, LastLag int64
	// Allowed is the least limit on the bytes in the first of these requests.
	Allowed int64
	// Pauses are the times in which it sent nothing, although heartbeats were due.
	Pauses Spell
	// Queued is the last long poll that a heartbeat on the same connection has followed at once, with the end of that heartbeat.
	Queued model.Value[time.Duration]

	calm  time.Time // throttleTime after its last throttle
	isOwn bool
}

func (f *Waiter) own() *Strain {
	if !f.isOwn {
		f.Strain = &Strain{isOwn: true}
	}
	return f.Strain
}

// Load adds up the exchanges of a client.
type Load struct {
	model.Evidence
	Path           *Path // with the longest round trip
	Records, Bytes int64
	Commits        int64
	// Gated is the number of those that the client sent as soon as it had the last response, with
	// nothing else in flight and no records that had gathered meanwhile.
	Gated int64
	// Latency is the sum of their times, and Busy the time in which any was in flight.
	Latency, Busy time.Duration
	// The parts of the time. RoundTrips is the part of InNetwork that the path always takes.
	InClient, InNetwork, RoundTrips, InBroker, Throttled time.Duration
	// InCommits is the time for which a consumer has waited for a commit before its next Fetch.
	InCommits time.Duration

	longest time.Duration
}

func (l *Load) add(x *exchange, broker, busy time.Duration) {
	if l.Count == 0 {
		l.Evidence.Add(model.Seen{At: x.At}, 0)
	}
	l.Evidence.Add(x.end, 1)
	if x.transit.RoundTrip >= l.longest {
		l.Path, l.longest = x.conn.path, x.transit.RoundTrip
	}
	if x.API != "Produce" && x.API != "Fetch" {
		l.Commits++
	}
	l.Records += int64(x.Records)
	l.Bytes += int64(x.BatchBytes)
	l.Latency += x.latency()
	l.Busy += busy
	l.InNetwork += x.transit.Network
	l.RoundTrips += x.transit.RoundTrip
	l.InBroker += broker
	l.Throttled += x.Throttle
}

// latency returns the time of an exchange as its client sees it.
func (x *exchange) latency() time.Duration { return x.Time + x.Transfer + x.transit.ToClient }

const (
	// reaction is the time in which a program sends its next request after a response.
	reaction = 5 * time.Millisecond
	// Ages up to maxAge can be those of new records. Timestamps can also be copied from other records.
	maxAge = 10 * time.Minute
	// freshWithin is the age, beyond the least one, up to which a producer has no backlog.
	freshWithin = 500 * time.Millisecond

	// LeastHeld is the time from which records count as held back.
	LeastHeld = 800 * time.Millisecond
	// Timer is the default of BatchTimeout in kafka-go.
	Timer = time.Second
)

// works adds a write or a commit.
func (f *Waiter) works(x *exchange, class Class, t *Totals) {
	latency := x.latency()
	gap := model.Elapsed(f.worked, x.At) - x.transit.ToClient
	busy := latency + min(max(gap, -latency), 0)
	isGated := gap > -reaction && gap < reaction+latency/50
	if class == Commit {
		f.commits(x, t)
	} else {
		isFresh := f.writes(x, gap, t)
		isGated = isGated && (isFresh || x.Records == 1)
		f.gates(x, gap)
	}
	f.Work.add(x, x.broker, busy)
	x.conn.busy = f.Work.Busy
	if isGated {
		f.Work.Gated++
	}
	switch {
	case len(x.Error) > 0: // the records of a retry get older without a queue
	case f.Age > f.Youngest+freshWithin:
		f.own().Backlog.add(x, x.broker, busy)
	case f.Backlog.Count > 0:
		f.Backlog = Load{}
	}
	if gap > -latency {
		f.worked = x.end.At
	}
}

// gates adds a write that came some time after the last response. In a capture at the broker, a round trip that has risen
// is part of that time.
func (f *Waiter) gates(x *exchange, gap time.Duration) {
	risen := x.conn.path.Ways[FromBroker].risen
	took := x.latency() + risen
	margin := reaction + took/10
	isFresh := x.Records == 1 || f.Age < x.transit.ToClient+risen+margin // otherwise its batches grow instead
	f.Gated.share(int64(x.Records), took, took >= Slow && (gap-risen).Abs() < margin && isFresh, x.end)
}

func (f *Waiter) commits(x *exchange, t *Totals) {
	f.commit = model.Period{From: x.At, To: x.At.Add(x.latency())}
	if !f.uncommitted.IsZero() && x.At.After(f.uncommitted) {
		t.Committed.sample(x.end.At.Sub(f.uncommitted))
		f.uncommitted = time.Time{}
	}
}

// writes adds the age of the records in a request that came some time after the last response. It reports
// whether they were made after that response.
func (f *Waiter) writes(x *exchange, gap time.Duration, t *Totals) (isFresh bool) {
	isPaced := x.Records == 1 && gap >= Timer && gap < Timer+Timer/25
	f.Paced.sample(min(gap, maxAge), isPaced, x.end)
	age, ok := x.age(false, x.At)
	if !ok || x.hasEventTimes {
		return false
	}
	if f.Ages.N == 0 || age < f.Youngest {
		f.Youngest = age
	}
	f.Age = age
	f.Ages.sample(age)
	t.Sent.sample(age)
	// Copied timestamps are older than the last request. Each broker has its own batches, so a client that was mostly idle
	// can have written to others meanwhile.
	if f.Work.Busy-x.conn.busy < age/4 {
		gap = max(gap, model.Elapsed(x.conn.last, x.At))
	}
	isConnecting := x.conn.busy == 0 && model.Elapsed(x.Exchange.Conn.First, x.At) < age
	isHeld := age >= LeastHeld && age < gap+freshWithin && !isConnecting
	f.Lingered.sample(age, isHeld && !x.conn.isThrottled(x.At), x.end)
	return age < x.transit.ToClient+reaction
}

// age returns how old the oldest record of the request or the response was at a time, if that is plausible.
func (x *exchange) age(response bool, at time.Time) (age time.Duration, ok bool) {
	oldest := int64(0)
	for i := range x.Message(response).Partitions {
		b := x.BatchesOf(response, i)
		if stamp := b.First.BaseTimestamp; b.Count > 0 && (oldest == 0 || stamp < oldest) {
			oldest = stamp
		}
	}
	millis := at.UnixMilli() - oldest
	if oldest <= 0 || millis < -freshWithin.Milliseconds() || millis > maxAge.Milliseconds() {
		return 0, false
	}
	return milliseconds(max(millis, 0)), true
}

// reads adds a Fetch, for which the broker itself took some time.
func (f *Waiter) reads(x *exchange, own time.Duration, t *Totals) {
	if f.Client.IsOwn() {
		return
	}
	c, lag := x.conn, x.lag()
	wasBehind, before := c.behind, c.fetched
	c.behind, c.fetched = lag > 0, x.end.At
	if x.Batches == 0 {
		return
	}
	if f.uncommitted.IsZero() {
		f.uncommitted = x.end.At
	}
	age, hasAge := x.age(true, x.end.At)
	if hasAge {
		t.Delivered.sample(age)
		f.holds(x, age, own)
	}
	if before.IsZero() || x.lacking() != c.skipped {
		return // the capture lacks the Fetch before it
	}
	idle := max(model.Elapsed(before, x.At)-x.transit.ToClient, 0)
	wasReady := age >= LeastHeld && x.broker < idle/4
	hasWaited := wasBehind || wasReady
	f.Idle.sample(idle, idle >= LeastHeld && hasWaited && !c.isThrottled(x.At), x.end)
	if hasWaited {
		t.InClients += idle
	}
	if !wasBehind {
		return
	}
	if f.Behind.Count == 0 {
		f.own().FirstLag = lag
		f.Allowed = x.allowed()
	}
	f.LastLag = lag
	f.Behind.add(x, x.broker, x.latency())
	awaited := min(f.awaited(before, x.At), idle)
	f.Behind.InCommits += awaited
	f.Behind.InClient += idle - awaited + x.transit.Client
}

// awaited returns the time of the last commit if it came after a response, and the next Fetch followed it at once.
func (f *Waiter) awaited(response, fetch time.Time) time.Duration {
	took := model.Elapsed(f.commit.From, f.commit.To)
	if f.commit.From.Before(response) || model.Elapsed(f.commit.To, fetch).Abs() > reaction+took/10 {
		return 0
	}
	return took
}

// allowed returns the least limit on the bytes in a Fetch request, or 0 if it has no partitions.
func (x *exchange) allowed() (least int64) {
	request := x.Body(false)
	for t := range request.Get("Topics").Elements() {
		for p := range t.Get("Partitions").Elements() {
			limit := p.Get("PartitionMaxBytes").Int()
			least = min(cmp.Or(least, request.Get("MaxBytes").Int(), limit), limit)
		}
	}
	return least
}

// lag returns the number of offsets that a response leaves in the partitions of which it has records.
func (x *exchange) lag() (n int64) {
	if x.Batches == 0 || x.Missing > 0 {
		return 0
	}
	m := x.Message(true)
	for i := range m.Partitions {
		end := m.Partitions[i].End
		if stable := m.Partitions[i].Stable; stable >= 0 {
			end = min(end, stable)
		}
		if next := x.BatchesOf(true, i).Next; next > 0 && next < end {
			n += end - next
		}
	}
	return n
}

// holds adds how long records of an age were in the log while the broker waited for more.
func (f *Waiter) holds(x *exchange, age, own time.Duration) {
	held := min(age, x.broker-own)
	if held < LeastHeld || x.conn.isThrottled(x.end.At) {
		f.Held.sample(held, false, x.end)
		return
	}
	request := x.Body(false)
	least := request.Get("MinBytes").Int()
	if least > 1 { // otherwise the records came late, or were in an open transaction
		f.MinBytes, f.MaxWait = least, milliseconds(request.Get("MaxWaitMs").Int())
		f.Held.add(Sum{N: 1, Total: held, Max: held, Bytes: int64(x.BatchBytes)}, 1, x.end)
	}
}
