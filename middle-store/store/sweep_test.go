package store_test

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/checksum"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/internal/domain/moment"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/store"
	"qianma/nucleic/nucleicpb"
)

const day = retention.Day

// feeds are two shards of nucleic, and one of vaccine.
type feeds [3]*chain

func newFeeds() feeds {
	f := feeds{chainOf("unicom", fold.Nucleic), chainOf("unicom", fold.Nucleic), chainOf("unicom", fold.Vaccine)}
	f[1].origin.Shard = 1
	return f
}

func sweeping(c *store.Config) {
	c.Shards, c.Clock = map[string]int{fold.Nucleic: 2, fold.Vaccine: 1}, clocktest.NewManual(time.UnixMilli(noon))
}

// votes let the tests of so many days expire.
func votes(days int64, preserved ...retention.Preserved) [][]byte {
	return retentiontest.Votes(noon+(days+32)*day, retention.Horizons{retention.Tests: noon + days*day - day/2}, preserved...)
}

func (f feeds) all(facts [][]byte) []fact.Block {
	return []fact.Block{f[0].cut(facts...), f[1].cut(facts...), f[2].cut(facts...)}
}

// daily has person n swabbed into tube n on day n.
func daily(from, until int) (facts [][]byte) {
	for n := from; n < until; n++ {
		facts = append(facts, registered(n+1, n, noon+int64(n)*day))
	}
	return facts
}

// left waits for the sweep that is due, and counts the people.
func left(t testing.TB, s *store.Store) (n int) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); s.Status().Sweeping; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the sweep does not end")
		}
	}
	if _, err := s.People(middlestorepb.PersonID{}, 1000, fold.Window{Tubes: 6}, func(middlestorepb.PersonID, *middlestorepb.Person) { n++ }); err != nil {
		t.Fatal(err)
	}
	return n
}

func wantLeft(t *testing.T, s *store.Store, when string, want int) {
	t.Helper()
	if got := left(t, s); got != want {
		t.Fatalf("%s: %d people are left, want %d", when, got, want)
	}
}

func sums(t *testing.T, s *store.Store) (checksum.Basis, checksum.Sums) {
	t.Helper()
	snap, err := s.Pin()
	if err != nil {
		t.Fatal(err)
	}
	out, err := snap.Sum(ctx)
	if err = errors.Join(err, snap.Close()); err != nil {
		t.Fatal(err)
	}
	return snap.Basis(), out
}

// onDisk reports whether a file of a closed store has a row of the person, or its tombstone.
func onDisk(t *testing.T, fs vfs.FS, who int) (found bool) {
	t.Helper()
	const dir = "middle/rows-000001/"
	prefix := append([]byte{'p'}, person(who)...)
	names, _ := fs.List(dir)
	for _, name := range names {
		f, err := fs.Open(dir + name)
		if err != nil {
			t.Fatal(err)
		}
		raw, _ := io.ReadAll(f)
		_ = f.Close()
		if found = found || bytes.Contains(raw, prefix); !strings.HasSuffix(name, ".sst") {
			continue
		}
		table, err := sstable.NewMemReader(raw, store.ReaderOptions())
		if err != nil {
			t.Fatal(err)
		}
		it, _ := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
		for kv := it.First(); kv != nil; kv = it.Next() {
			found = found || bytes.HasPrefix(kv.K.UserKey, prefix)
		}
		_ = errors.Join(it.Close(), table.Close())
	}
	return found
}

func TestAnErasureHidesAtOnceAndIsSweptLater(t *testing.T) {
	fs, f := vfs.NewMem(), newFeeds()
	s := open(t, fs, sweeping)
	facts := [][]byte{registered(2, 0, noon), resulted(0, nucleicpb.OutcomeNegative)}
	for i := range 600 { // more than a lookup reads
		facts = append(facts, registered(1, i, noon-int64(i)))
	}
	mustFold(t, s, f[0].cut(facts...), f[2].cut(dose(1), dose(3)), f[1].cut(registered(3, 999, noon+1)))
	before, _ := s.Changes(0, 0)
	erase := func(who int) []byte {
		return retention.Erasure{Person: retention.Person(person(who)), Until: noon}.Fact()
	}
	mustFold(t, s, f[2].cut(erase(1), erase(3)))
	changes, _ := s.Changes(before.Head.Epoch, before.Head.Position)
	for _, next := range [][]fact.Block{nil, nil, f.all(votes(0))} {
		mustFold(t, s, next...)
		wantLeft(t, s, "after the erasure", 2)
		_, err := s.Read([]middlestorepb.PersonID{[16]byte(person(1)), [16]byte(person(3))}, fold.Window{Tubes: 6}, func(later int, p *middlestorepb.Person) {
			if len(p.Tubes) != later || p.HasDoses || p.Cut || p.MoreTubes || !slices.Contains(changes.Changed, p.Subjects[0]) {
				t.Errorf("%+v, with %v changed", p, changes.Changed)
			}
		})
		if err != nil || status(t, s, 2) != middlestorepb.StatusNegative || s.Status().Aside != 0 {
			t.Fatalf("the pool has lost its result, or %v", err)
		}
		if err := s.Close(); err != nil || onDisk(t, fs, 1) != (next == nil) {
			t.Fatalf("with %d blocks of votes the disk is wrong, or %v", len(next), err)
		}
		s = open(t, fs, sweeping)
	}
}

func TestASweepNeedsEveryVoteOfEveryShard(t *testing.T) {
	fs, f, late := vfs.NewMem(), newFeeds(), chainOf("mobile", fold.Nucleic)
	s := open(t, fs, sweeping)
	mustFold(t, s, f[0].cut(daily(0, 10)...), f[0].cut(votes(5)...), f[2].cut(votes(5)...))
	wantLeft(t, s, "a shard has no votes", 10)
	mustFold(t, s, f[1].cut(votes(5)[0]))
	wantLeft(t, s, "a shard has one vote", 10)
	last, _ := retention.DecodeVote(votes(3, retention.Preserved{Person: retention.Person(person(1))})[1])
	last.Held = map[string]uint64{late.origin.String(): 1}
	mustFold(t, s, f[1].cut(last.Fact()))
	wantLeft(t, s, "a voter held more", 10)
	_ = s.Close()
	s = open(t, fs, sweeping)
	before, _ := s.Changes(0, 0)
	mustFold(t, s, late.cut(daily(9, 10)...))
	wantLeft(t, s, "the least vote allows three days, but for one person", 8)
	if got, _ := s.Changes(before.Head.Epoch, before.Head.Position); !slices.Contains(got.Changed, fold.SubjectOf([16]byte(person(2)))) {
		t.Error("displays are not told")
	}
	mustFold(t, s, f[1].cut(votes(6)[1], last.Fact()))
	wantLeft(t, s, "the order is lifted", 5)
}

func TestALargeStoreSweepsEveryFifthNightOrWhenCompared(t *testing.T) {
	fs, f, firstDay := vfs.NewMem(), newFeeds(), moment.DayOf(noon)+32
	var s *store.Store
	restartAt := func(days int, hour time.Duration) {
		if s != nil {
			_ = s.Close()
		}
		s = open(t, fs, sweeping, func(c *store.Config) {
			c.SmallBytes = 1
			c.Clock = clocktest.NewManual(time.UnixMilli((firstDay + moment.Day(days)).Start()).Add(hour * time.Hour))
			c.SweepTurn = func() store.SweepTurn { return store.SweepTurn{Index: int(firstDay+1) % 5, Stores: 5} }
		})
	}
	restartAt(0, 12)
	mustFold(t, s, f[0].cut(daily(0, 10)...))
	mustFlush(t, s)
	people := 10
	for days, afterNight := range []int{10, 10, 10, 10, 10, 5, 5} {
		restartAt(days, 12)
		mustFold(t, s, f.all(votes(int64(days)))...)
		wantLeft(t, s, "by day", people)
		restartAt(days+1, 2)
		people = afterNight
		wantLeft(t, s, "at night", people)
	}
	if basis, _ := sums(t, s); !basis.Sweeping {
		t.Error("it passes for swept")
	}
	wantLeft(t, s, "compared", 4)
}

// watched calls a function before a file is made.
type watched struct {
	vfs.FS
	creates func(name string)
}

func (w watched) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	w.creates(name)
	return w.FS.Create(name, c)
}

func smallBatches(c *store.Config) { c.MemTableBytes = 4 << 10 }

// Goal: a store that crashed at any file of a sweep, one that was away while the chain was compacted
// and one that is new all end with the same rows.
func TestEveryWayEndsInTheSameRows(t *testing.T) {
	f, fs := newFeeds(), &crashable{MemFS: vfs.NewCrashableMem()}
	blocks := append([]fact.Block{f[0].cut(daily(0, 20)...), f[0].cut(daily(20, 50)...)}, f.all(votes(40))...)
	var mu sync.Mutex
	var disks []vfs.FS
	s := open(t, &watched{fs, func(string) {
		mu.Lock()
		defer mu.Unlock()
		disks = append(disks, fs.CrashClone(vfs.CrashCloneCfg{}))
	}}, sweeping, smallBatches)
	mustFold(t, s, blocks...)
	wantLeft(t, s, "undisturbed", 10)
	wantBasis, want := sums(t, s)
	_ = s.Close()

	disks = append(disks, vfs.NewMem())
	away := open(t, disks[len(disks)-1], sweeping)
	mustFold(t, away, blocks[0])
	_ = away.Close()
	merged, _ := blocks[0].Compact(func(uint64, []byte) []byte { return nil })
	second, _ := blocks[1].Compact(func(seq uint64, data []byte) []byte { return map[bool][]byte{true: data}[seq > 40] })
	merged.Extend(&second, 1<<20)
	for i, disk := range disks {
		s := open(t, disk, sweeping)
		mustFold(t, s, append([]fact.Block{merged}, blocks[2:]...)...)
		left(t, s)
		if basis, got := sums(t, s); basis != wantBasis || !reflect.DeepEqual(got, want) {
			t.Fatalf("disk %d of %d: %+v, want %+v", i, len(disks), got, want)
		}
		if _ = s.Close(); onDisk(t, disk, 1) || onDisk(t, disk, 40) {
			t.Fatalf("disk %d of %d has an expired row", i, len(disks))
		}
	}
}

// Goal: a sweep holds nothing up, and deletes neither what is preserved nor what is said again while it runs.
func TestFactsThatComeDuringASweep(t *testing.T) {
	boxed := func(at int64) []byte {
		return (&nucleicpb.Boxed{Tube: tubeName(0), Box: []byte("B"), PackedAt: at}).AppendFact(nil)
	}
	preserve := retentiontest.Votes(noon+99*day, retention.Horizons{retention.Tests: noon + day/2}, retention.Preserved{Person: retention.Person(person(1))})
	for _, during := range [][][]byte{preserve, {boxed(noon + 30*day)}} {
		f, began, resume := newFeeds(), make(chan struct{}), make(chan struct{})
		blocks := append([]fact.Block{f[0].cut(append(daily(0, 2), boxed(noon))...)}, f.all(votes(1))...)
		stall := sync.OnceFunc(func() { close(began); <-resume })
		s := open(t, &watched{vfs.NewMem(), func(name string) {
			if strings.Contains(name, "flush-") {
				stall()
			}
		}}, sweeping)
		mustFold(t, s, blocks...)
		<-began
		blocks = append(blocks, f[0].cut(during...))
		mustFold(t, s, blocks...)
		status(t, s, 1)
		flushed := make(chan error)
		go func() { flushed <- s.Flush() }()
		calm := open(t, vfs.NewMem(), sweeping)
		mustFold(t, calm, blocks...)
		people := left(t, calm)
		close(resume)
		wantLeft(t, s, "disturbed", people)
		_, want := sums(t, calm)
		if _, got := sums(t, s); <-flushed != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
}

func TestSumsFindAWrongRowAndPassThoseOfRelease02(t *testing.T) {
	fs, tube := vfs.NewMem(), "t\x0e"+string(tubeName(7))
	s := open(t, fs)
	mustFold(t, s, newFeeds()[0].cut(registered(1, 7, noon), resulted(7, nucleicpb.OutcomePositive)))
	_, want := sums(t, s)
	_ = s.Flush()
	_ = errors.Join(s.Set([]byte(tube+"\x05\x00\x53\xb9\xb0"), nil), s.Set([]byte("x1"), nil))
	if _, got := sums(t, s); !reflect.DeepEqual(got.Rows, want.Rows) || reflect.DeepEqual(got.Newer, want.Newer) {
		t.Errorf("with a span without its pool, and another index: %+v; without: %+v", got, want)
	}
	_ = errors.Join(s.Set([]byte(tube+"\x04B"), nil), s.Set([]byte("n"), make([]byte, 8)), s.SetLayout(fold.Layout), s.Close())
	if _, got := sums(t, open(t, fs)); reflect.DeepEqual(got.Rows, want.Rows) || got.Newer != nil {
		t.Errorf("with a wrong row, after a rollback: %+v", got)
	}
}

// Goal: the keys of retention are read the same for ever, also where release 0.2 set their facts aside.
func TestSampleKeysOfRetention(t *testing.T) {
	fs, f := vfs.NewMem(), newFeeds()
	s := open(t, fs)
	mustFold(t, s, f[0].cut(daily(0, 3)...), f[0].cut(votes(1)...), f[2].cut(votes(1)...))
	_ = errors.Join(s.Flush(), s.Set([]byte("~vnucleic/1/mobile"), votes(1)[0]), s.Set(store.AsideKey(f[1].origin, 1), votes(1)[1]),
		s.Set(append([]byte("~t\xff\xff\xff\xff\xff\xff\xff\xf8"), person(9)...), nil), s.Set([]byte("s"), []byte(`{"round":"r","at":5}`)), s.SetLayout(fold.Layout), s.Close())
	s = open(t, fs)
	if until, st := s.ErasedUntil([16]byte(person(9))), s.Status(); until != 7 || st.Swept.UnixMilli() != 5 {
		t.Errorf("erased until %d, %+v", until, st)
	}
	_ = s.Close()
	wantLeft(t, open(t, fs, sweeping), "by the stored votes", 2)
}

// BenchmarkSweep deletes 5 of 37 days of 10,000 tests each, in pools of ten.
func BenchmarkSweep(b *testing.B) {
	const tests = 10_000
	var spent int64
	for b.Loop() {
		s, f := open(b, vfs.Default, sweeping, func(c *store.Config) { c.Dir = b.TempDir() }), newFeeds()
		for d := range 37 {
			var facts [][]byte
			for i, at := d*tests, noon+int64(d)*day; i < (d+1)*tests; i++ {
				if facts = append(facts, registered(1+i%(2*tests), i/10, at+int64(i%tests)*1000)); i%10 == 0 {
					m := nucleicpb.Resulted{Tube: tubeName(i / 10), Lab: []byte("L1"), Revision: 1, Outcome: nucleicpb.OutcomeNegative, ReportedAt: at + day/4}
					facts = append(facts, m.AppendFact(nil))
				}
			}
			mustFold(b, s, f[0].cut(facts...))
		}
		err := s.Compact()
		spent -= cpu()
		mustFold(b, s, f.all(votes(5))...)
		if err = errors.Join(err, s.Sweep(ctx)); err != nil {
			b.Fatal(err)
		}
		spent += cpu()
	}
	b.ReportMetric(float64(spent)/float64(b.N*5*tests), "cpu-ns/test")
}
