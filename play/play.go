package play

import (
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/web/session"
)

// Engine responds to calls in JSON. It is not safe for concurrent use.
type Engine struct{ engine *session.Engine }

// New returns an engine for the messages of a catalog.
func New(c *catalog.Catalog) *Engine { return &Engine{session.New(c)} }

// Call calls a method, such as decode, with a request in JSON, and returns the result.
func (e *Engine) Call(name string, request []byte) []byte { return e.engine.Call(name, request) }
