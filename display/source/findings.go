package source

import (
	"context"
	"slices"
	"strings"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

const (
	// findingsFor is how long after a store last told of a finding another may not lack it. A store
	// that is further behind is stale by its age, and facts can be lost for good.
	findingsFor = time.Hour
	// restoreFor is how long after its start a process looks in the copy for what it was told before.
	// That costs a read for each code while a carrier is silent; later, such data is stale by its age.
	restoreFor = 15 * time.Minute
	// findingsBytes bounds what is remembered. It is apart from the caches, which a crowd empties.
	findingsBytes = 16 << 20
)

// finding is a test that is positive or in doubt.
type finding struct {
	sampled  int64
	outcome  pb.Outcome
	conflict bool
	results  string
}

// told is what stores have told this process of one person's findings.
type told struct {
	findings []finding
	marks    pb.Marks      // of the first answer that had them all
	at       time.Duration // of the last, as elapsed
}

func findingsOf(p *pb.Person) (out []finding) {
	for i := range p.Tubes {
		t := &p.Tubes[i]
		if t.Conflict || t.Outcome != pb.OutcomePending && t.Outcome != pb.OutcomeNegative && t.Outcome != pb.OutcomeInvalid {
			// A decoded string shares its memory with the whole batch, which a finding outlives.
			out = append(out, finding{t.SampledAt, t.Outcome, t.Conflict, strings.Clone(t.Findings)})
		}
	}
	for i := range p.Assays {
		if a := &p.Assays[i]; a.Conflict || a.Outcome == pb.OutcomePositive || a.Outcome == pb.OutcomeInconclusive {
			out = append(out, finding{a.SampledAt, a.Outcome, a.Conflict, a.Disease + " " + a.Test})
		}
	}
	return out
}

// missedBy reports whether an answer lacks a finding, and is not new enough to have corrected it.
func (t *told) missedBy(a *Answer) bool {
	if a.Batch.Marks.Covers(t.marks) {
		return false
	}
	has := findingsOf(a.Person)
	return slices.ContainsFunc(t.findings, func(f finding) bool { return !slices.Contains(has, f) })
}

func (s *Source) recall(person pb.PersonID) (told, bool) {
	t, ok := s.told.Get(person)
	if !ok || s.cfg.Clock.Elapsed()-t.at > findingsFor {
		return told{}, false
	}
	return t, true
}

// restore recalls from the copy what the process was told before its start, if the answer may lack that:
// its data reaches less far than the start.
func (s *Source) restore(person pb.PersonID, a *Answer) (told, bool) {
	now := s.cfg.Clock.Elapsed()
	if a.Kind == LastKnown || now-s.opened > restoreFor {
		return told{}, false
	}
	wall := s.cfg.Clock.Now()
	start := wall.Add(s.opened - now).UnixMilli()
	if !slices.ContainsFunc(a.Batch.Freshness, func(f pb.Freshness) bool { return f.AsOf < start }) {
		return told{}, false
	}
	kept := s.lastKnown(person)
	if kept.Batch == nil {
		return told{}, false
	}
	if t := (told{findingsOf(kept.Person), kept.Batch.Marks, now - wall.Sub(time.UnixMilli(kept.Batch.AnsweredAt))}); len(t.findings) > 0 {
		s.remember(person, t)
	}
	return s.recall(person)
}

func (s *Source) remember(person pb.PersonID, t told) {
	s.told.Put(person, t, 64*len(t.findings)+16*len(t.marks))
}

// HasFinding reports whether a store has lately told of a test of the person that is positive or in doubt.
func (s *Source) HasFinding(person pb.PersonID) bool {
	_, ok := s.recall(person)
	return ok
}

// NotBehind returns a, unless that is from before a finding which this process has been told of:
// then the answer of a store or of the copy that is not, or else a, marked Behind. An answer with a
// finding, or with its correction, goes to the copy whoever asked, and every time: the copy may drop it.
//
// It goes by the person and not by all that the process has heard, because after a cut or a lost
// carrier no store may cover that, and everybody's code would be stale.
func (s *Source) NotBehind(ctx context.Context, person pb.PersonID, a Answer) Answer {
	if a.Kind == None {
		return a
	}
	a = s.hide(person, a)
	t, known := s.recall(person)
	if !known {
		t, _ = s.restore(person, &a)
	}
	if t.missedBy(&a) {
		if a.Kind == LastKnown { // the stores have just been asked
			a.Behind = true
			return a
		}
		a = s.insist(ctx, person, t.marks, a)
	}
	if a.Kind != LastKnown && !t.missedBy(&a) {
		s.note(person, t, &a)
	}
	return a
}

// UpdateKnown is NotBehind for a person of whom this process has kept something, so that the copy
// does not stay green. It remembers nobody else: a wave has more findings than memory has room for.
func (s *Source) UpdateKnown(ctx context.Context, person pb.PersonID, a Answer) Answer {
	if s.HasKept(person) {
		return s.NotBehind(ctx, person, a)
	}
	return s.hide(person, a)
}

// HasKept reports whether this process has a person's finding in memory, or their tests in the copy.
func (s *Source) HasKept(person pb.PersonID) bool {
	return s.HasFinding(person) || s.lastKnown(person).Kind != None
}

// note takes in the findings of a store's answer that is not behind t, or that they are corrected.
func (s *Source) note(person pb.PersonID, t told, a *Answer) {
	if s.updateTold(person, t, a) {
		s.Keep(person, a)
	}
}

// keepFindings is note for the Follower, which meets a person only once, so the copy must not drop the write.
func (s *Source) keepFindings(ctx context.Context, person pb.PersonID, a Answer) error {
	a = s.hide(person, a)
	t, _ := s.recall(person)
	if t.missedBy(&a) || isEmpty(a.Person) && s.erasedUntil(person) > 0 {
		return nil
	}
	if s.updateTold(person, t, &a) {
		s.recent.add(person, s.cfg.Clock.Elapsed())
	} else if !s.HasKept(person) { // there is no earlier finding to correct
		return nil
	}
	if s.cfg.Copy == nil {
		return nil
	}
	return s.cfg.Copy.store.putVital(ctx, person, a.Person, a.Batch)
}

// updateTold replaces t in memory, and reports whether the person has or had a finding.
func (s *Source) updateTold(person pb.PersonID, t told, a *Answer) bool {
	switch has := findingsOf(a.Person); {
	case len(has) > 0:
		if !slices.Equal(has, t.findings) {
			t = told{findings: has, marks: slices.Clone(a.Batch.Marks)}
		}
		t.at = s.cfg.Clock.Elapsed()
		s.remember(person, t)
	case len(t.findings) > 0:
		s.told.Drop(person)
	}
	return len(t.findings) > 0
}
