package readahead

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/internal/store/stored"
)

// countingView counts the searches of a store, and the rows that its scans visit.
type countingView struct {
	machine.Reader
	searches, scanned int
}

func (*countingView) AsOf() int64  { return 0 }
func (*countingView) Close() error { return nil }

func (v *countingView) Get(key []byte) ([]byte, bool) {
	v.searches++
	return v.Reader.Get(key)
}

func (v *countingView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.searches++
	v.Reader.Scan(start, end, func(key, value []byte) bool { v.scanned++; return fn(key, value) })
}

const keys = 4000

func keyOf(table byte, n int) []byte { return binary.BigEndian.AppendUint16([]byte{table}, uint16(n)) }

// halfFull has a random half of the keys in each table.
func halfFull(random *rand.Rand, tables ...byte) machine.Reader {
	store := machinetest.NewMem()
	for _, table := range tables {
		for n := range keys {
			if random.IntN(2) == 0 {
				store.Set(keyOf(table, n), bytes.Repeat([]byte{byte(n)}, random.IntN(1000)))
			}
		}
	}
	return store
}

// Method: the same reads go to a View and to its store. They mostly ascend, and sometimes jump from within a scan.
func TestAViewReadsWhatItsStoreHas(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	used := []byte{stored.SpaceCitizen, stored.SpaceHome, stored.SpaceRow, stored.SpaceTask}
	store := halfFull(random, used[:3]...)
	ahead := New(&countingView{Reader: store})
	for i := range 3 * keys {
		table, n := used[random.IntN(len(used))], i%keys
		start, end, limit, nested := keyOf(table, n), keyOf(table, n+random.IntN(20)), 1+random.IntN(8), keyOf(table, n+1)
		if random.IntN(200) == 0 {
			nested = keyOf(table, random.IntN(keys))
		}
		if random.IntN(100) == 0 {
			end = nil
		}
		read := func(r machine.Reader) (all [][]byte) {
			get := func(key []byte) {
				if value, ok := r.Get(key); ok {
					all = append(all, value)
				}
			}
			get(start)
			r.Scan(start, end, func(key, value []byte) bool {
				get(nested)
				all = append(all, slices.Concat(key, value))
				return len(all) < limit
			})
			return all
		}
		if !slices.EqualFunc(read(ahead), read(store), bytes.Equal) {
			t.Fatalf("read %d, from %x to %x, differs", i, start, end)
		}
	}
}

func TestAViewReadsAheadOnlyWhereThatPays(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	store, order := halfFull(random, stored.SpacePerson), random.Perm(keys)
	lookUp := func() *countingView {
		counted := &countingView{Reader: store}
		ahead := New(counted)
		for _, n := range order {
			ahead.Get(keyOf(stored.SpacePerson, n))
		}
		return counted
	}
	if got := lookUp().scanned; got > keys/2 {
		t.Errorf("%d random lookups scanned %d rows", keys, got)
	}
	slices.Sort(order)
	if got := lookUp().searches; got > keys/50 {
		t.Errorf("%d ascending lookups searched the store %d times", keys, got)
	}
}
