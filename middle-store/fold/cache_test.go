package fold_test

import (
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

// version is a reader's view of the rows and of the cache.
type version struct {
	tubes fold.TubeView
	rows  *mem
}

// counted counts seeks.
type counted struct {
	fold.Iterator
	seeks *int
}

func (c counted) Seek(prefix []byte) bool { *c.seeks++; return c.Iterator.Seek(prefix) }

func (v version) ask(who int) (out middlestorepb.Person, seeks int) {
	r := fold.Reader{Tubes: v.tubes}
	r.Read(counted{v.rows.iterator(), &seeks}, []middlestorepb.PersonID{middlestorepb.PersonID(person(who))}, fold.Window{Tubes: 32}, func(_ int, p *middlestorepb.Person) { out = *p })
	return out, seeks
}

// tubeWalker walks the rows of all tubes.
type tubeWalker struct{ *iterator }

func (w tubeWalker) SeekGE(key []byte) bool {
	w.prefix, _ = fold.TubeRows()
	at, _ := slices.BinarySearch(w.keys, string(key))
	w.at = at - 1
	return w.Next()
}

// cacheTubes reads all tubes into the cache, two at a time.
func (v version) cacheTubes() {
	r := fold.Reader{Tubes: v.tubes}
	for next, _ := fold.TubeRows(); next != nil; {
		_, next = r.CacheTubes(tubeWalker{v.rows.iterator()}, v.rows.iterator(), next, 2)
	}
}

// change folds one fact as a store does, and returns the new rows.
func change(t testing.TB, c *fold.TubeCache, before []entry, e entry, midway func(*mem)) *mem {
	var subjects []uint32
	for _, key := range folded(t, e).keys() {
		if !fold.OfPerson([]byte(key)) {
			subjects = append(subjects, fold.Subject([]byte(key)))
		}
	}
	rows := folded(t, append(slices.Clone(before), e)...)
	c.Change(subjects, func() { midway(rows) })
	return rows
}

// Readers of any earlier version fill the cache, also in the middle of a change.
func TestAnAnswerIsTheSameWithTheCache(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		entries, cache := someEntries(rt), fold.NewTubeCache(rapid.SampledFrom([]int{1, 1 << 14}).Draw(rt, "bytes"))
		versions := []version{{cache.View(), newMem()}}
		check := func(v version) {
			for who := range 5 {
				got, _ := v.ask(who)
				if want, _ := (version{rows: v.rows}).ask(who); !reflect.DeepEqual(got, want) {
					rt.Fatalf("person %d:\n got %+v\nwant %+v", who, got, want)
				}
			}
		}
		for i, e := range entries {
			rows := change(t, cache, entries[:i], e, func(shown *mem) {
				check(versions[len(versions)-1])
				check(version{cache.View(), shown})
			})
			versions = append(versions, version{cache.View(), rows})
			if rapid.Bool().Draw(rt, "fill") {
				rapid.SampledFrom(versions).Draw(rt, "filler").cacheTubes()
			}
			check(rapid.SampledFrom(versions).Draw(rt, "reader"))
			check(versions[len(versions)-1])
		}
	})
}

func TestThirtyCachedTubesCostOneSeek(t *testing.T) {
	var entries []entry
	for i := range 30 {
		at := noon - int64(i)*12*hour
		entries = append(entries, registered(1, i, at), resulted(i, 1, nucleicpb.OutcomeNegative, at+6*hour))
	}
	v := version{fold.NewTubeCache(1 << 16).View(), folded(t, entries...)}
	warm := fold.Reader{Tubes: v.tubes}
	for _, key := range v.rows.keys() {
		warm.CacheResulted(v.rows.iterator(), []byte(key))
	}
	if p, seeks := v.ask(1); seeks != 1 || len(p.Tubes) != 30 || p.Status != middlestorepb.StatusNegative {
		t.Errorf("%d seeks for %d tubes, %v", seeks, len(p.Tubes), p.Status)
	}
}
