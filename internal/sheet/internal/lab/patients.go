package lab

import (
	"encoding/json"
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
)

// NamePatients has each result carry the resident number in its ID column or in PID-3, so that the province can
// compare it with the tube's people.
func (r *ResultRows) NamePatients() {
	r.namesPatients = true
	swabs := schema.Kinds["registrations"]
	known := swabs.Columns[swabs.At(parse.DocumentNumber)].Headers
	for i, header := range r.summary.Header {
		isSame := func(name string) bool { return r.meaning.Key(name) == r.meaning.Key(header) }
		if r.summary.Fields[i] == "" && slices.ContainsFunc(known, isSame) {
			r.patientCells = append(r.patientCells, i)
			r.summary.Ignored = slices.DeleteFunc(slices.Clone(r.summary.Ignored), func(name string) bool { return name == celltext.Clip(header) })
		}
	}
}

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
