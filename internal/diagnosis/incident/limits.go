package incident

import "time"

// The limits of the triage. Those for the waits of records are in package flow.
const (
	// lately is the time for which a sign of life or of a fault counts as present.
	lately = 30 * time.Second
	// failover is the time in which clients get over the loss of a broker. It includes the session of a member.
	failover = time.Minute
	// restartTime is the longest time without members that a deployment explains.
	restartTime = 2 * time.Minute
	// trickleGap is the least mean time between dead letters that are a part of ordinary life.
	trickleGap = 10 * time.Second

	// leastCrowd is the number of consumers from which a cluster is shared. Among that many, some have uneven
	// partitions or a failed request most of the time.
	leastCrowd = 12
	// leastWitnesses is the number of working consumers that show that the cluster works.
	leastWitnesses = 5

	// leastTogether is the number of groups that chance does not let stop within stopTime of each other, or go on
	// within recoveryTime.
	leastTogether = 3
	stopTime      = 10 * time.Second
	recoveryTime  = 15 * time.Second
)
