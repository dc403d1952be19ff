package main

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
)

// page is a Markdown document under construction.
type page struct{ bytes.Buffer }

// paragraph adds a block of text after a blank line.
func (p *page) paragraph(format string, args ...any) {
	if p.Len() > 0 {
		p.WriteByte('\n')
	}
	fmt.Fprintf(p, format+"\n", args...)
}

// table starts a table. Add its rows with row.
func (p *page) table(headers ...string) {
	p.paragraph("| %s |\n|%s", strings.Join(headers, " | "), strings.Repeat("---|", len(headers)))
}

func (p *page) row(cells ...string) {
	for _, cell := range cells {
		oneLine := strings.Join(strings.Fields(cell), " ")
		fmt.Fprintf(p, "| %s ", strings.ReplaceAll(oneLine, "|", `\|`))
	}
	p.WriteString("|\n")
}

// codeOrDate matches a code block, inline code, or a date outside both.
var codeOrDate = regexp.MustCompile("(?s)```.*?```|`[^`\n]*`|" + `\b20\d\d-\d\d-\d\d\b(?: \d\d:\d\d(?::\d\d)?)?`)

// markdown returns the finished page. The example dates of messages become inline code, as in the rest of the manual.
func (p *page) markdown() []byte {
	return codeOrDate.ReplaceAllFunc(p.Bytes(), func(match []byte) []byte {
		if match[0] == '`' {
			return match
		}
		return []byte(literal(string(match)))
	})
}

// literal formats text as inline code.
func literal(text string) string { return "`" + text + "`" }

// plain escapes text that was not written as Markdown.
var plain = strings.NewReplacer("<", "&lt;", "*", `\*`).Replace
