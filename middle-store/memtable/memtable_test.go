package memtable

import (
	"maps"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// drawKey makes keys that repeat, end in zeros, and differ before or behind the 16th byte.
func drawKey(rng *rand.Rand) string {
	key := strings.Repeat("k", 1+7*rng.IntN(4))
	for range rng.IntN(5) {
		key += string([]byte{"\x00a\xff"[rng.IntN(3)]})
	}
	return key
}

func valueOf(key string) string { return strings.Repeat(key, len(key)%8) }

// Goal: a view reads like the sorted set of what had been committed, whatever the table
// does later. Method: random steps on a table and on a map; all views are read at the end.
func TestViewsAgainstAMap(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 1))
		var table Table
		var views []View
		var wants [][]string
		held := map[string]bool{}
		for range 40 {
			if rng.IntN(15) == 0 {
				table.Reset()
				clear(held)
			}
			keys := make([]string, rng.IntN(30))
			for i := range keys {
				keys[i] = drawKey(rng)
				table.Set([]byte(keys[i]), []byte(valueOf(keys[i])))
			}
			keys = keys[:rng.IntN(table.Pending()+1)]
			table.Truncate(len(keys))
			var added []string
			for key := range table.Commit() {
				added, held[string(key)] = append(added, string(key)), true
			}
			if slices.Sort(keys); !slices.Equal(added, keys) {
				t.Fatalf("seed %d: committed %q, want %q", seed, added, keys)
			}
			views, wants = append(views, table.View()), append(wants, slices.Sorted(maps.Keys(held)))
		}
		for i, v := range views {
			var got []string
			take := func(key, value []byte) bool {
				got = append(got, string(key))
				return string(value) == valueOf(string(key))
			}
			if v.All()(take); !slices.Equal(got, wants[i]) {
				t.Fatalf("seed %d: view %d has %q, want %q", seed, i, got, wants[i])
			}
			other, from := rng.IntN(len(views)), drawKey(rng)
			prefix := rng.IntN(len(from) + 1)
			want := slices.DeleteFunc(slices.Concat(wants[i], wants[other]), func(key string) bool { return key < from || !strings.HasPrefix(key, from[:prefix]) })
			slices.Sort(want)
			got = nil
			it := NewIterator([]View{v, views[other]})
			for ok := it.Seek([]byte(from), prefix); ok && take(it.Key(), it.Value()); ok = it.Next() {
			}
			if want = slices.Compact(want); !slices.Equal(got, want) {
				t.Fatalf("seed %d: from %q come %q, want %q", seed, from, got, want)
			}
		}
	}
}

// Goal: a lookup searches few runs, also when each commit is smaller than the last.
func TestRunsStayFew(t *testing.T) {
	var table Table
	for size := 200; size > 0; size-- {
		for i := range size {
			table.Set([]byte{byte(i), byte(size)}, nil)
		}
		if table.Commit(); len(table.runs) > bits.Len(uint(table.rows)) {
			t.Fatalf("%d runs of %d rows", len(table.runs), table.rows)
		}
	}
}
