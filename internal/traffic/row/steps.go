package row

import (
	"fmt"

	"github.com/kscope/kscope/tape"
)

// Summary appends what the exchange of the last Read is about. For the steps of elections and
// transactions, their partition says nothing.
func (r *Reader) Summary(dst []byte) []byte {
	spec := r.scanner.RequestSpec
	if spec == nil {
		return r.scanner.Summary(dst)
	}
	switch spec.Name {
	case "VoteRequest":
		return appendVote(dst, quorumPart(r.Body(false)), quorumPart(r.Body(true)))
	case "BeginQuorumEpochRequest":
		p := quorumPart(r.Body(false))
		return fmt.Appendf(dst, "%d leads epoch %d", p.Get("LeaderId").Int(), p.Get("LeaderEpoch").Int())
	case "EndQuorumEpochRequest":
		p := quorumPart(r.Body(false))
		return fmt.Appendf(dst, "%d resigns in epoch %d", p.Get("LeaderId").Int(), p.Get("LeaderEpoch").Int())
	case "EndTxnRequest":
		if committed := r.Body(false).Get("Committed"); committed.Bool() {
			dst = append(dst, "commit "...)
		} else if committed.Exists() {
			dst = append(dst, "abort "...)
		}
	}
	return r.scanner.Summary(dst)
}

// quorumPart returns the only partition in a message of controllers.
func quorumPart(body tape.Value) tape.Value {
	return body.Get("Topics").Index(0).Get("Partitions").Index(0)
}

func appendVote(dst []byte, request, response tape.Value) []byte {
	id, epoch := request.Get("ReplicaId"), request.Get("ReplicaEpoch")
	if !id.Exists() { // their names before Kafka 4.0
		id, epoch = request.Get("CandidateId"), request.Get("CandidateEpoch")
	}
	kind := "candidate"
	if request.Get("PreVote").Bool() {
		kind = "PreVote for"
	}
	dst = fmt.Appendf(dst, "%s %d, epoch %d", kind, id.Int(), epoch.Int())
	if granted := response.Get("VoteGranted"); granted.Bool() {
		return append(dst, ": granted"...)
	} else if granted.Exists() {
		return append(dst, ": refused"...)
	}
	return dst
}
