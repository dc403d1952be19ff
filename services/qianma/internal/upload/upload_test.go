package upload

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
)

func TestRowsAddUp(t *testing.T) {
	got := upload(t, config(t.TempDir(), newSite(t)), file(t, 1700))
	check(t, got, 1700)
	if want := []string{"rejected invalid 1", "rejected tube_full 1"}; !slices.Equal(said(got), want) {
		t.Errorf("said %q, want %q", said(got), want)
	}
}

// Killing the uploader at any moment neither loses nor repeats a row: it is
// stopped after every possible number of answers, each time with the next
// answer lost on its way, and then run again.
func TestKilledAnywhere(t *testing.T) {
	path := file(t, 2200)
	for stop := 1; stop <= 5; stop++ {
		s := newSite(t)
		spool := t.TempDir()
		ctx, kill := context.WithCancel(t.Context())
		s.after = func(n int) bool {
			if n == stop {
				kill()
			}
			return n == stop
		}
		if _, err := Run(ctx, config(spool, s), source(path)); !errors.Is(err, ErrSpooled) {
			t.Fatalf("stopped after %d: error %v, want ErrSpooled", stop, err)
		}
		s.with(func() { s.after = nil })
		got := upload(t, config(spool, s), path)
		check(t, got, 2200)
		if got.Accepted != 2200 || len(s.rows) != 2200 {
			t.Errorf("stopped after %d: %d accepted, %d held, want 2200", stop, got.Accepted, len(s.rows))
		}
		kill()
	}
}

// down answers every request but the first n with 503.
func down(n int) func(int, http.ResponseWriter) bool {
	return func(post int, w http.ResponseWriter) bool {
		if post > n {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		return post > n
	}
}

// cutShort uploads the first batch of a file and leaves the rest in the spool.
func cutShort(t *testing.T, s *site, path, spool string) {
	t.Helper()
	s.before = down(1)
	cfg := config(spool, s)
	cfg.GiveUp, cfg.Workers = time.Nanosecond, 1 // the first batch is in the journal before the second is refused
	if _, err := Run(t.Context(), cfg, source(path)); !errors.Is(err, ErrSpooled) {
		t.Fatal(err)
	}
	s.with(func() { s.before = nil })
}

// A journal whose last line was cut off by a crash is read up to there.
func TestTornJournal(t *testing.T) {
	s := newSite(t)
	path, spool := file(t, 1200), t.TempDir()
	cutShort(t, s, path, spool)
	journals, err := filepath.Glob(filepath.Join(spool, "*", "journal.2"))
	if err != nil || len(journals) != 1 {
		t.Fatal(journals, err)
	}
	raw, err := os.ReadFile(journals[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(journals[0], raw[:len(raw)-5], 0o600); err != nil {
		t.Fatal(err)
	}
	check(t, upload(t, config(spool, s), path), 1200)
	if len(s.rows) != 1200 {
		t.Errorf("%d rows held, want 1200", len(s.rows))
	}
}

// A carrier that is gone costs nothing: the other takes the batch.
func TestFailover(t *testing.T) {
	dead, alive := newSite(t), newSite(t)
	dead.Close()
	check(t, upload(t, config(t.TempDir(), dead, alive), file(t, 900)), 900)
}

// TestAPausedNodeHoldsABatchShortly: a node that takes a request and never
// answers, as a stopped process does, costs a batch a little more than the
// wait it had asked for, and the batch goes to the next one. How long it is held
// is read from the request itself: a busy machine adds to every clock.
func TestAPausedNodeHoldsABatchShortly(t *testing.T) {
	stop, asked := make(chan struct{}), make(chan string, 1)
	paused := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case asked <- r.URL.Query().Get("wait"):
		default:
		}
		select {
		case <-stop:
		case <-r.Context().Done():
		}
	}))
	defer paused.Close()
	defer close(stop)
	s := newSite(t)
	cfg := config(t.TempDir(), s)
	cfg.Carriers[0].URLs = []string{paused.URL, s.URL}
	check(t, upload(t, cfg, file(t, 300)), 300)
	if d := <-asked; d != replicationWait.String() || requestLimit > replicationWait+3*time.Second {
		t.Errorf("asked to wait %s, held for %s", d, requestLimit)
	}
}

// A batch that was committed but never replicated stays in the spool, and is
// carried to the surviving carrier later. What is to be mended is told before that.
func TestKeptUntilReplicated(t *testing.T) {
	burning, other := newSite(t), newSite(t)
	burning.level = levelCommitted
	path, spool := file(t, 600), t.TempDir()
	cfg := config(spool, burning)
	cfg.Settle = time.Millisecond
	got, err := Run(t.Context(), cfg, source(path))
	if !errors.Is(err, ErrSpooled) || got.Decided() != got.Rows || got.Replicated != 0 || got.RejectedFile == "" {
		t.Fatalf("%+v, %v: want every row decided and ErrSpooled", got, err)
	}
	burning.Close()
	find := func(string) []Carrier {
		return []Carrier{{Name: "burned", URLs: []string{burning.URL}}, {Name: "other", URLs: []string{other.URL}}}
	}
	files, err := Resume(t.Context(), config(spool), find, func(got *Report, err error) {
		if err != nil {
			t.Fatal(err)
		}
		check(t, got, 600)
	})
	if err != nil || files != 1 || len(other.rows) != 600 {
		t.Errorf("%d files, %v; the surviving carrier holds %d rows, want 600", files, err, len(other.rows))
	}
}

// Nothing answers: the uploader says what is wrong and goes on by itself.
func TestSaysWhatIsWrongAndGoesOn(t *testing.T) {
	s := newSite(t)
	said := make(chan string, 1)
	var healed sync.Once
	s.whole = func(string) (int, string) {
		return http.StatusServiceUnavailable, `{"code":"unavailable","message":"no leader","fix":"wait"}`
	}
	cfg := config(t.TempDir(), s)
	cfg.Progress = func(p Progress) {
		if p.Trouble == "" {
			return
		}
		healed.Do(func() {
			said <- p.Trouble
			go s.with(func() { s.whole = nil })
		})
	}
	check(t, upload(t, cfg, file(t, 40)), 40)
	if text := <-said; !strings.Contains(text, "no leader") || !strings.Contains(text, "spool") {
		t.Errorf("said %q", text)
	}
}

// Goal: a file whose rows are all refused ends after one question a batch, with the
// reason of each row.
func TestAllRowsRefused(t *testing.T) {
	s := newSite(t)
	s.judge = func(string) string { return "rejected invalid_outcome" }
	got := upload(t, config(t.TempDir(), s), file(t, 1200))
	if got.Rejected != 1202 || got.Replicated != 0 || s.posts != 3 {
		t.Errorf("%+v after %d requests, want 1202 rejected after 3", got.Totals, s.posts)
	}
	if want := []string{"rejected invalid 1", "rejected invalid_outcome 1201"}; !slices.Equal(said(got), want) {
		t.Errorf("said %q, want %q", said(got), want)
	}
}

// Goal: whatever makes a province refuse a body costs the row that it is about.
func TestOneBadRowCostsItselfAlone(t *testing.T) {
	for _, code := range []problem.Code{problem.Malformed, problem.TooLarge, problem.UnknownField, "some_rule"} {
		s := newSite(t)
		s.whole = func(body string) (int, string) {
			if strings.Contains(body, "H00000321") || strings.Contains(body, "H00000777") {
				return problem.New(code, "", "").Status(), fmt.Sprintf(`{"code":%q,"message":"m","fix":"f"}`, code)
			}
			return 0, ""
		}
		got := upload(t, config(t.TempDir(), s), file(t, 1100))
		if got.Accepted != 1098 || got.Rejected != 4 || len(s.rows) != 1098 || !slices.Contains(said(got), fmt.Sprintf("rejected %s 2", code)) {
			t.Errorf("%s: %+v, said %q", code, got.Totals, said(got))
		}
	}
}

// Goal: each answer that the APIs give has its verdict, and so have those of what
// may stand between.
func TestEveryRefusalHasItsVerdict(t *testing.T) {
	of := func(codes ...problem.Code) (out [][2]any) {
		for _, c := range codes {
			out = append(out, [2]any{problem.New(c, "", "").Status(), c})
		}
		return out
	}
	for want, cases := range map[failureKind][][2]any{
		failureTemporary: append(of(problem.Overloaded, problem.Unavailable, problem.Unknown, problem.Internal), [][2]any{{408, problem.Code("")}, {502, problem.Code("")}, {520, problem.Code("")}}...),
		failureBadRows:   of(problem.Malformed, problem.UnknownField, problem.TooLarge, problem.Invalid, problem.Conflict, "tube_full", "dose_differs"),
		failureKeyReused: of(problem.KeyReused),
		failureBadCaller: append(of(problem.NotFound, problem.Unauthenticated, problem.Unsupported), [][2]any{{301, problem.Code("")}, {403, problem.Code("forbidden")}, {405, problem.Code("")}, {415, problem.Code("")}}...),
	} {
		for _, c := range cases {
			if got := classifyFailure(c[0].(int), c[1].(problem.Code)); got != want {
				t.Errorf("%v: verdict %d, want %d", c, got, want)
			}
		}
	}
}

// Goal: a province that does not know the caller refuses no row. The upload ends at
// once, says why, and goes on when people have seen to it.
func TestACallerWhoIsRefusedKeepsTheRows(t *testing.T) {
	s := newSite(t)
	s.whole = func(string) (int, string) {
		return http.StatusUnauthorized, `{"code":"unauthenticated","message":"nobody vouches for you","fix":"show your pass"}`
	}
	path, spool := file(t, 900), t.TempDir()
	got, err := Run(t.Context(), config(spool, s), source(path))
	var p *problem.Problem
	if !errors.As(err, &p) || p.Code != problem.Unauthenticated || !strings.Contains(p.Fix, "upload resume") || got.Rejected != 0 || got.RejectedFile != "" {
		t.Fatalf("%+v, %v", got, err)
	}
	s.with(func() { s.whole = nil })
	check(t, upload(t, config(spool, s), path), 900)
}

// Goal: a file that this build cannot read takes nothing of an older build's spool
// with it.
func TestAnUnreadableFileLeavesTheSpoolAlone(t *testing.T) {
	spool := t.TempDir()
	path := write(t, "day.csv", "colour,size\nred,2\n")
	cfg := config(spool, newSite(t))
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	id, err := digest(&cfg, f)
	if err != nil {
		t.Fatal(err)
	}
	home := filepath.Join(spool, id)
	if err := os.Mkdir(home, 0o700); err != nil {
		t.Fatal(err)
	}
	put(t, home, "meta.json", `{"kind":"registrations","source":"day.csv","rows":1,"batch":500}`)
	put(t, home, "rows", "not yet sent")
	if _, err := Run(t.Context(), cfg, source(path)); err == nil || text(t, filepath.Join(home, "rows")) != "not yet sent" {
		t.Errorf("%v", err)
	}
}

// Goal: conflicts and doubts are told as refusals are, also those that an upload heard
// of before it was cut short, though the province calls them duplicates by now.
func TestConflictsAndDoubtsAreTold(t *testing.T) {
	s := newSite(t)
	s.judge = func(row string) string {
		switch {
		case strings.Contains(row, "H00000017"):
			return "conflict sampled_after_test"
		case strings.Contains(row, "H00000600"):
			return "accepted check_digit"
		}
		return ""
	}
	for _, cut := range []bool{false, true} {
		path, spool := file(t, 700), t.TempDir()
		s.with(s.restore)
		if s.posts = 0; cut {
			cutShort(t, s, path, spool)
		}
		got := upload(t, config(spool, s), path)
		if got.Accepted != 700 || got.Conflict != 1 || got.Rejected != 1 || got.Replicated != 701 {
			t.Errorf("%+v", got.Totals)
		}
		if want := []string{"accepted check_digit 1", "conflict sampled_after_test 1", "rejected invalid 1"}; !slices.Equal(said(got), want) {
			t.Fatalf("said %q, want %q", said(got), want)
		}
		if p := got.Groups[1].First[0]; p != (Place{Row: 18, Line: 19, Tube: "T00000001"}) || got.Groups[1].Message != "why" || got.Groups[1].Fix != "how" {
			t.Errorf("%+v", got.Groups[1])
		}
		mend, look := text(t, got.RejectedFile), text(t, got.DoubtfulFile)
		if strings.Count(mend, "\n") != 3 || !strings.Contains(mend, "H00000017,2022-01-10 08:30:00,18,sampled_after_test,why,how") {
			t.Errorf("to mend:\n%s", mend)
		}
		if strings.Count(look, "\n") != 2 || !strings.Contains(look, "H00000600,2022-01-10 08:30:00,601,check_digit,why,how") {
			t.Errorf("to look at:\n%s", look)
		}
	}
}

func text(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// Goal: a file that an earlier build was killed over ends whole. testdata has the spools
// that builds of each format left: one batch in the journal, with a row refused,
// another whose answer was lost.
func TestSpoolsOfEarlierFormats(t *testing.T) {
	for _, c := range []struct {
		old        string
		remembered bool // the province took both batches, and knows their keys
	}{
		{"format1", true}, {"format1", false}, {"format2", true}, {"format2", false}, {"format3", true}, {"format3", false}, {"format4", false},
	} {
		s, spool := newSite(t), t.TempDir()
		if err := os.CopyFS(spool, os.DirFS("testdata/"+c.old)); err != nil {
			t.Fatal(err)
		}
		if c.remembered {
			const id = "9674fc7ab4223bf7e69cc76a1120f67d"
			upload(t, config(t.TempDir(), s), write(t, "booth.csv", text(t, "testdata/format1/"+id+"/rows")))
			keys, bodies := maps.Clone(s.keys), maps.Clone(s.bodies)
			for k, body := range bodies { // under the keys of those builds
				batch := 1
				if strings.Count(body, `"tube"`) == batchRows {
					batch = 0
				}
				s.keys[idempotencyKey(id, batch, 1, "")], s.bodies[idempotencyKey(id, batch, 1, "")] = keys[k], body
			}
		}
		find := func(string) []Carrier { return config("", s).Carriers }
		files, err := Resume(t.Context(), config(spool), find, func(got *Report, err error) {
			if err != nil || got.Accepted != 518 || got.Rejected != 2 || got.Replicated != 518 || len(s.rows) != 518 {
				t.Errorf("%+v: %+v, %v; %d rows held", c, got, err, len(s.rows))
			}
			if err := os.Remove(got.RejectedFile); err != nil {
				t.Error(err)
			}
		})
		if err != nil || files != 1 {
			t.Fatal(files, err)
		}
		if left, err := filepath.Glob(filepath.Join(spool, "*", "[rb]*")); err != nil || len(left) != 0 {
			t.Errorf("rows are left: %q, %v", left, err)
		}
	}
}

// Goal: two processes never send one file; the second says so.
func TestOneUploaderAFile(t *testing.T) {
	s := newSite(t)
	path, spool := file(t, 900), t.TempDir()
	cutShort(t, s, path, spool)
	left, err := pending(spool)
	if err != nil || len(left) != 1 {
		t.Fatal(left, err)
	}
	e, err := openEntry(left[0])
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Run(t.Context(), config(spool, s), source(path)); !problem.Is(err, Busy) {
		t.Errorf("%v, want %s", err, Busy)
	}
	if err := e.close(); err != nil {
		t.Fatal(err)
	}
	check(t, upload(t, config(spool, s), path), 900)
}

// Whatever lies in a block's place is refused in words, or are its rows.
func FuzzBlock(f *testing.F) {
	f.Add(appendRow(nil, &sheet.Row{Number: 1, Line: 2, JSON: []byte("{}"), Cells: []string{"a", ""}}))
	f.Add(appendRow(nil, &sheet.Row{Number: 1, Line: 2, Reject: &sheet.Reject{Row: 1, Code: "c", Message: "m", Fix: "f"}}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		rows, err := decodeRows(raw)
		if err != nil {
			return
		}
		var again []byte
		for i := range rows {
			again = appendRow(again, &rows[i])
		}
		if back, err := decodeRows(again); err != nil || len(back) != len(rows) {
			t.Fatalf("%d rows are %d, %v", len(rows), len(back), err)
		}
	})
}
