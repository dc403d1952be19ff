package store_test

import (
	"math"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/fact"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
)

// Goal: after 500 origins a reader's marks fit into a request, and still tell a store that lags.
func TestSeenIsBounded(t *testing.T) {
	s := open(t, vfs.NewMem())
	var chains []*chain
	var blocks []fact.Block
	for i := range 500 {
		c := chainOf("unicom", fold.Vaccine)
		c.origin.Incarnation, c.stamp = uint64(i+1), c.stamp+int64(i)
		chains, blocks = append(chains, c), append(blocks, c.cut(dose(i)))
	}
	mustFold(t, s, blocks...)
	for _, c := range chains[:10] { // the quietest
		lagging := s.SeenMarks()
		mustFold(t, s, c.cut(dose(1)))
		seen := s.SeenMarks().Seen(lagging)
		again := slices.Clone(lagging.Seen(seen))
		if lagging.Covers(seen) || lagging.Covers(again) || !s.SeenMarks().Covers(again) {
			t.Fatalf("the reader does not tell the stores apart by %s", c.origin)
		}
		for i := range again {
			again[i].Seq = math.MaxUint64
		}
		if len(seen) != middlestorepb.MaxSeen || len(again.String()) >= 3900 {
			t.Fatalf("%d origins, up to %d characters", len(seen), len(again.String()))
		}
	}
}
