package trafficcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/cli/sitecmd"
	"github.com/kscope/kscope/internal/traffic/live"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/web/site"
	"github.com/kscope/kscope/message"
)

// anyPort is the address of the live page unless the user chooses one.
const anyPort = "127.0.0.1:0"

// uiFlags are the flags for the live page.
type uiFlags struct {
	addr     string                         // "" for no page
	terminal bool                           // show a list on the terminal instead
	inject   func(string, fault.Rule) error // see live.Server
	client   client.Config                  // for requests that the page sends

	service *serviceFlags // may be nil
}

func (f *uiFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.addr, "ui", "", "show the exchanges on a web page; its `address` can be given as --ui=127.0.0.1:8081")
	cmd.Flags().Lookup("ui").NoOptDefVal = anyPort
	cmd.Flags().BoolVar(&f.terminal, "tui", false, "show the exchanges on the whole terminal, where Enter opens one")
	cmd.MarkFlagsMutuallyExclusive("ui", "tui")
}

func (f *uiFlags) given() bool { return f.addr != "" || f.terminal }

// store returns a store for the exchanges that t will read.
func (t *traffic) store() (*live.Store, error) {
	release, err := t.app.targetRelease()
	if err != nil {
		return nil, err
	}
	name := t.source
	if !t.live {
		name = filepath.Base(name)
	}
	store, err := live.NewStore(t.codec, name, release)
	if err != nil {
		return nil, err
	}
	store.Live = t.live
	t.add = func(r *row.Row, x *capture.Exchange) {
		store.Add(t.rows, r, x)
		store.Seen(*t.stats)
	}
	t.refused = store.Refused
	t.ended = func(c *capture.Conn) {
		store.Ended(c)
		if r, about := encryptedRow(c); r != nil {
			store.AddRow(r, about)
		}
	}
	return store, nil
}

// serveLive reads the source, as t.reading does, and shows it on a page or on the terminal until
// the user ends that. It returns at once if the source cannot be read at all.
func (t *traffic) serveLive(ctx context.Context, f *uiFlags, file string, reveal bool) error {
	if f.terminal && !t.app.OnTerminal() {
		return errors.New("--tui needs a terminal")
	}
	store, err := t.store()
	if err != nil {
		return err
	}
	if f.service != nil {
		stop, err := t.service(f.service)
		defer stop()
		if err != nil {
			return err
		}
	}
	show := func(ctx context.Context) error { return t.app.serveStore(ctx, f, t.codec, store) }
	if f.terminal {
		show = t.browse(store, reveal)
	}
	t.interrupts = true
	ctx, stop := env.UntilInterrupt(ctx)
	defer stop()
	serving, end := context.WithCancelCause(ctx)
	defer end(nil)
	done := make(chan struct{})
	go func() {
		defer close(done)
		err := t.reading(file, reveal)(ctx)
		if err != nil && t.stats.Segments == 0 {
			end(err)
			return
		}
		store.Seen(*t.stats)
		if store.Finish(err); err != nil {
			t.app.Note("%v", err)
		}
	}()
	if err = show(serving); ctx.Err() == nil && (err != nil || serving.Err() != nil) {
		return cmp.Or(err, context.Cause(serving))
	}
	stop() // a second interrupt ends the program at once
	if file != "" {
		<-done
		return err
	}
	select {
	case <-done:
	case <-time.After(env.Grace): // the reader waits for input
	}
	return err
}

// reference returns the web reference. It is created in the background, because that takes
// longer than to read a small capture.
func reference(codec *message.Codec) http.Handler {
	create := sync.OnceValues(func() (*site.Site, error) { return site.New(codec, sitecmd.SiteOptions("")) })
	go create()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s, err := create()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		s.ServeHTTP(w, r)
	})
}

// serveStore serves the page of a store until the context ends.
func (a *app) serveStore(ctx context.Context, f *uiFlags, codec *message.Codec, store *live.Store) error {
	host, _, err := net.SplitHostPort(f.addr)
	if err != nil {
		return fmt.Errorf("--ui: %w", err)
	}
	if ip := net.ParseIP(host); host != "localhost" && !ip.IsLoopback() {
		return fmt.Errorf("--ui %s: expected an address of this machine, such as 127.0.0.1:8081; use ssh -L to open the page on another one", f.addr)
	}
	page, err := live.NewServer(store, reference(codec))
	if err != nil {
		return err
	}
	page.Client, page.Inject = f.client, f.inject
	l, err := net.Listen("tcp", f.addr)
	if err != nil {
		return err
	}
	server := env.NewServer(page)
	if ctx.Err() == nil {
		fmt.Fprintf(a.Out, "http://%s%s\n", l.Addr(), page.Path())
	}
	ended := context.AfterFunc(ctx, func() { server.Close() })
	defer ended()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
