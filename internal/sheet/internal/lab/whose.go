package lab

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
)

// 核酸, N基因 and 结论 mean SARS-CoV-2 only if neither their tube nor their title has another disease. Otherwise a tube's result
// must be supported by a name that says SARS-CoV-2.

// otherDiseases records where the first pass over a file found other diseases.
type otherDiseases struct {
	everywhere bool            // too many tubes have another disease to track them singly
	rejected   map[uint64]bool // tubes with a rejected row
	tubes      map[uint64]bool // with a test of any other pathogen, by TubeKey
}

// noteDiseases records whether a line's tube has another pathogen's test. beside has the line's other results.
func (r *findingReader) noteDiseases(row *labRow, beside []observation) {
	name := row.Values[r.at.test]
	hasOtherPathogen := r.lexicon.Test(name).IsForeign() && lexicon.NamesPathogen(name) || slices.ContainsFunc(beside, r.isOtherPositive)
	for _, f := range row.line.findings {
		if f.test.Methods.Immuno && r.headerSaysNucleicAcid() { // 核酸结果 is not the result of 甲流抗原
			continue
		}
		hasOtherPathogen = hasOtherPathogen || f.test != lexicon.AnyTest || lexicon.NamesPathogen(f.name)
	}
	if !hasOtherPathogen || r.seen.everywhere {
		return
	}
	if r.seen.tubes == nil {
		r.seen.tubes = map[uint64]bool{}
	}
	r.seen.tubes[hints.TubeKey(r.lastTube)] = true
	r.seen.everywhere = len(r.seen.tubes) > hints.MaxDoubts
}

// isOtherPositive reports whether a cell says that another pathogen was found, and not by its antigen or antibodies.
func (r *findingReader) isOtherPositive(o observation) bool {
	if o.test.Class != lexicon.OtherTest || o.value == "" {
		return false
	}
	said, _ := r.lexicon.Statement(o.value) // an unparsable cell is not a positive
	return said.Outcome == "positive" && lexicon.NamesPathogen(o.name)
}

// holdUnnamed holds a line that may be about another disease, and releases that hold from any other line.
func (r *findingReader) holdUnnamed(row *labRow, beside []observation) {
	place := cmp.Or(row.HeldBy(reject.SaysOtherDisease), r.otherDisease(row))
	if place == "" {
		return
	}
	row.Release(reject.SaysOtherDisease)
	v := row.Values
	order := r.lexicon.Test(v[r.at.order])
	t, _ := r.lexicon.Test(v[r.at.test]).Under(order)
	own, _ := r.lexicon.Outcome(v[r.at.outcome]) // an unknown word is not a negative
	switch {
	case t.Virus, t.Class >= lexicon.Control, t.Class == lexicon.Remark, order.Virus && order.Class != lexicon.Panel:
	case row.OfVirus, r.outcome >= 0 && r.lexicon.Test(r.summary.Header[r.outcome]).Virus:
	case slices.ContainsFunc(row.Others, func(o record.OtherCell) bool {
		return r.unknownColumn(o.Name).Disease && lexicon.NamesVirusAlone(o.Cell)
	}):
	case own == "negative" && t.Class == lexicon.Unnamed && slices.ContainsFunc(beside, r.isOtherPositive): // a negative cannot be the conclusion of that positive
	default:
		row.Hold(place, reject.SaysOtherDisease)
	}
}

// otherDisease returns the place that links a line to another disease, or "" if there is none.
func (r *findingReader) otherDisease(row *labRow) string {
	switch {
	case r.meaning.Mention != "":
		return r.meaning.Mention
	case r.seen.everywhere:
		return "another result of the file or message"
	case r.seen.tubes != nil && r.seen.tubes[hints.TubeKey(r.lastTube)]:
		return "another result of the tube"
	case row.Heading != "" && r.meaning.HeadsPathogen:
		return row.Heading
	}
	for _, o := range row.Others {
		severalDiseases := r.unknownColumn(o.Name).Disease && lexicon.NamesVirus(o.Cell) && !lexicon.NamesVirusAlone(o.Cell)
		if severalDiseases && r.isAboutRow(o.Name) {
			return o.String()
		}
	}
	if hints.MentionsDisease(r.meaning, row.Values[r.at.order]) {
		return "the order"
	}
	if cell := hints.Dispute(r.meaning, row.Others, hints.OfCovid()); cell != nil {
		return cell.String()
	}
	return ""
}

// unnamedConclusion rejects the current specimen if one of its rows may be about another disease, and no observation that
// names SARS-CoV-2 supports the conclusion.
func (r *ResultRows) unnamedConclusion(c conclusion) *reject.Reject {
	inconclusivePanel := c.rank == rankPanel && c.outcome == "inconclusive" && c.status != lexicon.Withdrawn
	if len(r.lexicon.Published.All) > 0 && inconclusivePanel {
		return &reject.Reject{Code: "no_conclusion", Message: lexicon.Named(c.lead.name) + " does not say which pathogen is in doubt", Fix: "write a row for SARS-CoV-2 alone"}
	}
	place, supported := "", false
	for i := range r.observations {
		o := &r.observations[i]
		held := r.rows[o.row].HeldBy(reject.SaysOtherDisease)
		place = cmp.Or(place, held)
		ofCovid := held == "" || o.test.Virus
		supported = supported || ofCovid && o.supports(c)
	}
	if place == "" {
		return nil
	}
	for _, o := range r.observations {
		if row := &r.rows[o.row]; supported {
			row.Release(reject.SaysOtherDisease)
		} else {
			row.Wanted = false
		}
	}
	if supported {
		return nil
	}
	return reject.Hold{Place: place, Says: reject.SaysOtherDisease}.Reject(reject.CodeUnknownTest, ", and "+lexicon.Named(c.lead.name)+" does not name SARS-CoV-2",
		`write what was tested in a column 检测项目, such as 新冠核酸 or 新冠N基因; or say it with --columns: {"NAME": "test=nucleic_acid"}, "test=gene" or "test=other"`)
}

// supports reports whether an observation of SARS-CoV-2 supports a conclusion that it has not contradicted.
func (o *observation) supports(c conclusion) bool {
	switch {
	case o == c.lead:
		return true
	case o.test.Class == lexicon.Control:
		return false
	case c.status == lexicon.Withdrawn:
		return o.status == lexicon.Withdrawn
	case c.outcome == "negative":
		return true
	}
	return o.rank() != rankPanel && (o.outcome == c.outcome || o.contradictsNegative(parse.CtControl))
}

// rememberTube remembers the tube for the lines below, which may omit it.
func (r *findingReader) rememberTube(tube string) {
	if tube != "" && tube != r.lastTube {
		r.lastTube, r.order = strings.Clone(tube), new(ctOrder)
	}
}
