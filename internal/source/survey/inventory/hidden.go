package inventory

import (
	"context"
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/node/obstacle"
	"github.com/kscope/kscope/internal/source/survey/gaps"
)

// followTopics finds the topics of earlier polls that the user may no longer describe. Metadata omits them like deleted ones.
func (s *Stage) followTopics(ctx context.Context, scope Scope) {
	missing := lists.Where(slices.Concat(s.hidden, s.topics), scope.Lacks)
	s.topics, s.hidden = slices.Collect(maps.Keys(scope.Leaders)), nil
	if missing == nil {
		return
	}
	codes := s.logs.TopicErrors(missing...)
	for _, name := range lists.Distinct(missing) {
		if code := codes[name]; obstacle.IsDenied(code) {
			s.hidden = append(s.hidden, name)
			s.pool.Gaps.Skip(ctx, gaps.Leaders, gaps.Leaders.Denial(code), name)
		}
	}
}

// Hidden returns traffic.Round.Hidden.
func (s *Stage) Hidden() []string { return s.hidden }
