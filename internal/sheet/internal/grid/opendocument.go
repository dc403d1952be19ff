package grid

import (
	"bytes"
	"errors"
	"hash/maphash"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
)

// odsBook is a LibreOffice spreadsheet: an archive with all worksheets in content.xml (.ods), or that part alone (.fods). It
// is read as one stream, which is rewound only to reach an earlier worksheet.
type odsBook struct {
	content func() (io.ReadCloser, error)
	io.Closer

	file     io.ReadCloser
	x        *elements
	tables   int64 // the number of worksheets that x has reached
	repeated int   // the number of rows produced by repeat counts
	looks    namedLooks
	style    string // the name of the style that x is inside
}

// namedLooks are the styles that hide or strike through, by the hashes of their names.
type namedLooks map[uint64]look

var nameSeed = maphash.MakeSeed()

func (n namedLooks) of(name string) look {
	if len(n) == 0 {
		return 0
	}
	return n[maphash.String(nameSeed, name)]
}

func (n namedLooks) set(name string, l look) error {
	if l != n.of(name) {
		n[maphash.String(nameSeed, name)] = l
	}
	if len(n) > maxStyles {
		return TooMany(maxStyles, "styles")
	}
	return nil
}

func (in Input) FODS() (Book, error) {
	return &odsBook{content: in.Open, Closer: io.NopCloser(nil), looks: namedLooks{}}, nil
}

func (in Input) ODS() (Book, error) {
	p, err := in.parts()
	if err != nil {
		return nil, err
	}
	b := &odsBook{content: func() (io.ReadCloser, error) { return p.open("content.xml") }, Closer: p, looks: namedLooks{}}
	err = p.walk("meta-inf/manifest.xml", func(_ *elements, name string) error {
		if name == "encryption-data" {
			return errLocked
		}
		return nil
	})
	if err == nil {
		err = p.walk("styles.xml", b.readStyle)
	}
	if err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}

func (b *odsBook) Close() error { return errors.Join(b.rewind(), b.Closer.Close()) }

func (b *odsBook) rewind() (err error) {
	if b.file != nil {
		err = b.file.Close()
	}
	b.file, b.x, b.tables, b.repeated = nil, nil, 0, 0
	return err
}

// readStyle records any hiding or strike-through that an element sets on the current style.
func (b *odsBook) readStyle(x *elements, name string) error {
	l := b.looks.of(b.style)
	switch line := x.attribute("text-line-through-style"); {
	case name == "style":
		b.style, l = x.attribute("name"), b.looks.of(x.attribute("parent-style-name"))
	case x.depth <= 3: // an element outside any style
		b.style = ""
		return nil
	case b.style == "":
	case name == "text-properties" && line == "none":
		l &^= lookStruck
	case name == "text-properties" && line != "":
		l |= lookStruck
	case name == "table-properties" && x.attribute("display") == "false",
		name == "table-row-properties" && isZero(x.attribute("row-height")) && !x.isTrue("use-optimal-row-height"),
		name == "table-column-properties" && isZero(x.attribute("column-width")):
		l |= lookHidden
	}
	return b.looks.set(b.style, l)
}

// worksheetDepth is the depth of a worksheet's element, below document, body and spreadsheet. Deeper tables belong to charts
// and links.
const worksheetDepth = 4

// nextTable advances to the start of the next worksheet. It returns io.EOF after the last.
func (b *odsBook) nextTable() (err error) {
	if b.x == nil {
		if b.file, err = b.content(); err != nil {
			return err
		}
		b.x = newElements(b.file)
	}
	for {
		kind, name, err := b.x.next()
		switch {
		case err != nil:
			return err
		case kind != startTag:
		case name == "table" && b.x.depth <= worksheetDepth:
			b.tables++
			return nil
		case b.tables == 0:
			if err := b.readStyle(b.x, name); err != nil {
				return err
			}
		}
	}
}

func (b *odsBook) Worksheets() (all []*Worksheet, err error) {
	for err == nil {
		if err = b.nextTable(); err == nil {
			all, err = addWorksheet(all, Worksheet{Name: b.x.attribute("name"), at: b.tables, Hidden: b.lookOf("style-name")&lookHidden != 0})
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return all, err
}

// lookOf returns the formatting of the element just opened. attribute is the attribute that names its style.
func (b *odsBook) lookOf(attribute string) look {
	l := b.looks.of(b.x.attribute(attribute))
	if v := b.x.attribute("visibility"); v == "collapse" || v == "filter" {
		l |= lookHidden
	}
	return l
}

// times reads a repeat count or a span, which is at least 1.
func (x *elements) times(name string) int { return max(x.number(name), 1) }

// odsRows reads the rows of one worksheet.
type odsRows struct {
	*odsBook
	record Record
	merged areas

	columns       int      // the number of columns declared so far
	struckColumns indexSet // columns whose cells are struck through unless they have their own style
	struckRow     bool     // the same default for the current row
	repeat        int      // the row's repeat count
	column        int
	text          []byte
	stray         []string // comments in empty rows
}

func (b *odsBook) Rows(s *Worksheet, fn func(*Record) error) error {
	if s.at <= b.tables {
		if err := b.rewind(); err != nil {
			return err
		}
	}
	for b.tables < s.at {
		if err := b.nextTable(); err != nil {
			return err
		}
	}
	r, x := odsRows{odsBook: b}, b.x
	for depth := x.depth; x.depth >= depth; {
		kind, name, err := x.next()
		switch {
		case err != nil:
		case kind == startTag && name == "shapes":
			err = r.readShapes()
		case kind == startTag && name == "table-column":
			r.readColumn()
		case kind == startTag && name == "table-row":
			r.record.begin(r.record.Line+1, b.lookOf("style-name")&lookHidden)
			r.column, r.repeat, r.struckRow = 0, x.times("number-rows-repeated"), b.lookOf("default-cell-style-name")&lookStruck != 0
		case kind == startTag && (name == "table-cell" || name == "covered-table-cell"):
			err = r.readCell()
		case kind == endTag && name == "table-row":
			err = r.emit(fn)
		}
		if err != nil {
			return err
		}
	}
	if r.stray == nil && r.record.Boxes == nil {
		return nil
	}
	return fn(&Record{Line: r.record.Line, Boxes: append(r.record.Boxes, r.stray...)})
}

// readShapes takes the text of the boxes that lie over the worksheet.
func (r *odsRows) readShapes() error {
	var text []byte
	for x, depth := r.x, r.x.depth; x.depth >= depth; {
		kind, _, err := x.next()
		switch {
		case err != nil:
			return err
		case kind == chars && len(text) < maxCommentBytes:
			text = append(text, x.chars...)
		case kind == endTag && x.depth == depth:
			r.record.Boxes, text = appendRecent(r.record.Boxes, string(text)), text[:0]
		}
	}
	return nil
}

func (r *odsRows) readColumn() {
	from := r.columns
	r.columns += r.x.times("number-columns-repeated")
	if r.lookOf("style-name")&lookHidden != 0 {
		r.record.hiddenColumns.span(from, r.columns)
	}
	if r.lookOf("default-cell-style-name")&lookStruck != 0 {
		r.struckColumns.span(from, r.columns)
	}
}

// readCell adds the cell just opened to the row, once for each repeat.
func (r *odsRows) readCell() error {
	cell := elements{attrs: r.x.attrs}
	struck, err := r.readText()
	if err != nil {
		return err
	}
	first, value, style := r.column, odsValue(&cell, string(bytes.TrimSpace(r.text))), cell.attribute("style-name")
	if r.column += cell.times("number-columns-repeated"); value == "" {
		return nil
	}
	struck = struck || r.looks.of(style)&lookStruck != 0 || style == "" && r.struckRow
	for i := first; i < r.column; i++ {
		if err := r.record.put(i, value, struck || style == "" && r.struckColumns.Has(i)); err != nil {
			return err
		}
	}
	if rows := cell.times("number-rows-spanned"); rows > 1 {
		r.merged.begin(area{r.record.Line, r.record.Line + rows - 1, first}, &r.record)
	}
	return nil
}

// readText reads a cell's paragraphs into r.text, and its comment into the record. struck reports whether any of the cell's
// text is struck through.
func (r *odsRows) readText() (struck bool, err error) {
	x, inText := r.x, false
	var comment []byte
	inComment, inParagraph := false, false
	defer func() { r.record.Comments = appendRecent(r.record.Comments, string(comment)) }()
	r.text = r.text[:0]
	for depth := x.depth; x.depth >= depth; {
		kind, name, err := x.next()
		switch {
		case err != nil:
		case kind == startTag && x.depth == depth+1:
			inText = name == "p" || name == "h"
			if inComment = !inText; inText { // a shape anchored in the cell counts as a comment too
				r.text, err = appendText(r.text, []byte(" "))
			}
		case inComment && name == "p":
			inParagraph = kind == startTag
			comment, err = appendText(comment, []byte("\n"))
		case inParagraph && kind == chars:
			comment, err = appendText(comment, x.chars)
		case !inText || x.depth <= depth:
		case kind == chars:
			r.text, err = appendText(r.text, x.chars)
		case kind == startTag && name == "span":
			struck = struck || r.lookOf("style-name")&lookStruck != 0
		case kind == startTag && (name == "s" || name == "tab" || name == "line-break"):
			r.text, err = appendText(r.text, []byte(" "))
		}
		if err != nil {
			return false, err
		}
	}
	return struck, nil
}

var shownClock = lazyregexp.New(`\d\s*[:：时時点]`)

// odsValue returns a cell's displayed text, or its stored value for dates and numbers, whose display may be abbreviated.
func odsValue(cell *elements, shown string) string {
	switch cell.attribute("value-type") {
	case "date":
		if shown == "" {
			return cell.attribute("date-value")
		}
		return showISO(cell.attribute("date-value"), shownClock.MatchString(shown))
	case "time":
		d, err := time.ParseDuration(strings.ToLower(strings.TrimPrefix(cell.attribute("time-value"), "PT")))
		if err == nil && d >= 0 && d <= 24*time.Hour {
			return numberFormat{time: true, clock: true}.show(d.Hours()/24, false)
		}
	case "float":
		if v, err := strconv.ParseFloat(cell.attribute("value"), 64); err == nil && !celltext.IsDigits(shown) {
			return numberFormat{}.show(v, false)
		}
	case "boolean":
		return formatBool(cell.isTrue("boolean-value"))
	case "string":
		if shown == "" {
			return cell.attribute("string-value")
		}
	case "":
		if shown == "" && cell.attribute("formula") != "" {
			return NoResult
		}
	}
	return shown
}

// emit yields the row once for each repeat. It skips empty rows, which repeat a million times at the end of a worksheet.
func (r *odsRows) emit(fn func(*Record) error) error {
	row := &r.record
	if len(row.Cells) == 0 {
		for _, text := range row.Comments {
			r.stray = appendRecent(r.stray, text)
		}
		row.Line += max(r.repeat-1, 0)
		return nil
	}
	if r.repeated += r.repeat - 1; r.repeated > maxRepeatedRows {
		return TooMany(maxRepeatedRows, "rows that repeat the one above")
	}
	for cells := slices.Clone(row.Cells); ; row.Line++ {
		r.merged.mark(row)
		if err := fn(row); err != nil {
			return err
		}
		row.Boxes = nil
		if r.repeat--; r.repeat <= 0 {
			row.Cells = row.Cells[:0]
			return nil
		}
		row.Cells = append(row.Cells[:0], cells...)
	}
}
