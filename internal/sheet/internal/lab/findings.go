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
	test    *lexicon.PublishedTest
	name    string
	measure bool // it has the test's measured value; the conclusion may be in another line
	part    bool // it is an unidentified part of an order for the test, and decides nothing
	status  lexicon.Status
	values  []string // of its line
	cells   []int    // its columns, in a table with a column for each test
	row     labRow
	among   *ctOrder // for a bare Ct value, the order of its tube's lines

	lowCt    bool           // it has an unsent Ct value that is too low for a negative
	remarked *reject.Reject // rejects a negative, unless another test of the tube has found the disease
}

// findingLine has the data in one line of the file that is not about SARS-CoV-2.
type findingLine struct {
	tube     string
	under    string // the last tube that it or a line above names
	findings []*finding
	whole    bool           // the line has only findings
	failed   bool           // an internal control did not amplify
	left     []string       // headers of the cells that no row has read
	unread   *reject.Reject // the Reject for the cells in left
}

// findingReader extracts the published tests from a file's lines, before ResultRows sees them.
type findingReader struct {
	*ResultRows
	columns []testColumn // of published tests
	before  *finding     // the previous line's finding

	lastTube string
	order    *ctOrder // of lastTube's lines
	seen     otherDiseases
}

// takeColumns claims the columns of published tests. A bare Ct column belongs to the test before it, if the order is clear.
func (r *findingReader) takeColumns() {
	var rest []testColumn
	ours := r.outcome >= 0 || slices.ContainsFunc(r.ResultRows.columns, func(c testColumn) bool { return c.test.Virus || c.test.Class == lexicon.Gene })
	var order ctOrder
	for _, header := range r.summary.Header { // an ignored test may have a Ct value too
		order.add(header, r.lexicon.Test(header))
	}
	paired := !ours && order.isClear()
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
	r.ResultRows.columns, r.meaning.OnlyFindings = rest, !ours && len(r.columns) > 0
}

// other removes the first unread cell whose header matches from row.Others, and returns it.
func (r *findingReader) other(row *labRow, header *lazyregexp.Regexp) (name, cell string) {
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
	_, disease := r.other(row, hints.DiseaseHeader)
	id := r.lexicon.Published.Diseases[celltext.Folded(disease)]
	if t := r.lexicon.Test(*name).Listed.Test; disease != "" && (t == nil || t.Disease != id) {
		*name = cmp.Or(id, disease) + "/" + *name
	}
}

// listed returns the published test of a line's outcome column. If the line's test name is ambiguous, its order decides.
func (r *findingReader) listed(v []string) (l lexicon.Listing, part bool) {
	line, order := r.lexicon.Test(v[r.at.test]), r.lexicon.Test(v[r.at.order])
	ordered := order.Listed.Test
	switch ct := (lexicon.Listing{Test: ordered, Measure: true, Unit: lexicon.UnitCt}); {
	case line.Listed.Test != nil, line.Virus:
		return line.Listed, false
	case line.Class == lexicon.Threshold && ordered != nil:
		return ct, false
	case line.Class == lexicon.Threshold && order.Class <= lexicon.Unidentified && r.followsFinding(v[r.at.tube]):
		ct.Test = r.before.test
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
	if r.before == nil || tube != "" && tube != r.before.values[r.at.tube] {
		return false
	}
	return len(r.observations) == 0 || r.rows[r.observations[0].row].Values[r.at.tube] != r.before.values[r.at.tube]
}

// take records the findings of a line, and reports whether the line has nothing else.
func (r *findingReader) take(row *labRow) bool {
	r.nameDisease(row)
	v, line := row.Values, &findingLine{tube: row.Values[r.at.tube]}
	row.line = line
	own, part := r.listed(v)
	r.follow(line.tube)
	line.under = r.lastTube
	if r.before = nil; own.Test != nil {
		r.before, r.foreign = r.own(row, own, part), true
	}
	if name := v[r.at.test]; name != "" && len(r.lexicon.Published.All) > 0 {
		t := r.lexicon.Test(name)
		if r.order.add(name, t); own.Test != nil && t.IsBareCt() && r.lexicon.Test(v[r.at.order]).Listed.Test == nil {
			r.before.among = r.order
		}
	}
	blank := v[r.at.test] == "" && (v[r.at.outcome] == "" || celltext.IsNothing(v[r.at.outcome]))
	line.whole = own.Test != nil || blank
	line.failed = r.hasFailed(observation{name: v[r.at.test], value: v[r.at.outcome], test: r.lexicon.Test(v[r.at.test])})
	var cells []observation // of published tests
	for _, c := range r.columns {
		if cell := celltext.Clean(row.Cells[c.cell]); cell != "" && !celltext.IsNothing(cell) {
			f := r.add(row, c.test.Listed, r.summary.Header[c.cell], cell)
			f.cells, cells = append(f.cells, c.cell), append(cells, observation{name: f.name, value: cell, test: c.test})
			f.lowCt = f.lowCt || r.hasLowCtAfter(row, c)
		}
	}
	beside := slices.Clone(row.findings)
	for _, c := range r.ResultRows.columns {
		beside = append(beside, observation{name: r.summary.Header[c.cell], value: celltext.Clean(row.Cells[c.cell]), test: c.test})
	}
	var virus *observation
	if own.Test != nil && own.Test != lexicon.AnyTest {
		virus = r.takeVirusColumn(row, beside)
	}
	stray := own.Test == nil && line.whole && r.leaveStrayCts(row, beside)
	for _, o := range beside {
		switch line.failed = line.failed || r.hasFailed(o); {
		case o.value == "", celltext.IsNothing(o.value), o.test.Class == lexicon.Control:
		case o.test.Listed.Test != nil:
			r.add(row, o.test.Listed, o.name, o.value)
			r.summary.Unignore(o.name)
		case o.test.Class == lexicon.OtherTest && !lexicon.NamesPathogen(o.name) && r.isAmongFindings(line):
			if r.isNonNegative(o.value) || lexicon.NamesPathogen(o.value) {
				r.leave(row, o.name)
			}
		case stray:
		case own.Test == nil:
			line.whole = false
			if said, _ := r.lexicon.Outcome(o.value); o.test.Class == lexicon.Panel && said != "negative" && !lexicon.NamesVirus(o.value) {
				r.leave(row, o.name)
			}
		case virus != nil && o.test.Virus && o.test.Class != lexicon.Panel:
		case r.isOfUnrelatedPathogen(&o):
		case o.test.Class == lexicon.Threshold && (virus != nil || r.hasRival(row, own.Test)): // it may belong to either test
			r.leave(row, o.name)
		case o.test.Class == lexicon.Threshold && hints.LaterResult.MatchString(o.name):
			r.add(row, lexicon.Listing{Test: own.Test, Measure: true}, o.name, o.value)
		case o.test.Class == lexicon.Threshold && !o.test.Virus:
			r.add(row, lexicon.Listing{Test: own.Test, Measure: true, Unit: lexicon.UnitCt}, o.name, o.value)
		default: // only a gene that agrees is part of the finding
			if said, _ := r.lexicon.Outcome(o.value); o.test.Virus || o.test.Class != lexicon.Gene || said != r.before.Outcome {
				r.leave(row, o.name)
			}
		}
	}
	r.accountFor(row, beside)
	row.findings = slices.DeleteFunc(slices.Clone(row.findings), func(o observation) bool { return o.test.Listed.Test != nil })
	if line.whole && len(line.findings) == 0 && len(r.columns) > 0 {
		r.doubtBlankWithdrawal(row)
	}
	r.doubtDashes(row, beside)
	line.whole = line.whole && len(line.findings) > 0
	for _, f := range line.findings {
		r.screen(row, f)
	}
	if virus != nil {
		v[r.at.test], v[r.at.order], v[r.at.outcome], line.whole = virus.name, "", virus.value, false
	}
	if beside = append(beside, cells...); r.surveying {
		r.noteDiseases(row, beside)
	}
	r.doubtPanel(row)
	if r.doubtWithdrawal(row); !line.whole {
		r.holdUnnamed(row, beside)
	}
	return line.whole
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
	return o.failed()
}

// own returns the finding in a line's outcome column, with the value, unit and flag beside it.
func (r *findingReader) own(row *labRow, l lexicon.Listing, part bool) *finding {
	v := row.Values
	name := cmp.Or(v[r.at.test], v[r.at.order])
	if _, unit := r.other(row, hints.UnitHeader); !celltext.IsNothing(unit) {
		l.Unit = cmp.Or(unit, l.Unit)
	}
	cell := v[r.at.outcome]
	if _, err := r.lexicon.FindingOutcome(cell); part && err != nil { // the meaning of its number is unknown
		cell = ""
	}
	f := r.add(row, l, name, cell)
	if header, number := r.other(row, hints.ValueHeader); number != "" && !part && r.hasRival(row, l.Test) {
		r.leave(row, header)
	} else if number != "" && !part {
		if unit := lexicon.HeadedUnit.FindStringSubmatch(celltext.Plain(header)); unit != nil {
			l.Unit = cmp.Or(l.Unit, unit[1])
		}
		r.add(row, l, name, number)
	}
	if f.Outcome == "" && f.Number != "" && !l.Measure {
		_, flag := r.other(row, lexicon.FlagHeader)
		f.Outcome, _ = r.lexicon.FindingOutcome(flag) // any other flag is not an outcome
	}
	f.part = part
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
		line.findings = append(line.findings, &finding{test: l.Test, name: name, measure: true, values: slices.Clone(row.Values)})
	}
	f := line.findings[i]
	if l.Test == lexicon.AnyTest {
		f.reject(lexicon.TestsUnknown())
		f.row.Reject.Subject = lexicon.TestName(name)
		return f
	}
	said, err := r.lexicon.Statement(cell)
	if l.Test == lexicon.UnlistedTest {
		f.reject(unlistedName(name))
		return f
	}
	numbered := said.Number != "" || slices.Contains(lexicon.NoSignal, celltext.WordKey(cell))
	if said.Unit = cmp.Or(said.Unit, l.Unit); err == nil {
		isUnsentCt := l.Test.Number == nil && !l.Test.Methods.Immuno && lexicon.UnitKey(said.Unit) == "ct"
		if isUnsentCt && parse.IsCtBelow(said.Number, parse.CtPositive) {
			f.lowCt = true
		}
		err = l.Test.Measure(&said)
	}
	onlyNumber := said.Outcome == "" && numbered
	f.measure = f.measure && (l.Measure || onlyNumber)
	if err != nil {
		f.reject(unreadable(&observation{name: name, value: cell, err: err}))
	} else if !f.Add(said) {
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
		f.reject(r.contraryIn(row, true))
		f.remarked = r.disputeNegative(row, hints.NegativeFor(f.test))
	}
	f.reject(r.otherMethod(row, f))
}

func rejectsNumber(bad *reject.Reject) bool {
	return bad != nil && (bad.Code == lexicon.CodeWrongUnit || bad.Code == lexicon.CodeOutOfRange)
}
