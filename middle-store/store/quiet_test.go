package store_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/clock"
	"qianma/middle-store/fold"
	"qianma/middle-store/store"
	"qianma/nucleic/nucleicpb"
)

// negativeRound has a negative test for each of so many people, in tubes of their own from firstTube on.
func negativeRound(people, firstTube int) (facts [][]byte) {
	for who := range people {
		facts = append(facts, registered(who, firstTube+who, noon), resulted(firstTube+who, nucleicpb.OutcomeNegative))
	}
	return facts
}

func mustFlush(t *testing.T, s *store.Store) {
	t.Helper()
	if err := s.Flush(); err != nil {
		t.Fatal(err)
	}
}

// Goal: uploads read no tubes. After a pause, and after a restart, a lookup costs one seek in one level.
func TestAPausePreparesForLookups(t *testing.T) {
	const people = 1500
	disk, c := vfs.NewMem(), chainOf("unicom", fold.Nucleic)
	start := func() (s *store.Store, check func()) {
		manual := clock.NewManual(time.UnixMilli(noon))
		s = open(t, disk, func(c *store.Config) { c.Clock, c.MemTableBytes, c.TubeCacheBytes = manual, 512<<10, 8<<20 })
		idle := func() bool { return manual.Waiting() == timers }
		until(t, idle)
		return s, func() { manual.Advance(time.Hour / 4); until(t, idle) }
	}
	s, check := start()
	for round := range 2 {
		mustFold(t, s, c.cut(negativeRound(people, round*people)...))
		mustFlush(t, s)
	}
	check()
	want, seeks := s.CountSeeks(t, person(people-1))
	if seeks != 3 || s.Levels() != 2 {
		t.Fatalf("during uploads: %d seeks in %d levels", seeks, s.Levels())
	}
	expectPrepared := func(when string) {
		check()
		if got, _ := s.CountSeeks(t, person(people-1)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", when, got, want)
		}
		total := 0
		for who := range people {
			_, seeks := s.CountSeeks(t, person(who))
			total += seeks
		}
		if total > people*101/100 || s.Levels() != 1 { // a few buckets of the cache overflow
			t.Errorf("%s: %d seeks for %d people in %d levels", when, total, people, s.Levels())
		}
	}
	expectPrepared("after a pause")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s, check = start()
	expectPrepared("after a restart")
}

// Goal: a few new rows cause no rewriting, and the spans of a merge cover all keys.
func TestAMergeWaitsForEnoughNewRows(t *testing.T) {
	s, c := open(t, vfs.NewMem()), chainOf("unicom", fold.Nucleic)
	for i, round := range []struct{ people, spanBytes, levels int }{{5000, 1 << 30, 1}, {10, 1 << 30, 2}, {5000, 1, 1}} {
		mustFold(t, s, c.cut(negativeRound(round.people, i*5000)...))
		before, _ := digest(t, s)
		if err := s.Merge(uint64(round.spanBytes)); err != nil {
			t.Fatal(err)
		}
		if after, _ := digest(t, s); after != before || s.Levels() != round.levels {
			t.Errorf("round %d: %d levels, want %d; same rows: %v", i, s.Levels(), round.levels, after == before)
		}
	}
}
