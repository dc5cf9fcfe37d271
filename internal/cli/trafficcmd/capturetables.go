package trafficcmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic/row"
	tables "github.com/kscope/kscope/internal/traffic/table"
)

// tableFlags are the flags for -o parquet:DIR.
type tableFlags struct {
	cluster  string
	interval time.Duration
}

func (f *tableFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.cluster, "cluster", "", "with -o parquet, the `name` of the cluster in the tables")
	cmd.Flags().DurationVar(&f.interval, "interval", 5*time.Minute, "with -o parquet, how often files are completed")
}

// tables writes the selected exchanges to tables in a folder.
func (t *traffic) tables(ctx context.Context, dir string, flags *tableFlags, service *serviceFlags) error {
	w, err := tables.Open(dir, t.rows, t.codec.Catalog, tables.Options{Cluster: flags.cluster, Every: flags.interval})
	if err != nil {
		return err
	}
	if !w.Lost.IsZero() { // also with --quiet
		t.app.Tell(fmt.Sprintf("note: the last kscope was killed: exchanges from %s on are missing in %s", w.Lost.Format(time.DateTime), dir))
	}
	t.add = func(r *row.Row, x *capture.Exchange) {
		t.done = w.Add(r, x, t.sampler.Weight()) != nil // Close returns the same error
	}
	stop, err := t.service(service)
	defer stop()
	if err != nil {
		return errors.Join(err, w.Close())
	}
	if t.live && t.source != "-" { // stdin can be an old capture
		defer every(time.Second, func() { w.Advance(time.Now()) })()
	}
	err = errors.Join(t.run(ctx), w.Close())
	if err == nil {
		t.app.Note("%s in %s", prose.Count(int(w.Rows()), "row"), dir)
	}
	return err
}

// every calls do at an interval until the returned function is called.
func every(interval time.Duration, do func()) (stop func()) {
	ticker, stopped, done := time.NewTicker(interval), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		for {
			select {
			case <-ticker.C:
				do()
			case <-stopped:
				return
			}
		}
	}()
	return func() {
		ticker.Stop()
		close(stopped)
		<-done
	}
}
