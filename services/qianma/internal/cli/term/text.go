package term

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"unicode"
	"unicode/utf8"
)

// paintPrefix begins the escape sequences of Paint. It has a random number that only this process knows, so untrusted
// text cannot imitate those sequences. Filter removes the number.
var paintPrefix = fmt.Sprintf("\x1b[%d;", rand.Uint64())

// Filter returns a writer that escapes, as \uXXXX, every control character that a terminal would act on. It passes line
// breaks, tabs and the colours of Paint. The escaping does not change the meaning of JSON.
func Filter(w io.Writer) io.Writer {
	if _, already := w.(filter); already {
		return w
	}
	return filter{w}
}

type filter struct{ raw io.Writer }

func (f filter) Write(p []byte) (int, error) {
	if _, err := f.raw.Write(escapeControls(p)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// unfiltered returns the writer that a Filter wraps, or w itself.
func unfiltered(w io.Writer) io.Writer {
	if f, ok := w.(filter); ok {
		return f.raw
	}
	return w
}

func escapeControls(text []byte) []byte {
	out := make([]byte, 0, len(text))
	for len(text) > 0 {
		if rest, own := bytes.CutPrefix(text, []byte(paintPrefix)); own {
			out, text = append(out, "\x1b["...), rest
			continue
		}
		r, size := utf8.DecodeRune(text) // a character split across two writes passes byte by byte
		if isTerminalControl(r) {
			out = fmt.Appendf(out, `\u%04x`, r)
		} else {
			out = append(out, text[:size]...)
		}
		text = text[size:]
	}
	return out
}

// isTerminalControl reports whether a character moves the cursor, begins a command or reorders a line.
func isTerminalControl(r rune) bool {
	return r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

var breaks = strings.NewReplacer("\r\n", " ", "\n", " ", "\r", " ", "\t", " ")

// Line makes untrusted text safe to print as one line. It keeps the colours that Paint added.
func Line(text string) string {
	parts := strings.Split(breaks.Replace(text), paintPrefix)
	for i, part := range parts {
		parts[i] = string(escapeControls([]byte(part)))
	}
	return strings.Join(parts, paintPrefix)
}
