package table

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/text/encoding"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/hl7"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// Opener detects a file's format, and returns a reader for its rows.
type Opener struct {
	Meaning  *mapping.Meaning
	Judge    record.Encoder
	Summary  *record.Summary
	Hidden   reject.Hidden
	Columns  map[string]string // of the Options
	Encoding encoding.Encoding // that the sender has named, or nil
	Layout   *mapping.Layout   // of a table, once it is found

	MaxLines int                                                // of a table; 0: all are read
	OpenHL7  func(grid.Input, grid.Text) (record.Source, error) // reads a file that turns out to be HL7
}

func (o *Opener) Open(in grid.Input) (record.Source, error) {
	head, err := in.Head(512)
	if err != nil {
		return nil, err
	}
	if err := grid.CheckSupported(head); err != nil {
		return nil, err
	}
	switch {
	case len(head) == 0:
		return nil, mapping.ErrEmpty
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		entry, content, err := in.Look(func(name string) {
			o.Summary.NoteOpened("archive_left", "%q in the archive was left out", celltext.Clip(name))
		})
		switch {
		case err != nil:
			return nil, err
		case content == grid.PacksWorkbook:
			return o.workbook(in, "xlsx", in.XLSX)
		case content == grid.PacksDocument:
			return o.workbook(in, "ods", in.ODS)
		}
		in.Entry = entry
		return o.Open(in)
	case bytes.HasPrefix(head, []byte("\x1f\x8b")) && !in.Packed():
		in.Gzip = true
		return o.Open(in)
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")):
		return o.workbook(in, "xls", in.XLS)
	}
	return o.text(in)
}

// text opens a file that is not binary.
func (o *Opener) text(in grid.Input) (record.Source, error) {
	how, begins, err := grid.SniffText(in, o.Encoding)
	if err != nil {
		return nil, err
	}
	switch {
	case begins == "":
		return nil, mapping.ErrEmpty
	case begins[0] == '{', begins[0] == '[':
		return o.json(in, how, begins)
	case hl7.Detect(begins):
		return o.OpenHL7(in, how)
	case begins[0] == '<':
		return o.markup(in, how, begins)
	}
	return o.separated(in, how, begins)
}

// separated tries each separator, and uses the separator that yields a valid header.
func (o *Opener) separated(in grid.Input, how grid.Text, begins string) (record.Source, error) {
	o.Summary.Format = "CSV"
	separators, skip := ",\t;|"+string(rune(grid.WideComma)), 0
	if first, _, _ := strings.Cut(begins, "\n"); len(first) >= 5 && strings.EqualFold(first[:4], "sep=") {
		separators, skip = first[4:5], 1
	}
	if strings.HasPrefix(begins, "NHS_NUMBER") {
		return nil, grid.WrongContent("a vaccination extract of the NHS")
	}
	var best, sparse *mapping.Layout
	var sparseTable grid.Table
	var bestErr error
	for i := range len(separators) {
		t := &grid.Separated{In: in, Text: how, Comma: separators[i], Skip: skip}
		l, err := mapping.FindLayout(t, o.Meaning)
		switch {
		case l == nil:
			return nil, err
		case err == nil && !l.Sparse:
			return o.table(t, l), nil
		case err == nil && (sparse == nil || len(l.Head) > len(sparse.Head)):
			sparse, sparseTable = l, t
		case err != nil && (best == nil || l.Known > best.Known):
			best, bestErr = l, err
		}
	}
	if sparse != nil && (best == nil || best.Known < 2) {
		return o.table(sparseTable, sparse), nil
	}
	return nil, bestErr
}

// table returns the reader for a table whose layout is known.
func (o *Opener) table(t grid.Table, l *mapping.Layout) record.Source {
	if o.MaxLines > 0 {
		t = grid.FirstLines{Source: t, Most: o.MaxLines}
	}
	o.Summary.Header, o.Summary.Fields, o.Summary.Ignored = l.Head, o.Meaning.FieldsOf(l), l.Ignored
	if o.Layout, o.Meaning.Shown = l, l; o.Meaning.LacksReason(l) {
		o.Summary.Header, o.Summary.Fields = append(slices.Clip(l.Head), mapping.ReasonColumn), append(o.Summary.Fields, "reason")
	}
	for _, note := range l.Notes {
		o.Summary.NoteOpened("layout", "%s", note)
	}
	if i := slices.Index(o.Summary.Fields, schema.LeastLevel); i >= 0 {
		o.Summary.NoteOpened("present_colour", "%s may be the colour that people have now, so it counts only where it raises the risk level; if it is the order, add --column %q", l.Column(i), celltext.Clip(l.Head[i])+"=level")
	}
	for _, field := range []string{"until", "last_contact"} {
		if i := slices.Index(o.Summary.Fields, field); i >= 0 && slices.Contains(o.Summary.Fields[i+1:], field) {
			o.Summary.NoteOpened("later_day", "%s and another both mean %s: the later day counts", l.Column(i), field)
		}
	}
	if c := o.Meaning.Kind.At(schema.Adds); c >= 0 && mapping.UploadColumnsAt(l.Keys) >= 0 && o.Judge.Fixed[c] == "" {
		o.Judge.Fixed[c] = "true"
	}
	return &tableRows{table: t, meaning: o.Meaning, layout: l, encoder: o.Judge, summary: o.Summary, asides: hints.Asides{Meaning: o.Meaning, Summary: o.Summary, Zoned: len(l.Zones) > 0},
		hidden: o.Hidden, uploadColumnsAt: mapping.UploadColumnsAt(l.Keys), presetReason: o.Meaning.PresetReason()}
}

func (o *Opener) markup(in grid.Input, how grid.Text, begins string) (record.Source, error) {
	if strings.Contains(begins, "<office:document") {
		return o.workbook(in, "ods", in.FODS)
	}
	lower := strings.ToLower(begins)
	excel := strings.Contains(lower, "<workbook") || strings.Contains(lower, "<ss:workbook")
	if !excel && !strings.Contains(lower, "<table") && !strings.Contains(lower, "<html") {
		return nil, grid.WrongContent("an XML document")
	}
	return o.workbook(in, "HTML", func() (grid.Book, error) { return &grid.MarkupBook{In: in, Text: how, Excel: excel}, nil })
}
