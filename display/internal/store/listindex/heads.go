// Package listindex finds lists without reading all of them from the replica.
//
// The index is in memory, because replicas of release 0.2 would not write it. It is notified of a fact
// before any view shows the fact, and is used only to choose ids. Each chosen list is then read from the
// caller's view, so the result equals that of a full scan. The package is safe for concurrent use.
package listindex

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"sync"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// Head is the index's entry for a list, on which callers filter. It must not be modified. ListOpened is nil
// until the list's opening has arrived.
type Head struct {
	*displaypb.ListOpened
	Last int64 // no earlier than the list's opening and its effective approval and withdrawal
}

// Index has the heads of all lists that a replica has held since the process began.
type Index struct {
	mu         sync.Mutex
	heads      map[displaypb.ID]Head
	shared     bool // readers have the map, so it must be copied before a change
	complete   bool // the replica was scanned since it was last replaced
	generation int  // incremented to invalidate a scan that is under way
}

// Note records that a list was opened, approved or withdrawn at the given time. opened is nil unless the
// fact is the opening.
func (x *Index) Note(list displaypb.ID, opened *displaypb.ListOpened, at int64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.heads == nil {
		x.heads = map[displaypb.ID]Head{}
	} else if x.shared {
		x.heads = maps.Clone(x.heads)
	}
	was := x.heads[list]
	x.heads[list], x.shared = Head{cmp.Or(was.ListOpened, opened), max(was.Last, at)}, false
}

// Replaced marks the index as incomplete after the replica's state was replaced. The next reader scans all
// lists again.
func (x *Index) Replaced() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.complete = false
	x.generation++
}

func (x *Index) scan(r machine.Reader) {
	rules.EachList(r, func(l rules.List) {
		var last int64
		if l.Opened != nil {
			last = l.Opened.At
		}
		if l.Approved != nil {
			last = max(last, l.Approved.At)
		}
		for _, w := range []*displaypb.ListWithdrawn{l.Withdrawn, l.Overruled} {
			if w != nil {
				last = max(last, w.At)
			}
		}
		x.Note(l.ID, l.Opened, last)
	})
}

// Finder reads lists through an index.
type Finder struct {
	Index *Index // if nil, every call scans all lists
	Read  func(shard int, fn func(machine.Reader)) error
}

// indexed returns the index's heads, after filling the index if it is incomplete. ok is false if heads may
// still be missing.
func (f Finder) indexed() (_ map[displaypb.ID]Head, ok bool) {
	x := f.Index
	if x == nil {
		return nil, false
	}
	x.mu.Lock()
	complete, generation := x.complete, x.generation
	x.mu.Unlock()
	// The scan opens its own view, because the caller's view may predate a replacement of the state.
	complete = complete || f.Read(rules.ListShard, x.scan) == nil
	x.mu.Lock()
	defer x.mu.Unlock()
	if complete && generation == x.generation {
		x.complete = true
	}
	x.shared = true
	return x.heads, x.complete
}

// headsOf returns the heads of all lists in r, and possibly more. It scans r if the index cannot answer.
func (f Finder) headsOf(r machine.Reader) map[displaypb.ID]Head {
	if all, ok := f.indexed(); ok {
		return all
	}
	var own Index
	own.scan(r)
	return own.heads
}

// Select returns the lists in r for which matches returns true, the newest first.
func (f Finder) Select(r machine.Reader, matches func(Head) bool) []rules.List {
	return readLists(r, matchingIDs(f.headsOf(r), matches))
}

// WithHanded is like Select, but also returns the descendants of the selected lists. A list hands the rows
// of other counties' residents over to child lists, which name it as their Parent.
func (f Finder) WithHanded(r machine.Reader, matches func(Head) bool) []rules.List {
	all := f.headsOf(r)
	return readLists(r, matchingIDs(all, func(h Head) bool {
		for h.ListOpened != nil && !matches(h) {
			h = all[h.Parent]
		}
		return h.ListOpened != nil
	}))
}

// Since returns the lists that were opened at or after the given time, the newest first.
func (f Finder) Since(at int64) (out []rules.List, err error) {
	err = f.Read(rules.ListShard, func(r machine.Reader) { out = f.Select(r, func(h Head) bool { return h.At >= at }) })
	return out, err
}

// Lately returns the lists that were opened or decided at or after since, their children and parents, and
// the other editions of all these. The newest list comes first.
func (f Finder) Lately(since int64) (out []rules.List, err error) {
	err = f.Read(rules.ListShard, func(r machine.Reader) {
		all := f.headsOf(r)
		wanted := referencesSince(all, since)
		out = readLists(r, matchingIDs(all, func(h Head) bool { return wanted[reference(h)] }))
	})
	return out, err
}

// referenceKey identifies the editions of one list.
type referenceKey struct{ office, reference string }

func reference(h Head) referenceKey { return referenceKey{territory.Office(h.Source), h.Reference} }

// referencesSince returns the references of the lists that were opened or decided at or after since, and of
// their children and parents.
func referencesSince(all map[displaypb.ID]Head, since int64) map[referenceKey]bool {
	wanted := map[referenceKey]bool{}
	for _, h := range all {
		if h.ListOpened == nil || max(h.Last, all[h.Parent].Last) < since {
			continue
		}
		wanted[reference(h)] = true
		if parent := all[h.Parent]; parent.ListOpened != nil {
			wanted[reference(parent)] = true
		}
	}
	return wanted
}

// Page is a run of consecutive lists, the newest first.
type Page []*displaypb.ListOpened

// Has reports whether the page contains l.
func (p Page) Has(l *displaypb.ListOpened) bool {
	i, _ := slices.BinarySearchFunc(p, l.At, func(o *displaypb.ListOpened, at int64) int { return cmp.Compare(at, o.At) })
	for ; i < len(p) && p[i].At == l.At; i++ {
		if *p[i] == *l {
			return true
		}
	}
	return false
}

// Pages divides the lists for which matches returns true into pages, using only their heads. The first page
// has size lists, and each further page twice as many as the page before.
//
// If after is not empty, the pages start behind the list with that id, and found reports whether there is
// such a list. If undecided is set, most approved or withdrawn lists are omitted; the caller must check the
// rest.
func (f Finder) Pages(r machine.Reader, matches func(Head) bool, after string, undecided bool, size int) (pages []Page, found bool) {
	all := f.headsOf(r)
	found = after == ""
	for _, id := range matchingIDs(all, matches) {
		switch h, n := all[id], len(pages)-1; {
		case !found:
			found = id.String() == after
		case undecided && h.Last > h.At: // skip a list that was approved or withdrawn
		case n < 0 || len(pages[n]) >= size<<n: // there is no page yet, or the last page is full
			pages = append(pages, Page{h.ListOpened})
		default:
			pages[n] = append(pages[n], h.ListOpened)
		}
	}
	return pages, found
}

// maxNewest is how many approvals Newest reads.
const maxNewest = 1000

// Newest returns the ids of the most recently approved lists. If the index of approvals is empty, as in
// data from release 0.2, it returns all lists, the newest first.
func (f Finder) Newest() (ids []displaypb.ID) {
	if f.Read(rules.ListShard, func(r machine.Reader) { ids = stored.Approved(r, maxNewest) }) == nil && len(ids) > 0 {
		return ids
	}
	all, _ := f.indexed()
	return matchingIDs(all, func(Head) bool { return true })
}

// Senders returns the openings of a list's ancestors: the list that handed it over, that list's parent, and
// so on.
func Senders(r machine.Reader, list *displaypb.ListOpened) (all []*displaypb.ListOpened) {
	for list.Parent != (displaypb.ID{}) {
		if list = rules.ListOf(r, list.Parent).Opened; list == nil {
			break
		}
		all = append(all, list)
	}
	return all
}

// matchingIDs returns the ids of the opened lists for which matches returns true, the newest first.
func matchingIDs(all map[displaypb.ID]Head, matches func(Head) bool) (ids []displaypb.ID) {
	for id, h := range all {
		if h.ListOpened != nil && matches(h) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b displaypb.ID) int {
		return cmp.Or(cmp.Compare(all[b].At, all[a].At), bytes.Compare(a[:], b[:]))
	})
	return ids
}

// readLists returns the lists with the given ids, skipping those whose opening r does not have.
func readLists(r machine.Reader, ids []displaypb.ID) (out []rules.List) {
	for _, id := range ids {
		if l := rules.ListOf(r, id); l.Opened != nil {
			out = append(out, l)
		}
	}
	return out
}
