//go:build system

package systemtest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A person is erased between two backups. The earlier one brings them back neither into the
// province nor into a new one, and does bring everybody else.
func TestARestoreBringsNoErasedPersonBack(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two provinces: make restore-erased")
	}
	w, backups := start(t, "--shards", "nucleic=2"), t.TempDir()
	day := w.day(60, 1)
	for _, kind := range []string{"registrations", "results"} {
		w.must("upload", kind, filepath.Join(day, kind+".csv"))
	}
	two := people(t, day, 2)
	var who struct{ Person string }
	w.post("unicom-display-1", "/v1/persons/resolve", map[string]any{"document": two[0].whole()}, &who)
	w.must("access", "grant", "her-phone", "--role", "citizen", "--person", who.Person)
	granted := func(w *world) bool {
		found, _ := w.try("scan", w.tempFile("wanted.txt", who.Person), "-o", "json")
		return strings.Contains(found, "access.records")
	}
	w.equal()
	w.must("backup", backups)
	older := regexp.MustCompile(`\d{8}T[\d.]+Z`).FindString(w.must("backup", backups, "--list"))
	tested := func(w *world, d document) bool {
		var both map[string]answer
		eventually(t, "the code is green", func() bool {
			both, _ = w.code(d)
			return both["unicom"].Colour == "green" && both["mobile"].Colour == "green"
		})
		return strings.Contains(both["unicom"].gist()+both["mobile"].gist(), "/negative@")
	}
	if !tested(w, two[0]) || !granted(w) {
		t.Fatal("the person has no test or grant to erase")
	}
	proposed := w.must("person", "erase", two[0].number, "--kind", two[0].kind, "--country", two[0].country)
	w.must("access", "approve", regexp.MustCompile(`q_\w+`).FindString(proposed))
	eventually(t, "a backup follows the sweep", func() bool {
		return strings.Contains(w.must("backup", backups), "hold what the province has deleted")
	})
	w.must("backup", backups, "--verify")

	restore := []string{"restore", backups, "--backup", older, "--key", filepath.Join(w.data, "ca", "backup.key"), "--wait", patience.String()}
	restored := func(w *world) {
		w.says("erasures applied before any fact: 1", restore...)
		eventually(t, "no process has the grant", func() bool { return !granted(w) })
		if tested(w, two[0]) || !tested(w, two[1]) {
			t.Error("the erased person is back, or another is not")
		}
		w.equal()
	}
	restored(w)
	w.must("down", "--wait", patience.String())
	fresh := newWorld(t)
	fresh.enforced = true
	fresh.must(restore...)
	fresh.must("up", "--detach", "--wait", patience.String())
	worklistError := func() string {
		var refusal struct{ Code string }
		fresh.get("unicom-nucleic-2", "/v1/worklists/results-without-registration", &refusal)
		return refusal.Code
	}
	if code := worklistError(); code != "unavailable" {
		t.Errorf("before the records are loaded, a worklist answers %q", code)
	}
	restored(fresh)
	eventually(t, "a worklist answers", func() bool { return worklistError() == "" })
	fresh.says("no sweep reaches them", "backup", backups)
	fresh.must("restore", backups, "--wait", patience.String())
	fresh.equal()
	if said := fresh.must("backup", backups); strings.Contains(said, "no sweep reaches them") {
		t.Errorf("after the newest was restored too: %s", said)
	}
}
