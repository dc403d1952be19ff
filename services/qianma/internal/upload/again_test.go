package upload

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/traditionalchinese"

	"qianma/internal/sheet"
)

func voided(string) string { return "rejected registration_voided" }

// Goal: the same file again gets the province's word of now, whatever the spool or the
// province's idempotency keys remember.
func TestTheSameFileAgain(t *testing.T) {
	for name, c := range map[string]struct {
		between func(*site)
		want    Totals
	}{
		"nothing happened": {func(*site) {}, Totals{Rows: 1102, Duplicate: 1100, Rejected: 2, Replicated: 1100}},
		"a tube has room":  {func(s *site) { s.judge = func(string) string { return "" } }, Totals{Rows: 1102, Accepted: 1, Duplicate: 1100, Rejected: 1, Replicated: 1101}},
		"taken back":       {func(s *site) { s.judge = voided }, Totals{Rows: 1102, Rejected: 1102}},
		"restored":         {(*site).restore, Totals{Rows: 1102, Accepted: 1100, Rejected: 2, Replicated: 1100}},
	} {
		for _, spools := range [][2]string{{"a", "a"}, {"a", "b"}} {
			s, path, dir := newSite(t), file(t, 1100), t.TempDir()
			check(t, upload(t, config(filepath.Join(dir, spools[0]), s), path), 1100)
			s.with(func() { c.between(s) })
			if got := upload(t, config(filepath.Join(dir, spools[1]), s), path); got.Totals != c.want {
				t.Errorf("%s, spools %s: %+v, want %+v", name, spools, got.Totals, c.want)
			}
		}
	}
}

// Goal: what release 0.2 kept of a finished file is not believed.
func TestAFinishedEntryOfAnEarlierBuild(t *testing.T) {
	const id = "9674fc7ab4223bf7e69cc76a1120f67d"
	s, spool := newSite(t), t.TempDir()
	path := write(t, "booth.csv", text(t, "testdata/format1/"+id+"/rows"))
	upload(t, config(t.TempDir(), s), path)
	must(t, os.CopyFS(spool, os.DirFS("testdata/format3")))
	must(t, os.Remove(filepath.Join(spool, id, blocksFile)))
	if got := upload(t, config(spool, s), path); got.Duplicate != 518 || got.Accepted != 0 || exists(filepath.Join(spool, id)) {
		t.Errorf("%+v", got.Totals)
	}
}

// Goal: an upload that goes on believes neither its journal nor a replayed receipt.
// Method: the first batch is in the journal, the answer to the second was lost.
func TestAResumedUploadAsksAgain(t *testing.T) {
	for name, c := range map[string]struct {
		between func(*site)
		want    Totals
		held    int
	}{
		"taken back": {func(s *site) { s.judge = voided }, Totals{Rows: 1202, Rejected: 1202}, 1000},
		"restored":   {(*site).restore, Totals{Rows: 1202, Accepted: 1200, Rejected: 2, Replicated: 1200}, 1200},
		"away":       {func(s *site) { s.before = down(0) }, Totals{Rows: 1202}, 1000},
	} {
		s, spool := newSite(t), t.TempDir()
		ctx, kill := context.WithCancel(t.Context())
		s.after = func(n int) bool {
			if n == 2 {
				kill()
			}
			return n == 2
		}
		cfg := config(spool, s)
		cfg.Workers, cfg.GiveUp = 1, 1
		if _, err := Run(ctx, cfg, source(file(t, 1200))); !errors.Is(err, ErrSpooled) {
			t.Fatal(err)
		}
		kill()
		s.with(func() { c.between(s) })
		files, err := Resume(t.Context(), cfg, func(string) []Carrier { return cfg.Carriers }, func(got *Report, err error) {
			if got.Totals != c.want || len(s.rows) != c.held || (err != nil) != (name == "away") {
				t.Errorf("%s: %+v, %v; %d rows held", name, got.Totals, err, len(s.rows))
			}
			if name == "taken back" && !strings.Contains(text(t, got.RejectedFile), "--set revision=2") {
				t.Error("the way back is not told")
			}
		})
		if err != nil || files != 1 {
			t.Fatal(files, err)
		}
	}
}

// Goal: a province that is restored while an upload waits for it gets the rows again
// that it had acknowledged. One that was only away is not sent them twice.
func TestAProvinceIsRestoredUnderAnUpload(t *testing.T) {
	for restored, posts := range map[bool]int{true: 6, false: 4} {
		s := newSite(t)
		s.before = func(n int, w http.ResponseWriter) bool {
			if n == 3 && restored {
				s.restore()
			}
			return n == 3 && down(0)(n, w)
		}
		cfg := config(t.TempDir(), s)
		cfg.Workers = 1
		check(t, upload(t, cfg, file(t, 1200)), 1200)
		if len(s.rows) != 1200 || s.posts != posts {
			t.Errorf("restored %t: %d rows held after %d requests, want 1200 after %d", restored, len(s.rows), s.posts, posts)
		}
	}
}

// Goal: an upload that an overload drives to another origin does not add its acknowledged batches to that overload.
func TestAnOverloadIsNotTakenForARestore(t *testing.T) {
	s := newSite(t)
	s.before = func(n int, w http.ResponseWriter) bool {
		if n == 3 {
			s.life++ // a new origin
			refuse(w, 0)
		}
		return n == 3
	}
	cfg := config(t.TempDir(), s)
	cfg.Workers = 1
	check(t, upload(t, cfg, file(t, 1200)), 1200)
	if s.posts != 4 {
		t.Errorf("%d requests, want 4", s.posts)
	}
}

// Goal: whatever two answers say of a batch, the sum adds up, the later one decides what
// is held, and each conflict is counted as often as it is named.
func TestARepeatKeepsTheSum(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	some := func() *outcome {
		var a answer
		for row := range 6 {
			switch random.IntN(5) {
			case 0:
				a.Accepted++
			case 1:
				a.Duplicate++
			case 2:
				a.Accepted++
				a.addNotice(Notice{Status: statusAccepted}, row)
			case 3:
				a.Conflict++
				a.addNotice(Notice{Status: statusConflict}, row)
			default:
				a.Rejected++
				a.addNotice(Notice{Status: statusRejected}, row)
			}
		}
		return &outcome{counts: a.counts, Told: a.notices}
	}
	for range 2000 {
		old, o := some(), some()
		now := o.counts
		o.mergeEarlier(old)
		named := map[string]int{}
		for _, told := range o.Told {
			named[told.Status] += len(told.Rows)
		}
		if o.storedCount() != now.storedCount() || o.Rejected != now.Rejected || o.Duplicate < 0 ||
			named[statusRejected] != o.Rejected || named[statusConflict] != o.Conflict || named[statusAccepted] > o.Accepted {
			t.Fatalf("%+v after %+v is %+v", now, old, o)
		}
	}
}

// Goal: the way back that a voided row is told works for each kind that can be taken back.
func TestTheWayBackOfAVoidedRow(t *testing.T) {
	for kind, rows := range map[string]string{
		"registrations": header + "T0001,10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n",
		"results":       results + result("T0001"),
		"doses":         "document_kind,document_number,product,batch,dose,site,day\nhk_macau_permit,H00000001,x,b,1,s1,2022-01-10\n",
	} {
		s := newSite(t)
		s.judge = func(row string) string {
			if strings.Contains(row, `"revision":2`) {
				return ""
			}
			return voided(row)
		}
		cfg := config(t.TempDir(), s)
		cfg.Kind = sheet.Kinds[kind]
		first := upload(t, cfg, write(t, "day.csv", rows))
		cfg.Reading.Set = map[string]string{"revision": "2"}
		if got := upload(t, cfg, first.RejectedFile); got.Accepted != 1 {
			t.Errorf("%s: %+v, said %q", kind, got.Totals, said(got))
		}
	}
}

// Goal: each option by which a file is read, also one that is added later, makes it
// another upload.
func TestOptionsNameAnEntry(t *testing.T) {
	name := func(opt sheet.Options) string {
		id, err := digest(&Config{Reading: opt}, strings.NewReader("rows"))
		must(t, err)
		return id
	}
	names := []string{name(sheet.Options{})}
	for option := range reflect.TypeFor[sheet.Options]().Fields() {
		if option.Name == "Published" || option.Name == "Vaccines" { // the province's word, not the sender's: an upload that goes on may have a newer one
			continue
		}
		if !option.IsExported() { // no upload can set it
			continue
		}
		var opt sheet.Options
		switch v := reflect.ValueOf(&opt).Elem().FieldByIndex(option.Index); v.Kind() {
		case reflect.Map:
			v.Set(reflect.MakeMap(v.Type()))
			v.SetMapIndex(reflect.Zero(v.Type().Key()), reflect.Zero(v.Type().Elem()))
		case reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		case reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
		case reflect.String:
			v.SetString("x")
		case reflect.Bool:
			v.SetBool(true)
		case reflect.Interface: // an encoding, which prints as its name
			v.Set(reflect.ValueOf(traditionalchinese.Big5))
		default:
			t.Fatalf("%s: see that digest prints such a value by its content, and set one here", option.Name)
		}
		if slices.Contains(names, name(opt)) {
			t.Errorf("%s is no part of an entry's name", option.Name)
		}
		names = append(names, name(opt))
	}
}

// Goal: going on with another lab's pass stops and loses nothing, while rows that were
// another lab's all along are only rejected.
func TestResumeWithAnotherPass(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	own := func(row string) string {
		if strings.Contains(row, "H00000007") {
			return "rejected scope_forbidden"
		}
		return ""
	}
	s.judge = own
	cutShort(t, s, file(t, 1200), spool)
	cfg := config(spool, s)
	goOn := func(judge func(string) string) (got *Report, stopped error) {
		s.with(func() { s.judge = judge })
		files, err := Resume(t.Context(), cfg, func(string) []Carrier { return cfg.Carriers }, func(r *Report, err error) { got, stopped = r, err })
		if err != nil || files != 1 {
			t.Fatal(files, err)
		}
		return got, stopped
	}
	if got, err := goOn(func(string) string { return "rejected scope_forbidden" }); err == nil || !strings.Contains(err.Error(), "safe in the spool") || got.RejectedFile != "" {
		t.Fatalf("with another pass: %+v, %v", got, err)
	}
	if got, err := goOn(own); err != nil || got.Totals != (Totals{Rows: 1202, Accepted: 1200, Rejected: 2, Replicated: 1200}) {
		t.Errorf("with its own pass: %+v, %v", got.Totals, err)
	}
}

func TestAResumedListIsSaidToWait(t *testing.T) {
	alone, other, dir := newSite(t), newSite(t), t.TempDir()
	alone.level = levelCommitted
	put(t, dir, "a.csv", "document,reason,source,reference,evidence,list\n11010519491231002X,close_contact,520103,G1,train,f_1\n")
	cfg := config(t.TempDir(), alone)
	cfg.Kind, cfg.Settle = sheet.Restrictions, 1
	if _, err := Run(t.Context(), cfg, source(filepath.Join(dir, "a.csv"))); !errors.Is(err, ErrSpooled) {
		t.Fatal(err)
	}
	find := func(string) []Carrier { return config("", other).Carriers }
	files, err := Resume(t.Context(), config(cfg.Spool), find, func(r *Report, err error) {
		if err != nil || !strings.Contains(strings.Join(r.Notes, " "), "until a second person approves") {
			t.Errorf("%+v, %v", r, err)
		}
	})
	if err != nil || files != 1 {
		t.Errorf("%d files, %v", files, err)
	}
}
