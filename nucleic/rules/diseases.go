package rules

import (
	"cmp"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// Package findings handles diseases other than COVID-19. This file connects it to this package's tubes.

// VersionFindings is the first version that knows other diseases, and outbreaks.
const VersionFindings = versionAmendments

// NewKeyed is like New, but the machine computes the digests of Counted facts with the province's key.
func NewKeyed(bytes int, h *identity.Hasher) *Machine {
	m := New(bytes)
	m.findings.Hasher = h
	return m
}

// covidLabel returns a tube's swabs and results for COVID-19. It implements findings.Rules.Plain.
func covidLabel(r machine.Reader, code []byte) *nucleicpb.Label {
	t := new(tube)
	t.load(r, code, nil)
	l, v := &nucleicpb.Label{Unbound: func(person []byte, _ int64) uint32 { return t.voided(person) }}, t.verdicts(r)
	for s := range t.swabs(r) {
		l.Swabs = append(l.Swabs, nucleicpb.Specimen{Registered: s, Void: s.Rev() <= t.voided(s.Person)})
	}
	l.Results = slices.DeleteFunc(v.results, func(res nucleicpb.Resulted) bool { return v.void(&res) })
	return l
}

// ReadLabel reads the swabs and findings of a tube, those of erased people too.
func ReadLabel(r machine.Reader, code []byte) *nucleicpb.Label {
	return (&findings.Rules{Plain: covidLabel}).Label(r, code)
}

// Twins calls findings.Rules.Twins for a shard.
func Twins(r machine.Reader, now time.Time, from []byte) (commands [][]byte, next []byte) {
	q := findings.Request{Reader: r, Now: now.UnixMilli(), Head: new(retention.HeadOf(r))}
	return (&findings.Rules{Plain: covidLabel}).Twins(q, from)
}

// decideByDisease validates commands that concern another disease, or arrive after the end of COVID-19. ok is
// false for all other commands, which cost only an in-memory lookup.
func decideByDisease(m *Machine, r machine.Reader, at int64, f *nucleicpb.Fact, enforced bool) (d machine.Decision, ok bool) {
	isDiseaseFact := f.Kind == nucleicpb.KindListed || f.Kind == nucleicpb.KindFound || f.Kind == nucleicpb.KindSampled
	if m.version < VersionFindings {
		return rejected(UpgradeUnfinished), isDiseaseFact
	}
	x := &m.findings
	if !isDiseaseFact && (len(x.Listing(r).Outbreaks) == 0 || Check(f, at) != "") {
		return d, false
	}
	q := findings.Request{Reader: r, Now: at / int64(time.Millisecond), Head: m.retention(r), Enforced: enforced}
	switch f.Kind {
	case nucleicpb.KindListed:
		return findings.DecideListed(r, f), true
	case nucleicpb.KindFound:
		if code := Check(f, at); code != "" {
			return rejected(code), true
		}
		return x.DecideFound(q, f.Found), true
	case nucleicpb.KindSampled:
		return decideSampled(m, q, at, f), true
	case nucleicpb.KindTubeOpened:
		return rejected(PoolMismatch), m.tube(r, f.Tube()).sum.opened != f.TubeOpened.Pool && x.HoldsOtherPool(r, &f.TubeOpened)
	case nucleicpb.KindCorrected:
		if len(f.Corrected.Person) > 0 {
			return x.DecideVoid(q, &f.Corrected)
		}
	case nucleicpb.KindRegistered:
		if code := x.Misfit(q, &f.Registered); code != "" {
			return rejected(code), true
		}
		d, ok = x.CountSwab(r, q.Now, &f.Registered)
		return d, ok && !slices.ContainsFunc(m.tube(r, f.Tube()).swabsOf(r, f.Registered.Person), func(s nucleicpb.Registered) bool {
			return s.Near(s.Person, f.Registered.SampledAt)
		})
	case nucleicpb.KindResulted, nucleicpb.KindAmended:
		res := f.Result()
		d, ok = x.CountResult(r, q.Now, res)
		if ok && !slices.ContainsFunc(m.tube(r, res.Tube).verdicts(r).results, func(held nucleicpb.Resulted) bool {
			return mayOverrule(res) || !nucleicpb.MoreThanApart(held.TestedAt, res.TestedAt) // stored results can be resent and corrected
		}) {
			return d, true
		}
		instead, cannotStore := x.HoldResult(q, res)
		if ok && !mayOverrule(res) {
			return d, cannotStore
		}
		return instead, cannotStore
	}
	return d, false
}

func decideSampled(m *Machine, q findings.Request, at int64, f *nucleicpb.Fact) machine.Decision {
	if d, ok := m.findings.DecideTwin(q, &f.Sampled); ok {
		return d
	}
	if code := Check(f, at); code != "" {
		return rejected(code)
	}
	s := f.Sampled.Swab.Registered()
	d := m.findings.DecideSampled(q, f.Sampled.Disease, s)
	if t := m.tube(q.Reader, s.Tube); d.Fact != nil && d.Code == "" && !t.sealAllows(&s) && !nucleicpb.MoreThanApart(t.sum.sealedAt, s.SampledAt) &&
		!m.findings.WasCounted(q.Reader, &s) && !m.findings.IsIn(q.Reader, &s) {
		if mayBeginUse(m, q.Reader, &s) {
			return conflicts(findings.TubeShared, d.Fact)
		}
		return rejected(TubeSealed)
	}
	return d
}

// isInByDisease reports whether a COVID-19 swab's person is already in its tube: counted, or stored for another disease.
func isInByDisease(m *Machine, r machine.Reader, s *nucleicpb.Registered) bool {
	return m.version >= VersionFindings && (m.findings.WasCountedForCovid(r, s) || findings.Holds(r, s.Tube) && m.findings.IsIn(r, s))
}

// mayBeginUse is findings.Rules.MayBeginUse, but false if the tube was sealed, or opened for another pool, at any time from
// an hour before the swab onwards.
func mayBeginUse(m *Machine, r machine.Reader, s *nucleicpb.Registered) bool {
	var l history
	var first int64
	l.readHead(m.tube(r, s.Tube))
	for _, h := range l.handlings {
		if !nucleicpb.Stale(s.SampledAt, h.at) && h.pool != s.Pool {
			return false
		}
		first = min(cmp.Or(first, h.at), h.at)
	}
	return m.findings.MayBeginUse(r, s, first)
}

// acceptMisfitSwab overrules d if it rejects a COVID-19 swab only because the tube's history has gaps: outside an outbreak,
// rows are counted and not stored. The swab may be in the tube already, or begin a new use after a test that was not stored.
func acceptMisfitSwab(m *Machine, r machine.Reader, f *nucleicpb.Fact, command []byte, d machine.Decision) machine.Decision {
	s, misfit := &f.Registered, d.Code == TubeFull || d.Code == PoolMismatch || d.Code == TubeSealed
	if !misfit || f.Kind != nucleicpb.KindRegistered || m.version < VersionFindings || len(m.findings.Listing(r).Outbreaks) == 0 ||
		!isInByDisease(m, r, s) && !mayBeginUse(m, r, s) {
		return d
	}
	if t := m.tube(r, f.Tube()); t.find(s.Person) != nil || t.overflows() || len(t.members) >= MaxMembers {
		return d
	}
	return conflicts(findings.TubeShared, command)
}

// askForDisease changes a rejection to DiseaseNeeded if the tube would accept the counted swab with its disease named.
func askForDisease(m *Machine, r machine.Reader, at int64, f *nucleicpb.Fact, d machine.Decision) machine.Decision {
	misfit := d.Code == TubeSealed || d.Code == TubeFull || d.Code == PoolMismatch
	if misfit && f.Kind == nucleicpb.KindRegistered && m.version >= VersionFindings && m.findings.Awaits(r, at/int64(time.Millisecond), &f.Registered) {
		return rejected(findings.DiseaseNeeded)
	}
	return d
}

// takesFindingAway reports whether voiding or revising a COVID-19 swab may remove its person's finding of another disease.
func takesFindingAway(m *Machine, r machine.Reader, f *nucleicpb.Fact) bool {
	switch {
	case f.Kind == nucleicpb.KindCorrected && len(f.Corrected.Person) > 0:
		return m.findings.Restricts(r, f.Tube(), f.Corrected.Person)
	case f.Kind == nucleicpb.KindRegistered && f.Registered.Rev() > 1:
		return m.findings.Restricts(r, f.Tube(), f.Registered.Person)
	}
	return false
}

func foldByDisease(m *Machine, tx machine.Tx, f *nucleicpb.Fact, raw []byte) {
	m.findings.Fold(tx, f, raw)
}

func (c *checker) found(m *nucleicpb.Found) {
	res := m.Result
	res.Revision = cmp.Or(res.Revision, 1)
	c.resulted(&res)
	c.need(len(m.Value) <= MaxID, findings.InvalidValue)
}

func (c *checker) sampled(m *nucleicpb.Sampled) {
	c.need(m.Swab != nil && m.Void == nil, Malformed)
	c.registered(new(m.Swab.Registered()))
}
