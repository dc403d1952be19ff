package lab

import (
	"encoding/json"
	"slices"

	"qianma/internal/domain/identity"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// NameOrigins has each result carry the document in its ID column or in PID-3, and the site's ID under 送检单位,
// under a swab's header for its site, or in ORC-21, so that the province can find its tube among others with that number.
func (r *ResultRows) NameOrigins() {
	r.namesPatients = true
	swabs := schema.Kinds["registrations"]
	cellsOf := func(field string, moreHeaders ...string) (cells []int) {
		headers := slices.Concat(swabs.Columns[swabs.At(field)].Headers, moreHeaders)
		for i, header := range r.summary.Header {
			isSame := func(name string) bool { return r.meaning.Key(name) == r.meaning.Key(header) }
			if r.summary.Fields[i] == "" && slices.ContainsFunc(headers, isSame) {
				cells = append(cells, i)
			}
		}
		return cells
	}
	r.patientCells, r.siteCells = cellsOf(parse.DocumentNumber), cellsOf("site", siteHeader)
	r.kindCell, r.countryCell = append(cellsOf(parse.DocumentKind), -1)[0], append(cellsOf(parse.DocumentCountry), -1)[0]
	for i, header := range r.summary.Header {
		explainsPatient := r.patientCells != nil && (i == r.kindCell || i == r.countryCell)
		if slices.Contains(r.patientCells, i) || explainsPatient || slices.Contains(r.siteCells, i) {
			r.summary.Ignored = slices.DeleteFunc(slices.Clone(r.summary.Ignored), func(name string) bool { return name == celltext.Clip(header) })
		}
	}
}

const siteHeader = "送检单位"

// nameOrigin adds its patient and its site to a row. It rejects a result whose only clue is an unreadable document, because
// its tube number alone could match another person.
func (r *ResultRows) nameOrigin(row *record.Row) {
	if !r.namesPatients || row.JSON == nil && row.Held == nil {
		return
	}
	var fields []byte
	patient, isUnclear := r.patientOf(row)
	if patient != nil {
		fields = append([]byte(`,"document":`), patient...)
	}
	if site := r.siteOf(row); site != "" {
		fields = append(fields, `,"site":"`+site+`"`...)
	}
	if isUnclear && fields == nil && row.JSON != nil {
		var sent struct{ Outcome, Status string }
		_ = json.Unmarshal(row.JSON, &sent) // the encoder wrote it
		if needsOffice(sent.Outcome) && sent.Status != lexicon.Withdrawn.String() {
			row.Held = withFields(row.JSON, []byte(`,"held":true`))
		}
		row.RejectWith(&reject.Reject{
			Code: "patient_unclear", Message: "the patient's document cannot be read, and the row names no site",
			Fix: "correct the number; for another document than an identity card, add columns 证件类型 and 国籍, or the site's ID under 送检单位",
		})
	}
	row.JSON, row.Held = withFields(row.JSON, fields), withFields(row.Held, fields)
}

// siteOf returns the first site's ID in a row, or "".
func (r *ResultRows) siteOf(row *record.Row) string {
	var cells []string
	for _, i := range r.siteCells {
		cells = append(cells, cellAt(row, i))
	}
	if !slices.ContainsFunc(cells, func(cell string) bool { return cell != "" }) {
		cells = []string{row.Swab.Site}
	}
	if i := slices.IndexFunc(cells, siteID.MatchString); i >= 0 {
		return cells[i]
	}
	return ""
}

func withFields(object, fields []byte) []byte {
	if object == nil || fields == nil {
		return object
	}
	return slices.Concat(object[:len(object)-1], fields, []byte("}"))
}

func cellAt(row *record.Row, i int) string {
	if i < 0 || i >= len(row.Cells) {
		return ""
	}
	return celltext.Clean(row.Cells[i])
}

func needsOffice(outcome string) bool { return outcome == "positive" || outcome == "inconclusive" }

// Only an ID that begins with a county's code names a site: names of wards and a lab's own codes appear in the same column.
var siteID = lazyregexp.New(`^[1-9][0-9]{5}(?:[0-9]{3}){0,2}-[0-9A-Za-z_.-]{1,48}$`)

// documentLike matches a resident's number with too few or too many digits, and the number of a passport or permit.
// A masked number does not match, and neither do most of a hospital's own numbers.
var documentLike = lazyregexp.New(`^(?i:[0-9]{13,19}[0-9X]|[A-Z]{1,2}[0-9]{7,10})$`)

// patientOf returns the JSON of the row's document, or nil. A mistyped resident number is sent as it is: it fits only
// a swab with the same mistake. isUnclear says that a cell looks like a document, and cannot be read.
func (r *ResultRows) patientOf(row *record.Row) (document []byte, isUnclear bool) {
	cells := []string{row.Swab.Resident}
	for _, i := range r.patientCells {
		cells = append(cells, cellAt(row, i))
	}
	if i := slices.IndexFunc(cells, parse.IsResident); i >= 0 {
		cells = cells[i : i+1]
	}
	for _, cell := range cells {
		if cell == "" {
			continue
		}
		kind := cellAt(row, r.kindCell)
		if _, hasForm := parse.ResidentFlags(cell); hasForm {
			kind = string(identity.Resident)
		}
		d, _, err := parse.Document(kind, cell, cellAt(row, r.countryCell))
		if err == nil {
			_, _, err = d.Normalize()
		}
		if err == nil {
			fields := map[string]string{"kind": string(d.Kind), "number": d.Number}
			if d.Country != "" {
				fields["country"] = d.Country
			}
			document, _ = json.Marshal(fields)
			return document, false
		}
		isUnclear = isUnclear || documentLike.MatchString(cell)
	}
	return nil, isUnclear
}

// holdPositive sets Held on one rejected row of the current specimen, if the specimen is positive or inconclusive and none
// of its rows is sent. The province then still learns of it.
func (r *ResultRows) holdPositive() {
	if slices.ContainsFunc(r.rows, func(row labRow) bool { return row.JSON != nil }) {
		return
	}
	for _, o := range r.observations {
		row := &r.rows[o.row]
		if o.err != nil && lexicon.SoundsPositive(o.value) { // such as 弱阳性?
			o.outcome = "positive"
		}
		isResult := o.status <= lexicon.Preliminary && o.rank() >= rankGene && row.Wanted
		if !needsOffice(o.outcome) || !isResult || row.Reject == nil || row.Reject.Omitted {
			continue
		}
		row.Held, _ = json.Marshal(r.heldFields(row.Values, o.outcome))
		return
	}
}

// holdFinding sets Held on a rejected positive of a published test, unless another row reports that positive.
func (r *findingRows) holdFinding(f *finding, all []*finding) {
	isRejected := f.row.Reject != nil && !f.row.Reject.Omitted
	isResult := f.test.IsKnown() && f.status <= lexicon.Preliminary
	reportsIt := func(g *finding) bool {
		return g.test == f.test && g.Outcome == f.Outcome && (g.row.JSON != nil || g.row.Held != nil)
	}
	if !isRejected || !isResult || f.Outcome != "positive" || slices.ContainsFunc(all, reportsIt) {
		return
	}
	held := r.heldFields(f.values, f.Outcome)
	held["disease"], held["test"] = f.test.Disease, f.test.ID
	f.row.Held, _ = json.Marshal(held)
}

func (r *ResultRows) heldFields(values []string, outcome string) map[string]any {
	held := map[string]any{"tube": values[r.at.tube], "lab": values[r.at.lab], "outcome": outcome, "held": true}
	for _, c := range []int{r.at.tested, r.at.reported} {
		column := &r.results.Kind.Columns[c]
		if at, err := column.Read(values[c], r.results.Zone); err == nil {
			held[column.Field] = at
		}
	}
	return held
}
