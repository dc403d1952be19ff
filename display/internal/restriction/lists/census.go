package lists

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// effect is what a list does to one of its people.
type effect uint8

const (
	absent    effect = iota // the person's rows were withdrawn
	unchanged               // they are restricted like this already, or stay free
	changed                 // the list restricts them anew, or differently
	milder                  // the list lowers their level or shortens their term
)

// census summarises the effect of a list on its people. The counters count people, unless stated otherwise.
type census struct {
	effects             map[identity.Person]effect
	changed, unchanged  int               // effect is changed or milder; effect is unchanged
	milder, exceedRules int               // effect is milder; a row exceeds the rule set
	staying             int               // keep an earlier restriction for which the list has no row
	endByTests          int               // changed, with a row that tests can end
	fewestNegatives     uint32            // the fewest negatives that end such a row
	ended               int               // unchanged, and no longer restricted under the reference
	renews              bool              // some unchanged person would be restricted by this list instead of an earlier one
	testsUnknown        int               // changed, but possibly freed by tests that cannot be read
	orphaned            int               // their unstated row (see kept) relies on a withdrawn list
	late                int               // people with a row that missed the approval
	live                rowset.Set        // the rows that hold a restriction, and are not withdrawn
	missing             []identity.Person // see findMissing
	rows                int               // number of rows that contain a restriction
	lastRowAt           int64             // time of the newest such row
	senders             []string
	// kept holds rows that the approval must add. Release 0.2 stored an unchanged row "unstated": without
	// its restriction, relying on the previous edition. Another row for the same person would replace that
	// edition, so its restrictions are copied onto this list.
	kept      []*displaypb.Proposed
	revisions preview.Revisions // to be committed if the list is approved now
	revised   rowset.Set        // their ids
}

// seen returns the count and digest that identify this census to an approver.
func (c *census) seen() approvals.Seen {
	rows := slices.Concat(c.live, c.revised).Digest()
	return approvals.Seen{People: c.changed, Digest: shortDigest(displaypb.IDOf(binary.BigEndian.AppendUint64(rows[:], uint64(c.milder))))}
}

// hasRows reports whether rows is exactly the set of the list's rows that contain a restriction and have
// not been removed.
func hasRows(ctx context.Context, c *core.Core, list displaypb.ID, rows rowset.Set) (bool, error) {
	live, same := 0, true
	err := core.EachSent(c, list, c.Newest(ctx), func(r rules.Row, row rowset.Row) {
		if r.Says && !row.TakenOff {
			live, same = live+1, same && rows.Has(r.ID)
		}
	})
	return same && live == len(rows), err
}

// ownRows returns a person's rows on a list, except those that arrived too late for its approval. anyLate reports whether
// any omitted row differs from all returned rows. An identical row is harmless: an upload that resumes at the other
// carrier sends some rows twice.
func ownRows(c *core.Core, r machine.Reader, s *rules.State, l *rules.List) (rows []*rules.Held, anyLate bool) {
	var missed []*rules.Held
	for _, row := range references.RowsOn(s, l.ID) {
		if l.Approved != nil && row.Fact.Approver == "" && c.Lists.Find(l.ID, true).Omits(rowset.Row{ID: row.Row, At: row.Fact.At}) {
			missed = append(missed, row)
		} else {
			rows = append(rows, row)
		}
	}
	return rows, slices.ContainsFunc(missed, func(row *rules.Held) bool { return !editions.IsSaid(r, s, row, rows) })
}

// takeCensus reads all people of a list.
func (h *Handler) takeCensus(ctx context.Context, l *rules.List) (*census, error) {
	c := &census{effects: map[identity.Person]effect{}, revisions: preview.Revisions{}}
	people, unstated, err := h.scanRows(ctx, l, c)
	if err != nil {
		return nil, err
	}
	c.live.Sort()
	at := h.decidedAt(l)
	tx := h.Begin(ctx) // for reading linked documents
	reviser := editions.NewReviser(h.Office, tx, at)
	err = h.roster.Each(ctx, slices.Values(h.roster.SortedAfter(people, identity.Person{})), func(rec *roster.Record) bool {
		var revision editions.Revision
		if isPending(l) {
			revision = reviser.Revise(rec, l.ID)
		}
		h.countPerson(tx, c, l, rec, revision, unstated[rec.Person], at)
		return true
	})
	c.revised.Sort()
	if err = cmp.Or(err, tx.Close()); err == nil {
		c.missing, err = h.findMissing(ctx, l, c.effects)
	}
	return c, err
}

// countPerson adds the effect of list l on one person to c. For unstated, see census.kept.
func (h *Handler) countPerson(tx *core.Tx, c *census, l *rules.List, rec *roster.Record, revision editions.Revision, unstated bool, at int64) {
	for _, f := range revision.Facts {
		c.revisions[displaypb.Person(rec.Person)] = revision.Facts
		c.revised.Add(displaypb.FactID(displaypb.Append(nil, f)))
	}
	rows, late := ownRows(h.Core, rec.Reader, &rec.State, l)
	if late {
		c.late++
	}
	for _, row := range rows {
		if !slices.Contains(c.senders, row.Fact.Operator) {
			c.senders = append(c.senders, row.Fact.Operator)
		}
	}
	e, kept := effectOf(rec, l, rows, unstated, at)
	others, err := h.JoinedStates(rec.Person, &rec.State)
	tx.Fail(err)
	e = max(e, effectOnJoined(rec, others, l, rows, at))
	if differs, softens := revision.OnLater(rec, at); softens {
		e = milder
	} else if differs {
		e = max(e, changed)
	}
	c.effects[rec.Person] = e
	c.kept = append(c.kept, kept...)
	if isPending(l) && unstated && isOrphaned(h.Core, rec, l, at) {
		c.orphaned++
	}
	if slices.ContainsFunc(rows, func(row *rules.Held) bool { return row.Beside && wouldRestrict(rec, row, at) }) {
		c.staying++
	}
	switch e {
	case unchanged:
		c.countUnchanged(rec, l, rows, at)
	case milder:
		c.milder++
		fallthrough
	case changed:
		c.countChanged(rec, h.RuleSets, rows, at)
	}
}

// scanRows counts a list's rows in c. It returns the list's people, and which of them have an unstated
// row (see census.kept).
func (h *Handler) scanRows(ctx context.Context, l *rules.List, c *census) (people []identity.Person, unstated map[identity.Person]bool, err error) {
	unstated = map[identity.Person]bool{}
	err = core.EachSent(h.Core, l.ID, h.Newest(ctx), func(r rules.Row, row rowset.Row) {
		p := identity.Person(r.Person)
		if _, seen := c.effects[p]; !seen {
			c.effects[p], people = absent, append(people, p)
		}
		if !r.Says {
			unstated[p] = true
			return
		}
		c.rows++
		c.lastRowAt = max(c.lastRowAt, r.At)
		if !row.TakenOff {
			c.live.Add(r.ID)
		}
	})
	return people, unstated, err
}

// countUnchanged counts a person for whom the list changes nothing.
func (c *census) countUnchanged(rec *roster.Record, l *rules.List, rows []*rules.Held, at int64) {
	renews := func(row *rules.Held) bool {
		_, overtaken := references.Previous(&rec.State, row)
		return !overtaken && wouldRestrict(rec, row, at)
	}
	restrictsUnderReference := func(h rules.Held) bool {
		return event.Under(&h.Fact, l.Opened.Source, l.Opened.Reference) && rec.Restricts(&h, at)
	}
	c.unchanged++
	if slices.ContainsFunc(rows, renews) {
		c.renews = true
	} else if !slices.ContainsFunc(rec.Held, restrictsUnderReference) {
		c.ended++
	}
}

// countChanged counts a person whom the list restricts anew or differently.
func (c *census) countChanged(rec *roster.Record, sets *core.RuleSets, rows []*rules.Held, at int64) {
	c.changed++
	if slices.ContainsFunc(rows, func(row *rules.Held) bool { return sets.Marks(&row.Fact) != nil }) {
		c.exceedRules++
	}
	c.countTests(rows)
	if slices.ContainsFunc(rows, func(row *rules.Held) bool { return mayBeFreed(rec, row, at) }) {
		c.testsUnknown++
	}
}

// countTests updates endByTests and fewest with one person's rows.
func (c *census) countTests(rows []*rules.Held) {
	endsByTests := false
	for _, row := range rows {
		if n := row.Fact.Negatives; n > 0 {
			endsByTests = true
			c.fewestNegatives = min(n, cmp.Or(c.fewestNegatives, n))
		}
	}
	if endsByTests {
		c.endByTests++
	}
}

// mayBeFreed reports whether tests could have ended h, and the person's tests cannot be read.
func mayBeFreed(rec *roster.Record, h *rules.Held, at int64) bool {
	return rec.TestsUnknown && h.Fact.Negatives > 0 && references.OwnEnd(h) > at
}

// wouldRestrict reports whether a pending row would restrict its person: it is not kept out, released, expired or
// ended by tests.
func wouldRestrict(rec *roster.Record, row *rules.Held, at int64) bool {
	return !row.KeptOut && !rec.Ends(row) && !hasEnded(rec, row, at)
}

// hasEnded reports whether time or negative tests have ended a row.
func hasEnded(rec *roster.Record, row *rules.Held, at int64) bool {
	return references.OwnEnd(row) <= at || roster.Freed(&row.Fact, rec.Tests, at)
}

// isOrphaned reports whether the person has lost a restriction on which an unstated row of l may rely. That
// is a row under l's reference that would still be running, but whose list was withdrawn, and that no
// other row repeats or succeeds.
func isOrphaned(c *core.Core, rec *roster.Record, l *rules.List, at int64) bool {
	return slices.ContainsFunc(rec.Waiting, func(lost rules.Held) bool {
		if !event.Under(&lost.Fact, l.Opened.Source, l.Opened.Reference) || hasEnded(rec, &lost, at) || rec.Ends(&lost) {
			return false
		}
		before := c.Lists.Find(lost.List, true)
		return before.Approved != nil && before.Withdrawn != nil && !slices.ContainsFunc(rec.Held, func(h rules.Held) bool {
			return event.SameReference(&h.Fact, &lost.Fact) && (h.Fact.At > lost.Fact.At || references.Restates(&lost.Fact, &h))
		})
	})
}

// effectOnJoined compares a person's rows on a list with the restrictions that they replace under linked
// documents.
func effectOnJoined(rec *roster.Record, others []*rules.State, l *rules.List, rows []*rules.Held, at int64) (e effect) {
	for _, s := range others {
		for i := range s.Held {
			h := references.As(&s.Held[i], displaypb.Person(rec.Person))
			anyRow := func(fits func(*displaypb.Restricted, *rules.Held) bool) bool {
				return slices.ContainsFunc(rows, func(row *rules.Held) bool { return fits(&row.Fact, h) })
			}
			if l.Approved != nil && len(rows) > 0 && isPrevious(rec, s, &s.Held[i], rows[0]) {
				h.ReplacedAt = 0 // as it was before the approval
			}
			switch {
			case l.Withdrawn != nil || !rec.Restricts(h, at) || anyRow(restates): // h is inactive or unchanged
			case !slices.ContainsFunc(rows, func(row *rules.Held) bool { return references.Replaces(row, h) }): // h stays
			case anyRow(references.Covers):
				e = max(e, changed)
			default:
				e = milder
			}
		}
	}
	return e
}

// isPrevious reports whether h, a restriction of the linked document s, belongs to the edition just before row.
func isPrevious(rec *roster.Record, s *rules.State, h, row *rules.Held) bool {
	linked, _ := references.Previous(s, row)
	own, _ := references.Previous(&rec.State, row)
	return slices.Contains(linked, h) && !slices.ContainsFunc(own, func(previous *rules.Held) bool { return references.Replaces(previous, h) })
}

// decidedAt returns the time at which to evaluate a list's effect: its approval, or else now.
func (h *Handler) decidedAt(l *rules.List) int64 {
	if l.Approved != nil {
		return l.Approved.At
	}
	return h.Now()
}

// effectOf compares a person's rows on a list with the previous edition. For unstated and kept, see census.kept.
func effectOf(rec *roster.Record, l *rules.List, rows []*rules.Held, unstated bool, at int64) (e effect, kept []*displaypb.Proposed) {
	if len(rows) > 0 || unstated {
		e = unchanged
	}
	isActive := func(h *rules.Held) bool {
		if h.ReleasedAt != 0 && h.ReleasedAt <= at {
			return false
		}
		releasedWhileWaiting := l.Approved == nil && rec.Ends(h)
		return !releasedWhileWaiting && !hasEnded(rec, h, at)
	}
	for i, row := range rows {
		if row.KeptOut {
			continue
		}
		edition, overtaken := references.Previous(&rec.State, row)
		if overtaken && l.Approved == nil {
			if isActive(row) && editions.GivesWayToMilder(&rec.State, row) {
				e = milder
			}
			continue
		}
		repeats := slices.ContainsFunc(edition, func(h *rules.Held) bool { return restates(&row.Fact, h) })
		if isActive(row) && (!repeats || relocates(rec, rules.RowDivision(rec.Reader, row), edition)) {
			e = max(e, changed)
		}
		for _, h := range edition {
			restatedBy := func(r *rules.Held) bool { return restates(&r.Fact, h) }
			coveredBy := func(r *rules.Held) bool {
				return references.Covers(&r.Fact, h) && !event.OtherEpisode(&r.Fact, &h.Fact)
			}
			unaffected := !isActive(h) || references.Outlasts(h, rows...) || slices.ContainsFunc(rows, restatedBy)
			switch {
			case unaffected:
			case unstated && i == 0:
				kept = append(kept, proposedRow(references.Restated(h, &row.Fact), l.ID, ""))
			case unstated: // restrictions are copied only with the first row
			case slices.ContainsFunc(rows, coveredBy):
				e = max(e, changed)
			default:
				e = milder
			}
		}
	}
	return e, kept
}

// restates is references.Restates, but ignores row's approver, so that approving the row does not change
// the result.
func restates(row *displaypb.Restricted, h *rules.Held) bool {
	sent := *row
	sent.Approver = ""
	return references.Restates(&sent, h)
}

// censusCache caches the census of large lists, so that a page that polls a list costs at most a tenth of a
// processor. An approval never uses the cache.
type censusCache struct {
	mu     sync.Mutex
	byList map[displaypb.ID]cachedCensus
}

type cachedCensus struct {
	*census
	changes int64         // value of Changes.Shared when the census began
	until   time.Duration // expiry, by Clock.Elapsed
}

const (
	cacheAbovePeople = 10_000 // only larger lists are cached
	cacheTimeFactor  = 10     // a census is cached for this multiple of the time that it took
)

// recentCensus returns the cached census if it is unexpired and the list's rows are unchanged, and
// otherwise takes a new census.
func (h *Handler) recentCensus(ctx context.Context, l *rules.List) (*census, error) {
	h.counts.mu.Lock()
	for id, old := range h.counts.byList {
		if old.until < h.Clock.Elapsed() || old.changes != h.Changes.Shared.Load() {
			delete(h.counts.byList, id)
		}
	}
	old, ok := h.counts.byList[l.ID]
	h.counts.mu.Unlock()
	if ok {
		if same, err := hasRows(ctx, h.Core, l.ID, old.live); err != nil || same {
			return old.census, err
		}
	}
	return h.freshCensus(ctx, l)
}

// freshCensus takes a new census, and caches it if the list is large.
func (h *Handler) freshCensus(ctx context.Context, l *rules.List) (*census, error) {
	h.counts.forget(l.ID)
	startedAt, changes := h.Clock.Elapsed(), h.Changes.Shared.Load()
	c, err := h.takeCensus(ctx, l)
	if took := h.Clock.Elapsed() - startedAt; err == nil && len(c.effects) > cacheAbovePeople {
		h.counts.mu.Lock()
		defer h.counts.mu.Unlock()
		if h.counts.byList == nil {
			h.counts.byList = map[displaypb.ID]cachedCensus{}
		}
		h.counts.byList[l.ID] = cachedCensus{c, changes, startedAt + took*(1+cacheTimeFactor)}
	}
	return c, err
}

func (c *censusCache) forget(list displaypb.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.byList, list)
}
