package mock

import (
	"context"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/internal/protocol/refusal"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// Handler responds to requests. Package broker has one with the state of a broker.
type Handler interface {
	// Respond returns the body of the response as encoding/json decodes it from
	// Kafka's JSON form (see package jsonform), or nil for the mirror. Numbers may also
	// be integers of Go, bytes []byte, and error codes names. Missing fields have
	// their default, and fields that the version lacks are ignored, so the same body
	// works for all versions. Fields have the names of the newest release with that
	// version, whatever the release of the node.
	//
	// Respond can block until ctx ends. An error closes the connection. Requests on
	// different connections are handled concurrently.
	Respond(ctx context.Context, r *Request) (map[string]any, error)
}

// FrameHandler is a Handler that can also return the bytes of responses, such as invalid ones.
// It imitates another node, so it also gets offered versions that the release of the codec lacks.
type FrameHandler interface {
	Handler
	// Frame returns the whole response, or nil to let Respond create it. It is called first, also for
	// ApiVersions, and before r.Body is set.
	Frame(r *Request) []byte
}

// FeatureHandler is a Handler whose node reports features, such as transaction.version (KIP-584).
type FeatureHandler interface {
	Handler
	// Features returns the fields about features for the response to a valid ApiVersions request,
	// in the form of Respond. The offer is that of the node.
	Features(r *Request, offer Offer) map[string]any
}

// respond returns the response frame before any faults, or nil if the request has no
// response.
func (s *Server) respond(ctx context.Context, r *Request) ([]byte, error) {
	if h, ok := s.opts.Handler.(FrameHandler); ok && !r.NoResponse {
		if frame := h.Frame(r); frame != nil {
			return frame, nil
		}
	}
	fields, err := s.handle(ctx, r)
	if err == nil && fields == nil {
		if effect := s.codec.Effect(r.tape, r.request); effect.Effect == catalog.Writes {
			r.Caveat = "not kept: it would have " + effect.Text
		}
	}
	if err != nil || r.NoResponse {
		return nil, err
	}
	// Releases differ in the names of fields, but not in the bytes.
	spec, err := s.newest.APISpec(int(r.APIKey), r.response.Version, schema.Response)
	if err != nil {
		return nil, err
	}
	if fields == nil {
		request, err := body.Read(r.request, r.tape, message.Frame)
		if err != nil {
			return nil, err
		}
		spec, fields = r.response, body.Mirror(request, r.request.Body, r.response.Body)
	}
	return body.Append(nil, s.codec.Catalog, spec, fields, message.Frame, message.Header{CorrelationID: r.CorrelationID})
}

// handle returns the body of the response, or nil for the mirror.
func (s *Server) handle(ctx context.Context, r *Request) (map[string]any, error) {
	if r.APIKey != apiVersions && s.opts.Handler == nil {
		return nil, nil
	}
	if r.Version == r.request.Version { // else the body cannot be read
		t := r.tape
		newest, err := s.newest.APISpec(int(r.APIKey), r.Version, schema.Request)
		if err != nil {
			return nil, err
		}
		if newest.Edition.First != r.request.Edition.First {
			t = &tape.Tape{}
			newest.Read(t, r.Frame, message.Frame, body.Opaque{})
		}
		r.Body = t.Body()
	}
	if r.APIKey == apiVersions {
		if r.Body.Exists() {
			r.Refusals = refusal.Of(s.codec.Catalog, r.Body.Tape(), refusal.Options{})
		}
		return s.offer.apiVersions(r, s.opts.Handler), nil
	}
	return s.opts.Handler.Respond(ctx, r)
}
