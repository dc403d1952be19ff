package hl7

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
)

// Limits of HL7. A segment may hold a report as a PDF, and a message a whole plate.
const (
	maxSegmentBytes    = 4 << 20
	MaxMessageBytes    = 8 << 20
	MaxMessageSegments = 10_000
	maxFields          = 40      // later fields of a segment are ignored
	maxFieldBytes      = 1 << 10 // a longer field is truncated, and so matches no known value
)

// delimiters are a message's encoding characters.
type delimiters struct{ field, Component, Repetition, escape, subcomponent string }

var usualDelimiters = &delimiters{"|", "^", "~", `\`, "&"}

const UsualHeader = `MSH|^~\&`

// header matches the start of a message, a batch or a file.
var header = lazyregexp.New(`^(?:MSH|BHS|FHS)(?:\||[[:punct:]]{5})`)

// Detect reports whether the start of a text is HL7. In a log, a timestamp may precede the message.
func Detect(begins string) bool {
	return header.MatchString(begins) || strings.Contains(begins[:min(len(begins), 1<<10)], UsualHeader)
}

// Segment is a line of a message. A nil Segment has no fields.
type Segment struct {
	Fields []string // indexed by HL7 field number; Fields[0] is the segment's name
	Delims *delimiters
	Line   int
}

func (s *Segment) Name() string { return s.Fields[0] }

func (s *Segment) Field(n int) string {
	if s == nil || n >= len(s.Fields) {
		return ""
	}
	return s.Fields[n]
}

// Get returns a component of a field's first repetition, counting from 1. Of several subcomponents, it returns the first.
func (s *Segment) Get(field, component int) string {
	text := s.Field(field)
	if text == "" {
		return ""
	}
	d := s.Delims
	return d.Text(Piece(Piece(Piece(text, d.Repetition, 1), d.Component, component), d.subcomponent, 1))
}

// Piece splits text at the separator, and returns the nth piece, from 1.
func Piece(text, separator string, n int) string {
	for p := range strings.SplitSeq(text, separator) {
		if n--; n == 0 {
			return p
		}
	}
	return ""
}

// Text decodes escape sequences, and leaves unknown sequences unchanged. HL7's null, "", gives an empty string.
func (d *delimiters) Text(s string) string {
	if s == `""` {
		return ""
	}
	if !strings.Contains(s, d.escape) {
		return celltext.Clean(s)
	}
	var b strings.Builder
	for {
		before, rest, _ := strings.Cut(s, d.escape)
		name, after, closed := strings.Cut(rest, d.escape)
		if !closed {
			return celltext.Clean(b.String() + s)
		}
		b.WriteString(before + d.escaped(name))
		s = after
	}
}

func (d *delimiters) escaped(name string) string {
	if i := strings.Index("FSRET", name); len(name) == 1 && i >= 0 {
		return [...]string{d.field, d.Component, d.Repetition, d.escape, d.subcomponent}[i]
	}
	switch {
	case name == "H", name == "N": // highlighting
		return ""
	case strings.HasPrefix(name, "."): // layout, such as a new line
		return " "
	case strings.HasPrefix(name, "X"):
		if raw, err := hex.DecodeString(name[1:]); err == nil {
			return string(raw)
		}
	}
	return d.escape + name + d.escape
}

// Reader reads a text segment by segment, whichever way its lines end.
type Reader struct {
	lines  *bufio.Scanner
	delims *delimiters
	line   int
}

func NewReader(in io.Reader) *Reader {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxSegmentBytes)
	lines.Split(func(p []byte, atEOF bool) (int, []byte, error) {
		switch i := bytes.IndexAny(p, "\r\n"); {
		case i < 0 && atEOF && len(p) > 0:
			return len(p), p, nil
		case i < 0, p[i] == '\r' && i+1 == len(p) && !atEOF:
			return 0, nil, nil
		case bytes.HasPrefix(p[i:], []byte("\r\n")):
			return i + 2, p[:i], nil
		default:
			return i + 1, p[:i], nil
		}
	})
	return &Reader{lines: lines, delims: usualDelimiters}
}

// Next returns the next segment and its size, or nil at the end.
func (r *Reader) Next() (*Segment, int, error) {
	for r.lines.Scan() {
		r.line++
		text := strings.TrimFunc(r.lines.Text(), celltext.Invisible) // also strips MLLP framing
		if at := strings.Index(text, UsualHeader); at > 0 {
			text = text[at:]
		}
		if text != "" {
			return r.parse(text), len(text), nil
		}
	}
	if errors.Is(r.lines.Err(), bufio.ErrTooLong) {
		return nil, 0, fmt.Errorf("the segment on line %d is larger than %d MiB; export the messages without their attachments", r.line+1, maxSegmentBytes>>20)
	}
	return nil, 0, r.lines.Err()
}

func (r *Reader) parse(text string) *Segment {
	if header.MatchString(text) {
		d := *usualDelimiters
		d.field = text[3:4]
		if own := Piece(text, d.field, 2); celltext.IsASCII(own) {
			for i, at := range []*string{&d.Component, &d.Repetition, &d.escape, &d.subcomponent}[:min(len(own), 4)] {
				*at = own[i : i+1]
			}
		}
		r.delims, text = &d, text[:4]+text[3:] // the delimiter itself is the first field
	}
	s := &Segment{Fields: strings.SplitN(text, r.delims.field, maxFields+1), Delims: r.delims, Line: r.line}
	for i, f := range s.Fields {
		if len(f) > maxFieldBytes {
			s.Fields[i] = strings.ToValidUTF8(f[:maxFieldBytes], "") + "…"
		}
	}
	return s
}
