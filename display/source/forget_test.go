package source

import (
	"bytes"
	"crypto/md5"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/retention"
	pb "qianma/middle-store/middlestorepb"
)

// Goal: the copy hides an erased person at once, and a sweep takes them and expired tests off the disk.
func TestTheCopyForgets(t *testing.T) {
	const today = 19000 * retention.Day
	dir := t.TempDir()
	opened, err := OpenCopy(CopyConfig{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	c := opened.store.(*pebbleCopy)
	erased, other, preserved := md5.Sum([]byte("a")), md5.Sum([]byte("b")), md5.Sum([]byte("c"))
	p := &pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1, LastDay: 18000}, Tubes: []pb.Tube{{SampledAt: today - 1}, {SampledAt: today - 40*retention.Day}}}
	p.Assays = []pb.Assay{{Disease: "measles", SampledAt: today - 2}}
	for _, who := range []pb.PersonID{erased, other, preserved} {
		if err := c.commit(queuedRecord{person: who, value: encode(p, &pb.LookupResponse{AnsweredAt: today})}); err != nil {
			t.Fatal(err)
		}
	}
	onDisk := func() (found bool) {
		files, _ := filepath.Glob(filepath.Join(dir, "*"))
		for _, file := range files {
			raw, _ := os.ReadFile(file)
			found = found || bytes.Contains(raw, erased[2:])
		}
		return found
	}
	if err := c.pace.FlushUnless(c.db, c.broken()); err != nil || !onDisk() {
		t.Fatal("the test cannot see the disk", err)
	}
	terms := retention.Agree([]retention.Vote{{
		Carrier: "unicom", At: today, Erasures: today, Horizons: retention.Horizons{retention.Tests: today - 30*retention.Day}, Preserved: []retention.Preserved{{Person: preserved}},
	}}, []retention.Erasure{{Person: erased, Until: today}})
	s := &Source{cfg: Config{Copy: opened}}
	s.Hide(func(p pb.PersonID) int64 { return terms.ErasedUntil(p) })
	if !isEmpty(s.lastKnown(erased).Person) {
		t.Error("the erased person is shown")
	}
	for step, done := s.Sweep(terms, map[string]int64{"measles": today - 1}), false; !done; {
		if done, err = step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if onDisk() {
		t.Error("the erased person is on the disk")
	}
	for who, want := range map[pb.PersonID]int{other: 1, preserved: 2} {
		if got := s.lastKnown(who).Person; len(got.Tubes) != want || len(got.Assays) != want-1 || got.Doses.Count != 1 {
			t.Errorf("%+v, want %d tests, %d assays and the dose", got, want, want-1)
		}
	}
}
