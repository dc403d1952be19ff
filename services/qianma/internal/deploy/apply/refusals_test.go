package apply

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Goal: a certificate for browsers is delivered with its own key alone.
func TestACertificateNeedsItsKey(t *testing.T) {
	dir := t.TempDir()
	if _, err := applied(t, Command{Folders: true}, dir, ""); err != nil {
		t.Fatal(err)
	}
	l := province.Layout(filepath.Join(dir, "data"))
	own := l.OperatorFiles()
	for _, c := range []struct {
		from, to string
		fits     bool
	}{{own.Cert, pki.HTTPSCert, false}, {l.SupervisorFiles("u1").Key, pki.HTTPSKey, false}, {own.Key, pki.HTTPSKey, true}} {
		if out, err := exec.Command("cp", c.from, filepath.Join(l.Secrets(), c.to)).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if _, err := applied(t, Command{Folders: true}, dir, ""); c.fits && err != nil || !c.fits && !problem.Is(err, problem.Invalid) {
			t.Errorf("with %s as %s: %v", c.from, c.to, err)
		}
	}
}

// Goal: no package is installed beside a command that would go on running. The programs that
// install are stand-ins.
func TestAPackageDoesNotHideBehindAnother(t *testing.T) {
	for _, pack := range []string{"q.deb", "q.rpm", "q.tar.gz"} {
		dir := t.TempDir()
		const nothing = "#!/bin/sh\necho called\n"
		script := strings.NewReplacer("@HOST@", "u1", "@FOLDER@", shellQuote(filepath.Join(dir, "data"))).Replace(install)
		for name, text := range map[string]string{"install.sh": strings.ReplaceAll(script, "/run/systemd/system", "/nowhere"), pack: "", "qianma": nothing, "dpkg": nothing, "rpm": nothing, "tar": nothing} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		cmd := exec.Command("sh", filepath.Join(dir, "install.sh"))
		cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH")}
		if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), "would go on running beside "+pack) || strings.Contains(string(out), "called") {
			t.Errorf("%s: %v\n%s", pack, err, out)
		}
	}
}

// Goal: a half-made edit of the provider's file is named, and no timer delivers it.
func TestTheTimerDeliversNoProvider(t *testing.T) {
	dir, timer := t.TempDir(), Command{Folders: true, Unattended: true}
	if _, err := applied(t, Command{Folders: true}, dir, ""); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "data", "secrets", "provider.json"), []byte(`{"issuer": "https://id.example"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := applied(t, timer, dir, ""); !problem.Is(err, problem.Conflict) {
		t.Errorf("the timer: %v", err)
	}
	if r, err := applied(t, Command{Folders: true}, dir, ""); err != nil || !strings.Contains(strings.Join(r.Notes, "\n"), "the field client is missing") {
		t.Errorf("notes: %q, %v", r.Notes, err)
	}
	if _, err := applied(t, timer, dir, ""); err != nil {
		t.Errorf("the timer, once it is applied: %v", err)
	}
}
