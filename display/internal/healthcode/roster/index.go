package roster

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"
	"unique"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Index lists the people who may be restricted, with the traits of their restrictions, so that a query
// reads few records that it does not need. It may name too many people, but never too few. It includes rows
// that are waiting, taken off or replaced, so approving or withdrawing a list needs no update.
//
// The index is in memory, takes 32 bytes for each restriction, and is built by Roster.Job after a start.
// The zero Index is not built yet.
type Index struct {
	mu      sync.RWMutex
	buckets map[int][]entry // by bucketOf
	built   bool

	changes core.Backlog[change] // not yet applied to the buckets
}

// entry stands for all restrictions of a person that have the same traits.
type entry struct {
	person identity.Person
	until  int64
	traits unique.Handle[traits]
}

// traits are the properties of a restriction that a Filter can select.
type traits struct {
	source, reference, home string
	table                   string // the reference of its list, which may differ from the row's
	cause                   displaypb.Cause
	level                   displaypb.Level
	list                    displaypb.ID // the list that must be in force; zero if there is none, or several
}

// bucketOf returns a person's bucket: the shard, followed by the first bucketBits bits of the id. Buckets
// therefore have the order of core.EachPerson.
func (r *Roster) bucketOf(p identity.Person) int {
	return r.core.ShardOf(p)<<bucketBits | (int(p[0])<<8|int(p[1]))>>(16-bucketBits)
}

const bucketBits = 12

func (r *Roster) compare(a, b identity.Person) int {
	if d := r.core.ShardOf(a) - r.core.ShardOf(b); d != 0 {
		return d
	}
	return comparePeople(a, b)
}

func comparePeople(a, b identity.Person) int { return bytes.Compare(a[:], b[:]) }

// SortedAfter returns those of people who follow after, without duplicates, in the order of Find.
func (r *Roster) SortedAfter(people []identity.Person, after identity.Person) []identity.Person {
	shards := make([][]identity.Person, r.core.Proposer.Shards())
	for _, p := range people {
		if shard := r.core.ShardOf(p); after == (identity.Person{}) || r.compare(p, after) > 0 {
			shards[shard] = append(shards[shard], p)
		}
	}
	for _, some := range shards {
		slices.SortFunc(some, comparePeople)
	}
	return slices.Compact(slices.Concat(shards...))
}

// indexed yields, in order, the people past the cursor after who have an unexpired entry that fits, or whose record
// has changed since it was indexed. It returns nil if the index is not built or has missed changes.
func (r *Roster) indexed(after identity.Person, fits func(traits) bool) iter.Seq[identity.Person] {
	x, now := r.index, r.core.Now()
	x.mu.RLock()
	defer x.mu.RUnlock()
	changes, complete := x.changes.Pending()
	if !complete || !x.built {
		return nil
	}
	buckets := maps.Clone(x.buckets) // a bucket is appended to or replaced, and never overwritten
	return func(yield func(identity.Person) bool) {
		changed, first := r.SortedAfter(peopleOf(changes), after), 0
		if after != (identity.Person{}) {
			first = r.bucketOf(after)
		}
		// Neighbouring entries often have the same traits, so the last result of fits is reused.
		var last unique.Handle[traits]
		var lastFits bool
		var found []identity.Person
		for b := first; b < r.core.Proposer.Shards()<<bucketBits; b++ {
			found = found[:0]
			for len(changed) > 0 && r.bucketOf(changed[0]) == b {
				found = append(found, changed[0])
				changed = changed[1:]
			}
			for _, e := range buckets[b] {
				if e.traits != last {
					last, lastFits = e.traits, fits(e.traits.Value())
				}
				if lastFits && e.until > now && (b > first || comparePeople(e.person, after) > 0) {
					found = append(found, e.person)
				}
			}
			slices.SortFunc(found, comparePeople)
			for _, p := range slices.Compact(found) {
				if !yield(p) {
					return
				}
			}
		}
	}
}

// Job builds the index, and then keeps it up to date.
func (r *Roster) Job() jobs.Job {
	return jobs.Job{Name: "roster", Every: time.Second, Share: 0.25, Urgent: true, Begin: func() jobs.Step {
		x := r.index
		x.mu.Lock()
		defer x.mu.Unlock()
		if _, complete := x.changes.Pending(); complete && x.built {
			return r.update
		}
		x.buckets, x.built = map[int][]entry{}, false
		x.changes.Begin()
		return (&build{Roster: r}).step
	}}
}

// stepRecords is how many records one step of the job reads.
const stepRecords = 10_000

// build is a scan of all records that builds the index.
type build struct {
	*Roster
	after identity.Person
}

func (b *build) step(ctx context.Context) (done bool, err error) {
	state := b.core.NewState()
	read := map[identity.Person][]entry{}
	last, seen := b.after, 0
	lists := b.core.Lists.Batch()
	state.Lists = lists
	err = b.core.EachPerson(ctx, b.after, func(v machine.View, p displaypb.Person, fill func(*rules.State)) bool {
		fill(&state)
		last = identity.Person(p)
		if len(state.Held)+len(state.Waiting)+len(state.Otherwise)+len(state.TakenOff) > 0 {
			read[last] = b.entriesOf(v, lists, last, &state)
		}
		seen++
		return seen < stepRecords
	})
	if err != nil {
		return false, err
	}
	b.after, done = last, seen < stepRecords
	b.replace(read, nil)
	b.index.mu.Lock()
	defer b.index.mu.Unlock()
	b.index.built = done
	return done, nil
}

// entriesOf returns a person's index entries. They cover each current restriction, and each that a decision
// about a list or a link could bring into force.
func (r *Roster) entriesOf(v machine.Reader, lists *core.ListBatch, p identity.Person, s *rules.State) (out []entry) {
	now, rows := r.core.Now(), slices.Concat(s.Held, s.Waiting, s.Otherwise)
	for _, h := range s.TakenOff { // an approval at the other carrier may have kept it
		h.ReleasedAt = 0
		rows = append(rows, h)
	}
	homes := map[clues]string{}
	for _, h := range rows {
		released := h.ReleasedAt != 0 && len(s.Joins) == 0
		if h.Fact.Until <= now || released {
			continue
		}
		homeClues := cluesOf(v, s, &h)
		if _, known := homes[homeClues]; !known {
			homes[homeClues] = r.stableHome(v, s, homeClues)
		}
		t := traitsOf(&h, homes[homeClues])
		if list := cmp.Or(h.List, h.Matched); list == (displaypb.ID{}) {
			t.table = ""
		} else if opened := lists.Opening(list); opened != nil {
			t.table = opened.Reference
		}
		out = addEntry(out, p, h.Fact.Until, t)
	}
	return out
}

// stableHome returns the person's home, or anywhere if the home could change unnoticed. The index is not told
// when a linked document gets an application, or when a zone outside the list of divisions becomes known.
func (r *Roster) stableHome(v machine.Reader, s *rules.State, homeClues clues) string {
	if len(s.Joins) > 0 {
		return anywhere
	}
	allListed := true
	check := func(division string) bool {
		allListed = allListed && access.IsListed(division)
		return true
	}
	home, _ := homeBy(r.core, check, v, s, homeClues) // only reads of linked documents can fail
	if !allListed {
		return anywhere
	}
	return home
}

// addEntry adds a restriction to a person's entries. Restrictions whose traits differ at most in their list
// share an entry.
func addEntry(entries []entry, p identity.Person, until int64, t traits) []entry {
	i := slices.IndexFunc(entries, func(e entry) bool {
		other := e.traits.Value()
		other.list = t.list
		return other == t
	})
	if i < 0 {
		return append(entries, entry{p, until, unique.Make(t)})
	}
	if entries[i].traits.Value().list != t.list {
		t.list = displaypb.ID{}
	}
	entries[i] = entry{p, max(entries[i].until, until), unique.Make(t)}
	return entries
}

// anywhere is the wildcard for traits.home and traits.table: it matches every filter.
const anywhere = "*"

func traitsOf(h *rules.Held, home string) traits {
	return traits{h.Fact.Source, h.Fact.Reference, home, anywhere, h.Fact.Cause, h.Fact.Level, h.List}
}

// replace replaces the entries of the people who were read, adds the entries of others, and drops expired
// entries from the same buckets. Only the job calls it, so it can read the buckets without the lock.
func (r *Roster) replace(read map[identity.Person][]entry, added []entry) {
	x, now, fresh := r.index, r.core.Now(), map[int][]entry{}
	for p, entries := range read {
		fresh[r.bucketOf(p)] = append(fresh[r.bucketOf(p)], entries...)
	}
	outdated := func(e entry) bool {
		_, replaced := read[e.person]
		return replaced || e.until <= now
	}
	for _, e := range added {
		if b := r.bucketOf(e.person); !outdated(e) {
			fresh[b] = append(fresh[b], e)
		}
	}
	for b, entries := range fresh {
		kept := x.buckets[b]
		if slices.ContainsFunc(kept, outdated) { // otherwise a long upload would copy the whole index at every step
			kept = slices.DeleteFunc(slices.Clone(kept), outdated)
		}
		x.mu.Lock()
		x.buckets[b] = append(kept, entries...)
		x.mu.Unlock()
	}
}
