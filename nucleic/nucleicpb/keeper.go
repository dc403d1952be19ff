package nucleicpb

import "slices"

// Keeper decides what a retention sweep keeps of one barcode's Found and Sampled facts. Nucleic and middle stores share it.
type Keeper struct {
	Outbreaks Outbreaks
	// Retention cutoffs agreed by all carriers: the last midnight, and the end of the policy's period. 0: none.
	Midnight, Tests int64
	// Preserves gets the zero person to ask about an order that covers everyone. expiry is when the fact would expire.
	Preserves func(person [PersonSize]byte, at, expiry int64) bool
	Erases    func(person [PersonSize]byte, at int64) bool
	// Label is called often. It need not be settled, and may lack the swabs for COVID-19 of people who are not preserved.
	Label func() *Label
	// InTurn means that Label changes after each fact. A void or revision then keeps its person until its swab is anonymised.
	InTurn bool

	expiry int64 // of the current fact
}

// Keep returns raw (the encoding of f) to keep the fact, another fact to replace it, or nil to delete it.
func (k *Keeper) Keep(f *Fact, raw []byte) []byte {
	at, disease := f.At(), f.Sampled.Disease
	if f.Kind == KindFound {
		disease = f.Found.Disease
	}
	k.expiry = k.Outbreaks.Expiry(disease, at)
	expired := at < k.Tests || k.expiry <= k.Midnight
	if f.Kind == KindFound {
		if !expired || k.isPreserved(at, at) {
			return raw
		}
		return f.Found.Counted().AppendFact(nil)
	}
	stays := !expired || k.isPreserved(at, at+Reach.Milliseconds()) // a finding is never kept without its swab
	kept, changed := f.Sampled, false
	for _, part := range []*Encoded{&kept.Swab, &kept.Void} {
		s, isVoid := part.Registered(), part == &kept.Void
		switch {
		case s.Person == nil || IsNameless(s.Person):
		case !k.losesPerson(&s, expired):
			stays = true
		default: // keep the swab's time, which assigns the barcode's findings to uses
			nameless := Registered{Person: []byte(NamelessLive), Pool: s.Pool, SampledAt: s.SampledAt, Revision: s.Revision}
			voids := s.Rev() - 1
			if isVoid {
				nameless.Person, voids = []byte(NamelessVoid), s.Rev()
			} else if k.isVoid(&s) {
				nameless.Person, voids = []byte(NamelessVoid), 0
			}
			if k.mustVisitSwabFirst(&s, voids, expired) {
				continue
			}
			*part, changed = nameless.Append(nil), true
		}
	}
	switch {
	case !stays:
		return nil
	case changed:
		return kept.AppendFact(nil)
	}
	return raw
}

func (k *Keeper) losesPerson(s *Registered, expired bool) bool {
	p := [PersonSize]byte(s.Person)
	return !k.Preserves(p, s.SampledAt, k.expiry) && (expired || k.Erases(p, s.Dated()))
}

// isVoid reports whether a swab is void, or replaced by a later revision.
func (k *Keeper) isVoid(s *Registered) bool {
	return s.Rev() <= k.Label().VoidedAt(s.Person, s.SampledAt) || slices.ContainsFunc(k.Label().Swabs, func(o Specimen) bool {
		return o.Disease != nil && o.Rev() > s.Rev() && o.Near(s.Person, s.SampledAt)
	})
}

// mustVisitSwabFirst reports whether void must keep its person for now: it cancels, up to revision, a swab that the sweep
// has yet to anonymise and mark as void.
func (k *Keeper) mustVisitSwabFirst(void *Registered, revision uint32, expired bool) bool {
	return k.InTurn && slices.ContainsFunc(k.Label().Swabs, func(s Specimen) bool {
		return s.Disease != nil && void.Near(s.Person, s.SampledAt) && s.Rev() <= revision && k.losesPerson(&s.Registered, expired)
	})
}

// isPreserved reports whether all data dated at is preserved, or a finding between at and until may affect a preserved swab.
func (k *Keeper) isPreserved(at, until int64) bool {
	return k.Preserves([PersonSize]byte{}, at, k.expiry) || slices.ContainsFunc(k.Label().Swabs, func(s Specimen) bool {
		return at-Reach.Milliseconds() <= s.SampledAt && s.SampledAt <= until+Apart.Milliseconds() && k.Preserves([PersonSize]byte(s.Person), s.SampledAt, k.expiry)
	})
}
