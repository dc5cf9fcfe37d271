package inventory

import (
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/portrait"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
)

// Subject is a topic or a group. It is zero for the list of topics.
type Subject struct {
	Topic, Group string
	Since        time.Time // the beginning of its profile, or zero for its whole life
}

// Sample is what rounds do not ask for: the newest times of all topics, or the portrait of a subject with the formats of its topic.
type Sample struct {
	Newest    map[string]time.Time // by topic; it lacks those that are empty or unknown
	Portrait  *portrait.Portrait
	Records   []*content.Record // the newest ones, beginning with the last
	Formats   []Format          // nil if no records could be read
	Versions  []Version
	Unchecked []string // see Cluster
}

// SetRecords sets the newest records of the topic of a portrait, with their formats. The source of schemas may be nil.
func (s *Sample) SetRecords(topic string, newest []*content.Record, d *content.Decoder, schemas value.Source) {
	for _, p := range s.Portrait.Profiles {
		if newest == nil && p.Coverage.Failure != "" {
			s.Unchecked = append(s.Unchecked, "the formats of the records ("+p.Coverage.Failure+")")
			return
		}
	}
	s.Records, s.Formats = newest, FormatsOf(newest, d, schemas)
	if len(newest) > 0 && newest[0].Timestamp > 0 { // brokers before 3.0 cannot report the highest timestamp
		s.Newest = map[string]time.Time{topic: time.UnixMilli(newest[0].Timestamp).UTC()}
	}
}

// With returns a copy of the cluster with the sample of a subject.
func (c *Cluster) With(of Subject, s *Sample) *Cluster {
	with := *c
	with.Topics, with.Groups, with.Unchecked = slices.Clone(c.Topics), slices.Clone(c.Groups), slices.Concat(c.Unchecked, s.Unchecked)
	for i, old := range c.Topics {
		at, isDated := s.Newest[old.Name]
		if !isDated && old.Name != of.Topic {
			continue
		}
		t := *old
		if isDated {
			t.Newest = &at
		}
		if t.Name == of.Topic {
			t.Portrait, t.NewestRecords, t.Formats, t.Versions = s.Portrait, s.Records, s.Formats, s.Versions
		}
		with.Topics[i] = &t
	}
	if i := slices.Index(c.Groups, c.Group(of.Group)); i >= 0 {
		g := *c.Groups[i]
		g.Portrait = s.Portrait
		with.Groups[i] = &g
	}
	return &with
}

// Samples takes samples in the background while a view shows their subjects. It is safe for concurrent use.
type Samples struct {
	// Take returns the sample of a subject within some seconds.
	Take func(Subject) *Sample

	mu  sync.Mutex
	all map[Subject]*sampling
}

// sampling is the last sample of a subject.
type sampling struct {
	sample    *Sample // nil until first is closed
	first     chan struct{}
	due       time.Time
	isRunning bool
	of, with  *Cluster // the last argument and result of Samples.Add, because views only draw a new cluster
}

// sampleAge is how long a sample is shown before it is taken again.
const sampleAge = 30 * time.Second

// Add returns a cluster with the last sample of a subject. It waits some time for the first one.
func (s *Samples) Add(c *Cluster, of Subject, patience time.Duration) *Cluster {
	if s == nil || of.Topic != "" && c.Topic(of.Topic) == nil || of.Group != "" && c.Group(of.Group) == nil {
		return c
	}
	last := s.renew(of)
	select {
	case <-last.first:
	case <-time.After(patience):
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if last.sample == nil {
		return c
	}
	if last.of != c {
		last.of, last.with = c, c.With(of, last.sample)
	}
	return last.with
}

// renew starts a sample if it is due, and forgets those that no view shows any more.
func (s *Samples) renew(of Subject) *sampling {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all == nil {
		s.all = map[Subject]*sampling{}
	}
	for name, old := range s.all {
		if !old.isRunning && time.Since(old.due) > sampleAge {
			delete(s.all, name)
		}
	}
	if s.all[of] == nil {
		s.all[of] = &sampling{first: make(chan struct{})}
	}
	last := s.all[of]
	if last.isRunning || time.Now().Before(last.due) {
		return last
	}
	last.isRunning = true
	go func() {
		sample := s.Take(of)
		s.mu.Lock()
		defer s.mu.Unlock()
		if last.sample == nil {
			close(last.first)
		}
		last.sample, last.of, last.due, last.isRunning = sample, nil, time.Now().Add(sampleAge), false
	}()
	return last
}
