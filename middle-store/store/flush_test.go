package store_test

import (
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"qianma/cluster/fact"
	"qianma/middle-store/fold"
	"qianma/middle-store/store"
	"qianma/vaccine/vaccinepb"
)

func createsTable(op errorfs.Op) bool {
	return op.Kind == errorfs.OpCreate && strings.Contains(op.Path, "flush-")
}

// Goal: rows are read as one set while some are on disk, some are being flushed and some
// are newer. Method: the second flush is held before its first table.
func TestRowsAreReadDuringAFlush(t *testing.T) {
	var tables atomic.Int32
	held, free := make(chan struct{}), make(chan struct{})
	s := open(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if createsTable(op) && tables.Add(1) == 2 {
			close(held)
			<-free
		}
		return nil
	})))
	flush := func() {
		if err := s.Flush(); err != nil {
			t.Error(err)
		}
	}
	blocks := history(1, 90)
	mustFold(t, s, blocks[:30]...)
	flush()
	mustFold(t, s, blocks[30:60]...)
	var flushing sync.WaitGroup
	defer flushing.Wait()
	defer close(free)
	flushing.Go(flush)
	<-held
	mustFold(t, s, blocks[60:]...)
	sameAsReplay(t, s, blocks)
	plain := open(t, vfs.NewMem())
	mustFold(t, plain, blocks...)
	for who := range 200 {
		if got, want := status(t, s, who), status(t, plain, who); got != want {
			t.Errorf("person %d: %v, want %v", who, got, want)
		}
	}
}

// Goal: a flush of several tables leaves all of them or none. Method: the power is cut
// before each step that changes a directory or syncs.
func TestAFlushIsWholeOrNothing(t *testing.T) {
	disk, rng := &crashable{MemFS: vfs.NewCrashableMem()}, rand.New(rand.NewPCG(1, 1))
	var mu sync.Mutex
	var cuts []vfs.FS
	tables := 0
	s := open(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if createsTable(op) {
			tables++
		}
		switch op.Kind {
		case errorfs.OpLink, errorfs.OpRemove, errorfs.OpFileSync, errorfs.OpFileSyncData:
			if tables > 0 {
				cuts = append(cuts, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rng}))
			}
		}
		return nil
	})))
	c := chainOf("unicom", fold.Nucleic)
	for block := range 100 {
		var facts [][]byte
		for i := range 1000 {
			facts = append(facts, registered(block*1000+i, block*100+i/10, noon))
		}
		mustFold(t, s, c.cut(facts...))
	}
	whole, _ := digest(t, s)
	if err := s.Close(); err != nil || tables < 2 {
		t.Fatalf("%d tables, %v", tables, err)
	}
	kept := 0
	for i, cut := range cuts {
		after := open(t, cut)
		if got, rows := digest(t, after); got == whole && after.Marks()[c.origin] == c.mark {
			kept++
		} else if rows != 0 || len(after.Marks()) != 0 {
			t.Errorf("cut %d leaves %d rows with the marks %v", i, rows, after.Marks())
		}
	}
	if kept == 0 || kept == len(cuts) {
		t.Errorf("%d of %d cuts kept the rows", kept, len(cuts))
	}
}

// Goal: no later flush writes marks over the rows of one that failed.
func TestAFailedFlushEndsTheStore(t *testing.T) {
	var refused, told atomic.Bool
	disk := vfs.NewMem()
	s := open(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if createsTable(op) && !refused.Swap(true) {
			return errorfs.ErrInjected
		}
		return nil
	})), func(c *store.Config) { c.Fatal = func(error) { told.Store(true) } })
	blocks := history(2, 20)
	mustFold(t, s, blocks[:10]...)
	if err := s.Flush(); err == nil || !told.Load() {
		t.Fatalf("%v; the node was told: %v", err, told.Load())
	}
	if err := s.Fold(ctx, blocks[10:]); !errors.Is(err, store.ErrFailed) {
		t.Errorf("it folds on: %v", err)
	}
	_ = s.Close()
	sameAsReplay(t, open(t, disk), blocks)
}

// Goal: memory is bounded. Method: behind an overfull memtable the next block waits for the disk.
func TestAFullMemtableIsFlushed(t *testing.T) {
	disk := vfs.NewCrashableMem()
	s := open(t, disk, func(c *store.Config) { c.MemTableBytes = 64 })
	c := chainOf("unicom", fold.Nucleic)
	for _, b := range []fact.Block{c.cut(registered(1, 1, noon)), c.cut(registered(2, 2, noon))} {
		mustFold(t, s, b)
	}
	if open(t, disk.CrashClone(vfs.CrashCloneCfg{})).Facts() == 0 {
		t.Error("the first block is in memory alone")
	}
}

// A dose in a value block would cost each lookup another read and a decompression.
func TestDosesStayInTheirDataBlock(t *testing.T) {
	s, doses := open(t, vfs.NewMem()), chainOf("unicom", fold.Vaccine)
	check := func(when string, err error) {
		t.Helper()
		tables, valueBlocks, countErr := s.Tables()
		if err = errors.Join(err, countErr); err != nil || tables == 0 || valueBlocks > 0 {
			t.Errorf("after %s: %d tables have %d value blocks: %v", when, tables, valueBlocks, err)
		}
	}
	for half := range 2 { // the tables overlap, so that a compaction rewrites them
		var facts [][]byte
		for who := half; who < 100; who += 2 {
			for _, given := range []vaccinepb.DoseGiven{{Dose: 1, Day: 18900}, {Dose: 2, Day: 18930}, {Dose: 3, Day: 19000}} {
				given.Person, given.Product, given.Batch, given.Site = vaccinepb.Person(person(who)), "A", "B", "S"
				facts = append(facts, given.AppendFact(nil))
			}
		}
		mustFold(t, s, doses.cut(facts...))
		check("a flush", s.Flush())
	}
	check("a compaction", s.Compact())
}
