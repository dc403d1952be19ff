package sheet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/profile"
	"qianma/vaccine/schedule"
)

// Survey proposes a role for every column of the file at path, and collects the questions that opt.Profile leaves open. The
// answers replace proposals. The survey is nil for a file without a header, such as JSON or a damaged file.
func Survey(path string, kind schema.Kind, opt Options, answers profile.Answers) (*profile.Survey, error) {
	in, err := grid.InputAt(path)
	if err != nil {
		return nil, err
	}
	return surveyInput(in, kind, opt, answers)
}

// SurveyBytes is Survey for a file in memory.
func SurveyBytes(raw []byte, kind schema.Kind, opt Options, answers profile.Answers) (*profile.Survey, error) {
	return surveyInput(grid.InputOf(raw), kind, opt, answers)
}

// Bounds of a survey.
const (
	maxSamples    = 3
	maxAsked      = 30 // values of a column in one survey; a column with more is not proposed as watched
	maxValueBytes = 400
)

// storableFields are the fields for which a profile may store a fixed value. Days and batches change from file to file.
var storableFields = []string{"site", "lab", "pool", "test", "disease", "means", "source", "division", "position.datum", schema.CodeSystem}

// senderFields are the fields that a profile also takes from Options.Set. A pool, a test or a disease may differ between
// files of one layout and decides colours, so it is kept only as an explicit answer.
var senderFields = []string{"site", "lab", schema.CodeSystem}

// surveyor builds a draft of a profile, and the questions that it rests on.
type surveyor struct {
	profile.Survey
	confirmed *profile.Profile // empty at the first upload
	answers   profile.Answers
	file      *File          // opened with the answers
	columns   []columnValues // in the order of the header

	mapped map[string]string // Options.Columns
	unit   string            // Options.Unit

	proposedField              string // see proposeUnit
	needsTest, needsCodeSystem bool
	bareDays                   valueCount // rows that are rejected for a date without a time
}

// columnValues has the values that a survey found in a column.
type columnValues struct {
	samples []string
	values  []*valueCount // new or held values, up to maxAsked
	unknown []*valueCount // values that the column's field cannot parse, up to maxAsked
	more    bool          // values was truncated
}

type valueCount struct {
	cell          string
	rows, doubted int
}

func surveyInput(in grid.Input, kind schema.Kind, opt Options, answers profile.Answers) (*profile.Survey, error) {
	f, refusal := openSample(in, kind, opt)
	if f == nil {
		return nil, refusal
	}
	headers := f.ownHeaders()
	if len(headers) == 0 || slices.ContainsFunc(headers, celltext.HoldsNumber) {
		return nil, nil
	}
	s := &surveyor{confirmed: cmp.Or(f.options.Profile, new(profile.Profile)), answers: answers, file: f, mapped: opt.Columns, unit: opt.Unit}
	s.Mismatch, s.Open = s.confirmed.Mismatch, s.confirmed.Mismatch != nil
	s.Profile = profile.New(kind.Name, headers)
	s.Profile.Merge(s.confirmed)
	s.applyOptions(opt, headers)
	s.applyOpeningAnswers(headers)
	if opt.Profile = s.Profile; len(answers) > 0 {
		if s.file, refusal = openSample(in, kind, opt); s.file == nil {
			return nil, refusal
		}
	}
	if refusal != nil && s.hasRivals(refusal) {
		s.applyRivalAnswers()
		if s.file, refusal = openSample(in, kind, opt); s.file == nil {
			return nil, refusal
		}
	}
	refusal = s.count(refusal)
	proposedUnit := refusal != nil && s.proposeUnit()
	if s.proposeTimes(refusal != nil) || proposedUnit {
		if s.file, refusal = openSample(in, kind, opt); s.file == nil {
			return nil, refusal
		}
		refusal = s.count(refusal)
	}
	if refusal != nil {
		s.Refusal, s.Open = refusal.Error(), true
	}
	s.Recognised = s.file.hasEssentialColumns()
	s.Roles = rolesOf(s.file.meaning.Kind)
	s.askAboutColumns()
	s.askAboutRivals()
	s.askAboutFields()
	s.askAboutValues()
	s.askAboutTexts()
	s.askAboutDays()
	s.askAboutMissing()
	s.askAboutNames()
	s.askAboutNumbers()
	return &s.Survey, s.validate()
}

// applyOptions copies into the draft the options that apply to every file of this layout: ignored texts and senderFields.
func (s *surveyor) applyOptions(opt Options, headers []string) {
	m := s.file.meaning
	for word, field := range opt.Columns {
		if field == "" && !slices.Contains(headers, word) {
			s.setIgnored(word, true)
		}
	}
	for name, value := range opt.Set {
		if at, known := m.Words[celltext.HeaderKey(name)]; known && at >= 0 && slices.Contains(senderFields, m.Kind.Columns[at].Field) {
			s.setField(m.Kind.Columns[at].Field, value)
		}
	}
}

// applyOpeningAnswers applies the answers that change how the file opens.
func (s *surveyor) applyOpeningAnswers(headers []string) {
	for id, answer := range s.answers {
		switch topic, subject, _ := strings.Cut(id, ":"); {
		case slices.Contains(headers, id):
			if s.Profile.Columns[id].Role != answer {
				s.Profile.Columns[id] = profile.Column{Role: cmp.Or(answer, profile.Descriptive)}
			}
			if answer == nameRole && mapping.IsOfHouseholdHead(id) {
				s.markChosen(nameRole)
			}
		case topic == "set":
			s.setField(subject, answer)
		case topic == "column" && (subject == phoneRole || subject == townshipField):
			s.applyColumnAnswer(subject, answer, headers)
		case topic == "text":
			s.setIgnored(subject, answer == profile.Ignore)
		}
	}
}

func (s *surveyor) setField(field, value string) {
	switch {
	case field == schema.CodeSystem:
		s.Profile.CodeSystem = value
	case value == "":
		delete(s.Profile.Set, field)
	case slices.Contains(storableFields, field), value == s.sameAs(field):
		s.Profile.Set[field] = value
	}
}

func (s *surveyor) setIgnored(text string, ignored bool) {
	texts := slices.DeleteFunc(s.Profile.Ignore, func(other string) bool { return other == text })
	if ignored {
		texts = append(texts, text)
	}
	slices.Sort(texts)
	s.Profile.Ignore = texts
}

// count gathers the values of each column, and returns why the file is refused, if it is.
func (s *surveyor) count(refusal error) error {
	s.columns = make([]columnValues, len(s.file.header()))
	s.bareDays = valueCount{}
	if refusal != nil {
		if l := s.file.meaning.Shown; l != nil {
			for _, cells := range l.Below {
				s.countRow(&record.Row{Cells: cells})
			}
		}
		return refusal
	}
	return s.file.Each(func(row record.Row) error {
		s.countRow(&row)
		return nil
	})
}

func (s *surveyor) countRow(row *record.Row) {
	rejection, header, m := cmp.Or(row.Reject, new(reject.Reject)), s.file.header(), s.file.meaning
	s.needsCodeSystem = s.needsCodeSystem || errors.Is(row.Vaccine.Unlisted, schedule.ErrCodeSystem)
	s.needsTest = s.needsTest || rejection.Code == reject.CodeUnknownTest && rejection.Subject == ""
	for i, cell := range row.Cells[:min(len(row.Cells), len(header))] {
		if cell = celltext.Clean(cell); cell == "" || len(cell) > maxValueBytes {
			continue
		}
		c := &s.columns[i]
		if len(c.samples) < maxSamples && !slices.Contains(c.samples, cell) {
			c.samples = append(c.samples, strings.Clone(cell))
		}
		if row.Reject != nil && s.fieldAt(i) == s.sourceOf(s.timeFieldToCheck(rejection.Field)) && isBareDay(cell) {
			s.bareDays = valueCount{cell: strings.Clone(cell), rows: s.bareDays.rows + 1}
		}
		if isUnknownWord(m, s.fieldAt(i), cell, rejection) {
			countValue(&c.unknown, cell)
		}
		if decided := s.Profile.Columns[header[i]].Values[cell]; celltext.IsNothing(cell) || decided != "" && decided != profile.Hold {
			continue
		}
		if v := countValue(&c.values, cell); v == nil {
			c.more = true
		} else if rejection.Held == "" && (rejection.Code == reject.CodeInDoubt || rejection.Code == "results_differ") {
			v.doubted++
		}
	}
}

// countValue counts a cell in a list; it returns nil if the list is full.
func countValue(list *[]*valueCount, cell string) *valueCount {
	i := slices.IndexFunc(*list, func(v *valueCount) bool { return v.cell == cell })
	if i < 0 {
		if i = len(*list); i == maxAsked {
			return nil
		}
		*list = append(*list, &valueCount{cell: strings.Clone(cell)})
	}
	(*list)[i].rows++
	return (*list)[i]
}

// isUnknownWord reports whether a cell of a rejected row is a word that the sender can map to a term of its field.
func isUnknownWord(m *mapping.Meaning, field, cell string, rejection *reject.Reject) bool {
	if field == "product" && rejection.Code == "" { // it was taken as a vaccine against COVID-19
		v := m.Lexicon.Vaccine(cell)
		return !v.IsAnother() && v.Doubt == lexicon.Annotated
	}
	if rejection.Code == "" || rejection.Omitted {
		return false
	}
	var err error
	switch field {
	case "product":
		v := m.Lexicon.Vaccine(cell)
		return rejection.Field == field || v.Doubt == lexicon.Unexplained
	case "test", "order":
		return rejection.Code == reject.CodeUnknownTest && strings.Contains(rejection.Subject, lexicon.TestName(cell))
	case "outcome":
		_, err = m.Lexicon.Outcome(cell)
	case "status":
		_, err = m.Lexicon.Status(cell)
	case "city", "from", "to":
		return rejection.Field == field && m.Kind.Subsystem == schema.Stays.Subsystem
	default:
		return rejection.Field == field && slices.Contains(lexicon.AliasedFields, field)
	}
	return err != nil && !strings.Contains(cell, ".") // a measurement is not a word
}

// fieldAt returns the field that column i maps to: schema.Unknown if there is none, and schema.Dropped for names.
func (s *surveyor) fieldAt(i int) string {
	m := s.file.meaning
	if m.Shown == nil { // HL7
		return cmp.Or(s.file.summary.Fields[i], schema.Unknown)
	}
	if c := m.Shown.Columns[i]; c >= 0 {
		return m.Kind.Columns[c].Field
	}
	return schema.Unknown
}

// validate rejects an answer that matches no question, or that is not one of its question's choices.
func (s *surveyor) validate() error {
	for id, answer := range s.answers {
		i := slices.IndexFunc(s.Questions, func(q profile.Question) bool { return q.ID == id })
		if i < 0 {
			return problem.New(profile.CodeInvalid, "an answer matches no question about this file", "write the question as the survey has it: HEADER, HEADER:VALUE, other:HEADER, set:FIELD, column:FIELD or text:TEXT")
		}
		q := &s.Questions[i]
		if q.NeedsColumn {
			return problem.New(profile.CodeInvalid, "a profile keeps no value for "+q.Subject, "give a column that role, or use --set for this file alone")
		}
		if q.Topic == profile.AboutUnit { // a name may stand for any ID
			continue
		}
		var allowed []string
		for _, c := range q.Choices {
			allowed = append(allowed, c.Value)
		}
		if answer != "" && allowed != nil && !slices.Contains(allowed, answer) {
			return problem.New(profile.CodeInvalid, fmt.Sprintf("%q is not a valid answer to its question", celltext.Clip(answer)), "write one of: "+strings.Join(allowed, ", "))
		}
	}
	opt, err := withProfile(Options{Profile: s.Profile}, s.file.meaning.Kind)
	if err == nil {
		_, err = mapping.New(s.file.meaning.Kind, opt.Columns)
	}
	return err
}
