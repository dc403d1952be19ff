package core

import (
	"cmp"
	"context"
	"encoding/hex"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Lists reports which lists are in force at this replica. A list's opening and approval are in one shard,
// but its rows are in their people's shards and may arrive later. So a list has four states:
//
//	waiting    opened, but not approved
//	arriving   approved, but this replica has counted fewer rows than the approval names
//	in force   approved, and all rows are here
//	withdrawn  before or after its approval
//
// Lists is consulted only for people who are on a list. It caches approved and withdrawn lists. It never
// caches a waiting list, because a code could then miss the approval.
type Lists struct {
	listindex.Finder
	config  *Config
	evicted atomic.Int64 // the day on which evict last ran
	decided sync.Map     // displaypb.ID -> *decidedList
}

// list is a list with what this replica knows about its rows.
type list struct {
	rules.List
	complete bool // all approved rows have arrived
	signed   signedRows
}

// signedRows maps the digest in an approval to the rows that it covers. The map is replaced, never modified.
type signedRows map[displaypb.ID]rowset.Set

// approval returns the approval that covers a row, or nil. A list has two approvals if both carriers
// approved it. known is false if the list is not approved, or an approval that may cover the row has a set
// of rows that is not loaded.
func (l list) approval(row rowset.Row) (_ *displaypb.ListApproved, known bool) {
	known = l.Approved != nil
	for _, a := range [...]*displaypb.ListApproved{l.Approved, l.Second} {
		switch {
		case a == nil:
		case a.Signed == displaypb.ID{} || row.ID == displaypb.ID{}: // without a set or an id, the times decide
			listedAtApproval := row.At <= a.At && (row.WithdrawnAt == 0 || row.WithdrawnAt > a.At)
			if a == l.Approved && !row.Revises && listedAtApproval {
				return a, true
			}
		case l.signed[a.Signed] == nil:
			known = false
		case l.signed[a.Signed].Has(row.ID):
			return a, true
		}
	}
	return nil, known
}

// Includes reports whether an approval covers the row.
func (l list) Includes(row rowset.Row) bool {
	a, _ := l.approval(row)
	return a != nil
}

// Omits reports whether the list is known to be approved without a row.
func (l list) Omits(row rowset.Row) bool {
	a, known := l.approval(row)
	return a == nil && known
}

// unloadedDigest returns the digest of an approved set of rows that is not loaded yet, or zero.
func (l list) unloadedDigest() displaypb.ID {
	for _, a := range [...]*displaypb.ListApproved{l.Approved, l.Second} {
		if a != nil && a.Signed != (displaypb.ID{}) && l.signed[a.Signed] == nil {
			return a.Signed
		}
	}
	return displaypb.ID{}
}

// isApprovedByTime reports whether the list was approved as release 0.2 does: for all rows up to a time.
func (l list) isApprovedByTime() bool {
	return l.Approved != nil && l.Approved.Signed == displaypb.ID{}
}

// undone reports whether two people have withdrawn the list after its approval.
func (l list) undone() bool {
	return l.Approved != nil && l.Withdrawn != nil && l.Withdrawn.Approver != ""
}

// decidedList is the cache entry of an approved or withdrawn list.
type decidedList struct {
	last     atomic.Pointer[listRead]
	complete atomic.Bool
	signed   atomic.Pointer[signedRows]
	mu       sync.Mutex // held while its rows are read
	recount
}

// with combines a list's facts with the cached state of its rows.
func (d *decidedList) with(found *rules.List) list {
	l := list{List: *found, complete: d.complete.Load()}
	if signed := d.signed.Load(); signed != nil {
		l.signed = *signed
	}
	return l
}

// listRead is the result of reading a list from the replica.
type listRead struct {
	rules.List
	at      int64 // Unix ms
	changes int64 // Changes.Shared at that time
}

// recount schedules the counting of a list whose rows are still arriving. The next count is due at
// dueIfChanged if facts have arrived since the last count, and at dueAnyway in any case. Times are Unix ms.
type recount struct {
	dueIfChanged, dueAnyway int64
	peopleChanges           int64 // Changes.People at the last count
}

// due reports whether the rows are to be counted.
func (l *recount) due(now, peopleChanges int64) bool {
	factsArrived := peopleChanges != l.peopleChanges
	return now >= l.dueAnyway || (factsArrived && now >= l.dueIfChanged)
}

// schedule sets the times of the next count, after a count that lasted took. A fact becomes visible a
// moment after it is folded, so a count that follows new facts is always repeated soon.
func (l *recount) schedule(now, peopleChanges int64, took time.Duration) {
	l.dueIfChanged = now + max(listReadInterval, 2*took.Milliseconds())
	l.dueAnyway = l.dueIfChanged
	if peopleChanges == l.peopleChanges {
		l.dueAnyway = now + listIdleInterval
	}
	l.peopleChanges = peopleChanges
}

const (
	listReadInterval = 100         // milliseconds between reads of a list, and between counts while facts arrive
	listIdleInterval = 10 * 1000   // milliseconds between counts while no facts arrive
	listWarmTimeout  = time.Second // how long readiness waits for counts
)

// InForce implements rules.Lists. It treats a list of unknown state as not in force, so colours must use a
// ListReader instead.
func (l *Lists) InForce(id displaypb.ID, at int64) (approver string, ok bool) {
	return l.RowInForce(rowset.Row{List: id, At: at})
}

// RowInForce implements rowset.Lists.
func (l *Lists) RowInForce(row rowset.Row) (approver string, ok bool) {
	return (&ListReader{lists: l, wait: true}).RowInForce(row)
}

// Undone implements rowset.Lists.
func (l *Lists) Undone(id displaypb.ID) bool { return l.Find(id, false).undone() }

// Opening implements rowset.Lists.
func (l *Lists) Opening(id displaypb.ID) *displaypb.ListOpened { return l.Find(id, false).Opened }

// Dropped reports whether a list was withdrawn or refused before a moment, and never approved.
func (l *Lists) Dropped(id displaypb.ID, by int64) bool {
	found := l.Find(id, false)
	return found.Approved == nil && found.Withdrawn != nil && found.Withdrawn.At <= by
}

// IsHanded reports whether another office has handed a list over.
func (l *Lists) IsHanded(id displaypb.ID) bool {
	f := l.Opening(id)
	return f != nil && f.Parent != displaypb.ID{}
}

// ListReader reports which of one person's rows are in force, and remembers the lists for which it cannot
// tell. Such a list has not arrived, cannot be read, or is approved but not fully counted. See MayRestrict.
type ListReader struct {
	lists   *Lists
	wait    bool // wait for another goroutine's count; false for codes
	unknown []displaypb.ID
}

// Reset prepares the reader for the next person. See Lists.Find for wait.
func (r *ListReader) Reset(l *Lists, wait bool) { *r = ListReader{l, wait, r.unknown[:0]} }

// InForce implements rules.Lists.
func (r *ListReader) InForce(id displaypb.ID, at int64) (approver string, ok bool) {
	return r.RowInForce(rowset.Row{List: id, At: at})
}

// RowInForce implements rowset.Lists.
func (r *ListReader) RowInForce(row rowset.Row) (approver string, ok bool) {
	l := r.lists.Find(row.List, r.wait)
	a, known := l.approval(row)
	waiting := l.Approved == nil && l.Opened != nil
	omitted := a == nil && known
	switch {
	case row.Revises && a != nil && l.Withdrawn != nil:
		return a.Approver, true
	case l.Withdrawn != nil, waiting, omitted: // certainly not in force
	case a != nil && l.complete:
		return a.Approver, true
	default:
		r.unknown = append(r.unknown, row.List)
	}
	return "", false
}

// Undone implements rowset.Lists.
func (r *ListReader) Undone(id displaypb.ID) bool { return r.lists.Undone(id) }

// Opening implements rowset.Lists.
func (r *ListReader) Opening(id displaypb.ID) *displaypb.ListOpened { return r.lists.Opening(id) }

// MayRestrict reports whether s has a row that would restrict the person now, on a list whose state the
// reader could not determine.
func (r *ListReader) MayRestrict(s *rules.State, now int64) bool {
	for i := range s.Waiting {
		if h := &s.Waiting[i]; slices.Contains(r.unknown, h.List) && InForce(h, now) {
			return true
		}
	}
	return false
}

// AsOf returns the lists as they stood at the given time.
func (l *Lists) AsOf(moment int64) rules.Lists { return listsAsOf{l, moment} }

type listsAsOf struct {
	*Lists
	moment int64
}

// InForce implements rules.Lists.
func (l listsAsOf) InForce(id displaypb.ID, at int64) (approver string, ok bool) {
	return l.RowInForce(rowset.Row{List: id, At: at})
}

// RowInForce implements rowset.Lists.
func (l listsAsOf) RowInForce(row rowset.Row) (approver string, ok bool) {
	found := l.Find(row.List, true)
	a, _ := found.approval(row)
	if a == nil || a.At > l.moment {
		return "", false
	}
	if found.Withdrawn != nil { // a withdrawn list is no longer counted, and is taken to have been complete
		return a.Approver, row.Revises || found.Withdrawn.At > l.moment
	}
	return a.Approver, found.complete
}

// Undone implements rowset.Lists.
func (l listsAsOf) Undone(id displaypb.ID) bool {
	found := l.Find(id, false)
	return found.undone() && found.Withdrawn.At <= l.moment
}

// Find returns a list as this replica has it, or the zero list if the list is absent or unreadable. If
// another goroutine is loading or counting the list's rows, wait says whether to wait for the result.
func (l *Lists) Find(id displaypb.ID, wait bool) list {
	now, changes := l.config.Now(), l.config.Changes.Shared.Load()
	if cached, ok := l.decided.Load(id); ok {
		d := cached.(*decidedList)
		if last := d.last.Load(); last != nil && last.changes == changes && max(now-last.at, last.at-now) < listReadInterval {
			return l.withRows(d, &last.List, wait)
		}
	}
	var found rules.List
	if l.config.ReadLocal(rules.ListShard, func(v machine.Reader) { found = rules.ListOf(v, id) }) != nil {
		return list{}
	}
	if found.Approved == nil && found.Withdrawn == nil {
		return list{List: found}
	}
	cached, _ := l.decided.LoadOrStore(id, new(decidedList))
	d := cached.(*decidedList)
	d.last.Store(&listRead{found, now, changes})
	l.evict(now)
	return l.withRows(d, &found, wait)
}

// withRows returns a decided list with its approved sets of rows, and with whether all those rows have
// arrived. It loads missing sets and counts the rows if a count is due, and caches both results in d.
func (l *Lists) withRows(d *decidedList, found *rules.List, wait bool) list {
	out := d.with(found)
	if !out.isArriving() && out.unloadedDigest() == (displaypb.ID{}) {
		return out
	}
	if wait {
		d.mu.Lock()
	} else if !d.mu.TryLock() {
		return out
	}
	defer d.mu.Unlock()
	out, loaded := l.loadSets(d, found)
	if !loaded {
		return out
	}
	now, peopleChanges := l.config.Now(), l.config.Changes.People.Load()
	if out.isArriving() && d.due(now, peopleChanges) {
		began := l.config.Clock.Elapsed()
		rows, err := l.count(out)
		d.complete.Store(err == nil && rows >= int(found.Approved.Rows))
		d.schedule(now, peopleChanges, l.config.Clock.Elapsed()-began)
	}
	return d.with(found)
}

// loadSets reads the approved sets of rows that d lacks, and returns the list with them. It returns false
// if a set is unreadable or has not arrived. The caller holds d.mu.
func (l *Lists) loadSets(d *decidedList, found *rules.List) (list, bool) {
	for {
		out := d.with(found)
		digest := out.unloadedDigest()
		if digest == (displaypb.ID{}) {
			return out, true
		}
		var rows rowset.Set
		err := l.config.ReadLocal(rules.ListShard, func(v machine.Reader) { rows = rowset.Load(v, found.ID, digest) })
		if err != nil || rows == nil {
			return out, false
		}
		signed := signedRows{digest: rows}
		maps.Copy(signed, out.signed)
		d.signed.Store(&signed)
	}
}

// isArriving reports whether the list is approved and not withdrawn, but its rows have not all been counted.
func (l list) isArriving() bool { return l.Approved != nil && l.Withdrawn == nil && !l.complete }

// evict drops, once a day, the lists that nobody has asked about for a week. They are read again as after a start.
func (l *Lists) evict(now int64) {
	if day := now / retention.Day; l.evicted.Swap(day) != day {
		for id, cached := range l.decided.Range {
			if last := cached.(*decidedList).last.Load(); last != nil && last.at < now-7*retention.Day {
				l.decided.Delete(id)
			}
		}
	}
}

// StateOf returns ListWaiting, ListArriving, ListInForce or ListWithdrawn.
func (l *Lists) StateOf(found *rules.List) string {
	switch {
	case found.Withdrawn != nil:
		return ListWithdrawn
	case found.Approved == nil:
		return ListWaiting
	case !l.Find(found.ID, true).complete:
		return ListArriving
	}
	return ListInForce
}

// warm counts the newest lists ahead of the first codes. The others are counted when somebody
// on them asks.
func (l *Lists) warm() {
	all := l.Newest() // a list that is unreadable now is read when a code needs it
	began := l.config.Clock.Elapsed()
	for _, id := range all {
		if l.config.Clock.Elapsed()-began >= listWarmTimeout {
			return
		}
		l.Find(id, true)
	}
}

// count returns how many of the rows that a list's first approval covers are at this replica, including
// hidden and erased rows. Where retention is in use, rows expire one by one and the count would fall short.
// There, a list that was approved over a day ago is taken as complete.
func (l *Lists) count(found list) (rows int, err error) {
	found.Second = nil
	for shard := 0; shard < l.config.Proposer.Shards() && err == nil; shard++ {
		err = l.config.ReadLocal(shard, func(v machine.Reader) {
			if found.Approved.At < l.config.Now()-retention.Day && retention.HeadOf(v).VotesSum != 0 {
				rows = int(found.Approved.Rows)
				return
			}
			rows += countInShard(v, found)
		})
	}
	return rows, err
}

// countInShard returns how many of a list's approved rows one shard has.
func countInShard(v machine.Reader, found list) (rows int) {
	add := func(row rowset.Row) {
		if found.Includes(row) {
			rows++
		}
	}
	if hiding, ok := v.(interface{ Unhidden() machine.Reader }); ok {
		v = hiding.Unhidden()
	}
	rules.EachRow(v, found.ID, nil, func(r rules.Row) bool {
		if r.Says {
			add(rowset.Row{ID: r.ID, At: r.At})
		}
		return true
	})
	rowset.EachRevision(v, found.ID, add)
	rowset.EachErased(v, found.ID, add)
	return rows
}

// ReadShard calls fn with a view of a shard. It is either ReadLocal or the result of Newest.
type ReadShard func(shard int, fn func(machine.Reader)) error

// Newest returns ReadNewest as a ReadShard.
func (c *Core) Newest(ctx context.Context) ReadShard {
	return func(shard int, fn func(machine.Reader)) error {
		return cmp.Or(c.ReadNewest(ctx, shard, func(v machine.View) { fn(v) }), ctx.Err())
	}
}

// Matched returns the people who were identified from a list's leads, in any order.
func (c *Core) Matched(id displaypb.ID, read ReadShard) (people []identity.Person, err error) {
	for shard := 0; shard < c.Proposer.Shards() && err == nil; shard++ {
		err = read(shard, func(v machine.Reader) {
			rules.EachLead(v, id, func(t *rules.Task) bool {
				if t.State == rules.TaskMatched {
					people = append(people, identity.Person(t.Match))
				}
				return true
			})
		})
	}
	return people, err
}

// EachRow calls fn with each row of a list and its shard, until fn returns false. after is a cursor from
// RowPlace. An empty or malformed cursor starts at the beginning.
func (c *Core) EachRow(ctx context.Context, id displaypb.ID, after string, fn func(r rules.Row, shard int) bool) error {
	first, second, _ := strings.Cut(after, ".")
	from, _ := strconv.Atoi(first)
	key, _ := hex.DecodeString(second)
	for shard := max(from, 0); shard < c.Proposer.Shards(); shard, key = shard+1, nil {
		more := true
		err := c.ReadNewest(ctx, shard, func(v machine.View) {
			rules.EachRow(v, id, key, func(r rules.Row) bool {
				more = ctx.Err() == nil && fn(r, shard)
				return more
			})
		})
		if err != nil || !more {
			return cmp.Or(err, ctx.Err())
		}
	}
	return nil
}

// RowPlace returns the cursor with which EachRow continues behind a row.
func RowPlace(r rules.Row, shard int) string {
	return strconv.Itoa(shard) + "." + hex.EncodeToString(r.Key)
}

// States of a list, as answers show them.
const (
	ListWaiting   = "waiting"  // for its approval
	ListArriving  = "arriving" // approved, and some of its rows are not here yet
	ListInForce   = "in_force"
	ListWithdrawn = "withdrawn"
)

// EachSent calls fn with every row of a list, without reading a person's record.
func EachSent(c *Core, list displaypb.ID, read ReadShard, fn func(rules.Row, rowset.Row)) (err error) {
	for shard := 0; shard < c.Proposer.Shards() && err == nil; shard++ {
		err = read(shard, func(v machine.Reader) { eachSentInShard(v, list, fn) })
	}
	return err
}

func eachSentInShard(v machine.Reader, list displaypb.ID, fn func(rules.Row, rowset.Row)) {
	withdrawn, takenOffAt := rowset.Withdrawn(v, list), map[displaypb.Person]int64{}
	// The first scan finds each person's last withdrawal, which also takes off their earlier rows.
	rules.EachRow(v, list, nil, func(r rules.Row) bool {
		if at := withdrawn[r.ID]; at > r.At {
			takenOffAt[r.Person] = max(takenOffAt[r.Person], at)
		}
		return len(withdrawn) > 0
	})
	rules.EachRow(v, list, nil, func(r rules.Row) bool {
		fn(r, rowset.Row{List: list, ID: r.ID, At: r.At, WithdrawnAt: withdrawn[r.ID], TakenOff: withdrawn[r.ID] != 0 || r.At < takenOffAt[r.Person]})
		return true
	})
}
