package pki

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
)

// shake lets a client and a server meet that read their files anew.
func shake(t *testing.T, server, client Files, name string) error {
	t.Helper()
	sc, errS := Server(server)
	cc, errC := ClientOf(client, name)
	if err := errors.Join(errS, errC); err != nil {
		t.Fatal(err)
	}
	x, y := net.Pipe()
	defer x.Close()
	defer y.Close()
	s, c := tls.Server(x, sc), tls.Client(y, cc)
	done := make(chan error, 1)
	go func() {
		err := s.Handshake()
		x.Close() // a client that waits for more hears that there is none
		done <- err
	}()
	err := c.Handshake()
	y.Close()
	return errors.Join(err, <-done)
}

// TestWhatHasEndedIsJudgedByTheGivenClock: the machine's clock has no say, there
// or back.
func TestWhatHasEndedIsJudgedByTheGivenClock(t *testing.T) {
	a, dir, s, c := province(t)
	ahead := clocktest.NewManual(time.Now().Add(2 * 365 * day))
	s.Clock, c.Clock = ahead, ahead
	want(t, shake(t, s, c, "unicom-nucleic-1"), "our own certificate", "ended")
	a.Clock = ahead
	issue(t, a, dir, "unicom-nucleic-1")
	want(t, shake(t, s, c, "unicom-nucleic-1"), "our own certificate", "ended") // the client's
	issue(t, a, dir, "unicom-nucleic-2")
	if err := shake(t, s, c, "unicom-nucleic-1"); err != nil {
		t.Error(err)
	}
	// Whoever is years behind is among them all the same.
	c.Clock = clocktest.NewManual(time.Now().Add(-5 * 365 * day))
	if err := shake(t, s, c, "unicom-nucleic-1"); err != nil {
		t.Error(err)
	}
}

// copyOf is what a host has that holds a copy of the bundle.
func copyOf(t *testing.T, f Files) Files {
	t.Helper()
	raw, err := os.ReadFile(f.CA)
	if err != nil {
		t.Fatal(err)
	}
	f.CA = filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(f.CA, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	return f
}

// TestThirtyYears: certificates and authorities follow one another while two
// processes and a server of somebody else's talk. The server's bundle is brought
// up to date once a year, and so is its certificate. Everybody reaches everybody
// at any time, nothing ends on one day, and what has ended is forgotten.
func TestThirtyYears(t *testing.T) {
	dir := t.TempDir()
	now := clocktest.NewManual(time.Now())
	began := now.Now()
	if _, err := NewAuthority(dir); err != nil {
		t.Fatal(err)
	}
	names := []string{"unicom-nucleic-1", "mobile-nucleic-1"}
	files := map[string]Files{}
	var outside Files
	const step, year = 45 * day, 365 * day
	authorities, refreshed := map[string]bool{}, time.Time{}
	for now.Now().Sub(began) < 30*year {
		a, err := LoadAuthority(dir)
		if err != nil {
			t.Fatal(err)
		}
		a.Clock = now
		if _, err := a.Tend(); err != nil {
			t.Fatal(err)
		}
		authorities[a.cert.SerialNumber.String()] = true
		for _, name := range names {
			f := Files{CA: a.Bundle(), Cert: filepath.Join(dir, name+".pem"), Key: filepath.Join(dir, name+".key"), Clock: now}
			if Due(f, "127.0.0.1") != "" {
				issue(t, a, dir, name)
			}
			files[name] = f
		}
		if now.Now().Sub(refreshed) >= year-spread-step {
			refreshed = now.Now()
			outside = copyOf(t, issue(t, a, dir, "nats-1"))
			outside.Clock = now
		}
		one, two := files[names[0]], files[names[1]]
		for _, pair := range [][2]Files{{one, two}, {two, outside}, {outside, one}} {
			if err := shake(t, pair[0], pair[1], ""); err != nil {
				t.Fatalf("after %d days: %v", now.Now().Sub(began)/day, err)
			}
		}
		now.Advance(step)
	}
	if len(authorities) < 4 {
		t.Errorf("%d authorities in thirty years", len(authorities))
	}
	trusted, err := readCerts(filepath.Join(dir, authorityCert))
	if err != nil || len(trusted) > 2 {
		t.Errorf("%d authorities are trusted: %v", len(trusted), err)
	}
}

// TestEndsAreSpread: what is issued on one day ends on many.
func TestEndsAreSpread(t *testing.T) {
	a, dir, _, _ := province(t)
	days := map[string]bool{}
	for range 12 {
		end, err := Expiry(issue(t, a, dir, "unicom-nucleic-1"))
		if err != nil {
			t.Fatal(err)
		}
		days[end.Format(time.DateOnly)] = true
	}
	if len(days) < 4 {
		t.Errorf("12 certificates end on %d days", len(days))
	}
}

// TestAnAuthorityNearItsEnd: one that is found with no time left, or over, is
// followed at once, and everybody gets a good certificate.
func TestAnAuthorityNearItsEnd(t *testing.T) {
	for _, left := range []time.Duration{20 * time.Second, -day} {
		a, dir, s, c := province(t)
		now := clocktest.NewManual(a.cert.NotAfter.Add(-left))
		a.Clock, s.Clock, c.Clock = now, now, now
		done, err := a.Tend()
		if err != nil || len(done) < 2 {
			t.Fatalf("%s left: did %q, %v", left, done, err)
		}
		for _, f := range []Files{s, c} {
			if Due(f, "127.0.0.1") == "" {
				t.Fatal("a certificate near its end is not due")
			}
		}
		issue(t, a, dir, "unicom-nucleic-1")
		issue(t, a, dir, "unicom-nucleic-2")
		now.Advance(day)
		if err := shake(t, s, c, "unicom-nucleic-1"); err != nil {
			t.Error(err)
		}
		if again, err := a.Tend(); err != nil || len(again) > 1 { // the old one may have ended meanwhile
			t.Errorf("then did %q, %v", again, err)
		}
	}
}

// TestCrashWhileAnAuthorityFollows: whatever was written when it ended, the next
// start goes on, and no certificate is refused.
func TestCrashWhileAnAuthorityFollows(t *testing.T) {
	a, dir, s, c := province(t)
	bundle, err := os.ReadFile(a.Bundle())
	if err != nil {
		t.Fatal(err)
	}
	if err := a.Announce(); err != nil {
		t.Fatal(err)
	}
	// The key was written, the bundle was not.
	if err := os.WriteFile(a.Bundle(), bundle, 0o600); err != nil {
		t.Fatal(err)
	}
	if a, err = LoadAuthority(dir); err != nil || a.next != nil {
		t.Fatalf("a successor that nobody trusts: %v, %v", a.next, err)
	}
	if err := a.Rotate(); err != nil {
		t.Fatal(err)
	}
	issue(t, a, dir, "unicom-nucleic-1")
	if err := shake(t, s, c, "unicom-nucleic-1"); err != nil {
		t.Error(err)
	}
}
