package value

import (
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/protocol/wire"
)

// IDKind is the kind of the id of a schema.
type IDKind uint8

// The kinds of ids.
const (
	NoID        IDKind = iota
	Number             // Confluent's id, or Apicurio's id of the contents
	GlobalID           // Apicurio's id of a version
	GUID               // Confluent's
	GlueVersion        // the UUID of a version in AWS Glue
	Fingerprint        // of Avro's single-object encoding
)

// ID identifies a schema. It is comparable.
type ID struct {
	Kind   IDKind
	Number int64
	UUID   [wire.UUIDLen]byte
}

// String returns the id as its registry writes it, or "" for NoID.
func (id ID) String() string {
	switch id.Kind {
	case NoID:
		return ""
	case GUID, GlueVersion:
		return string(wire.AppendUUIDHex(nil, id.UUID[:]))
	case Fingerprint:
		return fmt.Sprintf("%016x", uint64(id.Number))
	}
	return strconv.FormatInt(id.Number, 10)
}

// ParseGUID parses the text of a GUID.
func ParseGUID(text string) (id ID, ok bool) {
	uuid, err := wire.ParseUUID(text)
	return ID{Kind: GUID, UUID: uuid}, err == nil
}

// Source finds the schemas of the kinds Number, GlobalID and GUID. It must be safe for
// concurrent use, and return in a few seconds.
type Source interface {
	// Schema returns a *SourceError if the reason is not about this schema. The use is only
	// set for the kind Number, because each context of a registry counts its own numbers.
	Schema(id ID, use Use) (Definition, error)
}

// ErrMissing is part of the error of a Source that certainly lacks a schema. It follows the name of the source.
var ErrMissing = errors.New("does not have it")

// Use is the place in which an id was found.
type Use struct {
	Topic string // "" if it is unknown
	Part  string // "key" or "value"
}

// Subject returns the name under which serializers register the schema by default, or "".
func (u Use) Subject() string {
	if u.Topic == "" {
		return ""
	}
	return u.Topic + "-" + u.Part
}

// query is a request for a schema.
type query struct {
	id    ID
	use   Use
	guess bool // the bytes may only resemble an id
}

// key returns the query without what does not affect its result.
func (q query) key() query {
	if q.id.Kind != Number || q.use.Topic == "" {
		q.use = Use{}
	}
	return q
}

// SourceError reports that a source has failed for all schemas.
type SourceError struct{ Source, Reason string }

// Error returns the source and the reason.
func (e *SourceError) Error() string { return e.Source + " is unavailable: " + e.Reason }

// Limits of the requests to a source.
const (
	maxCached   = 4096 // schemas
	maxPending  = 8    // requests in the background
	maxFailures = 256  // in the time of retry
	maxGuesses  = 4    // for one use in the time of retry, besides those that find a schema
	retry       = 30 * time.Second
	maxPause    = 8 * time.Minute
	// patience is how long a request can hold up the outputs of live traffic, which waits in a queue.
	patience = 500 * time.Millisecond
)

var (
	errPending = errors.New("the registry is slow: until a schema arrives, its values stay bytes, and filters do not find their fields")
	errTooMany = fmt.Errorf("more than %d schemas were not found, so that others are not requested for %v", maxFailures, retry)
)

// cache keeps the results of a source, and protects callers from one that is down.
type cache struct {
	source   Source
	now      func() time.Time
	patience time.Duration

	mu       sync.Mutex
	entries  *bounded.Map[query, entry]
	pending  int
	failures int         // since window
	guesses  map[Use]int // since window; those that are pending or have failed
	window   time.Time   // start of the time in which failures count
	down     error
	until    time.Time     // when down ends
	pause    time.Duration // doubles while the source is down
}

// entry is a schema or an error. They are set when done is closed.
type entry struct {
	done    chan struct{}
	late    chan struct{} // closed when the patience for it has ended
	schema  *Schema
	err     error
	expires time.Time // of an error
}

func newCache(s Source) *cache {
	entries := bounded.New[query, entry](maxCached)
	return &cache{source: s, now: time.Now, patience: patience, entries: entries, guesses: map[Use]int{}}
}

// get returns a schema. Unless wait is set, it returns errPending if the request takes long.
func (c *cache) get(q query, wait bool) (*Schema, error) {
	e, err := c.entry(q, wait)
	if err != nil {
		return nil, err
	}
	if wait {
		<-e.done
	}
	select {
	case <-e.done:
	case <-e.late:
	}
	select {
	case <-e.done:
		return e.schema, e.err
	default:
		return nil, errPending
	}
}

// has reports whether a schema has been requested.
func (c *cache) has(q query) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries.Get(q.key()) != nil
}

func (c *cache) entry(q query, wait bool) (*entry, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.entries.Get(q.key())
	if e != nil && e.err == nil {
		return e, nil
	}
	now := c.now()
	if now.Sub(c.window) > retry {
		c.window, c.failures = now, 0
		clear(c.guesses)
	}
	switch {
	case e != nil && now.Before(e.expires):
		return e, nil
	case now.Before(c.until):
		return nil, c.down
	case c.failures >= maxFailures, q.guess && (c.guesses[q.use] >= maxGuesses || len(c.guesses) >= maxFailures):
		return nil, errTooMany
	case !wait && c.pending >= maxPending:
		return nil, errPending
	}
	e = &entry{done: make(chan struct{}), late: make(chan struct{})}
	time.AfterFunc(c.patience, func() { close(e.late) })
	c.entries.Put(q.key(), e)
	if q.guess {
		c.guesses[q.use]++
	}
	c.pending++
	go c.fetch(q, e)
	return e, nil
}

func (c *cache) fetch(q query, e *entry) {
	defer close(e.done)
	var s *Schema
	d, err := c.source.Schema(q.id, q.key().use)
	down, isDown := errors.AsType[*SourceError](err)
	switch name := "schema " + q.id.String(); {
	case isDown:
		err = down
	case err != nil:
		err = named(name, err)
	default:
		s, err = Parse(name, d)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now()
	c.pending--
	e.schema, e.err, e.expires = s, err, now.Add(retry)
	if err == nil {
		delete(c.guesses, q.use)
	} else if !q.guess {
		c.failures++
	}
	switch {
	case !isDown:
		c.pause = 0
	case !now.Before(c.until):
		c.pause = min(max(2*c.pause, retry), maxPause)
		c.down, c.until = down, now.Add(c.pause)
	}
}
