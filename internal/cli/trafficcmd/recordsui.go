package trafficcmd

import (
	"context"
	"errors"

	"github.com/kscope/kscope/internal/sink/ledger"
	"github.com/kscope/kscope/internal/traffic"
)

// pageCount is the number of records of a topic that a page begins with.
const pageCount = 1000

// browseTraffic shows the records of traffic on the page. The filter is that of its tab, so that it can be changed.
func (a *app) browseTraffic(ctx context.Context, p *pipeline, f *recordsFlags) (err error) {
	if p.values, err = f.values.Decoder(); err != nil {
		return err
	}
	p.options.Filter, f.ui.tab, f.ui.filter = nil, "records", p.filter
	return f.ui.browse(ctx, p, f.reveal)
}

// browseStored shows the records that a function scans in some segments, or else in dumps.
func (a *app) browseStored(ctx context.Context, name string, logs []string, f *recordsFlags, scan func(context.Context) error) error {
	if f.trail {
		return errors.New("--trail needs captured traffic for a page")
	}
	p, err := a.newPipeline("", "")
	if err != nil {
		return err
	}
	if p.values, err = f.values.Decoder(logs[:min(len(logs), 1)]...); err != nil {
		return err
	}
	p.source, p.silent = scanSource{name, scan}, true
	f.output, f.ui.tabs = string(ledger.Kept), []string{"records"}
	return f.ui.browse(ctx, p, f.reveal)
}

// scanSource is a traffic.Source without exchanges, whose scan writes to the store of a page.
type scanSource struct {
	name string
	scan func(context.Context) error
}

// Info implements traffic.Source.
func (s scanSource) Info() traffic.Info {
	return traffic.Info{Name: s.name, Provides: traffic.Everything}
}

// Read implements traffic.Source.
func (s scanSource) Read(ctx context.Context, _ *traffic.Feed) error { return s.scan(ctx) }
