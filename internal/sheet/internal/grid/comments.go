package grid

import (
	"strings"

	"qianma/internal/sheet/internal/celltext"
)

// comments has a worksheet's cell comments by line. Workbooks store them separately from the rows.
type comments struct {
	byLine map[int][]string
	bytes  int
}

// Size limits for one comment, which is truncated, and for all comments of a worksheet.
const (
	maxCommentBytes  = 1 << 10
	maxCommentsBytes = 8 << 20
)

func (c *comments) add(line int, text string) error {
	text = cutComment(text)
	if c.bytes += 4*CellSize + len(text); c.bytes > maxCommentsBytes {
		return TooMany(maxCommentsBytes>>20, "MiB of comments on a worksheet")
	}
	if c.byLine == nil {
		c.byLine = map[int][]string{}
	}
	c.byLine[line] = append(c.byLine[line], text)
	return nil
}

func cutComment(text string) string {
	return strings.Clone(strings.ToValidUTF8(text[:min(len(text), maxCommentBytes)], ""))
}

// appendRecent appends a comment or a web page's text to texts, dropping the oldest beyond MaxTexts.
func appendRecent(texts []string, text string) []string {
	if text = celltext.Clean(text); text == "" {
		return texts
	}
	if len(texts) == MaxTexts {
		texts = append(texts[:0], texts[1:]...)
	}
	return append(texts, cutComment(text))
}

// comments reads a worksheet's comments. That part also has a copy of each threaded comment, as one text.
func (b *xlsxBook) comments(s *Worksheet) (all comments, err error) {
	part := ""
	err = b.relationships(s.part, func(_, kind, name string) {
		if kind == "comments" {
			part = name
		}
	})
	if err != nil || part == "" {
		return all, err
	}
	var t richText
	err = b.walk(part, func(x *elements, name string) error {
		if name != "comment" {
			return nil
		}
		_, line := parseCellRef(x.attribute("ref"))
		if err := t.read(x); err != nil {
			return err
		}
		return all.add(line, string(t.text))
	})
	return all, err
}

// MaxTexts limits the different comments and texts that are kept for one row.
const MaxTexts = 64
