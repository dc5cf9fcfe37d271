package client

import "github.com/kscope/kscope/frame"

// CutError reports a response that ends early.
//
// Deprecated: Use [frame.CutError].
type CutError = frame.CutError

// SizeError reports a response with an invalid size.
//
// Deprecated: Use [frame.SizeError].
type SizeError = frame.SizeError
