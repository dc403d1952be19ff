package rules

import (
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// tally is each use of a label summed up, which takes reading all its swabs. A label that overflows keeps it in
// the cache until a fact may move a use: that is the first swab and the result, in a use where nothing is odd.
type tally struct {
	uses    []nucleicpb.Use
	tubes   []tube // see life.tubes
	filling bool   // no result, void or revision bears on the last use
	carried bool   // the tubes have the head's seals, packings and receptions
}

// tallied sums up the uses of a label.
func (t *tube) tallied(r machine.Reader) []tube {
	y := t.tally
	switch {
	case y == nil:
		l := lifeOf(r, t, 0)
		l.work(0, nil)
		if y = (&tally{uses: l.uses, tubes: l.tubes(), filling: l.filling()}); t.overflows() {
			t.tally = y
		}
	case !y.carried:
		l := &life{uses: y.uses}
		l.readHead(t)
		l.setTransport(y.tubes)
	}
	y.carried = true
	return y.tubes
}

func (l *life) filling() bool {
	if len(l.uses) == 0 {
		return false
	}
	opened := l.uses[len(l.uses)-1].Opened
	tested := func(r nucleicpb.Resulted) bool { return !nucleicpb.Stale(opened, cmp.Or(r.TestedAt, r.ReportedAt)) }
	near := func(s nucleicpb.Registered) bool { return opened-s.SampledAt < nucleicpb.Apart.Milliseconds() }
	revises := func(s nucleicpb.Registered) bool { return s.Rev() > 1 && near(s) }
	return !slices.ContainsFunc(l.results, tested) && !slices.ContainsFunc(l.unbound, near) &&
		!slices.ContainsFunc(l.revised, near) && !slices.ContainsFunc(l.swabs, revises)
}

// withSwab is the tally after an overflowed swab; nil: it does more than join the last use.
func (y *tally) withSwab(t *tube, reg *nucleicpb.Registered) *tally {
	if y == nil || !y.filling || reg.Rev() > 1 || t.voided(reg.Person) > 0 {
		return nil
	}
	k := len(y.uses) - 1
	u := &y.tubes[k]
	if reg.SampledAt < y.uses[k].Opened || reg.SampledAt-nucleicpb.SpanOf(u.crowd.last) >= nucleicpb.Apart.Milliseconds() || !u.join(reg) {
		return nil
	}
	return y
}

// withFact is the tally after a fact of the head; nil: that may move a use.
func (y *tally) withFact(kind nucleicpb.Kind) *tally {
	transport := []nucleicpb.Kind{nucleicpb.KindTubeOpened, nucleicpb.KindTubeSealed, nucleicpb.KindBoxed, nucleicpb.KindLabReceived}
	if y == nil || !slices.Contains(transport, kind) {
		return nil
	}
	y.carried = false
	return y
}

// bytes is what the cache counts for it.
func (y *tally) bytes() (n int) {
	for i := 0; y != nil && i < len(y.tubes); i++ {
		n += tubeBytes + cap(y.tubes[i].members)*memberBytes
	}
	return n
}
