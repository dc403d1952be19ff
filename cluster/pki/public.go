package pki

import (
	"crypto/tls"
	"net"
)

// Files of a certificate of the operator's own for HTTPS, among a province's secrets.
const (
	HTTPSCert = "https.pem"
	HTTPSKey  = "https.key"
)

// Public returns the configuration of a listener for browsers and programs: it shows the
// certificate in f, and asks for none. Where there are files of own, their certificate is shown to
// clients that ask for a name or address for which it is valid, because browsers do not know the
// province's authority. Both are read again when they change.
func Public(f Files, own *Files) (*tls.Config, error) {
	s, err := open(f)
	if err != nil {
		return nil, err
	}
	var o *source
	if own != nil {
		if o, err = open(*own); err != nil {
			return nil, err
		}
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		NextProtos: []string{"h2", "http/1.1"},
		Time:       f.now,
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			if o != nil {
				if cert, _ := o.current(); cert.Leaf.VerifyHostname(requestedName(hello)) == nil {
					return cert, nil
				}
			}
			return s.own()
		},
	}, nil
}

// requestedName is the name that a caller asks for; without one, the address that it reached.
func requestedName(hello *tls.ClientHelloInfo) string {
	if hello.ServerName != "" {
		return hello.ServerName
	}
	host, _, err := net.SplitHostPort(hello.Conn.LocalAddr().String())
	if err != nil {
		return ""
	}
	return host
}
