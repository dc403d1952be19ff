package roster

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Filter selects restrictions. A restriction must match every field that is set.
type Filter struct {
	// List selects the restrictions of a list's people under the list's references, from any edition.
	List      displaypb.ID
	Source    string
	Reference string
	// Hasher lets Reference match a stored reference in which other numbers are hidden. It may be nil.
	Hasher   *identity.Hasher
	Cause    displaypb.Cause
	Level    displaypb.Level
	Division string // a division that contains the person's Home
	Under    string // a division that is the imposing office, or is above it
	Office   string // a division that is the imposing office or the person's Home, or is above either
	Table    string // a list's reference; Find may skip people who are on no edition of that list
	Coming   bool   // include restrictions that have not begun
}

func (f *Filter) fits(t traits) bool {
	switch {
	case f.Source != "" && territory.Office(t.source) != territory.Office(f.Source):
		return false
	case !f.FitsReference(t.reference), !isUnsetOr(f.Cause, t.cause), !isUnsetOr(f.Level, t.level):
		return false
	case t.table != anywhere && !isUnsetOr(f.Table, t.table):
		return false
	case f.Under != "" && !access.Above(f.Under, t.source):
		return false
	}
	return f.fitsHome(t)
}

// FitsReference reports whether a stored reference is the filter's, or the filter has none.
func (f *Filter) FitsReference(stored string) bool {
	return isUnsetOr(f.Reference, stored) || f.Hasher != nil && rest.SameReference(f.Hasher, stored, f.Reference)
}

// fitsHome checks the fields that depend on where the person lives.
func (f *Filter) fitsHome(t traits) bool {
	if t.home == anywhere {
		return true
	}
	if f.Division != "" && !colour.Within(t.home, f.Division) {
		return false
	}
	return f.Office == "" || access.Above(f.Office, t.source) || access.Above(f.Office, t.home)
}

// isUnsetOr reports whether a filter's field is zero or equal to value.
func isUnsetOr[T comparable](field, value T) bool {
	var unset T
	return field == unset || field == value
}

// Found is a person who matches a filter. It is valid only until the callback returns.
type Found struct {
	*Record
	Home    string
	Fitting []rules.Held
}

// Limits of the records that one call of Find reads.
const (
	Page      = 20_000 // for a request that can be continued
	Everybody = 0
)

// Find calls fn for each person who matches the filter, in a stable order, starting after the given person.
// It stops early when fn returns false or after limit records, and then returns the cursor for the next call.
func (r *Roster) Find(ctx context.Context, f Filter, after identity.Person, limit int, fn func(*Found) bool) (next identity.Person, err error) {
	return r.FindExcept(ctx, f, func(identity.Person) bool { return false }, after, limit, fn)
}

// FindExcept is like Find, but does not read the people for whom isSkipped returns true.
func (r *Roster) FindExcept(ctx context.Context, f Filter, isSkipped func(identity.Person) bool, after identity.Person, limit int, fn func(*Found) bool) (next identity.Person, err error) {
	m := matcher{core: r.core, filter: &f}
	candidates := r.candidates(ctx, &f, after, &m.err)
	if f.List != (displaypb.ID{}) {
		if m.list, err = r.membersOf(ctx, f.List); err != nil {
			return next, err
		}
		candidates = slices.Values(r.SortedAfter(m.list.people, after))
	}
	m.now = r.core.Now()
	read := 0
	wanted := func(yield func(identity.Person) bool) {
		candidates(func(p identity.Person) bool { return isSkipped(p) || yield(p) })
	}
	err = r.Each(ctx, wanted, func(rec *Record) bool {
		read++
		stopped := m.match(rec) && !fn(&m.found)
		if stopped || read == limit {
			next = rec.Person
		}
		return next.IsZero()
	})
	return next, cmp.Or(m.err, err)
}

// matcher applies a filter to one record after another.
type matcher struct {
	core   *core.Core
	filter *Filter
	list   *members // nil unless the filter names a list
	now    int64

	found Found // reused for each record
	err   error // set if any read has failed
}

// match fills m.found with the person's matching restrictions, and reports whether there are any.
func (m *matcher) match(rec *Record) bool {
	m.found = Found{Record: rec, Fitting: m.found.Fitting[:0]}
	for i := range rec.Held {
		if h := &rec.Held[i]; m.applies(rec, h) {
			m.addIfFits(h, m.home(rec.Reader, &rec.State, h))
		}
	}
	if m.list != nil {
		m.matchLinked(rec)
	}
	return len(m.found.Fitting) > 0
}

// matchLinked searches the person's linked documents: a later edition of the list may name another document.
func (m *matcher) matchLinked(rec *Record) {
	linked, err := m.core.JoinedStates(rec.Person, &rec.State)
	m.err = cmp.Or(m.err, err)
	for _, s := range linked {
		for i := range s.Held {
			h := &s.Held[i]
			if !m.applies(rec, h) {
				continue
			}
			if StandsOn(s, h, m.list.ID) {
				continue // the linked document is on the list too, so Find visits it separately
			}
			var home string
			shard := m.core.ShardOf(identity.Person(h.Fact.Person))
			if err := m.core.ReadLocal(shard, func(v machine.Reader) { home = m.home(v, s, h) }); err != nil {
				m.err = core.Unread(err)
			}
			m.addIfFits(h, home)
		}
	}
}

// applies reports whether h restricts the person, and belongs to the filter's list if there is one.
func (m *matcher) applies(rec *Record, h *rules.Held) bool {
	at := m.now
	if m.filter.Coming {
		at = max(at, h.Fact.From)
	}
	if !rec.Restricts(h, at) {
		return false
	}
	return m.list == nil || m.list.has(rec, h)
}

func (m *matcher) home(r machine.Reader, s *rules.State, h *rules.Held) string {
	home, err := Home(m.core, r, s, h)
	m.err = cmp.Or(m.err, err)
	return home
}

func (m *matcher) addIfFits(h *rules.Held, home string) {
	if t := traitsOf(h, home); m.filter.fits(t) {
		m.found.Home = cmp.Or(m.found.Home, t.home)
		m.found.Fitting = append(m.found.Fitting, *h)
	}
}

// members are the people of a list that is in force.
type members struct {
	rules.List
	people       []identity.Person
	hasLegacyRow map[identity.Person]bool // the person's row was written by release 0.2, and holds no restriction
}

func (r *Roster) membersOf(ctx context.Context, id displaypb.ID) (*members, error) {
	m := &members{hasLegacyRow: map[identity.Person]bool{}}
	err := r.core.ReadNewest(ctx, rules.ListShard, func(v machine.View) { m.List = rules.ListOf(v, id) })
	inForce := m.Opened != nil && m.Approved != nil && m.Withdrawn == nil
	if err != nil || !inForce {
		return m, err
	}
	if m.people, err = r.core.Matched(id, r.core.Newest(ctx)); err != nil {
		return m, err
	}
	return m, r.core.EachRow(ctx, id, "", func(row rules.Row, _ int) bool {
		if m.people = append(m.people, identity.Person(row.Person)); !row.Says {
			m.hasLegacyRow[identity.Person(row.Person)] = true
		}
		return true
	})
}

func (m *members) has(rec *Record, h *rules.Held) bool {
	if StandsOn(&rec.State, h, m.ID) {
		return true
	}
	return m.hasLegacyRow[rec.Person] && event.Under(&h.Fact, m.Opened.Source, m.Opened.Reference)
}

// StandsOn reports whether h has the same reference as a restriction that the list gave the person,
// either by a row or by a matched lead.
func StandsOn(s *rules.State, h *rules.Held, list displaypb.ID) bool {
	return slices.ContainsFunc(s.Held, func(row rules.Held) bool {
		return (row.List == list || row.Matched == list) && event.Under(&row.Fact, h.Fact.Source, h.Fact.Reference)
	})
}

var errIndexing = problem.New(problem.Unavailable, "this display is still indexing who is restricted", "ask again in a minute, or ask another display").After(10 * time.Second)

// Candidates yields the people whom a division may restrict or follow up, as of the newest facts. While the
// index is being built, it yields everybody who has a record, and fails if there are more than Page records.
func (r *Roster) Candidates(ctx context.Context, division string) (iter.Seq[identity.Person], error) {
	concerns := func(t traits) bool {
		imposedThere := core.NamesCounty(t.source) && colour.Meet(t.source, division)
		return imposedThere || t.home == anywhere || colour.Meet(t.home, division)
	}
	if indexed := r.indexedInForce(identity.Person{}, concerns); indexed != nil {
		return indexed, nil
	}
	var people []identity.Person
	err := r.core.EachPerson(ctx, identity.Person{}, func(_ machine.View, p displaypb.Person, _ func(*rules.State)) bool {
		people = append(people, identity.Person(p))
		return len(people) <= Page
	})
	if len(people) > Page {
		return nil, errIndexing
	}
	return slices.Values(people), err
}

// indexedInForce is like indexed, but omits the rows of lists that are pending or withdrawn.
func (r *Roster) indexedInForce(after identity.Person, fits func(traits) bool) iter.Seq[identity.Person] {
	inForce := map[displaypb.ID]bool{{}: true}
	return r.indexed(after, func(t traits) bool {
		if !fits(t) {
			return false
		}
		if _, known := inForce[t.list]; !known {
			l := r.core.Lists.Find(t.list, false)
			inForce[t.list] = l.Approved != nil && l.Withdrawn == nil
		}
		return inForce[t.list]
	})
}

// candidates yields the people who may match the filter, starting after the given person.
// It scans all records if the index cannot answer.
func (r *Roster) candidates(ctx context.Context, f *Filter, after identity.Person, failed *error) iter.Seq[identity.Person] {
	if indexed := r.indexedInForce(after, f.fits); indexed != nil {
		return indexed
	}
	return func(yield func(identity.Person) bool) {
		err := r.core.EachPerson(ctx, after, func(_ machine.View, p displaypb.Person, _ func(*rules.State)) bool { return yield(identity.Person(p)) })
		*failed = cmp.Or(*failed, err)
	}
}

// IndexedAfter returns up to limit people past the cursor after who may be restricted, now or later. It reads no record,
// and returns nobody until the index is built.
func (r *Roster) IndexedAfter(after identity.Person, limit int) (people []identity.Person) {
	indexed := r.indexedInForce(after, func(traits) bool { return true })
	if indexed == nil {
		return nil
	}
	for p := range indexed {
		if people = append(people, p); len(people) == limit {
			break
		}
	}
	return people
}
