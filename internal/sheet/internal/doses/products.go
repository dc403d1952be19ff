package doses

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/vaccine/schedule"
)

// AnyVaccine adapts the kind of doses to accept vaccines other than COVID-19's. lenient makes the batch and dose number columns
// optional, since those vaccines do not need them.
func AnyVaccine(k schema.Kind, lenient bool) schema.Kind {
	k.Columns = slices.Concat(k.Columns[:k.At(parse.DocumentKind)], schema.Pupils.Columns)
	k.Columns[k.At("born")].Lenient = true
	product := &k.Columns[k.At("product")]
	product.StandIns = slices.Concat(product.StandIns, []string{"cvx", "cvx code", "cvx代码", "cvx编码"})
	k.Columns[k.At("batch")].Required, k.Columns[k.At("dose")].Required = !lenient, !lenient
	return k
}

// holdListed holds a dose whose vaccine cannot be identified in the province's catalogue, or whose name says "not given".
func (d *doseRules) holdListed(name string, v lexicon.Vaccine) *reject.Reject {
	m := d.meaning
	switch {
	case schedule.SaysNotGiven(name):
		return hints.InDoubt.Reject("the name of the vaccine", "write that name alone")
	case errors.Is(v.Unlisted, schedule.ErrCodeSystem):
		return m.Kind.Columns[m.Kind.At("product")].Rejects(problem.New(reject.CodeUnknownVaccine, v.Unlisted.Error(),
			`add --set code_system=cn or --set code_system=cvx; or say with --columns what your own numbers mean: {"1": "product=covid", "03": "vaccine=opv"}`))
	case v.Unlisted != nil:
		message, line := v.Unlisted.Error(), `{"NAME": "vaccine=ID"}`
		if v.Id != "" && !hints.SomeNumber.MatchString(celltext.Plain(name)) {
			message += fmt.Sprintf("; the nearest is %s (%s)", v.Id, m.Lexicon.Catalogue.NameOf(v.Id).ZH)
			line = fmt.Sprintf(`{%q: "vaccine=%s"}`, name, v.Id)
		}
		return m.Kind.Columns[m.Kind.At("product")].Rejects(problem.New(reject.CodeUnknownVaccine, message,
			"if one dose of one vaccine was given, say with --columns which it is: "+line+"; qianma vaccines products lists them, and a new one is published first"))
	}
	return nil
}

// vaccineOf identifies a row's vaccine. It returns the zero value if the file is read without a catalogue.
func (d *doseRules) vaccineOf(values []string) (v lexicon.Vaccine) {
	if d.meaning.Lexicon.Catalogue == nil {
		return v
	}
	cell := func(field string) string {
		return cmp.Or(values[d.meaning.Kind.At(field)], d.meaning.Fixed[d.meaning.Kind.At(field)])
	}
	if system, err := parse.CodeSystem(cell(schema.CodeSystem), nil); err == nil {
		values[d.meaning.Kind.At("product")] = d.meaning.Lexicon.InSystem(system, cell("product"))
	}
	v = d.meaning.Lexicon.Vaccine(cell("product"))
	d.meaning.Lexicon.MetAnother = d.meaning.Lexicon.MetAnother || v.IsAnother() || errors.Is(v.Unlisted, schedule.ErrCodeSystem)
	return v
}

// isOptional reports whether a dose may omit a field. Other vaccines need no batch, and their dose number is computed.
func isOptional(v lexicon.Vaccine, field, cell string) bool {
	return v.IsAnother() && (field == "dose" || field == "batch" && isUnstated(cell))
}

// checkBirthDate checks a dose against the birth date. The date is sent only if the ID number's date would reject the dose.
func (d *doseRules) checkBirthDate(values []string, v lexicon.Vaccine) *reject.Reject {
	day, born := d.meaning.Kind.At("day"), d.meaning.Kind.At("born")
	if values[day] < values[born] {
		return d.meaning.Kind.Columns[day].Rejects(problem.New("before_birth", "the dose's day is before the birth date of the row", "compare both with the vaccination record"))
	}
	dateInNumber, ok := schedule.BirthDateIn(values[d.meaning.Kind.At(parse.DocumentKind)], values[d.meaning.Kind.At(parse.DocumentNumber)])
	if ok && v.IsAnother() && values[born] > dateInNumber.String() {
		return d.meaning.Kind.Columns[born].Rejects(reject.Invalid("the date is later than that in the document's number, which may be a parent's",
			"write the child's own number, or a guardian's as guardian_child; if the number is the person's own, empty the birth date"))
	}
	if !ok || !v.IsAnother() || dateInNumber.String() <= values[day] {
		values[born] = ""
	}
	return nil
}
