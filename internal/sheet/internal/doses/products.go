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

// AnyVaccine is the kind of doses where other vaccines than COVID-19's are taken. bare: of a file
// without batches or dose numbers, which those do not need.
func AnyVaccine(k schema.Kind, bare bool) schema.Kind {
	k.Columns = slices.Concat(k.Columns[:k.At(parse.DocumentKind)], schema.Pupils.Columns)
	k.Columns[k.At("born")].Lenient = true
	product := &k.Columns[k.At("product")]
	product.StandIns = slices.Concat(product.StandIns, []string{"cvx", "cvx code", "cvx代码", "cvx编码"})
	k.Columns[k.At("batch")].Required, k.Columns[k.At("dose")].Required = !bare, !bare
	return k
}

// holdListed keeps back a dose whose vaccine the province's files do not settle.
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

// vaccineOf is what the product of a row says; nothing, in another file than one of any vaccine.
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

// spares reports whether a dose of a vaccine does without a cell. Its number is worked out.
func spares(v lexicon.Vaccine, field, cell string) bool {
	return v.IsAnother() && (field == "dose" || field == "batch" && isUnstated(cell))
}

// checkBirthDate holds a dose against the birth date, which is sent only where the number would refuse the dose.
func (d *doseRules) checkBirthDate(values []string, v lexicon.Vaccine) *reject.Reject {
	day, born := d.meaning.Kind.At("day"), d.meaning.Kind.At("born")
	if values[day] < values[born] {
		return d.meaning.Kind.Columns[day].Rejects(problem.New("before_birth", "the dose's day is before the birth date of the row", "compare both with the vaccination record"))
	}
	written, ok := schedule.BirthDateIn(values[d.meaning.Kind.At(parse.DocumentKind)], values[d.meaning.Kind.At(parse.DocumentNumber)])
	if ok && v.IsAnother() && values[born] > written.String() {
		return d.meaning.Kind.Columns[born].Rejects(reject.Invalid("the date is later than that in the document's number, which may be a parent's",
			"write the child's own number, or a guardian's as guardian_child; if the number is the person's own, empty the birth date"))
	}
	if !ok || !v.IsAnother() || written.String() <= values[day] {
		values[born] = ""
	}
	return nil
}
