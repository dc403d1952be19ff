package sheet

import (
	"errors"

	"qianma/internal/sheet/internal/doses"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
	"qianma/vaccine/schedule"
)

// openDoses opens a file of doses. It may lack the batch and dose columns only if it has a vaccine other than COVID-19's.
func openDoses(in grid.Input, kind schema.Kind, opt Options) (*File, error) {
	catalogue := opt.Vaccines()
	opt.Vaccines = func() *schedule.Catalogue { return catalogue }
	f, err := open(in, doses.AnyVaccine(kind, false), opt)
	if err == nil {
		f.hasOtherVaccine()
		return f, nil
	} else if grid.IsPastLimit(err) {
		return f, err
	}
	lenient, lenientErr := open(in, doses.AnyVaccine(kind, true), opt)
	if lenientErr == nil && lenient.hasOtherVaccine() || errors.As(lenientErr, new(mapping.ColumnMissing)) {
		return lenient, lenientErr
	}
	return f, err
}

// hasOtherVaccine reports whether a file has a vaccine other than COVID-19's, or holds the rejected rows of such a file.
func (f *File) hasOtherVaccine() bool {
	_ = f.Each(func(record.Row) error { return nil }) // the caller's own Each returns the same errors
	return f.meaning.Lexicon.MetAnother
}

// Catalogue lists the vaccines that a province knows.
type Catalogue = schedule.Catalogue
