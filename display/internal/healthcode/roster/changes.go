package roster

import (
	"context"
	"slices"
	"unique"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/readahead"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// change names a person whose record has changed. For a person's first row it also has the end and the
// traits that the row states, so that sealing a county does not make every display read each record back.
type change entry

// Touch notes that a person's record has changed.
func (x *Index) Touch(p identity.Person) { x.changes.Add(change{person: p}) }

// AddFirstRow replaces Touch if the row is the only restriction in its person's record.
func (x *Index) AddFirstRow(row *displaypb.Proposed) {
	c := change{person: identity.Person(row.Person)}
	if f, ok := stored.DecodeRestricted(row.Restriction); ok {
		c.until, c.traits = f.Until, unique.Make(traits{f.Source, f.Reference, row.Division, anywhere, f.Cause, f.Level, row.List})
	}
	x.changes.Add(c)
}

// Replaced notes that any record may have changed.
func (x *Index) Replaced() { x.changes.Lose() }

func peopleOf(changes []change) []identity.Person {
	people := make([]identity.Person, len(changes))
	for i, c := range changes {
		people[i] = c.person
	}
	return people
}

// update applies the oldest changes. They stay pending until their entries are in the index.
func (r *Roster) update(ctx context.Context) (done bool, err error) {
	changes, _ := r.index.changes.Pending()
	done, changes = len(changes) <= stepRecords, changes[:min(len(changes), stepRecords)]
	lists, toReadByShard := r.core.Lists.Batch(), map[int][]identity.Person{}
	var added []entry
	for _, c := range changes {
		if e, ok := r.firstRowEntry(c, lists); ok {
			added = append(added, e)
		} else {
			shard := r.core.ShardOf(c.person)
			toReadByShard[shard] = append(toReadByShard[shard], c.person)
		}
	}
	state, read := r.core.NewState(), map[identity.Person][]entry{}
	state.Lists = lists
	for shard, people := range toReadByShard {
		v, stale, err := r.core.Intake.View(ctx, shard) // linearizable, because a change is queued before it is visible
		if err != nil {
			return false, err
		}
		v = readahead.New(v)
		slices.SortFunc(people, comparePeople)
		for _, p := range slices.Compact(people) {
			state.Read(v, displaypb.Person(p))
			read[p] = r.entriesOf(v, lists, p, &state)
		}
		if err := v.Close(); err != nil || stale {
			return true, err
		}
	}
	r.replace(read, added)
	r.index.changes.Done(len(changes))
	return done, nil
}

// firstRowEntry returns the same entry as entriesOf, without reading the record. ok is false if c is not a
// first row, or if the row's address does not decide the person's home.
func (r *Roster) firstRowEntry(c change, lists *core.ListBatch) (_ entry, ok bool) {
	if c.until == 0 {
		return entry{}, false
	}
	t := c.traits.Value()
	if !core.NamesCounty(t.home) || !inProvince(r.core, t.home, t.source) {
		return entry{}, false
	}
	if !access.IsListed(t.home) {
		t.home = anywhere // as in stableHome
	}
	if opened := lists.Opening(t.list); opened != nil {
		t.table = opened.Reference
	}
	return entry{c.person, c.until, unique.Make(t)}, true
}
