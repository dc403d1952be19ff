package rules

import (
	"testing"

	"pgregory.net/rapid"

	"qianma/cluster/machine/machinetest"
)

func TestCanonicalRowsDoNotTellWhenPackingBegan(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		facts := rapid.SliceOfN(rapid.Custom(drawFact), 1, 40).Draw(t, "facts")
		from, m := rapid.IntRange(0, len(facts)).Draw(t, "from"), New(1<<20)
		mixed, got := machinetest.FoldAll(m, facts[:from], nil), machinetest.FoldAll(newMachine(), nil, nil)
		m.UsePacked(true)
		for _, f := range facts[from:] {
			_ = m.Fold(mixed, f)
		}
		mixed.Scan(nil, nil, func(key, value []byte) bool { m.CanonicalRows(key, value, got.Set); return true })
		want := machinetest.FoldAll(newMachine(), facts, nil)
		for _, key := range want.Keys() {
			if key[0] == tableShadowed {
				want.Delete([]byte(key))
			}
		}
		if key := want.Diff(got); key != "" {
			t.Fatalf("they differ at %q", key)
		}
	})
}
