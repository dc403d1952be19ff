package province

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/pki"
	"qianma/display/token"
)

const day = 24 * time.Hour

// TestRenewal: a province that goes on for three years, looked after every three weeks,
// always holds certificates and token keys with time left. Nothing is renewed that
// is not due, and a server that is not ours is served where its files lie.
func TestRenewal(t *testing.T) {
	h := open(t, t.TempDir(), Wish{})
	now := clocktest.NewManual(time.Now())
	h.Clock = now
	one, two := h.Topology.Processes[0], h.Topology.Processes[1]
	must(t, h.Prepare(one))
	must(t, h.Prepare(two))
	nats := ExternalServer{Name: "nats-1", Dir: t.TempDir(), Hosts: []string{"nats.example"}}
	if _, err := h.keeper().Admit(nats); err != nil {
		t.Fatal(err)
	}
	tls := func(name, dir string) pki.Files {
		return pki.Files{CA: filepath.Join(h.CA(), "ca.pem"), Cert: filepath.Join(dir, name+".pem"), Key: filepath.Join(dir, name+".key"), Clock: now}
	}
	held := []pki.Files{tls(one.Name, filepath.Join(h.Process(one), "tls")), tls(two.Name, filepath.Join(h.Process(two), "tls")), nats.Files(h.Layout)}
	var did []string
	for range 52 {
		done, err := h.Renew()
		must(t, err)
		did = append(did, done...)
		for _, f := range held {
			if end, err := pki.Expiry(f); err != nil || end.Sub(now.Now()) < 60*day {
				t.Fatalf("%s: %s left, %v", f.Cert, end.Sub(now.Now()), err)
			}
		}
		for _, carrier := range Carriers {
			set, err := token.LoadKeySet(filepath.Join(h.Secrets(), token.KeySetFile))
			must(t, err)
			signer, err := token.LoadSigner(filepath.Join(h.Secrets(), token.PrivateFile(carrier)))
			must(t, err)
			for _, k := range set.Keys() {
				if string(k.ID) == string(signer.KeyID()) && k.NotAfter.Sub(now.Now()) < 60*day {
					t.Fatalf("the token key of %s has %s left", carrier, k.NotAfter.Sub(now.Now()))
				}
			}
		}
		now.Advance(21 * day)
	}
	words := strings.Join(did, "\n")
	for _, want := range []string{one.Name, two.Name, "nats-1"} {
		if n := strings.Count(words, want+" has a new certificate"); n < 3 || n > 6 {
			t.Errorf("%s had %d new certificates in three years", want, n)
		}
	}
	if strings.Contains(words, h.Topology.Processes[2].Name) {
		t.Error("a process that never ran was given a certificate")
	}
}

// TestServersOfReleaseOneLoseTheNameOfAProcess: a server that is not ours held a certificate
// like a process's. Renewal replaces it, once.
func TestServersOfReleaseOneLoseTheNameOfAProcess(t *testing.T) {
	h := open(t, t.TempDir(), Wish{})
	nats := ExternalServer{Name: "unicom-nucleic-1", Dir: t.TempDir(), Hosts: []string{"nats.example"}}
	if _, err := h.keeper().Admit(nats); err != nil {
		t.Fatal(err)
	}
	old, err := pki.LoadAuthority(h.CA())
	must(t, err)
	_, err = old.Issue(nats.Dir, nats.Name, nats.Hosts...)
	must(t, err)
	for _, want := range []int{1, 0} {
		done, err := h.keeper().renewExternalServers()
		must(t, err)
		cert, err := pki.Read(nats.Files(h.Layout).Cert)
		must(t, err)
		if is := pki.ProcessOf(cert); len(done) != want || is != "" {
			t.Errorf("renewed: %q; the certificate is of the process %q", done, is)
		}
	}
}

// TestWhatCannotBeRenewed keeps nothing else from it, and is said.
func TestWhatCannotBeRenewed(t *testing.T) {
	h := open(t, t.TempDir(), Wish{})
	one, two := h.Topology.Processes[0], h.Topology.Processes[1]
	must(t, h.Prepare(one))
	must(t, h.Prepare(two))
	dir := filepath.Join(h.Process(one), "tls")
	must(t, os.RemoveAll(dir))
	must(t, os.WriteFile(dir, nil, 0o600))
	h.Clock = clocktest.NewManual(time.Now().Add(300 * day))
	done, err := h.Renew()
	if err == nil || !strings.Contains(err.Error(), one.Name) {
		t.Errorf("said %v", err)
	}
	if words := strings.Join(done, "\n"); !strings.Contains(words, two.Name+" has") || strings.Contains(words, one.Name+" has") {
		t.Errorf("did %q", done)
	}
}
