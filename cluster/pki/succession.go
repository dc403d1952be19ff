package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	cryptorand "crypto/rand"
	"crypto/x509"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/atomicfile"
)

// An authority is followed by another in three steps, each long after the one before: the successor
// is trusted, then it issues, then the old one goes. A reader that rarely loads the bundle, such as
// a replica that was off, a third-party server or a host with a copy, keeps working through all
// three.
const (
	successorKey = "next.key"

	// trustBefore and issueBefore are how long before the end of an authority its successor is
	// trusted, and issues. The old authority's last certificates expire before it does.
	trustBefore = 3 * 365 * day
	issueBefore = 2 * 365 * day
	// trustAtLeast is how long a successor that came late is trusted before it
	// issues, as long as hurryBefore leaves the time.
	trustAtLeast = 90 * day
	hurryBefore  = 180 * day
)

// Tend takes the step that is due, if any, and describes it. It is safe to repeat, also after a
// crash in its middle.
func (a *Authority) Tend() (done []string, err error) {
	now := a.now()
	left := a.cert.NotAfter.Sub(now)
	if a.next == nil && left < trustBefore {
		if err := a.Announce(); err != nil {
			return done, err
		}
		done = append(done, "the next authority is trusted beside the present one")
	}
	if a.next != nil && left < issueBefore {
		trusted := now.Sub(a.next.NotAfter.Add(-authorityLife))
		if trusted >= trustAtLeast || left < hurryBefore {
			if err := a.TakeOver(); err != nil {
				return done, err
			}
			done = append(done, "the next authority issues the certificates from now on")
		}
	}
	gone, err := a.forget(func(c *x509.Certificate) bool { return now.After(c.NotAfter) })
	if gone > 0 {
		done = append(done, "an authority that has ended is trusted no more")
	}
	return done, err
}

// Announce makes the next authority, which is trusted from now on and issues nothing until
// TakeOver. An existing successor is kept.
func (a *Authority) Announce() error {
	if a.next != nil {
		return nil
	}
	trusted, err := readCerts(a.Bundle())
	if err != nil {
		return err
	}
	return a.announce(trusted)
}

// announce writes the key before the bundle: a crash between the two leaves a
// key that nobody trusts, and the next call makes another.
func (a *Authority) announce(trusted []*x509.Certificate) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), cryptorand.Reader)
	if err != nil {
		return err
	}
	tmpl, err := template("Qianma province authority")
	if err != nil {
		return err
	}
	now := a.now()
	// There is no first day: a process whose clock is years behind must still
	// reach its peers, who tell it the time, and a server that is not ours may go
	// by another clock than we do.
	tmpl.NotBefore, tmpl.NotAfter = now.Add(-authorityLife), now.Add(authorityLife)
	tmpl.IsCA, tmpl.MaxPathLenZero = true, true
	tmpl.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	cert, err := sign(tmpl, tmpl, key.Public(), key)
	if err != nil {
		return err
	}
	if err := writeKey(filepath.Join(a.dir, successorKey), key); err != nil {
		return err
	}
	if err := atomicfile.Replace(a.Bundle(), encodeCerts(append([]*x509.Certificate{cert}, trusted...)...), 0o644); err != nil {
		return err
	}
	a.next = cert
	return nil
}

// TakeOver makes the successor the issuing authority. The old authority's key is deleted, but its
// certificates stay valid.
func (a *Authority) TakeOver() error {
	if a.next == nil {
		return errors.New("pki: there is no next authority to take over: announce it first")
	}
	if err := os.Rename(filepath.Join(a.dir, successorKey), filepath.Join(a.dir, authorityKey)); err != nil {
		return err
	}
	return a.load()
}

// Rotate replaces the authority by a new one at once. The bundle keeps the old certificates behind
// the new, so everything issued before stays valid until Retire. Every copy of the bundle must be
// updated at once; Announce and, later, TakeOver leave the time for that.
func (a *Authority) Rotate() error {
	if err := a.Announce(); err != nil {
		return err
	}
	return a.TakeOver()
}

// Retire drops every authority but the present one, and the next, from the bundle. The dropped
// authorities' certificates are refused from the next handshake on.
func (a *Authority) Retire() error {
	_, err := a.forget(func(*x509.Certificate) bool { return true })
	return err
}

// forget drops authorities from the bundle, but never the issuing authority or its successor.
func (a *Authority) forget(drop func(*x509.Certificate) bool) (gone int, err error) {
	trusted, err := readCerts(a.Bundle())
	if err != nil {
		return 0, err
	}
	kept := slices.DeleteFunc(slices.Clone(trusted), func(c *x509.Certificate) bool {
		return !c.Equal(a.cert) && (a.next == nil || !c.Equal(a.next)) && drop(c)
	})
	if len(kept) == len(trusted) {
		return 0, nil
	}
	return len(trusted) - len(kept), atomicfile.Replace(a.Bundle(), encodeCerts(kept...), 0o644)
}

// AuthorityExpiry is when the last authority ends that the process trusts.
func AuthorityExpiry(f Files) (end time.Time, err error) {
	trusted, err := readCerts(f.CA)
	for _, c := range trusted {
		if c.NotAfter.After(end) {
			end = c.NotAfter
		}
	}
	return end, err
}

// Expiry returns when the certificate in f expires, so that operators can issue the next one in
// time.
func Expiry(f Files) (time.Time, error) {
	certs, err := readCerts(f.Cert)
	if err != nil {
		return time.Time{}, err
	}
	return certs[0].NotAfter, nil
}

// Due says why the process needs a new certificate; "" when it does not: the one
// it has is whole, of a trusted authority, valid for the host, and has time left.
func Due(f Files, host string) string {
	s := &source{files: f}
	if err := s.read(); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return "it has none"
		}
		return err.Error()
	}
	leaf := s.cert.Leaf
	if _, err := leaf.Verify(x509.VerifyOptions{DNSName: host, Roots: s.roots, CurrentTime: f.now().Add(RenewBefore)}); err != nil {
		return err.Error()
	}
	return ""
}
