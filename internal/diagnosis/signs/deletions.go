package signs

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// Deletion is a loss with its cursor.
type Deletion struct {
	episode.Episode
	Cursor *model.Cursor
}

// OpenLoss returns the loss of a cursor that is behind the start of its log.
func OpenLoss(u *model.Cursor) (e episode.Episode, ok bool) {
	if u.Track == nil || u.Group == nil {
		return e, false
	}
	e, ok = u.Track.Loss(u.Deletion())
	return identified(u, e), ok
}

// Losses returns the losses of the view that have ended. Each list has those of a group in a topic that follow each other, because
// retention deletes a segment every few minutes.
func Losses(q *check.Pass) (all [][]Deletion) {
	for _, same := range ByReader(q, func(u *model.Cursor) bool { return len(ended(q, u)) > 0 }) {
		var losses []Deletion
		for _, u := range same {
			losses = append(losses, lossesOf(q, u)...)
		}
		slices.SortStableFunc(losses, func(a, b Deletion) int { return a.End.Compare(b.End) })
		for i, l := range losses {
			if i == 0 || !l.continues(losses[i-1]) {
				all = append(all, nil)
			}
			all[len(all)-1] = append(all[len(all)-1], l)
		}
	}
	return all
}

// lossesOf leaves out the losses that a reset of the offset, or a present loss, tells already.
func lossesOf(q *check.Pass, u *model.Cursor) (all []Deletion) {
	for _, v := range ended(q, u) {
		if v.Kind != episode.Loss {
			continue
		}
		e := identified(u, v.Episode)
		isReset := u.Reset.Count > 0 && u.Reset.Last.After(e.Start.Time())
		isTold := isReset || u.Lost() > 0 && !e.Next.Deletion.IsSeen
		if !isTold && q.View.Includes(&e) {
			all = append(all, Deletion{e, u})
		}
	}
	return all
}

func (l Deletion) continues(before Deletion) bool {
	return l.Next.Deletion.IsSeen == before.Next.Deletion.IsSeen && l.End.Sub(before.End) <= traffic.Recent
}
