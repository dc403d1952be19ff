package api

import (
	"math/rand/v2"
	"slices"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
)

type scanCounter struct {
	machine.Reader
	scans int
}

func (c *scanCounter) Scan(start, end []byte, fn func(key, value []byte) bool) {
	c.scans++
	c.Reader.Scan(start, end, fn)
}

func TestASparseReaderFindsTheSameRowsWithFewSeeks(t *testing.T) {
	rows := machinetest.NewMem()
	for _, key := range [][]byte{{'a', 10}, {'a', 10, 1}, {'a', 70, 0}, {'b', 0}} {
		rows.Set(key, []byte{1})
	}
	counted := &scanCounter{Reader: rows}
	sparse := newSparseReader(counted)
	compare := func(table, prefix byte) {
		keysIn := func(r machine.Reader) (keys []string) {
			r.Scan([]byte{table, prefix}, []byte{table, prefix + 1}, func(key, _ []byte) bool {
				keys = append(keys, string(key))
				return true
			})
			return keys
		}
		if got, want := keysIn(sparse), keysIn(rows); !slices.Equal(got, want) {
			t.Fatalf("table %c, prefix %d: got %q, want %q", table, prefix, got, want)
		}
	}
	for prefix := range byte(100) {
		compare('a', prefix)
	}
	if counted.scans != 5 {
		t.Errorf("%d seeks for two prefixes with rows and three gaps", counted.scans)
	}
	random := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		compare('a'+byte(random.IntN(3)), byte(random.IntN(100)))
	}
}
