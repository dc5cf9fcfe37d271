package groups

import (
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var ShareLockExpired = &check.Rule{
	Name:     "share-lock-expired",
	Title:    "A share consumer is too slow",
	Severity: check.Error,
	Cause:    "share-lock-expired",
	Needs:    check.Outcomes,
	Errors:   []string{"INVALID_RECORD_STATE"},
	Doc:      check.Doc("The acknowledgement of a share consumer is refused, because it no longer holds the records."),
	Find:     findShareLockExpired,
}

func findShareLockExpired(q *check.Pass) {
	for _, x := range signs.Failures(q) {
		g := groupNamed(q, x.Group)
		f := signs.Failed(q, x, "%s {acknowledges|acknowledged} after its acquisition lock {has|had} expired", words.ClientName(x.Client))
		f.Note("It is a member of %s", words.GroupName(g))
		if l := &g.Locks; l.Duration.Known() && l.Late > 0 {
			f.Say("The consumer held records for up to %s, but the lock lasts %s",
				words.Duration(l.Late), words.Duration(l.Duration.V))
		}
		if x.Topic != "" {
			f.Say("The group can therefore get these records of %s again", words.Quoted(x.Topic))
		}
	}
}
