package web

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Simple is a value that Decode reads without reflection where the JSON is simple:
// objects of such objects, small whole numbers and strings without an escape. It is for
// the few bodies that come by the million. The JSON library reads every other body, and
// words every refusal.
type Simple interface {
	// ReadSimple reads one object. It reports false, and leaves the value as it was,
	// unless the JSON library would accept the object and read the same.
	ReadSimple(object SimpleJSON) bool
}

// SimpleJSON is the JSON text that is left to read.
type SimpleJSON string

// Object reads an object of one or more members with different names. member has to read
// the value of each, and to refuse a name that it does not know.
func (s *SimpleJSON) Object(member func(name string) bool) bool {
	seen := make([]string, 0, 16)
	for more := s.take('{'); more; more = s.take(',') {
		var name string
		if !s.Text(&name) || slices.Contains(seen, name) || !s.take(':') || !member(name) {
			return false
		}
		seen = append(seen, name)
	}
	return len(seen) > 0 && s.take('}')
}

// Text reads a string, or else nothing.
func (s *SimpleJSON) Text(to *string) bool {
	rest := *s
	if !rest.take('"') {
		return false
	}
	for i := 0; i < len(rest) && rest[i] >= ' ' && rest[i] != '\\'; i++ {
		if text := string(rest[:i]); rest[i] == '"' {
			if !utf8.ValidString(text) {
				break
			}
			*to, *s = text, rest[i+1:]
			return true
		}
	}
	return false
}

// Digits reads a number from 1 to 999,999,999, as it is written.
func (s *SimpleJSON) Digits(to *string) bool {
	if s.Ended() || (*s)[0] == '0' {
		return false
	}
	n := len(*s) - len(strings.TrimLeft(string(*s), "0123456789"))
	*to, *s = string((*s)[:n]), (*s)[n:]
	return n >= 1 && n <= 9
}

// Time reads a string that is a time by RFC 3339.
func (s *SimpleJSON) Time(to *Time) bool {
	var text string
	return s.Text(&text) && to.UnmarshalText([]byte(text)) == nil
}

// Ended skips white space, and reports whether nothing follows.
func (s *SimpleJSON) Ended() bool {
	for ; len(*s) > 0; *s = (*s)[1:] {
		if c := (*s)[0]; c != ' ' && c != '\n' && c != '\r' && c != '\t' {
			return false
		}
	}
	return true
}

func (s *SimpleJSON) take(c byte) bool {
	if s.Ended() || (*s)[0] != c {
		return false
	}
	*s = (*s)[1:]
	return true
}
