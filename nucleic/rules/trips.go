package rules

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"sort"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// A box makes many trips, and a tube's head holds the receptions of all of them. Times show which trips carried the tube.

// decideBoxed validates a packing, and sets Again if a reception or packing from an earlier trip would hide it.
func (m *Machine) decideBoxed(r machine.Reader, f *nucleicpb.Fact, command []byte) machine.Decision {
	b := &f.Boxed
	t := m.tube(r, b.Tube)
	if !t.exists && m.findings.Filled(r, b.Tube, b.PackedAt) == 0 {
		return rejected(TubeUnknown)
	}
	_, again := r.Get(pairKey(m.key[:], tableInBox, b.Box, b.Tube))
	count, receptions := readBox(r, m.key[:], b.Box)
	switch {
	case again && (m.version < versionAmendments || t.repeatsPacking(r, b)):
		return duplicate
	case !again && count >= MaxBox:
		return rejected(BoxFull)
	case m.isFull(t.head, t.sum.facts, f.At(), MaxTubeFacts):
		return rejected(TubeCrowded)
	case m.version >= versionAmendments && (again || len(receptions) > 0):
		b.Again = 1
		return accepted(f.Append(nil))
	}
	return accepted(command)
}

// isDated reports whether the sender gave the packing's time. Otherwise it has its upload time, which may be much later.
func isDated(b *nucleicpb.Boxed) bool { return b.PackedAt != b.DoorAt }

// repeatsPacking reports whether b's use of the barcode is already packed in the box. A packing dated more than
// Apart from the others belongs to a use whose swabs have not arrived.
func (t *tube) repeatsPacking(r machine.Reader, b *nucleicpb.Boxed) bool {
	l := historyOf(r, t, b.PackedAt)
	l.computeUses(0, nil)
	return slices.ContainsFunc(l.boxes, func(h nucleicpb.Boxed) bool {
		return bytes.Equal(h.Box, b.Box) && l.useAround(h.PackedAt) == l.useAround(b.PackedAt) && !(isDated(b) && nucleicpb.MoreThanApart(h.PackedAt, b.PackedAt))
	})
}

// arrivals yields each packing with its receptions: the first after the tube was packed, and any others until the
// barcode's next use or the box's next load.
func (l *history) arrivals(yield func(*nucleicpb.Boxed, []*nucleicpb.LabReceived) bool) {
	byBox := map[string][]*nucleicpb.LabReceived{}
	for i := range l.receptions {
		h := &l.receptions[i]
		byBox[string(h.Box)] = append(byBox[string(h.Box)], h)
	}
	for _, all := range byBox {
		slices.SortStableFunc(all, func(a, b *nucleicpb.LabReceived) int { return cmp.Compare(a.ReceivedAt, b.ReceivedAt) })
	}
	for i := range l.boxes {
		b := &l.boxes[i]
		use, from, all := l.useAround(b.PackedAt), int64(0), byBox[string(b.Box)]
		if len(l.uses) > 0 {
			from = l.uses[use].Opened
		}
		if isDated(b) {
			from = max(from, b.PackedAt)
		}
		all = all[sort.Search(len(all), func(i int) bool { return !nucleicpb.Stale(from, all[i].ReceivedAt) }):]
		all = all[:sort.Search(len(all), func(i int) bool { return i > 0 && l.useAround(all[i].ReceivedAt) > use })]
		arrived := min(firstSince(all, b.PackedAt), firstSince(byBox[""], b.PackedAt))
		if next := slices.IndexFunc(all, func(h *nucleicpb.LabReceived) bool { return h.PackedAt > arrived }); next >= 0 {
			all = all[:next]
		}
		if !yield(b, all) {
			return
		}
	}
}

// firstSince returns the time of the first of the sorted receptions from at onwards, or math.MaxInt64.
func firstSince(all []*nucleicpb.LabReceived, at int64) int64 {
	if i := sort.Search(len(all), func(i int) bool { return all[i].ReceivedAt >= at }); i < len(all) {
		return all[i].ReceivedAt
	}
	return math.MaxInt64
}

// LastPacked returns the last time, up to until, at which a tube of this shard was packed into the box, or 0.
func LastPacked(r machine.Reader, box []byte, until int64) (at int64) {
	var f nucleicpb.Fact
	for _, code := range tubesOf(r, box) {
		var t tube
		t.load(r, code, nil)
		eachFact(t.head, func(raw []byte) bool {
			if _, err := f.Decode(raw); err == nil && f.Kind == nucleicpb.KindBoxed && bytes.Equal(f.Boxed.Box, box) && f.Boxed.PackedAt <= until {
				at = max(at, f.Boxed.PackedAt)
			}
			return true
		})
	}
	return at
}

// dropOtherTrips removes a box's receptions from trips that did not carry the tube.
func (l *history) dropOtherTrips() {
	if len(l.boxes) == 0 || len(l.receptions) == 0 {
		return
	}
	if l.uses == nil {
		l.computeUses(0, nil)
	}
	own := map[*nucleicpb.LabReceived]bool{}
	for _, receptions := range l.arrivals {
		for _, h := range receptions {
			own[h] = true
		}
	}
	var kept []nucleicpb.LabReceived
	for i := range l.receptions {
		if h := &l.receptions[i]; len(h.Box) == 0 || own[h] {
			kept = append(kept, *h)
		}
	}
	l.receptions = kept
}
