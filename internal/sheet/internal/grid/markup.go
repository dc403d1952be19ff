package grid

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"qianma/internal/sheet/internal/celltext"
)

// MarkupBook is a table in HTML, which many web systems name .xls, or in the XML of
// Excel 2003. Its tables are read one after the other, under the first header.
type MarkupBook struct {
	In    Input
	Text  Text
	Excel bool // the file is Excel 2003 XML
}

func (b *MarkupBook) Worksheets() ([]*Worksheet, error) {
	if !b.Excel {
		return []*Worksheet{{}}, nil
	}
	names, _, err := b.sheets()
	return []*Worksheet{{Name: cmp.Or(names...)}}, err
}

func (b *MarkupBook) Close() error { return nil }

// tokens calls fn for each text and each tag. Tag names are in lower case, without Excel's namespace prefix.
func (b *MarkupBook) tokens(fn func(z *html.Tokenizer, kind html.TokenType, tag string) error) error {
	f, err := b.In.Open()
	if err != nil {
		return err
	}
	defer f.Close()
	z := html.NewTokenizer(b.Text.Decode(f))
	z.SetMaxBuf(maxElement)
	z.AllowCDATA(b.Excel)
	for err == nil {
		switch kind := z.Next(); kind {
		case html.ErrorToken:
			if err = z.Err(); errors.Is(err, io.EOF) {
				return nil
			}
			if errors.Is(err, html.ErrBufferExceeded) {
				return errElement
			}
			return fmt.Errorf("the table cannot be read: %w", err)
		case html.TextToken:
			err = fn(z, kind, "")
		case html.StartTagToken, html.SelfClosingTagToken, html.EndTagToken:
			if b.Excel || kind == html.SelfClosingTagToken {
				z.NextIsNotRawText()
			}
			name, _ := z.TagName()
			err = fn(z, kind, string(bytes.TrimPrefix(name, []byte("ss:"))))
		}
	}
	return err
}

// sheets returns the worksheet names of an Excel 2003 file, and the indexes, from 1, of the hidden worksheets. The file
// marks a worksheet as hidden only after its rows.
func (b *MarkupBook) sheets() (names []string, hidden indexSet, err error) {
	sheet, lastTag := 0, ""
	err = b.tokens(func(z *html.Tokenizer, kind html.TokenType, tag string) error {
		switch {
		case kind == html.StartTagToken && tag == "worksheet":
			if sheet++; sheet > maxWorksheets {
				return TooMany(maxWorksheets, "worksheets")
			}
			names = append(names, "")
			for key, value, _ := z.TagAttr(); key != nil; key, value, _ = z.TagAttr() {
				if strings.TrimPrefix(string(key), "ss:") == "name" {
					names[sheet-1] = celltext.Clip(string(value))
				}
			}
		case kind == html.TextToken && strings.TrimPrefix(lastTag, "x:") == "visible" && bytes.Contains(z.Text(), []byte("Hidden")):
			hidden.Set(sheet)
		}
		lastTag = tag
		return nil
	})
	return names, hidden, err
}

func (b *MarkupBook) Rows(_ *Worksheet, fn func(*Record) error) (err error) {
	p := page{fn: fn, classes: namedLooks{}, excel: b.Excel}
	if b.Excel {
		if p.names, p.hiddenSheets, err = b.sheets(); err != nil {
			return err
		}
	}
	if err := b.tokens(p.take); err != nil {
		return err
	}
	if err := p.endRow(); err != nil {
		return err
	}
	if p.beginRow(tag{}); len(p.record.Before) == 0 {
		return nil
	}
	return p.endRow()
}

// page assigns the cells of markup to columns. It builds no tree, because web pages leave elements unclosed and nest them
// arbitrarily deep.
type page struct {
	fn             func(*Record) error
	record         Record
	inRow          bool
	hasVisibleCell bool // some cell of the row is not hidden
	column         int
	rowSpans       []spanned // cells that span down from earlier rows, by column

	inCell bool
	cell   tag
	text   []byte

	classes        namedLooks
	inStyle        bool
	style          string // the ID of the open Excel 2003 style element
	hidden, struck scope
	columns        int // the number of columns declared so far
	sheet          int
	hiddenSheets   indexSet
	names          []string // of the worksheets

	excel     bool
	inScript  bool
	inComment bool
	outerText []byte   // unfinished text outside the cells, or of a comment
	before    []string // finished texts of that kind
}

// spanned is a cell of an earlier row that spans further rows.
type spanned struct {
	rows   int
	text   string
	struck bool
}

// scope tracks the outermost open element that hides or strikes through its content.
type scope struct {
	tag    string
	depth  int // open elements with that tag; 0 means no scope
	inCell bool
}

func (s *scope) follow(kind html.TokenType, tag string, begins, inCell bool) {
	switch {
	case s.depth == 0 && begins && kind == html.StartTagToken:
		*s = scope{tag, 1, inCell}
	case s.depth == 0 || tag != s.tag:
	case kind == html.StartTagToken:
		s.depth++
	case kind == html.EndTagToken:
		s.depth--
	}
}

// tag has the parsed attributes of an element.
type tag struct {
	look                    look
	extraColumns, extraRows int // the further columns and rows that the cell spans
	index                   int // the cell's column, from 1; 0 means the next column
	id                      string
}

func (p *page) readTag(z *html.Tokenizer, name string) (t tag) {
	for key, value, _ := z.TagAttr(); key != nil; key, value, _ = z.TagAttr() {
		switch key, value := strings.TrimPrefix(string(key), "ss:"), string(value); key {
		case "colspan":
			t.extraColumns = WholeNumber(value) - 1
		case "span":
			if t.extraColumns = WholeNumber(value); name == "col" {
				t.extraColumns--
			}
		case "mergeacross":
			t.extraColumns = WholeNumber(value)
		case "rowspan":
			t.extraRows = WholeNumber(value) - 1
		case "mergedown":
			t.extraRows = WholeNumber(value)
		case "index":
			t.index = WholeNumber(value)
		case "id":
			t.id = value
		case "hidden":
			t.look |= lookIf(value != "0", lookHidden)
		case "strikethrough":
			t.look |= lookIf(value != "0", lookStruck)
		case "height":
			t.look |= lookIf(isZero(value), lookFlat)
		case "style":
			t.look |= declaredLook(value)
		case "class", "styleid", "parent":
			for class := range strings.FieldsSeq(value) {
				t.look |= p.classes.of(class)
			}
		}
	}
	t.extraColumns, t.extraRows = max(t.extraColumns, 0), max(t.extraRows, 0)
	return t
}

func (p *page) take(z *html.Tokenizer, kind html.TokenType, name string) (err error) {
	if kind == html.TextToken {
		return p.handleText(z.Text())
	}
	var t tag
	begins := kind != html.EndTagToken
	if begins {
		t = p.readTag(z, name)
	}
	if !p.inCell && !slices.Contains([]string{"span", "b", "i", "u", "font", "strong", "em", "a"}, name) {
		p.before, p.outerText = appendRecent(p.before, string(p.outerText)), p.outerText[:0]
	}
	switch name {
	case "comment":
		if p.inComment = kind == html.StartTagToken && p.inCell; kind == html.EndTagToken {
			p.record.Comments, p.outerText = appendRecent(p.record.Comments, string(p.outerText)), p.outerText[:0]
		}
	case "script", "title", "select", "button":
		p.inScript = kind == html.StartTagToken && !p.inCell || kind == html.StartTagToken && name == "script"
	case "tr", "row":
		if err = p.endRow(); kind == html.StartTagToken {
			p.beginRow(t)
		}
	case "td", "th", "cell":
		if err = p.endCell(); begins && err == nil {
			p.inScript = false
			p.inCell, p.cell, p.text = true, t, p.text[:0]
		}
		if kind == html.SelfClosingTagToken && err == nil {
			err = p.endCell()
		}
	case "col", "column":
		if begins {
			from := max(p.columns, t.index-1)
			if p.columns = from + t.extraColumns + 1; t.look&lookHidden != 0 {
				p.record.hiddenColumns.span(from, p.columns)
			}
		}
	case "worksheet":
		if err = p.endRow(); begins {
			p.sheet, p.record.Line = p.sheet+1, 0
		}
	case "style":
		if p.inStyle, p.style = kind == html.StartTagToken, t.id; t.id != "" {
			err = p.classes.set(t.id, t.look)
		}
	case "input", "img", "hr", "meta", "link": // these contain no table content
	case "br":
		err = p.handleText([]byte(" "))
	default:
		err = p.handleOtherTag(kind, name, t.look)
	}
	return err
}

// handleOtherTag tracks the formatting of elements around rows and within cells.
func (p *page) handleOtherTag(kind html.TokenType, name string, l look) error {
	switch name {
	case "table", "thead", "tbody", "tfoot":
		for _, s := range []*scope{&p.hidden, &p.struck} {
			if s.tag == "thead" || s.tag == "tbody" || s.tag == "tfoot" { // their end tags are optional
				*s = scope{}
			}
		}
	case "s", "strike", "del":
		l |= lookStruck
	case "font":
		if p.inStyle && l != 0 {
			return p.classes.set(p.style, l)
		}
	}
	p.hidden.follow(kind, name, l&lookHidden != 0, p.inCell && name != "tbody" && name != "tfoot")
	p.struck.follow(kind, name, l&lookStruck != 0, p.inCell && name != "tbody" && name != "tfoot")
	if name == "p" || name == "div" {
		return p.handleText([]byte(" "))
	}
	return nil
}

func (p *page) handleText(text []byte) (err error) {
	switch {
	case p.inStyle:
		return p.classes.readCSS(string(text))
	case p.inScript, p.excel && !p.inCell:
		return nil
	case p.inComment || !p.inCell:
		p.outerText = append(p.outerText, text[:min(len(text), max(maxCommentBytes-len(p.outerText), 0))]...)
		return nil
	case p.struck.depth > 0 && len(bytes.TrimSpace(text)) > 0:
		p.cell.look |= lookStruck
	}
	p.text, err = appendText(p.text, text)
	return err
}

func (p *page) beginRow(t tag) {
	l := t.look&lookStruck | lookIf(t.look&(lookHidden|lookFlat) != 0 || p.hidden.depth > 0, lookHidden)
	p.record.begin(p.record.Line+1, l|lookIf(p.hiddenSheets.Has(p.sheet), lookHiddenSheet))
	p.inRow, p.hasVisibleCell, p.column = true, false, 0
	p.record.Before, p.before, p.outerText = appendRecent(p.before, string(p.outerText)), nil, p.outerText[:0]
	if len(p.names) > 1 && p.sheet > 0 && p.sheet <= len(p.names) {
		p.record.Sheet = p.names[p.sheet-1]
	}
}

func (p *page) endCell() error {
	if !p.inCell {
		return nil
	}
	p.inCell, p.inComment = false, false
	for _, s := range []*scope{&p.hidden, &p.struck} {
		if s.inCell {
			*s = scope{}
		}
	}
	if !p.inRow {
		return nil
	}
	at := max(p.column, p.cell.index-1)
	for at < len(p.rowSpans) && p.rowSpans[at].rows > 0 {
		at++
	}
	p.column = at + p.cell.extraColumns + 1
	text, struck := strings.Join(strings.Fields(string(p.text)), " "), (p.cell.look|p.record.look)&lookStruck != 0
	if p.cell.look&lookHidden != 0 {
		p.record.hiddenColumns.span(at, p.column)
	} else {
		p.hasVisibleCell = true
	}
	if p.cell.extraRows == 0 {
		return p.record.put(at, text, struck)
	}
	if at >= MaxColumns {
		return tooWide(p.record.Line)
	}
	for i := at; i < min(p.column, MaxColumns); i++ {
		for len(p.rowSpans) <= i {
			p.rowSpans = append(p.rowSpans, spanned{})
		}
		p.rowSpans[i] = spanned{rows: p.cell.extraRows + 1}
	}
	p.rowSpans[at].text, p.rowSpans[at].struck = text, struck
	return p.record.put(at, text, struck)
}

// endRow fills in the cells that span down from earlier rows, and yields the row.
func (p *page) endRow() error {
	if err := p.endCell(); err != nil || !p.inRow {
		return err
	}
	p.inRow = false
	r, width := &p.record, 0
	r.look |= lookIf(!p.hasVisibleCell && p.column > 0, lookHidden)
	for len(r.Cells) < len(p.rowSpans) { // so that the meter counts this work
		r.Cells = append(r.Cells, "")
	}
	for i := range p.rowSpans {
		above := &p.rowSpans[i]
		if above.rows > 0 && r.Cells[i] == "" {
			if err := r.put(i, above.text, above.struck); err != nil {
				return err
			}
		}
		if above.rows--; above.rows > 0 {
			width = i + 1
		} else {
			*above = spanned{}
		}
	}
	p.rowSpans = p.rowSpans[:width]
	return p.fn(r)
}
