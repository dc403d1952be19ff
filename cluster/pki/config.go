package pki

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

// Server returns the configuration of a listener: it shows the certificate in
// f and lets in only who holds one of the province's.
func Server(f Files) (*tls.Config, error) {
	s, err := open(f)
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		Time:       f.now,
		// Not RequireAndVerifyClientCert: that compares with a fixed set of
		// authorities. VerifyConnection below compares with today's files.
		ClientAuth:     tls.RequireAnyClientCert,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return s.own() },
		VerifyConnection: func(cs tls.ConnectionState) error {
			return s.verify(cs, x509.ExtKeyUsageClientAuth, "")
		},
		// A resumed session would keep showing the certificate of before a
		// rotation. Connections live long: a full handshake each is cheap.
		SessionTicketsDisabled: true,
	}, nil
}

// Client returns the configuration of a dialler: it shows the certificate in f
// and talks only to who holds one of the province's. When ServerName is set to
// a name, the peer must be that one. TLS sends no name to a peer dialled by
// bare IP address, so such a peer is proved to be of the province and no more;
// use ClientOf to hold it to its address.
func Client(f Files) (*tls.Config, error) { return ClientOf(f, "") }

// ClientOf is Client for one peer: its certificate must be valid for host,
// which may be an IP address.
func ClientOf(f Files, host string) (*tls.Config, error) {
	s, err := open(f)
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		Time:       f.now,
		ServerName: host,
		// Every peer has this key exchange. By default, Go also makes a P-384 key for each
		// connection, and a carrier that restarts opens hundreds.
		CurvePreferences: []tls.CurveID{tls.X25519MLKEM768, tls.X25519},
		// The standard check compares with a fixed set of authorities;
		// VerifyConnection makes the same checks against today's files.
		InsecureSkipVerify:   true,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return s.own() },
		VerifyConnection: func(cs tls.ConnectionState) error {
			return s.verify(cs, x509.ExtKeyUsageServerAuth, host)
		},
	}, nil
}

// ClientIgnoringExpiry is like Client, but accepts expired certificates. Use it only to ask a peer
// for the time. A process whose clock is years off would otherwise refuse every peer that could
// correct it.
func ClientIgnoringExpiry(f Files) (*tls.Config, error) {
	s, err := open(f)
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		Time:       f.now,
		// As in ClientOf: VerifyConnection is the check.
		InsecureSkipVerify: true,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			cert, _ := s.current()
			return cert, nil
		},
		VerifyConnection: func(cs tls.ConnectionState) error {
			if len(cs.PeerCertificates) == 0 {
				return errNone
			}
			return s.verifyAt(cs.PeerCertificates[0].NotAfter, cs, x509.ExtKeyUsageServerAuth, "")
		},
	}, nil
}

var errNone = errors.New("pki: the peer showed no certificate")

// PeerName is the process the other side proved to be; "" when it proved none.
func PeerName(cs tls.ConnectionState) string {
	if len(cs.PeerCertificates) == 0 {
		return ""
	}
	return ProcessOf(cs.PeerCertificates[0])
}

// ProcessOf returns the process that a certificate names, or "" if it names none, as for
// third-party servers.
func ProcessOf(cert *x509.Certificate) string {
	for _, u := range cert.URIs {
		if u.Scheme == scheme {
			return u.Host
		}
	}
	return ""
}

// source holds the files as last read whole.
type source struct {
	files Files

	mu    sync.Mutex
	state [3]stamp
	cert  *tls.Certificate
	roots *x509.CertPool
}

// stamp tells one version of a file from another. Rotation renames a new file
// into place, so the inode changes even within one tick of the clock.
type stamp struct{ info os.FileInfo }

func (s stamp) same(o os.FileInfo) bool {
	return s.info != nil && os.SameFile(s.info, o) && s.info.ModTime().Equal(o.ModTime()) && s.info.Size() == o.Size()
}

func open(f Files) (*source, error) {
	s := &source{files: f}
	if err := s.read(); err != nil {
		return nil, err
	}
	return s, nil
}

// current returns the newest whole state of the files. Three stats a handshake
// cost nothing beside the handshake's own arithmetic.
func (s *source) current() (*tls.Certificate, *x509.CertPool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// If the files are unreadable or do not match yet, keep the current certificate: a rotation in
	// progress must not block connections.
	_ = s.refresh()
	return s.cert, s.roots
}

func (s *source) read() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refresh()
}

func (s *source) refresh() error {
	var infos [3]os.FileInfo
	changed := false
	for i, path := range []string{s.files.CA, s.files.Cert, s.files.Key} {
		info, err := os.Stat(path)
		if err != nil {
			return fmt.Errorf("pki: %w", err)
		}
		infos[i] = info
		changed = changed || !s.state[i].same(info)
	}
	if !changed {
		return nil
	}
	authorities, err := readCerts(s.files.CA)
	if err != nil {
		return err
	}
	cert, err := tls.LoadX509KeyPair(s.files.Cert, s.files.Key)
	if err != nil {
		return fmt.Errorf("pki: %s and %s: %w", s.files.Cert, s.files.Key, err)
	}
	roots := x509.NewCertPool()
	for _, c := range authorities {
		roots.AddCert(c)
	}
	s.cert, s.roots = &cert, roots
	for i := range infos {
		s.state[i] = stamp{infos[i]}
	}
	return nil
}

// own returns the certificate to present. It refuses an expired certificate with a clear error,
// because the peer would only close the connection without a reason.
func (s *source) own() (*tls.Certificate, error) {
	cert, _ := s.current()
	if now := s.files.now(); now.After(cert.Leaf.NotAfter) {
		return nil, fmt.Errorf("pki: our own certificate (%s) ended %s, and it is %s here; issue a new one (qianma renew), or put the clock right",
			cert.Leaf.Subject.CommonName, formatTime(cert.Leaf.NotAfter), formatTime(now))
	}
	return cert, nil
}

func (s *source) verify(cs tls.ConnectionState, usage x509.ExtKeyUsage, host string) error {
	return s.verifyAt(s.files.now(), cs, usage, host)
}

// verifyAt is verify as if it were that time.
func (s *source) verifyAt(now time.Time, cs tls.ConnectionState, usage x509.ExtKeyUsage, host string) error {
	if len(cs.PeerCertificates) == 0 {
		return errNone
	}
	if host == "" && usage == x509.ExtKeyUsageServerAuth {
		host = cs.ServerName
	}
	_, roots := s.current()
	between := x509.NewCertPool()
	for _, c := range cs.PeerCertificates[1:] {
		between.AddCert(c)
	}
	leaf := cs.PeerCertificates[0]
	_, err := leaf.Verify(x509.VerifyOptions{
		Roots: roots, Intermediates: between, DNSName: host, KeyUsages: []x509.ExtKeyUsage{usage}, CurrentTime: now,
	})
	return explain(leaf, host, now, err)
}

func formatTime(at time.Time) string { return at.UTC().Format(time.RFC3339) }

// explain turns a failed verification into a message for operators.
func explain(leaf *x509.Certificate, host string, now time.Time, err error) error {
	var (
		unknown x509.UnknownAuthorityError
		name    x509.HostnameError
	)
	who := leaf.Subject.CommonName
	switch {
	case err == nil:
		return nil
	case now.After(leaf.NotAfter):
		return fmt.Errorf("pki: the certificate of %q ended %s, and it is %s here; issue a new one (qianma renew), or put the clock right: %w",
			who, formatTime(leaf.NotAfter), formatTime(now), err)
	case errors.As(err, &unknown):
		return fmt.Errorf("pki: the certificate of %q was issued by an authority we do not trust; is it of another province, or was its authority retired? %w", who, err)
	case errors.As(err, &name):
		return fmt.Errorf("pki: asked for %q but reached %q: %w", host, who, err)
	}
	return fmt.Errorf("pki: the certificate of %q is not acceptable: %w", who, err)
}
