package rules

import (
	"bytes"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/nucleic/nucleicpb"
)

func newPacked() machine.Machine {
	m := New(1 << 20)
	m.UsePacked(true)
	return m
}

// Goal: a row of format 3 is written and read the same for ever.
func TestASampleRoster(t *testing.T) {
	a, b, c := strings.Repeat("a", 16), strings.Repeat("b", 16), strings.Repeat("c", 16)
	whole := a + "\x0a0123456789" + b + "\x0a0x2y45678z" + c + "\x01\x02"
	stored := a + "\x0a0123456789" + b + "\x00\x0axy\x02z" + c + "\x01\x02"
	if got := packRoster(nil, []byte(whole)); string(got) != stored {
		t.Errorf("written as %q", got)
	}
	if got := unpackRoster([]byte(stored)); string(got) != whole {
		t.Errorf("read as %q", got)
	}
}

func TestARosterComesBackInOrder(t *testing.T) {
	size := rapid.SampledFrom([]int{1, 8, 13, 130})
	rapid.Check(t, func(t *rapid.T) {
		var r, want roster
		members := map[string][]byte{}
		for _, n := range rapid.SliceOfNDistinct(rapid.Byte(), 1, 80, rapid.ID).Draw(t, "people") {
			who := [personSize]byte{0: n / 4, 15: n}
			member := make([]byte, size.Draw(t, "size"))
			member[int(n)%len(member)], member[len(member)-1] = n, n%3
			r, members[string(who[:])] = r.add(who[:], member), member
		}
		for _, who := range slices.Sorted(maps.Keys(members)) {
			want = want.add([]byte(who), members[who])
		}
		if got := unpackRoster(packRoster(nil, r)); !bytes.Equal(got, want) {
			t.Fatalf("%x, want %x", got, want)
		}
	})
}

func TestRostersDoNotMindOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		facts := rapid.SliceOfN(rapid.Custom(drawFact), 1, 40).Draw(t, "facts")
		mixed := rapid.Permutation(slices.Concat(facts, facts[:len(facts)/2])).Draw(t, "order")
		machinetest.SameState(t, newPacked, facts, mixed, map[int]bool{len(facts) / 2: true, len(facts): true})
	})
}

// Goal: a state that takes up rosters at any moment says what one says that never does,
// and keeps no tube in both layouts.
func TestRostersTakeThePlaceOfMembersRows(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		facts := rapid.SliceOfN(rapid.Custom(drawFact), 1, 40).Draw(t, "facts")
		from := rapid.IntRange(0, len(facts)).Draw(t, "from")
		m := New(rapid.SampledFrom([]int{1, 1 << 20}).Draw(t, "cache"))
		old, mixed := machinetest.FoldAll(newMachine(), facts, nil), machinetest.FoldAll(m, facts[:from], nil)
		m.UsePacked(true)
		for _, f := range facts[from:] {
			_ = m.Fold(mixed, f)
		}
		for _, name := range someTubes {
			code := []byte(name)
			got, _ := ReadTube(mixed, code)
			if want, _ := ReadTube(old, code); !reflect.DeepEqual(got, want) {
				t.Fatalf("%+v, want %+v", got, want)
			}
			if _, packed := readRoster(old, code); packed {
				t.Fatal("a roster was written that release 0.1 cannot read")
			}
			if all, packed := readRoster(mixed, code); packed {
				mixed.Delete(idKey(nil, tableRoster, code))
				for who := range all.all() {
					old.Delete(pairKey(nil, tableMember, code, who))
				}
			}
		}
		if key := old.Diff(mixed); key != "" {
			t.Fatalf("beside the rosters the states differ at %q", key)
		}
	})
}

func TestAPoolOfTwentyHasThreeRows(t *testing.T) {
	if keys := machinetest.FoldAll(newPacked(), benchRegistrations(nucleicpb.PoolTwenty, 1), nil).Keys(); len(keys) != 3 {
		t.Errorf("want its head, its roster and its place on a worklist: %q", keys)
	}
}
