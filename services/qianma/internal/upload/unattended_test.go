package upload

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

func tokenUntil(end time.Time, serial int) string {
	part := base64.RawURLEncoding.EncodeToString
	return part([]byte(`{"alg":"EdDSA"}`)) + "." + part(fmt.Appendf(nil, `{"roles":["booth","lab"],"exp":%d,"jti":"%d"}`, end.Unix(), serial)) + ".c2ln"
}

// enrolledFolder is a folder as `qianma access enrol` of release 0.4 left it, with an expired token.
func enrolledFolder(t *testing.T) string {
	dir := t.TempDir()
	put(t, dir, "device.key", `{"grant":"g","seed":"`+base64.StdEncoding.EncodeToString(make([]byte, ed25519.SeedSize))+`"}`)
	put(t, dir, "pass", tokenUntil(time.Now().Add(-time.Hour), 0))
	return dir
}

// Each token is good for two batches. One carrier goes down after the first batch, and the watcher is stopped
// while the answer to the fourth is under way.
func TestWatchSurvivesItsTokenACarrierAndARestart(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var batches atomic.Int64
	end := time.Now().Add(time.Hour)
	carrier := func(lasts int64) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch valid := tokenUntil(end, int(batches.Load()/2)); {
			case batches.Load() >= lasts:
				panic(http.ErrAbortHandler)
			case r.URL.Path == "/v1/access/passes":
				fmt.Fprintf(w, `{"pass":%q}`, valid)
			case r.URL.Path == "/v1/tests":
				fmt.Fprint(w, influenza)
			case r.Header.Get("Authorization") != "Bearer "+valid:
				http.Error(w, `{"code":"pass_expired","message":"m"}`, http.StatusUnauthorized)
			default:
				if s.serve(w, r); batches.Add(1) == 4 {
					stop()
				}
			}
		}))
		t.Cleanup(server.Close)
		return server.URL
	}
	flags := Flags{Pass: filepath.Join(enrolledFolder(t), "pass"), Endpoint: []string{"unicom/nucleic=" + carrier(1), "mobile/nucleic=" + carrier(1000)}}
	put(t, dir, "day.csv", text(t, file(t, 3000)))
	var said bytes.Buffer
	for _, ctx := range []context.Context{ctx, t.Context()} {
		t.Chdir(t.TempDir())
		c := watchCommand{options: options{Flags: flags, Workers: 1, Settle: time.Minute}, Dir: dir, Once: true}
		if err := c.Run(ctx, term.New(&said, &said)); !errors.Is(err, cmp.Or[error](ctx.Err(), refusedRows{})) {
			t.Fatal(err, &said)
		}
	}
	if !strings.Contains(said.String(), "accepted 3000 + duplicate 0") || !slices.Contains(tree(t, dir), "done/day.csv") {
		t.Error(&said)
	}
}

// Ten files are at one carrier only, and all are due for a retry when the eleventh arrives.
func TestANewFileDoesNotWaitForTheBacklogOfALostCarrier(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	s.with(func() { s.level = levelCommitted })
	w, told := watch(t, dir, s)
	w.cfg.Settle, w.quiet = time.Millisecond, 0
	add := func(first, last int) {
		t.Helper()
		for n := first; n <= last; n++ {
			put(t, dir, fmt.Sprintf("%02d.csv", n), results+fmt.Sprintf("T%04d,L,positive,2022-01-10 12:00,2022-01-10 13:00\n", n))
		}
		for _, f := range w.seen {
			f.retryAt = time.Now().Add(-time.Second)
		}
		*told, w.backlog.nextTurn = nil, time.Time{}
		if err := w.run(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	add(1, 10)
	add(11, 11)
	if len(*told) != 2 || !strings.HasPrefix((*told)[1], "11.csv") {
		t.Errorf("want one retry and then the new file, got %q", *told)
	}
	s.with(func() { s.level = levelReplicated })
	add(12, 12)
	add(13, 13)
	if done := tree(t, filepath.Join(dir, "done")); len(done) != 13 {
		t.Error(done)
	}
}

// Release 0.4 kept both below the working directory. Once seen, they are found from any directory.
func TestProfilesAndSpoolsOfTheOldPlaceAreFound(t *testing.T) {
	old, n, pass := t.TempDir(), newNucleic(t, influenza), enrolledFolder(t)
	if err := os.CopyFS(filepath.Join(old, "data", "spool"), os.DirFS("testdata/format4")); err != nil {
		t.Fatal(err)
	}
	confirmResults(t, reading.Store{Profiles: filepath.Join(old, "data", "spool", "profiles")}, results)
	for _, dir := range []string{old, t.TempDir()} {
		t.Chdir(dir)
		o := options{Flags: Flags{Pass: pass, Endpoint: n.flags.Endpoint}}
		cfg, _, err := o.config(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var store reading.Store
		store.Within(o.home)
		profiles, _ := store.All()
		entries, _ := cfg.unfinished()
		if cfg.Spool != filepath.Join(pass, "spool") || len(profiles) != 1 || len(entries) != 1 {
			t.Error(cfg.Spool, profiles, entries)
		}
	}
}

func TestADamagedListOfOldPlacesIsReportedAndKept(t *testing.T) {
	const damaged = `["D:\lis\data\spool"]`
	o := options{Flags: newNucleic(t, influenza).flags}
	o.Pass = enrolledFolder(t)
	put(t, o.Pass, "earlier-spools.json", damaged)
	if err := os.Mkdir(filepath.Join(o.Data, "spool"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, _, err := o.config(t.Context())
	if kept := text(t, filepath.Join(o.Pass, "earlier-spools.json")); !problem.Is(err, "earlier_spools_unreadable") || kept != damaged {
		t.Error(err, kept)
	}
}

func TestAChangedLayoutWaitsInTheWatchedFolder(t *testing.T) {
	const head, row = "条码,实验室,结果,检测时间,报告时间,备注", "\nT0001,L,阴性,2022-01-10 12:00,2022-01-10 13:00,勿发"
	const wider = head + ",床号,性别,年龄" + row + ",3,男,40\n"
	s, dir, store := newSite(t), t.TempDir(), reading.Store{Profiles: filepath.Join(t.TempDir(), "profiles")}
	put(t, dir, "day.csv", wider)
	leaves := func(want ...string) {
		t.Helper()
		w, told := watch(t, dir, s)
		w.store = store
		if err := w.run(t.Context()); err != nil || !slices.Equal(tree(t, dir), want) || len(s.rows) > 0 {
			t.Fatal(err, tree(t, dir), *told)
		}
	}
	leaves("day.csv") // the folder of profiles does not exist
	confirmResults(t, store, head+row+"\n", "备注:勿发=omit")
	leaves("day.csv", "failed/day.csv.waiting.txt")
	confirmResults(t, store, wider)
	leaves("done/day.csv", "failed/day.csv.omitted.csv")
}

func TestSwabsGoUpBeforeTheResultsOfTheirFile(t *testing.T) {
	const swab = ",1,S,11010519491231002X,2022-01-10 08:00,"
	n, dir := newNucleic(t, influenza), t.TempDir()
	put(t, dir, "day.csv", "条码,混采方式,采样点,身份证号,采样时间,实验室,结果,检测时间,报告时间\nT0001"+swab+"L,阳性,2022-01-10 12:00,2022-01-10 13:00\nT0002"+swab+",,,\n")
	c := watchCommand{options: options{Flags: n.flags, Settle: time.Minute, StrictNotes: true}, Dir: dir, Once: true}
	var said bytes.Buffer
	if err := c.Run(t.Context(), term.New(&said, &said)); err != nil || n.held() != 3 || !strings.HasPrefix(n.all(), registrationsPath) {
		t.Error(err, &said, n.all())
	}
}

// The swabs can be read, and the results lack their lab.
func TestAFileWhoseResultsWereNotSentIsNotDone(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	put(t, dir, "day.csv", "结果,报告时间,"+header+"阳性,2022-01-10 13:00,T0001,10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n")
	w, _ := watch(t, dir, s)
	if err := w.run(t.Context()); err != nil || len(s.rows) != 1 || !slices.Contains(tree(t, dir), "failed/day.csv.reason.txt") {
		t.Error(err, s.rows, tree(t, dir))
	}
}

// The entry has format 5, and its warning survives a resumption.
func TestASwabWithANewRemarkIsSentAndListed(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	cfg := config(spool, s)
	cfg.Reading.Profile = &profile.Profile{Kind: cfg.Kind.Name, Columns: map[string]profile.Column{"备注": {Role: profile.Watched}}}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	path := write(t, "day.csv", "备注,"+header+"3栋402,T0001,10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n")
	if _, err := Run(ended, cfg, source(path)); !errors.Is(err, ErrSpooled) {
		t.Fatal(err)
	}
	homes, _ := pending(spool)
	if m, err := metaOf(homes[0]); m.Format != 6 {
		t.Fatal(m, err)
	}
	r, err := resume(t.Context(), cfg, func(string) []Carrier { return cfg.Carriers }, homes[0])
	if err != nil || r.Replicated != 1 || !strings.Contains(text(t, r.DoubtfulFile), "new_value") {
		t.Error(r, err)
	}
}

func TestAStoredRowWithAWarningOpens(t *testing.T) {
	rows, err := decodeRows([]byte("\x01\x02\x00\x02{}\x00\x03\x09new_value\x01m\x01f"))
	if err != nil || rows[0].Reject != nil || rows[0].Warning.Code != "new_value" || string(rows[0].JSON) != "{}" {
		t.Error(rows, err)
	}
}

// As on Windows: Excel holds the file open for writing, beside its owner file.
func TestAFileThatExcelShowsIsSentOnceAndMovedLater(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	put(t, dir, "day.csv", results+"T0001,L,negative,2022-01-10 12:00,2022-01-10 13:00\n")
	put(t, dir, "~$day.csv", "")
	excel, err := os.OpenFile(filepath.Join(dir, "day.csv"), os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer excel.Close()
	if !beingWritten(excel.Name()) {
		t.Skip("this file system has no leases")
	}
	w, told := watch(t, dir, s)
	w.viewersHoldFiles = true
	for _, want := range []string{"day.csv", "done/day.csv"} {
		if err := w.run(t.Context()); err != nil || s.posts != 1 || !slices.Contains(tree(t, dir), want) {
			t.Fatal(err, s.posts, tree(t, dir), *told)
		}
		_ = excel.Close()
	}
}
