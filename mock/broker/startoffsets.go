package broker

import (
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/tape"
)

// shareStart is the config with the place at which a share group begins to read a partition.
const shareStart = "share.auto.offset.reset"

// byDuration matches a value of shareStart with the days, hours, minutes and seconds of ISO 8601.
var byDuration = lazy.Compile(`^by_duration:(?i)P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d*)?)S)?)?$`)

// startAge returns the duration in a value of shareStart, and reports whether the value has one.
func startAge(value string) (seconds float64, ok bool) {
	match := byDuration().FindStringSubmatch(value)
	if match == nil {
		return 0, false
	}
	for i, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
		if n, err := strconv.ParseFloat(match[i+1], 64); err == nil {
			seconds += n * unit.Seconds()
			ok = true
		}
	}
	return seconds, ok
}

// checkShareStart returns what was expected if a value of shareStart is invalid, otherwise "".
func checkShareStart(value string) (expected string) {
	if _, ok := startAge(value); ok || value == "earliest" || value == "latest" {
		return ""
	}
	return "earliest, latest, or a duration such as by_duration:PT1H"
}

// firstShareOffset returns the offset at which a share group begins to read a partition.
func (b *Broker) firstShareOffset(g *group, p *partition) int64 {
	value := b.setting(resource{groupKind, g.id}, shareStart)
	if value == "earliest" {
		return p.start
	}
	found := object{"offset": p.next}
	if seconds, ok := startAge(value); ok {
		since := max(0, float64(time.Now().UnixMilli())-1000*seconds)
		b.listOffset(p, int64(since), p.next, found)
	}
	return found["offset"].(int64)
}

// alterShareGroupOffsets replaces the states of all records with a start offset. After a negative one, the group has none.
func (b *Broker) alterShareGroupOffsets(r *request) object {
	g := b.groupOfType(r.Body.Get("groupId").Text(), shareGroup)
	if code := idleShareGroup(g); code != "" {
		return object{"errorCode": code}
	}
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), commitFields, func(t *topic, p *partition, asked tape.Value, _ object) {
		key := topicPartition{t.name, asked.Get("partitionIndex").Int()}
		start := asked.Get("startOffset").Int()
		if start < 0 {
			delete(g.queues, key)
			return
		}
		g.queues[key] = b.newQueue(min(start, p.next))
	})
	return object{"responses": topics}
}
