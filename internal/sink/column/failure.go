package column

import (
	"cmp"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value"
)

// Failure is the exception in the headers of a dead letter. It is zero for other records.
type Failure struct {
	Class   string // the class of the cause if that is known, because frameworks wrap all exceptions in the same class
	Message string
}

// FailureOf returns the exception in some headers.
func FailureOf(headers []value.Header) Failure {
	var l model.Letter
	for _, h := range headers {
		l.ReadHeader(h.Name, h.Value)
	}
	if l.Message == "" && l.Deliveries > 0 { // a broker that finishes the letter after a restart has lost the reason
		l.Message = "given up after " + prose.CountOf(int(l.Deliveries), "delivery", "deliveries")
	}
	return Failure{cmp.Or(l.Cause, l.Exception), l.Message}
}

// String returns the class and the message, as Java prints them.
func (f Failure) String() string {
	if f.Class == "" || f.Message == "" {
		return f.Class + f.Message
	}
	return f.Class + ": " + f.Message
}

// reason returns the class, or else the message, because the dead letters of a broker have no class.
func (f Failure) reason() string { return cmp.Or(f.Class, f.Message) }

func (f Failure) shortClass() string { return f.Class[strings.LastIndexByte(f.Class, '.')+1:] }

// wrapping matches what Spring puts before the message of each cause.
var wrapping = lazy.Compile(`^Listener (?:failed|method '[^']*' threw exception); (?:nested exception is [\w.$]+: )?`)

// brief is like String, but without the package of the class and without Spring's prefix of the message.
func (f Failure) brief() string {
	return Failure{f.shortClass(), f.Message[len(wrapping().FindString(f.Message)):]}.String()
}
