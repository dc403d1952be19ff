package countyindex

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"qianma/display/displaypb"
)

// From any start, the ranges have each later person of the county once, and no range is wider than a slot.
func TestRangesCoverACounty(t *testing.T) {
	compare := func(a, b displaypb.Person) int { return bytes.Compare(a[:], b[:]) }
	people := []displaypb.Person{{15: 1}, {15: 2}, slot(0).last(), slot(1<<16 - 1).last(), slot(1 << 16).last(), slot(1<<slotBits - 1).last()}
	r := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		var p displaypb.Person
		binary.BigEndian.PutUint64(p[:], r.Uint64())
		people = append(people, p)
	}
	var x Index
	for _, p := range people {
		x.Add(p, "520103001")
	}
	slices.SortFunc(people, compare)
	for i, after := range append([]displaypb.Person{{}}, people...) {
		var got []displaypb.Person
		for from, last, ok := x.Next("520103", after); ok; from, last, ok = x.Next("520103", last) {
			if slotOf(last)-slotOf(from) > 1 {
				t.Fatalf("the range from %x to %x is too wide", from, last)
			}
			for _, p := range people {
				if compare(from, p) < 0 && compare(p, last) <= 0 {
					got = append(got, p)
				}
			}
		}
		if !slices.Equal(got, people[i:]) {
			t.Fatalf("after %x: %d people, want %d", after, len(got), len(people[i:]))
		}
	}
	if _, _, ok := x.Next("520102", displaypb.Person{}); ok {
		t.Error("another county has a range")
	}
}
