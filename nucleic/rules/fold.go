package rules

import (
	"bytes"
	"encoding/binary"
	"errors"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/nucleicpb"
)

// errUnsupportedFact means that a well-formed fact has a value that this build cannot store, such as a pool size from a
// newer build.
var errUnsupportedFact = errors.New("nucleic: this build has no place for the fact")

// foldSwab folds the bare fact raw, whose message body is a Registered, and its particulars.
func (m *Machine) foldSwab(tx machine.Tx, raw, body, sealed []byte) error {
	reg := &m.fact.Registered
	if err := reg.Decode(body); err != nil {
		return err
	}
	if !foldableRegistration(reg.Tube, reg) {
		return errUnsupportedFact
	}
	m.storeParticulars(tx, reg, sealed)
	m.foldRecalls(tx, reg.Tube, reg.Recalls)
	if reg.Listed != 0 && keyable(reg.Site) {
		m.listAtSite(tx, reg)
	}
	if reg.Again == againOverflow || nucleicpb.IsNameless(reg.Person) {
		m.foldOverflow(tx, reg, body)
		return nil
	}
	if reg.Again != 0 { // an earlier use holds the person's slot in the roster, so this swab goes into the head
		m.fact.Kind = nucleicpb.KindRegistered
		m.foldHead(tx, m.tube(tx, reg.Tube), &m.fact, raw)
		return nil
	}
	return m.foldRegistered(tx, reg, body)
}

// foldBare applies a fact other than a swab, without its particulars.
func (m *Machine) foldBare(tx machine.Tx, raw []byte) error {
	if retention.Is(raw) {
		m.head = nil
		return retention.Fold(tx, raw)
	}
	f := &m.fact
	kind, err := f.Decode(raw)
	if err != nil {
		return err
	}
	if !foldable(f) {
		return errUnsupportedFact
	}
	k, known := kinds.Lookup(uint8(kind))
	if !known {
		return errUnsupportedFact
	}
	k.fold(m, tx, f, raw)
	return nil
}

// listAtSite adds a swab's tube to the list of its site and day. Only the first swab of a pool writes the key.
func (m *Machine) listAtSite(tx machine.Tx, reg *nucleicpb.Registered) {
	t := m.tube(tx, reg.Tube)
	key := appendPlace(pairKey(m.key[:], tableSiteTubes, reg.Site, nil), dayOf(reg.SampledAt), reg.Tube)
	if !bytes.Equal(key, t.listedAs) {
		tx.Set(key, nil)
		t.listedAs = append(t.listedAs[:0], key...)
	}
}

// foldInTube folds a fact into the head of its tube.
func (m *Machine) foldInTube(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	m.foldHead(tx, m.tube(tx, f.Tube()), f, raw)
}

func (m *Machine) foldLabReceived(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	if len(f.LabReceived.Box) > 0 {
		m.foldBoxReceived(tx, f, raw)
		return
	}
	m.foldInTube(tx, f, raw)
}

func (m *Machine) foldResult(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	t := m.tube(tx, f.Tube())
	m.foldHead(tx, t, f, raw)
	m.cache.drop(t) // most tubes are not read again after their result
}

// foldable reports whether this build can store the fact. It checks only the fields that keys and merges need,
// never policy.
func foldable(f *nucleicpb.Fact) bool {
	switch f.Kind {
	case nucleicpb.KindSiteOpened:
		return keyable(f.SiteOpened.Site)
	case nucleicpb.KindAppointment:
		return booking.Known(f.Appointment.Fact)
	case nucleicpb.KindListed, nucleicpb.KindFound, nucleicpb.KindSampled, nucleicpb.KindCounted:
		return f.Foldable()
	case nucleicpb.KindTubeOpened:
		return keyable(f.TubeOpened.Tube) && f.TubeOpened.Pool.Known()
	case nucleicpb.KindTubeSealed, nucleicpb.KindIdentified:
		return keyable(f.Tube())
	case nucleicpb.KindBoxed:
		return keyable(f.Boxed.Box) && keyable(f.Boxed.Tube)
	case nucleicpb.KindLabReceived:
		box, tube := f.LabReceived.Box, f.LabReceived.Tube
		return (len(box) == 0) != (len(tube) == 0) && (keyable(box) || keyable(tube))
	case nucleicpb.KindResulted, nucleicpb.KindAmended:
		return keyable(f.Tube()) && f.Result().Foldable()
	case nucleicpb.KindProposed:
		return keyable(f.Tube()) && keyable(f.Proposed.ID) && keyable(f.Proposed.By)
	case nucleicpb.KindDecided:
		return keyable(f.Decided.ID)
	}
	c := &f.Corrected
	if len(c.Person) == 0 {
		return keyable(c.Tube) && c.Rebind == nil
	}
	bound, ok := c.Bound()
	return keyable(c.Tube) && len(c.Person) == nucleicpb.PersonSize && (!ok || foldableRegistration(c.Tube, &bound))
}

func foldableRegistration(tube []byte, reg *nucleicpb.Registered) bool {
	return keyable(tube) && len(reg.Person) == nucleicpb.PersonSize && reg.Pool.Known()
}

func keyable(id []byte) bool { return len(id) > 0 && len(id) <= MaxID }

func (m *Machine) foldRegistered(tx machine.Tx, reg *nucleicpb.Registered, body []byte) error {
	t := m.tube(tx, reg.Tube)
	m.bind(tx, t, reg, body)
	m.storeAndReindex(tx, t, false)
	return nil
}

// bind merges a registration into its member.
func (m *Machine) bind(tx machine.Tx, t *tube, reg *nucleicpb.Registered, body []byte) {
	held := t.find(reg.Person)
	switch {
	case held == nil:
		held = t.add(reg.Person, reg.Pool.Cap())
	case held.revision > 0 && !t.isReplacedBy(tx, reg, body):
		return
	}
	held.set(reg)
	m.storeMember(tx, t, held, body)
}

// isReplacedBy reports whether reg wins over the same person's stored registration, and shadows the loser.
func (t *tube) isReplacedBy(tx machine.Tx, reg *nucleicpb.Registered, body []byte) bool {
	old := t.registration(reg.Person)
	var held nucleicpb.Registered
	if old == nil || held.Decode(old) != nil {
		return true
	}
	wins := reg.StandsOver(body, &held, old)
	if reg.SampledAt != held.SampledAt {
		t.shadow(tx, contestOf(wins, swabFact(body), swabFact(old)))
	}
	return wins
}

// foldHead merges a fact into a tube's head.
func (m *Machine) foldHead(tx machine.Tx, t *tube, f *nucleicpb.Fact, raw []byte) {
	changed := t.merge(tx, f, raw)
	if f.Kind == nucleicpb.KindTubeOpened && t.index.byUse != "" { // no worklist depends on it
		m.storeHead(tx, t, changed)
		return
	}
	m.storeAndReindex(tx, t, changed)
}

// merge adds a fact to the head, and recomputes the summary if the head changed.
func (t *tube) merge(tx machine.Tx, f *nucleicpb.Fact, raw []byte) bool {
	t.tally = t.tally.withFact(f.Kind)
	if len(t.head) == 0 && f.Kind == nucleicpb.KindResulted { // for most tubes, the result is the only fact in the head
		t.head = append(binary.AppendUvarint(make([]byte, 0, len(raw)+2), uint64(len(raw))), raw...)
		t.sum = summary{facts: 1, results: 1, upgraded: needsAmendmentRules(f.Resulted), hasNonNegative: f.Resulted.Outcome != nucleicpb.OutcomeNegative}
		t.sum.count(&f.Resulted)
		return true
	}
	head, changed, contest := mergeFact(t.head, f, raw)
	if len(f.Tube()) > 0 { // a box shadows its own receptions
		t.shadow(tx, contest)
	}
	if changed {
		t.head, t.sum = head, summarise(head)
	}
	return changed
}

// foldCorrected voids a swab or result, and registers the replacement swab, if any.
func (m *Machine) foldCorrected(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	c := &f.Corrected
	t := m.tube(tx, c.Tube)
	changed := t.merge(tx, f, raw)
	if len(c.Person) > 0 {
		m.void(tx, t, c)
		m.foldRecalls(tx, c.Tube, c.Recalls)
		if bound, ok := c.Bound(); ok && isNameless(bound) {
			m.storeSwab(tx, t, tableOverflow, &bound, c.Rebind)
		} else if ok && bound.Again != 0 { // as a swab of a later use
			changed = t.merge(tx, &nucleicpb.Fact{Kind: nucleicpb.KindRegistered, Registered: bound}, bound.AppendFact(nil)) || changed
		} else if ok {
			m.bind(tx, t, &bound, c.Rebind)
		}
	}
	m.storeAndReindex(tx, t, changed)
}

// void raises the revision up to which a member's registrations are void. The correction may arrive before the
// registration.
func (m *Machine) void(tx machine.Tx, t *tube, c *nucleicpb.Corrected) {
	held := t.find(c.Person)
	revision := max(1, c.Revision)
	if t.voided(c.Person) >= revision {
		return
	}
	if held == nil {
		held = t.add(c.Person, 1)
	}
	held.voided = revision
	m.storeMember(tx, t, held, t.registration(c.Person))
}

func (m *Machine) foldSite(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	key := idKey(m.key[:], tableSite, f.SiteOpened.Site)
	if old, ok := tx.Get(key); ok {
		var held nucleicpb.Fact
		if _, err := held.Decode(old); err == nil && !nucleicpb.Stands(f, raw, &held, old) {
			return
		}
	}
	tx.Set(key, raw)
}

// A tube's head holds its own receptions and the receptions of every box it is in, so the index remains a function
// of the head. Either order of arrival works: a later packing reads the box's record, and a later reception
// updates the box's tubes.

func (m *Machine) foldBoxed(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	box, code := bytes.Clone(f.Boxed.Box), f.Boxed.Tube
	t := m.tube(tx, code)
	changed := t.merge(tx, f, raw)
	key := pairKey(m.key[:], tableInBox, box, code)
	if _, ok := tx.Get(key); !ok {
		tx.Set(key, nil)
		count, receptions := readBox(tx, m.key[:], box)
		m.storeBox(tx, box, count+1, receptions)
		eachFact(receptions, func(reception []byte) bool {
			_, _ = f.Decode(reception)
			changed = t.merge(tx, f, reception) || changed
			return true
		})
	}
	m.storeAndReindex(tx, t, changed)
}

func (m *Machine) foldBoxReceived(tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	box := f.LabReceived.Box
	count, receptions := readBox(tx, m.key[:], box)
	receptions, changed, contest := mergeFact(receptions, f, raw)
	contest.storeLoser(tx, tableBox, box)
	if !changed {
		return
	}
	m.storeBox(tx, box, count, receptions)
	for _, code := range tubesOf(tx, box) {
		m.foldHead(tx, m.tube(tx, code), f, raw)
	}
}

// readBox reads a box: how many tubes are in it here, and its receptions.
func readBox(r machine.Reader, key, box []byte) (count int, receptions []byte) {
	value, _ := r.Get(idKey(key, tableBox, box))
	n, w := binary.Uvarint(value)
	if w <= 0 {
		return 0, nil
	}
	return int(n), bytes.Clone(value[w:])
}

func (m *Machine) storeBox(tx machine.Tx, box []byte, count int, receptions []byte) {
	if count == 0 && len(receptions) == 0 {
		tx.Delete(idKey(m.key[:], tableBox, box))
		return
	}
	m.value = append(binary.AppendUvarint(m.value[:0], uint64(count)), receptions...)
	tx.Set(idKey(m.key[:], tableBox, box), m.value)
}

func tubesOf(r machine.Reader, box []byte) (codes [][]byte) {
	prefix := pairKey(nil, tableInBox, box, nil)
	r.Scan(prefix, prefixEnd(prefix), func(key, _ []byte) bool {
		codes = append(codes, bytes.Clone(key[len(prefix):]))
		return true
	})
	return codes
}

// storeAndReindex stores the head if it is new or changed, recomputes the index, and writes the index rows that differ.
func (m *Machine) storeAndReindex(tx machine.Tx, t *tube, changed bool) {
	m.storeHead(tx, t, changed)
	m.reindex(tx, t, t.index)
}

func (m *Machine) reindex(tx machine.Tx, t *tube, last index) {
	next := t.nextIndex(tx)
	if t.tally != nil {
		m.cache.resize(t)
	}
	m.indexLabs(t, last, next)
	if t.index = next; next == last {
		return
	}
	t.rowsByUse(last, func(key, _ []byte) { tx.Delete(key) })
	m.move(tx, t, tableWaiting, last.waiting, last.waitingAt, next.waiting, next.waitingAt)
	m.move(tx, t, tableUnregistered, last.unregistered, last.unregisteredAt, next.unregistered, next.unregisteredAt)
	m.move(tx, t, tablePacked, last.packed, last.packedAt, next.packed, next.packedAt)
	m.move(tx, t, tableTakenBack, last.takenBackAt != 0, last.takenBackAt, next.takenBackAt != 0, next.takenBackAt)
	t.rowsByUse(next, tx.Set)
	if next.conflicts != last.conflicts {
		m.storeConflicts(tx, t, next.conflicts)
	}
}

func (m *Machine) storeHead(tx machine.Tx, t *tube, changed bool) {
	if changed || !t.exists {
		t.exists = true
		tx.Set(idKey(m.key[:], tableHead, t.code), t.head)
	}
}

// move adds a tube to a worklist, removes it, or changes its position.
func (m *Machine) move(tx machine.Tx, t *tube, table byte, was bool, wasAt int64, is bool, isAt int64) {
	if was == is && wasAt == isAt {
		return
	}
	if was {
		tx.Delete(timeKey(m.key[:], table, wasAt, t.code))
	}
	if is {
		tx.Set(timeKey(m.key[:], table, isAt, t.code), nil)
	}
}

func (m *Machine) storeConflicts(tx machine.Tx, t *tube, bits uint64) {
	key := idKey(m.key[:], tableConflict, t.code)
	if bits == 0 {
		tx.Delete(key)
		return
	}
	m.value = binary.AppendUvarint(m.value[:0], bits)
	tx.Set(key, m.value)
}
