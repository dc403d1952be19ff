package upload

import (
	"bytes"
	"encoding/json"
	"hash/maphash"
	"slices"

	"qianma/internal/domain/identity"
	"qianma/internal/sheet"
)

// A household register has two rows for a person who moved away and came back: a removal and an entry. The province
// sees one batch at a time, so only the uploader can tell that the same file both removes and enters a person.

// entrants is the set of people whom a register enters, as 8-byte hashes. With a million people, the chance that a hash
// collision drops a given removal is one in 10¹³.
type entrants struct {
	seed   maphash.Seed
	hashes []uint64 // sorted
}

// entrants reads a register once. It returns nil for any other kind of file.
func (c *Config) entrants(f *sheet.File) (*entrants, error) {
	if c.Kind.Name != sheet.Residents.Name {
		return nil, nil
	}
	e := &entrants{seed: maphash.MakeSeed()}
	err := f.Each(func(row sheet.Row) error {
		c.reportRowsRead(row.Number)
		if isRemoval(&row) {
			return nil
		}
		if hash, ok := e.hashOf(&row); ok {
			e.hashes = append(e.hashes, hash)
		}
		return nil
	})
	slices.Sort(e.hashes)
	return e, err
}

// omitRemoval omits the row if it removes a person whom the same file enters. e may be nil.
func (e *entrants) omitRemoval(row *sheet.Row) {
	if e == nil || !isRemoval(row) {
		return
	}
	hash, ok := e.hashOf(row)
	if _, isEntered := slices.BinarySearch(e.hashes, hash); ok && isEntered {
		row.Warning = nil
		row.RejectWith(&sheet.Reject{
			Code: "resident_stays", Omitted: true,
			Message: "another row of this file enters the person, so this row does not remove them",
			Fix:     "if the person has left, delete the other row and upload the file again",
		})
	}
}

// hashOf returns false if the row is rejected, or has no valid document.
func (e *entrants) hashOf(row *sheet.Row) (hash uint64, ok bool) {
	var fields struct{ Document identity.Document }
	if json.Unmarshal(row.JSON, &fields) != nil {
		return 0, false
	}
	document, _, err := fields.Document.Normalize()
	return maphash.Comparable(e.seed, document), err == nil
}

func isRemoval(row *sheet.Row) bool { return bytes.Contains(row.JSON, []byte(`"action":"remove"`)) }
