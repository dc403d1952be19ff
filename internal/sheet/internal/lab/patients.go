package lab

import (
	"encoding/json"
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// NameOrigins has each result carry the resident number in its ID column or in PID-3, and the site's ID under 送检单位
// or in ORC-21, so that the province can find its tube among others with that number.
func (r *ResultRows) NameOrigins() {
	r.namesPatients = true
	r.siteCell = slices.IndexFunc(r.summary.Header, func(header string) bool { return r.meaning.Key(header) == r.meaning.Key(siteHeader) })
	swabs := schema.Kinds["registrations"]
	known := swabs.Columns[swabs.At(parse.DocumentNumber)].Headers
	for i, header := range r.summary.Header {
		isSame := func(name string) bool { return r.meaning.Key(name) == r.meaning.Key(header) }
		isPatient := r.summary.Fields[i] == "" && slices.ContainsFunc(known, isSame)
		if isPatient {
			r.patientCells = append(r.patientCells, i)
		}
		if isPatient || i == r.siteCell {
			r.summary.Ignored = slices.DeleteFunc(slices.Clone(r.summary.Ignored), func(name string) bool { return name == celltext.Clip(header) })
		}
	}
}

const siteHeader = "送检单位"

// withSite returns a row's JSON with its site. Only an ID that begins with a county's code names one: names of wards
// and a lab's own codes stand in the same place.
func (r *ResultRows) withSite(row *record.Row) []byte {
	if !r.namesPatients || row.JSON == nil {
		return row.JSON
	}
	site := row.Swab.Site
	if r.siteCell >= 0 && r.siteCell < len(row.Cells) {
		site = celltext.Clean(row.Cells[r.siteCell])
	}
	if !siteID.MatchString(site) {
		return row.JSON
	}
	return slices.Concat(row.JSON[:len(row.JSON)-1], []byte(`,"site":"`+site+`"}`))
}

var siteID = lazyregexp.New(`^[1-9][0-9]{5}(?:[0-9]{3}){0,2}-[0-9A-Za-z_.-]{1,48}$`)

// withPatient returns a row's JSON with its patient. Only a valid resident number names one: a hospital's own
// numbers stand in the same places.
func (r *ResultRows) withPatient(row *record.Row) []byte {
	if !r.namesPatients || row.JSON == nil {
		return row.JSON
	}
	cells := []string{row.Swab.Resident}
	for _, i := range r.patientCells {
		cells = append(cells, row.Cells[i])
	}
	for _, cell := range cells {
		if !parse.IsResident(cell) {
			continue
		}
		if d, _, err := parse.Document("", celltext.Clean(cell), ""); err == nil {
			document, _ := json.Marshal(map[string]string{"kind": string(d.Kind), "number": d.Number})
			return slices.Concat(row.JSON[:len(row.JSON)-1], []byte(`,"document":`), document, []byte("}"))
		}
	}
	return row.JSON
}

// holdPositive gives a Held to one row of the specimen at hand, if the specimen is not negative and no row says so
// to the province.
func (r *ResultRows) holdPositive() {
	if slices.ContainsFunc(r.rows, func(row labRow) bool { return row.JSON != nil }) {
		return
	}
	for _, o := range r.observations {
		row := &r.rows[o.row]
		if o.err != nil && lexicon.SoundsPositive(o.value) { // such as 弱阳性?
			o.outcome = "positive"
		}
		needsOffice := o.outcome == "positive" || o.outcome == "inconclusive"
		isResult := o.status <= lexicon.Corrected && o.rank() >= rankGene && row.Wanted
		if !needsOffice || !isResult || row.Reject == nil || row.Reject.Omitted {
			continue
		}
		held := map[string]any{"tube": row.Values[r.at.tube], "lab": row.Values[r.at.lab], "outcome": o.outcome, "held": true}
		tested := &r.results.Kind.Columns[r.at.tested]
		if at, err := tested.Read(row.Values[r.at.tested], r.results.Zone); err == nil {
			held["tested_at"] = at
		}
		row.Held, _ = json.Marshal(held)
		return
	}
}
