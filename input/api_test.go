package input

import (
	"io"
)

// The types are aliases of internal ones, which apidiff does not look into. These declarations
// stop compiling if they change.
var (
	_ *int                                                                   = &new(Error).Line
	_ *int                                                                   = &new(Error).Col
	_ *int                                                                   = &new(Error).Offset
	_ *string                                                                = &new(Error).Msg
	_ *[]byte                                                                = &new(Result).Data
	_ *Format                                                                = &new(Result).Format
	_ *string                                                                = &new(Result).Note
	_ *int                                                                   = &new(Result).Skip
	_ func() string                                                          = new(Error).Error
	_ func() []Format                                                        = Formats
	_ func(arg string, stdin io.Reader, f Format, max int64) (Result, error) = Load
	_ func(text []byte, f Format) (Result, error)                            = Parse
)
