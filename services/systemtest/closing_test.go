//go:build system

package systemtest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"filippo.io/age"
)

func (w *world) refuses(want string, args ...string) {
	w.t.Helper()
	if out, err := w.try(args...); err == nil || !strings.Contains(err.Error(), want) {
		w.t.Fatalf("qianma %s is not refused with %q: %v\n%s", strings.Join(args, " "), want, err, out)
	}
}

// loseSupervisor has that of a host leave. Its processes go on.
func (w *world) loseSupervisor() {
	w.t.Helper()
	pid := 0
	lock, err := os.Open(filepath.Join(w.data, "supervisor.lock"))
	if err == nil {
		defer lock.Close()
		_, err = fmt.Fscan(lock, &pid)
	}
	if err != nil || syscall.Kill(pid, syscall.SIGUSR1) != nil {
		w.t.Fatalf("supervisor %d: %v", pid, err)
	}
	eventually(w.t, "the supervisor has left", func() bool { return syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil })
}

// TestAProvinceCloses takes two hosts from the order to the certificate. The first run is
// interrupted after the hosts, by a backup folder that is locked.
func TestAProvinceCloses(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	w := country(t, root, "closing", "drills: true\nwith: [places]\n")
	backups, export, wu := filepath.Join(root, "backups"), filepath.Join(root, "doses.age"), filepath.Join(root, "wu")
	doses, _, _, _, _ := totals(t, w.must("upload", "doses", filepath.Join(w.day(30, 1), "doses.csv")))
	w.must("backup", backups)
	for _, name := range []string{"li", "wu"} {
		w.must("access", "enrol", regexp.MustCompile(`code +(\S+)`).FindStringSubmatch(w.must("access", "grant", name, "--role", "operator"))[1], "--out", filepath.Join(root, name))
	}
	recipient, err := age.GenerateX25519Identity() //lint:ignore SA1019 the kind of key that users hold
	lock, unopened := os.Open(filepath.Join(backups, ".lock"))
	if err := errors.Join(err, unopened, syscall.Flock(int(lock.Fd()), syscall.LOCK_EX)); err != nil {
		t.Fatal(err)
	}
	var proposal string
	eventually(t, "display takes the order", func() bool {
		out, _ := w.try("close", "--order", "it is over", "--after", "1s", "--doses-to", "CDC", "--doses-key", recipient.Recipient().String(), "--backup", backups, "--pass", filepath.Join(root, "li", "pass"))
		proposal = regexp.MustCompile(`q_\S+`).FindString(out)
		return proposal != ""
	})
	w.refuses("no order of two people", "close", "--yes")
	w.must("access", "approve", proposal, "--pass", filepath.Join(wu, "pass"))
	eventually(t, "the wait is over", func() bool { _, err := w.try("close", "--doses", export); return err == nil })
	w.says("li and wu have ordered the province closed", "status")
	w.refuses("keeps the doses for CDC", "close", "--yes")
	w.refuses("there is no backup in", "close", "--yes", "--doses", export, "--backup", t.TempDir())
	mobile := &world{t: t, data: w.data + "-mobile"}
	mobile.loseSupervisor()
	w.refuses("this run has deleted nothing", "close", "--yes", "--doses", export)
	mobile.must("host", "--detach")
	w.refuses("the closing is not finished", "close", "--yes", "--doses", export)
	lock.Close()

	mobile.loseSupervisor()
	w.refuses("host mobile", "close", "--yes")
	mobile.must("host", "--detach")
	if out := w.must("close", "--yes", "--attest", "secrets=zhao"); strings.Contains(out, "not Qianma's") {
		t.Errorf("package teardown does not know all files of a province:\n%s", out)
	}
	w.says(fmt.Sprintf("export: %d doses", doses), "close", "--check", filepath.Join(w.data, "closing", "certificate.json"))
	w.says("mobile-display-1: ", "audit", "verify")
	w.refuses("was closed", "apply", filepath.Join(root, "closing.yaml"))
	mobile.refuses("was closed", "up")
	left := regexp.MustCompile(`(person|contact|backup|ca)\.key$|/(replica|store|nats|spool|pieces|days)/`)
	err = fs.WalkDir(os.DirFS(root), ".", func(name string, _ fs.DirEntry, err error) error {
		if left.MatchString(name) {
			t.Errorf("%s is left", name)
		}
		return err
	})
	if err != nil || doses == 0 {
		t.Errorf("%d doses: %v", doses, err)
	}
}
