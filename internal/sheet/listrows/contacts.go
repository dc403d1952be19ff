package listrows

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"strings"
	"unique"

	"qianma/internal/sheet"
)

// OtherContacts is the field in which a row lists its person's other contacts in the upload. The province sees one request
// at a time and never sees unsent rows, so it would otherwise mistake a further case for a correction.
const OtherContacts = "other_contacts"

// The province's limits.
const (
	maxOthers   = 16
	maxEvidence = 300 // bytes
)

type (
	person  [16]byte // a digest
	contact = unique.Handle[sheet.Contact]
)

// Entry is a row's person and contact. It is zero if the row identifies no person.
type Entry struct {
	who     person
	contact contact
}

// EntryOf returns the Entry of the row that f.Each is yielding.
func EntryOf(f *sheet.File, r *sheet.Row) Entry {
	who, c := f.ContactOf(r)
	if who == "" {
		return Entry{}
	}
	c.Evidence = strings.ToValidUTF8(c.Evidence[:min(len(c.Evidence), maxEvidence)], "")
	sum := sha256.Sum256([]byte(who))
	return Entry{person(sum[:]), unique.Make(c)}
}

// Contacts collects the contacts in a list's files, by person. The zero value is empty.
type Contacts struct {
	first   map[person]contact // most people have only one contact, which takes 24 bytes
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

// Mark returns a row's JSON with its person's other contacts added, if there are any.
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

// MarkOwnEvidence sets OwnEvidence if a row's case equals the list's title, so that the province reads it as a case.
func MarkOwnEvidence(f *sheet.File, r *sheet.Row) {
	if len(r.JSON) > 0 && f.NamesTitle(r) {
		r.JSON = slices.Concat([]byte(`{"`+OwnEvidence+`":true,`), r.JSON[1:])
	}
}

// MarkTitle adds the list's title to a row, so that a preview does not mistake the title for a case.
func MarkTitle(r *sheet.Row, title string) {
	if len(r.JSON) > 0 && title != "" {
		raw, _ := json.Marshal(title) // a string cannot fail
		r.JSON = slices.Concat([]byte(`{"title":`), raw, []byte(","), r.JSON[1:])
	}
}
