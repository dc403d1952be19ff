package probe

import (
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/services/qianma/internal/province"
)

// An expired certificate fails verification as an untrusted one does, and its alert must go on.
func TestTheProbeReadsTheProxysCertificate(t *testing.T) {
	proxy := httptest.NewUnstartedServer(http.NotFoundHandler())
	proxy.Config.ErrorLog = log.New(io.Discard, "", 0)
	proxy.StartTLS()
	defer proxy.Close()
	trusting := t.TempDir()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})
	if err := os.Mkdir(filepath.Join(trusting, "ca"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(trusting, "ca", "ca.pem"), authority, 0o600); err != nil {
		t.Fatal(err)
	}
	const metric = "qianma_probe_certificate_expiry_timestamp_seconds{"
	want := fmt.Sprintf(`%sprovince="p",carrier="unicom"} %d.000`, metric, proxy.Certificate().NotAfter.Unix())
	for _, data := range []string{trusting, t.TempDir()} {
		p := &province.Province{Passes: &access.Passes{Data: data}, Carriers: map[string]map[string][]string{
			"unicom": {"display": {proxy.URL + "/unicom-display-1"}},
			"mobile": {"display": {proxy.URL}}, // no proxy
		}}
		var results []Result
		for _, carrier := range p.Names() {
			results = append(results, Result{Carrier: carrier, CertificateExpires: certificateExpiry(t.Context(), p, carrier)})
		}
		if got := metrics("p", results); !strings.Contains(got, want) || strings.Count(got, metric) != 1 {
			t.Errorf("want only %s:\n%s", want, got)
		}
	}
}

func TestACertificateIsReportedFromTwoWeeksBeforeItsExpiry(t *testing.T) {
	now := time.Now()
	for days, want := range map[int]string{15: "", 13: "the certificate of the proxy of unicom expires in 13.0 days", -1: "the certificate of the proxy of unicom has expired"} {
		r := Result{Carrier: "unicom", At: now, CertificateExpires: now.Add(time.Duration(days) * 24 * time.Hour)}
		if got := r.CertificateWarning(); got != want {
			t.Errorf("%d days: %q, want %q", days, got, want)
		}
	}
}
