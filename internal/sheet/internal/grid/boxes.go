package grid

import (
	"errors"
	"maps"
	"slices"
)

// maxDrawing limits how many elements of a worksheet's drawing are read.
const maxDrawing = 100_000

// boxes reads the text boxes and labelled shapes that lie over a worksheet.
func (b *xlsxBook) boxes(s *Worksheet) (texts []string, err error) {
	part := ""
	err = b.relationships(s.part, func(_, kind, name string) {
		if kind == "drawing" {
			part = name
		}
	})
	if err != nil || part == "" {
		return nil, err
	}
	var t richText
	seen := 0
	err = b.walk(part, func(x *elements, name string) error {
		if seen++; seen > maxDrawing {
			return errEnough
		}
		if name != "txBody" {
			return nil
		}
		err := t.read(x)
		texts = appendRecent(texts, string(t.text))
		return err
	})
	if errors.Is(err, errEnough) {
		return appendRecent(texts, "further shapes"), nil
	}
	return texts, err
}

// take removes and returns the comments of a line.
func (c *comments) take(line int) []string {
	texts := c.byLine[line]
	delete(c.byLine, line)
	return texts
}

// rest returns the comments that take has not removed.
func (c *comments) rest() (texts []string) {
	for _, line := range slices.Sorted(maps.Keys(c.byLine)) {
		for _, text := range c.byLine[line] {
			texts = appendRecent(texts, text)
		}
	}
	return texts
}

// errEnough ends a walk early.
var errEnough = errors.New("enough was read")
