// Package groupevents has the history of a group as a list of dated events: members came or went, commits stopped or
// resumed, an offset was moved, partitions were added, its connector was paused.
//
// An [Event] is something that a coordinator or Connect has stored, or else that two polls have shown. It judges nothing, and
// names no cause. Package groupreplay finds the stored ones, and [Append] collects them. [Summarize] turns them into the
// lines that all outputs show, and summarizes repeats.
package groupevents
