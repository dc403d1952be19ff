package lab

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/table"
	"qianma/nucleic/nucleicpb"
)

// ResultRows validates the rows of a results file, which its source yields with raw values only. A row may be for any test,
// and consecutive rows may belong to one specimen: one for each gene, the control, and the lab's conclusion.
type ResultRows struct {
	source      record.Source
	meaning     *mapping.Meaning
	lexicon     *lexicon.Lexicon
	summary     *record.Summary
	fixed       []string
	results     record.Encoder
	withdrawals record.Encoder // withdrawals need neither an outcome nor times
	at          struct{ tube, lab, test, order, method, status, revision, outcome, tested, reported, zone int }

	table   *mapping.Layout      // nil in JSON and HL7, where rows never inherit values from the row above
	outcome int                  // the outcome column, or -1
	columns []testColumn         // the columns whose headers name a test
	headers hints.UnknownColumns // the classified headers, or JSON names, of the unmapped columns

	published *findingRows

	namesPatients bool
	siteCells     []int // the columns that may name a site
	kindCell      int   // the column of document kinds, or -1
	countryCell   int   // the column of document countries, or -1
	patientCells  []int // the columns of ID numbers

	rows            []labRow // of the current specimen
	bytes           int      // of their cells
	observations    []observation
	lastTestIsOther bool // the last test named was not for SARS-CoV-2 nucleic acid
	notedOtherLab   bool // a row has named a lab other than the options' lab

	method          string // of the last row
	lastMethodDoubt lexicon.Doubt

	surveying bool   // set during Survey, which only collects doubts
	doubts    doubts // of the whole file
}

// labRow is a row that is being evaluated with the other rows of its tube.
type labRow struct {
	record.Row
	findings []observation // of cells whose header names the test
	line     *findingLine  // its results of published tests
}

// testColumn is a column whose header names the test that it holds.
type testColumn struct {
	cell int
	test lexicon.Test
}

const maxSpecimenBytes = 1 << 20

func Open(o *table.Opener, source record.Source) *ResultRows {
	m, s := o.Meaning, o.Summary
	r := &ResultRows{source: source, meaning: m, lexicon: &m.Lexicon, summary: s, fixed: m.Fixed, table: o.Layout, outcome: slices.Index(s.Fields, "outcome")}
	for field, at := range map[string]*int{
		"tube": &r.at.tube, "lab": &r.at.lab, "test": &r.at.test, "order": &r.at.order, "method": &r.at.method, "status": &r.at.status,
		"revision": &r.at.revision, "outcome": &r.at.outcome, "tested_at": &r.at.tested, "reported_at": &r.at.reported, "time_zone": &r.at.zone,
	} {
		*at = m.Kind.At(field)
	}
	r.headers, r.results = hints.UnknownColumns{}, o.Judge
	r.results.Deferred, r.results.Fixed = false, make([]string, len(m.Fixed))
	lenient := *m.Kind
	lenient.Columns = slices.Clone(lenient.Columns)
	for _, c := range []int{r.at.outcome, r.at.tested, r.at.reported} {
		lenient.Columns[c].Required = false
	}
	r.withdrawals = r.results
	r.withdrawals.Kind = &lenient
	for i, header := range s.Header {
		t, ok := m.TestColumn(header)
		_, isMapped := m.Words[m.Key(header)]
		if unknown := !ok && !isMapped; unknown && r.outcome >= 0 && hints.LaterResult.MatchString(header) {
			t, ok = lexicon.Test{Class: lexicon.Threshold}, true // like a Ct value it decides nothing, but may contradict a negative
		}
		if s.Fields[i] != "" || !ok {
			continue
		}
		if r.columns = append(r.columns, testColumn{i, t}); !t.IsForeign() {
			s.Fields[i] = "outcome"
			s.Ignored = slices.DeleteFunc(slices.Clone(s.Ignored), func(name string) bool { return name == celltext.Clip(header) })
		}
	}
	r.published = newFindingRows(r)
	return r
}

func (r *ResultRows) Each(fn func(record.Row) error) error {
	return r.published.Each(fn)
}

// eachResult yields a row for each line, validated as a SARS-CoV-2 result.
func (r *ResultRows) eachResult(fn func(labRow) error) error {
	r.rows, r.observations, r.bytes, r.lastTestIsOther, r.notedOtherLab = r.rows[:0], r.observations[:0], 0, false, false
	var observed []observation
	err := r.source.Each(func(read record.Row) error {
		row := labRow{Row: read}
		for _, c := range read.TestCells {
			row.findings = append(row.findings, observation{name: c.Name, value: c.Value, test: c.Test})
		}
		observed = r.observe(&row, observed[:0])
		namesNoTest := len(observed) > 0 && row.Values[r.at.test] == ""
		nextSpecimen := namesNoTest || len(observed) > 0 && !r.continuesSpecimen(&row, &observed[0])
		full := len(r.rows) == mapping.MaxSpecimenRows || r.bytes > maxSpecimenBytes
		if nextSpecimen || full {
			if err := r.flush(fn); err != nil {
				return err
			}
		}
		for _, o := range observed {
			o.row = len(r.rows)
			r.observations = append(r.observations, o)
		}
		if namesNoTest || len(r.observations) == 0 {
			r.rows = append(r.rows, row)
			return r.flush(fn)
		}
		row.Cells, row.Values, row.Others = slices.Clone(row.Cells), slices.Clone(row.Values), slices.Clone(row.Others)
		r.rows = append(r.rows, row)
		for _, cell := range row.Cells {
			r.bytes += 16 + len(cell)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return r.flush(fn)
}

// observe appends a row's observations of SARS-CoV-2 nucleic acid to seen. A row without any gets its Reject here.
func (r *ResultRows) observe(row *labRow, seen []observation) []observation {
	v := row.Values
	if v == nil {
		if place := cmp.Or(row.Heading, r.otherAbove()); place != "" { // the unreadable row may name no test
			row.Hold(place, reject.SaysOtherTest)
		}
		r.noteUnreadable(row)
		return seen
	}
	for i := range v {
		if i != r.at.outcome && celltext.IsNothing(v[i]) {
			v[i] = ""
		}
		v[i] = cmp.Or(v[i], r.fixed[i])
	}
	r.meaning.CopySameAs(v)
	if omitted := r.meaning.OmitByWord(v); omitted != nil {
		row.Reject = omitted
		return seen
	}
	v[r.at.lab] = r.lexicon.Term("lab", v[r.at.lab])
	r.noteOtherLab(row)
	r.holdRemarked(row)
	if r.published.extractFindings(row) {
		return seen
	}
	own, bad := r.identify(row)
	row.Wanted = bad == nil || bad.Field == "status"
	if bad != nil && bad.Omitted || row.Reject == nil {
		row.Reject = bad
	}
	if row.Reject != nil {
		if !r.surveying || row.Reject.Omitted {
			return seen
		}
		if unidentified := row.Reject == bad; unidentified && own.status != lexicon.Withdrawn {
			r.noteUnknown(v, own.value)
		}
		if row.Wanted {
			if own.outcome, _ = r.lexicon.Outcome(own.value); own.mayBeFinding() { // an unknown word may be a finding
				r.doubts[hints.TubeKey(v[r.at.tube])] = rankVerdict
			}
		}
		return seen
	}
	for _, c := range r.columns {
		row.findings = append(row.findings, observation{name: r.summary.Header[c.cell], value: celltext.Clean(row.Cells[c.cell]), test: c.test})
	}
	var other *observation
	incomplete := incompleteColumn(row.findings)
	for i := range row.findings {
		switch o := &row.findings[i]; {
		case o.value == "" || celltext.IsNothing(o.value):
		case o.test.IsForeign():
			other = o
		case o.test.Class == lexicon.Ambiguous && (own.test.Class == lexicon.Unnamed || r.outcome >= 0):
			row.Reject = unknownTest(o.name)
			return nil
		default:
			// The row's test decides which test "结果(核酸/抗原)" belongs to, and whether "Ct值" is the control's.
			if o.test.Class == lexicon.Ambiguous || o.test.Class == lexicon.Threshold && own.test.Class == lexicon.Control {
				o.test = own.test
			}
			if o.status, o.incomplete, o.unexplained = own.status, incomplete, own.unexplained; o.test.Doubt != lexicon.Explained {
				o.unexplained = o.name
			}
			seen = append(seen, *o)
		}
	}
	switch {
	case own.value == "" && len(seen) == 0 && other != nil:
		row.Reject = r.omitted(other.test, other.name)
	case own.value != "" || len(seen) == 0 || r.outcome >= 0:
		seen = slices.Insert(seen, 0, own)
	}
	for i := range seen {
		if o := &seen[i]; o.value != "" {
			o.outcome, o.err = r.lexicon.Outcome(o.value)
		}
	}
	return seen
}

// noteOtherLab notes, once, that the lab in the options does not replace a row's own lab.
func (r *ResultRows) noteOtherLab(row *labRow) {
	if given := r.fixed[r.at.lab]; given == "" || given == row.Values[r.at.lab] || r.notedOtherLab {
		return
	}
	r.notedOtherLab = true
	how := "ignore its column with --ignore"
	if _, ok := r.source.(*hl7Rows); ok {
		how = "add --ignore MSH-4 --ignore OBX-23 --ignore OBX-15"
	}
	r.summary.Note("own_lab", "line %d names its own lab, and keeps it; to replace it with the one that was given, %s", row.Line, how)
}

// identify finds out which test a row is about, and the state of its result.
func (r *ResultRows) identify(row *labRow) (observation, *reject.Reject) {
	v := row.Values
	o := observation{name: v[r.at.test], value: v[r.at.outcome]}
	line, order := r.lexicon.Test(o.name), r.lexicon.Test(v[r.at.order])
	name := o.name
	if o.test, o.inferred = line.Under(order); !o.inferred && (o.test.Class != line.Class || o.test.Doubt > line.Doubt) {
		name = v[r.at.order]
	}
	if o.test.Class == lexicon.Unidentified && r.meaning.OmitsUnknownTests {
		o.test = lexicon.Test{Class: lexicon.OtherTest}
	}
	method := v[r.at.method]
	o.test.Scan = o.test.Scan && order.Class != lexicon.NucleicAcid && !r.impliesNucleicAcid(method)
	namesNoMethod := o.test.Class == lexicon.Unnamed || o.test.Class == lexicon.Disease
	methodUnknown := namesNoMethod && !r.impliesNucleicAcid(method)
	foreignByOrder := o.test.IsForeign() && !line.IsForeign()
	if foreignByOrder && r.orderMayBeReason(line, name) {
		o.test = lexicon.Test{Class: lexicon.Ambiguous}
	}
	if o.test.Class == lexicon.Disease && order.Class != lexicon.NucleicAcid && r.mayBeRapidAntigen(name, method) {
		o.test = lexicon.Test{Class: lexicon.Ambiguous}
	}
	if o.test.Doubt == lexicon.Unexplained && r.confirmsTest(o.test, method) {
		o.test.Doubt = lexicon.Annotated
	}
	if o.test.Class == lexicon.Remark {
		if _, err := r.lexicon.Outcome(o.value); err == nil { // an outcome is not the answer to a question
			o.test = lexicon.Test{Class: lexicon.Ambiguous}
		}
	}
	immuno := r.lexicon.Test(method).Class >= lexicon.Immunoassay && nucleicpb.NotNucleicAcid(method) // the first check is cached, and rarely true
	otherTestPlace := ""                                                                              // the place that names another test, if the row names none
	unnamed := methodUnknown && o.test.Class == lexicon.Unnamed
	hasOutcomeField := r.outcome >= 0 || r.table == nil && o.value != ""
	switch {
	case unnamed && hasOutcomeField && row.Heading != "": // only a doubt: the heading may say why people were tested
		otherTestPlace = row.Heading
	case o.name == "" && v[r.at.order] == "":
		otherTestPlace = cmp.Or(row.HeldBy(reject.SaysOtherTest), r.otherAbove())
	}
	if row.Release(reject.SaysOtherTest); otherTestPlace != "" {
		row.Hold(otherTestPlace, reject.SaysOtherTest)
	}
	if o.name != "" {
		r.lastTestIsOther = o.test.IsForeign()
	}
	var err error
	switch o.status, err = r.lexicon.Status(v[r.at.status]); {
	case o.test.IsForeign(), o.test.Class == lexicon.Remark:
		return o, r.omitted(o.test, name)
	case o.status == lexicon.Training:
		return o, notProduction()
	case immuno && o.test.Class <= lexicon.Disease:
		return o, omittedTest(lexicon.Test{Class: lexicon.Immunoassay}, method)
	case immuno:
		return o, &reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name), Message: lexicon.Named(name) + " and its method " + lexicon.Named(method) + " do not fit: that is one for antigen or antibodies", Fix: "fix whichever is wrong"}
	case methodUnknown && r.methodDoubt(method) == lexicon.Unexplained:
		return o, &reject.Reject{Code: reject.CodeUnknownTest, Message: "the method " + lexicon.Named(method) + " is not known as one for nucleic acid", Fix: "where it is SARS-CoV-2 nucleic acid, write 新冠核酸 in a column 检测项目"}
	case o.test.Class == lexicon.Unidentified, o.test.Class == lexicon.Ambiguous, o.test.Doubt == lexicon.Unexplained:
		return o, unknownTest(name)
	case otherTestPlace != "":
		return o, reject.Hold{Place: otherTestPlace, Says: reject.SaysOtherTest}.Reject(reject.CodeUnknownTest, ", and the row names none",
			"where it is SARS-CoV-2 nucleic acid, write 新冠核酸 in a column 检测项目, or add --set test=新冠核酸")
	case err != nil:
		return o, r.results.Kind.Columns[r.at.status].Rejects(err)
	}
	if methodUnknown && r.methodDoubt(method) == lexicon.Annotated {
		o.unexplained = method
	} else if o.test.Doubt == lexicon.Annotated {
		o.unexplained = name
	}
	if methodUnknown && o.value != "" {
		return o, r.otherTestColumn(row)
	}
	return o, nil
}

// impliesNucleicAcid reports whether a row's method, or the outcome's header, says nucleic acid.
func (r *ResultRows) impliesNucleicAcid(method string) bool {
	return r.lexicon.Test(method).Class == lexicon.NucleicAcid || r.headerSaysNucleicAcid()
}

// orderMayBeReason reports whether an order that names another test may only say why the person was tested.
func (r *ResultRows) orderMayBeReason(line lexicon.Test, order string) bool {
	namedByHeader := line.Class == lexicon.Unnamed && r.headerSaysNucleicAcid()
	return namedByHeader || lexicon.ReasonWords.MatchString(order)
}

// mayBeRapidAntigen reports whether a test is called rapid, and neither method nor header says what it detects.
func (r *ResultRows) mayBeRapidAntigen(name, method string) bool {
	methodIsOpen := r.lexicon.Test(method).Class < lexicon.NucleicAcid && !nucleicpb.NotNucleicAcid(method)
	return methodIsOpen && lexicon.RapidWords.MatchString(name) && !r.headerSaysNucleicAcid()
}

// confirmsTest reports whether the method or the outcome's header shows that a test is for SARS-CoV-2 nucleic acid.
func (r *ResultRows) confirmsTest(t lexicon.Test, method string) bool {
	if t.Virus && r.lexicon.Test(method).Class == lexicon.NucleicAcid {
		return true
	}
	return r.outcome >= 0 && r.lexicon.Test(r.summary.Header[r.outcome]).IsPlain()
}

// otherAbove returns "a row above" if a table's row could inherit another test from the row above, or else "".
func (r *ResultRows) otherAbove() string {
	if r.table != nil && r.lastTestIsOther {
		return "a row above"
	}
	return ""
}

// methodDoubt is lexicon.MethodDoubt with the last result cached, since most files have one method.
func (r *ResultRows) methodDoubt(method string) lexicon.Doubt {
	if method != r.method {
		r.method, r.lastMethodDoubt = strings.Clone(method), lexicon.MethodDoubt(method)
	}
	return r.lastMethodDoubt
}

func (r *ResultRows) headerSaysNucleicAcid() bool {
	return r.outcome >= 0 && r.lexicon.Test(r.summary.Header[r.outcome]).Class == lexicon.NucleicAcid
}

func omittedTest(t lexicon.Test, name string) *reject.Reject {
	bad := &reject.Reject{Code: "other_test", Subject: lexicon.TestName(name), Message: lexicon.Named(name) + " is no test for SARS-CoV-2 nucleic acid", Fix: `check that this is so; if it is one, say so with --columns: {"NAME OR CODE": "test=nucleic_acid"}`, Omitted: true}
	if t.Class == lexicon.Immunoassay {
		bad.Code, bad.Message, bad.Fix = "not_nucleic_acid", lexicon.Named(name)+" is a test for antigen or antibodies", "nothing: only nucleic-acid tests count here"
	}
	return bad
}

// omitted is omittedTest, with advice for a test that may have been meant as a published test.
func (r *ResultRows) omitted(t lexicon.Test, name string) *reject.Reject {
	bad := omittedTest(t, name)
	if len(r.lexicon.Published.Codes) > 0 && !lexicon.NamesVirus(name) {
		bad.Message += ", and no published test"
		bad.Fix = `check that this is so; if it is one, say so with --columns: {"NAME OR CODE": "test=DISEASE/TEST"}, or "test=nucleic_acid" for SARS-CoV-2`
	}
	return bad
}

func notProduction() *reject.Reject {
	return &reject.Reject{Code: "not_production", Message: "this is a record of training, debugging or quality control", Fix: "check that this is so; if it is a person's result, send it as one", Omitted: true}
}

func partOfResult(name string) *reject.Reject {
	return &reject.Reject{Code: "part_of_result", Subject: lexicon.TestName(name), Message: lexicon.Named(name) + " is part of a result that another row of its tube stands for", Fix: "nothing", Omitted: true}
}

func unknownTest(name string) *reject.Reject {
	return &reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name), Message: "it is not clear whether " + lexicon.Named(name) + " is a test for SARS-CoV-2 nucleic acid",
		Fix: `where it is one, write 新冠核酸 in the column 检测项目; or say with --columns what it is: {"NAME OR CODE": "test=nucleic_acid"} or "test=other"`}
}

// continuesSpecimen reports whether a row belongs to the current specimen. A repeated test with other times or another status starts
// a new report, unless it replaces a withdrawn result, or casts doubt within the same report.
func (r *ResultRows) continuesSpecimen(row *labRow, o *observation) bool {
	if len(r.observations) == 0 {
		return true
	}
	v, first := row.Values, r.rows[r.observations[0].row].Values
	if row.line.effectiveTube != r.rows[r.observations[0].row].line.effectiveTube {
		return false
	}
	for _, c := range []int{r.at.tube, r.at.lab, r.at.revision} {
		inherited := v[c] == "" && r.table != nil && o.test.Class >= lexicon.Gene
		if v[c] != first[c] && !inherited {
			return false
		}
	}
	return !slices.ContainsFunc(r.observations, func(before observation) bool {
		earlier := r.rows[before.row].Values
		switch {
		case before.name != o.name || before.status == lexicon.Withdrawn:
			return false
		case earlier[r.at.reported] != v[r.at.reported]:
			return true
		case before.status != o.status:
			return o.status != lexicon.Preliminary
		}
		return earlier[r.at.tested] != v[r.at.tested] && before.outcome != "" && o.outcome != ""
	})
}

// flush validates the rows of the current specimen, and yields them.
func (r *ResultRows) flush(fn func(labRow) error) error {
	switch {
	case len(r.observations) == 0:
	case r.surveying:
		r.noteDoubt()
		r.noteRejected()
	default:
		r.evaluateSpecimen()
		r.holdPositive()
	}
	if max(len(r.doubts), len(r.meaning.Remarked)) > hints.MaxDoubts {
		return grid.PastLimit("more than %d tubes have rows that cannot be read, or genes, controls or unknown tests that come to no conclusion; fix the rows, sort the file by tube, add the lab's conclusions, and name its tests with --columns", hints.MaxDoubts)
	}
	for _, row := range r.rows {
		if row.Values, row.findings = nil, nil; row.Reject != nil {
			copied := *row.Reject
			copied.Row, row.Reject = row.Number, &copied
		}
		if err := fn(row); err != nil {
			return err
		}
	}
	r.rows, r.observations, r.bytes = r.rows[:0], r.observations[:0], 0
	return nil
}

// evaluateSpecimen encodes each of the lab's conclusions unchanged, so that the province can detect duplicates and conflicts. If there
// is no conclusion, it encodes one row for all genes.
func (r *ResultRows) evaluateSpecimen() {
	first := &r.observations[0]
	unreadableResult := first.outcome == "" && first.status <= lexicon.Corrected && first.test.Class <= lexicon.NucleicAcid
	if len(r.observations) == 1 && unreadableResult {
		r.encode(first, first.value, first.status) // the encoder gives the best error for a bad cell
		return
	}
	c, bad := conclude(r.observations)
	if bad == nil && c.amendsByOneGene(r.observations) && r.lexicon.Test(r.rows[c.lead.row].Values[r.at.order]).Class != lexicon.Gene {
		bad = &reject.Reject{Code: "no_conclusion", Message: lexicon.Named(c.lead.name) + " alone is " + c.status.String() + ", which says nothing of the tube's other genes",
			Fix: `put the other genes or the lab's conclusion in the rows next to it; if the test has no other gene, say so with --columns: {"NAME OR CODE": "test=nucleic_acid"}`}
	}
	if bad == nil {
		bad = r.unnamedConclusion(c)
	}
	if !slices.ContainsFunc(r.observations, func(o observation) bool {
		return o.test.Class != lexicon.Control || !o.controlAmplified() || r.rows[o.row].Values[r.at.test] == ""
	}) { // a control that amplified, separated from its tube's other rows
		c, bad = conclusion{}, nil
	}
	if bad == nil {
		for i := range r.observations {
			if o := &r.observations[i]; o == c.lead {
				r.encode(o, c.outcome, c.status)
				if own := r.rows[o.row].Reject; own != nil && (own.Code == "results_differ" || own.Code == reject.CodeUnconfirmed) {
					bad = own // any of the rows may be the contradicting row
				}
			} else if c.hasFurtherVerdict(o) && r.rows[o.row].JSON == nil {
				r.encode(o, o.outcome, c.status)
			}
		}
	}
	for _, o := range r.observations {
		if row := &r.rows[o.row]; row.JSON == nil && row.Reject == nil {
			row.Reject = cmp.Or(bad, partOfResult(o.name))
		}
	}
	for _, o := range r.observations {
		if row := &r.rows[o.row]; row.JSON != nil && o.isUnaccounted(c.outcome) {
			r.summary.ReportUnread(func() string {
				return record.InLine(lexicon.Named(o.name)+" in", &grid.Record{Sheet: row.Sheet, Line: row.Line})()
			})
		}
	}
	if bad == nil && c.genesDiffer {
		row := &r.rows[c.lead.row]
		r.summary.Note("genes_differ", "line %d: the genes of the tube differ, so its result is inconclusive", row.Line)
		if r.outcome >= 0 { // so that the row is self-contained if the province rejects it
			row.Cells[r.outcome] = "可疑"
		}
	}
}

// hasFurtherVerdict reports whether o is a verdict that is not withdrawn, in a row other than the conclusion's lead.
func (c *conclusion) hasFurtherVerdict(o *observation) bool {
	bothAreVerdicts := c.rank == rankVerdict && o.rank() == rankVerdict
	return bothAreVerdicts && o.status != lexicon.Withdrawn && o.row != c.lead.row
}

func (r *ResultRows) encode(o *observation, outcome string, s lexicon.Status) {
	row := &r.rows[o.row]
	v, enc := row.Values, &r.results
	if outcome == "negative" && s != lexicon.Withdrawn {
		if row.Reject = r.findContradiction(o.rank() == rankVerdict); row.Reject == nil && o.rank() <= r.highestDoubtedRank(v) {
			row.Reject = &reject.Reject{Code: "results_differ", Message: "another row of this tube, such as a gene, a Ct value or the control, is rejected and does not fit a negative result",
				Fix: "ask the lab, and leave one row with its conclusion for the tube"}
		}
		if row.Reject != nil {
			return
		}
	}
	if err := mapping.InZone(v[r.at.zone], enc.Kind, v); err != nil {
		row.Reject = enc.Kind.Columns[r.at.zone].Rejects(err)
		return
	}
	v[r.at.test], v[r.at.order], v[r.at.zone], v[r.at.outcome], v[r.at.status] = "", "", "", outcome, ""
	if s != lexicon.Final {
		v[r.at.status] = s.String()
	}
	if s == lexicon.Withdrawn {
		enc = &r.withdrawals
	}
	if row.JSON, row.Reject = enc.Encode(v); row.Reject == nil && o.unexplained != "" {
		r.summary.NoteName("test_unexplained", "the test in line %d has a code or words that are not known here; it was taken as SARS-CoV-2 nucleic acid, and --columns can say what it is", o.unexplained, row.Line)
	}
}
