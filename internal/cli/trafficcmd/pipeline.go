package trafficcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/checkfile"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/source/packet"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/message"
)

// pipeline is a source with the outputs that a command has chosen.
type pipeline struct {
	app     *app
	source  traffic.Source
	name    string   // of its cluster, or ""
	files   []string // of the source, if it has any
	saved   []string // the file in which -w saves all of the traffic, if there is one
	options traffic.Options
	keyLog  string
	filter  string          // the text of that in options
	values  *value.Decoder  // nil for commands without the flags for schemas
	release catalog.Release // that clients are compared with

	brief       bool // print no notes about the source if events were selected
	silent      bool // print none at all, because its exchanges are not what the user asks for
	oneNote     bool // print the notes about the source on one line
	accountJSON bool // print what was omitted as JSON instead of notes
	lists       bool // exchanges are listed on stdout
	namesGroups bool // the user has asked about some, so that all of them get a row
	writesFiles bool // so that the run goes on without stdout

	outputs []output
	sinks   []traffic.Sink // of the outputs, after open
	report  *report.Report // see diagnosis
	after   []func()       // called when the run has ended
	results []func()       // print notes about outputs, after a run without errors
}

// output is a sink that does not exist yet. All outputs are checked before the first one is
// opened, so that a usage error leaves no files.
type output struct {
	needs traffic.Need
	open  func() (traffic.Sink, error)
}

// newPipeline returns a pipeline without a source. The filter and the key log may be empty.
func (a *app) newPipeline(filter, keyLog string) (*pipeline, error) {
	c, err := a.Codec()
	if err != nil {
		return nil, err
	}
	p := &pipeline{app: a, keyLog: keyLog, filter: filter, release: cmp.Or(a.compared, c.Catalog.Latest()), options: traffic.Options{Codec: c, Keys: &tls.KeyLog{}}}
	p.options.Contained = func(err error) { a.Tell("kscope: " + err.Error()) }
	if filter != "" {
		p.options.Filter, err = a.newFilter(c, filter)
	}
	return p, err
}

// newFilter compiles a filter, and prints a note if it has a misspelled name or two meanings.
func (a *app) newFilter(c *message.Codec, text string) (*row.Filter, error) {
	f, err := row.NewFilter(c, text)
	if err == nil && f.Misspelling != "" {
		a.Note("filter: %s", f.Misspelling)
	}
	if err == nil && f.Doubt != "" {
		a.Note("filter: %s", f.Doubt)
	}
	return f, err
}

// compareWithRelease makes --release the release that clients are compared with. Messages are
// not limited to it, because the traffic can have versions that it lacks.
func (a *app) compareWithRelease() (err error) {
	a.compared, err = catalog.Builtin().ParseRelease(a.Release)
	a.Release = ""
	return err
}

// judgingPipeline returns the pipeline of a command that can apply the rules and decode values.
func (a *app) judgingPipeline(args []string, source *sourceFlags, values *env.ValueFlags) (*pipeline, error) {
	if err := a.compareWithRelease(); err != nil {
		return nil, err
	}
	p, err := a.pipeline(args, source)
	if err != nil {
		return nil, err
	}
	p.values, err = values.Decoder()
	return p, err
}

// add adds a sink that has nothing to open.
func (p *pipeline) add(s traffic.Sink) {
	p.plan(s.Needs(), func() (traffic.Sink, error) { return s, nil })
}

// plan adds an output.
func (p *pipeline) plan(needs traffic.Need, open func() (traffic.Sink, error)) {
	p.outputs = append(p.outputs, output{needs, open})
}

// window is how long a pipeline that runs without end keeps a finding after its last evidence.
const window = 15 * time.Minute

// diagnosis returns the rules, which all outputs share. The first call adds them as a sink.
func (p *pipeline) diagnosis() *report.Report {
	if p.report == nil {
		p.report = report.New(p.options.Codec, p.release)
		p.plan(traffic.Bodies, func() (traffic.Sink, error) { return p.report, nil })
	}
	return p.report
}

// open checks and opens all outputs, and the key log.
func (p *pipeline) open() error {
	for _, o := range p.outputs {
		if err := traffic.Check(p.source, o.needs); err != nil {
			return err
		}
	}
	if f := p.options.Filter; f != nil && p.values != nil && f.ReadsRecords() {
		values := p.values
		if p.source.Info().Present {
			values = values.Briefly()
		}
		f.Decoder = content.NewDecoder(p.options.Codec, values, false)
	}
	if p.report != nil {
		p.report.Source = p.arguments()
		p.report.Suggest = p.app.KeepConnection
	}
	if p.keyLog != "" {
		file, err := p.app.openKeyLog(p.keyLog, p.options.Keys)
		if err != nil {
			return err
		}
		p.after = append(p.after, func() { file.Close() })
	}
	for _, o := range p.outputs {
		s, err := o.open()
		if err != nil {
			return traffic.Abandon(err, p.sinks...)
		}
		p.sinks = append(p.sinks, s)
	}
	return nil
}

// read passes the traffic to the open outputs, until it ends or the user interrupts it.
func (p *pipeline) read(ctx context.Context) (*traffic.Summary, error) {
	ctx, stop := env.UntilEnd(ctx)
	defer stop()
	if p.writesFiles {
		p.app.OutliveOutput()
	}
	if p.lists && (p.writesFiles || p.source.Info().Live) {
		p.app.AbandonOutput(ctx)
	}
	s, err := p.pass(ctx)
	for _, f := range p.after {
		f()
	}
	if errors.Is(err, traffic.ErrReported) {
		err = env.ErrReported
	}
	return s, err
}

// pass calls traffic.Run. Traffic that happens now does not wait for the list if it also goes to files.
func (p *pipeline) pass(ctx context.Context) (*traffic.Summary, error) {
	if !p.lists || !p.writesFiles || !p.source.Info().Present {
		return traffic.Run(ctx, p.source, p.options, p.sinks...)
	}
	finish := p.app.QueueOutput()
	s, err := traffic.Run(ctx, p.source, p.options, p.sinks...)
	dropped, failed := finish()
	if dropped > 0 {
		p.app.Note("the list lacks %s, because the output was not read in time; the files have all exchanges", prose.Count(dropped, "line"))
	}
	return s, cmp.Or(err, failed)
}

// run opens the outputs, reads the traffic, and prints notes about it. The summary is never nil.
func (p *pipeline) run(ctx context.Context) (*traffic.Summary, error) {
	if err := p.open(); err != nil {
		return &traffic.Summary{}, err
	}
	s, err := p.read(ctx)
	p.notes(s, err)
	return s, err
}

// notes prints what was read and written, unless the source could not be read at all.
func (p *pipeline) notes(s *traffic.Summary, err error) {
	if p.silent {
		return
	}
	if p.accountJSON {
		_ = json.NewEncoder(p.app.Err).Encode(map[string]any{"account": s.Omitted()}) // like a note
	} else if (err == nil || !s.Empty()) && (!p.brief || s.Selected == 0) {
		all := s.Notes()
		if p.oneNote {
			all = []string{strings.Join(all, "; ")}
		}
		for _, text := range all {
			p.app.Note("%s", text)
		}
	}
	if f := p.options.Filter; err == nil && f != nil && s.Selected == 0 && f.Hint() != "" {
		p.app.Note("nothing matches the words%s", f.Hint())
	} else if err == nil && f != nil && s.Selected == 0 && p.report != nil {
		p.app.Note("no exchange matches the filter %s", prose.Visible(prose.Command(p.filter)))
	}
	if f := p.options.Filter; err == nil && f != nil && s.Selected == 0 && f.ReadsRecords() {
		p.app.Note("%s", f.Reading())
		p.app.noteUndecoded(f.Undecoded)
	}
	if err == nil {
		for _, f := range p.results {
			f()
		}
	}
}

// openKeyLog reads a file with TLS secrets. The file stays open, because a program may
// still be writing it.
func (a *app) openKeyLog(name string, keys *tls.KeyLog) (io.Closer, error) {
	file, err := a.Open(name)
	if err != nil {
		return nil, err
	}
	if err := keys.Follow(file); err != nil {
		file.Close()
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if keys.Len() == 0 {
		a.Note("%s has no TLS secrets; lines look like CLIENT_RANDOM <hex> <hex>", name)
	}
	if missing, n := keys.Missing(); n > 0 {
		a.Note("%s lacks a secret for %s (%s), so exchanges can be missing or look lost", name, prose.Count(n, "connection"), prose.List(missing))
	}
	return file, nil
}

// Read passes the exchanges of a capture file to a sink.
func Read(ctx context.Context, e *env.Env, file string, to traffic.Sink) error {
	p, err := (&app{Env: e}).pipeline([]string{file}, &sourceFlags{})
	if err != nil {
		return err
	}
	p.add(to)
	if err = p.open(); err != nil {
		return err
	}
	s, err := p.read(ctx)
	for _, text := range s.Omitted().Notes() {
		e.Note("%s: %s", file, text)
	}
	return err
}

// title returns the name of the source on pages.
func (p *pipeline) title() string {
	if len(p.files) > 0 && p.files[0] == packet.Stdin {
		return "Captured traffic"
	}
	if _, ok := p.source.(*proxySource); ok {
		return "proxy for " + p.source.Info().Name
	}
	if saved, ok := p.source.(*checkfile.Source); ok {
		return saved.Title()
	}
	if info := p.source.Info(); info.Live {
		return cmp.Or(p.name, info.Name)
	}
	return filepath.Base(p.source.Info().Name)
}
