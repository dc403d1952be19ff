package doses

import (
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

type doseRules struct {
	record.CommonRules
	meaning  *mapping.Meaning
	zone     *time.Location
	summary  *record.Summary
	children childNames

	// State of the current row:
	vaccine      lexicon.Vaccine
	nameConflict *reject.Reject // set if the document number has another name elsewhere; the row's own errors come first
}

// Screen holds a dose whose vaccine is unknown.
func (d *doseRules) Screen(row *record.Row, values []string) *reject.Reject {
	m := d.meaning
	c := m.Kind.At("product")
	if values[c] == "" {
		return nil
	}
	const settle = `if it is one against COVID-19, write 新冠疫苗 into its name, or say so with --columns: {"NAME": "product=covid"}`
	row.Vaccine = m.Lexicon.Vaccine(values[c])
	switch v := row.Vaccine; {
	case v.Unlisted != nil || v.IsAnother():
		return d.holdListed(values[c], v)
	case v.Other && m.Lexicon.Catalogue != nil:
		return m.Kind.Columns[c].Rejects(problem.New(reject.CodeOtherVaccine, "this is no vaccine, or --columns leaves it out", `check that this is so; {"NAME": "vaccine=ID"} in --columns has it sent`))
	case v.Other:
		return m.Kind.Columns[c].Rejects(problem.New(reject.CodeOtherVaccine, "this is a vaccine against another disease", "check that this is so; "+settle))
	case row.Reject != nil:
	case v.Doubt == lexicon.Unexplained && m.Lexicon.Catalogue != nil:
		return m.Kind.Columns[c].Rejects(problem.New(reject.CodeUnknownVaccine, "this is not known as a vaccine", settle+`; "vaccine=ID" names one of qianma vaccines products, and "product=other" has it omitted`))
	case v.Doubt == lexicon.Unexplained:
		return m.Kind.Columns[c].Rejects(problem.New(reject.CodeUnknownVaccine, "this is not known as a vaccine against COVID-19", settle+`; "product=other" has it omitted`))
	case v.Doubt == lexicon.Annotated && !lexicon.IsCode(values[c]) && hints.ExclusionsOf(m).Text(values[c]) != hints.Counts:
		return hints.InDoubt.Reject("the name of the vaccine", "write that name alone")
	case v.Presumed && m.Lexicon.MetAnother: // rejectDoubtfulDose rejects it
	case v.Doubt == lexicon.Annotated:
		d.summary.NoteName("vaccine_unexplained", "the vaccine in line %d has a code or words that are not known here; it was taken as one against COVID-19, and --columns can say what it is", values[c], row.Line)
	}
	return nil
}

// NewRules returns the rules of doses.
func NewRules(m *mapping.Meaning, zone *time.Location, s *record.Summary) record.Rules {
	return &doseRules{meaning: m, zone: zone, summary: s}
}

func (d *doseRules) Prepare(values []string) *reject.Reject {
	d.vaccine = d.vaccineOf(values)
	d.nameConflict = d.checkName(values, d.vaccine)
	return d.checkDoseCells(values, d.vaccine)
}

func (d *doseRules) Fill(values []string, column int, preset string) bool {
	d.CommonRules.Fill(values, column, preset)
	return !isOptional(d.vaccine, d.meaning.Kind.Columns[column].Field, values[column])
}

func (d *doseRules) Validate(values []string) *reject.Reject {
	if d.nameConflict != nil || d.meaning.Lexicon.Catalogue == nil {
		return d.nameConflict
	}
	values[d.meaning.Kind.At(schema.CodeSystem)] = "" // it is part of the product by now
	return d.checkBirthDate(values, d.vaccine)
}

// Extend names the vaccine. A process of release 0.2 refuses such a row, and so stores none as COVID-19's.
func (d *doseRules) Extend(object []byte) []byte {
	if d.vaccine.Id == "" {
		return object
	}
	return append(record.Quote(append(object[:len(object)-1], `,"vaccine":`...), d.vaccine.Id), '}')
}

func (d *doseRules) Review(row *record.Row) { rejectDoubtfulDose(d.meaning, row) }
