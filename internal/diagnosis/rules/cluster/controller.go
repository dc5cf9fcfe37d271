package cluster

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var caseNoController = &check.Case{
	Cause: "no-controller",
	When:  check.Doc("Requests that brokers pass on to the controller get no response."),
}

// stalledController adds one finding for all such requests.
func stalledController(q *check.Pass) {
	all := signs.Unanswered(q, func(u model.Unanswered) bool {
		return signs.IsUnexplained(q, u) && signs.WaitsForController(q, u)
	})
	if len(all) == 0 {
		return
	}
	v, client, waited := signs.UnansweredEvidence(all), all[0].Client, signs.LongestWait(all)
	v.Add(model.Seen{At: all[0].At.Add(waited)}, 0)
	mayBeMuted := !slices.ContainsFunc(all, func(u model.Unanswered) bool { return !u.MayBeMuted })
	fault := "the controller does not respond"
	if mayBeMuted {
		fault += ", or a quota applies"
	}
	f := q.Report(v, client, "%s: %s waited %s for %s",
		fault, words.ClientName(client), words.Duration(waited), signs.APIsOf(all))
	f.Is(caseNoController)
	f.Say("Brokers only pass such requests on, and %s responded to others meanwhile", signs.EndpointsOf(q, all))
	if mayBeMuted {
		f.Say("The capture lacks the response before on that connection. If it was throttled (controller_mutation_rate), " +
			"the broker is not reading yet")
	}
	f.Say("Without a controller, existing partitions go on working, but topics cannot change and leaders cannot be replaced")
	f.Run("kscope", "quorum", "doctor", all[0].Endpoint.Addr.String())
}
