package trafficcmd

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/traffic/dashboard"
	"github.com/kscope/kscope/internal/traffic/row"
)

// html writes a page with charts. It marks versions that a release does not support.
func (v *statsView) html(ctx context.Context, release catalog.Release) error {
	t := v.traffic
	name := filepath.Base(t.source)
	if t.source == "-" {
		name = "Captured traffic"
	}
	page, err := dashboard.New(t.codec, name, release)
	if err != nil {
		return err
	}
	t.refused, t.ended = page.Refused, page.Ended
	t.add = func(r *row.Row, x *capture.Exchange) { page.Add(t.rows, r, x) }
	if err = v.run(ctx); err != nil && v.seen.Exchanges == 0 {
		return err
	}
	page.Coverage, page.Seen = v.coverage(), v.seen
	return errors.Join(page.Write(v.out), err)
}
