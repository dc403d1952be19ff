package api

import (
	"context"
	"errors"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/vaccine/schedule"
	"qianma/vaccine/vaccinepb"
)

// Codes of rows that the API rejects for their vaccine or their day, and one warning code.
const (
	codeUnknownVaccine = "unknown_vaccine"
	codeBeforeBirth    = "before_birth"
	codeReadAsCovid    = "read_as_covid"
)

var errCodeSystem = problem.New(codeUnknownVaccine, "product: "+schedule.ErrCodeSystem.Error(),
	`write it as "CN 0101" or "CVX 19", or send "vaccine" with the id of a product that GET /v1/schedules lists`)

// vaccineOf returns the ID of a row's product. An unknown product, or a number that may be a site's own code,
// is taken as COVID-19, as in releases that knew no other vaccines.
func (a *API) vaccineOf(ctx context.Context, d *vaccinepb.DoseGiven, requested string) (string, error) {
	const fix = `send "vaccine" with the id of a product that GET /v1/schedules lists; a new one is published first`
	catalogue := a.catalogue(ctx)
	if requested != "" {
		if catalogue.Product(requested) == nil {
			return "", problem.New(codeUnknownVaccine, "this process knows no product of the id in vaccine", fix+", and is known a few seconds later")
		}
		if requested != schedule.Covid && schedule.IsMisread(d.Product, requested) { // as the upload of release 0.3 sends it
			return "", errCodeSystem
		}
		if p, err := catalogue.Identify(d.Product); err == nil && p.ID != requested {
			if shipped, _ := schedule.Shipped().Identify(d.Product); shipped != nil && shipped.ID == requested {
				return "", problem.New(codeUnknownVaccine, "a published file gives this name to another product than that in vaccine", "upload the row again when a display answers, or make product and vaccine agree")
			}
		}
		return requested, nil
	}
	switch p, err := catalogue.IdentifyStrictly(d.Product); {
	case mayBeOwnCode(d) && !schedule.MayBeNational(d.Product):
		return schedule.Covid, nil
	case errors.Is(err, schedule.ErrCodeSystem):
		return "", errCodeSystem
	case err == nil:
		return p.ID, nil
	case errors.Is(err, schedule.ErrUnknown) && !schedule.IsCVX(d.Product):
		return schedule.Covid, nil
	case p != nil:
		return "", problem.New(codeUnknownVaccine, "product: "+err.Error()+"; the nearest is "+p.ID, fix)
	default:
		return "", problem.New(codeUnknownVaccine, "product: "+err.Error(), fix)
	}
}

// warningFor returns the warning code, or "", for a row whose vaccine was inferred from its product name alone.
func (a *API) warningFor(ctx context.Context, product, vaccine string) string {
	if vaccine != schedule.Covid {
		return ""
	}
	p, err := a.catalogue(ctx).Identify(product)
	isOtherProduct := err == nil && p.ID != schedule.Covid
	if isOtherProduct || err != nil && schedule.MayBeAnother(product) {
		return codeReadAsCovid
	}
	return ""
}

// checkGiven rejects a note in place of a dose. COVID-19 doses are exempt, since earlier releases accepted any name.
func checkGiven(d *vaccinepb.DoseGiven, vaccine string) error {
	switch {
	case vaccine == schedule.Covid:
	case d.Batch != "" && !schedule.IsBatch(d.Batch):
		return problem.New(problem.Invalid, "batch: this is no batch number, and may say that the vaccine was not given", "send the letters and digits on the package, or no batch")
	case schedule.SaysNotGiven(d.Product):
		return problem.New(problem.Invalid, "product: the name says that the vaccine was not given", "send only doses that were given, with the vaccine's name alone")
	}
	return nil
}

// mayBeOwnCode reports whether a dose has a bare number as its product, and every field that a COVID-19 dose needs.
func mayBeOwnCode(d *vaccinepb.DoseGiven) bool {
	return schedule.IsNumber(d.Product) && d.Batch != "" && d.Dose > 0 && formatDay(d.Day) >= schedule.CovidFrom
}

// factOf encodes a dose as a DoseGiven for COVID-19, or as an Immunised for any other vaccine.
func factOf(d *vaccinepb.DoseGiven, vaccine string) []byte {
	if vaccine == schedule.Covid {
		return d.AppendFact(nil)
	}
	m := vaccinepb.Immunised{Given: *d, Vaccine: vaccine}
	m.Given.Dose = 0
	return m.AppendFact(nil)
}

// checkBirth rejects a dose before the row's birth date or, if the row has none, before the birth date in a
// document number that looks valid. It also rejects a birth date later than the number's. COVID-19 doses are
// checked only against the row, because earlier releases accepted them regardless of the number.
func checkBirth(in *dose, vaccine string, day int32) error {
	if in.Born != "" {
		t, err := moment.ParseDay(in.Born, moment.Zone)
		if err != nil {
			bad := problem.From(err)
			return problem.New(bad.Code, "born: "+bad.Message, bad.Fix)
		}
		if schedule.Day(day) < schedule.DayOf(t) {
			return problem.New(codeBeforeBirth, "the dose's day is before the birth date of the row", "compare both with the vaccination record")
		}
		if inNumber, known := birthDateOf(in.Document); known && vaccine != schedule.Covid && schedule.DayOf(t) > inNumber {
			return problem.New(problem.Invalid, "born: the date is later than that in the document's number, which may be a parent's",
				`send the child's own number, or a guardian's as guardian_child; if the number is the person's own, leave "born" out`)
		}
	} else if born, known := birthDateOf(in.Document); known && vaccine != schedule.Covid && schedule.Day(day) < born {
		return problem.New(codeBeforeBirth, "the dose's day is before the birth date in the document's number", `compare both with the vaccination record; if the person was born earlier than the number says, send "born"`)
	}
	return nil
}

func birthDateOf(doc *identity.Document) (schedule.Day, bool) {
	if doc == nil {
		return 0, false
	}
	normal, flags, err := doc.Normalize()
	if err != nil || flags.Doubt() != "" {
		return 0, false
	}
	return schedule.BirthDateIn(string(normal.Kind), normal.Number)
}
