package rules

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// This file decides which parts of a fact a retention sweep keeps. middle-store/fold/doc.go describes the rules,
// and middle-store/fold/forget.go applies them to the middle store's rows.

var (
	_ retention.Forgetter = (*Machine)(nil)
	_ retention.Restater  = (*Machine)(nil)
)

// noPerson is the zero person, used for facts that name no person.
var noPerson retention.Person

// decodeFoldable decodes a fact into m.fact, and reports whether Fold accepts it.
func (m *Machine) decodeFoldable(raw []byte) bool {
	f := &m.fact
	kind, _ := f.Decode(raw)
	if kind == nucleicpb.KindRegistered {
		return foldableRegistration(f.Tube(), &f.Registered)
	}
	_, known := kinds.Lookup(uint8(kind))
	return known && foldable(f)
}

// datedBare is Dated for a fact without particulars, which is as old as the oldest swab in it.
func (m *Machine) datedBare(raw []byte) (retention.Class, int64) {
	if !m.decodeFoldable(raw) {
		return machine.Forever, 0
	}
	f := &m.fact
	if f.Kind == nucleicpb.KindAppointment {
		return booking.Dated(f.Appointment.Fact)
	}
	k, _ := kinds.Lookup(uint8(f.Kind))
	at := f.At()
	if s := swabOf(f); s.Person != nil {
		at = min(at, s.SampledAt)
	}
	for s := range nucleicpb.Recalled(nil, recallsOf(f)) {
		at = min(at, s.SampledAt)
	}
	return k.Retention, at
}

func recallsOf(f *nucleicpb.Fact) []byte {
	switch {
	case f.Kind == nucleicpb.KindRegistered:
		return f.Registered.Recalls
	case f.Kind == nucleicpb.KindCorrected && len(f.Corrected.Person) > 0:
		return f.Corrected.Recalls
	}
	return nil
}

// keepBare is Keep for a fact without particulars.
func (m *Machine) keepBare(r machine.Reader, terms *retention.Terms, raw []byte) []byte {
	if !m.decodeFoldable(raw) || m.fact.Kind == nucleicpb.KindSiteOpened || m.fact.Kind == nucleicpb.KindListed || m.fact.Kind == nucleicpb.KindCounted {
		return raw
	}
	f := &m.fact
	k := &m.keeper
	*k = keeper{m: m, r: r, terms: terms, code: f.Tube()}
	switch {
	case f.Kind == nucleicpb.KindRegistered:
		return k.registered(f.Registered, raw)
	case f.Kind == nucleicpb.KindCorrected && len(f.Corrected.Person) > 0:
		return k.swabVoid(f.Corrected, raw)
	case f.Kind == nucleicpb.KindCorrected:
		return keptIf(k.stays(f.Corrected.SaidAt()) || k.voidsKept(&f.Corrected), raw)
	case f.Kind == nucleicpb.KindAppointment:
		return keptIf(booking.Stays(terms, f.Appointment.Fact), raw)
	case f.Kind == nucleicpb.KindFound || f.Kind == nucleicpb.KindSampled:
		return m.findings.Keep(r, terms, f, raw)
	case f.Kind == nucleicpb.KindProposed:
		return k.proposed(f.Proposed, raw)
	case f.Kind == nucleicpb.KindDecided:
		return k.decided(f.Decided, raw)
	case f.Kind == nucleicpb.KindLabReceived && len(f.LabReceived.Box) > 0:
		return keptIf(k.boxStays(&f.LabReceived), raw)
	}
	return keptIf(k.stays(f.At()), raw)
}

func keptIf(stays bool, raw []byte) []byte {
	if !stays {
		return nil
	}
	return raw
}

// keeper decides whether to keep one fact of a barcode. It reads the barcode's history only if the fact is not enough.
type keeper struct {
	m     *Machine
	r     machine.Reader
	terms *retention.Terms
	code  []byte
	floor int64 // 0: not computed yet
}

func (k *keeper) tube() *tube { return k.m.tube(k.r, k.code) }

func (k *keeper) expires(at int64) bool { return k.terms.Expires(retention.Tests, noPerson, at) }

// named reports whether a swab keeps its person.
func (k *keeper) named(s *nucleicpb.Registered) bool {
	return !nucleicpb.IsNameless(s.Person) && !k.terms.DropsLate(retention.Tests, retention.Person(s.Person), s.SampledAt, s.Outlives)
}

// stays reports whether the barcode keeps a fact that has the given time and names no person.
func (k *keeper) stays(at int64) bool {
	if !k.expires(at) {
		return true
	}
	if k.floor == 0 {
		k.floor = k.floorOf(k.tube())
	}
	return at >= k.floor
}

func (k *keeper) floorOf(t *tube) int64 {
	horizon := nucleicpb.SpanOf(k.terms.Horizons[retention.Tests])
	plain := !t.mayBeReused() && !t.sum.amended && t.shadowed(k.r) == nil
	if plain && t.liveMembers.last < horizon && t.sum.reportedAt < horizon+retention.Margin &&
		!slices.ContainsFunc(t.members, func(m member) bool { return k.preserves(m.person, m.sampledAt) }) {
		return horizon // the case for nearly all tubes
	}
	var swabs []nucleicpb.Swabbed
	for s := range t.swabs(k.r) {
		swabs = append(swabs, nucleicpb.Swabbed{
			Span: nucleicpb.SpanOf(s.SampledAt), Void: s.Rev() <= t.voided(s.Person), Preserved: k.preserves(retention.Person(s.Person), s.SampledAt),
		})
	}
	return nucleicpb.Floor(horizon, retention.Margin, swabs, t.verdicts(k.r).results)
}

func (k *keeper) preserves(p retention.Person, at int64) bool {
	span := nucleicpb.SpanOf(at)
	return k.terms.PreservedSum != 0 &&
		(k.terms.Preserves(retention.Tests, p, at, at) || k.terms.Preserves(retention.Tests, noPerson, span, span+nucleicpb.Span.Milliseconds()-1))
}

// swab returns the form in which a swab is kept: unchanged, anonymised, or the zero value if it is deleted.
func (k *keeper) swab(s nucleicpb.Registered) nucleicpb.Registered {
	switch {
	case k.named(&s):
		return s
	case !k.stays(s.SampledAt), k.terms.ErasedUntil(retention.Person(s.Person)) > 0 && k.tube().hasRestated(k.r, &s, k.named):
		return nucleicpb.Registered{}
	}
	return s.Nameless(k.isVoid(s))
}

// isVoid reports whether a swab is void. The sweep may visit a duplicate after its original is anonymised and the void
// deleted.
func (k *keeper) isVoid(s nucleicpb.Registered) bool {
	t := k.tube()
	void, nearest := s.Rev() <= t.voided(s.Person), retention.Day
	if void || nucleicpb.IsNameless(s.Person) {
		return void
	}
	for held := range t.swabs(k.r) {
		if bytes.Equal(held.Person, s.Person) && held.Rev() == s.Rev() && dayOf(held.SampledAt) == dayOf(s.SampledAt) {
			return false
		}
		if off := max(held.SampledAt-s.SampledAt, s.SampledAt-held.SampledAt); nucleicpb.IsNameless(held.Person) && held.Pool == s.Pool && off < nearest {
			void, nearest = t.voided(held.Person) > 0, off
		}
	}
	return void
}

// mapRecalls maps each recalled swab, and drops swabs mapped to the zero value. It returns recalls if no person changes.
func mapRecalls(recalls []byte, swab func(nucleicpb.Registered) nucleicpb.Registered) (out []byte) {
	changed := false
	for s := range nucleicpb.Recalled(nil, recalls) {
		next := swab(s)
		if changed = changed || !bytes.Equal(next.Person, s.Person); next.Person != nil {
			out = nucleicpb.AppendRecalled(out, next)
		}
	}
	if !changed {
		return recalls
	}
	return out
}

func (k *keeper) registered(s nucleicpb.Registered, raw []byte) []byte {
	next, recalls := k.swab(s), mapRecalls(s.Recalls, k.swab)
	if next.Person == nil && len(recalls) > 0 {
		next = s.Nameless(k.isVoid(s))
	}
	if next.Person == nil {
		return nil
	}
	if bytes.Equal(next.Person, s.Person) && bytes.Equal(recalls, s.Recalls) {
		return raw
	}
	next.Recalls = recalls
	return next.AppendFact(nil)
}

func (k *keeper) swabVoid(c nucleicpb.Corrected, raw []byte) []byte {
	changed := maskVoid(&c, k.mayName(c.Person, c.SaidAt()) || k.needsVoid(&c), k.swab)
	switch {
	case nucleicpb.IsNameless(c.Person) && c.Rebind == nil && len(c.Recalls) == 0:
		return nil
	case !changed:
		return raw
	}
	return c.AppendFact(nil)
}

// mayName reports whether a void or proposal may keep a person's pseudonym, regardless of their swabs. A fact later
// than the person's erasure loses it too, once the retention votes show that its swab is not still being replicated.
func (k *keeper) mayName(person []byte, at int64) bool {
	p := retention.Person(person)
	erased := k.terms.ErasedUntil(p) > 0 && at < k.terms.At && !k.terms.Preserves(retention.Tests, p, at, at)
	return !nucleicpb.IsNameless(person) && !erased && !k.terms.Drops(retention.Tests, p, at)
}

// needsVoid reports whether a swab would count again if c were deleted. The sweep must first visit a swab that is
// about to be anonymised; the anonymised swab then records that it is void.
func (k *keeper) needsVoid(c *nucleicpb.Corrected) bool {
	for s := range k.tube().swabs(k.r) {
		if !isNameless(s) && bytes.Equal(s.Person, c.Person) && c.IsKeptBy(&s) && (k.named(&s) || s.Rev() <= max(1, c.Revision) && k.stays(s.SampledAt)) {
			return true
		}
	}
	return findings.Holds(k.r, k.code) && slices.ContainsFunc(ReadLabel(k.r, k.code).Swabs, func(s nucleicpb.Specimen) bool {
		return s.Disease != nil && !isNameless(s.Registered) && bytes.Equal(s.Person, c.Person) && s.Rev() <= max(1, c.Revision) && !k.named(&s.Registered)
	})
}

// voidsKept reports whether a correction voids a result that is kept.
func (k *keeper) voidsKept(c *nucleicpb.Corrected) bool {
	return slices.ContainsFunc(k.tube().verdicts(k.r).results, func(res nucleicpb.Resulted) bool { return c.Covers(&res) && k.stays(res.ReportedAt) })
}

// boxStays reports whether a box's reception is kept: it has not expired, or a tube in the box still needs it.
func (k *keeper) boxStays(h *nucleicpb.LabReceived) bool {
	return !k.expires(h.ReceivedAt) || slices.ContainsFunc(tubesOf(k.r, h.Box), func(code []byte) bool {
		of := keeper{m: k.m, r: k.r, terms: k.terms, code: code}
		return of.stays(h.ReceivedAt) && slices.ContainsFunc(of.tube().packings(k.r, h.Box), of.stays)
	})
}

// proposed keeps a proposal until it expires, and then for as long as it names a preserved person.
func (k *keeper) proposed(p nucleicpb.Proposed, raw []byte) []byte {
	swabs, names := append(slices.Collect(k.tube().swabs(k.r)), swabOf(decoded(p.Change))), false
	changed := maskProposal(&p, func(person []byte, sampledAt int64) bool {
		stays := k.mayName(person, p.ProposedAt) || slices.ContainsFunc(swabs, func(s nucleicpb.Registered) bool {
			return bytes.Equal(s.Person, person) && s.SampledAt <= p.ProposedAt+Ahead.Milliseconds() && k.named(&s)
		})
		names = names || stays
		return stays && (sampledAt == 0 || !k.terms.Erases(retention.Tests, retention.Person(person), sampledAt))
	})
	if changed {
		raw = p.AppendFact(nil)
	}
	return keptIf(names || !k.expires(p.ProposedAt), raw)
}

// decided keeps a decision as long as its proposal, but removes the reason if it concerns an erased person.
func (k *keeper) decided(d nucleicpb.Decided, raw []byte) []byte {
	var kept []byte
	if p := readProposal(k.r, d.ID); p.ID != nil {
		kept = k.proposed(p.Proposed, p.AppendFact(nil))
	}
	if k.terms.ErasedSum != 0 && len(d.Reason) > 0 && isMasked(decoded(decoded(kept).Proposed.Change)) {
		d.Reason = nil
		raw = d.AppendFact(nil)
	}
	return keptIf(kept != nil || !k.expires(d.DecidedAt), raw)
}
