package produce

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
)

// Schemas determine how JSON is encoded. The zero value encodes nothing.
type Schemas struct {
	*value.Decoder
	// IsAsked is set if the user has named the registry for this command, and not only in the configuration of a cluster.
	// That makes no difference for a topic with a schema, but one without is an error for lines of text.
	IsAsked bool
	// ID replaces the schema of each value, unless its kind is NoID. Latest does so with the newest one of the subject.
	ID     value.ID
	Latest bool
	// FilesHaveIDs confirms that a file is the schema of the id in the records that it decodes.
	FilesHaveIDs bool
}

// replaces reports whether the user has chosen the schema for all keys or values.
func (s *Schemas) replaces(p *part) bool { return !p.isKey && (s.Latest || s.ID.Kind != value.NoID) }

// isAsked reports whether a flag demands that keys or values are encoded.
func (in *Input) isAsked(p *part) bool {
	s := &in.Schemas
	return s.HasFile(p.isKey, in.Target.Topic) || s.replaces(p) || s.IsAsked && !p.isKey
}

// encoder returns the encoder for new keys or values, or nil if they are written as they are.
func (in *Input) encoder(p *part) (*value.Editor, error) {
	if !p.isChosen {
		p.isChosen = true
		if p.encoder, p.err = in.choose(p); p.err != nil {
			p.err = fmt.Errorf("no schema for the %s: %w; %s--verbatim writes it as it is", p.name, p.err, p.idHint())
		} else if p.encoder != nil && !in.Schemas.replaces(p) && !in.Schemas.HasFile(p.isKey, in.Target.Topic) {
			id, _ := in.Schemas.NewestID(p.isKey, in.Target.Topic) // a subject that is unknown decides nothing
			p.siblings, p.isOfRecords = in.siblingsOf(p), id.Kind == value.NoID
		}
	}
	return p.encoder, p.err
}

func (p *part) idHint() string {
	if p.isKey {
		return ""
	}
	return "--schema-id chooses one, and "
}

// choose returns the newest schema of the topic: that of its subject, or else of its records, or else the file.
func (in *Input) choose(p *part) (*value.Editor, error) {
	s, topic := &in.Schemas, in.Target.Topic
	hasFile, isAsked := s.HasFile(p.isKey, topic), in.isAsked(p)
	if s.Source == nil && !isAsked {
		return nil, nil
	}
	if s.HasScalar(p.isKey, topic) && !s.replaces(p) {
		return s.Encoder(p.isKey, topic, value.ID{}, "")
	}
	like, newest, err := in.likeNewest(p)
	hasIDs := newest.ID.Kind != value.NoID
	switch {
	case s.replaces(p) && !s.Latest:
		return s.Encoder(p.isKey, topic, s.ID, newest.Type)
	case p.isKey && !isAsked && !hasIDs && len(p.newest) > 0 && !in.distrustsNewest():
		return nil, nil // whatever the registry has, the topic has plain keys
	case like != nil && p.isKey:
		return like, nil // with a newer id, it would be another key
	case like != nil && !(like.HasPrefix() && like.ID.Kind == value.Number) && !s.replaces(p):
		return like, nil // only the records show such an id
	}
	id, failure := s.NewestID(p.isKey, topic)
	if id.Kind != value.NoID {
		var e *value.Editor
		if e, failure = s.Encoder(p.isKey, topic, id, newest.Type); !errors.Is(failure, value.ErrOtherSchema) {
			p.hasSubject = failure == nil
			return e, failure
		}
	}
	noSubject := fmt.Errorf("the registry has no subject %s-%s, and produce registers none", topic, p.name)
	switch isOlderFile := errors.Is(failure, value.ErrOtherSchema); {
	case s.replaces(p):
		return nil, cmp.Or(failure, noSubject)
	case like != nil && (failure == nil || isOlderFile):
		return like, nil
	case failure != nil && !isAsked && !hasIDs && (len(p.newest) > 0 || p.isKey):
		in.noteOnce("the "+p.name+" is not encoded, because it is unknown whether the topic has a schema: %v", failure)
		return nil, nil
	case failure != nil, hasIDs:
		return nil, cmp.Or(failure, err)
	case s.IsAsked && (hasFile || !p.isKey && in.Format != JSON):
		return nil, noSubject
	case !hasFile:
		return nil, nil
	}
	return s.Encoder(p.isKey, topic, value.ID{}, "")
}

// distrustsNewest reports whether the user has chosen a schema that the newest values lack. They are then poison pills,
// whose keys show nothing either.
func (in *Input) distrustsNewest() bool {
	hasID := func(v value.Result) bool { return v.ID.Kind != value.NoID }
	return in.Schemas.replaces(&in.values) && !slices.ContainsFunc(in.decodedNewest(&in.values), hasID)
}

// likeNewest returns the newest key or value of the topic that has the id of a schema. The encoder writes others like
// these, and the error is why there is none.
func (in *Input) likeNewest(p *part) (_ *value.Editor, newest value.Result, err error) {
	for _, r := range p.newest {
		found := in.decode(p, &r)
		if found.ID.Kind == value.NoID {
			continue
		}
		if newest.ID.Kind == value.NoID {
			newest = found.Result
			err = fmt.Errorf("the newest %ss of the topic have the schema %s, which is unknown or does not fit them", p.name, found.ID)
		}
		e, failure := in.encoderLike(p, &r, found.Result)
		if e != nil {
			return e, newest, nil
		}
		err = cmp.Or(failure, err)
	}
	return nil, newest, err
}

// encoderLike returns the encoder for keys or values like one of the topic. It can be nil without an error.
func (in *Input) encoderLike(p *part, r *content.Record, found value.Result) (*value.Editor, error) {
	isConfluent := found.ID.Kind == value.Number && !p.shapeOf(r).inHeader
	isProtobuf := found.Format == value.Protobuf // whose file can name another message than the record has
	if isConfluent && (in.Schemas.Source != nil || isProtobuf) {
		e, err := in.Schemas.Encoder(p.isKey, r.Topic, found.ID, found.Type)
		if err != nil {
			return nil, err
		}
		return e, nil
	}
	if e := in.Schemas.EditAny(p.isKey, r.Topic, p.of(r), r.Headers); e != nil && e.Err == nil && e.ID == found.ID {
		return e, nil
	}
	return nil, nil
}

func (in *Input) decode(p *part, r *content.Record) content.Field {
	if p.isKey {
		return in.Decoder.Key(r)
	}
	return in.Decoder.Value(r)
}
