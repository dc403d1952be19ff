package office

import (
	"cmp"

	"qianma/display/displaypb"
	"qianma/display/internal/service/residence"
	"qianma/internal/domain/identity"
)

// Masked is a partly hidden name and document number. It suffices to compare with a card, but not to learn either.
type Masked struct {
	Name   string `json:"name,omitempty"`
	Number string `json:"number,omitempty"`
}

// MaskedOf returns a person's masked name and number. The fields are empty if they are unknown or unreadable.
func (s *Snapshot) MaskedOf(p identity.Person) (m Masked) {
	if v, err := s.ViewOf(p); err == nil {
		m.Name, m.Number = s.Office.Masked(v, displaypb.Person(p))
	}
	return m
}

// HomeOf returns the division responsible for a person: their home or, while they are restricted, their home when the
// restriction began. An application needs no approver, so it must not move a restricted person to another office.
func (s *Snapshot) HomeOf(p identity.Person) (string, error) {
	home, err := s.ResidenceAt(p, s.RestrictedSince(p))
	return home, cmp.Or(err, s.Err())
}

// RestrictedSince calls Office.RestrictedSince, and records an error in s.Err.
func (s *Snapshot) RestrictedSince(p identity.Person) int64 {
	since, err := s.Office.RestrictedSince(s.Context, p)
	s.Tx.Fail(err)
	return since
}

// ResidenceAt returns a person's home at the given time, or "".
func (s *Snapshot) ResidenceAt(p identity.Person, at int64) (string, error) {
	sources, err := s.SourcesAt(p, at)
	return sources.Home("").Division, err
}

// SourcesAt returns the records that say where a person lived at the given time. p's own document comes first.
func (s *Snapshot) SourcesAt(p identity.Person, at int64) (residence.Sources, error) {
	return s.SourcesDoubting(p, at, "")
}

// SourcesDoubting is like SourcesAt, but ignores the homes in office's county that the county has entered itself.
func (s *Snapshot) SourcesDoubting(p identity.Person, at int64, office string) (sources residence.Sources, _ error) {
	for _, document := range s.Documents(p) {
		v, err := s.ViewOf(document)
		if err != nil {
			return residence.Sources{}, err
		}
		if sources.AddLinked(residence.OfDoubting(s.Office.Core, v, s.StateOf(document), displaypb.Person(document), at, office)); sources.IsStated() {
			break
		}
	}
	return sources, nil
}

// CountiesOf returns this province's counties that are responsible for a person, starting with their home.
// doc and swabbed are as for Concerns.
func (s *Snapshot) CountiesOf(p identity.Person, doc *identity.Document, swabbed ...string) ([]string, error) {
	province := s.Office.Division
	return s.counties(p, doc, province[:min(len(province), provinceDigits)], swabbed)
}

// CountyOf returns the first result of CountiesOf, or "" if there is none.
func (s *Snapshot) CountyOf(p identity.Person, doc *identity.Document, swabbed ...string) (string, error) {
	counties, err := s.CountiesOf(p, doc, swabbed...)
	if len(counties) == 0 {
		return "", err
	}
	return counties[0], nil
}
