package pki

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	cryptorand "crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/clock"
)

// Files are the three PEM files a process needs, and the clock it reads them by.
type Files struct {
	CA    string      // every authority that is trusted
	Cert  string      // this process's certificate
	Key   string      // its private key, mode 0600
	Clock clock.Clock // decides expiry; nil: the machine's clock
}

func (f Files) now() time.Time {
	if f.Clock == nil {
		return clock.Real.Now()
	}
	return f.Clock.Now()
}

const day = 24 * time.Hour

// Lifetimes of certificates. The lifetimes of processes' certificates vary by up to spread, so that
// certificates issued on one day do not all expire on one day.
const (
	authorityLife = 10 * 365 * day
	processLife   = 365 * day
	spread        = 90 * day
)

// RenewBefore is how long before its end a process's certificate is issued
// anew: long enough to notice that it is not, and to mend that.
const RenewBefore = 90 * day

const (
	authorityCert = "ca.pem"
	authorityKey  = "ca.key"
	// Schemes of the URI that names the owner of a certificate.
	scheme       = "qianma"        // a process of the province, or who operates it
	schemeServer = "qianma-server" // a server that is not ours
)

// Authority signs the certificates of one province.
type Authority struct {
	// Life is how long the certificates it issues are valid; 0: nine months to a
	// year, each another time.
	Life time.Duration
	// Clock gives the current time; nil: the machine's clock.
	Clock clock.Clock

	dir  string
	cert *x509.Certificate
	key  crypto.Signer
	next *x509.Certificate // the successor, trusted already; nil: there is none
}

// NewAuthority makes an authority in dir (ca.pem, ca.key). It refuses to replace an existing
// authority: use Rotate for that.
func NewAuthority(dir string) (*Authority, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(dir, authorityKey)); err == nil {
		return nil, fmt.Errorf("pki: %s already holds an authority; load or rotate it", dir)
	}
	a := &Authority{dir: dir}
	if err := a.announce(nil); err != nil {
		return nil, err
	}
	return a, a.TakeOver()
}

// LoadAuthority opens the authority that NewAuthority made in dir.
func LoadAuthority(dir string) (*Authority, error) {
	a := &Authority{dir: dir}
	return a, a.load()
}

// load reads the files. The bundle holds every trusted authority; which of them
// issues, and which is to follow, is said by the keys.
func (a *Authority) load() error {
	certs, err := readCerts(a.Bundle())
	if err != nil {
		return err
	}
	if a.key, err = readKey(filepath.Join(a.dir, authorityKey)); err != nil {
		return err
	}
	if a.cert = certificateOfKey(certs, a.key); a.cert == nil {
		return fmt.Errorf("pki: no certificate in %s belongs to %s", authorityCert, authorityKey)
	}
	a.next = nil
	if key, err := readKey(filepath.Join(a.dir, successorKey)); err == nil {
		a.next = certificateOfKey(certs, key) // nil after a crash before it was trusted: another is made
	}
	return nil
}

// certificateOfKey is the certificate of a key, nil when it is not there.
func certificateOfKey(certs []*x509.Certificate, key crypto.Signer) *x509.Certificate {
	for _, c := range certs {
		if pub, ok := key.Public().(*ecdsa.PublicKey); ok && pub.Equal(c.PublicKey) {
			return c
		}
	}
	return nil
}

// Bundle is the file that holds every trusted authority.
func (a *Authority) Bundle() string { return filepath.Join(a.dir, authorityCert) }

// Issue makes a certificate for the process of that name, reachable as hosts (names or IP
// addresses), and writes it to dir as name.pem and name.key. It replaces an existing certificate,
// and the process uses the new one from the next handshake.
func (a *Authority) Issue(dir, name string, hosts ...string) (Files, error) {
	return a.issue(scheme, dir, name, hosts)
}

// IssueServer is Issue for a server that is not ours, such as a NATS or an etcd. Its certificate
// proves no process, regardless of its name and hosts.
func (a *Authority) IssueServer(dir, name string, hosts ...string) (Files, error) {
	return a.issue(schemeServer, dir, name, hosts)
}

func (a *Authority) issue(kind, dir, name string, hosts []string) (Files, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), cryptorand.Reader)
	if err != nil {
		return Files{}, err
	}
	tmpl, err := template(name)
	if err != nil {
		return Files{}, err
	}
	tmpl.NotBefore, tmpl.NotAfter = a.cert.NotBefore, a.end()
	tmpl.KeyUsage = x509.KeyUsageDigitalSignature
	tmpl.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	tmpl.URIs = []*url.URL{{Scheme: kind, Host: name}}
	tmpl.DNSNames = []string{name}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			tmpl.IPAddresses = append(tmpl.IPAddresses, ip)
		} else if h != name {
			tmpl.DNSNames = append(tmpl.DNSNames, h)
		}
	}
	cert, err := sign(tmpl, a.cert, key.Public(), a.key)
	if err != nil {
		return Files{}, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return Files{}, err
	}
	f := Files{CA: a.Bundle(), Cert: filepath.Join(dir, name+".pem"), Key: filepath.Join(dir, name+".key")}
	return f, errors.Join(writeKey(f.Key, key), atomicfile.Replace(f.Cert, encodeCerts(cert), 0o644))
}

// end is when a certificate ends that is issued now: never after its authority.
func (a *Authority) end() time.Time {
	life := a.Life
	if life == 0 {
		life = processLife - rand.N(spread)
	}
	end := a.now().Add(life)
	if end.After(a.cert.NotAfter) {
		return a.cert.NotAfter
	}
	return end
}

func (a *Authority) now() time.Time {
	if a.Clock == nil {
		return clock.Real.Now()
	}
	return a.Clock.Now()
}

// template returns the fields that all certificates share. The caller sets the validity period.
func template(name string) (*x509.Certificate, error) {
	serial, err := cryptorand.Int(cryptorand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, err
	}
	return &x509.Certificate{
		SerialNumber:          serial,
		Subject:               pkix.Name{CommonName: name, Organization: []string{"Qianma"}},
		BasicConstraintsValid: true,
	}, nil
}

func sign(tmpl, parent *x509.Certificate, pub crypto.PublicKey, key crypto.Signer) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(cryptorand.Reader, tmpl, parent, pub, key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

func encodeCerts(certs ...*x509.Certificate) []byte {
	var out []byte
	for _, c := range certs {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	return out
}

func readCerts(path string) ([]*x509.Certificate, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var certs []*x509.Certificate
	for {
		var b *pem.Block
		if b, raw = pem.Decode(raw); b == nil {
			break
		}
		c, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			return nil, fmt.Errorf("pki: %s: %w", path, err)
		}
		certs = append(certs, c)
	}
	if len(certs) == 0 {
		return nil, fmt.Errorf("pki: %s holds no certificate", path)
	}
	return certs, nil
}

// Read is the certificate in a file.
func Read(path string) (*x509.Certificate, error) {
	certs, err := readCerts(path)
	if err != nil {
		return nil, err
	}
	return certs[0], nil
}

func readKey(path string) (crypto.Signer, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	b, _ := pem.Decode(raw)
	if b == nil {
		return nil, fmt.Errorf("pki: %s holds no key", path)
	}
	key, err := x509.ParsePKCS8PrivateKey(b.Bytes)
	if err != nil {
		return nil, fmt.Errorf("pki: %s: %w", path, err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("pki: %s holds a key that cannot sign", path)
	}
	return signer, nil
}

func writeKey(path string, key *ecdsa.PrivateKey) error {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	return atomicfile.Replace(path, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600)
}
