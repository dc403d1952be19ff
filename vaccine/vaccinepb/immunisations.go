package vaccinepb

import (
	"bytes"
	"cmp"
	"slices"
)

// Given returns the dose of a DoseGiven or an Immunised, and nil for other kinds.
func (f *Fact) Given() *DoseGiven {
	switch f.Kind {
	case KindDoseGiven:
		return &f.DoseGiven
	case KindImmunised:
		return &f.Immunised.Given
	}
	return nil
}

// Correction returns the correction in a Corrected or a Retracted, and nil for other kinds.
func (f *Fact) Correction() *Corrected {
	switch f.Kind {
	case KindCorrected:
		return &f.Corrected
	case KindRetracted:
		return &f.Retracted.Correction
	}
	return nil
}

// IsCovid reports whether the fact is about a dose against COVID-19.
func (f *Fact) IsCovid() bool { return f.Kind == KindDoseGiven || f.Kind == KindCorrected }

// Immunisation is a recorded dose of another vaccine. It counts, or is withdrawn.
type Immunisation struct {
	ID    ID
	State State
	Immunised
}

// Immunisations holds a person's doses of other vaccines, and their corrections.
type Immunisations struct {
	Doses       []Immunisation // by (day, vaccine, id), withdrawn ones too
	Corrections []Correction   // by (time, id)
}

// ImmunisationsOf is like HistoryOf, for vaccines other than COVID-19's.
func ImmunisationsOf(records []Record) (out Immunisations) {
	var retractions []Record
	for _, r := range records {
		switch r.Fact.Kind {
		case KindImmunised:
			out.Doses = append(out.Doses, Immunisation{r.ID, Counts, r.Fact.Immunised})
		case KindRetracted:
			retractions = append(retractions, Record{r.ID, Fact{Kind: KindCorrected, Corrected: r.Fact.Retracted.Correction}})
		}
	}
	slices.SortFunc(out.Doses, func(a, b Immunisation) int {
		return cmp.Or(cmp.Compare(a.Given.Day, b.Given.Day), cmp.Compare(a.Vaccine, b.Vaccine), bytes.Compare(a.ID[:], b.ID[:]))
	})
	out.Doses = slices.CompactFunc(out.Doses, func(a, b Immunisation) bool { return a.ID == b.ID })
	h := HistoryOf(retractions)
	for i := range out.Doses {
		if h.isVoided(out.Doses[i].ID, len(h.Corrections)) {
			out.Doses[i].State = Withdrawn
		}
	}
	out.Corrections = h.Corrections
	return out
}
