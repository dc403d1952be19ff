package lists

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/jobs"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// The causes of a list's conflict task. The package comment says what the office should do about each.
const (
	whyRowsLate       = "rows_late"       // accepted rows are missing from the approval
	whyRowsKept       = "rows_kept"       // removed rows are included in the approval
	whySenderWithdrew = "sender_withdrew" // the list is in force, but the list that handed it over is withdrawn
	whyNotTaken       = "not_taken"       // the receiving county refused a handover, or let it lapse
	whyLeadsKept      = "leads_kept"      // the list is withdrawn, but people found through its leads are restricted
	whyTermsKept      = "terms_kept"      // rows keep values from another office's withdrawn edition
	whyTwinWithdrawn  = "twin_withdrawn"  // the list is in force, but its duplicate at the other carrier is withdrawn
	whyMilderUnseen   = "milder_unseen"   // the list relaxes an edition that its approver did not see in force
)

// conflictCensus counts the people whom a list makes milder, and those with a row that missed its approval.
type conflictCensus func(context.Context, *rules.List) (milder, late int, err error)

// conflictFinder looks for conflicts. It is safe for concurrent use.
type conflictFinder struct {
	*core.Core
	census       conflictCensus
	nextLongScan time.Duration // by Clock.Elapsed; only the job uses it

	mu    sync.Mutex
	found map[displaypb.ID][]approvals.Conflict // by their lists
}

func newConflictFinder(c *core.Core, census conflictCensus) *conflictFinder {
	return &conflictFinder{Core: c, census: census, found: map[displaypb.ID][]approvals.Conflict{}}
}

func (h *conflictFinder) set(list displaypb.ID, found []approvals.Conflict) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.found, list)
	if len(found) > 0 {
		h.found[list] = found
	}
}

// All returns the conflicts from the latest scan of each list.
func (h *conflictFinder) All() []approvals.Conflict {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Concat(slices.Collect(maps.Values(h.found))...)
}

// Job scans the recently changed lists for conflicts, one list in each step.
func (h *conflictFinder) Job() jobs.Job {
	return jobs.Job{Name: "lists", Every: 2 * time.Second, Share: 0.03, Begin: func() jobs.Step {
		var toScan []rules.List
		byID, byReference := map[displaypb.ID]rules.List{}, map[[2]string][]rules.List{}
		reference := func(l *rules.List) [2]string { return [2]string{territory.Office(l.Opened.Source), l.Opened.Reference} }
		return func(ctx context.Context) (done bool, err error) {
			if len(toScan) == 0 {
				toScan, err = h.Lists.Lately(h.Now() - 2*approvals.ConflictsLast) // look further back, because a list lapses a week after its last fact
				for _, l := range toScan {
					byID[l.ID], byReference[reference(&l)] = l, append(byReference[reference(&l)], l)
				}
				toScan = h.dueLists(toScan)
				return len(toScan) == 0, err
			}
			parent, others := byID[toScan[0].Opened.Parent], byReference[reference(&toScan[0])]
			if parent.Opened != nil {
				others = slices.Concat(others, byReference[reference(&parent)])
			}
			found, err := h.conflictsOf(ctx, &toScan[0], parent.Withdrawn, others)
			if err != nil {
				return false, err
			}
			h.set(toScan[0].ID, append(found, notTaken(&toScan[0], &parent, h.Now())...))
			toScan = toScan[1:]
			return len(toScan) == 0, nil
		}
	}}
}

// A scan reads every row. So lists of more than longListRows are scanned together, at intervals
// that grow with their rows, from a minute to longPauseMax.
const (
	longListRows      = 10_000
	longRowsPerMinute = 100_000
	longPauseMax      = 10 * time.Minute
)

// dueLists returns the lists that a new pass scans. The other lists keep their conflicts.
func (h *conflictFinder) dueLists(all []rules.List) []rules.List {
	isLong := func(l rules.List) bool { return l.Approved != nil && l.Approved.Rows > longListRows }
	now, rows := h.Clock.Elapsed(), 0
	if now < h.nextLongScan {
		return slices.DeleteFunc(all, isLong)
	}
	for _, l := range all {
		if isLong(l) {
			rows += int(l.Approved.Rows)
		}
	}
	h.nextLongScan = now + min(time.Duration(max(1, rows/longRowsPerMinute))*time.Minute, longPauseMax)
	return all
}

// notTaken returns a conflict for the sending office if the handed-over list l was refused or has lapsed,
// which leaves its people unrestricted.
func notTaken(l, parent *rules.List, now int64) []approvals.Conflict {
	at := approvals.DeclinedAt(l, now)
	if parent.Opened == nil || parent.Withdrawn != nil || at == 0 {
		return nil
	}
	id := approvals.ListID(parent.ID, approvals.Seen{Digest: shortDigest(l.ID)})
	return []approvals.Conflict{{Proposal: id, List: parent.ID.String(), Why: whyNotTaken, Office: parent.Opened.Source, At: at}}
}

// conflictIDs collects the ids of the rows or lists in one conflict. The conflict's id is derived from them,
// so a further id creates a new task.
type conflictIDs struct {
	ids rowset.Set
	at  int64
}

// conflictsByCause holds the conflicts of one list, by cause.
type conflictsByCause map[string]*conflictIDs

func (found conflictsByCause) add(cause string, id displaypb.ID, at int64) {
	if found[cause] == nil {
		found[cause] = new(conflictIDs)
	}
	found[cause].ids.Add(id)
	found[cause].at = max(found[cause].at, at)
}

// addWithdrawnTwins adds the withdrawn duplicates of the approved list l.
func (found conflictsByCause) addWithdrawnTwins(l *rules.List, others []rules.List) {
	for _, twin := range editions.Twins(l, others) {
		if twin.Withdrawn == nil {
			continue
		}
		approverChoseBetweenTwins := approvals.IsRefused(&twin) && twin.Withdrawn.Operator == l.Approved.Approver
		if !approverChoseBetweenTwins {
			found.add(whyTwinWithdrawn, twin.ID, max(twin.Withdrawn.At, l.Approved.At))
		}
	}
}

// conflictsOf returns the ways in which a list's outcome differs from what its senders were told.
// parentWithdrawal is the withdrawal of the list that handed l over, or nil. others has the editions of
// both lists.
func (h *conflictFinder) conflictsOf(ctx context.Context, l *rules.List, parentWithdrawal *displaypb.ListWithdrawn, others []rules.List) (out []approvals.Conflict, err error) {
	found, since := conflictsByCause{}, h.Now()-approvals.ConflictsLast
	switch {
	case l.Withdrawn != nil && l.Withdrawn.At >= since:
		err = h.eachKeptLead(ctx, l, func(kept *rules.Held) { found.add(whyLeadsKept, kept.ID, max(l.Withdrawn.At, kept.Fact.At)) })
		if err == nil && l.Approved != nil {
			out, err = h.termsKept(ctx, l)
		}
	case l.Withdrawn == nil && l.Approved != nil && l.Approved.At >= since:
		found.addWithdrawnTwins(l, others)
		if numberAtApproval := l.Approved.Edition; numberAtApproval != 0 && editions.Number(l, others) > numberAtApproval {
			milder, _, err := h.census(ctx, l)
			if err != nil {
				return nil, err
			}
			if milder > 0 {
				found.add(whyMilderUnseen, l.ID, l.Approved.At)
			}
		}
		err = h.findRowConflicts(ctx, l, found)
	}
	if parentWithdrawal != nil && l.Approved != nil && l.Withdrawn == nil {
		found.add(whySenderWithdrew, parentWithdrawal.List, max(parentWithdrawal.At, l.Approved.At))
	}
	for why, f := range found {
		f.ids.Sort()
		id := approvals.ListID(l.ID, approvals.Seen{Digest: shortDigest(f.ids.Digest())})
		out = append(out, approvals.Conflict{Proposal: id, List: l.ID.String(), Why: why, Office: l.Opened.Source, At: f.at})
	}
	return out, err
}

// findRowConflicts adds to found the accepted rows that l's approval omits, and the removed rows that it includes.
func (h *conflictFinder) findRowConflicts(ctx context.Context, l *rules.List, found conflictsByCause) error {
	approved := h.Lists.Find(l.ID, true)
	err := core.EachSent(h.Core, l.ID, h.ReadLocal, func(r rules.Row, row rowset.Row) {
		switch {
		case !r.Says:
		case row.WithdrawnAt == 0 && approved.Omits(row):
			found.add(whyRowsLate, row.ID, max(row.At, l.Approved.At))
		case row.TakenOff && approved.Includes(row):
			found.add(whyRowsKept, row.ID, max(row.WithdrawnAt, l.Approved.At))
		}
	})
	if err != nil || found[whyRowsLate] == nil {
		return err
	}
	// A late row is harmless if it repeats an approved row. The census does not count such rows.
	_, late, err := h.census(ctx, l)
	if err == nil && late == 0 {
		delete(found, whyRowsLate)
	}
	return err
}

// termsKept returns a conflict for each list of another office whose rows inherited values from the
// withdrawn list l.
func (h *conflictFinder) termsKept(ctx context.Context, l *rules.List) (out []approvals.Conflict, err error) {
	var people []displaypb.Person
	if err := core.EachSent(h.Core, l.ID, h.ReadLocal, func(r rules.Row, _ rowset.Row) { people = append(people, r.Person) }); err != nil {
		return nil, err
	}
	lists, err := editions.KeptElsewhere(ctx, h.Core, l, people)
	for _, list := range lists {
		if opened := h.Lists.Opening(list); opened != nil {
			id := approvals.ListID(list, approvals.Seen{Digest: shortDigest(l.ID)})
			out = append(out, approvals.Conflict{Proposal: id, List: list.String(), Why: whyTermsKept, Office: opened.Source, At: max(l.Withdrawn.At, opened.At)})
		}
	}
	return out, err
}

// eachKeptLead calls fn with each restriction that came from a lead of the withdrawn list l, and is still
// in force. That happens if one person withdrew the list without an approver, or if release 0.2 stored
// the restriction.
func (h *conflictFinder) eachKeptLead(ctx context.Context, l *rules.List, fn func(*rules.Held)) error {
	people, err := h.Matched(l.ID, h.ReadLocal)
	state := h.NewState()
	for _, p := range people {
		if err != nil || ctx.Err() != nil {
			break
		}
		err = state.Peek(h.Proposer, h.ShardOf(p), displaypb.Person(p))
		for _, row := range state.Held {
			unmarked := cmp.Or(row.List, row.Matched) == displaypb.ID{} && event.Under(&row.Fact, l.Opened.Source, l.Opened.Reference)
			if (row.Matched == l.ID || unmarked) && core.InForce(&row, h.Now()) {
				fn(&row)
			}
		}
	}
	return cmp.Or(err, ctx.Err())
}

// shortDigest shortens an id for approvals.Seen.Digest. The result is positive, because 0 means that
// there is no digest.
func shortDigest(id displaypb.ID) int64 { return int64(binary.BigEndian.Uint64(id[:])>>1 | 1) }
