package rules

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// A fact's effect decides whether it needs approval: the outcome of each swab in the tube is computed without the
// fact and with it. The package comment describes the rules.

// NotInTube stands for the outcome of a swab that is void, or not registered yet.
const NotInTube nucleicpb.Outcome = -2

// Effect is the change that a fact makes to one swab's outcome.
type Effect struct {
	Person       [personSize]byte // zero: anyone who is registered in the tube later
	Was, Becomes nucleicpb.Outcome
	SampledAt    int64 // 0: the time and the pool are unknown
	Pool         nucleicpb.Pool
}

// swabKey identifies a swab within its tube.
type swabKey struct {
	person    [personSize]byte
	sampledAt int64
	pool      nucleicpb.Pool
}

func (a swabKey) compare(b swabKey) int {
	return cmp.Or(bytes.Compare(a.person[:], b.person[:]), cmp.Compare(a.sampledAt, b.sampledAt), cmp.Compare(a.pool, b.pool))
}

// impact is the computed effect of a fact on its tube.
type impact struct {
	before  *history
	after   *history             // with the fact applied
	reports []nucleicpb.Resulted // the results that the fact reports or voids
	effects []Effect             // on the swabs whose outcome changes, or that the reports are about
}

// weigh computes the effects that a fact would have. Validation must already have filled in the fact's missing fields.
func (m *Machine) weigh(r machine.Reader, t *tube, f *nucleicpb.Fact) *impact {
	at := int64(0) // a correction reaches every use
	if res := f.Result(); res != nil {
		at = res.Reach()
	} else if f.Kind == nucleicpb.KindRegistered {
		at = f.Registered.SampledAt
	}
	l := historyOf(r, t, at)
	l.legacyRecalls = m.version < versionAmendments
	l.dropOtherTrips()
	return l.weigh(f)
}

func (l *history) weigh(f *nucleicpb.Fact) *impact {
	w := &impact{before: l, reports: l.reportsOf(f)}
	if len(l.swabs) == 0 && len(w.reports) > 0 { // results may come before the swabs that they are about
		first := slices.MinFunc(slices.Concat(l.results, w.reports), func(a, b nucleicpb.Resulted) int { return cmp.Compare(a.TestedAt, b.TestedAt) })
		l.swabs = []nucleicpb.Registered{{SampledAt: first.TestedAt}}
	}
	after := l.with(f)
	if len(w.reports) == 0 && !l.legacyRecalls {
		after.recalled = slices.Concat(l.recalled, after.sharingSpanWithVoid())
	}
	w.after = after
	was, becomes := l.outcomes(), after.outcomes()
	if res := f.Result(); res != nil { // uses computed without the result do not recognise it as a rerun
		w.reports[0].TestedAt = nucleicpb.PlacedAt(after.uses, res)
	}
	for key := range becomes {
		if _, held := was[key]; !held {
			was[key] = NotInTube
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(was), swabKey.compare) {
		next, stays := becomes[key]
		if !stays {
			next = NotInTube
		}
		about := func(res nucleicpb.Resulted) bool { return l.isAbout(&res, key.sampledAt) }
		if next != was[key] || slices.ContainsFunc(w.reports, about) {
			w.effects = append(w.effects, Effect{key.person, was[key], next, key.sampledAt, key.pool})
		}
	}
	return w
}

// reportsOf lists the results that a fact reports or voids.
func (l *history) reportsOf(f *nucleicpb.Fact) []nucleicpb.Resulted {
	if res := f.Result(); res != nil {
		return []nucleicpb.Resulted{*res}
	}
	return slices.DeleteFunc(l.valid(), func(res nucleicpb.Resulted) bool {
		return f.Kind != nucleicpb.KindCorrected || !f.Corrected.Voids(&res)
	})
}

// with returns a copy of the history with f applied.
func (l *history) with(f *nucleicpb.Fact) *history {
	next := &history{
		swabs: slices.Clone(l.swabs), revised: slices.Clone(l.revised), voidSwabs: slices.Clone(l.voidSwabs),
		verdicts: verdicts{slices.Clone(l.results), slices.Clone(l.voids)}, recalled: l.recalled,
	}
	if res := f.Result(); res != nil {
		next.results = append(next.results, *res)
	} else if c := &f.Corrected; f.Kind == nucleicpb.KindCorrected {
		next.voids = append(next.voids, *c)
		void := func(s nucleicpb.Registered) bool {
			return len(c.Person) > 0 && bytes.Equal(s.Person, c.Person) && s.Rev() <= c.Revision
		}
		moveSwabs(&next.swabs, &next.voidSwabs, void)
		moveSwabs(&next.revised, &next.voidSwabs, void)
	}
	if reg := swabOf(f); reg.Person != nil {
		next.swabs = append(next.swabs, reg)
		next.dropRevised()
	}
	return next
}

// outcomes returns the outcome of each swab.
func (l *history) outcomes() map[swabKey]nucleicpb.Outcome {
	l.computeUses(0, nil)
	out, usesOf := make(map[swabKey]nucleicpb.Outcome, len(l.swabs)), l.usesBySwab()
	for i := range l.swabs {
		s := &l.swabs[i]
		uses := usesOf(s.SampledAt)
		v := &uses[nucleicpb.UseAt(uses, s.SampledAt)].Verdict
		test := nucleicpb.Test{SampledAt: s.SampledAt, TestedAt: v.TestedAt, Outcome: v.Outcome}
		key := swabKey{sampledAt: s.SampledAt, pool: s.Pool}
		if isGrave(test.Counts()) && slices.ContainsFunc(l.revised, func(o nucleicpb.Registered) bool { return o.Pool.Single() && l.samePersonAndUse(&o, s) }) {
			key.pool = nucleicpb.PoolSingle // as a middle store reads it
		}
		copy(key.person[:], s.Person)
		out[key] = test.Counts()
	}
	return out
}

func (l *history) isAbout(res *nucleicpb.Resulted, sampledAt int64) bool {
	use := nucleicpb.UseOf(l.uses, res)
	return use >= 0 && use == nucleicpb.UseAt(l.uses, sampledAt)
}

// needsApproval reports whether the fact needs a second person's approval.
func (w *impact) needsApproval(f *nucleicpb.Fact, asLab bool) bool {
	switch {
	case f.Kind == nucleicpb.KindRegistered:
		return w.lowersRisk(nil) || w.revisesSwab(&f.Registered) || w.repoolsVoidSwab(&f.Registered) || w.joinsReportedTube(&f.Registered)
	case f.Kind == nucleicpb.KindCorrected && len(f.Corrected.Person) > 0:
		return w.concernsResult()
	case f.Kind == nucleicpb.KindCorrected && !asLab:
		return true
	}
	return slices.ContainsFunc(w.reports, func(res nucleicpb.Resulted) bool {
		if w.before.labOwns(res.Lab, &res) {
			return w.lowersRisk(res.Lab)
		}
		finds := f.Result() != nil && isFinding(&res)
		return !finds || w.lowersRisk(nil)
	})
}

// concernsResult reports whether a swab gains or loses a result.
func (w *impact) concernsResult() bool {
	resulted := func(o nucleicpb.Outcome) bool { return o != nucleicpb.OutcomePending && o != NotInTube }
	return slices.ContainsFunc(w.effects, func(e Effect) bool { return resulted(e.Was) || resulted(e.Becomes) })
}

// revisesSwab reports whether reg is a higher revision of a live swab, from another site or with a result at stake.
func (w *impact) revisesSwab(reg *nucleicpb.Registered) bool {
	return slices.ContainsFunc(w.before.swabs, func(old nucleicpb.Registered) bool {
		if !bytes.Equal(old.Person, reg.Person) || old.Rev() >= reg.Rev() {
			return false
		}
		return !bytes.Equal(old.Site, reg.Site) || w.concernsResult()
	})
}

// swabsTogether is how long after the first swab the others may arrive, in a tube whose result came before them all.
const swabsTogether = 10 * time.Minute

// joinsReportedTube reports whether reg adds a person to a use that has both people and a result. Since reg may open
// a use or move its start, the history after reg decides which result is reg's. A result that counts for other swabs
// until then is theirs, so reg waits also if it would take that result into a use of its own.
func (w *impact) joinsReportedTube(reg *nucleicpb.Registered) bool {
	l := w.before
	gainsResult := func(e Effect) bool {
		return bytes.Equal(e.Person[:], reg.Person) && e.Was == NotInTube && e.Becomes != nucleicpb.OutcomePending && e.Becomes != NotInTube
	}
	if !slices.ContainsFunc(w.effects, gainsResult) {
		return false
	}
	return slices.ContainsFunc(l.amended, func(res nucleicpb.Resulted) bool {
		wasThere := func(s nucleicpb.Registered) bool {
			return (s.DoorAt < res.DoorAt || reg.DoorAt-s.DoorAt > swabsTogether.Milliseconds()) && l.isAbout(&res, s.SampledAt)
		}
		isItsResult := res.Outcome != nucleicpb.OutcomePending && w.after.isAbout(&res, reg.SampledAt)
		return isItsResult && !nucleicpb.Stale(reg.SampledAt, res.TestedAt) && slices.ContainsFunc(l.swabs, wasThere)
	})
}

// repoolsVoidSwab reports whether reg brings a void single swab back as pooled, or the reverse, with a result at stake.
func (w *impact) repoolsVoidSwab(reg *nucleicpb.Registered) bool {
	return w.concernsResult() && slices.ContainsFunc(w.before.voidSwabs, func(old nucleicpb.Registered) bool {
		sameSwab := bytes.Equal(old.Person, reg.Person) && !nucleicpb.MoreThanApart(old.SampledAt, reg.SampledAt)
		return sameSwab && old.Pool.Single() != reg.Pool.Single()
	})
}

// lowersRisk reports whether the fact lowers the risk of a swab that has a non-negative result from a lab other than
// lab. A result that waits for the next use's swab counts when the fact is a report, but not when it is that swab.
func (w *impact) lowersRisk(lab []byte) bool {
	uses := w.before.uses
	for _, e := range w.effects {
		against := func(res nucleicpb.Resulted) bool {
			late := len(w.reports) > 0 && nucleicpb.UseOf(uses, &res) < 0 && w.before.placedUse(&res) == nucleicpb.UseAt(uses, e.SampledAt)
			otherLabsFinding := res.Outcome.Gravity() > 0 && !bytes.Equal(res.Lab, lab)
			return otherLabsFinding && (late || w.before.isAbout(&res, e.SampledAt))
		}
		if e.Becomes.Gravity() < e.Was.Gravity() && slices.ContainsFunc(w.before.amended, against) {
			return true
		}
	}
	return false
}

// labOwns reports whether lab owns the tube in res's use: lab received the tube before another lab's result arrived,
// or no lab did and lab was the first to report. Arrival times decide the order, because a lab can state any time.
func (l *history) labOwns(lab []byte, res *nucleicpb.Resulted) bool {
	use := nucleicpb.UseOf(l.uses, res)
	sameUse := func(at int64) bool {
		if use < 0 {
			return !nucleicpb.MoreThanApart(at, res.TestedAt)
		}
		return max(0, nucleicpb.UseAt(l.uses, at)) == use
	}
	own, others := int64(math.MaxInt64), int64(math.MaxInt64) // when the first result arrived: from lab, from another lab
	for i := range l.results {
		switch h := &l.results[i]; {
		case !sameUse(nucleicpb.PlacedAt(l.uses, h)):
		case bytes.Equal(h.Lab, lab):
			own = min(own, h.DoorAt)
		case l.counts(h):
			others = min(others, h.DoorAt)
		}
	}
	last := nucleicpb.UseAt(l.uses, res.TestedAt)
	nextUse := func(h *nucleicpb.LabReceived) bool { // a use without swabs yet: the tube was received again after its last test
		if use >= 0 || last < 0 || len(h.Box) > 0 {
			return false
		}
		return h.ReceivedAt < res.TestedAt && nucleicpb.Stale(h.ReceivedAt, l.uses[last].Verdict.TestedAt)
	}
	receivedElsewhere := false
	for i := range l.receptions {
		switch h := &l.receptions[i]; {
		case !sameUse(h.ReceivedAt) && !nextUse(h):
		case !bytes.Equal(h.Lab, lab):
			receivedElsewhere = receivedElsewhere || h.DoorAt < own
		case h.DoorAt < others:
			return true
		}
	}
	return !receivedElsewhere && own <= others
}

// takenBack returns the time of the last change that may have removed a positive without an approver seeing it, or
// 0. It also works if the two facts met only after a partition healed. A head lacks the swabs, so a reused barcode
// may be listed needlessly: see Tube.TakenBack.
func (v *verdicts) takenBack() (at int64) {
	for i := range v.results {
		p := &v.results[i]
		if p.Outcome != nucleicpb.OutcomePositive || p.Status == nucleicpb.StatusWithdrawn {
			continue
		}
		for j := range v.voids {
			c := &v.voids[j]
			voidsSwabAfterwards := len(c.Person) > 0 && p.DoorAt < c.DoorAt
			if c.Alone != 0 && (c.Voids(p) || voidsSwabAfterwards) {
				at = max(at, c.DoorAt)
			}
		}
		for j := range v.results {
			o, revision := &v.results[j], p.Revision
			if p.Status == nucleicpb.StatusCorrected && o.Status == nucleicpb.StatusFinal && !bytes.Equal(o.Lab, p.Lab) {
				revision = 1 // a correction's own number outranks no other lab
			}
			amendsAfterwards := o.Status != nucleicpb.StatusFinal && o.ReportedAt >= p.ReportedAt
			if o.Alone != 0 && (o.Revision > revision || amendsAfterwards) {
				at = max(at, o.DoorAt, p.DoorAt)
			}
		}
	}
	return at
}

// effectSize is the encoded size of one effect in nucleicpb.Proposed.
const effectSize = personSize + 2

func appendEffects(dst []byte, effects []Effect) []byte {
	for _, e := range effects {
		if !nucleicpb.IsNameless(e.Person[:]) {
			dst = append(append(dst, e.Person[:]...), byte(e.Was), byte(e.Becomes))
		}
	}
	return dst
}

func readEffects(raw []byte) (effects []Effect) {
	for ; len(raw) >= effectSize; raw = raw[effectSize:] {
		effects = append(effects, Effect{Person: [personSize]byte(raw), Was: nucleicpb.Outcome(int8(raw[personSize])), Becomes: nucleicpb.Outcome(int8(raw[personSize+1]))})
	}
	return effects
}
