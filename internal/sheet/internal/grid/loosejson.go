package grid

import (
	"bufio"
	"bytes"
	"io"
	"strings"

	"qianma/internal/sheet/internal/celltext"
)

// looseJSON hands out a text as strict JSON where people and programs write a little
// more than that: a comma behind the last element, remarks, NaN for a number that there
// is not, and the fence of a text that was copied out of a document. Line ends stay
// where they are.
type looseJSON struct {
	in    *bufio.Reader
	out   []byte // to be read
	held  []byte // a comma and the blanks behind it, until something follows
	fresh bool   // nothing but blanks stands before this on its line
	err   error

	Remarks bool // some were left out
}

func NewLooseJSON(in io.Reader) *looseJSON {
	return &looseJSON{in: bufio.NewReaderSize(in, 1<<16), fresh: true}
}

func (l *looseJSON) Read(p []byte) (int, error) {
	for len(l.out) == 0 && l.err == nil {
		l.out = l.out[:0]
		for len(l.out) < 1<<15 && l.err == nil {
			l.err = l.step()
		}
		if l.err != nil {
			l.out = append(l.out, l.held...)
		}
	}
	if len(l.out) == 0 {
		return 0, l.err
	}
	n := copy(p, l.out)
	l.out = l.out[n:]
	return n, nil
}

// step reads one sign, or a whole string, word or remark.
func (l *looseJSON) step() error {
	b, err := l.in.ReadByte()
	if err != nil {
		return err
	}
	switch {
	case b == ' ' || b == '\t' || b == '\r' || b == '\n':
		l.fresh = l.fresh || b == '\n'
		if len(l.held) > 0 && len(l.held) < 1<<10 {
			l.held = append(l.held, b)
			return nil
		}
		l.out = append(l.out, b)
		return nil
	case b == '/' && l.sees("/"), l.fresh && (b == '#' || b == '`' && l.sees("``")):
		l.Remarks = l.Remarks || b != '`'
		return l.dropLine()
	case b == '/' && l.sees("*"):
		l.Remarks = true
		return l.dropRemark()
	}
	l.fresh = false
	if b == ']' || b == '}' {
		l.held = bytes.TrimPrefix(l.held, []byte(","))
	}
	l.out = append(l.out, l.held...)
	l.held = l.held[:0]
	switch {
	case b == ',':
		l.held = append(l.held, b)
		return nil
	case b == '"':
		return l.text()
	case b == '-' && l.sees("Infinity"), b == 'I' && l.sees("nfinity"), b == 'N' && l.sees("aN"), b == 'u' && l.sees("ndefined"):
		l.out = append(l.out, "null"...)
		return l.dropWord()
	}
	l.out = append(l.out, b)
	return nil
}

func (l *looseJSON) sees(next string) bool {
	p, _ := l.in.Peek(len(next)) // at the end there is less, which is not it
	return string(p) == next
}

// text copies a string. It ends with its line at the latest: there a mark is missing.
func (l *looseJSON) text() error {
	l.out = append(l.out, '"')
	for {
		if _, err := l.in.Peek(1); err != nil {
			return err
		}
		ready, _ := l.in.Peek(l.in.Buffered()) // it is there
		i := 0
		for i < len(ready) && ready[i] != '"' && ready[i] != '\\' && ready[i] != '\n' {
			i++
		}
		if l.out = append(l.out, ready[:i]...); len(l.out) > 2*MaxRowText {
			return ErrLongValue
		}
		if i == len(ready) {
			_, _ = l.in.Discard(i) // it was just seen
			continue
		}
		end := ready[i]
		_, _ = l.in.Discard(i + 1)
		l.out = append(l.out, end)
		switch end {
		case '"':
			return nil
		case '\n':
			l.fresh = true
			return nil
		}
		behind, err := l.in.ReadByte()
		if err != nil {
			return err
		}
		l.out = append(l.out, behind)
	}
}

// dropLine leaves out what stands on the line from here on.
func (l *looseJSON) dropLine() error {
	for {
		b, err := l.in.ReadByte()
		if err != nil {
			return err
		}
		if b == '\n' {
			return l.in.UnreadByte()
		}
	}
}

func (l *looseJSON) dropRemark() error {
	for last := byte(0); ; {
		b, err := l.in.ReadByte()
		if err != nil || last == '*' && b == '/' {
			return err
		}
		if b == '\n' {
			l.out = append(l.out, b)
		}
		if len(l.out) > 2*MaxRowText {
			return ErrLongValue
		}
		last = b
	}
}

func (l *looseJSON) dropWord() error {
	for {
		b, err := l.in.ReadByte()
		if err != nil {
			return err
		}
		if b|0x20 < 'a' || b|0x20 > 'z' {
			return l.in.UnreadByte()
		}
	}
}

// IsJSON reports whether a text begins as JSON does, remarks aside.
func IsJSON(begins string) bool {
	begins = strings.TrimLeftFunc(begins, celltext.Invisible)
	for strings.HasPrefix(begins, "//") || strings.HasPrefix(begins, "/*") || strings.HasPrefix(begins, "```") {
		end := "\n"
		if begins[1] == '*' {
			end = "*/"
		}
		_, behind, _ := strings.Cut(begins, end)
		begins = strings.TrimLeftFunc(behind, celltext.Invisible)
	}
	return strings.HasPrefix(begins, "{") || strings.HasPrefix(begins, "[")
}

const OneALine = "export the rows alone, one object a line"

var ErrLongValue = PastLimit("a row or a value is longer than %d KiB; %s", MaxRowText>>10, OneALine)
