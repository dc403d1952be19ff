package lab

import (
	"cmp"
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// FindingsPath is the batch endpoint for results of published tests, which are the tests for other diseases.
const FindingsPath = "/v1/findings/batch"

// finding is one line's result for one published test. It becomes a row of its own.
type finding struct {
	lexicon.Statement
	test          *lexicon.PublishedTest
	name          string
	isMeasurement bool // it has the test's measured value; the conclusion may be in another line
	isOrderPart   bool // it is an unidentified part of an order for the test, and decides nothing
	status        lexicon.Status
	values        []string // of its line
	cells         []int    // its columns, in a table with a column for each test
	row           labRow
	tubeCtOrder   *ctOrder // for a bare Ct value, the order of its tube's lines

	lowCt         bool           // it has an unsent Ct value that is too low for a negative
	commentReject *reject.Reject // rejects a negative, unless another test of the tube has found the disease
}

// findingLine has the data in one line of the file that is not about SARS-CoV-2.
type findingLine struct {
	tube          string
	effectiveTube string // the last tube that it or a line above names
	findings      []*finding
	onlyFindings  bool           // the line has only findings
	controlFailed bool           // an internal control did not amplify
	unreadHeaders []string       // headers of the cells that no row has read
	unread        *reject.Reject // the Reject for the cells under unreadHeaders
}

// findingReader extracts the published tests from a file's lines, before ResultRows sees them.
type findingReader struct {
	*ResultRows
	columns  []testColumn // of published tests
	previous *finding     // the previous line's finding

	lastTube string
	order    *ctOrder // of lastTube's lines
	seen     otherDiseases
}

// claimColumns claims the columns of published tests. A bare Ct column belongs to the test before it, if the order is clear.
func (r *findingReader) claimColumns() {
	var rest []testColumn
	hasCovidColumn := r.outcome >= 0 || slices.ContainsFunc(r.ResultRows.columns, func(c testColumn) bool { return c.test.Virus || c.test.Class == lexicon.Gene })
	var order ctOrder
	for _, header := range r.summary.Header { // an ignored test may have a Ct value too
		order.add(header, r.lexicon.Test(header))
	}
	paired := !hasCovidColumn && order.isClear()
	if !paired && order.unpaired == 0 {
		paired = r.outcome >= 0 && r.lexicon.Test(r.summary.Header[r.outcome]).Virus
	}
	for _, c := range r.ResultRows.columns {
		n := len(r.columns)
		followsTestWithCt := n > 0 && r.columns[n-1].cell == c.cell-1 && !r.columns[n-1].test.Listed.Test.Methods.Immuno
		if paired && c.test.IsBareCt() && followsTestWithCt {
			c.test.Listed = lexicon.Listing{Test: r.columns[n-1].test.Listed.Test, Measure: true, Unit: lexicon.UnitCt}
		}
		if c.test.Listed.Test == nil {
			rest = append(rest, c)
			continue
		}
		r.columns, r.summary.Fields[c.cell] = append(r.columns, c), "outcome"
		r.summary.Unignore(r.summary.Header[c.cell])
	}
	r.meaning.FindingColumns = len(r.columns) > 0
	r.ResultRows.columns, r.meaning.OnlyFindings = rest, !hasCovidColumn && len(r.columns) > 0
}

// takeOtherCell removes the first unread cell whose header matches from row.Others, and returns it.
func (r *findingReader) takeOtherCell(row *labRow, header *lazyregexp.Regexp) (name, cell string) {
	for i, o := range row.Others {
		if header.MatchString(celltext.HeaderKey(o.Name)) && !r.meaning.IsSilenced(o.Name) {
			r.summary.Unignore(o.Name)
			row.Others = slices.Delete(slices.Clone(row.Others), i, i+1)
			return o.Name, o.Cell
		}
	}
	return "", ""
}

// nameDisease prefixes an ambiguous test name, such as "rna", with the value of the row's disease column.
func (r *findingReader) nameDisease(row *labRow) {
	name := &row.Values[r.at.test]
	if i := slices.IndexFunc(row.Others, func(o record.OtherCell) bool { return r.unknownColumn(o.Name).Disease }); i < 0 || lexicon.NamesVirus(row.Others[i].Cell) || lexicon.NamesVirus(*name) {
		return
	}
	_, disease := r.takeOtherCell(row, hints.DiseaseHeader)
	id := r.lexicon.Published.Diseases[celltext.Folded(disease)]
	if t := r.lexicon.Test(*name).Listed.Test; disease != "" && (t == nil || t.Disease != id) {
		*name = cmp.Or(id, disease) + "/" + *name
	}
}

// publishedTestOf returns the published test of a line's outcome column. If the line's test name is ambiguous, its order decides.
func (r *findingReader) publishedTestOf(v []string) (l lexicon.Listing, part bool) {
	line, order := r.lexicon.Test(v[r.at.test]), r.lexicon.Test(v[r.at.order])
	ordered := order.Listed.Test
	switch ct := (lexicon.Listing{Test: ordered, Measure: true, Unit: lexicon.UnitCt}); {
	case line.Listed.Test != nil, line.Virus:
		return line.Listed, false
	case line.Class == lexicon.Threshold && ordered != nil:
		return ct, false
	case line.Class == lexicon.Threshold && order.Class <= lexicon.Unidentified && r.followsFinding(v[r.at.tube]):
		ct.Test = r.previous.test
		return ct, false
	case ordered == nil:
	case line.Class == lexicon.Unnamed, line.Class == lexicon.NucleicAcid && !ordered.Methods.Immuno:
		return order.Listed, false
	case line.Class == lexicon.Unidentified, line.Class == lexicon.Gene:
		return order.Listed, true
	}
	return lexicon.Listing{}, false
}

// followsFinding reports whether the line above is a finding of a tube that has shown no SARS-CoV-2.
func (r *findingReader) followsFinding(tube string) bool {
	if r.previous == nil || tube != "" && tube != r.previous.values[r.at.tube] {
		return false
	}
	return len(r.observations) == 0 || r.rows[r.observations[0].row].Values[r.at.tube] != r.previous.values[r.at.tube]
}

// extractFindings collects a line's findings in row.line, from its outcome column and then from the columns of other tests.
// It reports whether the line has only findings, and so gives no SARS-CoV-2 row.
func (r *findingReader) extractFindings(row *labRow) bool {
	r.nameDisease(row)
	v, line := row.Values, &findingLine{tube: row.Values[r.at.tube]}
	row.line = line
	listing, part := r.publishedTestOf(v)
	r.rememberTube(line.tube)
	line.effectiveTube = r.lastTube
	if r.previous = nil; listing.Test != nil {
		r.previous, r.lastTestIsOther = r.outcomeFinding(row, listing, part), true
	}
	if name := v[r.at.test]; name != "" && len(r.lexicon.Published.All) > 0 {
		t := r.lexicon.Test(name)
		if r.order.add(name, t); listing.Test != nil && t.IsBareCt() && r.lexicon.Test(v[r.at.order]).Listed.Test == nil {
			r.previous.tubeCtOrder = r.order
		}
	}
	blank := v[r.at.test] == "" && (v[r.at.outcome] == "" || celltext.IsNothing(v[r.at.outcome]))
	line.onlyFindings = listing.Test != nil || blank
	line.controlFailed = r.hasFailed(observation{name: v[r.at.test], value: v[r.at.outcome], test: r.lexicon.Test(v[r.at.test])})
	var cells []observation // of published tests
	for _, c := range r.columns {
		if cell := celltext.Clean(row.Cells[c.cell]); cell != "" && !celltext.IsNothing(cell) {
			f := r.add(row, c.test.Listed, r.summary.Header[c.cell], cell)
			f.cells, cells = append(f.cells, c.cell), append(cells, observation{name: f.name, value: cell, test: c.test})
			f.lowCt = f.lowCt || r.hasLowCtAfter(row, c)
		}
	}
	otherResults := slices.Clone(row.findings)
	for _, c := range r.ResultRows.columns {
		otherResults = append(otherResults, observation{name: r.summary.Header[c.cell], value: celltext.Clean(row.Cells[c.cell]), test: c.test})
	}
	var virus *observation
	if listing.Test != nil && listing.Test != lexicon.AnyTest {
		virus = r.takeVirusColumn(row, otherResults)
	}
	stray := listing.Test == nil && line.onlyFindings && r.skipStrayCts(row, otherResults)
	for _, o := range otherResults {
		switch line.controlFailed = line.controlFailed || r.hasFailed(o); {
		case o.value == "", celltext.IsNothing(o.value), o.test.Class == lexicon.Control:
		case o.test.Listed.Test != nil:
			r.add(row, o.test.Listed, o.name, o.value)
			r.summary.Unignore(o.name)
		case o.test.Class == lexicon.OtherTest && !lexicon.NamesPathogen(o.name) && r.isAmongFindings(line):
			if r.isNonNegative(o.value) || lexicon.NamesPathogen(o.value) {
				r.markUnread(row, o.name)
			}
		case stray:
		case listing.Test == nil:
			line.onlyFindings = false
			if outcome, _ := r.lexicon.Outcome(o.value); o.test.Class == lexicon.Panel && outcome != "negative" && !lexicon.NamesVirus(o.value) {
				r.markUnread(row, o.name)
			}
		case virus != nil && o.test.Virus && o.test.Class != lexicon.Panel:
		case r.isOfUnrelatedPathogen(&o):
		case o.test.Class == lexicon.Threshold && (virus != nil || r.hasCompetingTest(row, listing.Test)): // it may belong to either test
			r.markUnread(row, o.name)
		case o.test.Class == lexicon.Threshold && hints.LaterResult.MatchString(o.name):
			r.add(row, lexicon.Listing{Test: listing.Test, Measure: true}, o.name, o.value)
		case o.test.Class == lexicon.Threshold && !o.test.Virus:
			r.add(row, lexicon.Listing{Test: listing.Test, Measure: true, Unit: lexicon.UnitCt}, o.name, o.value)
		default: // only a gene that agrees is part of the finding
			if outcome, _ := r.lexicon.Outcome(o.value); o.test.Virus || o.test.Class != lexicon.Gene || outcome != r.previous.Outcome {
				r.markUnread(row, o.name)
			}
		}
	}
	r.findUnreadResults(row, otherResults)
	row.findings = slices.DeleteFunc(slices.Clone(row.findings), func(o observation) bool { return o.test.Listed.Test != nil })
	if line.onlyFindings && len(line.findings) == 0 && len(r.columns) > 0 {
		r.rejectBlankWithdrawal(row)
	}
	r.rejectBareDashes(row, otherResults)
	line.onlyFindings = line.onlyFindings && len(line.findings) > 0
	for _, f := range line.findings {
		r.screen(row, f)
	}
	if virus != nil {
		v[r.at.test], v[r.at.order], v[r.at.outcome], line.onlyFindings = virus.name, "", virus.value, false
	}
	if otherResults = append(otherResults, cells...); r.surveying {
		r.noteDiseases(row, otherResults)
	}
	r.rejectPanelNegative(row)
	if r.rejectPanelWithdrawal(row); !line.onlyFindings {
		r.holdUnnamed(row, otherResults)
	}
	return line.onlyFindings
}

// isAmongFindings reports whether a line has a finding, or may have left its findings in the first file.
func (r *findingReader) isAmongFindings(line *findingLine) bool {
	hasOwn := len(line.findings) > 0 && line.findings[0].test != lexicon.AnyTest
	return hasOwn || r.hadFindings()
}

// isOfUnrelatedPathogen reports whether an observation names a pathogen, but neither SARS-CoV-2 nor a published disease.
func (r *findingReader) isOfUnrelatedPathogen(o *observation) bool {
	if !o.test.IsForeign() || !lexicon.NamesPathogen(o.name) {
		return false
	}
	text := o.name + " " + o.value
	return !lexicon.NamesVirus(text) && !hints.MentionsDisease(r.meaning, text)
}

func (r *findingReader) hasFailed(o observation) bool {
	if o.test.Class != lexicon.Control {
		return false
	}
	o.outcome, _ = r.lexicon.Outcome(o.value) // a control's value need not be an outcome
	return o.controlFailed()
}

// outcomeFinding returns the finding in a line's outcome column, with the value, unit and flag beside it.
func (r *findingReader) outcomeFinding(row *labRow, l lexicon.Listing, part bool) *finding {
	v := row.Values
	name := cmp.Or(v[r.at.test], v[r.at.order])
	if _, unit := r.takeOtherCell(row, hints.UnitHeader); !celltext.IsNothing(unit) {
		l.Unit = cmp.Or(unit, l.Unit)
	}
	cell := v[r.at.outcome]
	if _, err := r.lexicon.FindingOutcome(cell); part && err != nil { // the meaning of its number is unknown
		cell = ""
	}
	f := r.add(row, l, name, cell)
	if header, number := r.takeOtherCell(row, hints.ValueHeader); number != "" && !part && r.hasCompetingTest(row, l.Test) {
		r.markUnread(row, header)
	} else if number != "" && !part {
		if unit := lexicon.HeadedUnit.FindStringSubmatch(celltext.Plain(header)); unit != nil {
			l.Unit = cmp.Or(l.Unit, unit[1])
		}
		r.add(row, l, name, number)
	}
	if f.Outcome == "" && f.Number != "" && !l.Measure {
		_, flag := r.takeOtherCell(row, lexicon.FlagHeader)
		f.Outcome, _ = r.lexicon.FindingOutcome(flag) // any other flag is not an outcome
	}
	f.isOrderPart = part
	if l.ByCode && r.lexicon.Test(v[r.at.order]).IsPlain() {
		f.reject(&reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name), Message: lexicon.Named(name) + " is a code of " + l.Test.Disease + ", and its order is for SARS-CoV-2",
			Fix: `say with --columns what it is: {"CODE": "test=nucleic_acid"} or "test=` + l.Test.Disease + "/" + l.Test.ID + `"`})
	}
	return f
}

// add reads a cell into the line's finding of its test.
func (r *findingReader) add(row *labRow, l lexicon.Listing, name, cell string) *finding {
	line := row.line
	i := slices.IndexFunc(line.findings, func(f *finding) bool { return f.test == l.Test })
	if i < 0 {
		i = len(line.findings)
		line.findings = append(line.findings, &finding{test: l.Test, name: name, isMeasurement: true, values: slices.Clone(row.Values)})
	}
	f := line.findings[i]
	if l.Test == lexicon.AnyTest {
		f.reject(lexicon.TestsUnknown())
		f.row.Reject.Subject = lexicon.TestName(name)
		return f
	}
	statement, err := r.lexicon.Statement(cell)
	if l.Test == lexicon.UnlistedTest {
		f.reject(unlistedName(name))
		return f
	}
	numbered := statement.Number != "" || slices.Contains(lexicon.NoSignal, celltext.WordKey(cell))
	if statement.Unit = cmp.Or(statement.Unit, l.Unit); err == nil {
		isUnsentCt := l.Test.Number == nil && !l.Test.Methods.Immuno && lexicon.UnitKey(statement.Unit) == "ct"
		if isUnsentCt && parse.IsCtBelow(statement.Number, parse.CtPositive) {
			f.lowCt = true
		}
		err = l.Test.Measure(&statement)
	}
	onlyNumber := statement.Outcome == "" && numbered
	f.isMeasurement = f.isMeasurement && (l.Measure || onlyNumber)
	if err != nil {
		f.reject(unreadable(&observation{name: name, value: cell, err: err}))
	} else if !f.Add(statement) {
		f.reject(contradiction(&observation{name: name}, "says otherwise than "+lexicon.Named(f.name)))
	}
	return f
}

// reject rejects the finding, unless it is already rejected.
func (f *finding) reject(bad *reject.Reject) { f.row.Reject = cmp.Or(f.row.Reject, bad) }

// screen rejects a finding if the rest of its line contradicts it.
func (r *findingReader) screen(row *labRow, f *finding) {
	var err error
	switch f.status, err = r.lexicon.Status(row.Values[r.at.status]); {
	case f.status == lexicon.Training:
		f.row.Reject = notProduction()
	case row.Reject != nil:
		f.row.Reject = row.Reject
	case err != nil:
		f.reject(r.results.Kind.Columns[r.at.status].Rejects(err))
	case f.status == lexicon.Preliminary:
		f.row.Reject = notFinal()
	case f.status == lexicon.Withdrawn && rejectsNumber(f.row.Reject): // the wrong number may be the reason for the withdrawal
		f.row.Reject, f.Statement = nil, lexicon.Statement{}
	case f.Outcome == "negative" && f.status != lexicon.Withdrawn:
		f.reject(r.findContradictionIn(row, true))
		f.commentReject = r.disputeNegative(row, hints.NegativeFor(f.test))
	}
	f.reject(r.rejectWrongMethod(row, f))
}

func rejectsNumber(bad *reject.Reject) bool {
	return bad != nil && (bad.Code == lexicon.CodeWrongUnit || bad.Code == lexicon.CodeOutOfRange)
}
