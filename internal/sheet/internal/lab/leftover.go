package lab

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
)

// A line with a published test may have a further result, under a header that names no known test. That result is not
// guessed, and is not dropped silently.

// hadFindings reports whether this is a file of rejected rows whose lines may have had findings in the original file.
func (r *findingReader) hadFindings() bool { return r.meaning.Mended && len(r.columns) > 0 }

// markUnread records a cell that was not read into any row.
func (r *findingReader) markUnread(row *labRow, header string) {
	if len(r.lexicon.Published.All) > 0 && !r.meaning.IsSilenced(header) {
		row.line.unreadHeaders = append(row.line.unreadHeaders, header)
	}
}

// findUnreadResults finds the results in a line that were not read into any row.
func (r *findingReader) findUnreadResults(row *labRow, beside []observation) {
	line := row.line
	defer line.rejectUnread()
	if len(line.findings) == 0 && !r.hadFindings() {
		r.markVirusColumnsUnread(row)
		return
	}
	if _, isHL7 := r.source.(*hl7Rows); isHL7 {
		return
	}
	onePositive := len(line.findings) == 1 && line.findings[0].Outcome == "positive"
	for _, o := range row.Others {
		column := r.unknownColumn(o.Name)
		read := column.Flags && onePositive || slices.ContainsFunc(beside, func(b observation) bool { return b.name == o.Name })
		if read || !column.Watched || column.Descriptive {
			continue
		}
		signal := (column.Channel || column.Finding) && parse.IsCtBelow(o.Cell, parse.CtPositive)
		if r.isNonNegative(o.Cell) || r.isLaterResult(o) || signal {
			r.markUnread(row, o.Name)
		}
	}
}

// isNonNegative reports whether a cell reads as an outcome other than negative.
func (r *findingReader) isNonNegative(cell string) bool {
	outcome, err := r.lexicon.Outcome(cell)
	return err == nil && outcome != "negative"
}

// markVirusColumnsUnread keeps a result of SARS-CoV-2 from being omitted with a line of another test.
func (r *findingReader) markVirusColumnsUnread(row *labRow) {
	if len(row.Others) == 0 || !r.lexicon.Test(row.Values[r.at.test]).IsForeign() {
		return
	}
	for _, o := range row.Others {
		if t := r.lexicon.Test(o.Name); t.Virus && t.Class == lexicon.NucleicAcid && !r.meaning.IsSilenced(o.Name) {
			if said, _ := r.lexicon.Outcome(o.Cell); said != "" { // any other cell is not a result
				row.line.unreadHeaders = append(row.line.unreadHeaders, o.Name)
			}
		}
	}
}

func (line *findingLine) rejectUnread() {
	var names, fixes []string
	for _, header := range line.unreadHeaders {
		names, fixes = append(names, lexicon.Named(header)), append(fixes, reject.HowToIgnore(header))
	}
	if names != nil {
		line.unread = &reject.Reject{Code: "results_differ", Message: "the cell under " + strings.Join(names, " and ") + " is read into no result, so no negative of its line is sent",
			Fix: "if it is a result, write it in a row that names its test; if not, " + strings.Join(fixes, " and ")}
	}
}

// emitUnread yields a rejected row for a line's unread results, unless another of its rows already reports them.
func (r *findingRows) emitUnread(row labRow, fn func(record.Row) error) error {
	bad := row.line.unread
	coversUnread := func(b *reject.Reject) bool {
		if b == nil {
			return false
		}
		return strings.Contains(b.Message, bad.Message) || b.Code == reject.CodeExcluded || b.Code == notProduction().Code
	}
	if bad == nil || coversUnread(row.Reject) || slices.ContainsFunc(row.line.findings, func(f *finding) bool { return coversUnread(f.row.Reject) }) {
		return nil
	}
	row.JSON, row.Reject, row.Wanted = nil, bad, false
	return r.emit(row, fn)
}

// takeVirusColumn finds the result of SARS-CoV-2 in a line whose own outcome is a finding.
func (r *findingReader) takeVirusColumn(row *labRow, beside []observation) *observation {
	all := slices.Clone(beside)
	for _, o := range row.Others {
		if r.unknownColumn(o.Name).Virus {
			all = append(all, observation{name: o.Name, value: o.Cell, test: r.lexicon.Test(o.Name)})
		}
	}
	for _, o := range all {
		ofCovid := o.test.Virus && o.test.Class == lexicon.NucleicAcid
		if ofCovid && o.value != "" && !celltext.IsNothing(o.value) {
			r.summary.Unignore(o.name)
			row.Others = slices.DeleteFunc(slices.Clone(row.Others), func(c record.OtherCell) bool { return c.Name == o.name })
			return &o
		}
	}
	return nil
}

// hasLowCtAfter reports whether the next column names no test, and has a Ct value too low for a negative.
func (r *findingReader) hasLowCtAfter(row *labRow, c testColumn) bool {
	return !c.test.Listed.Test.Methods.Immuno && slices.ContainsFunc(r.ResultRows.columns, func(next testColumn) bool {
		return next.cell == c.cell+1 && next.test.IsBareCt() && parse.IsCtBelow(celltext.Clean(row.Cells[next.cell]), parse.CtPositive)
	})
}

// rejectBareDashes gives a rejected row to each bare - in the column of a test: it may be a negative.
func (r *findingReader) rejectBareDashes(row *labRow, beside []observation) {
	line, v := row.line, row.Values
	check := func(name, text string, cells ...int) {
		if celltext.Plain(celltext.Clean(text)) != "-" {
			return
		}
		f := &finding{test: lexicon.UnlistedTest, name: name, cells: cells, values: slices.Clone(v)}
		f.reject(&reject.Reject{Code: "invalid", Message: "a bare - under " + lexicon.Named(f.name) + " is a negative result, or a cell without one", Fix: "write 阴性, or empty the cell"})
		line.findings = append(line.findings, f)
	}
	for _, c := range r.columns {
		if c.test.Listed.Test.IsKnown() && !c.test.Listed.Measure {
			check(r.summary.Header[c.cell], row.Cells[c.cell], c.cell)
		}
	}
	for _, o := range beside {
		if o.test.Listed.Test.IsKnown() && !o.test.Listed.Measure {
			check(o.name, o.value)
		}
	}
	switch {
	case len(r.lexicon.Published.All) > 0 && r.lexicon.Test(v[r.at.test]).IsForeign():
		for _, o := range row.Others {
			if t := r.lexicon.Test(o.Name); t.Virus && t.Class == lexicon.NucleicAcid && !r.meaning.IsSilenced(o.Name) {
				check(o.Name, o.Cell)
			}
		}
	case !line.onlyFindings || len(line.findings) == 0 || v[r.at.test] != "":
	case row.OfVirus:
		check("outcome", v[r.at.outcome])
	case r.outcome >= 0 && r.lexicon.Test(r.summary.Header[r.outcome]).Virus:
		check(r.summary.Header[r.outcome], row.Cells[r.outcome], r.outcome)
	}
}

func (r *findingReader) isLaterResult(o record.OtherCell) bool {
	_, err := r.lexicon.Outcome(o.Cell)
	return err == nil && hints.LaterResult.MatchString(o.Name)
}
