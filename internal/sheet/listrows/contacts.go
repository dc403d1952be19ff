package listrows

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"strings"
	"unique"

	"qianma/internal/sheet"
)

// OtherContacts is the field in which a row names the other contacts that its files have of its person.
// The province sees one request at a time and no row that is not sent, and would take a further case for a correction.
const OtherContacts = "other_contacts"

// As much as the province allows.
const (
	maxOthers   = 16
	maxEvidence = 300 // bytes
)

type (
	person  [16]byte // a digest
	contact = unique.Handle[sheet.Contact]
)

// Entry is a row's person and contact. It is zero where the row names nobody.
type Entry struct {
	who     person
	contact contact
}

// EntryOf reads the row that a file is handing out.
func EntryOf(f *sheet.File, r *sheet.Row) Entry {
	who, c := f.ContactOf(r)
	if who == "" {
		return Entry{}
	}
	c.Evidence = strings.ToValidUTF8(c.Evidence[:min(len(c.Evidence), maxEvidence)], "")
	sum := sha256.Sum256([]byte(who))
	return Entry{person(sum[:]), unique.Make(c)}
}

// Contacts are those that the files of a list have, by person. The zero value has none.
type Contacts struct {
	first   map[person]contact // most people have no other, and take 24 bytes
	several map[person][]contact
}

// Add notes a row, whether it is sent or not.
func (c *Contacts) Add(e Entry) {
	if c.first == nil {
		c.first, c.several = map[person]contact{}, map[person][]contact{}
	}
	first, known := c.first[e.who]
	switch all := c.several[e.who]; {
	case !known:
		c.first[e.who] = e.contact
	case first == e.contact:
	case all == nil:
		c.several[e.who] = []contact{first, e.contact}
	case len(all) <= maxOthers && !slices.Contains(all, e.contact):
		c.several[e.who] = append(all, e.contact)
	}
}

// Mark is a row's JSON with the other contacts of its person, if there are any.
func (c *Contacts) Mark(row []byte, e Entry) []byte {
	var others []sheet.Contact
	for _, other := range c.several[e.who] {
		if other != e.contact && len(others) < maxOthers {
			others = append(others, other.Value())
		}
	}
	if len(row) == 0 || others == nil {
		return row
	}
	raw, _ := json.Marshal(others) // strings cannot fail
	return slices.Concat([]byte(`{"`+OtherContacts+`":`), raw, []byte(","), row[1:])
}

// OwnEvidence is the field by which a row says that its list is named after its case.
const OwnEvidence = "own_evidence"

// MarkOwnEvidence keeps the province from taking such a case for the title.
func MarkOwnEvidence(f *sheet.File, r *sheet.Row) {
	if len(r.JSON) > 0 && f.NamesTitle(r) {
		r.JSON = slices.Concat([]byte(`{"`+OwnEvidence+`":true,`), r.JSON[1:])
	}
}

// MarkTitle keeps a preview from taking the title of its list for a case.
func MarkTitle(r *sheet.Row, title string) {
	if len(r.JSON) > 0 && title != "" {
		raw, _ := json.Marshal(title) // a string cannot fail
		r.JSON = slices.Concat([]byte(`{"title":`), raw, []byte(","), r.JSON[1:])
	}
}
