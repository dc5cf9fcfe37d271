package requestlog

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// line is a line of the log, after its prefix.
type line struct {
	Header struct {
		APIKey        int     `json:"requestApiKey"`
		Version       int16   `json:"requestApiVersion"`
		CorrelationID int32   `json:"correlationId"`
		ClientID      *string `json:"clientId"`
	} `json:"requestHeader"`
	Request  map[string]any `json:"request"`
	Response map[string]any `json:"response"`
}

// Frames returns the requests and responses in a log as consecutive frames. Lines
// without a request are skipped.
func Frames(c *message.Codec, log []byte) ([]byte, error) {
	var out []byte
	for n, text := range bytes.Split(log, []byte("\n")) {
		if l, request, response, isOld, err := oldLine(c, string(bytes.TrimSpace(text))); isOld {
			if err == nil {
				out, err = l.encodeOld(c, out, request, response)
			}
			if err != nil {
				return nil, fmt.Errorf("request log, line %d: %w", n+1, err)
			}
			continue
		}
		start := bytes.IndexByte(text, '{')
		if start < 0 || !bytes.Contains(text, []byte(`"requestHeader"`)) {
			continue
		}
		var l line
		numbers := json.NewDecoder(bytes.NewReader(text[start:]))
		numbers.UseNumber() // offsets exceed the precision of a float
		if err := numbers.Decode(&l); err != nil {
			return nil, fmt.Errorf("request log, line %d: %w", n+1, err)
		}
		for _, part := range []struct {
			kind schema.Type
			body map[string]any
		}{{schema.Request, l.Request}, {schema.Response, l.Response}} {
			if part.body == nil {
				continue
			}
			var err error
			if out, err = l.encode(c, out, part.kind, part.body); err != nil {
				return nil, fmt.Errorf("request log, line %d: %w", n+1, err)
			}
		}
	}
	if len(out) == 0 {
		return nil, errors.New("the request log has no requests")
	}
	return out, nil
}

// encodeOld appends a request and, if there is one, its response.
func (l *line) encodeOld(c *message.Codec, dst []byte, request, response *object) ([]byte, error) {
	for _, part := range []struct {
		kind schema.Type
		body *object
	}{{schema.Request, request}, {schema.Response, response}} {
		if part.body == nil {
			continue
		}
		spec, err := c.APISpec(l.Header.APIKey, l.Header.Version, part.kind)
		if err != nil {
			return nil, err
		}
		if dst, err = l.encode(c, dst, part.kind, part.body.members(spec.Body, 0)); err != nil {
			return nil, err
		}
	}
	return dst, nil
}

func (l *line) encode(c *message.Codec, dst []byte, kind schema.Type, body map[string]any) ([]byte, error) {
	spec, err := c.APISpec(l.Header.APIKey, l.Header.Version, kind)
	if err != nil {
		return nil, err
	}
	restoreRecords(body)
	text, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	return spec.Encode(dst, text, message.Frame, message.Header{CorrelationID: l.Header.CorrelationID, ClientID: l.Header.ClientID})
}

// restoreRecords replaces the sizes of records, which the log has instead of records.
func restoreRecords(value any) {
	switch v := value.(type) {
	case []any:
		for _, e := range v {
			restoreRecords(e)
		}
	case map[string]any:
		for key, e := range v {
			if name, ok := strings.CutSuffix(key, "SizeInBytes"); ok {
				delete(v, key)
				v[name] = nil
			}
			restoreRecords(e)
		}
	}
}
