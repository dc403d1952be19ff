package rules

import (
	"bytes"
	"iter"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// forgetBare undoes the fold of a fact without particulars, and then folds kept, its replacement, if any.
func (m *Machine) forgetBare(tx machine.Tx, raw, kept []byte) {
	if !m.decodeFoldable(raw) || m.fact.Kind == nucleicpb.KindIdentified {
		return
	}
	var again [][]byte
	code, swab, recalls := m.fact.Tube(), swabOf(&m.fact), recallsOf(&m.fact)
	switch f := &m.fact; {
	case f.Kind == nucleicpb.KindAppointment:
		booking.Forget(tx, f.Appointment.Fact)
	case f.Kind == nucleicpb.KindFound || f.Kind == nucleicpb.KindSampled:
		findings.Forget(tx, f, raw)
	case f.Kind == nucleicpb.KindProposed:
		again = forgetProposal(tx, f.Proposed.ID, raw)
	case f.Kind == nucleicpb.KindDecided:
		again = forgetProposal(tx, f.Decided.ID, raw)
	case f.Kind == nucleicpb.KindLabReceived && len(f.LabReceived.Box) > 0:
		again = m.forgetBoxReceived(tx, f.LabReceived.Box, raw)
	default:
		m.forgetInTube(tx, f, raw)
	}
	if kept != nil {
		again = append(again, kept)
	}
	for _, fact := range again {
		_ = m.Fold(tx, fact) // this fact, or a fact that contained it, was folded before
	}
	m.unlist(tx, code, &swab)
	for s := range nucleicpb.Recalled(code, recalls) {
		if s.SampledAt != swab.SampledAt || !bytes.Equal(s.Site, swab.Site) {
			m.unlist(tx, code, &s)
		}
	}
}

// forgetProposal removes a fact from a proposal, and returns the facts that it had shadowed.
func forgetProposal(tx machine.Tx, id, raw []byte) [][]byte {
	old, _ := tx.Get(idKey(nil, tableProposal, id))
	storeProposal(tx, id, old, withoutFact(old, raw))
	return takeShadowed(tx, tableProposal, id, raw)
}

// forgetBoxReceived removes a reception from a box and its tubes, and returns the facts that it had shadowed.
func (m *Machine) forgetBoxReceived(tx machine.Tx, box, raw []byte) [][]byte {
	count, receptions := readBox(tx, m.key[:], box)
	m.storeBox(tx, box, count, withoutFact(receptions, raw))
	for _, code := range tubesOf(tx, box) {
		t := m.tube(tx, code)
		head := t.head
		t.unmerge(raw)
		m.storeAfterRemoval(tx, t, head)
	}
	return takeShadowed(tx, tableBox, box, raw)
}

func (m *Machine) forgetInTube(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	t := m.tube(tx, f.Tube())
	head, swab := t.head, swabOf(f)
	for s := range nucleicpb.Recalled(t.code, recallsOf(f)) {
		m.dropSwabRow(tx, t, tableRecalled, &s, s.Append(nil))
	}
	if f.Kind == nucleicpb.KindRegistered {
		m.unbind(tx, t, &swab, raw, swab.Again == againOverflow)
	} else {
		t.unmerge(raw)
		m.unshadow(tx, t, raw)
	}
	switch {
	case f.Kind == nucleicpb.KindBoxed:
		m.unpack(tx, t, f.Boxed.Box)
	case f.Kind == nucleicpb.KindCorrected && len(f.Corrected.Person) > 0:
		if m.unvoid(tx, t, f.Corrected.Person); swab.Person != nil {
			m.unbind(tx, t, &swab, swabFact(f.Corrected.Rebind), false)
		}
	}
	m.storeAfterRemoval(tx, t, head)
}

// unmerge takes facts out of the head.
func (t *tube) unmerge(facts ...[]byte) {
	for _, raw := range facts {
		t.head = withoutFact(t.head, raw)
	}
	t.sum = summarise(t.head)
}

// unshadow merges a tube's shadowed facts again, except one.
func (m *Machine) unshadow(tx machine.Tx, t *tube, except []byte) {
	if t.shadowed(tx) == nil {
		return
	}
	for _, raw := range takeShadowed(tx, tableHead, t.code, except) {
		if f := decoded(raw); f.Kind == nucleicpb.KindRegistered {
			m.bind(tx, t, &f.Registered, bodyOf(raw))
		} else {
			t.merge(tx, f, raw)
		}
	}
}

// unbind takes a swab out of its tube.
func (m *Machine) unbind(tx machine.Tx, t *tube, s *nucleicpb.Registered, raw []byte, overflowed bool) {
	switch {
	case overflowed || isNameless(*s):
		m.dropSwabRow(tx, t, tableOverflow, s, bodyOf(raw))
	case s.Again != 0:
		t.unmerge(raw)
	case bytes.Equal(t.registration(s.Person), bodyOf(raw)):
		held := t.find(s.Person)
		held.revision, held.sampledAt, held.pool = 0, 0, 0
		m.storeMember(tx, t, held, nil)
	}
	m.unshadow(tx, t, raw)
}

// unlist removes a tube from the list of a swab's site and day, unless the tube has another swab of that site and day.
func (m *Machine) unlist(tx machine.Tx, code []byte, s *nucleicpb.Registered) {
	if s.Listed == 0 || !keyable(s.Site) {
		return
	}
	if t, day := m.tube(tx, code), dayOf(s.SampledAt); !t.isListed(tx, s.Site, day) {
		t.listedAs = nil
		tx.Delete(appendPlace(pairKey(m.key[:], tableSiteTubes, s.Site, nil), day, code))
	}
}

func (t *tube) isListed(r machine.Reader, site []byte, day int64) bool {
	lists := func(s nucleicpb.Registered) bool {
		return s.Listed != 0 && bytes.Equal(s.Site, site) && dayOf(s.SampledAt) == day
	}
	var first nucleicpb.Registered // the first member nearly always decides
	return len(t.roster) > 0 && first.Decode(t.registration(t.roster[:personSize])) == nil && lists(first) ||
		slices.ContainsFunc(slices.Collect(t.swabs(r)), lists)
}

// dropSwabRow undoes storeSwab.
func (m *Machine) dropSwabRow(tx machine.Tx, t *tube, table byte, s *nucleicpb.Registered, body []byte) {
	key, body := m.swabRow(t, table, s, body)
	if held, _ := tx.Get(key); bytes.Equal(held, body) {
		tx.Delete(key)
		t.overflowed = t.overflowed && t.hasRows(tx, tableOverflow)
	}
}

// unvoid recomputes a member's voided revision from the remaining corrections.
func (m *Machine) unvoid(tx machine.Tx, t *tube, person []byte) {
	held := t.find(person)
	if held == nil {
		return
	}
	held.voided = 0
	for _, c := range t.verdicts(tx).voids {
		if bytes.Equal(c.Person, person) {
			held.voided = max(held.voided, c.Revision, 1)
		}
	}
	m.storeMember(tx, t, held, t.registration(person))
}

// unpack removes a tube from a box once no packing fact links them.
func (m *Machine) unpack(tx machine.Tx, t *tube, box []byte) {
	key := pairKey(nil, tableInBox, box, t.code)
	if _, held := tx.Get(key); !held || t.packings(tx, box) != nil {
		return
	}
	tx.Delete(key)
	count, receptions := readBox(tx, m.key[:], box)
	m.storeBox(tx, box, count-1, receptions)
	t.unmerge(factsOf(receptions)...)
}

// storeAfterRemoval is storeAndReindex for a tube from which a fact was removed. stored is the head before the removal.
func (m *Machine) storeAfterRemoval(tx machine.Tx, t *tube, stored []byte) {
	last := t.index
	if places := t.waitingPlaces(last); m.labs != nil && places != nil {
		m.labs.move(labsIn(stored), places, nil)
	}
	t.index, t.tally = index{}, nil
	m.reindex(tx, t, last)
	if len(t.head) > 0 || len(t.members) > 0 || t.overflowed {
		m.storeHead(tx, t, !bytes.Equal(t.head, stored))
		return
	}
	tx.Delete(idKey(m.key[:], tableHead, t.code))
	m.cache.drop(t)
}

// facts lists the facts in the head and the shadowed facts.
func (t *tube) facts(r machine.Reader) [][]byte { return slices.Concat(factsOf(t.head), t.shadowed(r)) }

func (t *tube) verdicts(r machine.Reader) verdicts {
	return readVerdicts(rowOf(t.facts(r)), func(*nucleicpb.Fact) {})
}

// packings are the times at which the tube went into a box.
func (t *tube) packings(r machine.Reader, box []byte) (at []int64) {
	readVerdicts(rowOf(t.facts(r)), func(f *nucleicpb.Fact) {
		if f.Kind == nucleicpb.KindBoxed && bytes.Equal(f.Boxed.Box, box) {
			at = append(at, f.Boxed.PackedAt)
		}
	})
	return at
}

// swabs yields all stored registrations of a barcode. A recalled registration may appear twice.
func (t *tube) swabs(r machine.Reader) iter.Seq[nucleicpb.Registered] {
	return func(yield func(nucleicpb.Registered) bool) {
		var s nucleicpb.Registered
		for person, stored := range t.roster.all() {
			if _, body := splitMember(t.code, person, stored); body != nil && s.Decode(body) == nil && !yield(s) {
				return
			}
		}
		for _, raw := range t.facts(r) {
			if kind, body, _ := nucleicpb.Split(raw); kind == nucleicpb.KindRegistered && s.Decode(body) == nil && !yield(s) {
				return
			}
		}
		if !t.mayBeReused() {
			return
		}
		for _, table := range []byte{tableOverflow, tableRecalled} {
			for s := range t.swabRows(r, table) {
				if !yield(s) {
					return
				}
			}
		}
	}
}
