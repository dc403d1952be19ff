package replica

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/format"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// sampled is a process that is alone and has the directory of testdata/format-1,
// which a build from before stores had numbers wrote: two shards, of which one has
// a snapshot, with writes 0 to 3 before that and 10 to 13 behind it.
func sampled(t *testing.T, shards int) *world {
	t.Helper()
	w := newWorld(t, "a")
	w.shards = shards
	w.tune = func(c *Config) { c.Peers = w.names }
	if ok, err := vfs.Clone(vfs.Default, w.disks["a"], "testdata/format-1", "data/a"); err != nil || !ok {
		t.Fatal(ok, err)
	}
	return w
}

// Goal: what an older build wrote is there whole, keys with their receipts too, and
// from then on the store has its numbers.
func TestFormat1OpensWhole(t *testing.T) {
	w := sampled(t, 2)
	n := w.start("a")
	for shard := range 2 {
		until(t, "a leader of each shard", func() bool { _, self := n.Leader(shard); return self })
		v, err := n.View(ctxFor(t), shard, true)
		if err != nil {
			t.Fatal(err)
		}
		for seq, i := range []uint64{0, 1, 2, 3, 10, 11, 12, 13} {
			text := fmt.Sprintf("shard %d, write %d", shard, i)
			if _, ok := v.Get(append(binary.BigEndian.AppendUint64([]byte("v"), i), text...)); !ok {
				t.Errorf("%s is gone", text)
			}
			r, err := n.Propose(ctxFor(t), shard, machine.Proposal{
				Key: [16]byte{byte(shard), byte(i), 1}, Body: [16]byte{1}, Commands: [][]byte{toyCommand(i, text)},
			})
			if err != nil || !r.Replayed || r.First != uint64(seq)+1 {
				t.Errorf("the key of %s: %+v, %v; want the receipt of then", text, r, err)
			}
		}
		if err := v.Close(); err != nil {
			t.Error(err)
		}
	}
	if has, ok, err := format.Read(w.disks["a"], "data/a"); !ok || has != (format.Numbers{Format: Format, Shards: 2}) {
		t.Errorf("the store is marked with %v, %v, %v", has, ok, err)
	}
}

// Goal: a store is not opened with another number of shards than it holds, whether
// it has numbers or not: a row is looked for in the shard that the number gives.
func TestAnotherNumberOfShardsIsRefused(t *testing.T) {
	w := sampled(t, 2)
	refused := func(what string) {
		t.Helper()
		for _, shards := range []int{1, 3} {
			w.shards = shards
			_, err := w.tryStart("a")
			if !problem.Is(err, format.Resized) || !strings.Contains(err.Error(), "divided into 2 shards") {
				t.Errorf("%s, opened with %d: %v", what, shards, err)
			}
		}
	}
	refused("a store without numbers")
	w.shards = 2
	w.start("a").shut()
	refused("a store with numbers")
	w.shards = 2
	w.start("a")
}
