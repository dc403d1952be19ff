package backup

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/localstate"
	"qianma/services/qianma/internal/province"
)

// sweep removes facts, and merges compacted blocks up to a number of addresses.
func (s *store) sweep(merge uint32, goes func(seq uint64) bool) {
	var out []fact.Block
	for _, b := range s.blocks {
		if b.Compacted() || goes(b.First) {
			b, _ = b.Compact(func(uint64, []byte) []byte { return nil })
		}
		if n := len(out); n == 0 || out[n-1].Count >= merge || !out[n-1].Extend(&b, fact.MaxBody) {
			out = append(out, b)
		}
	}
	s.blocks = out
}

func only(n uint64) func(uint64) bool { return func(seq uint64) bool { return seq == n } }

// years is a trial with holders that sweep, each by itself.
type years struct {
	*trial
	up              map[string]*store
	maybeIncomplete bool
	stalled         int64
	unordered       bool
	erasing         uint64
	named           bool // the recipients are
}

func beginYears(t *testing.T) *years {
	w := begin(t)
	return &years{trial: w, up: map[string]*store{"a": w.s, "b": {}}}
}

func (y *years) Call(ctx context.Context, process, method string, req []byte) ([]byte, error) {
	if method != member.MethodCompacted {
		return y.up[process].Call(ctx, process, method, req)
	}
	var all []member.Range
	for _, b := range y.up[process].blocks {
		if b.Compacted() {
			all = append(all, member.Range{First: b.First, Last: b.Last(), Sum: uint64(crc32.ChecksumIEEE(b.Body))})
		}
	}
	return json.Marshal(all)
}

func (y *years) add(body []byte) {
	for _, s := range y.up {
		s.grow(1)
		s.blocks[len(s.blocks)-1].Body = fact.AppendFact(nil, body)
	}
}

// live adds facts that name a day.
func (y *years) live(day, facts int) {
	for i := range facts {
		y.add(fmt.Appendf(nil, "<%d>%d %s", day, i, sum(fmt.Append(nil, day, i))))
	}
}

func dayOf(n int) time.Time { return time.Date(2022, 1, 1+n, 12, 0, 0, 0, time.UTC) }

// on takes a backup without --keep on a day of the province.
func (y *years) on(day int) (*Backup, error) {
	y.Helper()
	k, last := y.backupRun()
	k.calls, k.pieceBytes, k.maybeIncomplete, k.votes.Now = y, 8<<10, y.maybeIncomplete, dayOf(day).UnixMilli()
	k.votes.Stalled, k.votes.Unordered, k.votes.Erasing = y.stalled, y.unordered, y.erasing
	h := holders{reach: map[string]uint64{}}
	for name, s := range y.up {
		h.mark, h.names = s.holders().mark, append(h.names, name)
		h.reach[name] = h.mark.Seq
	}
	c, err := k.copyChain(y.Context(), origin, last.Origins[origin], h)
	b := &Backup{Format: format, Province: "x", Taken: time.Now(), Origins: map[string]Chain{origin: c}, Recipients: k.to.names}
	check(y.T, err, k.recordRetention(b, last))
	_, err = y.f.save(b)
	check(y.T, err)
	refused := k.removeOldBackups(term.New(y.Output(), y.Output()), b, 0, !y.named)
	_, err = y.read()
	check(y.T, err)
	return b, refused
}

func (y *years) good(day int) *Backup {
	y.Helper()
	b, err := y.on(day)
	check(y.T, err)
	return b
}

// plain is all that the folder holds, whether or not a list names it.
func (y *years) plain() (all []byte, files int) {
	have, err := y.f.stock()
	check(y.T, err)
	for name := range have {
		raw, err := y.f.decrypt(name, y.id)
		check(y.T, err)
		all = append(all, raw...)
	}
	return all, len(have)
}

// Goal: with a period of four days and carriers that cut their blocks differently, a folder and a
// bucket stop growing, lose what expired within a week, and keep the fact that is preserved.
func TestBackupsReachAPlateau(t *testing.T) {
	buckets(t)
	for _, where := range []string{"", "s3://safe"} {
		y := beginYears(t)
		if where != "" {
			var err error
			y.f, err = openFolder(t.Context(), where)
			check(t, err)
		}
		var size, count int
		for day := range 25 {
			y.live(day, 40)
			expired := func(seq uint64) bool { return int(seq) <= (day-3)*40 && seq != 7 }
			y.up["a"].sweep(1000, expired)
			y.up["b"].sweep(333, expired)
			b := y.good(day)
			if day != 12 && day != 24 {
				continue
			}
			all, files := y.plain()
			if b.Facts() != 161 || bytes.Contains(all, fmt.Appendf(nil, "<%d>", day-4-5)) || !bytes.Contains(all, []byte("<0>6 ")) {
				t.Errorf("%s, day %d: the wrong facts, %d in the newest", y.f, day, b.Facts())
			}
			if size > 0 && (len(all) > size*11/10 || files > count) {
				t.Errorf("%s: %d bytes in %d pieces, then %d in %d", y.f, size, count, len(all), files)
			}
			size, count = len(all), files
		}
	}
}

func TestOnlyWhatWasSweptIsCopiedAndNothingReturns(t *testing.T) {
	y := beginYears(t)
	y.live(0, 230)
	before := y.good(0).Origins[origin].blobs()
	y.up["b"].sweep(1, only(60))
	after := y.good(1).Origins[origin].blobs()
	if anew := slices.DeleteFunc(slices.Clone(after), func(b Blob) bool { return slices.Contains(before, b) }); len(before) < 4 || len(anew) != 1 {
		t.Errorf("%d of %d pieces were copied", len(anew), len(before))
	}
	y.good(2)
	y.up["a"].asked, y.up["b"].asked = 0, 0
	if b := y.good(3); !slices.Equal(b.blobs(), after) || y.up["a"].asked+y.up["b"].asked > 0 {
		t.Error("facts were read, and nothing had changed")
	}
	y.up["b"].sweep(99, func(seq uint64) bool { return seq > 200 }) // the last piece is small now
	y.good(4)
	delete(y.up, "b")
	y.s.sweep(1, only(229))
	y.live(5, 1)
	if b := y.good(5); b.Facts() != 200 {
		t.Errorf("%d facts, from a carrier that has swept less", b.Facts())
	}
}

func TestWhatExpiresWithoutAPolicyCostsNoBackup(t *testing.T) {
	y := beginYears(t)
	y.live(0, 9)
	y.unordered = true
	for day := range 8 {
		y.s.sweep(1, only(uint64(day)))
		y.good(day)
	}
	if names, _ := y.f.names(); len(names) != 8 {
		t.Errorf("%d of 8 backups are left", len(names))
	}
	y.unordered = false
	y.good(8)
	y.good(13)
	if all, _ := y.plain(); bytes.Contains(all, []byte("<0>6 ")) {
		t.Error("under a policy, what was swept stays")
	}
}

// Something expires daily, and people are erased on days 0 and 30.
func TestBackupsReachBackAgainAfterAnErasure(t *testing.T) {
	y := beginYears(t)
	y.live(0, 40)
	for day := 0; day <= 36; day += 2 {
		y.erasing = uint64(1 + day/30)
		y.s.sweep(1, only(uint64(day)))
		y.good(day)
		names, _ := y.f.names()
		if want := map[int]int{12: 3, 28: 8, 36: 3}[day]; want != 0 && len(names) != want {
			t.Errorf("day %d: %d backups, want %d", day, len(names), want)
		}
	}
}

func TestWhatAListSaysOfRetentionIsRead(t *testing.T) {
	var f Forgetting
	check(t, json.Unmarshal([]byte(`{"now":1,"unordered":true,"erasing":"2","erasing_since":3}`), &f))
	if !f.Unordered || f.Erasing != 2 || f.ErasingSince != 3 {
		t.Errorf("%+v", f)
	}
}

func TestAnErasedGrantIsNotTakenForLost(t *testing.T) {
	k, _ := begin(t).backupRun()
	var b Backup
	var old Records
	check(t, json.Unmarshal([]byte(`{"last":"x","until":"2030-01-01T00:00:00Z","grant":"g"}`), &old))
	line := "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"grant":"g","erases":true}`)) + ".\n"
	if err := k.copyRecords(&b, &Backup{Records: []Records{old}}, map[string]bool{line: true}); err != nil || len(b.Records) != 1 {
		t.Error(b.Records, err)
	}
}

func TestAStoppedProcessPutsNoErasedGrantIntoABackup(t *testing.T) {
	y := beginYears(t)
	k, last := y.backupRun()
	line := func(claims string) string {
		return "e30." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + ".\n"
	}
	stays := map[string]bool{line(`{"grant":"g"}`): false, line(`{"grant":"g","erases":true}`): true, line(`{"grant":"h"}`): true, line(`{"sub":"li"}`): true}
	check(t, k.copyRecords(new(Backup), last, stays))
	all, _ := y.plain()
	for text, want := range stays {
		if bytes.Contains(all, []byte(text)) != want {
			t.Errorf("%q: want it kept: %v", text, want)
		}
	}
}

type readOnly struct{ place }

func (readOnly) Remove(string) error { return fs.ErrPermission }

func TestOutdatedBackupsGoOrAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*years)
		loud bool
	}{
		"the same key":              {func(*years) {}, false},
		"a new key":                 {func(y *years) { y.id = newKey(t) }, false},
		"a key that is not at hand": {func(y *years) { y.id, y.named = newKey(t), true }, true},
		"doubt":                     {func(y *years) { y.maybeIncomplete = true }, true},
		"no right to remove":        {func(y *years) { y.f = folder{readOnly{y.f.place}} }, true},
		"facts that nobody holds":   {func(y *years) { clear(y.up) }, true},
	} {
		y := beginYears(t)
		y.live(0, 3)
		y.good(0)
		y.s.sweep(1, only(2))
		c.then(y)
		y.good(4)
		early, _ := y.f.names()
		_, err := y.on(5)
		late, _ := y.f.names()
		if len(early) != 2 || (late[0] == early[0]) != c.loud || problem.Is(err, NotForgotten) != c.loud {
			t.Errorf("%s: %q, then %q: %v", name, early, late, err)
		}
	}
}

func TestStalledVotesRemoveNoBackupAndSaySo(t *testing.T) {
	for name, c := range map[string]struct{ voted, clock int }{"one clock is ahead": {999, 999}, "both carriers pause": {1, 9}} {
		y := beginYears(t)
		y.live(0, 3)
		y.good(0)
		y.s.sweep(1, only(2))
		y.good(1)
		y.stalled = dayOf(c.clock).UnixMilli()
		_, err := y.on(c.voted)
		if names, _ := y.f.names(); len(names) != 3 || !problem.Is(err, NotForgotten) {
			t.Errorf("%s: %q: %v", name, names, err)
		}
	}
}

// called lists the methods that it is asked.
type called struct {
	member.Calls
	methods []string
}

func (c *called) Call(_ context.Context, _, method string, _ []byte) ([]byte, error) {
	c.methods = append(c.methods, method)
	return nil, nil
}

func TestExpiryIsPausedBeforeAPolicyIsRestored(t *testing.T) {
	for _, c := range []struct {
		subsystem string
		voted     int64
		paused    bool
	}{{"display", 1, true}, {"display", 0, false}, {"nucleic", 1, false}} {
		b, o, calls := &Backup{Taken: dayOf(0)}, fact.Origin{Carrier: "a", Subsystem: c.subsystem}, new(called)
		b.Retention.Now = c.voted
		check(t, sendBlocks(t.Context(), calls, "a", []fact.Block{{Origin: o}}, b.pause(o)))
		if (calls.methods[0] == member.MethodPause) != c.paused {
			t.Errorf("%+v: %q", c, calls.methods)
		}
	}
}

func TestAReplacedVoteOutdatesNoBackup(t *testing.T) {
	y := beginYears(t)
	y.add((&retention.Vote{Carrier: "a", Carriers: []string{"a"}}).Fact())
	y.good(0)
	y.s.sweep(1, only(1))
	y.live(1, 1)
	if b := y.good(99); len(b.Retention.Outdated) > 0 {
		t.Errorf("%+v", b.Retention)
	}
}

var erased = retention.Erasure{Until: 5, Person: retention.Person{1}}

func TestAnOlderBackupGetsTheNewestErasures(t *testing.T) {
	y := beginYears(t)
	y.live(0, 3)
	old, block := &opened{Backup: y.good(0), f: y.f, keys: y.id}, y.s.blocks[1]
	y.add(erased.Fact())
	y.s.sweep(9, func(seq uint64) bool { return seq < 4 })
	check(t, checkSameHistory(t.Context(), y.s, "a", block), checkSameHistory(t.Context(), y.up["b"], "b", y.s.blocks[0]))
	newest := &opened{Backup: y.good(1), f: y.f, keys: y.id}
	var said strings.Builder
	out := term.New(&said, &said)
	if got, err := new(Restore).erasures(out, newest); err != nil || !slices.Equal(got, []retention.Erasure{erased}) {
		t.Errorf("%v, %v", got, err)
	}
	if got, err := new(Restore).erasures(out, old); err != nil || !slices.Equal(got, []retention.Erasure{{Until: erased.Until, Person: erased.Person, Traceless: true}}) {
		t.Errorf("%v, %v", got, err)
	}
	y.id = newKey(t)
	y.good(2)
	if _, err := new(Restore).erasures(out, old); !problem.Is(err, problem.Conflict) {
		t.Errorf("without the newest key: %v", err)
	}
	if got, err := (&Restore{SkipUnreadErasures: true}).erasures(out, old); err != nil || len(got) != 1 || !strings.Contains(said.String(), "erase again") {
		t.Errorf("%v, %v: %s", got, err, &said)
	}
}

// daysOfAudit is a log with a segment for each of three days.
func daysOfAudit(t *testing.T, dir string) *audit.Log {
	l, err := audit.Open(filepath.Join(dir, localstate.AuditDir))
	check(t, err)
	t.Cleanup(func() { l.Close() })
	for _, day := range []int{0, 10, 20} {
		check(t, l.Rotate(dayOf(day)), l.Append([]audit.Entry{{At: dayOf(day)}}))
	}
	return l
}

// Goal: a backup follows a log that expires, and keeps what was cut without right until that expires too.
func TestBackupsFollowTheAuditHorizon(t *testing.T) {
	w := begin(t)
	h, p := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	archived := filepath.Join(string(h.Layout), localstate.ArchiveDir, "gone-0a1b2c3d")
	check(t, daysOfAudit(t, archived).Close())
	l := daysOfAudit(t, h.Process(p))
	mark, err := l.Mark("")
	check(t, err)
	for _, c := range []struct {
		cut, horizon, logs int
		swept              bool
	}{{0, 0, 2, false}, {5, 5, 2, true}, {15, 5, 3, false}, {25, 25, 1, true}} {
		check(t, l.Expire(dayOf(c.cut)))
		k, last := w.backupRun()
		k.w, k.votes.Audit = &admin.World{Data: string(h.Layout), Topology: h.Topology}, dayOf(c.horizon).UnixMilli()
		b, dir := &Backup{Format: format, Province: "x", Recipients: k.to.names}, t.TempDir()
		check(t, k.copyLocalState(t.Context(), b, last))
		_, err := w.f.save(b)
		check(t, err, (&opened{f: w.f, keys: w.id}).unpack(b.Audit[0], dir))
		mark.Horizon = dayOf(c.cut)
		_, fault, err := audit.Verify(dir, []audit.Mark{mark})
		pruned, failed := w.f.prune(1, "", false)
		check(t, err, failed)
		if len(b.Audit) != c.logs || k.swept != c.swept || b.Audit[0].Cut.Size != l.Cut().Size || fault != "" || pruned.lastWithAuditLog != nil {
			t.Errorf("%+v: %d logs, swept %v, %+v, %s", c, len(b.Audit), k.swept, pruned, fault)
		}
	}
	if _, err := os.Stat(archived); err == nil {
		t.Error("the archived log stays")
	}
}

// Goal: a stored backup gives its compacted block, its erasure, its cut audit log and its dates.
func TestBackupOfRelease03AfterASweep(t *testing.T) {
	f, dir := folder{directory("testdata/0.3-swept")}, t.TempDir()
	b, err := f.load("")
	id, failed := readKeys("", "testdata/0.3-swept/backup.key")
	check(t, err, failed)
	all := map[retention.Erasure]bool{}
	check(t, walk(f, b, id, nil, nil), collectErasures(f, b, id, all), (&opened{f: f, keys: id}).unpack(b.Audit[0], dir))
	if b.Facts() != 3 || !all[erased] || b.Retention.due(dayOf(4).UnixMilli()) != "" || b.Retention.due(dayOf(5).UnixMilli()) == "" {
		t.Errorf("%+v", b)
	}
	marks, err := audit.ReadMarks("testdata/0.3-swept/witnessed")
	check(t, err)
	if n, fault, err := audit.Verify(dir, marks); len(marks) != 1 || n != 3 || fault != "" || err != nil {
		t.Errorf("the audit log ends at %d: %s, %v", n, fault, err)
	}
}

// Goal: after an older backup was restored to undo a sweep, the folder keeps the only one with those facts.
func TestARestoredOlderBackupIsNotRemoved(t *testing.T) {
	for _, facts := range []int{3, 230} {
		y := beginYears(t)
		y.live(0, facts)
		y.good(0)
		restored := &store{blocks: slices.Clone(y.s.blocks)}
		y.live(1, 1)
		y.s.sweep(1, only(2))
		y.good(1)
		y.up = map[string]*store{"a": restored}
		_, err := y.on(5)
		if all, _ := y.plain(); !bytes.Contains(all, []byte("<0>1 ")) || !problem.Is(err, NotForgotten) {
			t.Errorf("of %d facts the second is in no backup, or nobody is told: %v", facts, err)
		}
	}
}

func TestACarriedPieceOfGrantsIsNotCalledForgotten(t *testing.T) {
	erasing := "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"grant":"g","erases":true}`)) + ".\n"
	for name, c := range map[string]struct {
		lines    map[string]bool
		erasures string
		fails    bool
	}{
		"nobody is erased":         {},
		"a grant is erased":        {lines: map[string]bool{erasing: true}, fails: true},
		"no process has the grant": {erasures: "e", fails: true},
	} {
		y := beginYears(t)
		y.live(0, 1)
		y.good(0)
		k, last := y.backupRun()
		k.reuse, k.votes.Now = stock{"r": {}}, dayOf(6).UnixMilli()
		last.Records = []Records{{Blob: Blob{File: "r"}, Last: "x", Until: dayOf(900)}}
		b := &Backup{Origins: last.Origins}
		b.Origins[origin].Pieces[0].Erasures.File = c.erasures
		check(t, k.copyRecords(b, last, c.lines), k.recordRetention(b, last))
		if err := k.checkOverdue(term.New(t.Output(), t.Output()), &b.Retention, nil); problem.Is(err, NotForgotten) != c.fails {
			t.Errorf("%s: %v", name, err)
		}
	}
}
