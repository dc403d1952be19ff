package sheet

import (
	"qianma/internal/domain/identity"
	"qianma/internal/sheet/internal/doses"
	"qianma/internal/sheet/internal/lists"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// rulesOf picks the rules of a file's kind. Results have no per-row rules, because a tube's rows are evaluated together.
func rulesOf(f *File) record.Rules {
	switch m := f.meaning; m.Kind.Name {
	case "registrations":
		return newSwabRules(m, &f.options)
	case "doses":
		return doses.NewRules(m, f.encoder.Zone, &f.summary)
	case schema.Restrictions.Name:
		return lists.NewRestrictionRules(m, &f.terms)
	case schema.Residents.Name:
		return lists.NewResidentRules(m.Kind)
	case schema.Sites.Name:
		return lists.NewSiteRules(&f.encoder)
	case schema.RiskAreas.Name:
		return lists.NewAreaRules(m, &f.encoder)
	case schema.Measures.Name, schema.Liftings.Name, schema.Excuses.Name:
		return lists.NewRosterRules(m)
	}
	return record.CommonRules{}
}

type swabRules struct {
	record.CommonRules
	meaning    *mapping.Meaning
	poolColumn int

	siteColumn int
	ownSite    string
	wardHeader string // see wardColumn
	isNewWard  bool   // in the current row
}

// newSwabRules returns the rules of registrations.
func newSwabRules(m *mapping.Meaning, opt *Options) record.Rules {
	return &swabRules{meaning: m, poolColumn: m.Kind.At("pool"), siteColumn: m.Kind.At("site"), ownSite: opt.Unit, wardHeader: opt.wardColumn()}
}

// Prepare gives a pool without a size (混采) the size from the options, and replaces a new ward by the sender's site.
func (s *swabRules) Prepare(values []string) *reject.Reject {
	site := values[s.siteColumn]
	if s.isNewWard = s.wardHeader != "" && site != "" && site != s.ownSite; s.isNewWard {
		values[s.siteColumn] = s.ownSite
	}
	if parse.IsUnsizedPool(values[s.poolColumn]) {
		if size, _ := parse.Pool(s.meaning.Fixed[s.poolColumn], nil); size != "" && size != "1" {
			values[s.poolColumn] = size
		}
	}
	return nil
}

// Validate holds a row with an impossible ID number. A few real cards have one, so a file of rejected rows may confirm it.
func (s *swabRules) Validate(values []string) *reject.Reject {
	m := s.meaning
	if m.Mended || m.TakesUnconfirmed {
		return nil
	}
	return rejectDoubtfulID(values[m.Kind.At(parse.DocumentKind)], values[m.Kind.At(parse.DocumentNumber)])
}

// rejectDoubtfulID rejects a resident number that cannot be right: once stored, it would identify a different person from
// the corrected number.
func rejectDoubtfulID(kind, number string) *reject.Reject {
	flags, hasForm := parse.ResidentFlags(number)
	if !hasForm || flags&(identity.CheckDigit|identity.BirthDate) == 0 {
		return nil
	}
	if d, _, err := parse.Document(kind, number, ""); err != nil || d.Kind != identity.Resident {
		return nil
	}
	return &reject.Reject{Code: "id_doubtful", Message: "the ID number's check digit or birth date cannot be right, so the swab is not stored yet",
		Fix: "compare the number with the card, and upload the file of rejected rows; if the card has this very number, leave it as it is"}
}

// Review adds a warning to a row that names a new ward.
func (s *swabRules) Review(row *record.Row) {
	if s.isNewWard && row.Reject == nil {
		row.Warning = newWardWarning(s.wardHeader)
	}
}
