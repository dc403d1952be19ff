package audit

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// pair is a log, and the process of the other carrier that is its witness and holds its copy.
type pair struct {
	*testing.T
	log     *Log
	copies  *Copies
	witness *Witness
}

func day(n int) time.Time { return noon.AddDate(0, 0, n) }

func pairOf(t *testing.T, l *Log) *pair {
	w, err := OpenWitness(t.TempDir())
	must(t, err)
	return &pair{t, l, holder(t, t.TempDir()), w}
}

// live writes a segment of three entries on each of some days.
func (p *pair) live(from, to int) {
	for d := from; d < to; d++ {
		must(p.T, p.log.Rotate(day(d)))
		must(p.T, p.log.Append([]Entry{{At: day(d), By: "a"}, {At: day(d), By: "b"}, {At: day(d), By: "c"}}))
		must(p.T, p.tell(d))
	}
}

func (p *pair) tell(d int) error {
	_, err := p.log.CopyTo("p", day(d), Position{}, p.copies.at(day(d)))
	must(p.T, err)
	m, err := p.log.Mark("p")
	must(p.T, err)
	m.At = day(d)
	seen, err := p.witness.See(Statement{Mark: m})
	if err == nil && seen < m.Size {
		proof, failed := p.log.Proof(m.Size, seen)
		must(p.T, failed)
		_, err = p.witness.See(Statement{m, seen, proof})
	}
	return err
}

func (p *pair) expire(d int) {
	must(p.T, p.copies.Expire(day(d), p.witness))
	must(p.T, p.log.Expire(day(d)))
}

// fault verifies a log in both ways, which must agree.
func (p *pair) fault(dir string) string {
	p.Helper()
	marks, err := ReadMarks(p.witness.path)
	must(p.T, err)
	_, fault, err := Verify(dir, marks)
	must(p.T, err)
	cut, _ := ReadCut(dir)
	all, _ := segments(dir)
	_, remote, err := cut.VerifyEntries(func(yield func([]byte, error) bool) {
		for _, first := range all {
			yield(os.ReadFile(segment(dir, first)))
		}
	}, marks)
	if err != nil || (fault == "") != (remote == "") {
		p.Errorf("%q, and by the entries alone %q, %v", fault, remote, err)
	}
	return fault
}

// Goal: log and copy keep the period and no more, over restarts, and stay provable.
func TestALogReachesAPlateau(t *testing.T) {
	p := pairOf(t, reopen(t, t.TempDir()))
	p.live(0, 3)
	id, _ := ID(p.log.dir)
	for d := 3; d < 12; d++ {
		p.live(d, d+1)
		p.expire(d - 2)
		if d%2 == 0 {
			must(t, p.log.Close())
			p.log = reopen(t, p.log.dir)
		}
		for _, l := range []*Log{p.log, p.copies.byLog["p"][0].log} {
			found, err := l.Search(Query{})
			files, _ := filepath.Glob(filepath.Join(l.dir, "[0h]*"))
			if fault := p.fault(l.dir); len(found) != 9 || len(files) != 6 || l.tree.base != l.n-9 || fault != "" || err != nil {
				t.Fatalf("day %d: %d entries in %q: %s, %v", d, len(found), files, fault, err)
			}
		}
	}
	p.expire(99)
	p.live(100, 101)
	if now, _ := ID(p.log.dir); now != id || p.log.Cut().Size != 36 || p.fault(p.log.dir) != "" {
		t.Errorf("after all had expired: %+v, %s", p.log.Cut(), p.fault(p.log.dir))
	}
}

func TestACutWithoutRightIsFound(t *testing.T) {
	for name, c := range map[string]struct {
		harm func(p *pair) error
		want string
	}{
		"no policy":        {func(p *pair) error { return p.log.Expire(day(2)) }, "no retention policy"},
		"past the horizon": {func(p *pair) error { p.expire(1); return p.log.Expire(day(2)) }, "no retention policy"},
		"a false date":     {func(p *pair) error { p.expire(1); return p.log.cutAt(6, day(1)) }, "entry 3 had not expired"},
		"one more segment": {func(p *pair) error { p.expire(1); return os.Remove(segment(p.log.dir, 3)) }, "3 to 5 are missing"},
		"no file of a cut": {func(p *pair) error { p.expire(1); return os.Remove(filepath.Join(p.log.dir, cutFile)) }, "damaged or gone"},
	} {
		p := pairOf(t, reopen(t, t.TempDir()))
		p.live(0, 3)
		must(t, c.harm(p))
		must(t, p.log.tidy())
		if fault := p.fault(p.log.dir); !strings.Contains(fault, c.want) {
			t.Errorf("%s: %q", name, fault)
		}
	}
}

// Goal: a holder on a new disk, and one that was away for longer than the period, go on from the cut.
func TestHoldersBeginAtTheCut(t *testing.T) {
	away := pairOf(t, reopen(t, t.TempDir()))
	away.live(0, 1)
	p, fresh := pairOf(t, away.log), pairOf(t, away.log)
	p.live(1, 5)
	p.expire(3)
	if away.tell(5) == nil {
		t.Error("a witness that knows no horizon takes a mark without proof")
	}
	away.expire(3)
	for _, h := range []*pair{away, fresh} {
		must(t, h.tell(5))
		found, err := h.copies.Search(Query{})
		if fault := h.fault(p.log.dir); len(found.Entries) != 6 || len(Gaps(Query{}, nil, found.Copies)) > 0 || fault != "" || err != nil {
			t.Errorf("%+v: %s, %v", found, fault, err)
		}
	}
}

func TestACutGoesOnAfterACrash(t *testing.T) {
	p := pairOf(t, reopen(t, t.TempDir()))
	p.live(0, 3)
	must(t, p.copies.Expire(day(1), p.witness))
	must(t, p.log.cutAt(3, day(1)))
	must(t, p.log.Close())
	p.log = reopen(t, p.log.dir)
	p.live(3, 4)
	if all, _ := segments(p.log.dir); all[0] != 3 || p.fault(p.log.dir) != "" {
		t.Errorf("%d: %s", all, p.fault(p.log.dir))
	}
}

func TestADamagedCopyExpiresWhole(t *testing.T) {
	p := pairOf(t, reopen(t, t.TempDir()))
	p.live(0, 3)
	must(t, p.copies.Close())
	dir := p.copies.byLog["p"][0].dir
	must(t, os.Truncate(segment(dir, 6), 0))
	p.copies = holder(t, p.copies.dir)
	for d := 1; d <= 2; d++ {
		p.expire(d)
		if raw, _ := os.ReadFile(segment(dir, 0)); (len(raw) == 0) != (d == 2) {
			t.Errorf("horizon %d: %s", d, raw)
		}
	}
}
