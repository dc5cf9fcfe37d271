package flow

import "time"

// How long a record may wait.
const (
	// Default is the tolerance: a wait below it needs no attention. Deployments and rebalances take less.
	Default = time.Minute
	// Strict is the tolerance for a subject that the user has named, and for the shortest observation. It is three of
	// the default commit intervals.
	Strict = 15 * time.Second
	// Dormant is the time without activity after which a reader is retired, unless kscope has seen it stop.
	Dormant = 3 * time.Hour
)

// The ratios of the judge.
const (
	// shortShare is the part of a short observation that is its tolerance.
	shortShare = 8
	// Patience times the tolerance applies while the rhythm is unknown. By default that is max.poll.interval.ms.
	Patience = 5
	// overduePercent of the usual pause is a stop. One missed commit or run takes twice that pause.
	overduePercent = 225
	// backlogPercent of a backlog that recurs is still usual.
	backlogPercent = 150
	// floorPercent of a constant delay is still that delay.
	floorPercent = 125
)

// What the points cannot resolve.
const (
	// slack is the delay that a prompt reader can have.
	slack = 2 * time.Second
	// leastRise of the delay, or leastRecords of the lag, in leastDecline are a trend.
	leastRise    = 5 * time.Second
	leastRecords = 9
	leastDecline = 8 * time.Second
)

// longestTransaction is the time after which a record has its marker. By default, that is transaction.timeout.ms with
// the interval at which brokers check it.
const longestTransaction = 70 * time.Second

// Markers is the lag that a reader at the end can have, because transactions end with a control record.
const Markers = 2

// Tolerance is how long a record may wait.
type Tolerance struct {
	Wait  time.Duration
	Basis Basis
}

// Basis is the origin of a Tolerance.
type Basis string

// The origins.
const (
	ByDefault Basis = "default"
	// ByUser is a limit for all waits, also for those that are usual.
	ByUser Basis = "max-lag"
	// ByName is that of a subject about which the user has asked.
	ByName Basis = "named"
	// ByBrevity is that of an observation in which the default could hardly be exceeded.
	ByBrevity Basis = "short-observation"
)

// ToleranceFor returns the tolerance for an observation of some length. The stated one is 0 if there is none.
func ToleranceFor(stated time.Duration, isNamed bool, observed time.Duration) Tolerance {
	switch {
	case stated > 0:
		return Tolerance{stated, ByUser}
	case isNamed:
		return Tolerance{Strict, ByName}
	}
	return Tolerance{Default, ByDefault}.within(observed)
}

// within returns the tolerance for a shorter observation. It grows more slowly than any wait, so that no stop ends by it.
func (t Tolerance) within(observed time.Duration) Tolerance {
	if short := max(observed/shortShare, Strict); short < t.Wait && t.Basis != ByUser {
		return Tolerance{short, ByBrevity}
	}
	return t
}

func percent(d time.Duration, n int64) time.Duration { return time.Duration(scale(int64(d), n, 100)) }
