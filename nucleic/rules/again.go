package rules

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// Barcodes are reused. The first release validated each fact against the barcode's whole history, so the next
// day's swab found the tube full or sealed, and its result was a duplicate of yesterday's. When that basic
// validation does not accept a fact, decideByUse validates it against only its own use of the barcode, inferred
// from times (nucleicpb.AppendUses). A fact that would have the identity of a fact in an earlier use is marked
// (again = 1), so that it is stored separately.

// history holds a barcode's swabs, results and transport.
type history struct {
	uses               []nucleicpb.Use
	swabs              []nucleicpb.Registered // the swabs that count
	revised, voidSwabs []nucleicpb.Registered // replaced and voided swabs, if still stored
	recalled           []nucleicpb.Registered // the recalled swabs among all three lists
	verdicts
	handlings  []handling
	boxes      []nucleicpb.Boxed
	receptions []nucleicpb.LabReceived
	since      int64 // earlier history was not read; 0: all was read

	partial bool // the roster and the head's summary do not describe a use, even if there is only one

	legacyTimes   bool // validate as before versionAmendments, with exact swab times
	legacyRecalls bool // weigh as before versionAmendments, without recalls

	// The results that are not void, as reported and as they count (nucleicpb.Amend).
	reported, amended []nucleicpb.Resulted
	voided            []nucleicpb.Resulted // the void results
}

// handling is the opening or sealing of a tube.
type handling struct {
	kind nucleicpb.Kind
	at   int64
	pool nucleicpb.Pool // of an opening
}

// historyOf reads a barcode's history from well before at onwards, or all of it if at is 0. Most commands do without it.
func historyOf(r machine.Reader, t *tube, at int64) *history { return new(history).read(r, t, at) }

// historyOf reads the history that the current version of the rules validates against.
func (m *Machine) historyOf(r machine.Reader, t *tube, at int64) *history {
	l := (&history{legacyTimes: m.version < versionAmendments}).read(r, t, at)
	stored := len(l.handlings)
	expiring := min(periodBegin(m.retention(r)), at-nucleicpb.Apart.Milliseconds())
	l.handlings = slices.DeleteFunc(l.handlings, func(h handling) bool { return h.at < expiring }) // their swabs may be gone
	l.partial = t.overflowed || len(l.handlings) < stored
	return l
}

func (l *history) read(r machine.Reader, t *tube, at int64) *history {
	if at == 0 || t.overflows() {
		l.swabs, l.voidSwabs, l.since = t.recentSwabs(r, at)
	}
	l.readHead(t)
	if l.since != 0 {
		l.results = slices.DeleteFunc(l.results, func(m nucleicpb.Resulted) bool { return m.TestedAt < l.since })
		if slices.ContainsFunc(l.results, func(m nucleicpb.Resulted) bool { return m.Reach() < l.since }) {
			return (&history{legacyTimes: l.legacyTimes}).read(r, t, 0)
		}
	}
	l.swabs = slices.Grow(l.swabs, len(t.members))
	for _, m := range t.allMembers() {
		if m.Live {
			l.swabs = append(l.swabs, m.Registered)
		} else if m.SampledAt != 0 {
			l.voidSwabs = append(l.voidSwabs, m.Registered)
		}
	}
	if !l.legacyTimes {
		l.addRecalled(r, t)
		l.dropRevised()
	}
	return l
}

func (l *history) readHead(t *tube) {
	l.verdicts = readVerdicts(t.head, func(f *nucleicpb.Fact) {
		switch f.Kind {
		case nucleicpb.KindRegistered:
			if f.Registered.Rev() > t.voided(f.Registered.Person) {
				l.swabs = append(l.swabs, f.Registered)
			} else {
				l.voidSwabs = append(l.voidSwabs, f.Registered)
			}
		case nucleicpb.KindBoxed:
			l.boxes = append(l.boxes, f.Boxed)
		case nucleicpb.KindLabReceived:
			l.receptions = append(l.receptions, f.LabReceived)
		case nucleicpb.KindTubeOpened, nucleicpb.KindTubeSealed:
			if l.since == 0 || f.At() >= l.since {
				l.handlings = append(l.handlings, handling{f.Kind, f.At(), f.TubeOpened.Pool})
			}
		}
	})
}

// computeUses computes the uses from the stored history, plus the swab time and the result that are being validated (0
// and nil for none).
func (l *history) computeUses(swab int64, result *nucleicpb.Resulted) {
	if l.reported = l.valid(); result != nil {
		l.reported = append(l.reported, *result)
	}
	l.voided = slices.DeleteFunc(slices.Clone(l.results), func(r nucleicpb.Resulted) bool { return !l.void(&r) })
	at := l.spans(swab, nil)
	if l.legacyTimes {
		at = l.times(swab)
	}
	l.uses, l.amended = l.usesWith(at), nucleicpb.Amend(at, l.reported, l.voided...)
}

// usesWith returns the uses that swabs at these times would form.
func (l *history) usesWith(swabs []int64) []nucleicpb.Use {
	return nucleicpb.AppendUsesBeside(nil, swabs, l.reported, l.voided)
}

// counts reports whether a stored result is neither void nor superseded.
func (l *history) counts(m *nucleicpb.Resulted) bool {
	i := slices.IndexFunc(l.reported, func(o nucleicpb.Resulted) bool {
		sameTimes := o.ReportedAt == m.ReportedAt && o.TestedAt == m.TestedAt
		return sameTimes && o.Revision == m.Revision && sameReport(&o, m)
	})
	return i >= 0 && l.amended[i].Outcome != nucleicpb.OutcomePending
}

// swabsOfUse lists the swabs of a use, except recalled swabs that duplicate another swab.
func (l *history) swabsOfUse(use int) (out []nucleicpb.Registered) {
	recalled := idsOf(l.recalled)
	for _, m := range l.swabs {
		repeats := func(o nucleicpb.Registered) bool { return bytes.Equal(o.Person, m.Person) && o.Rev() >= m.Rev() }
		if nucleicpb.UseAt(l.uses, m.SampledAt) == use && !(recalled[idOf(&m)] && slices.ContainsFunc(out, repeats)) {
			out = append(out, m)
		}
	}
	return out
}

// handlingOf returns the opening or sealing of a use, depending on kind, or nil.
func (l *history) handlingOf(kind nucleicpb.Kind, use int) *handling {
	for i := range l.handlings {
		if f := &l.handlings[i]; f.kind == kind && l.useAround(f.at) == use {
			return f
		}
	}
	return nil
}

// decideByUse validates a fact against its own use of the barcode. basic is the judge's decision, which ignores reuse.
func (m *Machine) decideByUse(r machine.Reader, f *nucleicpb.Fact, command []byte, basic machine.Decision) machine.Decision {
	overflow := m.version >= versionAmendments && f.Kind == nucleicpb.KindRegistered && m.tube(r, f.Tube()).overflows()
	if !overflow && (basic.Status == machine.Accepted || basic.Code == TubeCrowded) {
		return basic
	}
	switch f.Kind {
	case nucleicpb.KindRegistered:
		return m.decideSwabByUse(r, f, command, basic, overflow)
	case nucleicpb.KindResulted:
		return m.decideResultByUse(r, f, command, basic)
	case nucleicpb.KindTubeSealed:
		return m.decideSealByUse(r, f, basic)
	case nucleicpb.KindTubeOpened:
		return m.decideOpeningByUse(r, f, basic)
	case nucleicpb.KindLabReceived:
		return m.decideReceptionByUse(r, f, basic)
	}
	return basic
}

func (m *Machine) decideSwabByUse(r machine.Reader, f *nucleicpb.Fact, command []byte, basic machine.Decision, overflow bool) machine.Decision {
	reg := &f.Registered
	t := m.tube(r, reg.Tube)
	held := t.find(reg.Person)
	if held != nil && held.voided >= reg.Rev() {
		return basic // voids name the tube and the person, not the day
	}
	l := m.historyOf(r, t, reg.SampledAt)
	l.computeUses(reg.SampledAt, nil)
	use := nucleicpb.UseAt(l.uses, reg.SampledAt)
	// Negatives that are too old for this use belong to an earlier use whose swabs have not arrived.
	followsNegatives := basic.Code == SampledAfterTest && !t.sum.hasNonNegative
	reused := !l.legacyTimes && followsNegatives && !nucleicpb.Stale(reg.SampledAt, l.uses[use].Verdict.TestedAt)
	usedOnce := len(l.uses) < 2 && !l.partial && !reused
	if usedOnce && basic.Code != TubeCrowded {
		return basic
	}
	tubeMates := l.swabsOfUse(use)
	isRepeated := func(o nucleicpb.Registered) bool { return bytes.Equal(o.Person, reg.Person) && o.Rev() >= reg.Rev() }
	if i := slices.IndexFunc(tubeMates, isRepeated); i >= 0 {
		return m.repeatedSwab(reg, tubeMates[i].Rev(), tubeMates[i].Pool)
	}
	pool := reg.Pool
	if opened := l.handlingOf(nucleicpb.KindTubeOpened, use); opened != nil {
		pool = opened.pool
	} else if len(tubeMates) > 0 {
		pool = tubeMates[0].Pool
	}
	if m.version >= versionAmendments { // a revision replaces its person's swab, so it needs no room
		tubeMates = slices.DeleteFunc(tubeMates, func(o nucleicpb.Registered) bool { return bytes.Equal(o.Person, reg.Person) })
	}
	takenOfflineBefore := func(at int64) bool {
		return reg.Channel == nucleicpb.ChannelOffline && reg.SampledAt <= at+Ahead.Milliseconds()
	}
	switch sealed := l.handlingOf(nucleicpb.KindTubeSealed, use); {
	case sealed != nil && !takenOfflineBefore(sealed.at) && !isInByDisease(m, r, reg):
		return rejected(TubeSealed)
	case pool != reg.Pool:
		return rejected(PoolMismatch)
	case len(tubeMates) >= reg.Pool.Cap():
		return rejected(TubeFull)
	case overflow && t.sum.facts < MaxLabelFacts && t.membersNear(reg.SampledAt) < MaxMembers:
		reg.Again = againOverflow
		return accepted(f.Append(nil))
	case len(t.members) >= MaxMembers || t.sum.facts >= MaxTubeFacts:
		return rejected(TubeCrowded)
	case held != nil && held.revision >= reg.Rev(): // in another use
		reg.Again = 1
		return accepted(f.Append(nil))
	}
	return accepted(command)
}

// membersNear counts the people of the roster who were swabbed within Apart of a time, even if the swab is void.
func (t *tube) membersNear(at int64) (n int) {
	for i := range t.members {
		if !nucleicpb.MoreThanApart(t.members[i].sampledAt, at) {
			n++
		}
	}
	return n
}

// decideResultByUse validates a result under version 1 of the rules. Later versions use decideReport.
func (m *Machine) decideResultByUse(r machine.Reader, f *nucleicpb.Fact, command []byte, basic machine.Decision) machine.Decision {
	res := &f.Resulted
	t := m.tube(r, res.Tube)
	l := m.historyOf(r, t, res.TestedAt)
	l.computeUses(0, res)
	use := nucleicpb.UseOf(l.uses, res)
	contradicted, identityTaken := false, false
	for i := range l.results {
		h := &l.results[i]
		same := h.Outcome == res.Outcome && bytes.Equal(h.Lab, res.Lab)
		switch {
		case h.Revision != res.Revision:
		case nucleicpb.UseOf(l.uses, h) != use || use < 0 && nucleicpb.MoreThanApart(h.TestedAt, res.TestedAt):
			identityTaken = identityTaken || same
		case same && l.void(h):
			return rejected(ResultVoid)
		case same:
			return duplicate
		default:
			contradicted = contradicted || !l.void(h)
		}
	}
	if identityTaken {
		res.Again = 1
		command = f.Append(nil)
	}
	switch {
	case t.sum.facts >= MaxTubeFacts:
		return rejected(TubeCrowded)
	case contradicted && (use < 0 || res.Revision >= l.uses[use].Verdict.Revision):
		return conflicts(ResultConflict, command)
	case use < 0 && len(l.swabs) > 0:
		return conflicts(TubeUsedAgain, command)
	case use >= 0 && nucleicpb.Stale(l.uses[use].Opened, res.TestedAt):
		return conflicts(TestedBeforeSwab, command)
	}
	return accepted(command)
}

func (m *Machine) decideSealByUse(r machine.Reader, f *nucleicpb.Fact, basic machine.Decision) machine.Decision {
	t := m.tube(r, f.TubeSealed.Tube)
	l := m.historyOf(r, t, f.At())
	l.computeUses(0, nil)
	use := nucleicpb.UseAt(l.uses, f.TubeSealed.SealedAt)
	if len(l.uses) < 2 && !l.partial || use < 0 {
		return basic
	}
	switch count := f.TubeSealed.Count; {
	case l.handlingOf(nucleicpb.KindTubeSealed, use) != nil:
		return duplicate
	case count != 0 && int(count) != len(l.swabsOfUse(use)):
		return rejected(CountMismatch)
	case t.sum.sealed:
		f.TubeSealed.Again = 1
	}
	return accepted(f.Append(nil))
}

func (m *Machine) decideOpeningByUse(r machine.Reader, f *nucleicpb.Fact, basic machine.Decision) machine.Decision {
	at := f.TubeOpened.OpenedAt
	t := m.tube(r, f.TubeOpened.Tube)
	l := m.historyOf(r, t, at)
	l.computeUses(at, nil)
	use := nucleicpb.UseAt(l.uses, at)
	held := l.handlingOf(nucleicpb.KindTubeOpened, use)
	switch {
	case use < 1 && !l.partial: // the label's first use
		return basic
	case held != nil && held.pool != f.TubeOpened.Pool:
		return basic
	case held != nil:
		return duplicate
	}
	if tubeMates := l.swabsOfUse(use); len(tubeMates) > 0 && tubeMates[0].Pool != f.TubeOpened.Pool {
		return basic
	}
	f.TubeOpened.Again = 1
	return accepted(f.Append(nil))
}

// decideReceptionByUse accepts a repeated reception if its time is far from the stored receptions.
func (m *Machine) decideReceptionByUse(r machine.Reader, f *nucleicpb.Fact, basic machine.Decision) machine.Decision {
	m.value = append(m.value[:0], m.receptionsOf(r, f)...)
	near, within := false, nucleicpb.Apart.Milliseconds()
	if len(f.LabReceived.Box) > 0 && m.version >= versionAmendments { // a box makes several trips a day
		within = nucleicpb.Skew.Milliseconds()
	}
	var held nucleicpb.Fact
	eachFact(m.value, func(raw []byte) bool {
		_, _ = held.Decode(raw)
		h, n := &held.LabReceived, &f.LabReceived
		sameLabAndBox := held.Kind == nucleicpb.KindLabReceived && bytes.Equal(h.Lab, n.Lab) && bytes.Equal(h.Box, n.Box)
		if sameLabAndBox && max(h.ReceivedAt-n.ReceivedAt, n.ReceivedAt-h.ReceivedAt) <= within {
			near = true
		}
		return !near
	})
	if near {
		return basic
	}
	f.LabReceived.Again = 1
	return accepted(f.Append(nil))
}
