package sheet

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/profile"
)

// A swab may carry its person's name and telephone, so that the office can call a positive. They are not columns of the
// kind: they never reject a row, and stay with the sender until the sender has confirmed otherwise.

// The roles that a profile of swabs may give to columns whose headers are not recognised.
const (
	nameRole  = "name"
	phoneRole = "phone"
)

// maxContactBytes bounds a name or a telephone. A longer cell is something else, and is not sent.
const maxContactBytes = 200

func carriesContacts(kind *schema.Kind) bool { return kind.Name == "registrations" }

func (o *Options) sendsNames() bool {
	return o.SendNames || o.Profile != nil && o.Profile.Names == profile.Send
}

// contactColumns has the index of the column for nameRole and for phoneRole, where the file has such a column.
type contactColumns map[string]int

func (f *File) findContacts() contactColumns {
	if !carriesContacts(f.meaning.Kind) {
		return nil
	}
	return f.contactsAmong(f.header())
}

// contactsToSend leaves out the columns that are never read, unless an option asks for names.
func (f *File) contactsToSend() contactColumns {
	found := f.findContacts()
	if f.options.sendsNames() && !f.options.SendNames {
		maps.DeleteFunc(found, func(role string, at int) bool {
			header := f.header()[at]
			return f.meaning.IsIgnored(header) && f.roleOf(header) != role
		})
	}
	return found
}

// contactsAmong prefers the columns that the profile names, and then the most usual headers.
func (f *File) contactsAmong(headers []string) contactColumns {
	kind, found := f.meaning.Kind, contactColumns{}
	usual := map[string][]string{nameRole: kind.Columns[kind.At(schema.Dropped)].Headers, phoneRole: Leads.Columns[Leads.At(phoneRole)].Headers}
	var keys []string
	for _, header := range headers {
		keys = append(keys, celltext.HeaderKey(header))
	}
	for role, words := range usual {
		at := slices.IndexFunc(headers, func(header string) bool { return f.roleOf(header) == role })
		for _, word := range words {
			if at < 0 {
				wordKey := celltext.HeaderKey(word)
				at = slices.IndexFunc(keys, func(key string) bool { return isPatientHeader(key, wordKey) })
			}
		}
		if at >= 0 {
			found[role] = at
		}
	}
	return found
}

func (f *File) roleOf(header string) string {
	if f.options.Profile == nil {
		return ""
	}
	return f.options.Profile.Columns[header].Role
}

// isPatientHeader reports whether a header is the word, and refers to the swabbed person: 患者姓名, but not 采样员姓名.
func isPatientHeader(headerKey, wordKey string) bool {
	prefix, found := strings.CutSuffix(headerKey, wordKey)
	return found && mapping.RefersToOwnPerson(prefix)
}

// HasUnconfirmedNames reports whether the file has names or telephones about which its sender has not decided.
// For JSON, that is known only after Each.
func (f *File) HasUnconfirmedNames() bool {
	decided := f.options.Profile != nil && f.options.Profile.Names != ""
	hasContacts := len(f.contacts) > 0 || f.objectsHadContacts
	return hasContacts && !decided && !f.options.SendNames
}

func (f *File) addContact(row *record.Row) {
	if !carriesContacts(f.meaning.Kind) {
		return
	}
	isJSON := f.summary.Header == nil
	if isJSON {
		f.findContactFields(row.Fields)
	}
	if !f.options.sendsNames() {
		return
	}
	cell := func(role string) string {
		at, found := f.contacts[role]
		switch {
		case !found:
			return ""
		case isJSON:
			return row.Fields[at].Cell
		}
		return celltext.Clean(row.Cells[at])
	}
	row.JSON = withContact(row.JSON, cell(nameRole), cell(phoneRole))
}

// findContactFields sets f.contacts for a row of JSON, which has its own headers. Most rows repeat the previous row's.
func (f *File) findContactFields(fields []record.OtherCell) {
	if slices.EqualFunc(fields, f.objectHeaders, func(field record.OtherCell, header string) bool { return field.Name == header }) {
		return
	}
	f.objectHeaders = f.objectHeaders[:0]
	for _, field := range fields {
		f.objectHeaders = append(f.objectHeaders, field.Name)
	}
	f.contacts = f.contactsAmong(f.objectHeaders)
	f.objectsHadContacts = f.objectsHadContacts || len(f.contacts) > 0
}

// withContact adds a name and a telephone to a registration, unless they are unusable.
func withContact(registration []byte, name, phone string) []byte {
	phone, _ = parse.Telephones(phone, nil) // an unreadable telephone is left out
	out := registration[:len(registration)-1]
	if isUsableContact(name) {
		out = record.Quote(append(out, `,"name":`...), name)
	}
	if isUsableContact(phone) {
		out = record.Quote(append(out, `,"phone":`...), phone)
	}
	return append(out, '}')
}

func isUsableContact(cell string) bool {
	saysNothing := cell == "" || celltext.IsNothing(cell) || celltext.IsDitto(cell)
	return !saysNothing && len(cell) <= maxContactBytes && !celltext.IsGarbled(cell) && !celltext.IsError(cell)
}

// askAboutNames asks whether names and telephones may be sent. Only a new layout of swabs gets a proposal: a sender who has
// confirmed a layout without names must answer explicitly.
func (s *surveyor) askAboutNames() {
	var headers []string
	for _, at := range slices.Sorted(maps.Values(s.file.findContacts())) {
		headers = append(headers, s.file.header()[at])
	}
	answer := cmp.Or(s.answers[profile.NamesQuestion], s.Profile.Names)
	if headers == nil && answer == "" {
		return
	}
	if answer == "" && len(s.confirmed.Columns) == 0 {
		answer, s.NamesProposed = profile.Send, true
	}
	if answer == profile.Send && s.confirmed.Names != profile.Send {
		s.readContactColumns(headers)
	}
	s.Profile.Names = answer
	s.ask(profile.Question{
		ID: profile.NamesQuestion, Topic: profile.AboutNames, Subject: strings.Join(headers, "、"),
		Choices: []profile.Choice{{Value: profile.Send, Label: "一并上报，供疾控联系阳性人员"}, {Value: profile.Keep, Label: "不上报"}},
		Answer:  answer, Confirmed: answer != "" && answer == s.confirmed.Names,
	})
}

// readContactColumns replaces a proposal not to read the columns that are now to be sent. An answer or a flag stays.
func (s *surveyor) readContactColumns(headers []string) {
	for i := range s.Questions {
		q := &s.Questions[i]
		_, flagged := s.mapped[q.ID]
		proposed := !flagged && s.answers[q.ID] == ""
		if proposed && q.Answer == profile.Descriptive && slices.Contains(headers, q.ID) {
			q.Answer, q.Confirmed = profile.Auto, false
			s.Profile.Columns[q.ID] = profile.Column{Role: profile.Auto}
		}
	}
}
