package fold_test

import (
	"maps"
	"strings"
	"testing"

	"qianma/cluster/retention"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

// chaos/internal/modeltest/tubesweep_test.go compares a sweep with nucleic's.

func termsOf(horizon int64, erased ...retention.Erasure) *retention.Terms {
	const at = noon + 40*retention.Day
	return retention.Agree([]retention.Vote{{Carrier: "unicom", At: at, Erasures: at, Horizons: retention.Horizons{retention.Tests: horizon}}}, erased)
}

func (m *mem) swept(t *retention.Terms) *mem {
	out := &mem{maps.Clone(m.rows)}
	fold.Sweep(m.iterator(), m.iterator(), t, func(key []byte, add bool) bool {
		if delete(out.rows, string(key)); add {
			out.Set(key, nil)
		}
		return true
	})
	return out
}

func TestDosesGoByErasureAlone(t *testing.T) {
	const today = int32(noon / retention.Day)
	kept := []entry{dose(1, 2, today+1, "V"), dose(2, 1, today, "V")}
	got := folded(t, append(kept, dose(1, 1, today, "V"))...).swept(termsOf(noon+5*retention.Day, retention.Erasure{Person: [16]byte(person(1)), Until: noon}))
	if !maps.Equal(got.rows, folded(t, kept...).rows) {
		t.Errorf("%q are left", got.keys())
	}
}

func TestAnErasedSwabLeavesANamelessRow(t *testing.T) {
	void := corrected(8, func(c *nucleicpb.Corrected) { c.Person = person(1) })
	got := folded(t, registered(1, 7, noon, single), registered(2, 7, noon, single), resulted(7, 1, nucleicpb.OutcomeNegative, noon+6*hour), registered(1, 8, noon), void).
		swept(termsOf(0, retention.Erasure{Person: [16]byte(person(1)), Until: noon + 9*hour}))
	for _, row := range []string{"t\x0852010017\x08\x00\x53\xb9\xb0\x00\x00\x00\x01(nameless, live)", "t\x0852010018\x09\x00\x53\xb9\xb0\x0a"} {
		if _, ok := got.rows[row]; !ok || strings.Contains(strings.Join(got.keys(), " "), string(person(1))) {
			t.Errorf("want %q and no pseudonym in %q", row, got.keys())
		}
	}
}

func TestUndatedRowsOfRelease02GoWithTheirTube(t *testing.T) {
	rows := folded(t, registered(1, 7, noon), registered(2, 7, noon), resulted(7, 1, nucleicpb.OutcomePositive, noon+6*hour),
		entry{fold.Nucleic, (&nucleicpb.Boxed{Tube: tubeName(7), Box: []byte("B"), PackedAt: noon}).AppendFact(nil)},
		corrected(7, func(c *nucleicpb.Corrected) { c.Person = person(1) }),
		corrected(7, func(c *nucleicpb.Corrected) {
			c.Revision, c.Outcome, c.Lab = 1, nucleicpb.OutcomePositive, []byte("L1")
		}))
	maps.DeleteFunc(rows.rows, func(key, _ string) bool { return strings.HasPrefix(key, "t\x0852010017\x0a") })
	if young := rows.swept(termsOf(noon)); !maps.Equal(young.rows, rows.rows) || ask(young, 2).Status != middlestorepb.StatusPending {
		t.Errorf("of a young tube %q are left", young.keys())
	}
	if old := rows.swept(termsOf(noon + retention.Day)); len(old.rows) > 0 {
		t.Errorf("of an old tube %q are left", old.keys())
	}
}

type failedIterator struct{ *iterator }

func (failedIterator) Failed() bool { return true }

func TestASweepThatCannotReadDeletesNothing(t *testing.T) {
	rows := folded(t, registered(1, 7, noon))
	fold.Sweep(rows.iterator(), failedIterator{rows.iterator()}, termsOf(noon+retention.Day), func(key []byte, _ bool) bool {
		t.Errorf("%q is changed", key)
		return true
	})
}

// Goal: what nucleic took after it had forgotten a void counts in a store that sweeps days later.
func TestAForgottenVoidSparesLaterResults(t *testing.T) {
	const later = noon + 33*retention.Day
	for _, dated := range []bool{true, false} {
		rows := folded(t, registered(1, 7, noon, single), resulted(7, 1, nucleicpb.OutcomePositive, noon+6*hour),
			corrected(7, func(c *nucleicpb.Corrected) {
				c.Revision, c.Outcome, c.Lab = 1, nucleicpb.OutcomePositive, []byte("L1")
			}),
			registered(3, 7, noon+3*retention.Day), registered(2, 7, later, single), resulted(7, 1, nucleicpb.OutcomePositive, later+6*hour))
		maps.DeleteFunc(rows.rows, func(key, _ string) bool { return !dated && strings.HasPrefix(key, "t\x0852010017\x0a") })
		for i, rows := range []*mem{rows, rows.swept(termsOf(noon + retention.Day)), rows.swept(termsOf(noon + 9*retention.Day))} {
			if old, young := ask(rows, 1), ask(rows, 2); old.Status == middlestorepb.StatusPositive || young.Status != middlestorepb.StatusPositive {
				t.Errorf("dated %v, sweep %d: %v and %v", dated, i, old.Status, young.Status)
			}
		}
	}
}

func TestAForgottenVoidSparesLaterSwabs(t *testing.T) {
	const day = retention.Day
	for name, c := range map[string]struct {
		swab, door, erased int64
		counts             bool
	}{
		"expired":              {noon + 33*day, noon, 0, true},
		"erased":               {noon + 3*day, noon, noon + day, true},
		"young":                {noon + 3*day, noon, 0, false},
		"after the erasure":    {noon + 3*day, noon + 4*day, noon + day, false},
		"from a clock too far": {noon + 33*day, noon + 33*day, 0, false},
	} {
		rows := folded(t, registered(1, 7, noon, single), corrected(7, func(m *nucleicpb.Corrected) { m.Person, m.DoorAt = person(1), c.door }),
			registered(1, 7, c.swab, single), resulted(7, 1, nucleicpb.OutcomePositive, c.swab+6*hour))
		r := fold.Reader{ErasedUntil: func([16]byte) int64 { return c.erased }}
		for i, rows := range []*mem{rows, rows.swept(termsOf(noon + day))} {
			r.Read(rows.iterator(), []middlestorepb.PersonID{middlestorepb.PersonID(person(1))}, fold.Window{All: true}, func(_ int, p *middlestorepb.Person) {
				if (p.Status == middlestorepb.StatusPositive) != c.counts || len(p.Tubes) > 1 {
					t.Errorf("%s, sweep %d: %v of %d tubes", name, i, p.Status, len(p.Tubes))
				}
			})
		}
	}
}

func readWith(r *fold.Reader, rows *mem) (status middlestorepb.Status, tubes int) {
	r.Read(rows.iterator(), []middlestorepb.PersonID{middlestorepb.PersonID(person(1))}, fold.Window{All: true}, func(_ int, p *middlestorepb.Person) {
		status, tubes = p.Status, len(p.Tubes)
	})
	return status, tubes
}

func TestAVoidOfRelease02SparesSwabsSinceTheFirstVote(t *testing.T) {
	const later = noon + 33*retention.Day
	rows := folded(t, registered(1, 7, noon, single), corrected(7, func(m *nucleicpb.Corrected) { m.Person = person(1) }),
		registered(1, 7, later, single), resulted(7, 1, nucleicpb.OutcomePositive, later+6*hour))
	maps.DeleteFunc(rows.rows, func(key, _ string) bool { return strings.HasPrefix(key, "t\x0852010017\x0a") })
	for since, want := range map[int64]int{0: 0, later - hour: 1, later + hour: 0} {
		for _, rows := range []*mem{rows, rows.swept(termsOf(noon + retention.Day))} {
			status, tubes := readWith(&fold.Reader{ForgetsSince: func() int64 { return since }}, rows)
			if tubes != want || (status == middlestorepb.StatusPositive) != (want == 1) {
				t.Errorf("votes since %d: %v of %d tubes", since, status, tubes)
			}
		}
	}
}

func TestALatePositiveOutlivesOneErasure(t *testing.T) {
	const erased = noon + 9*hour
	rows := folded(t, registered(1, 8, noon+hour), registered(1, 9, noon), resulted(7, 1, nucleicpb.OutcomePositive, noon+6*hour),
		registered(1, 7, noon, single, func(m *nucleicpb.Registered) { m.Outlives = erased }))
	for until, want := range map[int64]int{erased: 1, erased + 1: 0} {
		swept := rows.swept(termsOf(0, retention.Erasure{Person: [16]byte(person(1)), Until: until}))
		for _, rows := range []*mem{rows, swept} {
			status, tubes := readWith(&fold.Reader{ErasedUntil: func([16]byte) int64 { return until }}, rows)
			if tubes != want || (status == middlestorepb.StatusPositive) != (want == 1) {
				t.Errorf("erased until %d: %v of %d tubes", until, status, tubes)
			}
		}
		if n := strings.Count(strings.Join(swept.keys(), " "), "p"+string(person(1))+"\x00"); n != want {
			t.Errorf("erased until %d: %q are left", until, swept.keys())
		}
	}
}
