//go:build !race

package modeltest

import (
	"bytes"
	"flag"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

var sweepSeeds = flag.Uint64("sweep-seeds", 40, "how many histories of labels are swept")

// Goal: a sweep of tests takes the names that it should, changes nobody else's answer, and leaves
// nucleic and a middle store as if they had folded only what is left.
// Method: a history is swept on several days, with erasures and preservations, and at last altogether.
func TestASweepOfTestsChangesNothingThatStays(t *testing.T) {
	for seed := range *sweepSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := newTubeHistory(seed)
			s := &tubeSweep{T: t, tubeHistory: h, facts: slices.Concat(h.chains[:]...), packed: h.oneIn(2)}
			s.tubeShard, s.middle = newTubeShard(oneOf(h.Rand, 1, 1<<20), s.packed, s.facts), middleOf(s.facts)
			s.asked = s.work()
			from := historyStart + h.Int64N(4*retention.Day)
			kept := oneOf(h.Rand, nil, nil, []retention.Preserved{{Person: retention.Person(historyPerson(0))}}, []retention.Preserved{{From: from, Until: from + retention.Day}})
			for _, horizon := range []int64{0, historyStart + 4*retention.Day, historyStart + 5*retention.Day} {
				s.day(horizon, kept, s.erasure())
			}
			s.day(historyStart+25*retention.Day, nil)
			if rows := slices.DeleteFunc(s.rows.Keys(), func(k string) bool { return k[0] == retention.Table }); len(rows) != 1 || len(s.middle.keys) > 0 {
				t.Errorf("beside the site are left %q and %q", rows, s.middle.keys)
			}
		})
	}
}

type tubeSweep struct {
	*testing.T
	*tubeHistory
	facts  [][]byte
	packed bool
	middle *labelStore
	terms  *retention.Terms
	days   int64
	asked  []string // the work before any sweep
}

// SeekGE makes the store a fold.Walker.
func (s *labelStore) SeekGE(key []byte) bool {
	s.at, _ = slices.BinarySearch(s.keys, string(key))
	return s.at < len(s.keys)
}

func middleOf(facts [][]byte) *labelStore {
	rows, folder := new(labelStore), new(fold.Folder)
	for _, f := range facts {
		if f != nil && !retention.Is(f) {
			check(folder.Fold(rows, fold.Nucleic, f))
		}
	}
	return rows
}

// erasure does not part a swab from its revision: nobody is erased while a result is awaited.
func (s *tubeSweep) erasure() []byte {
	swab := oneOf(s.Rand, s.swabs...)
	e := retention.Erasure{Person: retention.Person(swab.Person), Until: swab.SampledAt + oneOf(s.Rand, 1, 20*retention.Day)}
	for slices.ContainsFunc(s.facts, func(raw []byte) bool {
		var f nucleicpb.Fact
		_, _ = f.Decode(raw)
		m, rebinds := f.Corrected.Bound()
		if !rebinds {
			m = f.Registered
		}
		return bytes.Equal(m.Person, swab.Person) && e.Until < m.SampledAt && m.SampledAt < e.Until+12*historyHour
	}) {
		e.Until += historyHour
	}
	return e.Fact()
}

func (s *tubeSweep) day(horizon int64, kept []retention.Preserved, decided ...[]byte) {
	s.days++
	for _, f := range append(decided, retentiontest.Votes(historyStart+(60+s.days)*retention.Day, retention.Horizons{retention.Tests: horizon}, kept...)...) {
		check(s.Fold(s.rows, f))
		s.facts = append(s.facts, f)
	}
	s.terms = retention.TermsOf(s.rows)
	tests, members := s.tests(s.middle), s.members()
	for passes := 1; s.pass(func() {
		s.same("tests, in a store that fills half way", tests, s.tests(middleOf(s.facts)))
		s.same("members, half way", members, s.members())
	}); passes++ {
		if passes > 2 {
			s.Fatal("a third pass finds more")
		}
	}
	if key := s.rows.Diff(newTubeShard(1<<20, s.packed, s.facts).rows); key != "" {
		s.Fatalf("day %d: folding what is left gives another row %q", s.days, key)
	}
	s.same("members", members, s.members())
	s.same("tasks and worklists", nil, lacking(s.work(), s.asked))
	for _, changes := range []int{s.IntN(100), math.MaxInt} {
		s.sweepMiddle(changes)
		s.same("tests", tests, s.tests(s.middle))
	}
	s.same("rows of the middle store", middleOf(s.facts).keys, s.middle.keys)
	for _, f := range s.facts {
		s.checkNames(f)
	}
}

// pass offers every fact, and reports whether any changed.
func (s *tubeSweep) pass(halfWay func()) (changed bool) {
	half := s.IntN(len(s.facts))
	for i, f := range s.facts {
		class, at := s.Dated(f)
		s.facts[i] = s.terms.Sweep(s.Machine, s.rows, f)
		if changed = changed || !bytes.Equal(f, s.facts[i]); i == half && changed {
			halfWay()
		}
		young := !retention.Is(f) && !s.terms.Horizons.Passed(class, at) && !bytes.Contains(f, []byte("person")) && !bytes.Contains(f, []byte("@approver"))
		if len(s.facts[i]) > len(f) || young && !bytes.Equal(f, s.facts[i]) {
			s.Fatalf("%q became %q", f, s.facts[i])
		}
	}
	s.facts = slices.DeleteFunc(s.facts, func(f []byte) bool { return f == nil })
	return changed
}

func (s *tubeSweep) sweepMiddle(changes int) {
	snapshot := slices.Clone(s.middle.keys)
	fold.Sweep(&labelStore{keys: snapshot}, &labelStore{keys: snapshot}, s.terms, func(key []byte, add bool) bool {
		if i, held := slices.BinarySearch(s.middle.keys, string(key)); add {
			s.middle.Set(key, nil)
		} else if held {
			s.middle.keys = slices.Delete(s.middle.keys, i, i+1)
		}
		changes--
		return changes > 0
	})
}

func lacking(some, all []string) []string {
	return slices.DeleteFunc(slices.Clone(some), func(one string) bool { return slices.Contains(all, one) })
}

func (s *tubeSweep) same(what string, want, got []string) {
	if lost, gained := lacking(want, got), lacking(got, want); len(lost)+len(gained) > 0 {
		s.Fatalf("day %d: %s lost %q and gained %q", s.days, what, lost, gained)
	}
}

func (s *tubeSweep) drops(person []byte, at int64) bool {
	return s.terms.Drops(retention.Tests, retention.Person(person), at)
}

// tests is what a middle store says of the swabs that stay.
func (s *tubeSweep) tests(rows *labelStore) (out []string) {
	var reader fold.Reader
	for n := range historyPeople {
		reader.Read(rows, []middlestorepb.PersonID{middlestorepb.PersonID(historyPerson(n))}, fold.Window{All: true}, func(_ int, p *middlestorepb.Person) {
			for _, t := range p.Tubes {
				if t.Tube < "TUBE2" { // a reused label borrows receptions from the boxes of its earlier uses
					t.ReceivedAt = 0
				}
				if !s.drops(historyPerson(n), t.SampledAt) {
					out = append(out, fmt.Sprint(n, t))
				}
			}
		})
	}
	return out
}

// members is what nucleic says of them.
func (s *tubeSweep) members() (out []string) {
	for _, label := range s.labels {
		t, ok := rules.ReadTube(s.rows, label)
		for i := 0; ok && i < len(t.Members); i++ {
			m := &t.Members[i]
			if m.SampledAt != 0 && m.SampledAt <= retention.ErasedUntil(s.rows, retention.Person(m.Person)) || nucleicpb.IsNameless(m.Person) {
				s.Fatalf("%s shows %s", label, m.Person)
			}
			if m.Live && !s.drops(m.Person, m.SampledAt) {
				out = append(out, fmt.Sprintf("%s %s %d %v", label, m.Person, m.SampledAt, t.Uses[nucleicpb.UseAt(t.Uses, m.SampledAt)].Verdict))
			}
		}
	}
	return out
}

// work is what people are asked to look at.
func (s *tubeSweep) work() (out []string) {
	for _, list := range []rules.Worklist{rules.ResultsWithoutRegistration, rules.RegistrationsWithoutResult, rules.PackedNotReceived, rules.ConflictsToSettle, rules.PositivesTakenBack} {
		for _, e := range rules.List(s.rows, list, nil, math.MaxInt64, 1000) {
			out = append(out, fmt.Sprintf("%c %s", list, e.Tube))
		}
	}
	for _, label := range s.labels {
		if t, ok := rules.ReadTube(s.rows, label); ok {
			for _, m := range t.StraysAndDoubts() {
				if string(m.Person) != nucleicpb.NamelessVoid { // its person's later revision may have hidden a positive that is nobody's
					out = append(out, fmt.Sprintf("stray %s %s %d", label, m.Site, m.SampledAt))
				}
			}
		}
	}
	return out
}

// checkNames fails for a swab that should have lost its person, and for any trace of somebody who is erased altogether.
// The rows are made of these facts alone.
func (s *tubeSweep) checkNames(raw []byte) {
	var f nucleicpb.Fact
	if _, err := f.Decode(raw); err != nil {
		return
	}
	bound, _ := f.Corrected.Bound()
	for _, m := range slices.AppendSeq([]nucleicpb.Registered{f.Registered, bound}, nucleicpb.Recalled(nil, slices.Concat(f.Registered.Recalls, f.Corrected.Recalls))) {
		if strings.HasPrefix(string(m.Person), "person") && s.drops(m.Person, m.SampledAt) {
			s.Fatalf("day %d: %q names %s", s.days, raw, m.Person)
		}
	}
	for n := range historyPeople {
		p := retention.Person(historyPerson(n))
		if s.terms.ErasedUntil(p) > historyStart+20*retention.Day && !s.terms.Preserves(retention.Tests, p, 0, math.MaxInt64) && bytes.Contains(raw, p[:]) {
			s.Fatalf("day %d: %q names %s", s.days, raw, p)
		}
	}
}
