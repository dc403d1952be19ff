package province

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/access"
)

func TestPrometheusHasAPassAllYear(t *testing.T) {
	h := open(t, t.TempDir(), Wish{})
	defer h.Close()
	const day = 24 * time.Hour
	for _, now := range []time.Time{time.Now(), time.Now().Add(200 * day)} {
		must(t, h.keeper().renewAccessTokens(now, false))
		raw, err := os.ReadFile(filepath.Join(h.Monitoring(), "metrics.pass"))
		must(t, err)
		if ends, err := access.PassEnds(string(raw)); err != nil || ends.Sub(now) < 364*day {
			t.Errorf("on %v the pass ends on %v: %v", now, ends, err)
		}
	}
	for name, want := range map[string]fs.FileMode{".": fs.ModeDir | fs.ModeSetgid | 0o750, "metrics.pass": 0o640, "ca.pem": 0o640} {
		info, err := os.Stat(filepath.Join(h.Monitoring(), name))
		must(t, err)
		if info.Mode() != want {
			t.Errorf("%s is %v, want %v", name, info.Mode(), want)
		}
	}
}

func TestPassesFollowKeysThatWereCopiedIn(t *testing.T) {
	h := open(t, t.TempDir(), Wish{})
	defer h.Close()
	must(t, access.RotateIssuer(h.Secrets(), Carriers[0], time.Now(), true))
	must(t, h.keeper().renewAccessTokens(time.Now(), false))
	keys, err := access.OpenKeys(h.Secrets(), Carriers[0])
	must(t, err)
	if raw, err := os.ReadFile(filepath.Join(h.Monitoring(), "metrics.pass")); err != nil || !keys.Signed(string(raw)) {
		t.Errorf("the pass bears the distrusted key: %v", err)
	}
}
