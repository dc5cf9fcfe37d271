package connect

import (
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

var RefusedVersion = &check.Rule{
	Name:     "refused-version",
	Title:    "A client is too old for the release",
	Severity: check.Error,
	Cause:    "unsupported-version",
	Needs:    check.Outcomes,
	Doc: check.Doc("A client uses a version of an API that Kafka has removed in its newest release, or in that of " +
		"`--release`. Or it uses one that its broker does not offer."),
	Cases: []*check.Case{signs.CaseNotOffered},
	Count: signs.RemovedVersions,
}
