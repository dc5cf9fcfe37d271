package nodecmd

import (
	"encoding/json"
	"fmt"

	"github.com/kscope/kscope/explain"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/message"
)

// json returns the exchange as one object.
func (k *caller) json(e *callExchange) any {
	out := map[string]any{"address": e.target.Addr, "nodeId": env.IDJSON(e.target.ID), "request": k.readingJSON(k.redact(e.request, nil)), "response": nil}
	if e.spec != nil {
		out["api"], out["apiKey"], out["version"] = e.spec.Schema.APIName(), e.spec.APIKey, e.spec.Version
		if k.alien >= 0 {
			out["version"] = k.alien
		}
		out["offered"] = env.VersionsJSON(e.offered())
		if api, err := k.codec.Catalog.API(e.spec.APIKey); err == nil {
			out["known"] = env.VersionsJSON(api.Request.Versions())
		}
	}
	if e.Request.First.IsZero() { // not sent
		return out
	}
	times := map[string]any{}
	for _, s := range e.steps() {
		times[s.name] = env.Milliseconds(s.took)
	}
	out["ms"] = times
	if e.response != nil {
		out["response"] = k.readingJSON(k.redact(e.response, e.request))
	}
	failed := []any{}
	for _, v := range e.errors {
		code, _ := k.codec.Catalog.Error(v.Code)
		failed = append(failed, map[string]any{"path": v.Path, "code": v.Code, "name": code.Name, "retriable": code.Retriable, "meaning": code.Meaning})
	}
	out["errors"] = failed
	if e.remark != "" {
		out["remark"] = e.remark
	}
	return out
}

// readingJSON returns a request or response as an object with its header, its frame in hex,
// in which hidden bytes are **, and whether it is damaged.
func (k *caller) readingJSON(r *explain.Reading) json.RawMessage {
	text := message.AppendObject(nil, r.Tape, r.Spec, r.Unit, r.AppendJSON(nil, k.flags.show.JsonOptions()))
	text = fmt.Appendf(text[:len(text)-1], `,"damaged":%t,"frame":"`, r.Damaged)
	return append(r.Tape.AppendHex(text), `"}`...)
}
