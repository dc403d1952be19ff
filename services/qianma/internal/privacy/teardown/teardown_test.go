package teardown

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/province"
)

var (
	began    = time.Date(2023, 3, 2, 2, 0, 0, 0, time.UTC)
	personal = []string{"unicom/unicom-vaccine-1/replica/damaged/1.sst", "mobile/mobile-display-9/looks/day/1.jsonl", "secrets/person.key", "secrets/contact.key.old",
		"ca/backup.key", "spool/a/blocks", "parcels/" + strings.Repeat("a", 32) + "/secrets/person.key", "secrets/.new-17", "monitoring/metrics.pass"}
	logs      = []string{"unicom/unicom-vaccine-1/audit/0.log", "unicom/unicom-vaccine-1/audit-copies/p/0/0.log", "audit-archive/p/audit/0.log"}
	strangers = []string{"notes.txt", "secrets/bank.key", "logs/nginx.log", "unicom/contract.pdf", "unicom/unicom-vaccine-1/notes.txt", "photos/replica/a",
		"monitoring/prometheus.yml", "hosts", "lost+found/12", "closing/audit.csv"}
)

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

type fixture struct {
	*Directory
	t       *testing.T
	clock   *clocktest.Manual
	mandate *Mandate
}

// newFixture is a directory with files of each fate, and a mandate to destroy it.
func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, clock: clocktest.NewManual(began)}
	f.Directory = &Directory{Layout: province.Layout(t.TempDir()), Clock: f.clock, Stop: func(context.Context) error { return nil }}
	for _, name := range slices.Concat(personal, logs, strangers) {
		check(errors.Join(os.MkdirAll(filepath.Dir(f.path(name)), 0o700), os.WriteFile(f.path(name), []byte("x"), 0o600)))
	}
	for _, carrier := range province.Carriers {
		must(access.EnsureIssuer(f.Secrets(), carrier, began))
		f.Processes = append(f.Processes, topology.Process{Name: carrier + "-vaccine-1", Carrier: carrier, Subsystem: "vaccine"})
	}
	f.mandate = &Mandate{At: began, Marks: map[string]Mark{"unicom/vaccine/0/1": {7, "ab"}}, Doses: &Export{7, "cd"}, Warrant: displaypb.Warrant{
		Province: "guizhou", AuditDays: 184, Hosts: []displaypb.ClosingHost{{Name: "u1", Processes: []string{"unicom-vaccine-1"}, Key: must(f.Offer(t.Context())).Key}},
		Order: displaypb.ClosingOrder{ID: "01", At: began.Add(-time.Hour), Operator: "li", Approver: "wu", Reason: "疫情结束 <&>", WaitSeconds: 60, DosesTo: "CDC", DosesKey: "age1", Backups: []string{"/mnt"}},
	}}
	f.sign()
	return f
}

func (f *fixture) sign() {
	w := &f.mandate.Warrant
	w.Signatures = map[string][]byte{}
	for _, carrier := range province.Carriers {
		w.Signatures[carrier] = must(must(access.OpenKeys(f.Secrets(), carrier)).SignStatement(w.Text()))
	}
}

func (f *fixture) path(name string) string { return filepath.Join(string(f.Layout), name) }

func (f *fixture) has(want bool, names ...[]string) {
	f.t.Helper()
	for _, name := range slices.Concat(names...) {
		if _, err := os.Lstat(f.path(name)); (err == nil) != want {
			f.t.Errorf("%s is there: %t", name, !want)
		}
	}
}

func (f *fixture) certificate() *Certificate {
	return &Certificate{Format: Format, Mandate: *f.mandate, Receipts: []Receipt{must(f.Destroy(f.t.Context(), f.mandate))},
		Backups: []Place{{"/mnt", 1, 2}}, Outside: []Outside{{"secrets", "in a safe", "zhao"}}}
}

func TestNothingGoesWithoutProof(t *testing.T) {
	for name, spoil := range map[string]func(*fixture, *displaypb.Warrant){
		"one carrier":       func(_ *fixture, w *displaypb.Warrant) { delete(w.Signatures, "mobile") },
		"one carrier twice": func(_ *fixture, w *displaypb.Warrant) { w.Signatures["mobile"] = w.Signatures["unicom"] },
		"a changed order":   func(_ *fixture, w *displaypb.Warrant) { w.Order.DosesTo = "" },
		"another host's":    func(f *fixture, w *displaypb.Warrant) { w.Hosts[0].Key = "00"; f.sign() },
		"no export":         func(f *fixture, _ *displaypb.Warrant) { f.mandate.Doses = nil },
		"a distrusted key":  func(f *fixture, _ *displaypb.Warrant) { check(access.RotateIssuer(f.Secrets(), "mobile", began, true)) },
	} {
		f := newFixture(t)
		spoil(f, &f.mandate.Warrant)
		if _, err := f.Destroy(t.Context(), f.mandate); !problem.Is(err, Unproved) || f.IsClosed() {
			t.Errorf("%s: %v", name, err)
		}
		f.has(true, personal)
	}
}

func TestNothingGoesThroughALink(t *testing.T) {
	for _, name := range []string{"unicom", "spool", "unicom/unicom-vaccine-1/replica/damaged"} {
		f, elsewhere := newFixture(t), filepath.Join(t.TempDir(), "disk")
		check(errors.Join(os.Rename(f.path(name), elsewhere), os.Symlink(elsewhere, f.path(name))))
		_, offered := f.Offer(t.Context())
		if _, err := f.Destroy(t.Context(), f.mandate); !problem.Is(offered, problem.Conflict) || !problem.Is(err, problem.Conflict) {
			t.Errorf("%s: %v, then %v", name, offered, err)
		}
		f.has(true, personal)
	}
}

// The first step is interrupted before the processes have stopped, and before the receipt is signed.
func TestBothStepsCanBeRepeated(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	stop := f.Stop
	f.Stop = func(context.Context) error { return errors.New("power cut") }
	if _, err := f.Destroy(ctx, f.mandate); err == nil {
		t.Fatal("destroyed under running processes")
	}
	f.has(true, personal)
	if _, err := province.OpenHome(string(f.Layout), province.Wish{}, nil); !problem.Is(err, province.Closed) {
		t.Errorf("a start: %v", err)
	}
	f.Stop = stop
	f.clock.Set(began.AddDate(-5, 0, 0)) // which must not shorten the audit's period
	unsigned := must(f.Destroy(ctx, f.mandate))
	unsigned.Signature = nil
	check(errors.Join(Save(f.ReceiptFile(Data), unsigned), os.WriteFile(f.path("secrets/person.key"), nil, 0o600)))
	r := must(f.Destroy(ctx, f.mandate))
	if err := f.mandate.VerifyReceipts(Data, []Receipt{r}); err != nil || r.Files != len(personal) || r.Foreign != len(strangers) || len(r.Keys) != 3 {
		t.Errorf("%+v: %v", r, err)
	}
	f.has(false, personal)

	other := *f.mandate
	other.Marks = nil
	if _, err := f.Destroy(ctx, &other); err == nil {
		t.Error("a receipt for other marks")
	}
	for days, today := range map[int]string{183: "2023-09-01", 3650: "2023-03-03"} {
		f.clock.Set(began.AddDate(0, 0, days))
		if _, err := f.EndAudit(ctx, today); err == nil {
			t.Errorf("the audit ended on %s", today)
		}
	}
	f.has(true, logs)
	f.clock.Set(began.AddDate(0, 0, 184))
	for range 2 {
		check(f.mandate.VerifyReceipts(Audit, []Receipt{must(f.EndAudit(ctx, "2023-09-02"))}))
	}
	f.has(false, logs, []string{"secrets/issuer-unicom.key", "closing/" + keyFile})
	f.has(true, strangers)
}

func TestAMissingHostFails(t *testing.T) {
	f := newFixture(t)
	f.mandate.Warrant.Hosts = append(f.mandate.Warrant.Hosts, displaypb.ClosingHost{Name: "m1"})
	f.sign()
	c := f.certificate()
	_, refused := f.Sign(t.Context(), c)
	for _, err := range []error{refused, must(f.Trust()).Verify(c)} {
		if err == nil || !strings.Contains(err.Error(), "host m1 is missing") {
			t.Error(err)
		}
	}
}

// The sample is of format 1, and has every field. It must verify for ever, and with no byte changed.
func TestEveryChangedByteFails(t *testing.T) {
	trust, raw := must(ReadTrust("testdata/issuers.json")), must(os.ReadFile("testdata/certificate.json"))
	verify := func(trust Trust) error {
		c, err := parseExact[Certificate]("the sample", raw)
		if err != nil {
			return err
		}
		return trust.Verify(c)
	}
	check(verify(trust))
	if verify(must(newFixture(t).Trust())) == nil {
		t.Error("it holds under another province's keys")
	}
	for i := range raw {
		bit := byte(1) << (i % 6)
		if raw[i] ^= bit; verify(trust) == nil {
			t.Errorf("byte %d may change", i)
		}
		raw[i] ^= bit
	}
}

func TestARetiredProcessLosesItsStoresAlone(t *testing.T) {
	dir := string(newFixture(t).Layout)
	for _, process := range []string{"unicom-vaccine-1", "unicom-vaccine-1", "secrets", ".", "photos"} {
		check(Retire(dir, process))
	}
	for _, name := range slices.Concat(personal, logs, strangers) {
		if _, err := os.Stat(filepath.Join(dir, name)); (err != nil) != (name == personal[0]) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestARetiredProcessLosesItsKeysOfTheDay(t *testing.T) {
	dir := string(newFixture(t).Layout)
	keys := filepath.Join(dir, "unicom", "unicom-places-1", "days")
	check(os.MkdirAll(keys, 0o700))
	check(os.WriteFile(filepath.Join(keys, "left.json"), nil, 0o600))
	check(Retire(dir, "unicom-places-1"))
	if _, err := os.Stat(keys); err == nil {
		t.Error("they are left")
	}
}

func TestARetiredProcessLosesItsMirrorAndOutbox(t *testing.T) {
	dir := string(newFixture(t).Layout)
	for process, name := range map[string]string{"unicom-codeserver-1": "mirror", "unicom-display-1": "outbox"} {
		store := filepath.Join(dir, "unicom", process, name)
		check(os.MkdirAll(store, 0o700))
		check(os.WriteFile(filepath.Join(store, "1.sst"), nil, 0o600))
		check(Retire(dir, process))
		if _, err := os.Stat(store); err == nil {
			t.Errorf("the %s of %s is left", name, process)
		}
	}
}

func TestTheProxiesFilesAreKnown(t *testing.T) {
	entry := fs.FileInfoToDirEntry(must(os.Stat("files.go")))
	for name, want := range map[string]fate{"secrets/proxy.key": withData, "proxies.json": stays, "secrets/icp-filing.txt": stays} {
		if got := fateOf("", name, entry); got != want {
			t.Errorf("%s has fate %d, want %d", name, got, want)
		}
	}
}
