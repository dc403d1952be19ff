package scan

import (
	"errors"
	"regexp"
	"strings"
	"unicode/utf8"
)

var errForeign = errors.New("it is neither plain text nor a file of Qianma's stores, so it may hold more than was searched: unpack it or save it as UTF-8 text, and move the original away")

// ownBinary matches the paths of Qianma's files that are not text, and need no unpacking.
var ownBinary = regexp.MustCompile(`/(` + strings.Join([]string{
	`days/[0-9a-f]{16}\.[^/]+`,
	`audit[^/]*/([^/]+/){0,2}(hashes(\.part)?|[0-9]{16}\.[a-z]+)`,
	`looks/[^/]+/[^/]+\.jsonl\.index1`,
	`etcd/member/(wal|snap)/[^/]+`,
	`jetstream/[^/]+/(streams|_js_)/.+`,
}, "|") + `)$`)

// ownProgram matches the paths of Qianma's executables, and of the links to them in a host's folder.
var ownProgram = regexp.MustCompile(`/(programs/[^/]+|qianma|(backbone|codeserver|display|middlestore|nucleic|places|vaccine)d)$`)

// isText reports whether the characters that begin in p[from:to] are text in UTF-8.
// A log may have colours, and zeros after a power cut.
func isText(p []byte, from, to int) bool {
	for at := 0; at < to; {
		r, size := utf8.DecodeRune(p[at:])
		if at >= from && (r == utf8.RuneError && size == 1 || r < ' ' && !strings.ContainsRune("\x00\t\n\v\f\r\x1b", r)) {
			return false
		}
		at += size
	}
	return true
}
