package source

// This file keeps a lagging middle store from turning a positive person green.
//
// A finding is a test that is positive or in doubt. A store's marks (watermarks) say how many facts of each origin it
// has applied. When an answer lacks a finding that an earlier answer had, the marks tell a correction from a lag:
//
//	Store A, at mark 5, answers "positive".   The process remembers the finding, with mark 5.
//	Store B, at mark 3, answers "negative".   B has not reached the finding. Its answer is not believed.
//	Store B, at mark 6, answers "negative".   B has passed the finding, so a correction has removed it.
//
// The rules, and where to check each:
//
//  1. An answer is outdated if it lacks a known finding, and its marks are below the finding's: outdates.
//  2. An outdated answer is replaced by a newer answer of another store or of the last-known copy. If there is
//     none, it is marked Behind: NotBehind and findCovering.
//  3. An outdated answer never changes what is known, and never reaches the copy: NotBehind, keepFindings,
//     Extend and Keep.
//  4. Every other answer of a store replaces what is known. If it has or corrects a finding, it also goes to the
//     copy: learn.
//  5. A restart empties the memory, so for a while findings are looked up in the copy: loadFindingsFromCopy.
//
// Marks are compared for each person. After a partition or the loss of a carrier, no store may have all that the
// process has ever heard of, and one comparison for everybody would make every code stale.

import (
	"context"
	"slices"
	"strings"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

const (
	// findingsFor is how long a finding is remembered after a store last reported it. The memory must end, because
	// facts can be lost for good. A store that lags by more than this is stale by the age of its data.
	findingsFor = time.Hour
	// restoreFor is how long after its start a process looks for findings in the copy. That costs a read for each
	// code while a carrier is unreachable. Later, data from before the start is stale by its age.
	restoreFor = 15 * time.Minute
	// findingsBytes bounds the remembered findings. They have their own memory, so that heavy traffic cannot evict them.
	findingsBytes = 16 << 20
)

// finding is a test that is positive or in doubt. Findings are compared with ==.
type finding struct {
	sampled  int64
	outcome  pb.Outcome
	conflict bool
	results  string
}

// findingsOf returns the findings among a person's tests of all diseases.
func findingsOf(p *pb.Person) (found []finding) {
	for i := range p.Tubes {
		t := &p.Tubes[i]
		isHarmless := t.Outcome == pb.OutcomePending || t.Outcome == pb.OutcomeNegative || t.Outcome == pb.OutcomeInvalid
		if t.Conflict || !isHarmless {
			// A decoded string shares its memory with the whole batch, which a finding outlives.
			found = append(found, finding{t.SampledAt, t.Outcome, t.Conflict, strings.Clone(t.Findings)})
		}
	}
	for i := range p.Assays {
		a := &p.Assays[i]
		if a.Conflict || a.Outcome == pb.OutcomePositive || a.Outcome == pb.OutcomeInconclusive {
			found = append(found, finding{a.SampledAt, a.Outcome, a.Conflict, a.Disease + " " + a.Test})
		}
	}
	return found
}

// knownFindings is what stores have reported to this process about one person. The zero value has no finding,
// and outdates no answer.
type knownFindings struct {
	findings   []finding
	marks      pb.Marks      // of the first answer that had exactly these findings
	reportedAt time.Duration // of the last such answer, as clock.Elapsed
}

func (k *knownFindings) isEmpty() bool { return len(k.findings) == 0 }

// outdates reports whether an answer lacks a known finding, and is too old to contain its correction.
func (k *knownFindings) outdates(a *Answer) bool {
	if a.Batch.Marks.Covers(k.marks) {
		return false // the store has passed the findings, so whatever it lacks was corrected
	}
	answered := findingsOf(a.Person)
	for _, f := range k.findings {
		if !slices.Contains(answered, f) {
			return true
		}
	}
	return false
}

// knownFindingsOf returns the findings that a store has reported within findingsFor. It reads only memory.
func (s *Source) knownFindingsOf(person pb.PersonID) knownFindings {
	known, ok := s.findings.Get(person)
	if !ok || s.cfg.Clock.Elapsed()-known.reportedAt > findingsFor {
		return knownFindings{}
	}
	return known
}

func (s *Source) setKnownFindings(person pb.PersonID, known knownFindings) {
	const findingBytes, markBytes = 64, 16
	s.findings.Put(person, known, findingBytes*len(known.findings)+markBytes*len(known.marks))
}

// HasFinding reports whether a store has lately reported a test of the person that is positive or in doubt.
func (s *Source) HasFinding(person pb.PersonID) bool {
	known := s.knownFindingsOf(person)
	return !known.isEmpty()
}

// NotBehind returns an answer that is not older than the person's known findings. That is a itself, or else an
// answer of another store or of the copy. If there is no such answer, it returns a, marked Behind.
func (s *Source) NotBehind(ctx context.Context, person pb.PersonID, a Answer) Answer {
	if a.Kind == None {
		return a
	}
	a = s.hide(person, a)
	known := s.knownFindingsOf(person)
	if known.isEmpty() && s.mayPredateStart(&a) {
		known = s.loadFindingsFromCopy(person)
	}

	if a.Kind == LastKnown { // no store has answered, so there is nobody to ask, and nothing to learn
		if known.outdates(&a) {
			a.Behind = true
		}
		return a
	}
	if known.outdates(&a) {
		a = s.findCovering(ctx, person, known.marks, a)
	}
	if a.Kind != LastKnown && !known.outdates(&a) {
		s.learn(person, known, &a)
	}
	return a
}

// findCovering returns an answer whose marks are at least the wanted marks. It asks the stores, and then the copy.
// If neither has such an answer, it returns fallback, marked Behind.
func (s *Source) findCovering(ctx context.Context, person pb.PersonID, wanted pb.Marks, fallback Answer) Answer {
	if ctx.Err() == nil {
		req := s.newRequest([]pb.PersonID{person}, s.since(s.reach.Load()))
		req.Seen, req.StaleOK = wanted, false // a store that is behind refuses, and the next store is asked
		resp, kind, err := s.lanes.Load().of(person).chain.ask(req)
		if err == nil && len(resp.Persons) == 1 && resp.Marks.Covers(wanted) {
			return s.hide(person, Answer{Kind: kind, Person: &resp.Persons[0], Batch: resp})
		}
	}
	copied := s.lastKnown(person)
	if copied.Kind != None && copied.Batch.Marks.Covers(wanted) {
		return copied
	}
	fallback.Behind = true
	return fallback
}

// mayPredateStart reports whether a store's answer may lack what this process knew before it restarted: the process
// has started within restoreFor, and some of the store's data ends before that start.
func (s *Source) mayPredateStart(a *Answer) bool {
	uptime := s.cfg.Clock.Elapsed() - s.opened
	if a.Kind == LastKnown || uptime > restoreFor {
		return false
	}
	startedAt := s.cfg.Clock.Now().Add(-uptime).UnixMilli()
	return slices.ContainsFunc(a.Batch.Freshness, func(f pb.Freshness) bool { return f.AsOf < startedAt })
}

// loadFindingsFromCopy puts the findings of the person's last-known copy into memory, and returns them.
// They keep their age, so findings from more than findingsFor ago are not returned.
func (s *Source) loadFindingsFromCopy(person pb.PersonID) knownFindings {
	copied := s.lastKnown(person)
	if copied.Kind == None {
		return knownFindings{}
	}
	age := s.cfg.Clock.Now().Sub(time.UnixMilli(copied.Batch.AnsweredAt))
	loaded := knownFindings{findings: findingsOf(copied.Person), marks: copied.Batch.Marks, reportedAt: s.cfg.Clock.Elapsed() - age}
	if !loaded.isEmpty() {
		s.setKnownFindings(person, loaded)
	}
	return s.knownFindingsOf(person)
}

// learn records a store's answer that known does not outdate. An answer with a finding or its correction is
// written to the copy for any caller, and every time, because the copy may drop a write.
func (s *Source) learn(person pb.PersonID, known knownFindings, a *Answer) {
	if hasOrHadFinding := s.replaceKnownFindings(person, known, a); hasOrHadFinding {
		s.Keep(person, a)
	}
}

// replaceKnownFindings replaces known in memory by the findings of an answer that it does not outdate. It
// reports whether either has a finding.
func (s *Source) replaceKnownFindings(person pb.PersonID, known knownFindings, a *Answer) (hasOrHadFinding bool) {
	answered := findingsOf(a.Person)
	if len(answered) == 0 {
		wasCorrected := !known.isEmpty()
		if wasCorrected {
			s.findings.Drop(person)
		}
		return wasCorrected
	}
	// Unchanged findings keep their first marks. With later marks, a correction would be believed only
	// from a store that is as far as the newest answer in everything else too.
	if !slices.Equal(answered, known.findings) {
		known = knownFindings{findings: answered, marks: slices.Clone(a.Batch.Marks)}
	}
	known.reportedAt = s.cfg.Clock.Elapsed()
	s.setKnownFindings(person, known)
	return true
}

// UpdateKnown is NotBehind for a person for whom HasKept is true, so that the copy does not stay green. It
// remembers no other person, because a wave of infections has more findings than fit in memory.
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

// keepFindings is learn for the Follower. The Follower meets a person only once, so this write waits for room in
// the copy's queue, and is never dropped.
func (s *Source) keepFindings(ctx context.Context, person pb.PersonID, a Answer) error {
	a = s.hide(person, a)
	known := s.knownFindingsOf(person)
	if known.outdates(&a) || s.isWhollyErased(person, &a) {
		return nil
	}
	if hasOrHadFinding := s.replaceKnownFindings(person, known, &a); hasOrHadFinding {
		s.recent.add(person, s.cfg.Clock.Elapsed())
	} else if !s.HasKept(person) {
		return nil // the copy has no earlier finding to correct
	}
	if s.cfg.Copy == nil {
		return nil
	}
	return s.cfg.Copy.store.putVital(ctx, person, a.Person, a.Batch)
}
