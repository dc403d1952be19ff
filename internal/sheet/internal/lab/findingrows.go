package lab

import (
	"cmp"
	"slices"

	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// findingRows turns the findings that findingReader has collected into rows, interleaved with the rows of ResultRows.
// Consecutive lines of one tube are evaluated together.
type findingRows struct {
	*findingReader
	resultEncoder, withdrawalEncoder record.Encoder

	lines  []labRow // of the current tube
	bytes  int
	tube   string
	number int // of the last row
}

// The fields of a finding that a result does not have.
var findingColumns = []schema.Column{{Field: "disease"}, {Field: "value"}, {Field: "unit"}}

func newFindingRows(r *ResultRows) *findingRows {
	encoderFor := func(enc *record.Encoder) record.Encoder {
		k := &schema.Kind{Name: "findings", Columns: slices.Concat(enc.Kind.Columns, findingColumns)}
		return record.NewEncoder(&mapping.Meaning{Kind: k, Fixed: make([]string, len(k.Columns))}, enc.Zone)
	}
	f := &findingRows{findingReader: &findingReader{ResultRows: r}, resultEncoder: encoderFor(&r.results), withdrawalEncoder: encoderFor(&r.withdrawals)}
	f.claimColumns()
	return f
}

func (r *findingRows) Each(fn func(record.Row) error) error {
	r.lines, r.bytes, r.number, r.previous, r.lastTube = r.lines[:0], 0, 0, nil, ""
	r.order = new(ctOrder)
	err := r.eachResult(func(row labRow) error {
		line := cmp.Or(row.line, &findingLine{})
		nextTube := line.tube != "" && line.tube != r.tube
		full := len(r.lines) == mapping.MaxSpecimenRows || r.bytes > maxSpecimenBytes
		if nextTube || full {
			if err := r.flush(fn); err != nil {
				return err
			}
			r.tube = line.tube
		}
		onlyCovid := line.findings == nil && !line.controlFailed && line.unread == nil
		if len(r.lines) == 0 && onlyCovid {
			return r.emit(row, fn)
		}
		row.line, row.Cells, row.Others = line, slices.Clone(row.Cells), slices.Clone(row.Others)
		r.lines, r.bytes = append(r.lines, row), r.bytes+row.Size()
		return nil
	})
	if err == nil {
		err = r.flush(fn)
	}
	r.summary.Rows = r.number
	return err
}

// emit renumbers a row and yields it. One line may produce several rows.
func (r *findingRows) emit(row labRow, fn func(record.Row) error) error {
	r.number++
	r.noteRejected(row.Reject)
	if row.Number = r.number; row.Reject != nil {
		copied := *row.Reject
		copied.Row, row.Reject = row.Number, &copied
	}
	r.nameOrigin(&row.Row)
	return fn(row.Row)
}

// flush validates the current tube's findings, and yields its rows.
func (r *findingRows) flush(fn func(record.Row) error) error {
	var all []*finding
	controlFailed := false
	for _, row := range r.lines {
		for _, f := range row.line.findings {
			bad := f.row.Reject
			f.row = row
			f.row.JSON, f.row.Reject, f.row.Cells, f.row.Path, f.row.Wanted = nil, bad, r.cellsOf(&row, f), FindingsPath, f.test.IsKnown()
			f.row.Held = nil
			f.rejectAmbiguousCt()
			f.row.Release(reject.SaysOtherDisease)
		}
		all, controlFailed = append(all, row.line.findings...), controlFailed || row.line.controlFailed
		r.noteRejected(row.Reject)
		r.noteRejected(row.line.unread)
	}
	for _, f := range all {
		if f.commentReject != nil && !slices.ContainsFunc(all, func(g *finding) bool {
			return g.Outcome == "positive" && g.test.Disease == f.test.Disease && !g.test.Methods.Excludes(f.test.Methods)
		}) {
			f.reject(f.commentReject)
		}
	}
	for _, f := range all {
		if f.isMeasurement || f.isOrderPart {
			r.attachMeasurement(f, all)
		}
	}
	r.holdNegatives(all, controlFailed)
	for i, f := range all {
		if f.row.Reject == nil {
			r.conclude(f, all[:i], all[i+1:], controlFailed)
		}
	}
	for _, f := range all {
		r.holdFinding(f, all)
	}
	for _, row := range r.lines {
		original := row
		if row.Cells = r.cellsOf(&row, nil); !row.line.onlyFindings {
			if err := r.emit(row, fn); err != nil {
				return err
			}
		}
		for _, f := range row.line.findings {
			if err := r.emit(f.row, fn); err != nil {
				return err
			}
		}
		if err := r.emitUnread(original, fn); err != nil {
			return err
		}
	}
	r.lines, r.bytes = r.lines[:0], 0
	return nil
}

// noteRejected records that the current tube has a row that needs fixing.
func (r *findingRows) noteRejected(bad *reject.Reject) {
	needsFix := bad != nil && !bad.Omitted
	if !needsFix || len(r.lexicon.Published.All) == 0 || len(r.seen.rejected) > hints.MaxDoubts {
		return
	}
	if r.seen.rejected == nil {
		r.seen.rejected = map[uint64]bool{}
	}
	r.seen.rejected[hints.TubeKey(r.tube)] = true
}

// holdNegatives rejects the negative findings of a tube that has any rejected row.
func (r *findingRows) holdNegatives(all []*finding, controlFailed bool) {
	var negatives []*finding
	for i, f := range all {
		trial := *f
		if trial.row.Reject == nil {
			r.conclude(&trial, all[:i], all[i+1:], controlFailed)
		}
		if r.noteRejected(trial.row.Reject); trial.row.Reject == nil && f.Outcome == "negative" && f.status != lexicon.Withdrawn {
			negatives = append(negatives, f)
		}
	}
	for _, f := range negatives {
		if r.seen.rejected[hints.TubeKey(r.tube)] || len(r.seen.rejected) > hints.MaxDoubts {
			f.reject(&reject.Reject{Code: "results_differ", Message: lexicon.Named(f.name) + " is negative, and another row of its tube is rejected", Fix: "fix that row, and upload both again"})
		}
	}
}

// cellsOf returns a line's cells for one finding, with the cells of the line's other rows blanked, so that each rejected row
// can be fixed separately. If f is nil, it returns the cells for SARS-CoV-2.
func (r *findingRows) cellsOf(row *labRow, f *finding) []string {
	cells := slices.Clone(row.Cells)
	for _, other := range row.line.findings {
		for _, cell := range other.cells {
			if other != f {
				cells[cell] = ""
			}
		}
	}
	if f == nil || f.cells == nil {
		return cells
	}
	for i, field := range r.summary.Fields {
		if field != "outcome" && field != "test" {
			continue
		}
		own := slices.Contains(f.cells, i)
		unread := slices.Contains(row.line.unreadHeaders, r.summary.Header[i])
		isControl := func(c testColumn) bool { return c.cell == i && c.test.Class == lexicon.Control }
		if !own && !unread && !slices.ContainsFunc(r.ResultRows.columns, isControl) {
			cells[i] = ""
		}
	}
	return cells
}

// sameTest reports whether two findings are for the same test at the same lab.
func (r *findingRows) sameTest(f, g *finding) bool {
	return f.test == g.test && (f.values[r.at.lab] == g.values[r.at.lab] || f.values[r.at.lab] == "")
}

// attachMeasurement attaches a measured value to its report's conclusion: the last conclusion above it, or else the first below. An error
// in either rejects both.
func (r *findingRows) attachMeasurement(f *finding, all []*finding) {
	var lead *finding
	below := false
	for _, g := range all {
		below = below || g == f
		if r.concludes(g, f) && (lead == nil || !below) {
			lead = g
		}
	}
	switch bad := f.row.Reject; {
	case !f.test.IsKnown(), bad != nil && (bad.Omitted || lead == nil):
	case lead == nil && f.isOrderPart:
		f.reject(&reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(f.name), Message: "it is not clear whether " + lexicon.Named(f.name) + " is the test of its order",
			Fix: `say with --columns what it is: {"NAME OR CODE": "test=` + f.test.Disease + "/" + f.test.ID + `"} or "test=other"`})
	case lead == nil && f.Outcome == "":
		f.reject(noConclusion(&observation{name: f.name}))
	case lead == nil:
	case bad != nil:
		lead.reject(bad)
	case f.lowCt && lead.Outcome == "negative" && lead.status != lexicon.Withdrawn,
		f.isOrderPart && lead.Outcome == "negative" && f.isReadAsNonNegative(),
		!f.isOrderPart && !lead.Add(f.Statement):
		lead.reject(contradiction(&observation{name: f.name}, "says otherwise than "+lexicon.Named(lead.name)))
		f.reject(lead.row.Reject)
	default:
		lead.status = max(lead.status, f.status)
		f.reject(cmp.Or(lead.row.Reject, partOfResult(f.name)))
		inOutcomeColumn := r.outcome >= 0 && lead.cells == nil
		if inOutcomeColumn && lead.row.Reject == nil && f.Number != "" { // so that the cell is complete if the row is rejected
			lead.row.Cells[r.outcome] = lead.Statement.String()
		}
	}
}

// concludes reports whether lead is a conclusion in the same report as f.
func (r *findingRows) concludes(lead, f *finding) bool {
	if !lead.isConclusion() || !r.sameTest(f, lead) {
		return false
	}
	reported := f.values[r.at.reported]
	sameTime := reported == "" || reported == lead.values[r.at.reported]
	return sameTime && (f.status == lexicon.Withdrawn) == (lead.status == lexicon.Withdrawn)
}

func (f *finding) isConclusion() bool { return !f.isMeasurement && !f.isOrderPart }

func (f *finding) isReadAsNonNegative() bool { return f.Outcome != "" && f.Outcome != "negative" }

// hasPositiveCt reports whether the finding has a Ct value that no negative has.
func (f *finding) hasPositiveCt() bool {
	return f.lowCt || f.test.IsCt() && parse.IsCtBelow(f.Number, parse.CtPositive)
}

// conclude validates and encodes a finding that represents its test, given the tube's findings above and below it.
func (r *findingRows) conclude(f *finding, above, below []*finding, controlFailed bool) {
	replaces := func(old, next *finding) bool {
		bothConclude := old.isConclusion() && next.isConclusion()
		reissued := old.status == lexicon.Withdrawn && next.status <= lexicon.Corrected
		return r.sameTest(old, next) && bothConclude && reissued
	}
	if slices.ContainsFunc(above, func(g *finding) bool { return replaces(g, f) }) {
		f.status = lexicon.Corrected
	}
	switch negative := f.Outcome == "negative" && f.status != lexicon.Withdrawn; {
	case slices.ContainsFunc(below, func(g *finding) bool { return replaces(f, g) && g.row.Reject == nil }):
		f.reject(partOfResult(f.name))
	case negative && controlFailed:
		f.reject(contradiction(&observation{name: "内标"}, "has failed, so the negative is not valid"))
	case negative && f.hasPositiveCt():
		f.reject(contradiction(&observation{name: f.name}, "has a Ct value that does not fit a negative result"))
	default:
		r.encode(f)
	}
}

func (r *findingRows) encode(f *finding) {
	v, enc := slices.Clone(f.values), &r.resultEncoder
	if err := mapping.InZone(v[r.at.zone], r.results.Kind, v); err != nil {
		f.reject(enc.Kind.Columns[r.at.zone].Rejects(err))
		return
	}
	v[r.at.test], v[r.at.outcome] = f.test.ID, f.Outcome
	if revision, _ := parse.Ordinal(cmp.Or(v[r.at.revision], "1"), nil); revision != "" && revision != "1" { // findings have no revision field
		f.status = max(f.status, lexicon.Corrected)
	}
	for _, c := range []int{r.at.order, r.at.zone, r.at.status, r.at.method, r.at.revision} {
		v[c] = ""
	}
	if f.status != lexicon.Final {
		v[r.at.status] = f.status.String()
	}
	if f.status == lexicon.Withdrawn {
		enc, f.Number, f.Unit = &r.withdrawalEncoder, "", ""
	}
	f.row.JSON, f.row.Reject = enc.Encode(append(v, f.test.Disease, f.Number, f.Unit))
}
