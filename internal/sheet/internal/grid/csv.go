package grid

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
)

// Separated is a text whose cells stand between separators.
//
// Quotation marks are read as spreadsheets write them, but nobody is trusted
// to have closed one: a mark that is not closed where a cell can end is an
// ordinary character, so it never takes the lines behind it along.
type Separated struct {
	In    Input
	Text  Text
	Comma byte
	Skip  int // lines before the table: "sep=;"
}

// maxRecord bounds a record that goes over several lines.
const maxRecord = 64 << 10

func (t *Separated) Each(fn func(*Record) error) error {
	f, err := t.In.Open()
	if err != nil {
		return err
	}
	defer f.Close()
	l := NewLines(t.Text.Decode(f), t.Text.LF)
	l.wide = t.Comma == WideComma
	var rec Record
	used := Meter{Most: t.In.Limits.Rows}
	for width := 0; ; width = max(width, len(rec.Cells)) {
		text, ok, err := l.Next()
		if err != nil || !ok {
			return err
		}
		if l.Number <= t.Skip {
			continue
		}
		if err := t.read(&rec, l, text, width); err != nil {
			return err
		}
		if err := used.record(&rec); err != nil {
			return err
		}
		rec.Cut = l.cut && len(l.back) == 0
		if err := fn(&rec); err != nil {
			return err
		}
	}
}

// read cuts the record that begins with a line into cells.
func (t *Separated) read(r *Record, l *Lines, text string, width int) error {
	r.Line, r.Loose, r.Cells = l.Number, false, r.Cells[:0]
	for size, commas := len(text), -1; ; {
		var open string
		if r.Cells, open = split(r.Cells, text, t.Comma, r.Loose); open == "" {
			return nil
		}
		if commas < 0 {
			commas = strings.Count(text, string(t.Comma))
		}
		var err error
		if text, r.Loose, err = t.longer(l, open, width, width > 1 && commas >= width-1, maxRecord-size); err != nil {
			return err
		}
		size, commas = size+len(text)-len(open), commas+strings.Count(text[len(open):], string(t.Comma))
	}
}

// longer is the text of a record from a cell on that is not closed in first, with some
// more bytes at most. Where the lines behind it are rows by themselves, or the mark is
// never closed, the mark means nothing (loose), and the text is what it was. whole says
// that the record has separators enough already.
func (t *Separated) longer(l *Lines, first string, width int, whole bool, room int) (text string, loose bool, err error) {
	comma := string(t.Comma)
	var held []string
	for len(held) < maxLines && room > 0 {
		more, ok, err := l.Next()
		if err != nil {
			return "", false, err
		}
		if !ok {
			break
		}
		held = append(held, more)
		inside, closed, ends := closing(more, t.Comma)
		if whole && strings.Count(more, comma) >= width-1 || width <= 1 && strings.Contains(inside, comma) || closed && !ends {
			break
		}
		if room -= 1 + len(more); closed {
			return first + "\n" + strings.Join(held, "\n"), false, nil
		}
	}
	l.unread(held)
	return first, true, nil
}

// closing finds the mark that closes a cell going on in line; ends is false
// where more of the cell seems to stand behind it.
func closing(line string, comma byte) (inside string, closed, ends bool) {
	for i := 0; i < len(line); i++ {
		if line[i] != '"' {
			continue
		}
		if i+1 < len(line) && line[i+1] == '"' {
			i++
			continue
		}
		behind := strings.TrimLeft(line[i+1:], " ")
		return line[:i], true, behind == "" || behind[0] == comma
	}
	return line, false, false
}

// split cuts a line into cells. open is the rest from a quoted cell on that does not
// end; with loose, that mark and all behind it are ordinary characters.
func split(cells []string, s string, comma byte, loose bool) (_ []string, open string) {
	for marks := true; ; {
		if quoted := strings.TrimLeft(s, " "); marks && quoted != "" && quoted[0] == '"' {
			inside, closed, ends := closing(quoted[1:], comma)
			switch {
			case closed && ends:
				cells = append(cells, strings.ReplaceAll(inside, `""`, `"`))
				s = strings.TrimLeft(quoted[len(inside)+2:], " ")
				if s == "" {
					return cells, ""
				}
				s = s[1:]
				continue
			case !closed && !loose:
				return cells, s
			case !closed:
				marks = false
			}
		}
		i := strings.IndexByte(s, comma)
		if i < 0 {
			return append(cells, s), ""
		}
		cells = append(cells, s[:i])
		s = s[i+1:]
	}
}

// Lines hands out the lines of a text with their numbers, and takes some back.
type Lines struct {
	in     *bufio.Reader
	end    byte
	Number int      // of the line handed out last, from 1
	cut    bool     // that line is the last, and has no line end
	back   []string // lines taken back, to be handed out again
	wide   bool     // a WideComma stands for each Chinese one
}

// WideComma is a separator that stands for the Chinese comma, which has three bytes: it
// is what a Chinese keyboard types.
const WideComma = 0x1f

func NewLines(in *bufio.Reader, lf bool) *Lines {
	if lf {
		return &Lines{in: in, end: '\n'}
	}
	return &Lines{in: in, end: '\r'}
}

func (l *Lines) Next() (line string, ok bool, err error) {
	if len(l.back) > 0 {
		line, l.back = l.back[0], l.back[1:]
		l.Number++
		return line, true, nil
	}
	raw, err := l.in.ReadSlice(l.end)
	switch {
	case errors.Is(err, bufio.ErrBufferFull):
		return "", false, PastLimit("line %d is longer than %d bytes, so this is not a table; %s", l.Number+1, l.in.Size(), saveAs)
	case err != nil && !errors.Is(err, io.EOF):
		return "", false, err
	case len(raw) == 0:
		return "", false, nil
	}
	l.Number++
	l.cut = raw[len(raw)-1] != l.end
	if l.wide {
		raw = bytes.ReplaceAll(raw, []byte("，"), []byte{WideComma})
	}
	return string(bytes.TrimRight(raw, "\r\n\x1a\x00")), true, nil // \x1a ends a file of DOS, and zeros one whose disk was lost
}

// unread takes back the lines handed out last.
func (l *Lines) unread(held []string) {
	l.back = append(held, l.back...)
	l.Number -= len(held)
}
