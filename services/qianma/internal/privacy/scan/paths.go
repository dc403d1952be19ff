package scan

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
)

// linesInName returns the input lines of the targets that occur in the name of a file or folder.
func (t *targets) linesInName(name string) (lines []int) {
	note := func(line, _, _ int) { lines = append(lines, line) }
	t.find([]byte(name), note)
	if t.numbers != nil {
		t.numbers.find(bytes.Map(normalizeRune, []byte(name)), note)
	}
	return lines
}

var residentNumber = regexp.MustCompile(`[1-9]\d{5}(19|20)\d\d[01]\d[0-3]\d{4}[\dXx]`)

// redact masks the targets, and every resident's number, in the paths that text contains.
func (t *targets) redact(text string) string {
	names := strings.Split(text, "/")
	for i, name := range names {
		if lines := t.linesInName(name); len(lines) > 0 {
			names[i] = fmt.Sprintf("[line %d]", lines[0])
		}
	}
	return residentNumber.ReplaceAllString(strings.Join(names, "/"), "[number]")
}
