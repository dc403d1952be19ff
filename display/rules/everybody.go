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
	Applied  bool   // for a code; Division is then that of the application
	// Elsewhere says that an earlier application or a list names another division.
	Elsewhere bool
	record    stored.Record
}

// Fill fills s with what is held; it is State.Read.
func (e *Entry) Fill(s *State) { s.fill(e.record) }

// Entries are what a shard holds about the people behind one, in the order of their ids: three
// walks in place of four questions about each. They end at a person, or sooner, where there are
// more than most: then until says at whom, and all up to there are told.
func Entries(r machine.Reader, behind, last displaypb.Person, most int) (out []Entry, until displaypb.Person) {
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
				if len(out)-first == most {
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
	return together(out, until), until
}

// together makes one entry of those that the walks have found of a person, in their order.
func together(all []Entry, until displaypb.Person) (out []Entry) {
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
