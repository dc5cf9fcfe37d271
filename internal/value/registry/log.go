package registry

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/segment"
)

// Partition is the directory of the topic in which Confluent's registry, Karapace and Redpanda
// store their schemas.
const Partition = "_schemas-0"

// maxStored limits the bytes of all different schemas of a log.
const maxStored = 256 << 20

// Log is a [value.Source] for the topic of a registry. It reads the topic on first use.
type Log struct {
	Context string // such as ".shop"; "" for that of each topic

	path string
	once sync.Once
	err  error

	byID      map[value.ID][]candidate
	byVersion map[version]entry
	size      int
	damaged   bool
}

// OpenLog returns the topic in a log directory, in the directory of its partition or in one
// segment. It returns nil for a directory that has neither the partition nor segments.
func OpenLog(path string) *Log {
	if isDir(filepath.Join(path, Partition)) {
		return &Log{path: filepath.Join(path, Partition)}
	}
	if entries, err := os.ReadDir(path); err == nil {
		for _, e := range entries {
			if strings.HasSuffix(e.Name(), ".log") {
				return &Log{path: path}
			}
		}
		return nil
	}
	return &Log{path: path}
}

// FindLog returns the topic in the first log directory that is one of the paths, or contains one
// as a partition or segment. It returns nil if there is none.
func FindLog(paths ...string) *Log {
	for _, path := range paths {
		for _, up := range []string{".", "..", "../.."} {
			if dir := filepath.Join(path, up, Partition); path != "-" && isDir(dir) {
				return &Log{path: dir}
			}
		}
	}
	return nil
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// Schema implements [value.Source]. Schemas that were deleted are found until compaction has
// removed them, because records still have their ids.
func (l *Log) Schema(id value.ID, use value.Use) (value.Definition, error) {
	l.once.Do(l.read)
	if l.err != nil {
		return value.Definition{}, &value.SourceError{Source: l.path, Reason: l.err.Error()}
	}
	if id.Kind == value.GlobalID {
		id.Kind = value.Number
	}
	all := l.byID[id]
	if l.Context != "" && id.Kind == value.Number {
		all = slices.DeleteFunc(slices.Clone(all), func(c candidate) bool { return c.context != l.Context })
	}
	if len(all) == 0 {
		return value.Definition{}, l.errMissing()
	}
	s, notes, err := all[0], []string(nil), error(nil)
	if l.Context == "" && id.Kind == value.Number {
		if s, notes, err = choose(all, use); err != nil {
			return value.Definition{}, err
		}
	}
	d, err := define(s, notes, l.find)
	d.LaterRules = func() ([]value.Rule, error) { return laterRules(s, s.subjects, use, l.newestRules) }
	return d, err
}

func (l *Log) find(v version) (entry, error) {
	if s, ok := l.byVersion[v]; ok {
		return s, nil
	}
	return entry{}, l.errMissing()
}

func (l *Log) errMissing() error {
	if l.damaged {
		return fmt.Errorf("%s is damaged, and its readable part does not have it", l.path)
	}
	return fmt.Errorf("%s %w", l.path, value.ErrMissing)
}

func (l *Log) read() {
	files, err := segment.OpenLogs(l.path)
	l.err = err
	if err != nil {
		return
	}
	defer segment.CloseAll(files)
	l.byID, l.byVersion = map[value.ID][]candidate{}, map[version]entry{}
	w := record.NewWalker(&record.NewLayouts().Codecs)
	for _, f := range files {
		r := segment.NewReader(f, f.Size)
		for step := r.Next(); step != segment.AtEnd && l.err == nil; step = r.Next() {
			if step != segment.AtBatch || !r.Batch.Valid() {
				l.damaged = true
				continue
			}
			for w.Start(&r.Batch); w.Next(); {
				l.add(w.Record.Value)
			}
			l.damaged = l.damaged || w.Err() != nil
		}
		l.damaged = l.damaged || r.Err() != nil
	}
}

// add stores the schema in a record. Other records have settings, or delete schemas.
func (l *Log) add(data []byte) {
	var stored struct {
		Subject, GUID, Schema string
		Version               int
		ID                    int64
		SchemaType            sr.SchemaType
		References            []sr.SchemaReference
		RuleSet               ruleSet
	}
	if json.Unmarshal(data, &stored) != nil || stored.Schema == "" {
		return
	}
	s, id := sr.Schema{Schema: stored.Schema, Type: stored.SchemaType, References: stored.References}, value.ID{Kind: value.Number, Number: stored.ID}
	context, name := splitSubject(stored.Subject)
	i := slices.IndexFunc(l.byID[id], func(c candidate) bool { return c.context == context })
	if i < 0 {
		i, l.byID[id] = len(l.byID[id]), append(l.byID[id], candidate{context: context})
	}
	known := &l.byID[id][i]
	if known.Schema.Schema == s.Schema {
		s.Schema = known.Schema.Schema
	} else {
		l.size += len(s.Schema)
		known.subjects, known.Rules = nil, nil
	}
	l.size += len(data) - len(s.Schema)
	if l.size > maxStored {
		l.err = fmt.Errorf("it has more than %d MiB of schemas", maxStored>>20)
	}
	known.Schema, known.subjects, known.Rules = s, append(known.subjects, name), known.Rules.with(stored.RuleSet)
	if guid, ok := value.ParseGUID(stored.GUID); ok {
		l.byID[guid] = []candidate{*known}
	}
	l.byVersion[version{qualify(context, name), stored.Version}] = entry{s, stored.RuleSet}
}
