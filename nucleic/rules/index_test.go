package rules

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/nucleic/nucleicpb"
)

func TestALabelIsListedByUseOnceNoReplicaOfRelease02IsLeft(t *testing.T) {
	d := newDoor(t)
	d.m.UseRules(versionUses)
	d.accept(reg("TUBE1", 1, onDay(2)))
	d.accept(res("TUBE1", 1, negative, foundOn(2)))
	d.accept(reg("TUBE1", 2, onDay(1)))
	if row, held := d.mem.Get([]byte("iTUBE1")); held || d.listAtSite(RegistrationsWithoutResult) != nil {
		t.Fatalf("rows that release 0.2 does not write: %x", row)
	}
	d.m.UseRules(versionAmendments)
	d.accept(reg("TUBE1", 3))
	if row, _ := d.mem.Get([]byte("iTUBE1")); string(row) != "\x20w\x80\x00\x01\x7e\x6b\xfc\x3d\x80w\x80\x00\x01\x7e\x71\x22\x99\x80" || len(d.listAtSite(RegistrationsWithoutResult)) != 2 {
		t.Errorf("the row is %x, the list %v", row, d.listAtSite(RegistrationsWithoutResult))
	}
}

func TestAHigherRevisionHidesNoConflictOfAnotherUse(t *testing.T) {
	d := newDoor(t)
	for _, command := range [][]byte{reg("TUBE1", 1, onDay(1)), reg("TUBE1", 1), res("TUBE1", 2, negative, foundOn(1)), res("TUBE1", 1, negative), res("TUBE1", 1, positive)} {
		d.send(command)
	}
	if got := List(d.mem, ConflictsToSettle, nil, 0, 9); len(got) != 1 || got[0].Conflicts != ConflictOutcome {
		t.Errorf("the conflicts are %+v", got)
	}
}

func packedOn(day int) []byte {
	return (&nucleicpb.Boxed{Box: []byte("B"), Tube: []byte("TUBE1"), PackedAt: ms(-time.Duration(4+24*day) * time.Hour)}).AppendFact(nil)
}

func arrivedOn(day int) []byte {
	return (&nucleicpb.LabReceived{Lab: []byte("lab-1"), Box: []byte("B"), ReceivedAt: ms(-time.Duration(3+24*day) * time.Hour)}).AppendFact(nil)
}

func TestALabelIsPackedAgainOnceNoReplicaOfRelease02IsLeft(t *testing.T) {
	d := newDoor(t)
	d.m.UseRules(versionUses)
	d.accept(reg("TUBE1", 1, onDay(1)))
	d.accept(packedOn(1))
	d.accept(arrivedOn(1))
	d.want(machine.Duplicate, "", packedOn(0))
	d.m.UseRules(versionAmendments)
	if f := d.m.Decide(d.mem, noon.UnixNano(), packedOn(0)).Fact; string(f) != "*\x13\n\x01B\x12\x05TUBE1\x18\x80\x90\xe6\x8a\xe7/p\x01" {
		t.Errorf("the fact is %+q", f)
	}
	d.accept(packedOn(0)) // before its swab
	d.accept(reg("TUBE1", 2))
	if got := d.listAtSite(PackedNotReceived); len(got) != 1 {
		t.Errorf("the list is %v", got)
	}
}

// Method: two carriers take rows of one label behind a cut, and finish their upgrade on the way.
func TestTheIndexOfALabelMindsNoOrder(t *testing.T) {
	for seed := range uint64(300) {
		r, doors := rand.New(rand.NewPCG(seed, 0)), []*door{newDoor(t), newDoor(t)}
		var facts [][]byte
		for i := range 4 + r.IntN(20) {
			d, day, who := doors[r.IntN(2)], r.IntN(3), r.IntN(4)
			commands := append(dayOfUse(day, who), voidPerson("TUBE1", who), rebindPerson("TUBE1", who, r.IntN(4)), res("TUBE1", 2, positive, foundOn(day)), packedOn(day), arrivedOn(day),
				reg("TUBE1", who, sampled(-time.Duration(r.IntN(60))*time.Hour), func(m *nucleicpb.Registered) { m.Revision = 2 }))
			command := commands[r.IntN(len(commands))]
			d.m.UseRules(min(versionUses+uint32(i/3), versionAmendments))
			if f := d.m.Decide(d.mem, noon.UnixNano(), command).Fact; f != nil {
				facts = append(facts, slices.Clone(f))
				d.send(command)
			}
		}
		mixed := slices.Concat(facts, facts[:len(facts)/3])
		r.Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
		machinetest.SameState(t, newMachine, facts, mixed, map[int]bool{r.IntN(9): true, r.IntN(20): true})
	}
}
