package nodecmd

import (
	"bytes"
	"encoding/json"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/message"
)

// completeBatches sets the timestamps and offsets that the batches of a Produce request lack, and returns notes on that.
// Invalid JSON stays as it is, so that errors have its positions.
func completeBatches(spec *message.Spec, text []byte, now time.Time) (completed []byte, notes []string) {
	if spec.Name != "ProduceRequest" {
		return text, nil
	}
	if _, err := spec.Encode(nil, text, message.Body, message.Header{}); err != nil {
		return text, nil
	}
	var body map[string]any
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if d.Decode(&body) != nil || body["_raw"] != nil {
		return text, nil
	}
	for _, batch := range objectsAt(body, "topicData", "partitionData", "records") {
		if stamp(batch, now.UnixMilli()) {
			notes = lists.AppendNew(notes, "timestamps default to the present time: retention would delete records of 1970")
		}
		if numberRecords(batch) {
			notes = lists.AppendNew(notes, "offset deltas default to the positions of the records: brokers refuse others")
		}
	}
	if completed, err := json.Marshal(body); notes != nil && err == nil {
		return completed, notes
	}
	return text, nil
}

// objectsAt returns the objects at a path of members that are arrays.
func objectsAt(o map[string]any, path ...string) (all []map[string]any) {
	if len(path) == 0 {
		return append(all, o)
	}
	list, _ := o[path[0]].([]any)
	for _, element := range list {
		if inner, ok := element.(map[string]any); ok {
			all = append(all, objectsAt(inner, path[1:]...)...)
		}
	}
	return all
}

// stamp sets the time of a batch or message that has none. One with a checksum is meant to keep its bytes.
func stamp(batch map[string]any, now int64) bool {
	for _, given := range []string{"crc", "baseTimestamp", "maxTimestamp", "timestamp"} {
		if batch[given] != nil {
			return false
		}
	}
	if batch["magic"] == json.Number("1") {
		batch["timestamp"] = now
		for _, inner := range objectsAt(batch, "messages") {
			stamp(inner, now)
		}
		return true
	}
	if batch["records"] == nil {
		return false
	}
	var latest int64
	for _, r := range objectsAt(batch, "records") {
		number, _ := r["timestampDelta"].(json.Number)
		delta, _ := number.Int64() // the default is 0
		latest = max(latest, delta)
	}
	batch["baseTimestamp"], batch["maxTimestamp"] = now-latest, now // brokers refuse times in the future
	return true
}

// numberRecords sets the offset deltas that a batch without a checksum lacks, and reports whether that changes it.
func numberRecords(batch map[string]any) (isChanged bool) {
	records := objectsAt(batch, "records")
	if batch["crc"] != nil || len(records) < 2 {
		return false
	}
	var last any
	for i, r := range records {
		if i > 0 && r["offsetDelta"] == nil {
			r["offsetDelta"], isChanged = i, true
		}
		last = r["offsetDelta"]
	}
	if batch["lastOffsetDelta"] == nil {
		batch["lastOffsetDelta"], isChanged = last, true
	}
	return isChanged
}
