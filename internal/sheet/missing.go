package sheet

import (
	"cmp"
	"slices"

	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
	"qianma/internal/sheet/profile"
)

// A row can be sent without a telephone or a township, so a header that is not recognised would lose them silently. The
// survey asks for their columns instead. Profile.Chosen records that the sender has answered.

const townshipField = "township"

// telephoneDigits matches a telephone number, and no date.
var telephoneDigits = lazyregexp.New(`[0-9]{7}|[0-9]{3}[ -][0-9]{4}[ -][0-9]{4}`)

// applyColumnAnswer applies an answer that names the column of a field.
func (s *surveyor) applyColumnAnswer(field, header string, headers []string) {
	if slices.Contains(headers, header) {
		s.Profile.Columns[header] = profile.Column{Role: field}
	}
}

func (s *surveyor) askAboutMissing() {
	switch kind := s.file.meaning.Kind; {
	case s.file.meaning.Shown == nil:
	case kind.Name == Residents.Name:
		s.askWhichColumn(phoneRole, "联系电话", len(s.columnsOf(phoneRole)) > 0)
		s.askWhichColumn(townshipField, "乡镇街道", len(s.columnsOf(townshipField)) > 0)
	case carriesContacts(kind):
		_, found := s.file.findContacts()[phoneRole]
		s.askWhichColumn(phoneRole, "联系电话", found || s.Profile.Names == profile.Keep)
	}
}

// askWhichColumn asks which column holds a field, unless that is settled or no column could hold it.
func (s *surveyor) askWhichColumn(field, subject string, settled bool) {
	q := profile.Question{ID: "column:" + field, Topic: profile.AboutMissing, Subject: subject}
	q.Answer = s.answers[q.ID]
	hasCandidate := false
	for i, header := range s.file.header() {
		isFree := s.fieldAt(i) == schema.Unknown && s.Profile.Columns[header].Role != profile.Watched
		if !isFree && header != q.Answer || !slices.Contains(s.file.ownHeaders(), header) {
			continue
		}
		q.Choices = append(q.Choices, profile.Choice{Value: header, Label: header})
		hasCandidate = hasCandidate || field != phoneRole || slices.ContainsFunc(s.columns[i].samples, telephoneDigits.MatchString)
	}
	if q.Answer == "" && (settled || !hasCandidate || slices.Contains(s.Profile.Chosen, field)) {
		return
	}
	if q.Answer != "" {
		s.markChosen(field)
	}
	q.Choices = append(q.Choices, profile.Choice{Value: profile.None, Label: "没有这一列"})
	s.ask(q)
}

// markChosen records that the sender has said which column holds a field.
func (s *surveyor) markChosen(field string) {
	if !slices.Contains(s.Profile.Chosen, field) {
		s.Profile.Chosen = append(s.Profile.Chosen, field)
	}
}

// withoutHeadAsName removes from a register's profile the proposal to read the household head's name as each member's name.
// The mapping stays if the sender has chosen it, as in a register of heads. p may be nil.
func withoutHeadAsName(p *profile.Profile) *profile.Profile {
	if p == nil || p.Kind != Residents.Name || slices.Contains(p.Chosen, nameRole) {
		return p
	}
	for header, column := range p.Columns {
		if column.Role == nameRole && mapping.IsOfHouseholdHead(header) {
			cleared := profile.New(p.Kind, nil)
			cleared.Merge(p)
			cleared.Name, cleared.Mismatch = cmp.Or(p.Name, p.Kind), p.Mismatch
			cleared.Columns[header] = profile.Column{Role: profile.Descriptive}
			return cleared
		}
	}
	return p
}
