package rules

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// Each use of a barcode has its own worklist entries. Computing them reads the barcode's whole history, so it is
// done only if there may be several uses, and stored in a row: the conflict bits, then each entry's table and
// time. Release 0.2 treats all uses as one tube and must fold to the same rows. So a barcode is listed by use only
// once it has a fact of versionAmendments.

const entrySize = 1 + 8

// mayBeReused is false for nearly all tubes. False guarantees a single use, on the first trip of the tube's box.
func (t *tube) mayBeReused() bool {
	c, s := &t.liveMembers, &t.sum
	repeatedFacts := s.results > 1 || s.swabbedAgain || s.laterTrip
	changedRows := s.corrected || c.revised
	return repeatedFacts || changedRows || t.overflows() || c.live > 0 && t.mayOpenUse(c.last)
}

// mayOpenUse reports whether a swab at this time may belong to another use than the roster's swabs or the result do.
func (t *tube) mayOpenUse(at int64) bool {
	c := &t.liveMembers
	farFromOthers := c.live > 0 && max(at-c.first, c.last-at) >= (nucleicpb.Apart-nucleicpb.Span).Milliseconds()
	return farFromOthers || nucleicpb.Stale(at, t.sum.verdict.TestedAt)
}

// upgraded reports whether the tube has a fact that only versionAmendments makes.
func (t *tube) upgraded(r machine.Reader) bool {
	return t.sum.upgraded || t.sum.laterTrip || t.index.byUse != "" || t.overflowed || t.hasRows(r, tableRecalled)
}

// loadIndex loads the index that nextIndex returned when the tube last changed. An overflowed barcode is listed by use.
func (t *tube) loadIndex(r machine.Reader, key []byte) {
	if row, ok := r.Get(idKey(key, tableByUse, t.code)); ok {
		t.index, t.overflowed = t.indexOf(row), t.hasRows(r, tableOverflow)
	} else {
		t.index = t.deriveIndex()
	}
}

func (t *tube) nextIndex(r machine.Reader) index {
	if !t.mayBeReused() || !t.upgraded(r) {
		return t.deriveIndex()
	}
	// ConflictStale over all uses is how people learn that a barcode was used twice.
	bits := t.conflicts(&t.liveMembers) & (ConflictRebound | ConflictStale)
	var entries []byte
	for _, u := range t.useSummaries(r) {
		x := u.deriveIndex()
		bits |= x.conflicts
		entries = appendEntry(entries, x.waiting, tableWaiting, x.waitingAt)
		entries = appendEntry(entries, x.unregistered, tableUnregistered, x.unregisteredAt)
		entries = appendEntry(entries, x.packed, tablePacked, x.packedAt)
	}
	return t.indexOf(append(binary.AppendUvarint(nil, bits), entries...))
}

func appendEntry(dst []byte, listed bool, table byte, at int64) []byte {
	if !listed {
		return dst
	}
	return appendPlace(append(dst, table), at, nil)
}

func (t *tube) indexOf(row []byte) index {
	bits, _ := binary.Uvarint(row)
	return index{byUse: string(row), conflicts: bits, takenBackAt: t.sum.takenBackAt}
}

// rowsByUse calls fn with each row of a barcode's per-use index.
func (t *tube) rowsByUse(x index, fn func(key, value []byte)) {
	if x.byUse == "" {
		return
	}
	row := []byte(x.byUse)
	fn(idKey(nil, tableByUse, t.code), row)
	_, n := binary.Uvarint(row)
	for entry := range slices.Chunk(row[n:], entrySize) {
		fn(slices.Concat(entry, t.code), nil)
	}
}

// useAround returns the use that contains a time, or the first use for an earlier time.
func (l *history) useAround(at int64) int { return max(0, nucleicpb.UseAt(l.uses, at)) }

// tubes summarises each use as a separate tube. One more tube at the end holds the results that wait for a swab.
func (l *history) tubes() []tube {
	out := make([]tube, len(l.uses)+1)
	for i := range l.swabs {
		s := &l.swabs[i]
		out[l.useAround(s.SampledAt)].join(s)
	}
	var lastWaiting int64
	for i := range l.amended {
		if r := &l.amended[i]; r.Outcome != nucleicpb.OutcomePending {
			k := nucleicpb.UseOf(l.uses, r)
			if k < 0 {
				k = len(l.uses)
			}
			if out[k].sum.count(r); k == len(l.uses) {
				lastWaiting = max(lastWaiting, r.ReportedAt)
			}
		}
	}
	if l.hasNameless() { // older results may have lost their swabs; they are too old to show and cause no conflict
		waiting := &out[len(l.uses)].sum
		waiting.reportedAt, waiting.verdict = lastWaiting, nucleicpb.Verdict{}
	}
	for k := range l.uses {
		out[k].sum.verdict = l.uses[k].Verdict
	}
	l.setTransport(out)
	return out
}

func (l *history) hasNameless() bool {
	return slices.ContainsFunc(l.swabs, isNameless) || slices.ContainsFunc(l.voidSwabs, isNameless)
}

// join adds a swab to a use, unless its person is already a member.
func (t *tube) join(s *nucleicpb.Registered) bool {
	if nucleicpb.IsNameless(s.Person) {
		t.liveMembers.nameless = true
		return false
	}
	if t.find(s.Person) != nil {
		return false
	}
	m := t.add(s.Person, s.Pool.Cap())
	m.set(s)
	t.liveMembers.add(m)
	return true
}

// setTransport gives each use its seal, packing and reception.
func (l *history) setTransport(uses []tube) {
	for k := range uses {
		s := &uses[k].sum
		s.sealed, s.sealedAt, s.packed, s.packedAt, s.received = false, 0, false, 0, false
	}
	for _, f := range l.handlings {
		if f.kind == nucleicpb.KindTubeSealed {
			s := &uses[l.useAround(f.at)].sum
			s.sealed, s.sealedAt = true, min(cmp.Or(s.sealedAt, math.MaxInt64), f.at)
		}
	}
	for i := range l.receptions {
		if h := &l.receptions[i]; len(h.Box) == 0 {
			uses[l.useAround(h.ReceivedAt)].sum.received = true
		}
	}
	for b, receptions := range l.arrivals {
		s := &uses[l.useAround(b.PackedAt)].sum
		s.packed, s.packedAt = true, min(cmp.Or(s.packedAt, math.MaxInt64), b.PackedAt)
		s.received = s.received || len(receptions) > 0
	}
}

// Narrow removes the people and labs that are not in the use of a worklist entry.
func (t *Tube) Narrow(list Worklist, e *Entry) {
	if !t.byUse || len(t.Uses) < 2 || list != RegistrationsWithoutResult && list != PackedNotReceived {
		return
	}
	l := t.history
	use := l.useAround(e.Since)
	t.Members = slices.DeleteFunc(t.Members, func(m Member) bool { return l.useAround(m.SampledAt) != use })
	l.results = slices.DeleteFunc(l.results, func(r nucleicpb.Resulted) bool { return nucleicpb.UseOf(l.uses, &r) != use })
	l.receptions = slices.DeleteFunc(l.receptions, func(h nucleicpb.LabReceived) bool { return l.useAround(h.ReceivedAt) != use })
	t.Receptions, t.Opened = l.receptions, nil
}
