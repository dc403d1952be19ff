package rules

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/nucleic/nucleicpb"
)

// dayOfUse is all that is said of TUBE1 on a day on which five people from first on are
// swabbed into it. Every seventh day's pool is positive.
func dayOfUse(day, first int) (commands [][]byte) {
	at := func(d time.Duration) int64 { return ms(d - time.Duration(day)*24*time.Hour) }
	tube, box := []byte("TUBE1"), fmt.Appendf(nil, "BOX-%d", day)
	commands = append(commands, (&nucleicpb.TubeOpened{Tube: tube, Pool: nucleicpb.PoolFive, OpenedAt: at(-6 * time.Hour)}).AppendFact(nil))
	for who := range 5 {
		commands = append(commands, reg("TUBE1", first+who, onDay(day), pool(nucleicpb.PoolFive)))
	}
	return append(commands,
		(&nucleicpb.TubeSealed{Tube: tube, SealedAt: at(-4 * time.Hour), Count: 5}).AppendFact(nil),
		(&nucleicpb.Boxed{Box: box, Tube: tube, PackedAt: at(-4 * time.Hour)}).AppendFact(nil),
		(&nucleicpb.LabReceived{Lab: []byte("lab-1"), Box: box, ReceivedAt: at(-3 * time.Hour)}).AppendFact(nil),
		res("TUBE1", 1, outcomeOfDay(day), foundOn(day)))
}

func outcomeOfDay(day int) nucleicpb.Outcome {
	if day%7 == 0 {
		return positive
	}
	return negative
}

func TestALabelIsUsedEveryDay(t *testing.T) {
	for _, c := range []struct {
		name       string
		days, step int
		remark     string // on a rebinding
	}{{"by other people for a year", 365, 5, ""}, {"by one household", 40, 0, OtherSwabsVoided}} {
		t.Run(c.name, func(t *testing.T) {
			d := newDoor(t)
			for day := c.days - 1; day >= 0; day-- {
				for _, command := range dayOfUse(day, day*c.step) {
					d.accept(command)
				}
			}
			for _, day := range []int{0, 20, c.days - 1} {
				for _, command := range dayOfUse(day, day*c.step) {
					d.want(machine.Duplicate, "", command)
				}
				d.reject(TubeFull, reg("TUBE1", 9999, onDay(day), pool(nucleicpb.PoolFive), func(m *nucleicpb.Registered) { m.Channel = nucleicpb.ChannelOffline }))
			}
			tube := d.tube("TUBE1")
			if len(tube.Uses) != c.days || len(tube.Members) != 5*c.days {
				t.Fatalf("%d uses, %d members", len(tube.Uses), len(tube.Members))
			}
			for i, u := range tube.Uses {
				if day := c.days - 1 - i; u.Verdict.Outcome != outcomeOfDay(day) {
					t.Fatalf("%d days ago: %v", day, u.Verdict.Outcome)
				}
			}
			if held := d.m.tube(d.mem, []byte("TUBE1")); len(held.members) > MaxMembers || held.sum.facts > 5*c.days+MaxTubeFacts {
				t.Fatalf("the rows that are written whole hold %d people and %d facts", len(held.members), held.sum.facts)
			}

			d.want(machine.Accepted, c.remark, rebindPerson("TUBE1", 0, 9999))
			d.reject(RegistrationVoid, reg("TUBE1", 0, pool(nucleicpb.PoolFive)))
			for _, m := range d.tube("TUBE1").Members {
				if slices.Equal(m.Person, person(0)) && m.Live || slices.Equal(m.Person, person(9999)) && m.SampledAt != ms(-5*time.Hour) {
					t.Fatalf("after today's swab was given to its owner: %+v", m)
				}
			}
		})
	}
}

func TestOverflowDoesNotMindOrder(t *testing.T) {
	var facts [][]byte
	for _, d := range []*door{newDoor(t), newDoor(t)} { // both carriers take every row
		for day := 20; day >= 0; day-- {
			for _, command := range dayOfUse(day, 5*day) {
				var f nucleicpb.Fact
				_, _ = f.Decode(command)
				f.Registered.DoorAt = int64(len(facts))
				facts = append(facts, slices.Clone(d.m.Decide(d.mem, noon.UnixNano(), f.Append(nil)).Fact))
				d.accept(command)
			}
		}
	}
	mixed := slices.Clone(facts)
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
	machinetest.SameState(t, newMachine, facts, mixed, nil)
}

// Replicas of release 0.2 count all uses together, so the newer ones do until none is left.
func TestUsesCountTogetherUntilTheUpgrade(t *testing.T) {
	d := newDoor(t)
	d.m.UseRules(versionUses)
	swab := func(who int) []byte { return reg("TUBE1", who, onDay(9-who/10)) }
	for who := range MaxMembers {
		d.accept(swab(who))
	}
	d.reject(TubeCrowded, swab(MaxMembers))
	d.m.UseRules(versionAmendments)
	d.accept(swab(MaxMembers))
}
