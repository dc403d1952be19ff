package rules

import (
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// tally summarises each use of a barcode, which requires reading all its swabs. An overflowing barcode caches its
// tally until a fact may change the uses. In an ordinary use, only the first swab and the result do.
type tally struct {
	uses         []nucleicpb.Use
	tubes        []tube // see history.tubes
	filling      bool   // no result, void or revision affects the last use
	hasTransport bool   // the tubes have the head's seals, packings and receptions
}

// useSummaries returns a summary of each use of the barcode.
func (t *tube) useSummaries(r machine.Reader) []tube {
	y := t.tally
	switch {
	case y == nil:
		l := historyOf(r, t, 0)
		l.computeUses(0, nil)
		if y = (&tally{uses: l.uses, tubes: l.tubes(), filling: l.filling()}); t.overflows() {
			t.tally = y
		}
	case !y.hasTransport:
		l := &history{uses: y.uses}
		l.readHead(t)
		l.setTransport(y.tubes)
	}
	y.hasTransport = true
	return y.tubes
}

func (l *history) filling() bool {
	if len(l.uses) == 0 {
		return false
	}
	opened := l.uses[len(l.uses)-1].Opened
	tested := func(r nucleicpb.Resulted) bool { return !nucleicpb.Stale(opened, cmp.Or(r.TestedAt, r.ReportedAt)) }
	near := func(s nucleicpb.Registered) bool { return opened-s.SampledAt < nucleicpb.Apart.Milliseconds() }
	revises := func(s nucleicpb.Registered) bool { return s.Rev() > 1 && near(s) }
	return !slices.ContainsFunc(l.results, tested) && !slices.ContainsFunc(l.voidSwabs, near) &&
		!slices.ContainsFunc(l.revised, near) && !slices.ContainsFunc(l.swabs, revises)
}

// withSwab adds an overflowed swab to the tally. It returns nil if the swab does more than join the last use.
func (y *tally) withSwab(t *tube, reg *nucleicpb.Registered) *tally {
	if y == nil || !y.filling || reg.Rev() > 1 || t.voided(reg.Person) > 0 {
		return nil
	}
	k := len(y.uses) - 1
	u := &y.tubes[k]
	if reg.SampledAt < y.uses[k].Opened || reg.SampledAt-nucleicpb.SpanOf(u.liveMembers.last) >= nucleicpb.Apart.Milliseconds() || !u.join(reg) {
		return nil
	}
	return y
}

// withFact updates the tally for a new fact in the head. It returns nil if the fact may change the uses.
func (y *tally) withFact(kind nucleicpb.Kind) *tally {
	transport := []nucleicpb.Kind{nucleicpb.KindTubeOpened, nucleicpb.KindTubeSealed, nucleicpb.KindBoxed, nucleicpb.KindLabReceived}
	if y == nil || !slices.Contains(transport, kind) {
		return nil
	}
	y.hasTransport = false
	return y
}

// bytes returns the tally's size for the cache's accounting.
func (y *tally) bytes() (n int) {
	for i := 0; y != nil && i < len(y.tubes); i++ {
		n += tubeBytes + cap(y.tubes[i].members)*memberBytes
	}
	return n
}
