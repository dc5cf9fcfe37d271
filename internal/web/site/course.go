package site

import (
	"encoding/hex"
	"fmt"
	"html/template"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/protocol/facts"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/nested"
	"github.com/kscope/kscope/tape"
	"github.com/kscope/kscope/view"
)

// courseStep is a line of course.txt.
type courseStep struct{ id, title, about string }

func courseSteps() (steps []courseStep, err error) {
	err = readFacts("course.txt", func(l facts.Line) error {
		parts := strings.SplitN(l.Text, ": ", 3)
		if len(parts) != 3 {
			return l.Errorf("expected an address, a title and a description, found %q", l.Text)
		}
		steps = append(steps, courseStep{parts[0], parts[1], parts[2]})
		return nil
	})
	return steps, err
}

// course returns the pages of the course: its contents and one page for each step. Their bytes
// are from the sessions, or are encoded from JSON when a page is rendered.
func (s *Site) course() []*page {
	first := &page{dir: learnDir, nav: learnDir, title: "Learn the Kafka protocol",
		about: "Learn the Kafka protocol in ten steps, with real bytes to change, from the first frame to a working client."}
	first.body = s.templated("learn.html", func(p *page) (any, error) { return s.lesson(p, -1), nil })
	pages := []*page{first}
	for i, step := range s.steps {
		p := &page{dir: learnDir + "/" + step.id, nav: learnDir, title: step.title, about: step.about + ": a step of the course about the Kafka protocol."}
		p.body = s.templated("lesson.html", func(p *page) (any, error) {
			l := s.lesson(p, i)
			var err error
			l.Text, err = markup(func(w io.Writer) error { return s.templates.ExecuteTemplate(w, "learn-"+step.id+".html", l) })
			return l, err
		})
		pages = append(pages, p)
	}
	return pages
}

// lesson is the data of a page of the course. The templates of the steps call its methods.
type lesson struct {
	site *Site
	page *page

	Number         int // from 1; 0 for the contents
	Steps          []link
	Previous, Next *link
	Text           template.HTML
}

func (s *Site) lesson(p *page, current int) *lesson {
	l := &lesson{site: s, page: p, Number: current + 1}
	for i, step := range s.steps {
		l.Steps = append(l.Steps, link{Text: step.title, Href: p.To(learnDir + "/" + step.id), Title: step.about, Current: i == current})
	}
	if current > 0 {
		l.Previous = &l.Steps[current-1]
	}
	if current+1 < len(s.steps) {
		l.Next = &l.Steps[current+1]
	}
	return l
}

// Engine reports whether the site can check exercises.
func (l *lesson) Engine() bool { return l.site.opt.Engine != nil }

// To returns the address of another page.
func (l *lesson) To(address string) string { return l.page.To(address) }

// Hex encodes a message, such as FetchRequest@12, from JSON as a frame, in hex.
func (l *lesson) Hex(name string, correlationID int, json string) (string, error) {
	return l.HexFrom("learner", name, correlationID, json)
}

// HexFrom is like Hex, with a client id.
func (l *lesson) HexFrom(client, name string, correlationID int, json string) (string, error) {
	spec, err := l.spec(name)
	if err != nil {
		return "", err
	}
	data, err := spec.Encode(nil, []byte(json), message.Frame, message.Header{CorrelationID: int32(correlationID), ClientID: &client})
	return hex.EncodeToString(data), err
}

func (l *lesson) spec(name string) (*message.Spec, error) {
	specs, err := l.site.builtin.Resolve(name)
	if err != nil {
		return nil, err
	}
	return specs[0], nil
}

// shown is a message that a step shows.
type shown struct {
	ID, Message string
	Version     int16
	Size        int
	Panes       template.HTML // the byte view
	Play        string        // address that opens it in the playground
}

// Show returns the bytes and fields of a frame in hex, as a message such as
// FetchRequest@12.
func (l *lesson) Show(id, name, frame string) (*shown, error) {
	t, spec, err := l.read(name, frame)
	if err != nil {
		return nil, err
	}
	return l.showDoc(id, spec, &view.Doc{Tape: t, Names: message.NewNames(l.site.builtin.Catalog, t)})
}

// showDoc is like Show for a frame that has been read.
func (l *lesson) showDoc(id string, spec *message.Spec, d *view.Doc) (x *shown, err error) {
	x = &shown{ID: id, Message: spec.Name, Version: spec.Version, Size: len(d.Tape.Data)}
	if l.Engine() {
		x.Play = l.To("play") + "#in=" + hex.EncodeToString(d.Tape.Data) + "&as=" + url.QueryEscape("frame:"+spec.String())
	}
	x.Panes, err = panes(d, id)
	return x, err
}

// read reads a frame as a message. A request without a version has that of its header.
func (l *lesson) read(name, frame string) (*tape.Tape, *message.Spec, error) {
	spec, err := l.spec(name)
	if err != nil {
		return nil, nil, err
	}
	data, err := hex.DecodeString(frame)
	if err != nil {
		return nil, nil, err
	}
	if h, ok := message.Head(data, message.Frame); ok && !strings.Contains(name, "@") {
		if spec, err = l.site.builtin.Spec(spec.Name, h.Version); err != nil {
			return nil, nil, err
		}
	}
	t := &tape.Tape{}
	spec.Read(t, data, message.Frame, nested.New(l.site.builtin, nested.Options{}))
	return t, spec, nil
}

// panes returns the byte view of a document.
func panes(d *view.Doc, anchor string) (template.HTML, error) {
	return markup(func(w io.Writer) error { return view.Panes(w, d, view.Options{Anchor: anchor}) })
}

// exercise asks the reader to change some bytes.
type exercise struct {
	As, Given, Goal string // Given and Goal are frames in hex
	Answer          []piece
	Why             string // explains the answer
	Engine          bool
}

// piece is a part of the answer to an exercise.
type piece struct {
	Hex, Field string
	New        bool // it differs from the given bytes
}

// Exercise returns an exercise: to change one frame to another, both in hex. The reader
// sees why after the answer.
func (l *lesson) Exercise(name, given, goal, why string) (*exercise, error) {
	before, err := l.pieces(name, given)
	if err != nil {
		return nil, err
	}
	after, err := l.pieces(name, goal)
	if err != nil {
		return nil, err
	}
	for i := range after {
		after[i].New = !slices.ContainsFunc(before, func(p piece) bool { return p.Field == after[i].Field && p.Hex == after[i].Hex })
	}
	return &exercise{As: "frame:" + name, Given: spaced(given), Goal: goal, Answer: after, Why: why, Engine: l.Engine()}, nil
}

// pieces splits a frame into its fields.
func (l *lesson) pieces(name, frame string) (all []piece, err error) {
	t, spec, err := l.read(name, frame)
	if err != nil {
		return nil, err
	}
	for off := range t.Data {
		path, digits := t.PathAt(off), hex.EncodeToString(t.Data[off:off+1])
		if last := len(all) - 1; last >= 0 && all[last].Field == path {
			all[last].Hex += " " + digits
			continue
		}
		all = append(all, piece{Hex: digits, Field: path})
	}
	if t.Err != nil && t.Err.Offset > 4 {
		return nil, fmt.Errorf("%s: %w", spec, t.Err)
	}
	return all, nil
}

// NoSize replaces the size of a frame with zeros.
func (l *lesson) NoSize(frame string) string { return "00000000" + frame[8:] }

// spaced separates the bytes of a frame in hex.
func spaced(digits string) string {
	var b strings.Builder
	for i := 0; i < len(digits); i += 2 {
		if i > 0 {
			b.WriteByte(' ')
		}
		b.WriteString(digits[i : i+2])
	}
	return b.String()
}

// Source returns a file of the client that the course ends with.
func (l *lesson) Source(name string) (string, error) {
	text, err := embedded.ReadFile("learn/topics/" + name)
	return string(text), err
}
