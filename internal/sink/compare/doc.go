// Package compare is the sink that records how clients use each API and in which order, and
// compares two such recordings.
package compare
