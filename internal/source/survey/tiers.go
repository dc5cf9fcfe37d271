package survey

import (
	"maps"
	"slices"
	"time"
)

// A broker downloads from remote storage for a Fetch before the first local offset, and for a lookup of a time that a remote
// segment has. This file keeps both away from the logs of healthy groups.

// ListOffsets returns the first local offset for this time, from this version on.
const earliestLocal, earliestLocalVersion = -4, 8

// tiering has the configs of a topic with tiered storage. It is zero for other topics.
type tiering struct {
	isOn bool
	// localAge is the age up to which all records are local. It is 0 if the size of a log can end that earlier.
	localAge time.Duration
}

// tieringIn returns the tiering of a topic with some configs and limits.
func tieringIn(values map[string]string, whole retention) tiering {
	const likeWhole, never = "-2", "-1"
	if values["remote.storage.enable"] != "true" {
		return tiering{}
	}
	bytes := values["local.retention.bytes"]
	age := values["local.retention.ms"]
	inheritsSizeLimit := bytes == likeWhole && whole.bytes > 0
	hasOwnSizeLimit := !slices.Contains([]string{"", likeWhole, never}, bytes)
	if inheritsSizeLimit || hasOwnSizeLimit {
		return tiering{isOn: true}
	}
	if age == likeWhole || age == never { // no record is only remote
		return tiering{}
	}
	local, _ := time.ParseDuration(age + "ms") // 0 is the careful result
	return tiering{isOn: true, localAge: local}
}

// findLocalStarts asks for the first local offsets of the tiered logs.
func (s *survey) findLocalStarts() {
	var all []partition
	for p, log := range s.extents.all() {
		if s.retention[p.topic].tiering.isOn && s.version(log.leader.link, "ListOffsets") >= earliestLocalVersion {
			all = append(all, p)
		}
	}
	maps.DeleteFunc(s.localStarts, func(p partition, _ int64) bool { return !s.retention[p.topic].tiering.isOn })
	for p, found := range s.lookUpAll(all, earliestLocal) {
		s.localStarts[p] = found[0].Offset
	}
}

// localStart returns the first offset of a log that is not known to be remote.
func (s *survey) localStart(p partition) int64 {
	log := s.extents.at(p)
	return max(log.start, min(s.localStarts[p], log.end))
}

// sparesTier reports whether a reader at an offset needs no remote segment of a tiered log, so that kscope must not open one.
func (s *survey) sparesTier(p partition, offset int64) bool {
	return s.retention[p.topic].tiering.isOn && offset >= s.localStart(p)
}

// isLocalAt reports whether a lookup of a time in milliseconds is certain to open no remote segment.
func (s *survey) isLocalAt(p partition, at int64) bool {
	t := s.retention[p.topic].tiering
	local, isKnown := s.localStarts[p]
	isAllLocal := !t.isOn || isKnown && local <= s.extents.at(p).start
	return isAllLocal || at >= s.now().Add(-t.localAge).UnixMilli()
}
