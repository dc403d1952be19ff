package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// section is the state that applies to the current rows because of their position in the file.
type section struct {
	entered         bool
	sheet           string
	worksheetReject *reject.Reject // caused by the name of their worksheet
	headingReject   *reject.Reject // caused by the heading above them
	headerReject    *reject.Reject // caused by a header above them that differs from the table's
	reason          string         // that their worksheet names
	headingReason   string         // that the heading names
	test            int            // line of the title or heading that names another test
	last            int            // the same for the latest title line, which is the header unless another follows
	terms           record.HeadedTerms

	asides   []hints.Aside // those that apply to the current rows
	boxed    []hints.Aside // from text boxes, which may cover any row
	trailing []hints.Aside // below the last row; they apply to the rows above, unless another row follows
	rows     bool          // the section has had a row
}

// enterWorksheet starts a new section at the first record of a worksheet. Nothing carries over from the previous worksheet.
func (t *tableRows) enterWorksheet(r *grid.Record) error {
	if t.section.entered && r.Sheet == t.section.sheet {
		return nil
	}
	if err := t.holdAbove(t.section.trailing); err != nil {
		return err
	}
	t.meaning.Sheet = r.Sheet
	t.above, t.section = nil, section{entered: true, sheet: r.Sheet, reason: hints.ReasonIn(t.meaning, r.Sheet), worksheetReject: hints.Heading(t.meaning, cmp.Or(r.Sheet, t.layout.Sheet), 0)}
	if reason := t.sectionReason(); reason != "" && reason != hints.UnclearReason {
		t.summary.Note("worksheet_reason", "rows of the worksheet %[1]q that name no reason have that of its name; if that is wrong, add --ignore %[1]q", r.Sheet)
	}
	t.asides.Negatives = false
	name := cmp.Or(r.Sheet, t.layout.Sheet)
	hints.FollowHeading(&t.section.terms, t.encoder.Kind, name)
	t.meaning.Mention = ""
	hints.NoteMention(t.meaning, name, record.InLine("the name of the worksheet of", r))
	collector := t.asides
	if r.Sheet != "" && (!t.meaning.IsList() || hints.ReasonOfHeading(name) != "") { // with several worksheets, another note already names each
		collector.Summary = new(record.Summary)
	}
	t.section.asides = collector.Add(nil, "", name, false, func() string { return fmt.Sprintf("%s %q", reject.ByWorksheet, celltext.Clip(name)) })
	return nil
}

// applyTitle processes a record above the header. Its reason counts only if it heads one of several parts. The title of a whole
// file is just the form's title, so the options take precedence.
func (t *tableRows) applyTitle(r *grid.Record) {
	t.section.headingReject = reject.MoreFinal(t.section.headingReject, t.heading(r))
	t.section.test, t.section.last = cmp.Or(t.section.test, t.section.last), t.meaning.OtherTestTitleLine(r)
	text := celltext.AloneIn(r.Cells)
	if reason := hints.ReasonIn(t.meaning, text); reason != "" && (r.Sheet != "" && t.section.reason == "" || hints.Enumerated.MatchString(celltext.Plain(text))) {
		t.applyHeading(r.Line, reason)
	}
}

// isHeading reports whether a record among the rows is a heading for the rows below it, and applies it if so.
func (t *tableRows) isHeading(r *grid.Record) bool {
	text := celltext.AloneIn(r.Cells)
	if celltext.IsASCII(celltext.Plain(text)) || isTotal(text) {
		return false
	}
	rejection, reason, test := t.heading(r), hints.ReasonIn(t.meaning, text), t.meaning.OtherTestTitleLine(r)
	changesReason := cmp.Or(reason, t.section.reason, t.presetReason) != cmp.Or(t.sectionReason(), t.presetReason)
	numbered := hints.Enumerated.MatchString(celltext.Plain(text))
	announces := strings.HasPrefix(text, "以下") || strings.HasPrefix(text, "下列")
	changesTest := test > 0 && !lexicon.ReasonWords.MatchString(text) || t.section.test > 0 && t.meaning.Lexicon.Test(text).Class == lexicon.NucleicAcid
	if startsSection := rejection != nil || changesTest || announces || changesReason && (reason != "" || numbered) || numbered && reason != ""; !startsSection {
		return false
	}
	t.section.headingReject, t.section.test = rejection, test
	t.applyHeading(r.Line, reason)
	return true
}

// beginsTable reports whether a record among the rows is a header. If it names other columns than the first header, the
// rows below it would be misread, so they are rejected as in doubt.
func (t *tableRows) beginsTable(r *grid.Record) bool {
	if slices.ContainsFunc(r.Cells, func(cell string) bool {
		return cell != "" && cell[0] >= '0' && cell[0] <= '9' || celltext.HasCode(cell)
	}) {
		return false
	}
	known, shared, differs := 0, false, false
	for i, cell := range r.Cells {
		key := t.meaning.Key(cell)
		at, ok := t.meaning.Words[key]
		if !ok {
			at, ok = t.meaning.StandIns[key]
		}
		if ok && at >= 0 {
			known++
			shared = shared || slices.Contains(t.layout.Keys, key) // 身份证 and 混采 are values too
		}
		_, zone := parse.CutZone(cell)
		switch own := t.layout.Zones[at]; {
		case ok && zone != nil && parse.OffsetOf(zone) != parse.OffsetOf(cmp.Or(own, t.encoder.Zone)):
			differs = true
		case key == "", i < len(t.layout.Keys) && key == t.layout.Keys[i]:
		case ok && at >= 0:
			differs = differs || t.encoder.Kind.Columns[at].Field != t.field(i) && !schema.IsName(t.encoder.Kind.Columns[at].Field)
		case t.isKnown(i):
			differs = differs || !schema.IsName(t.field(i)) && !celltext.IsASCII(key) // it may be a translation
		default:
			e := hints.ExclusionsOf(t.meaning)
			differs = differs || e != nil && e.Word.MatchString(key)
		}
	}
	if known < 2 || !shared {
		return false
	}
	if t.section.headerReject = nil; differs {
		t.section.headerReject = reject.Hold{Place: fmt.Sprintf("%s in line %d", reject.ByHeading, r.Line), Says: reject.SaysOtherColumns}.Reject(reject.CodeInDoubt, "",
			"move the table that begins there to a worksheet or a file of its own")
	}
	return true
}

// applyHeading sets the reason of the rows below a heading, and notes the heading in the summary.
func (t *tableRows) applyHeading(line int, reason string) {
	if t.section.headingReason = reason; reason != "" && reason != hints.UnclearReason {
		t.summary.Note("heading_reason", "line %d is a heading: rows below it that name no reason have %s", line, reason)
	} else {
		t.summary.Note("heading", "line %d is a heading, and no row", line)
	}
}

// heading returns the Reject that a title or a remark causes for the rows below it, or nil.
func (t *tableRows) heading(r *grid.Record) *reject.Reject {
	return hints.Heading(t.meaning, celltext.AloneIn(r.Cells), max(r.Line, 1))
}

// otherHeading returns the place of a heading or worksheet name above a record that names another test, or "".
func (t *tableRows) otherHeading(r *grid.Record) string {
	switch sheet := cmp.Or(r.Sheet, t.layout.Sheet); {
	case t.meaning.Lexicon.Test(sheet).IsForeign() && !t.meaning.IsSilenced(sheet):
		t.meaning.NoteHeading(sheet)
		return fmt.Sprintf("%s or worksheet %s", reject.ByHeading, lexicon.Named(sheet))
	case t.section.test > 0:
		return fmt.Sprintf("%s in line %d", reject.ByHeading, t.section.test)
	}
	return ""
}

func (t *tableRows) statusColumns() []*hints.StatusColumn {
	out := make([]*hints.StatusColumn, len(t.layout.Head), len(t.layout.Head)+1)
	for i, header := range t.layout.Head {
		if t.layout.Columns[i] < 0 {
			out[i] = hints.NewStatusColumn(t.meaning, header)
			if t.columnOf(parse.DocumentNumber) >= 0 && !t.meaning.IsUnambiguousNumber(header) {
				out[i].Numbers = new(hints.LateNumbers)
			}
		} else if schema.IsName(t.field(i)) || t.field(i) == "words" {
			out[i] = hints.NameColumn(t.meaning, header)
		} else if t.field(i) == "note" && t.encoder.Kind.Name != schema.Sites.Name { // a lead's note is evaluated as in the list's table
			out[i] = hints.NewStatusColumn(t.meaning, header)
		}
	}
	return append(out, hints.NewStatusColumn(t.meaning, ""))
}

// withhold rejects a parsed row if its unread cells or its position in the file require that.
func (t *tableRows) withhold(row *record.Row, r *grid.Record, own []hints.Aside) {
	hiddenHold, earlierHold := record.RestoreHolds(t.meaning, row, t.uploadCell(r, "code"), t.uploadCell(r, "message"), t.uploadCell(r, "fix"), t.hidden)
	for _, bad := range []*reject.Reject{t.section.headerReject, t.section.worksheetReject, t.section.headingReject} {
		if bad != nil && (bad == t.section.headerReject || !t.meaning.IsWithdrawal(t.values)) {
			row.Hold(bad.Cause.Place, bad.Cause.Says)
		}
	}
	if bad := row.Reject; bad != nil && bad.Code == string(problem.Malformed) {
		if bad.Cause.Says == reject.SaysCut {
			row.Hold(bad.Cause.Place, reject.SaysCut)
		}
		if t.sectionReason() != "" && t.columnOf("reason") >= 0 { // it is not known which cell that is
			row.Hold(reject.ByHeading+" or worksheet", reject.SaysOtherReason)
		}
	}
	byCells := t.excluded(r, earlierHold)
	byKind := t.encoder.Rules.Screen(row, t.values)
	byTexts := t.asides.Hold(row, t.values, t.section.asides, t.section.boxed, own)
	if bad := reject.MoreFinal(byCells, cmp.Or(byKind, byTexts)); bad != nil {
		row.JSON, row.Reject = nil, reject.MoreFinal(bad, row.Reject)
	}
	row.RejectHidden(cmp.Or(t.hidden.Reject(r.Unseen), hiddenHold))
}

// excluded returns the Reject for a parsed record that does not count or may not count, or else nil. earlierHold is the hold from
// the row's original file.
func (t *tableRows) excluded(r *grid.Record, earlierHold *reject.Reject) *reject.Reject {
	if t.section.headerReject != nil {
		return new(*t.section.headerReject)
	}
	bad := reject.MoreFinal(reject.MoreFinal(t.section.worksheetReject, t.section.headingReject), earlierHold)
	for i, cell := range r.Cells {
		if c := t.statuses[min(i, len(t.statuses)-1)]; c != nil {
			bad = reject.MoreFinal(bad, t.screenCell(c, cell))
			if c.Numbers != nil && c.Numbers.Doubts(cell, t.values[t.encoder.Kind.At(parse.DocumentNumber)], r.Line) {
				bad = reject.MoreFinal(bad, mapping.SecondNumber(t.layout.Called(i)))
			}
		}
	}
	if bad = reject.MoreFinal(bad, t.missingMate(r)); bad == nil || t.meaning.IsWithdrawal(t.values) {
		return nil
	}
	for i, cell := range r.Cells {
		if c := t.statuses[min(i, len(t.statuses)-1)]; c != nil {
			bad = c.DoubtOmission(bad, cell, t.values)
		}
	}
	copied := *hints.DoubtOmission(t.meaning, bad, t.values, r.Comments...) // copy it, since each row's Reject has its own row number
	return &copied
}

// uploadCell returns the cell in a column that an earlier upload added, even if that column has been moved since.
func (t *tableRows) uploadCell(r *grid.Record, name string) string {
	from := max(t.uploadColumnsAt, 0)
	if i := slices.Index(t.layout.Keys[from:], name); i >= 0 {
		return r.Cells[from+i]
	}
	return ""
}

// holdSwab rejects a swab that names no disease if its title or one of its cells names a published disease.
func (t *tableRows) holdSwab(row *record.Row, r *grid.Record) {
	m := t.meaning
	if m.Sought == nil || m.Kind.Tested() {
		return
	}
	cell := hints.Dispute(m, row.Others, hints.OfCovid())
	if m.Mention == "" && cell == nil {
		return
	}
	if at := m.Kind.At("disease"); m.Fixed[at] != "" || t.values[at] != "" && !celltext.IsNothing(t.values[at]) {
		return
	}
	for i, cell := range r.Cells {
		if t.field(i) == "disease" && lexicon.NamesVirus(cell) { // which is read as no disease
			return
		}
	}
	if m.Mention == "" {
		row.JSON, row.Reject = nil, cmp.Or(row.Reject, &reject.Reject{Code: reject.CodeInDoubt, Message: cell.String() + " names another disease, and the swab names none",
			Fix: "write 新冠 or the other disease in a column 检测病种"})
		return
	}
	if row.Hold(m.Mention, reject.SaysOtherDisease); row.Reject == nil {
		row.JSON, row.Reject = nil, reject.Hold{Place: m.Mention, Says: reject.SaysOtherDisease}.Reject(reject.CodeInDoubt, ", and the swab names none",
			"write 新冠 or the other disease in a column 检测病种; "+reject.EmptyCode)
	}
}

// screenCell returns the Reject that an unread cell causes, unless the sender has ignored this exact value under its header.
func (t *tableRows) screenCell(c *hints.StatusColumn, cell string) *reject.Reject {
	m := t.meaning
	cellKey := func() string { return c.Header + "=" + celltext.Clean(cell) }
	if len(m.Cells) > 0 && m.Cells[cellKey()] {
		m.Account(cellKey(), true)
		return c.Reject("", t.values)
	}
	bad := hints.Screen(m, c, cell, t.values)
	if bad != nil && !bad.Omitted && !celltext.IsDitto(celltext.Clean(cell)) {
		m.Account(cellKey(), false)
	}
	return bad
}
