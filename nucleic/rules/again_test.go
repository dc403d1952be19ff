package rules

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/nucleic/nucleicpb"
)

// onDay moves a registration some days back: 0 is today.
func onDay(day int) func(*nucleicpb.Registered) {
	return func(m *nucleicpb.Registered) { m.SampledAt -= int64(day) * 24 * time.Hour.Milliseconds() }
}

func foundOn(day int) func(*nucleicpb.Resulted) {
	back := int64(day) * 24 * time.Hour.Milliseconds()
	return func(m *nucleicpb.Resulted) { m.TestedAt, m.ReportedAt = m.TestedAt-back, m.ReportedAt-back }
}

// TestATubeIsUsedAgain: seal, pool, number of swabs and results are those of each day.
func TestATubeIsUsedAgain(t *testing.T) {
	d := newDoor(t)
	seal := func(day int, count uint32) []byte {
		return (&nucleicpb.TubeSealed{Tube: []byte("TUBE1"), SealedAt: ms(-4*time.Hour - time.Duration(day)*24*time.Hour), Count: count}).AppendFact(nil)
	}
	d.accept(reg("TUBE1", 1, onDay(2), pool(nucleicpb.PoolSingle)))
	d.accept(seal(2, 1))
	d.accept(res("TUBE1", 1, nucleicpb.OutcomeNegative, foundOn(2)))
	d.want(machine.Duplicate, "", res("TUBE1", 1, nucleicpb.OutcomeNegative, foundOn(2)))

	d.accept(reg("TUBE1", 2, onDay(1))) // another person, and a pool of ten
	d.accept(reg("TUBE1", 1, onDay(1))) // the same person once more
	d.want(machine.Duplicate, "", reg("TUBE1", 1, onDay(1)))
	d.reject(PoolMismatch, reg("TUBE1", 3, onDay(1), pool(nucleicpb.PoolFive)))
	d.reject(CountMismatch, seal(1, 3))
	d.accept(seal(1, 2))
	d.want(machine.Duplicate, "", seal(1, 2))
	d.reject(TubeSealed, reg("TUBE1", 4, onDay(1)))
	d.accept(res("TUBE1", 1, nucleicpb.OutcomeNegative, foundOn(1))) // the lab says the same as the day before
	d.want(machine.Duplicate, "", res("TUBE1", 1, nucleicpb.OutcomeNegative, foundOn(1)))
	d.want(machine.Conflicts, ResultConflict, res("TUBE1", 1, nucleicpb.OutcomePositive, foundOn(1)))

	d.want(machine.Conflicts, TubeUsedAgain, res("TUBE1", 1, nucleicpb.OutcomePositive)) // nobody has been swabbed into it today
	d.accept(reg("TUBE1", 5))
	tube := d.tube("TUBE1")
	var outcomes []nucleicpb.Outcome
	for _, u := range tube.Uses {
		outcomes = append(outcomes, u.Verdict.Outcome)
	}
	if want := []nucleicpb.Outcome{nucleicpb.OutcomeNegative, nucleicpb.OutcomeConflict, nucleicpb.OutcomePositive}; !slices.Equal(outcomes, want) || len(tube.Members) != 4 || len(tube.Results) != 4 {
		t.Fatalf("%v, %d members, %d results", outcomes, len(tube.Members), len(tube.Results))
	}
	if got := d.listAtSite(ConflictsToSettle); !slices.Equal(got, []string{"TUBE1"}) {
		t.Fatalf("people are to look at it: %v", got)
	}
}

// TestAResultIsVoidByItsDay: two days found the same, and one of them is void.
func TestAResultIsVoidByItsDay(t *testing.T) {
	d := newDoor(t)
	for day := 1; day >= 0; day-- {
		d.accept(reg("TUBE1", 1+day, onDay(day)))
		d.accept(res("TUBE1", 1, nucleicpb.OutcomePositive, foundOn(day)))
	}
	void := func(at int64) []byte {
		return correction("TUBE1", func(m *nucleicpb.Corrected) { m.Revision, m.TestedAt = 1, at })
	}
	d.reject(ResultAmbiguous, void(0))
	d.accept(void(ms(-2 * time.Hour)))
	if uses := d.tube("TUBE1").Uses; uses[0].Verdict.Outcome != nucleicpb.OutcomePositive || uses[1].Verdict.Outcome != nucleicpb.OutcomePending {
		t.Fatalf("%+v", uses)
	}
}

// TestUsesDoNotMindOrder: what a door made of the facts of some days is merged into the
// same state in any order, repeated or not, and every person has the result of their day.
func TestUsesDoNotMindOrder(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		d := newDoor(t)
		var facts [][]byte
		want := map[int]nucleicpb.Outcome{}
		days := rapid.IntRange(1, 4).Draw(rt, "days")
		for day := days - 1; day >= 0; day-- {
			who := rapid.IntRange(1, 3).Draw(rt, "who")
			want[day] = nucleicpb.Outcome(rapid.IntRange(1, 2).Draw(rt, "outcome"))
			for _, command := range [][]byte{reg("TUBE1", who, onDay(day)), res("TUBE1", 1, want[day], foundOn(day))} {
				dec := d.m.Decide(d.mem, noon.UnixNano(), command)
				if dec.Status != machine.Accepted {
					rt.Fatalf("day %d: %v %s", day, dec.Status, dec.Code)
				}
				facts = append(facts, slices.Clone(dec.Fact))
				if err := d.m.Fold(d.mem, facts[len(facts)-1]); err != nil {
					rt.Fatal(err)
				}
			}
		}
		mixed := append(slices.Clone(facts), facts[:len(facts)/2]...)
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(rt, "seed"), 1))
		rng.Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
		machinetest.SameState(rt, newMachine, facts, mixed, nil)
		tube, _ := ReadTube(machinetest.FoldAll(New(1<<20), mixed, nil), []byte("TUBE1"))
		for i, u := range tube.Uses {
			if u.Verdict.Outcome != want[days-1-i] {
				rt.Fatalf("use %d of %d: %v, want %v", i, days, u.Verdict.Outcome, want[days-1-i])
			}
		}
	})
}

// swabsIn lists the people whose swabs count in each use of TUBE1, the oldest use first.
func (d *door) swabsIn() (uses [][]int) {
	t := d.tube("TUBE1")
	uses = make([][]int, len(t.Uses))
	for who := range 10 {
		for _, m := range t.Members {
			if use := nucleicpb.UseAt(t.Uses, m.SampledAt); m.Live && slices.Equal(m.Person, person(who)) {
				uses[use] = append(uses[use], who)
			}
		}
	}
	return uses
}

// Goal: a rebinding under a label that came again moves the latest swab, or the one whose time it
// states, in any order of the facts; and a swab that it voids besides is named.
func TestARebindingUnderAReusedLabel(t *testing.T) {
	keepYesterdays := correction("TUBE1", func(m *nucleicpb.Corrected) {
		var swab nucleicpb.Fact
		_, _ = swab.Decode(reg("TUBE1", 1, onDay(1)))
		m.Revision = 1
		m.Person, m.Rebind = person(1), (&nucleicpb.Registered{Person: person(1), SampledAt: swab.Registered.SampledAt}).Append([]byte{})
	})
	for name, c := range map[string]struct {
		correction []byte
		code       string
		want       [][]int
	}{
		"to somebody of the day before": {rebindPerson("TUBE1", 3, 2), "", [][]int{{1, 2}, {1, 2}}},
		"to somebody of both days":      {rebindPerson("TUBE1", 3, 1), "", [][]int{{1, 2}, {1}}},
		"from somebody of both days":    {rebindPerson("TUBE1", 1, 4), OtherSwabsVoided, [][]int{{2}, {3, 4}}},
		"to nobody":                     {voidPerson("TUBE1", 1), OtherSwabsVoided, [][]int{{2}, {3}}},
		"to one of their own swabs":     {keepYesterdays, "", [][]int{{1, 2}, {3}}},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDoor(t)
			var facts [][]byte
			for i, command := range [][]byte{reg("TUBE1", 1, onDay(1)), reg("TUBE1", 2, onDay(1)), reg("TUBE1", 1), reg("TUBE1", 3), c.correction} {
				facts = append(facts, slices.Clone(d.m.Decide(d.mem, noon.UnixNano(), command).Fact))
				if i < 4 {
					d.accept(command)
				}
			}
			d.want(machine.Accepted, c.code, c.correction)
			d.want(machine.Duplicate, "", c.correction)
			if got := d.swabsIn(); !slices.EqualFunc(got, c.want, slices.Equal) {
				t.Errorf("the uses hold %v, want %v", got, c.want)
			}
			mixed := slices.Concat(facts, facts)
			slices.Reverse(mixed)
			machinetest.SameState(t, newMachine, facts, mixed, nil)
		})
	}
}

func TestAVoidWithoutATimeSparesLaterUses(t *testing.T) {
	d := newDoor(t)
	d.accept(reg("TUBE1", 1, onDay(1)))
	d.accept(res("TUBE1", 1, nucleicpb.OutcomePositive, foundOn(1)))
	d.accept(voidResult("TUBE1", 1, nucleicpb.OutcomePositive))
	d.reject(ResultVoid, res("TUBE1", 1, nucleicpb.OutcomePositive, foundOn(1)))
	d.accept(reg("TUBE1", 2))
	d.accept(res("TUBE1", 1, nucleicpb.OutcomePositive))
	d.reject(ResultAmbiguous, voidResult("TUBE1", 1, nucleicpb.OutcomePositive))
	if uses := d.tube("TUBE1").Uses; len(uses) != 2 || uses[0].Verdict.Outcome != nucleicpb.OutcomePending || uses[1].Verdict.Outcome != nucleicpb.OutcomePositive {
		t.Fatalf("%+v", uses)
	}
}

func sampled(d time.Duration) func(*nucleicpb.Registered) {
	return func(m *nucleicpb.Registered) { m.SampledAt = ms(d) }
}

func TestASwabLongAfterANegativeIsNoConflict(t *testing.T) {
	d := newDoor(t)
	d.want(machine.Accepted, TubeUnregistered, res("TUBE1", 1, nucleicpb.OutcomeNegative, foundOn(1)))
	d.accept(reg("TUBE1", 1))
	d.accept(reg("TUBE1", 2))
	d.want(machine.Accepted, TubeUnregistered, res("TUBE2", 1, nucleicpb.OutcomeNegative))
	d.want(machine.Conflicts, SampledAfterTest, reg("TUBE2", 1, sampled(0)))
	d.want(machine.Accepted, TubeUnregistered, res("TUBE3", 1, nucleicpb.OutcomePositive, foundOn(1))) // nobody has it, so a date may be wrong
	d.want(machine.Conflicts, SampledAfterTest, reg("TUBE3", 1))
}

func TestVersion1JudgesAsRelease02(t *testing.T) {
	d := newDoor(t)
	d.m.UseRules(versionUses)
	d.accept(reg("TUBE1", 1, pool(nucleicpb.PoolSingle), sampled(-17*time.Hour+time.Minute)))
	d.reject(TubeFull, reg("TUBE1", 2, pool(nucleicpb.PoolSingle))) // 12 hours later only if times are rounded
	d.want(machine.Duplicate, "", reg("TUBE1", 1, pool(nucleicpb.PoolSingle), sampled(-10*time.Hour)))
}

// Goal: under version 0 every replica may judge for itself, so a correction becomes the very fact that
// releases 0.1 and 0.2 make of it. The other carrier may be a version ahead.
func TestVersion0CorrectsAsTheEarlierReleases(t *testing.T) {
	d := newDoor(t)
	county := func(m *nucleicpb.Registered) { m.Division = []byte("520103") }
	d.mem = machinetest.FoldAll(newMachine(), [][]byte{
		reg("TUBE1", 1, onDay(1), county), reg("TUBE1", 1, county, func(m *nucleicpb.Registered) { m.Again = 1 }),
		res("TUBE1", 1, negative), res("TUBE1", 1, negative, func(m *nucleicpb.Resulted) { m.Again = 1 }),
	}, nil)
	d.m.UseRules(0)
	d.reject(ResultAmbiguous, correction("TUBE1", func(m *nucleicpb.Corrected) { m.Revision = 1 }))
	d.accept(rebindPerson("TUBE1", 1, 2))
	got, _ := d.tube("TUBE1").Corrections[0].Bound()
	if want := reg("TUBE1", 2, onDay(1), func(m *nucleicpb.Registered) { m.Revision = 1 }); !slices.Equal(got.AppendFact(nil), want) {
		t.Errorf("rebound as %+v", got)
	}
}
