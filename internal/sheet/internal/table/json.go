package table

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

const fixOneObjectPerLine = "export the rows alone, one object a line"

var errLongValue = grid.PastLimit("a row or a value is longer than %d KiB; %s", grid.MaxRowText>>10, fixOneObjectPerLine)

// objects reads the rows of a JSON file: one object per line, or a list of objects, either alone or wrapped in an object as
// the batch endpoints accept it.
type objects struct {
	in            grid.Input
	text          grid.Text
	meaning       *mapping.Meaning
	encoder       record.Encoder
	summary       *record.Summary
	byLine        bool // one object per line, so a broken line affects no other row
	topLevelIsRow bool // the first object is a row, so lists within one hold no rows
	hidden        reject.Hidden

	asides     hints.Asides
	envelope   []hints.Aside // the fields read so far beside the current list
	path       []string      // the names of the current list and of its enclosing objects
	pathAsides []hints.Aside // the asides in those names
	own        []hints.Aside // of the current row
	last       []string      // values of the last row
	total      int           // the row count that the file states

	row    jsontext.Decoder
	values []string
	names  mapping.FieldNames // of the current row

	all          []record.OtherCell             // the fields of the current row
	others       []record.OtherCell             // its unread fields
	uploadFields map[string]string              // its fields that an earlier upload added
	name         record.OtherCell               // its person's name
	statuses     map[string]*hints.StatusColumn // by the names of unread fields
}

func (o *Opener) json(in grid.Input, how grid.Text, begins string) (record.Source, error) {
	o.Summary.Format = "JSON"
	if strings.Contains(begins, `"resourceType"`) {
		return nil, grid.WrongContent("a FHIR document")
	}
	byLine := strings.HasPrefix(begins, "{") && isObjectPerLine(begins)
	rows := &objects{in: in, text: how, meaning: o.Meaning, encoder: o.Judge, summary: o.Summary, byLine: byLine, hidden: o.Hidden, uploadFields: map[string]string{},
		asides: hints.Asides{Meaning: o.Meaning, Summary: o.Summary}}
	first, err := jsontext.NewDecoder(strings.NewReader(begins), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)).ReadValue()
	rows.topLevelIsRow = err == nil && first.Kind() == '{' && rows.isRow(first)
	return rows, nil
}

// isRow reports whether an object identifies a person or a tube, and has further fields of a row.
func (o *objects) isRow(raw []byte) bool {
	o.hasRowField(raw)
	fields, identified := 0, false
	for c, v := range o.values {
		if v != "" {
			fields, identified = fields+1, identified || o.encoder.Kind.Identifies(c) && o.encoder.Kind.Columns[c].Field != "phone" && len(v) > 1 && celltext.HasCode(v)
		}
	}
	number := o.encoder.Kind.At(parse.DocumentNumber)
	return identified && fields > 2 || number >= 0 && parse.IsResident(o.values[number])
}

// isObjectPerLine reports whether the first line that is a complete object is a row, rather than a wrapper around a list of rows.
func isObjectPerLine(text string) bool {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "{") && jsontext.Value(line).IsValid() {
			return !strings.Contains(line, "[{") && !strings.Contains(line, "[ {") && !strings.Contains(line, "[]")
		}
	}
	return false
}

func (o *objects) Each(fn func(record.Row) error) error {
	f, err := o.in.Open()
	if err != nil {
		return err
	}
	defer f.Close()
	text := o.text.Decode(f)
	o.envelope, o.last, o.total, o.path, o.asides.Negatives = nil, nil, 0, nil, false
	if o.byLine {
		err = o.eachLine(grid.NewLines(text, o.text.LF), fn)
	} else {
		err = o.eachValue(text, fn)
	}
	if o.total > o.summary.Rows {
		o.summary.Unread = true
		o.summary.Warn("rows_stated", "the file says that there are %d rows, and has %d: it may be one page of several", o.total, o.summary.Rows)
	}
	return err
}

func (o *objects) eachLine(l *grid.Lines, fn func(record.Row) error) error {
	for {
		line, ok, err := l.Next()
		if err != nil || !ok {
			return err
		}
		line = strings.TrimSuffix(strings.TrimFunc(line, celltext.Invisible), ",") // the line may have been copied out of a list
		if line == "" {
			continue
		}
		if err := o.emit([]byte(line), l.Number, fn); err != nil {
			return err
		}
	}
}

// eachValue reads objects from a stream of any layout.
func (o *objects) eachValue(text io.Reader, fn func(record.Row) error) error {
	c := &lineCounter{in: grid.Allowance{Reader: text, Most: grid.MaxRowText, Past: errLongValue}}
	d := jsontext.NewDecoder(c, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	for {
		var err error
		switch c.in.Renew(); d.PeekKind() {
		case '[':
			err = o.list(d, c, nil, fn)
		case '{':
			err = o.readTopLevelObject(d, c, fn)
		default:
			if _, err = d.ReadToken(); errors.Is(err, io.EOF) {
				return nil
			}
		}
		if err != nil {
			return o.syntaxError(err, c.line(d))
		}
	}
}

// syntaxError rewords a JSON syntax error with its line number. Other errors are returned unchanged.
func (o *objects) syntaxError(err error, line int) error {
	if past, is := errors.AsType[grid.LimitError](err); is { // the decoder adds where it was, which may quote the file
		return past
	}
	var bad *jsontext.SyntacticError
	if errors.As(err, &bad) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("the file is not valid JSON near line %d; export it again, or write one object a line, so that a broken line does not affect the others", line)
	}
	return err
}

// list yields the elements of a list. A list inside an object may hold anything, so only its objects are rows, and its first
// strings and numbers are appended to scalars.
func (o *objects) list(d *jsontext.Decoder, c *lineCounter, scalars *[]byte, fn func(record.Row) error) error {
	if _, err := d.ReadToken(); err != nil {
		return err
	}
	for envelopeCollected := false; d.PeekKind() != ']'; {
		raw, err := d.ReadValue()
		if err != nil {
			return err
		}
		if c.in.Renew(); scalars != nil && raw.Kind() != '{' {
			if raw.Kind() != '[' && len(*scalars)+len(raw) < grid.MaxRowText/2 {
				*scalars = append(append(*scalars, ','), raw...)
			}
			continue
		}
		if scalars != nil && !envelopeCollected {
			envelopeCollected = true
			o.collectEnvelopeAsides(*scalars)
			for _, name := range o.path {
				o.pathAsides = o.asides.Add(o.pathAsides, "", name, false, func() string { return fmt.Sprintf("the name %q above a list", celltext.Clip(name)) })
			}
		}
		if err := o.emit(raw, c.line(d)-bytes.Count(raw, []byte("\n")), fn); err != nil {
			return err
		}
	}
	_, err := d.ReadToken()
	return err
}

// readTopLevelObject reads a top-level object, which is either a row or a wrapper around a list of rows.
func (o *objects) readTopLevelObject(d *jsontext.Decoder, c *lineCounter, fn func(record.Row) error) error {
	d.PeekKind()
	first := c.line(d)
	if o.topLevelIsRow {
		row, err := d.ReadValue()
		if err != nil {
			return err
		}
		return o.emit(row, c.line(d)-bytes.Count(row, []byte("\n")), fn)
	}
	o.envelope, o.last = nil, nil
	row, hasList, err := o.object(nil, d, c, fn)
	switch {
	case err != nil:
		return err
	case !hasList || o.last == nil && o.hasRowField(row):
		o.envelope = nil
		return o.emit(row, first, fn)
	}
	asidesBefore := len(o.envelope)
	if o.collectEnvelopeAsides(row); o.last != nil {
		err = o.asides.HoldAbove(o.envelope[asidesBefore:], o.last, o.meaning.LacksTestName(o.last))
	}
	if o.envelope = nil; err == nil && o.isRow(row) {
		return o.emit(row, first, fn)
	}
	return err
}

var totalName = lazyregexp.New(`^(?:total(?: count| rows| records| elements| size| num)?|(?:records? )?count|总数|总条数|总记录数|总人数)$`)

// collectEnvelopeAsides collects the fields beside a list of rows as asides. raw may be truncated anywhere.
func (o *objects) collectEnvelopeAsides(raw []byte) {
	d, name := jsontext.NewDecoder(bytes.NewReader(raw), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)), ""
	for {
		t, err := d.ReadToken()
		if err != nil {
			return
		}
		switch in, n := d.StackIndex(d.StackDepth()); {
		case t.Kind() == '"' && in == '{' && n%2 == 1:
			name = celltext.Clip(t.String())
		case t.Kind() == '0' && totalName.MatchString(celltext.Spaced(name)):
			o.total = max(o.total, grid.WholeNumber(t.String()))
		case strings.ContainsRune(`"0tf`, rune(t.Kind())):
			o.envelope = o.asides.Add(o.envelope, name, t.String(), false, func() string { return fmt.Sprintf("the field %q beside the rows", name) })
		}
	}
}

// hasRowField reports whether an object has a field of a row.
func (o *objects) hasRowField(row []byte) bool {
	clear(o.valueBuffer())
	summary := *o.summary
	o.parse(row) // a row's errors are reported when it is yielded
	*o.summary = summary
	if at := o.encoder.Kind.At("status"); at >= 0 { // a wrapper often has a status of its own
		o.values[at] = ""
	}
	return slices.ContainsFunc(o.values, func(v string) bool { return v != "" })
}

// object appends an object to row, and yields the rows of its lists at any depth: {"code":0,"data":{"records":[…]}}. hasList
// reports whether it had a list.
func (o *objects) object(row []byte, d *jsontext.Decoder, c *lineCounter, fn func(record.Row) error) (_ []byte, hasList bool, err error) {
	if _, err := d.ReadToken(); err != nil {
		return nil, false, err
	}
	if d.StackDepth() > grid.MaxDepth {
		return nil, false, grid.PastLimit("more than %d objects lie within one another near line %d; %s", grid.MaxDepth, c.line(d), fixOneObjectPerLine)
	}
	row = append(row, '{')
	for d.PeekKind() != '}' {
		if len(row) > grid.MaxRowText {
			return nil, false, errLongValue
		}
		name, err := d.ReadValue()
		if err != nil {
			return nil, false, err
		}
		row = append(append(record.Comma(row), name...), ':')
		o.path = append(o.path, cellOf(name))
		switch d.PeekKind() {
		case '[':
			hasList = true
			row = append(row, "[null"...)
			err = o.list(d, c, &row, fn)
			row = append(row, ']')
		case '{':
			var more bool
			row, more, err = o.object(row, d, c, fn)
			hasList = hasList || more
		default:
			var value jsontext.Value
			value, err = d.ReadValue()
			row = append(row, value...)
		}
		if o.path, o.pathAsides = o.path[:len(o.path)-1], nil; err != nil {
			return nil, false, err
		}
	}
	_, err = d.ReadToken()
	return append(row, '}'), hasList, err
}

// emit validates one object and yields it as a row.
func (o *objects) emit(raw []byte, line int, fn func(record.Row) error) error {
	o.summary.Lines++
	o.summary.Rows++
	row := record.Row{Number: o.summary.Rows, Line: line, Cells: []string{string(raw)}}
	clear(o.uploadFields)
	o.encoder.KeepStated(nil)
	row.JSON, row.Reject = o.readRow(raw)
	row.Stated, row.Fields = o.encoder.Stated, o.all
	for _, f := range o.others {
		if !o.meaning.Mended && slices.Contains(mapping.Told, f.Name) {
			o.summary.Ignore(f.Name)
		}
	}
	o.last = append(o.last[:0], o.values...)
	unseen, before := record.RestoreHolds(o.meaning, &row, o.uploadFields["code"], o.uploadFields["message"], o.uploadFields["fix"], o.hidden)
	byKind := o.encoder.Rules.Screen(&row, o.values)
	byTexts := o.asides.Hold(&row, o.values, o.envelope, o.pathAsides, o.own)
	if bad := reject.MoreFinal(before, cmp.Or(byKind, byTexts)); bad != nil {
		row.JSON, row.Reject = nil, reject.MoreFinal(bad, row.Reject)
	}
	row.RejectHidden(unseen)
	if row.Others = o.others; row.Reject != nil {
		row.Reject.Row = row.Number
	} else if o.encoder.Deferred {
		row.Values, row.TestCells = o.values, o.names.Findings
		row.OfVirus = o.names.OfVirus
	}
	return fn(row)
}

func (o *objects) readRow(raw []byte) ([]byte, *reject.Reject) {
	clear(o.valueBuffer())
	inner, bad := o.parse(raw)
	switch {
	case bad != nil:
		return nil, bad
	case inner != "":
		return o.readRow([]byte(inner))
	}
	o.names.Zones.Apply(o.encoder.Kind, o.values)
	o.encoder.KeepStated(o.values)
	encoded, bad := o.encoder.Encode(o.values)
	if out := o.excluded(); out != nil && !o.meaning.IsWithdrawal(o.values) {
		return nil, reject.MoreFinal(out, bad)
	}
	return encoded, bad
}

// maxStatuses limits the cache of classified field names.
const maxStatuses = 1000

// excluded returns the Reject that a parsed row's unread fields cause, or nil.
func (o *objects) excluded() (bad *reject.Reject) {
	number := o.encoder.Kind.At(parse.DocumentNumber)
	if o.name.Cell != "" {
		bad = hints.NameColumn(o.meaning, o.name.Name).Reject(o.name.Cell, o.values)
	}
	for _, f := range o.others {
		if o.statuses == nil || len(o.statuses) > maxStatuses {
			o.statuses = map[string]*hints.StatusColumn{}
		}
		if o.statuses[f.Name] == nil {
			o.statuses[f.Name] = hints.NewStatusColumn(o.meaning, f.Name)
		}
		bad = reject.MoreFinal(bad, hints.Screen(o.meaning, o.statuses[f.Name], f.Cell, o.values))
		if number >= 0 && !strings.EqualFold(f.Cell, o.values[number]) && parse.IsResident(f.Cell) && !o.meaning.IsUnambiguousNumber(f.Name) {
			bad = reject.MoreFinal(bad, mapping.SecondNumber(f.String()))
		}
	}
	for _, f := range o.others {
		if c := o.statuses[f.Name]; c != nil {
			bad = c.DoubtOmission(bad, f.Cell, o.values)
		}
	}
	return hints.DoubtOmission(o.meaning, bad, o.values)
}

// valueBuffer returns the buffer for a row's values, allocating it on first use.
func (o *objects) valueBuffer() []string {
	if o.values == nil {
		o.values = make([]string, len(o.encoder.Kind.Columns))
	}
	return o.values
}

func (o *objects) parse(raw []byte) (inner string, bad *reject.Reject) {
	o.names.Reset()
	o.all = o.all[:0]
	o.row.Reset(bytes.NewBuffer(raw))
	o.others, o.name, o.own = o.others[:0], record.OtherCell{}, o.own[:0]
	return o.fields("")
}

func notObject() *reject.Reject {
	return reject.Malformed("this is not a JSON object", "check its quotation marks, braces and commas, and that no character is cut in two")
}

// fields reads an object's fields into values. The fields of a nested object are named "outer.field". If the object only
// wraps a row, as in a file of rejected rows, inner is that row.
func (o *objects) fields(outer string) (inner string, bad *reject.Reject) {
	if t, err := o.row.ReadToken(); err != nil || t.Kind() != '{' {
		return "", notObject()
	}
	for o.row.PeekKind() != '}' {
		t, err := o.row.ReadToken()
		if err != nil {
			return "", notObject()
		}
		if inner, bad = o.value(outer + t.String()); inner != "" || bad != nil {
			return inner, bad
		}
	}
	if _, err := o.row.ReadToken(); err != nil {
		return "", notObject()
	}
	return "", nil
}

// value reads a field's value. Each element of a list counts as a repeat of the field.
func (o *objects) value(name string) (inner string, bad *reject.Reject) {
	switch kind := o.row.PeekKind(); {
	case o.row.StackDepth() > grid.MaxDepth:
		return "", reject.Malformed(fmt.Sprintf("more than %d objects lie within one another", grid.MaxDepth), "send the fields of a row side by side")
	case kind == '{':
		return o.fields(name[:min(len(name), 255)] + ".")
	case kind == '[':
		_, err := o.row.ReadToken()
		for err == nil && o.row.PeekKind() != ']' {
			if inner, bad = o.value(name[:min(len(name), 255)]); inner != "" || bad != nil {
				return inner, bad
			}
		}
		if _, err = o.row.ReadToken(); err != nil {
			return "", notObject()
		}
		return "", nil
	}
	value, err := o.row.ReadValue()
	if err != nil {
		return "", notObject()
	}
	cell := cellOf(value)
	if name == "input" && strings.HasPrefix(cell, "{") {
		return cell, nil
	}
	return "", o.set(name, cell)
}

func (o *objects) set(name, cell string) *reject.Reject {
	cell = celltext.Clean(cell)
	o.all = append(o.all, record.OtherCell{OtherColumn: mapping.OtherColumn{Name: name}, Cell: cell})
	at, read := o.names.Take(o.meaning, name, cell)
	if at >= 0 && schema.IsName(o.encoder.Kind.Columns[at].Field) {
		o.name = record.OtherCell{OtherColumn: mapping.OtherColumn{Name: name}, Cell: cell}
	}
	if at >= 0 {
		o.own = o.asides.InCell(o.own, o.encoder.Kind.Columns[at].Field, cell, func() string { return fmt.Sprintf("the field %q", celltext.Clip(name)) })
		place := func() string { return fmt.Sprintf("brackets in the field %q", celltext.Clip(name)) }
		if o.own = o.asides.InBrackets(o.own, name, true, place); hints.HasBrackets(o.encoder.Kind.Columns[at].Field) {
			o.own = o.asides.InBrackets(o.own, cell, false, place)
		}
	}
	switch {
	case read:
	case at < 0, o.meaning.IsOverruled(name, at):
		if cell != "" && !hints.IsWaived(o.meaning, name, cell) {
			o.others = append(o.others, record.OtherCell{OtherColumn: mapping.OtherColumn{Name: name}, Cell: cell})
		}
		if o.meaning.Mended = o.meaning.Mended || name == "fix"; !slices.Contains(mapping.Told, name) {
			o.summary.Ignore(name)
		} else {
			o.uploadFields[name] = cell
		}
	case cell == "" || o.encoder.Kind.Columns[at].Field == schema.Dropped:
	case o.values[at] != "" && o.encoder.Kind.Columns[at].Many && len(o.values[at]) <= lexicon.MaxNameBytes:
		o.values[at] += celltext.PartsApart + cell
	case o.values[at] != "":
		return reject.Malformed("two fields mean "+o.encoder.Kind.Columns[at].Called(), "send each field once")
	default:
		o.values[at] = cell
	}
	return nil
}

// cellOf is a JSON value as a cell would hold it.
func cellOf(value jsontext.Value) string {
	switch value.Kind() {
	case 'n':
		return ""
	case '"':
		if text, err := jsontext.AppendUnquote(nil, value); err == nil {
			return string(text)
		}
	}
	return string(value)
}

// lineCounter counts the lines that a decoder has consumed.
type lineCounter struct {
	in   grid.Allowance // renewed at each row
	ends int            // line ends that were read
}

func (c *lineCounter) Read(p []byte) (int, error) {
	n, err := c.in.Read(p[:min(len(p), 4<<10)]) // keep reads small, since line scans the read-ahead
	c.ends += bytes.Count(p[:n], []byte("\n"))
	return n, err
}

func (c *lineCounter) line(d *jsontext.Decoder) int {
	return 1 + c.ends - bytes.Count(d.UnreadBuffer(), []byte("\n"))
}
