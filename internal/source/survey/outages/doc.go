// Package outages finds the past outages of brokers, for a history that the user has asked for.
//
// The metadata log has each fenced broker, and each change of a leader or an ISR. Only controllers serve it. A partition counts as
// unwritable by the present min.insync.replicas of its topic.
//
// Without that log, only leader epochs are left, which the probes of the history and the batches of the coordinators have. They show
// about when leaders changed, but not which broker was away. The timestamps of other topics show no outage, because producers keep
// their records and send them later. The logs of coordinators have the times of the brokers, so an outage is inferred if:
//
//   - a busy log of a coordinator has a long silence,
//   - leaders have changed at its beginning or its end,
//   - all logs of coordinators with the same replicas were silent too, and
//   - several logs or groups have stopped, or the log has no other replica.
//
// A single group that stops during a restart is therefore no outage.
package outages
