package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/nucleic/nucleicpb"
)

func TestRecalledSwabsKeepTheirBytes(t *testing.T) {
	who := strings.Repeat("p", personSize)
	swab := "\x12\x10" + who + "\x18\x01\x28\x05"
	for _, stored := range []string{
		"\x1a\x33\x0a\x02T1" + swab + "\x6a\x17\x16" + swab,
		"\x42\x2f\x0a\x02T1\x12\x10" + who + "\x72\x17\x16" + swab,
	} {
		mem := machinetest.FoldAll(newMachine(), [][]byte{[]byte(stored)}, nil)
		if row, _ := mem.Get([]byte("f\x02T1\x7f\xff\xff\xff\xff\xff\xff\xfa" + who + "\x00\x00\x00\x01")); string(row) != "\x0a\x02T1"+swab {
			t.Errorf("%x leaves the row %x", stored, row)
		}
	}
}

// Goal: the time that a revision replaced joins two uses, as in a middle store, in any order of the
// facts. Nothing is recalled while release 0.2 may fold them.
func TestAMovedSwabKeepsItsFormerTime(t *testing.T) {
	moved := reg("TUBE1", 2, func(m *nucleicpb.Registered) { m.Revision = 2 })
	for version, want := range map[uint32][][]int{versionUses: {{1}, {2}}, versionAmendments: {{1, 2}}} {
		d := newDoor(t)
		d.m.UseRules(version)
		var facts [][]byte
		for _, command := range [][]byte{reg("TUBE1", 1, sampled(-20*time.Hour)), reg("TUBE1", 2, sampled(-10*time.Hour)), moved, reg("TUBE1", 3), voidPerson("TUBE1", 3)} {
			facts = append(facts, slices.Clone(d.m.Decide(d.mem, noon.UnixNano(), command).Fact))
			d.accept(command)
		}
		d.want(machine.Duplicate, "", moved)
		if got := d.swabsIn(); !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("version %d: the uses hold %v, want %v", version, got, want)
		}
		mixed := slices.Concat(facts, facts)
		slices.Reverse(mixed)
		machinetest.SameState(t, newMachine, facts, mixed, nil)
	}
}

func TestNoNumberOfLaterRecallsHidesASwab(t *testing.T) {
	d := newDoor(t)
	revision := func(n int) func(*nucleicpb.Registered) {
		return func(m *nucleicpb.Registered) { m.Revision = uint32(n) }
	}
	d.accept(reg("TUBE1", 1, onDay(2)))
	d.accept(reg("TUBE1", 1, onDay(1), revision(2))) // both times count
	for n := range 520 {
		d.accept(reg("TUBE1", 2, revision(n+1)))
	}
	if got, want := d.swabsIn(), [][]int{{1}, {1}, {2}}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the uses hold %v, want %v", got, want)
	}
}
