package consumerlag

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// How long a record may wait.
const (
	// Default is the tolerance: a wait below it needs no attention. Deployments and rebalances take less.
	Default = time.Minute
	// Strict is the tolerance for a subject that the user has named, and for the shortest observation. It is three of
	// the default commit intervals.
	Strict = episode.Least
	// Dormant is the time without activity after which a reader is retired, unless kscope has seen it stop.
	Dormant = 3 * time.Hour
)

// These limits define the usual behaviour of a flow.
const (
	// shortShare is the part of a short observation that is its tolerance.
	shortShare = 8
	// Patience times the tolerance applies while the rhythm is unknown. By default that is max.poll.interval.ms.
	Patience = 5
	// overduePercent of the usual pause is a stop. One missed commit or run takes twice that pause.
	overduePercent = 225
	// leastOverdue is more than the default commit interval, which a reader can fall back to at any time.
	leastOverdue = Strict / 2
	// backlogPercent of a backlog that recurs is still usual.
	backlogPercent = 150
	// floorPercent of a constant delay is still that delay.
	floorPercent = 125
	// leastRecurrences make a wait a habit. A single one can be an outage.
	leastRecurrences = 2
	// routineRecurrences make a usual pause so certain that it needs no episode.
	routineRecurrences = 5
	// idleFactor is the least ratio of the pause of a periodic job to the time for which each run keeps up.
	idleFactor = 2
	// typicalShare of the time is what the pauses of a rhythm take, divided by the number of its repetitions.
	typicalShare = 0.5
	// longestRun is the time of work after which a reader is no periodic job, if its earlier past is unknown.
	longestRun = 15 * time.Minute
	// lullShare is the part of a pause for which the log must be silent, so that a reader can be waiting for more records.
	lullShare = 3
	// sameShare is the part of a longer wait that a shorter one covers if both are one event.
	sameShare = 8
	// memory is the time after which a wait no longer counts. It includes a week with its weekend.
	memory = 8 * 24 * time.Hour
	// rememberedWaits is that time in lengths of the wait, for jobs that are rarer still.
	rememberedWaits = 4
	// paceHalfLife lets the pace follow the traffic, but not a single commit.
	paceHalfLife = time.Minute
	// rushFactor times the pace, and rushDeviations of chance in the arrivals, are more than a flow reads while it keeps up.
	rushFactor, rushDeviations = 2, 3
	// leastBacklog is the delay at which a partition keeps its reader from the others. That is two default commit intervals.
	leastBacklog = 10 * time.Second
)

// These limits define a trend.
const (
	// leastRise of the delay, or leastRecords of the lag, in leastDecline and leastSamples are a trend.
	leastRise    = 5 * time.Second
	leastRecords = 9
	leastDecline = episode.LeastBacklog
	leastSamples = 3
	// noiseDeviations of chance in the arrivals change the lag without a trend.
	noiseDeviations = 2
	// steadyShare is the part of a delay, or of the time, by which a constant delay varies.
	steadyShare = 20
	// latelyShare is the last part of an excursion that stands for its present.
	latelyShare = 4
	// fallShare is the part of the time behind that a recovery must last, because a gap in the arrivals also lowers the lag
	// for a moment. It is also the part of the fall that its later half must have.
	fallShare = 8
	// longestOutlook keeps the end of a very slow recovery within the range of a Duration.
	longestOutlook = 365 * 24 * time.Hour
)

// These limits allow for the imprecision of the points.
const (
	// Markers is the lag that a reader at the end can have, because transactions end with a control record.
	Markers = 2
	// longestTransaction is the time after which a record has its marker. By default, that is transaction.timeout.ms with
	// the interval at which brokers check it.
	longestTransaction = 70 * time.Second
	// slack is the delay that a prompt reader can have.
	slack = 2 * time.Second
	// checkpointShare is the part of its interval that a checkpoint can take to complete.
	checkpointShare = 3
	// blurShare is the part of a delay by which an arrival can be uncertain, and still measure it.
	blurShare = 4

	// briefPause is shorter than any limit, so that a wrong guess of it changes no state.
	briefPause = 5 * time.Second
	// resolution is the time within which points are merged.
	resolution = 250 * time.Millisecond
	// sampleStep is the least time between two samples, each of which visits all partitions.
	sampleStep = 500 * time.Millisecond
)

// These limits bound the memory.
const (
	// A curve or an excursion that has reached mostPoints is thinned to keptPoints, so that this is not done for each point.
	mostPoints, keptPoints = 32, 24
	// mostEpisodes is the number of ended episodes that a flow keeps for each partition.
	mostEpisodes = 256
	// lengthShare is the part of its length that a step costs when it is merged, because the pace within it is lost.
	lengthShare = 4
	// agePower is below 1, so that old samples are thinned less than in proportion to their age.
	agePower = 0.75
)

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
	// ByUser is a limit for all waits, including usual waits.
	ByUser Basis = "max-lag"
	// ByName is the basis for a subject about which the user has asked.
	ByName Basis = "named"
	// ByBrevity is the basis for an observation in which the default could hardly be exceeded.
	ByBrevity Basis = "short-observation"
)

// ToleranceFor returns the tolerance for an observation of some length. The stated tolerance is 0 if there is none.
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

// overdue returns the time after which a pause is beyond a usual pause.
func overdue(usual time.Duration) time.Duration { return percent(usual, overduePercent) }

// Missed returns the pause after which a reader has certainly missed a commit of some interval.
func Missed(interval time.Duration) time.Duration { return overdue(interval) }

func percent(d time.Duration, n int64) time.Duration { return time.Duration(scale(int64(d), n, 100)) }
