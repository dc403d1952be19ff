package grid

import (
	"bytes"
	"errors"
	"io"
	"path"
	"strconv"
	"strings"

	"qianma/internal/sheet/lazyregexp"
)

// xlsxBook is a workbook of Excel 2007 and later. Its worksheets are read as streams, and its shared strings are loaded
// lazily, up to the highest index that a cell has used.
type xlsxBook struct {
	parts
	styles
	sheets []*Worksheet

	sharedPart string
	shared     *sharedStrings
	unread     *elements // the rest of sharedPart
}

func (in Input) XLSX() (Book, error) {
	p, err := in.parts()
	if err != nil {
		return nil, err
	}
	b := &xlsxBook{parts: p, shared: newSharedStrings(in.Limits)}
	if err := b.readWorkbook(); err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}

func (b *xlsxBook) Close() error { return errors.Join(b.shared.Close(), b.parts.Close()) }

// readWorkbook locates the parts, whose names differ between programs, and reads the styles.
func (b *xlsxBook) readWorkbook() error {
	main, err := b.main()
	if err != nil {
		return err
	}
	byID := map[string]*Worksheet{}
	err = b.walk(main, func(x *elements, name string) (err error) {
		switch id := x.attribute("id"); {
		case x.depth == 1 && name != "workbook":
			return errNoWorksheet
		case x.depth == 2 && name == "workbookPr":
			b.from1904 = x.isTrue("date1904")
		case x.depth == 3 && name == "sheet" && len(id) < 256:
			state := x.attribute("state")
			if b.sheets, err = addWorksheet(b.sheets, Worksheet{Name: x.attribute("name"), Hidden: state != "" && state != "visible"}); err == nil {
				byID[id] = b.sheets[len(b.sheets)-1]
			}
		case x.depth == 3 && name == "sheet":
			return damaged(errors.New("a worksheet has no valid id"))
		}
		return err
	})
	if err != nil {
		return err
	}
	dir, _ := path.Split(main)
	stylesPart := dir + "styles.xml"
	b.sharedPart = dir + "sharedstrings.xml"
	err = b.relationships(main, func(id, kind, part string) {
		switch {
		case byID[id] != nil:
			byID[id].part = part
		case kind == "styles":
			stylesPart = part
		case kind == "sharedStrings":
			b.sharedPart = part
		}
	})
	if err != nil {
		return err
	}
	return b.readStyles(stylesPart)
}

func (b *xlsxBook) readStyles(part string) error {
	list := ""
	return b.walk(part, func(x *elements, name string) error {
		switch {
		case x.depth == 2:
			list = name
		case list == "numFmts" && name == "numFmt":
			b.addFormat(x.number("numFmtId"), x.attribute("formatCode"))
		case list == "fonts" && name == "font":
			b.fonts = append(b.fonts, false)
		case list == "fonts" && name == "strike" && len(b.fonts) > 0:
			b.fonts[len(b.fonts)-1] = x.isOn()
		case list == "cellXfs" && name == "xf":
			b.cells = append(b.cells, [2]int32{int32(x.number("numFmtId")), int32(x.number("fontId"))})
		}
		return b.check()
	})
}

// isOn reads a boolean element, which is true unless its val attribute says otherwise.
func (x *elements) isOn() bool { return x.attribute("val") == "" || x.isTrue("val") }

// Worksheets decompresses each worksheet and the shared strings to the end, where a part's checksum and merged cells are.
func (b *xlsxBook) Worksheets() (out []*Worksheet, err error) {
	seen, merged := map[string]bool{}, 0
	for _, s := range b.sheets {
		if s.Hidden && s.part == "" { // a macro module
			continue
		}
		if seen[s.part] {
			return nil, damaged(errors.New("two worksheets lie in one place"))
		}
		seen[s.part] = true
		f, err := b.open(s.part)
		if err != nil {
			return nil, err
		}
		s.merged, err = findMergedAreas(f, maxAreas-merged)
		if err = errors.Join(err, f.Close()); err != nil {
			return nil, damaged(err)
		}
		out, merged = append(out, s), merged+len(s.merged)
	}
	if !b.has(b.sharedPart) {
		return out, nil
	}
	f, err := b.open(b.sharedPart)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	_, err = io.Copy(io.Discard, f)
	return out, damaged(err)
}

func (b *xlsxBook) sharedString(index string) (text string, struck bool, err error) {
	i, err := strconv.Atoi(index)
	if err != nil || !b.has(b.sharedPart) {
		return "", false, errNoString
	}
	if b.unread == nil {
		f, err := b.open(b.sharedPart) // closed with the archive
		if err != nil {
			return "", false, err
		}
		b.unread = newElements(f)
	}
	var t richText
	for b.shared.count <= i {
		kind, name, err := b.unread.next()
		if err == nil && kind == startTag && name == "si" {
			if err = t.read(b.unread); err == nil {
				err = b.shared.add(t.text, t.struck)
			}
		}
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return "", false, err
		}
	}
	return b.shared.get(i)
}

// richText is a text in runs, each of which may have a font of its own.
type richText struct {
	text   []byte
	struck bool // some run is struck through
}

// read reads the text of the element just opened, up to its end tag.
func (t *richText) read(x *elements) error {
	t.text, t.struck = t.text[:0], false
	inText, phonetic, struck := false, false, false
	for depth := x.depth; x.depth >= depth; {
		kind, name, err := x.next()
		switch {
		case err != nil:
			return err
		case name == "rPh": // a phonetic guide
			phonetic = kind == startTag
		case name == "t":
			inText = kind == startTag && !phonetic
		case name == "r":
			struck = false
		case name == "strike" && kind == startTag:
			struck = x.isOn()
		case kind == chars && inText:
			if t.text, err = appendText(t.text, x.chars); err != nil {
				return err
			}
			t.struck = t.struck || struck && len(bytes.TrimSpace(x.chars)) > 0
		}
	}
	t.text = unescapeText(t.text)
	return nil
}

var errCell = PastLimit("a cell holds more than %d KiB of text; shorten or delete it", MaxRowText>>10)

// appendText adds a piece to the text of a cell.
func appendText(text, piece []byte) ([]byte, error) {
	if len(text)+len(piece) > MaxRowText {
		return text, errCell
	}
	return append(text, piece...), nil
}

var escaped = lazyregexp.New(`_x[0-9A-Fa-f]{4}_`)

// unescapeText decodes escapes such as _x000D_, for characters that XML cannot hold.
func unescapeText(text []byte) []byte {
	if !bytes.Contains(text, []byte("_x")) {
		return text
	}
	return escaped.ReplaceAllFunc(text, func(e []byte) []byte {
		r, _ := strconv.ParseUint(string(e[2:6]), 16, 16) // cannot fail: the pattern matched four hex digits
		return []byte(string(rune(r)))
	})
}

func (b *xlsxBook) Rows(s *Worksheet, fn func(*Record) error) error {
	comments, err := b.comments(s)
	if err != nil {
		return err
	}
	boxes, err := b.boxes(s)
	if err != nil {
		return err
	}
	f, err := b.open(s.part)
	if err != nil {
		return err
	}
	defer f.Close()
	x, merged := newElements(f), areas{all: s.merged}
	var r Record
	var c xlsxCell
	for {
		kind, name, err := x.next()
		switch {
		case errors.Is(err, io.EOF), kind == endTag && name == "sheetData":
			return r.emitRemainingTexts(&comments, boxes, fn)
		case err != nil:
		case kind == startTag && name == "col" && (x.isTrue("hidden") || isZero(x.attribute("width"))):
			r.hiddenColumns.span(x.number("min")-1, x.number("max"))
		case kind == startTag && name == "row":
			line := x.number("r")
			if line < 1 {
				line = r.Line + 1
			}
			if r.begin(line, 0); x.isTrue("hidden") || isZero(x.attribute("ht")) {
				r.look = lookHidden
			}
			c.column = -1
		case kind == startTag && name == "c":
			if err = c.read(x); err == nil {
				err = b.put(&r, &c)
			}
		case kind == endTag && name == "row":
			merged.mark(&r)
			r.Comments, r.Boxes, boxes = comments.take(r.Line), boxes, nil
			err = fn(&r)
		}
		if err != nil {
			return err
		}
	}
}

// xlsxCell is a parsed cell element.
type xlsxCell struct {
	column int // from 0
	kind   string
	style  int
	value  []byte
	inline richText
	// lacksResult is set if the cell has a formula and no result has been read yet. Some programs omit the result.
	lacksResult bool
}

// read parses the cell just opened. A cell without a reference is in the next column.
func (c *xlsxCell) read(x *elements) error {
	c.column++
	if ref := x.attribute("r"); ref != "" {
		c.column, _ = parseCellRef(ref)
	}
	c.kind, c.style, c.lacksResult = x.attribute("t"), x.number("s"), false
	c.value, c.inline.text = c.value[:0], c.inline.text[:0]
	for depth, inValue := x.depth, false; x.depth >= depth; {
		kind, name, err := x.next()
		switch {
		case err != nil:
		case kind == startTag && name == "is":
			err = c.inline.read(x)
		case kind == startTag && name == "f":
			c.lacksResult = true
		case name == "v", name == "t":
			inValue = kind == startTag
			c.lacksResult = c.lacksResult && c.kind != "str" // an empty text is a result
		case kind == chars && inValue:
			c.value, err = appendText(c.value, x.chars)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// NoResult is the text of a formula cell whose result the workbook does not store.
const NoResult = "="

func (b *xlsxBook) put(r *Record, c *xlsxCell) (err error) {
	if c.column < 0 || c.column < len(r.Cells) && r.Cells[c.column] != "" {
		return damaged(errors.New("a cell has an invalid position"))
	}
	style := b.of(c.style)
	cell, struck := string(bytes.TrimSpace(c.value)), false
	switch {
	case len(c.inline.text) > 0: // some programs write it as the value too
		cell, struck = string(c.inline.text), c.inline.struck
	case cell == "" && c.lacksResult:
		cell = NoResult
	case cell == "":
	case c.kind == "s":
		if cell, struck, err = b.sharedString(cell); err != nil {
			return err
		}
	case c.kind == "b":
		cell = formatBool(cell != "0" && !strings.EqualFold(cell, "false"))
	case c.kind == "d" && style.format.time:
		cell = showISO(cell, style.format.clock)
	case c.kind == "" || c.kind == "n":
		if v, err := strconv.ParseFloat(cell, 64); err == nil {
			cell = style.format.show(v, b.from1904)
		}
	default:
		cell = string(unescapeText(c.value))
	}
	return r.put(c.column, cell, struck || style.struck)
}
