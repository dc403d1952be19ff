package rules

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

// Entry is what a shard holds about one person.
type Entry struct {
	Person   displaypb.Person
	Division string // where the person lives: DivisionOf
	Applied  bool   // the person has applied for a code; Division then comes from the application
	// Elsewhere says that an earlier application or a list names another division.
	Elsewhere bool
	record    stored.Record
}

// Fill is like State.Read, from the entry's copy of the record.
func (e *Entry) Fill(s *State) { s.fill(e.record) }

// Entries returns the entries of a shard's people whose ids follow behind, up to and including last, in order. It needs
// three scans instead of four lookups for each person. If a table has more than limit people in the range, it stops
// early. The result is complete up to and including until.
func Entries(r machine.Reader, behind, last displaypb.Person, limit int) (out []Entry, until displaypb.Person) {
	until = last
	walk := func(space byte, take func(e *Entry, key, value []byte)) {
		first := len(out)
		r.Scan(append(append(make([]byte, 0, 17), space), behind[:]...), []byte{space + 1}, func(key, value []byte) bool {
			p := displaypb.Person(key[1:])
			if bytes.Compare(p[:], until[:]) > 0 {
				return false
			}
			if p == behind {
				return true
			}
			if len(out) == first || out[len(out)-1].Person != p {
				if len(out)-first == limit {
					until = out[len(out)-1].Person
					return false
				}
				out = append(out, Entry{Person: p})
			}
			take(&out[len(out)-1], key, value)
			return true
		})
	}
	walk(stored.SpacePerson, func(e *Entry, _, value []byte) { e.record = bytes.Clone(value) })
	records := out
	walk(stored.SpaceCitizen, func(e *Entry, key, value []byte) { // the newest that was not withdrawn comes last
		for len(records) > 0 && bytes.Compare(records[0].Person[:], e.Person[:]) < 0 {
			records = records[1:]
		}
		if len(records) > 0 && records[0].Person == e.Person && records[0].record.Has(stored.TagWithdrawn, key[len(key)-16:]) {
			return
		}
		if f, err := displaypb.Decode(value); err == nil {
			if c, ok := f.(*displaypb.CitizenApplied); ok {
				e.Elsewhere = e.Elsewhere || e.Applied && e.Division != c.Division
				e.Division, e.Applied = c.Division, true
			}
		}
	})
	walk(stored.SpaceHome, func(e *Entry, _, value []byte) {
		if len(value) >= 8 {
			e.Division = string(value[8:])
		}
	})
	return mergeEntries(out, until), until
}

// mergeEntries combines the entries that the three scans found for each person, and sorts them by person.
func mergeEntries(all []Entry, until displaypb.Person) (out []Entry) {
	slices.SortStableFunc(all, func(a, b Entry) int { return bytes.Compare(a.Person[:], b.Person[:]) })
	out = all[:0]
	for _, e := range all {
		if bytes.Compare(e.Person[:], until[:]) > 0 {
			break
		}
		if len(out) == 0 || out[len(out)-1].Person != e.Person {
			out = append(out, e)
			continue
		}
		if known := &out[len(out)-1]; !known.Applied {
			known.Division, known.Applied, known.Elsewhere = e.Division, e.Applied, e.Elsewhere
		} else if e.Division != known.Division {
			known.Elsewhere = true
		}
	}
	return out
}
