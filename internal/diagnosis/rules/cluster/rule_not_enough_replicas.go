package cluster

import (
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var NotEnoughReplicas = &check.Rule{
	Name:     "not-enough-replicas",
	Title:    "Writes fail for lack of replicas",
	Severity: check.Error,
	Kind:     finding.Harm,
	Cause:    "not-enough-replicas",
	Needs:    check.Outcomes,
	Errors:   []string{"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
	Doc:      check.Doc("A leader refuses records because of min.insync.replicas."),
	Cases:    []*check.Case{caseUnverified, caseSoonStored},
	Find:     findNotEnoughReplicas,
}

var (
	caseUnverified = &check.Case{
		Cause: "transaction-unverified",
		When:  check.Doc("The leader cannot verify the transaction."),
	}
	caseSoonStored = &check.Case{
		Severity: check.Warning,
		When:     check.Doc("The producer succeeds within %v.", signs.Lasting),
	}
)

func findNotEnoughReplicas(q *check.Pass) {
	for _, x := range signs.Failures(q) {
		verb := finding.Tenses("{cannot|could not}")
		if x.Recovered {
			verb = finding.Plain(verb.Past)
		}
		f := signs.Failed(q, x, "%s %s write to %s", words.ClientName(x.Client), verb, signs.Target(x))
		isUnverified := strings.HasPrefix(x.Message, "Unable to verify the partition")
		if isUnverified {
			f.Explain("the leader {cannot|could not} verify the transaction").Is(caseUnverified)
		} else {
			f.Explain("fewer in-sync replicas than min.insync.replicas")
			f.Clause = finding.Tenses("too few replicas {are|were} in sync")
		}
		if p := failedPartition(q, x); !isUnverified && p.Replicas.Known() {
			f.Say("At %s, %s had %d of %s in sync; they are on %s",
				words.Clock(p.InSync.At), p.Place, len(p.InSync.V), words.Count(len(p.Replicas.V), "replica"),
				signs.BrokersNamed(p.Replicas.V))
			f.Shorten("At %s, %s had %d of %s in sync", words.Clock(p.InSync.At), p.Place,
				len(p.InSync.V), words.Count(len(p.Replicas.V), "replica"))
			if len(p.InSync.V) == len(p.Replicas.V) && x.First.Sub(p.InSync.At) > signs.SameMoment {
				f.Say("That was before the failures, so a replica has dropped out since, or min.insync.replicas is above their number")
				f.Shorten("One has dropped out since, or min.insync.replicas is above their number")
			}
			sayTrailing(q, f, p)
		}
		if x.Recovered && x.Longest < signs.Lasting {
			f.Is(caseSoonStored)
		}
		signs.SuggestDoctor(q, f)
	}
}
