//go:build system

package systemtest

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// TestEndToEnd is the straight path through a new province.
func TestEndToEnd(t *testing.T) {
	w := newWorld(t)
	w.enforced = true
	printed := w.up()
	w.run("only the printed links sign in", func(t *testing.T, w *world) { onlyLinksSignIn(t, w, printed) })
	w.run("what the pages tell a newcomer to type", examplesWork)
	w.run("upload at one carrier, colour at the other", uploadHereColourThere)
	w.must("down", "--wait", patience.String())
	w.enforced = false // a restart with --access observe serves what sends no access tokens
	w.up()
	w.run("code servers follow positives", codeServersFollowPositives)
	w.run("code servers outlive the displays", codeServersOutliveDisplays)
}

// TestProvince walks the failure table on one province. The scenarios follow
// one another on purpose: each starts from what the one before left behind,
// and each ends with the proof that all replicas hold the same facts.
func TestProvince(t *testing.T) {
	t.Parallel()
	w := startObserving(t)
	for _, s := range []struct {
		name string
		run  func(*testing.T, *world)
	}{
		{"upload at one carrier, colour at the other", uploadHereColourThere},
		{"on call: probe, status, logs and trace", onCall},
		{"the leader dies while rows arrive, and another node after it", leaderDies},
		{"all of nucleic is gone at both carriers", nucleicGone},
		{"a JetStream store is deleted under load", brokerStoreDeleted},
		{"every profile of load, and its ledger is exact", everyLoad},
		{"etcd and NATS are gone at both carriers", backbonesGone},
		{"a carrier is destroyed with its disks", carrierDestroyed},
		{"nothing on disk tells about anybody", saysNothing}, // the last: it takes the province down
	} {
		if !w.run(s.name, s.run) {
			return
		}
	}
}

func uploadHereColourThere(t *testing.T, w *world) {
	day := w.day(20_000, 1)
	registrations, doses := filepath.Join(day, "registrations.csv"), filepath.Join(day, "doses.csv")
	accepted, duplicate, _, _, rows := totals(t, w.upload("registrations", registrations, "--carrier", "unicom"))
	if accepted+duplicate != rows { // duplicate: a batch whose answer came too late was sent to the other carrier as well
		t.Errorf("%d of %d registrations accepted, %d as duplicates", accepted, rows, duplicate)
	}
	totals(t, w.upload("results", filepath.Join(day, "results.csv"), "--carrier", "mobile"))
	totals(t, w.upload("doses", doses, "--carrier", "mobile"))
	w.equal()
	for _, d := range people(t, day, 20) {
		w.sameCode(t, d)
	}
}

// sameCode wants both carriers to show one person the same code, and the token
// to verify with no network. A display that had no answer in time from a middle
// store of a busy machine shows less, and is asked again.
func (w *world) sameCode(t *testing.T, d document) {
	t.Helper()
	var both map[string]answer
	eventually(t, "both carriers show the same test of a person who was tested", func() (same bool) {
		var err error
		both, err = w.code(d)
		if same = err == nil && len(both) == 2 && both["unicom"].Nucleic != nil && both["unicom"].gist() == both["mobile"].gist(); !same {
			t.Logf("unicom shows %s, mobile shows %s, %v", both["unicom"].gist(), both["mobile"].gist(), err)
		}
		return same
	})
	if out := w.must("code", "verify", both["mobile"].Token); !strings.HasPrefix(out, "valid") {
		t.Error(out)
	}
}

func leaderDies(t *testing.T, w *world) {
	upload := w.uploading(15_000, 2, "--carrier", "unicom", "--workers", "1")
	first := w.leader("unicom", "nucleic")
	w.must("kill", first)
	eventually(t, first+" is back", func() bool { return w.marks(first).Process != "" })
	second := "unicom-nucleic-1"
	if first == second {
		second = "unicom-nucleic-2"
	}
	w.must("kill", second)
	accepted, duplicate, _, _, rows := totals(t, upload.finish())
	if accepted+duplicate != rows {
		t.Errorf("%d accepted and %d duplicate of %d rows", accepted, duplicate, rows)
	}
	w.equal()
}

// everyLoad runs each profile for a moment. What it asks is that the ledger is
// exact, that nothing stays unknown, and that nobody was left out; how fast it
// went is not asked here, so a missed objective (exit code 1) and a generator that
// had too little of a busy machine (3) are no failures.
func everyLoad(t *testing.T, w *world) {
	for _, profile := range []string{"scan", "batch", "display", "verify", "day", "surge", "midnight", "preload"} {
		result := w.load(profile)
		// A machine that is busy enough has nodes turn requests away, and the load
		// give them up: more of it then.
		for n := 1; n < 5 && result.unwell(profile) != "" && !result.broken(); n++ {
			t.Logf("load %s: %s: %+v", profile, result.unwell(profile), result)
			result = w.load(profile)
		}
		if why := result.unwell(profile); why != "" {
			t.Errorf("load %s: %s: %+v", profile, why, result)
		}
	}
	w.equal()
}

// loadPeople is the population of everyLoad's runs.
const loadPeople = 3000

// tally is what a load counted.
type tally struct {
	Sent, Acked, Failed, Unknown, Dropped, Lost, Wrong, Repeated int
	RepeatedChecked                                              bool `json:"repeated_checked"`
	Ledger                                                       *struct{ Acked, Checked, Visible int }
}

func (r tally) broken() bool { return r.Lost+r.Wrong+r.Repeated > 0 }

// unwell says what is wrong with a load; nothing, if it is as it must be.
func (r tally) unwell(profile string) string {
	refusing := profile == "surge" || profile == "midnight" // past capacity a refusal is an answer
	writes := profile != "display" && profile != "verify" && profile != "midnight"
	switch l := r.Ledger; {
	case r.broken():
		return "something is lost, wrong or repeated"
	case r.Acked == 0 || r.Failed > 0 && !refusing:
		return "too little was acknowledged"
	case r.Unknown+r.Dropped > 0:
		return "something is unknown or dropped"
	case profile == "midnight" && r.Sent != loadPeople:
		return "not everybody asked once"
	case !writes && l != nil:
		return "it wrote"
	case writes && (l == nil || !r.RepeatedChecked):
		return "it was not read back"
	case writes && (l.Acked != r.Acked || l.Checked != l.Acked || l.Visible != l.Acked):
		return "the ledger is not exact"
	}
	return ""
}

// load runs a profile for a moment, while nobody else writes.
func (w *world) load(profile string) tally {
	w.t.Helper()
	result, err := w.tally(profile)
	var exit *exec.ExitError
	if err != nil && (!errors.As(err, &exit) || exit.ExitCode() != 1 && exit.ExitCode() != 3) {
		w.t.Fatalf("load %s: %v: %+v", profile, err, result)
	}
	return result
}

// tally runs a profile for a moment. The load's own verdict is the error; where others
// write beside it, that says so of their facts.
func (w *world) tally(profile string) (result tally, err error) {
	w.t.Helper()
	args := []string{"load", "run", profile, "--rate", "100", "--people", strconv.Itoa(loadPeople),
		"--settle", patience.String(), "--seed", "9", "--quiet", "-o", "json", "--out", filepath.Join(w.t.TempDir(), profile)}
	switch profile { // each takes only what it has a use for
	case "preload":
	case "midnight":
		args = append(args, "--duration", "3s", "--wave", "2s")
	default:
		args = append(args, "--duration", "3s")
	}
	out, err := w.try(args...)
	if bad := json.Unmarshal([]byte(out), &result); bad != nil {
		w.t.Errorf("load %s: %v, %v\n%s", profile, err, bad, out)
	}
	return result, err
}

// uploads is the command that uploads a file and waits for both carriers to hold
// it.
func uploads(kind, file string, args ...string) []string {
	return append([]string{"upload", kind, file, "--settle", patience.String()}, args...)
}

func (w *world) upload(kind, file string, args ...string) string {
	w.t.Helper()
	return w.finishes(uploads(kind, file, args...)...)
}

// finishes is must for an upload whose caller judges the totals, and that may have rejected rows.
func (w *world) finishes(args ...string) string {
	w.t.Helper()
	out, err := w.try(args...)
	if exit, _ := errors.AsType[*exec.ExitError](err); err != nil && (exit == nil || exit.ExitCode() != 3) {
		w.t.Fatalf("qianma %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

// uploading begins to upload a day of registrations and returns when rows have
// arrived and others are still to come.
func (w *world) uploading(people, seed int, args ...string) *background {
	w.t.Helper()
	for range 20 { // one that was over before anybody looked: another day
		day := w.day(people, seed)
		upload := w.background(uploads("registrations", filepath.Join(day, "registrations.csv"), args...)...)
		over := false
		eventually(w.t, "rows arrive", func() bool {
			select {
			case <-upload.done:
				over = true
			default:
			}
			return over || w.committed() > 0
		})
		if !over {
			return upload
		}
		totals(w.t, upload.finish())
		seed += 100
	}
	w.t.Fatal("20 uploads were over before anybody saw their rows arrive")
	return nil
}

// committed is how many batches the spool's journals hold.
func (w *world) committed() int {
	journals, err := filepath.Glob(filepath.Join(w.data, "spool", "*", "journal.2"))
	if err != nil {
		w.t.Fatal(err)
	}
	lines := 0
	for _, j := range journals {
		raw, err := os.ReadFile(j)
		if err != nil || !stillOpen(j) {
			continue
		}
		lines += strings.Count(string(raw), "\n")
	}
	return lines
}

// stillOpen says whether the journal's file is not finished yet.
func stillOpen(journal string) bool {
	_, err := os.Stat(filepath.Join(filepath.Dir(journal), "blocks.3"))
	return err == nil
}

func nucleicGone(t *testing.T, w *world) {
	before := w.day(2_000, 3)
	totals(t, w.upload("registrations", filepath.Join(before, "registrations.csv")))
	totals(t, w.upload("results", filepath.Join(before, "results.csv")))
	w.equal() // what a middle store had not taken in yet it could not show
	who := people(t, before, 5)
	w.must("hold", "--subsystem", "nucleic")
	w.must("kill", "--subsystem", "nucleic")
	for _, d := range who {
		eventually(t, "the last result is shown while nucleic is gone", func() bool {
			both, err := w.code(d)
			return err == nil && len(both) == 2 && both["unicom"].Nucleic != nil
		})
	}
	day := w.day(3_000, 4)
	upload := w.background(uploads("registrations", filepath.Join(day, "registrations.csv"))...)
	eventually(t, "the uploader says what is wrong", func() bool {
		return strings.Contains(upload.text(), "safe in the spool")
	})
	w.must("release", "--subsystem", "nucleic")
	totals(t, upload.finish())
	w.equal()
}

func brokerStoreDeleted(t *testing.T, w *world) {
	upload := w.uploading(10_000, 5, "--workers", "2")
	store := filepath.Join(w.data, "unicom", "unicom-backbone-1", "nats")
	if _, err := os.Stat(store); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the store is gone", func() bool { return os.RemoveAll(store) == nil }) // its server writes on
	totals(t, upload.finish())
	w.equal()
}

func backbonesGone(t *testing.T, w *world) {
	day := w.day(3_000, 6)
	w.must("hold", "--subsystem", "backbone")
	w.must("kill", "--subsystem", "backbone")
	totals(t, w.upload("registrations", filepath.Join(day, "registrations.csv"), "--carrier", "unicom"))
	totals(t, w.upload("results", filepath.Join(day, "results.csv"), "--carrier", "mobile"))
	w.equal()
	for _, d := range people(t, day, 3) {
		w.sameCode(t, d)
	}
	w.must("release", "--subsystem", "backbone")
	eventually(t, "the backbones are back", func() bool {
		out, err := w.try("processes", "-o", "json")
		return err == nil && !strings.Contains(out, `"held"`)
	})
}

// destroy kills a carrier and deletes its disks. It stays away until it is released.
func (w *world) destroy(carrier string) {
	w.t.Helper()
	w.must("hold", "--carrier", carrier)
	w.must("kill", "--carrier", carrier)
	// In one step: the supervisor replaces certificates that it misses.
	if err := os.Rename(filepath.Join(w.data, carrier), filepath.Join(w.t.TempDir(), carrier)); err != nil {
		w.t.Fatal(err)
	}
}

func carrierDestroyed(t *testing.T, w *world) {
	day := w.day(5_000, 7)
	totals(t, w.upload("registrations", filepath.Join(day, "registrations.csv"), "--carrier", "unicom"))
	totals(t, w.upload("results", filepath.Join(day, "results.csv"), "--carrier", "unicom"))
	who := people(t, day, 5)
	w.destroy("unicom")
	for _, d := range who {
		eventually(t, "the surviving carrier shows a replicated result", func() bool {
			both, err := w.code(d)
			return err == nil && both["mobile"].Nucleic != nil
		})
	}
	more := w.day(2_000, 8)
	out, err := w.try("upload", "registrations", filepath.Join(more, "registrations.csv"), "--settle", "1s")
	if err == nil {
		t.Error("an upload was called replicated while one carrier is gone")
	}
	totals(t, out)
	w.must("release", "--carrier", "unicom")
	eventually(t, "the rest of the spool drains", func() bool {
		_, err := w.try("upload", "resume", "--settle", "60s")
		return err == nil
	})
	w.equal()
	for _, d := range who {
		w.sameCode(t, d)
	}
}
