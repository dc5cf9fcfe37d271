package pcap

import (
	"strconv"
	"strings"
)

// Format is the version of what a Writer adds to pcapng: the meaning of its comments, and how it
// represents connections. Files that do not state one have version 1.
const Format = 1

// The option shb_userappl of a section names the program that wrote it.
const (
	optionApplication = 4
	applicationPrefix = "kscope, format "
)

// Format returns the highest version that the sections so far have stated. It is 0 if there is
// none, as in the files of other programs.
func (r *Reader) Format() int { return r.format }

// addSection reads the options of a section header.
func (r *Reader) addSection(body []byte) {
	const fixed = 16 // byte order, version and length
	r.options(body[min(fixed, len(body)):], func(code uint16, value []byte) {
		if text, ok := strings.CutPrefix(string(value), applicationPrefix); ok && code == optionApplication {
			n, _ := strconv.Atoi(text)
			r.format = max(r.format, n)
		}
	})
}
