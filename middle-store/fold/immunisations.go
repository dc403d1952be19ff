package fold

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/middle-store/middlestorepb"
	"qianma/vaccine/vaccinepb"
)

// Doses against diseases other than COVID-19 have their own table, which lookups for codes do not read:
//
//	'v' person(16) id(16)    = vaccine fact
const tagImmunised = 'v'

// maxImmunisationRows limits the rows read for one person. It is more than both carriers accept during a partition.
const maxImmunisationRows = 1024

// Detail says how much of a person's immunisations is asked for.
type Detail uint8

// The levels of detail.
const (
	None     Detail = iota
	Standing        // only the vaccine and day of doses that are not withdrawn
	Whole
)

func immunisedKey(dst, person []byte) []byte { return append(append(dst, tagImmunised), person...) }

// addImmunisations adds a person's immunisations to r.out, if the window asks for them.
func (r *Reader) addImmunisations(it Iterator, p *person, id []byte) {
	if r.window.Immunisations == None {
		return
	}
	var records []vaccinepb.Record
	out := &r.out.Immunisations
	r.out.HasImmunisations, r.prefix = true, immunisedKey(r.prefix[:0], id)
	for ok := it.Seek(r.prefix); ok && !out.Cut; ok = it.Next() {
		if f, err := vaccinepb.Decode(it.Value()); err == nil && !p.hides(f.Time()) {
			records = append(records, vaccinepb.Record{ID: vaccinepb.ID(it.Key()[len(r.prefix):]), Fact: f})
		}
		out.Cut = len(records) > maxImmunisationRows
	}
	for _, x := range vaccinepb.ImmunisationsOf(records).Doses {
		shown := middlestorepb.Immunisation{Vaccine: x.Vaccine, Day: x.Given.Day, Outlives: x.Given.Outlives, Withdrawn: x.State == vaccinepb.Withdrawn}
		if r.window.Immunisations == Whole {
			shown.Product, shown.Batch, shown.Site, shown.Fact = x.Given.Product, x.Given.Batch, x.Given.Site, x.ID.String()
		} else if shown.Withdrawn {
			continue
		}
		out.Doses = append(out.Doses, shown)
	}
}

// immunisations deletes the immunisations of erased people. Immunisations never expire otherwise.
func (s *sweep) immunisations() {
	if s.terms.ErasedSum == 0 {
		return
	}
	s.table(tagImmunised, func(prefix []byte, _ byte, _ row) {
		if person := retention.Person(PersonOf(prefix)); s.terms.ErasedUntil(person) > 0 {
			if f, err := vaccinepb.Decode(s.walk.Value()); err == nil && s.terms.Erases(machine.Forever, person, f.Time()) {
				s.change(s.walk.Key(), false)
			}
		}
	})
}
