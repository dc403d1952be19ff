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
	return raw, err
}
