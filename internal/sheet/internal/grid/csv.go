package grid

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
)

// Separated is a delimited text file, such as CSV or TSV.
//
// Quotes are parsed as spreadsheets write them, but may be unbalanced. A quote that is not closed at the end of a cell is an
// ordinary character, so it never swallows the following lines.
type Separated struct {
	In    Input
	Text  Text
	Comma byte
	Skip  int // lines before the table: "sep=;"
}

// maxRecord limits the bytes of a record that spans several lines.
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
		rec.Cut = l.cut && len(l.pushedBack) == 0
		if err := fn(&rec); err != nil {
			return err
		}
	}
}

// read splits the record that starts with the line text into cells.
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
		if text, r.Loose, err = t.extendQuoted(l, open, width, width > 1 && commas >= width-1, maxRecord-size); err != nil {
			return err
		}
		size, commas = size+len(text)-len(open), commas+strings.Count(text[len(open):], string(t.Comma))
	}
}

// extendQuoted extends first, which starts with an unclosed quoted cell, by about bytesLeft bytes of further lines at most. If those
// lines look like rows of their own, or the quote is never closed, it returns first unchanged and loose: the quote is then
// an ordinary character. hasAllSeparators says that the record is already as wide as the table.
func (t *Separated) extendQuoted(l *Lines, first string, width int, hasAllSeparators bool, bytesLeft int) (text string, loose bool, err error) {
	comma := string(t.Comma)
	var readAhead []string
	for len(readAhead) < maxLines && bytesLeft > 0 {
		more, ok, err := l.Next()
		if err != nil {
			return "", false, err
		}
		if !ok {
			break
		}
		readAhead = append(readAhead, more)
		inside, closed, ends := findClosingQuote(more, t.Comma)
		if hasAllSeparators && strings.Count(more, comma) >= width-1 || width <= 1 && strings.Contains(inside, comma) || closed && !ends {
			break
		}
		if bytesLeft -= 1 + len(more); closed {
			return first + "\n" + strings.Join(readAhead, "\n"), false, nil
		}
	}
	l.unread(readAhead)
	return first, true, nil
}

// findClosingQuote finds the quote that closes a cell which continues in line. ends is false if more of the cell seems to follow it.
func findClosingQuote(line string, comma byte) (inside string, closed, ends bool) {
	for i := 0; i < len(line); i++ {
		if line[i] != '"' {
			continue
		}
		if i+1 < len(line) && line[i+1] == '"' {
			i++
			continue
		}
		rest := strings.TrimLeft(line[i+1:], " ")
		return line[:i], true, rest == "" || rest[0] == comma
	}
	return line, false, false
}

// split splits a line into cells. If a quoted cell is not closed, open is the rest of the line from that cell. With loose,
// that quote and all later quotes are ordinary characters instead.
func split(cells []string, s string, comma byte, loose bool) (_ []string, open string) {
	for honourQuotes := true; ; {
		if quoted := strings.TrimLeft(s, " "); honourQuotes && quoted != "" && quoted[0] == '"' {
			inside, closed, ends := findClosingQuote(quoted[1:], comma)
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
				honourQuotes = false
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

// Lines reads a text line by line, counts the lines, and lets the caller push lines back.
type Lines struct {
	in         *bufio.Reader
	end        byte
	Number     int      // of the last line returned, from 1
	cut        bool     // that line is the last, and has no line end
	pushedBack []string // lines pushed back, to be returned again
	wide       bool     // replace each full-width comma by WideComma
}

// WideComma is a one-byte substitute for the three-byte full-width comma, which a Chinese keyboard types.
const WideComma = 0x1f

func NewLines(in *bufio.Reader, lf bool) *Lines {
	if lf {
		return &Lines{in: in, end: '\n'}
	}
	return &Lines{in: in, end: '\r'}
}

func (l *Lines) Next() (line string, ok bool, err error) {
	if len(l.pushedBack) > 0 {
		line, l.pushedBack = l.pushedBack[0], l.pushedBack[1:]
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
	return string(bytes.TrimRight(raw, "\r\n\x1a\x00")), true, nil // \x1a ends a DOS file; zeros may end a file after a disk failure
}

// unread pushes back the lines that were returned last.
func (l *Lines) unread(lines []string) {
	l.pushedBack = append(lines, l.pushedBack...)
	l.Number -= len(lines)
}
