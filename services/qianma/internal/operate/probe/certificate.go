package probe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"time"

	"qianma/services/qianma/internal/province"
)

// certificateWarning is how long before its expiry a proxy's certificate is reported, as in QianmaProxyCertificate.
const certificateWarning = 14 * 24 * time.Hour

// certificateExpiry returns when the certificate at a carrier's public address expires, even if it is
// no longer valid. It returns the zero time if there is no proxy, or no handshake.
func certificateExpiry(ctx context.Context, p *province.Province, carrier string) time.Time {
	origin := proxyOrigin(p, carrier)
	if origin == "" {
		return time.Time{}
	}
	ctx, cancel := context.WithTimeout(ctx, requestMax)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, origin+"/livez", nil)
	if err != nil {
		return time.Time{}
	}
	res, err := p.Client(nil).Do(req)
	if refused, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return refused.UnverifiedCertificates[0].NotAfter
	}
	if err != nil {
		return time.Time{} // StepCode reports a proxy that does not answer
	}
	defer res.Body.Close()
	if res.TLS == nil {
		return time.Time{}
	}
	return res.TLS.PeerCertificates[0].NotAfter
}

// CertificateWarning describes a proxy's certificate that expires soon or has expired. Otherwise it returns "".
func (r Result) CertificateWarning() string {
	left := r.CertificateExpires.Sub(r.At)
	switch {
	case r.CertificateExpires.IsZero() || left >= certificateWarning:
		return ""
	case left <= 0:
		return fmt.Sprintf("the certificate of the proxy of %s has expired", r.Carrier)
	}
	return fmt.Sprintf("the certificate of the proxy of %s expires in %.1f days", r.Carrier, left.Hours()/24)
}
