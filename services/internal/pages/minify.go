package pages

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// unsent is what browsers do without, by the type of file: indentation, and in scripts the comments
// that have a line to themselves, or end one and hold nothing that could close a string, a pattern or a comment.
// Line numbers in scripts stay those of the source. No script is parsed, so none may have a string of several lines.
var unsent = map[string]*regexp.Regexp{
	".js":   regexp.MustCompile("(?m)^ *//.*|^ +| // [^\"'`*/\n]*$"),
	".css":  regexp.MustCompile(`(?ms) */\*.*?\*/|^ +`),
	".html": regexp.MustCompile(`(?m)^ +`),
}

// library reports whether a file is somebody else's, taken as it is.
func library(name string) bool { return strings.Contains(name, "/") }

// minified are files whose ReadFile gives what is sent of them.
type minified struct{ fs.FS }

func (m minified) ReadFile(name string) ([]byte, error) {
	raw, err := fs.ReadFile(m.FS, name)
	if re := unsent[path.Ext(name)]; re != nil && !library(name) {
		raw = re.ReplaceAll(raw, nil)
	}
	if path.Ext(name) == ".js" && !library(name) {
		raw = tighten(raw)
	}
	return raw, err
}

// tighten drops the spaces beside punctuation, outside of strings. From anything that could begin
// a template, a pattern or a comment on, a line stays as it is.
func tighten(script []byte) (out []byte) {
	punctuation := func(i int) bool { return i >= 0 && i < len(script) && strings.IndexByte(",;:?=&|(){}", script[i]) >= 0 }
	var quoted, escaped, verbatim bool
	for i, c := range script {
		switch {
		case c == '\n':
			quoted, verbatim = false, false
		case verbatim || escaped:
			escaped = false
		case quoted:
			quoted, escaped = c != '"', c == '\\'
		case c == ' ' && (punctuation(i-1) || punctuation(i+1)):
			continue
		default:
			quoted, verbatim = c == '"', c == '`' || c == '\'' || c == '/'
		}
		out = append(out, c)
	}
	return out
}
