package rules

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// Masking removes a person from a fact that must be kept for other people. A sweep stores the masked fact. Until
// then, reads mask the data they return, and validation rejects commands that would bring the person back.

// maskVoid removes people from a swab's correction, and its reason with them. It reports whether c changed.
func maskVoid(c *nucleicpb.Corrected, named bool, swab func(nucleicpb.Registered) nucleicpb.Registered) bool {
	was := *c
	if bound, ok := c.Bound(); ok {
		if next := swab(bound); !bytes.Equal(next.Person, bound.Person) {
			c.Rebind, c.Reason = next.Append(nil), nil
		}
	}
	if !named {
		c.Person, c.Reason = []byte(nucleicpb.NamelessVoid), nil
	}
	c.Recalls = mapRecalls(c.Recalls, swab)
	return !bytes.Equal(c.Person, was.Person) || !bytes.Equal(c.Rebind, was.Rebind) || !bytes.Equal(c.Recalls, was.Recalls)
}

// nameFilter reports whether a person may be named for a swab taken at sampledAt; 0 means no particular swab.
type nameFilter func(person []byte, sampledAt int64) bool

func (names nameFilter) swab(s nucleicpb.Registered) nucleicpb.Registered {
	if len(s.Person) != personSize || nucleicpb.IsNameless(s.Person) || names(s.Person, s.Dated()) {
		return s
	}
	return s.Nameless(false)
}

// maskProposal removes people and their document numbers from a proposal, and reports whether p changed.
func maskProposal(p *nucleicpb.Proposed, names nameFilter) bool {
	was, f := *p, decoded(p.Change)
	p.Effect = appendEffects(nil, slices.DeleteFunc(readEffects(p.Effect), func(e Effect) bool { return e.Person != noPerson && !names(e.Person[:], 0) }))
	if next := names.swab(f.Registered); !bytes.Equal(next.Person, f.Registered.Person) { // a change gets its recalls when it is approved
		p.Change = next.AppendFact(nil)
	}
	if c := &f.Corrected; len(c.Person) == personSize && maskVoid(c, names(c.Person, 0), names.swab) {
		if p.Change = f.Append(nil); nucleicpb.IsNameless(c.Person) {
			p.Number = nil
		}
		if nucleicpb.IsNameless(swabOf(f).Person) {
			p.OtherNumber = nil
		}
	}
	return len(p.Effect) != len(was.Effect) || !bytes.Equal(p.Change, was.Change)
}

// isMasked reports whether a person was removed from a change.
func isMasked(change *nucleicpb.Fact) bool {
	return nucleicpb.IsNameless(change.Corrected.Person) || nucleicpb.IsNameless(swabOf(change).Person)
}

// unerased allows people who are not erased, or whose swab in the tube or in bound is later than their erasure.
func unerased(r machine.Reader, code []byte, bound nucleicpb.Registered) nameFilter {
	return func(person []byte, sampledAt int64) bool {
		until := retention.ErasedUntil(r, retention.Person(person))
		if until == 0 || sampledAt != 0 {
			return until == 0 || sampledAt > until
		}
		var t tube
		t.load(r, code, nil)
		return slices.ContainsFunc(append(t.swabsOf(r, person), bound), func(s nucleicpb.Registered) bool {
			return bytes.Equal(s.Person, person) && s.Dated() > until
		})
	}
}

// maskErased removes erased people and anonymised swabs from the tube's exported fields.
func (t *Tube) maskErased(r machine.Reader) {
	head := retention.HeadOf(r)
	names := nameFilter(func([]byte, int64) bool { return true })
	if t.since = periodBegin(&head); head.Erasures > 0 {
		names = unerased(r, t.Code, nucleicpb.Registered{})
	}
	hides := func(s nucleicpb.Registered) bool { return isNameless(names.swab(s)) }
	t.Members = slices.DeleteFunc(slices.Clone(t.all), func(m Member) bool { return hides(m.Registered) })
	t.void = slices.DeleteFunc(slices.Clone(t.history.voidSwabs), hides)
	for i := range t.Corrections {
		if c := &t.Corrections[i]; len(c.Person) > 0 {
			maskVoid(c, names(c.Person, 0), names.swab)
		}
	}
	t.Corrections = slices.DeleteFunc(t.Corrections, func(c nucleicpb.Corrected) bool {
		bound, rebinds := c.Bound()
		return nucleicpb.IsNameless(c.Person) && (!rebinds || hides(bound))
	})
}

func isNameless(s nucleicpb.Registered) bool { return nucleicpb.IsNameless(s.Person) }

// maskErased removes erased people from a proposal.
func (p *Proposal) maskErased(r machine.Reader) {
	if maskProposal(&p.Proposed, unerased(r, p.Tube, swabOf(decoded(p.Change)))) && isMasked(decoded(p.Change)) {
		for i := range p.Decisions {
			p.Decisions[i].Reason = nil
		}
	}
}

// periodBegin returns the time before which a tube may be partly deleted, and so is left off worklists. It is no
// later than the start of the retention period for tests, and 0 if nothing expires.
func periodBegin(h *retention.Head) int64 {
	if horizon := h.Horizons[retention.Tests]; horizon > 0 {
		return horizon + retention.Margin
	}
	return 0
}

// retention returns the summary of the shard's retention votes and erasures, from the cache or from r.
func (m *Machine) retention(r machine.Reader) *retention.Head {
	if m.head == nil {
		m.head = new(retention.HeadOf(r))
	}
	return m.head
}

// tooLate returns the code that rejects a fact as expired or erased, or "".
func (m *Machine) tooLate(r machine.Reader, f *nucleicpb.Fact) string {
	at := f.At()
	if res := f.Result(); res != nil && res.TestedAt != 0 { // without its use, a rerun would count for a later one
		at = res.Reach()
	}
	switch {
	case f.Kind == nucleicpb.KindRegistered:
		return m.swabTooLate(r, &f.Registered)
	case f.Kind != nucleicpb.KindSiteOpened && at != 0 && m.retention(r).Horizons.Passed(retention.Tests, at):
		return retention.CodeExpired
	}
	return ""
}

func (m *Machine) swabTooLate(r machine.Reader, s *nucleicpb.Registered) string {
	if len(s.Person) != personSize {
		return ""
	}
	return findings.TooLate(r, m.retention(r), s)
}

// restateBare is Restate for swabs and rebindings without particulars.
func (m *Machine) restateBare(r machine.Reader, raw []byte, missed func(retention.Person) int64) []byte {
	if !m.decodeFoldable(raw) {
		return nil
	}
	if m.fact.Kind == nucleicpb.KindSampled {
		return m.findings.Restate(r, &m.fact.Sampled, missed)
	}
	s := swabOf(&m.fact)
	if len(s.Person) != personSize {
		return nil
	}
	until := missed(retention.Person(s.Person))
	if s.Dated() > until || s.SampledAt < until-findings.LateMost {
		return nil
	}
	var t tube
	t.load(r, s.Tube, nil)
	if t.hasRestated(r, &s, func(held *nucleicpb.Registered) bool { return held.Outlives >= until }) {
		return nil
	}
	s.Outlives, s.Recalls = until, nil
	return s.AppendFact(nil)
}

// hasRestated reports whether the tube holds a copy of s that outlives a later erasure and satisfies counts.
func (t *tube) hasRestated(r machine.Reader, s *nucleicpb.Registered, counts func(*nucleicpb.Registered) bool) bool {
	for held := range t.swabs(r) {
		if held.Outlives > s.Outlives && bytes.Equal(held.Person, s.Person) && held.SampledAt == s.SampledAt && held.Rev() == s.Rev() && counts(&held) {
			return true
		}
	}
	return false
}
