package rules

import (
	"context"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
)

// outdatedViews calls meanwhile after it has taken a view of rows, as if facts were applied while the view is read.
type outdatedViews struct {
	machine.Proposer
	rows      *machinetest.Mem
	meanwhile func()
}

type copiedView struct{ machine.Reader }

func (copiedView) Close() error { return nil }
func (copiedView) AsOf() int64  { return 0 }

func (p outdatedViews) View(context.Context, int, bool) (machine.View, error) {
	copied := machinetest.NewMem()
	p.rows.Scan(nil, nil, func(key, value []byte) bool { copied.Set(key, value); return true })
	p.meanwhile()
	return copiedView{copied}, nil
}

func indexingDoor(t *testing.T) (*door, *LabIndex) {
	d, x := newDoor(t), new(LabIndex)
	d.m.KeepLabIndex(x)
	d.m.UseRules(d.m.RulesNewest())
	return d, x
}

// Method: facts are folded and forgotten before a start, while the index loads, and afterwards.
func TestALabIndexHasWhatAFilterFinds(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		d, x := indexingDoor(t)
		reuse := rapid.SampledFrom(slices.Concat(dayOfUse(0, 1), dayOfUse(1, 2), dayOfUse(2, 1), [][]byte{packedOn(1), arrivedOn(1)}))
		var held [][]byte
		change := func() {
			for _, f := range rapid.SliceOfN(rapid.OneOf(rapid.Custom(drawFact), reuse), 0, 25).Draw(r, "facts") {
				if decided := d.m.Decide(d.mem, noon.UnixNano(), f).Fact; decided != nil {
					f = slices.Clone(decided)
				}
				if d.m.Fold(d.mem, f) == nil {
					held = append(held, f)
				}
			}
			for len(held) > 0 && rapid.Bool().Draw(r, "forgets") {
				i := rapid.IntRange(0, len(held)-1).Draw(r, "which")
				d.m.Forget(d.mem, retention.TermsOf(d.mem), held[i], nil)
				held = slices.Delete(held, i, i+1)
			}
		}
		change()
		d.m.Reset()
		if err := x.Load(t.Context(), outdatedViews{rows: d.mem, meanwhile: change}, 0); err != nil {
			r.Fatal(err)
		}
		change()
		all := RegistrationsWithoutResult.Range(math.MinInt64, math.MaxInt64)
		for _, lab := range []string{"L1", "L2", "lab-1"} {
			want := slices.DeleteFunc(all.List(d.mem, nil, 999), func(e Entry) bool {
				head, _ := d.mem.Get(idKey(nil, tableHead, e.Tube))
				return !slices.ContainsFunc(factsOf(head), func(raw []byte) bool {
					f := decoded(raw)
					isReport := f.Kind == nucleicpb.KindResulted || f.Kind == nucleicpb.KindAmended
					return isReport && string(f.Result().Lab) == lab || string(f.LabReceived.Lab) == lab
				})
			})
			got, ok := all.ListOfLab(d.mem, []byte(lab), nil, 999, x.Find)
			if !ok || !slices.EqualFunc(got, want, func(a, b Entry) bool { return string(a.Place) == string(b.Place) }) {
				r.Fatalf("%s has %v (%t), want %v", lab, got, ok, want)
			}
		}
	})
}

func TestOnlyTheMachineThatAppliesTheLogResetsALabIndex(t *testing.T) {
	d, x := indexingDoor(t)
	d.accept(reg("TUBE1", 1))
	d.accept((&nucleicpb.LabReceived{Lab: []byte("L1"), Tube: []byte("TUBE1"), ReceivedAt: ms(0)}).AppendFact(nil))
	sweeper := New(0)
	sweeper.KeepLabIndex(x)
	for _, m := range []*Machine{d.m, sweeper} {
		err := x.Load(t.Context(), outdatedViews{rows: d.mem, meanwhile: m.Reset}, 0)
		if err != nil || x.IsLoaded() != (m == sweeper) {
			t.Errorf("reset by the sweeper: %t; loaded: %t, %v", m == sweeper, x.IsLoaded(), err)
		}
	}
}
