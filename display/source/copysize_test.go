package source

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	pb "qianma/middle-store/middlestorepb"
)

// People with a test and three doses, who looked at any time of a day on which tests arrived.
func TestAGenerationOfTheCopyHoldsAProvince(t *testing.T) {
	const people, province, day, noon = 20_000, 38_000_000, 86_400_000, 1646107200000
	opened, err := OpenCopy(CopyConfig{Dir: "copy", FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	c := opened.store.(*pebbleCopy)
	rng := rand.New(rand.NewPCG(1, 2))
	for range people {
		var id pb.PersonID
		for i := range id {
			id[i] = byte(rng.Uint32())
		}
		at, sampled := noon+rng.Int64N(day), noon-rng.Int64N(day)
		batch := &pb.LookupResponse{AnsweredAt: at}
		for i := range 4 {
			batch.Marks = append(batch.Marks, pb.Mark{Origin: uint64(i+1) * 0x9e3779b97f4a7c15, Seq: 1e8 + rng.Uint64N(1e7)})
			batch.Freshness = append(batch.Freshness, pb.Freshness{Carrier: []string{"unicom", "mobile"}[i%2], Subsystem: []string{"nucleic", "vaccine"}[i/2], AsOf: at - rng.Int64N(900)})
		}
		p := &pb.Person{HasDoses: true, Doses: pb.Doses{Count: 3, LastDay: 19000}, Tubes: []pb.Tube{{
			Tube: fmt.Sprintf("5201%010d", rng.IntN(1e7)), Pool: 10, SampledAt: sampled, ReportedAt: sampled + rng.Int64N(day/4), Outcome: pb.OutcomeNegative, Revision: 1,
		}}}
		for n := range uint32(3) {
			p.Doses.Doses = append(p.Doses.Doses, pb.Dose{Dose: n + 1, Day: 18700 + rng.Int32N(300), Product: "CoronaVac", Batch: fmt.Sprint(202100000 + rng.IntN(900)), Site: fmt.Sprint("5201", rng.IntN(3000))})
		}
		if err := c.db.Set(recordOf(1, id), encode(p, batch), pebble.NoSync); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.pace.Flush(c.db); err != nil {
		t.Fatal(err)
	}
	size, err := c.db.EstimateDiskUsage(generationKey(1), generationKey(2))
	if t.Logf("%d bytes a person", size/people); err != nil || size/people*province > DefaultCopyBytes/2*7/8 {
		t.Errorf("a province takes %d MiB: %v", size/people*province>>20, err)
	}
}

// Pebble charges memtables to the block cache, and they must leave room for blocks.
func TestTheCopyCachesBlocks(t *testing.T) {
	opened, err := OpenCopy(CopyConfig{Dir: "copy", FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	c := opened.store.(*pebbleCopy)
	value := make([]byte, 4<<10)
	for i := range 3 * memTable / len(value) { // until memtables have their full size
		if err := c.db.Set(recordOf(1, pb.PersonID{byte(i), byte(i >> 8)}), value, pebble.NoSync); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.pace.Flush(c.db); err != nil {
		t.Fatal(err)
	}
	const reads = 100
	before := c.db.Metrics().BlockCache.Hits
	for range reads + 1 {
		_, closer, err := c.db.Get(recordOf(1, pb.PersonID{1}))
		if err != nil {
			t.Fatal(err)
		}
		closer.Close()
	}
	if hits := c.db.Metrics().BlockCache.Hits - before; hits < reads {
		t.Errorf("%d repeated reads hit the cache %d times", reads, hits)
	}
}
