package access

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"os"
	"path/filepath"
	"slices"
)

// trusting makes a client trust the province's CA, in addition to this machine's roots. A client
// with its own roots is left unchanged.
func (p *Passes) trusting(next http.RoundTripper) http.RoundTripper {
	t, ok := next.(*http.Transport)
	authority := p.authority()
	if !ok || len(authority) == 0 || t.TLSClientConfig != nil && t.TLSClientConfig.RootCAs != nil {
		return next
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(authority) {
		return next
	}
	t = t.Clone()
	if t.TLSClientConfig == nil { // net/http makes one of its own at the first use
		t.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12}
	}
	t.TLSClientConfig.RootCAs = roots
	// The clone offers HTTP/2 if the original would have, and speaks it only when told to.
	t.ForceAttemptHTTP2 = t.ForceAttemptHTTP2 || slices.Contains(t.TLSClientConfig.NextProtos, "h2")
	return t
}

func (p *Passes) authority() []byte {
	if p == nil {
		return nil
	}
	if p.Data != "" {
		if raw, err := os.ReadFile(filepath.Join(p.Data, "ca", "ca.pem")); err == nil {
			return raw
		}
	}
	return []byte(p.Authority)
}
