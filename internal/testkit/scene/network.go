package scene

import (
	"fmt"

	"github.com/kscope/kscope/internal/testkit/synth"
)

// setNetwork replaces the path of all later packets.
func setNetwork(s *statement) {
	s.recorder.Path = &synth.Path{
		RoundTrip: s.duration("trip", 0), At: s.end("at"), NoAcks: !s.flag("acks", true), Syns: s.number("syns", 0),
		From: s.end("from"), Rate: s.number("rate", 0), Resend: s.number("resend", 0), Drop: s.number("drop", 0),
		Timeout: s.duration("rto", 0), OneWay: s.flag("oneway", false), Halt: s.duration("halt", 0),
	}
}

// end reads an option that names an end of a connection.
func (s *statement) end(option string) int {
	return parsed(&s.words, option, synth.Client, func(text string) (int, error) {
		if text != "client" && text != "broker" {
			return 0, fmt.Errorf("expected client or broker, found %s", text)
		}
		return choose(text == "client", synth.Client, synth.Broker), nil
	})
}

func block(s *statement) { s.current().Block(s.side(), s.duration("for", 0)) }
