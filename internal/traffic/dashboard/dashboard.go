package dashboard

import (
	"net/netip"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/traffic/rules"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/stats"
)

// Page collects what a page shows. It is not safe for concurrent use.
type Page struct {
	Source   string        // name of the capture
	Coverage []string      // what the numbers do not include
	Seen     capture.Stats // of the whole capture

	codec                                        *message.Codec
	release                                      catalog.Release
	apis, versions, writes, reads, errors, hosts *stats.Table
	findings                                     *rules.Report
}

// New returns an empty Page. Clients are compared with a release of Kafka.
func New(c *message.Codec, source string, release catalog.Release) (*Page, error) {
	p := &Page{Source: source, codec: c, release: release, findings: rules.New(c, release)}
	for table, by := range map[**stats.Table][]string{
		&p.apis: {"api"}, &p.versions: {"software", "api", "version"}, &p.errors: {"error", "api", "client"},
		&p.writes: {"client", "topic"}, &p.reads: {"client", "topic"}, &p.hosts: {"client"},
	} {
		var err error
		if *table, err = stats.New(c, by...); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// Add adds the exchange that rows has read last, and its row.
func (p *Page) Add(rows *row.Reader, r *row.Row, x *capture.Exchange) {
	p.findings.Add(rows, r, x)
	p.apis.AddRow(rows, r)
	if x.Request.Frame != nil {
		p.versions.AddRow(rows, r)
		p.hosts.AddRow(rows, r)
	}
	if len(r.Error) > 0 {
		p.errors.AddRow(rows, r)
	}
	wait, _ := p.codec.Catalog.Wait(r.API)
	switch {
	case wait.Empty: // an API that waits for records reads them
		p.reads.AddRow(rows, r)
	case r.Batches > 0:
		p.writes.AddRow(rows, r)
	}
}

// Findings returns the problems, the most severe ones first.
func (p *Page) Findings() []rules.Finding { return p.findings.Findings() }

// Refused adds an attempt to open a connection that failed.
func (p *Page) Refused(client, server netip.AddrPort) { p.findings.Refused(client, server) }

// Ended adds a connection that has ended.
func (p *Page) Ended(c *capture.Conn) { p.findings.Ended(c) }
