package recordcmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/sink/inventory"
	"github.com/kscope/kscope/internal/sink/search"
	"github.com/kscope/kscope/internal/source/topic"
	"github.com/kscope/kscope/internal/text/term"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/registry"
	"github.com/kscope/kscope/message"
)

// The limits of a sample. A sample is optional for describe, so it waits less for a partition than records does.
const (
	sampledRecords  = 50
	sampledVersions = 10
	samplePatience  = time.Second
)

// Sampler takes the samples of topics for describe and ui.
type Sampler struct {
	Searcher
	codec        *message.Codec
	decoder      *value.Decoder
	readsRecords bool
}

// NewSampler returns a Sampler that reads like a Searcher, but waits less.
func NewSampler(s *Searcher, c *message.Codec, d *value.Decoder, readsRecords bool) *Sampler {
	brief := *s
	brief.connect = func(notes *env.Env) *topic.Cluster {
		cluster := s.connect(notes)
		cluster.Patience = samplePatience
		cluster.IsHasty = true
		return cluster
	}
	return &Sampler{brief, c, d, readsRecords}
}

// Take returns the sample of a topic. For the name "", it returns only the times of the newest records of all topics.
func (s *Sampler) Take(ctx context.Context, name string) *inventory.Sample {
	sample := &inventory.Sample{Newest: map[string]time.Time{}}
	fail := func(what string, err error) {
		if err != nil {
			sample.Unchecked = append(sample.Unchecked, what+" ("+err.Error()+")")
		}
	}
	times := make(chan error, 1)
	go func() { times <- s.addTimes(ctx, name, sample) }()
	var newest time.Time
	var err error
	if name != "" && s.readsRecords {
		newest, err = s.addFormats(ctx, name, sample)
	}
	fail("the times of the newest records", <-times)
	fail("the formats of the records", err)
	if _, ok := sample.Newest[name]; !ok && !newest.IsZero() { // brokers before 3.0 cannot report the highest timestamp, so use the fetched record
		sample.Newest[name] = newest
	}
	if name != "" {
		fail("the versions of the schemas", s.addVersions(ctx, name, sample))
	}
	return sample
}

func (s *Sampler) addTimes(ctx context.Context, name string, to *inventory.Sample) error {
	quiet := *s.app.Env
	quiet.Err = &term.Screen{Text: noteWriter(func(string) {})} // drop the notes, because the polls of the cluster already report failing brokers
	cluster := s.connect(&quiet)
	defer cluster.Close()
	all, err := cluster.Summarize(ctx, name)
	for _, t := range all {
		if !t.Newest.IsZero() && t.Missing == nil {
			to.Newest[t.Name] = t.Newest.UTC()
		}
	}
	return err
}

// addFormats adds the formats of a topic's newest records to a sample. It returns the time of the newest record, or zero.
func (s *Sampler) addFormats(ctx context.Context, name string, to *inventory.Sample) (newest time.Time, _ error) {
	searches := &search.Searches{Codec: s.codec, Values: s.decoder, Decoder: content.NewDecoder(s.codec, s.decoder, false), Plan: s.Plan}
	defer searches.Close()
	running, err := searches.Get(search.Request{Topics: name, Count: sampledRecords}, "")
	if err != nil {
		return newest, err
	}
	select {
	case <-running.Settled:
	case <-ctx.Done():
		return newest, context.Cause(ctx)
	}
	state := running.State()
	if state.Err == nil || state.Hits != nil {
		records := lists.Map(state.Hits, func(h *search.Hit) *content.Record { return &h.Record })
		to.Formats = inventory.FormatsOf(records, searches.Decoder, s.decoder.Source)
	}
	if state.Err == nil && state.Hits != nil && state.Hits[0].Timestamp > 0 {
		newest = time.UnixMilli(state.Hits[0].Timestamp).UTC()
	}
	if state.Err != nil && state.Notes != nil { // the last note has the reason for the error
		return newest, errors.New(state.Notes[len(state.Notes)-1])
	}
	return newest, state.Err
}

// addVersions adds the versions of a topic's subjects in the registry to a sample. It requests the subject of the keys or values
// if these have schema ids, and the subject of the values if no record was read.
func (s *Sampler) addVersions(ctx context.Context, name string, to *inventory.Sample) (err error) {
	client, ok := s.decoder.Source.(*registry.Client)
	if !ok {
		return nil
	}
	for _, part := range []string{"value", "key"} {
		hasID := slices.ContainsFunc(to.Formats, func(f inventory.Format) bool { return f.Part == part && f.SchemaID != "" })
		if !hasID && (part == "key" || len(to.Formats) > 0) {
			continue
		}
		subject := value.Use{Topic: name, Part: part}.Subject()
		found, failure := client.Versions(ctx, subject, sampledVersions)
		for _, v := range found {
			to.Versions = append(to.Versions, inventory.Version{Subject: subject, Version: v.Version, SchemaID: strconv.Itoa(v.ID)})
		}
		err = cmp.Or(err, failure)
	}
	return err
}
