package sheet

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/schema"
)

// Every header that the manual names means the field beside it, and so does the field's name.
func TestTheManualNamesRealColumns(t *testing.T) {
	for page, least := range map[string]int{"reference/columns.md": 50, "office/lists.md": 30} {
		raw, err := os.ReadFile("../../docs/" + page)
		if err != nil {
			t.Fatal(err)
		}
		var m *mapping.Meaning
		seen := 0
		for line := range strings.Lines(string(raw)) {
			cells := strings.Split(line, "|")
			if len(cells) < 4 {
				m = nil
				continue
			}
			if kind, ok := schema.KindNamed(strings.TrimSpace(cells[1])); ok {
				if m, err = mapping.New(&kind, nil); err != nil {
					t.Fatal(err)
				}
			} else if m != nil {
				seen += checkHeaders(t, m, cells[1], cells[2])
			}
		}
		if seen < least {
			t.Errorf("only %d headers were found in %s: this test looks at the wrong place", seen, page)
		}
	}
}

// checkHeaders holds one row of the manual's tables against a kind, and counts its words.
func checkHeaders(t *testing.T, m *mapping.Meaning, fields, headers string) (seen int) {
	t.Helper()
	columnOf := func(header string) int {
		l, _ := m.Layout([]string{header}) // one column is no table
		return l.Columns[0]
	}
	meant := map[int]bool{}
	for _, f := range regexp.MustCompile("`([a-z_.]+)`").FindAllStringSubmatch(fields, -1) {
		if seen++; columnOf(f[1]) < 0 {
			t.Errorf("%s: %q is no header", m.Kind.Name, f[1])
		}
		meant[columnOf(f[1])] = true
	}
	for word := range strings.SplitSeq(headers, ",") {
		if word = strings.TrimSpace(word); len(meant) == 0 || word == "" || word == "as above" {
			continue
		}
		if seen++; !meant[columnOf(word)] {
			t.Errorf("%s: %q does not mean %s", m.Kind.Name, word, fields)
		}
	}
	return seen
}
