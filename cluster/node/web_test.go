package node

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/access/signin"
	"qianma/cluster/pki"
)

// Goal: clients do not wait in the kernel's queue of a process that is still opening its stores.
func TestAStartingProcessRefusesConnections(t *testing.T) {
	p := newPair(t)
	proc := p.top.Processes[0]
	n := p.start(proc)
	if c, err := net.Dial("tcp", proc.HTTP); err == nil {
		c.Close()
		t.Error("the port took a connection before the process served")
	}
	n.Serve()
	c, err := net.Dial("tcp", proc.HTTP)
	must(t, err)
	c.Close()
	p.start(p.top.Processes[1]) // closes without ever serving
}

// TestThePublicPortAnswersHTTPS to whoever trusts the province's authority, and leads pages
// that came that way to doors that they may ask.
func TestThePublicPortAnswersHTTPS(t *testing.T) {
	p := newPair(t)
	to, _ := p.top.Find("unicom-words-1")
	p.openOne(to)
	authority, err := os.ReadFile(filepath.Join(p.dir, "ca", "ca.pem"))
	must(t, err)
	client := &http.Client{Transport: (&access.Passes{Authority: string(authority)}).Transport(nil)}
	defer client.CloseIdleConnections()
	for _, scheme := range []string{"http://", "https://"} {
		res, err := client.Get(scheme + to.HTTP + "/v1/doors")
		must(t, err)
		var a DoorsAnswer
		err = json.NewDecoder(res.Body).Decode(&a)
		res.Body.Close()
		must(t, err)
		if len(a.Doors) != 6 || !strings.HasPrefix(a.Doors[0].URL, scheme) {
			t.Errorf("%s leads to %+v", scheme, a.Doors)
		}
	}
	if _, err := http.Get("https://" + to.HTTP + "/v1/doors"); err == nil {
		t.Error("a client that does not know the authority trusts the process")
	}
}

// TestTheNamesOfAProcess are those of the configuration, of the operator's certificate and
// of the identity provider's file.
func TestTheNamesOfAProcess(t *testing.T) {
	p := newPair(t)
	to, _ := p.top.Find("unicom-words-1")
	secrets := filepath.Join(p.dir, "secrets")
	must(t, os.MkdirAll(secrets, 0o700))
	_, err := access.EnsureIssuer(secrets, "unicom", time.Now())
	must(t, err)
	ca, err := pki.LoadAuthority(filepath.Join(p.dir, "ca"))
	must(t, err)
	own, err := ca.Issue(t.TempDir(), "own.example")
	must(t, err)
	must(t, os.Rename(own.Cert, filepath.Join(secrets, pki.HTTPSCert)))
	must(t, os.Rename(own.Key, filepath.Join(secrets, pki.HTTPSKey)))
	must(t, os.WriteFile(filepath.Join(secrets, signin.File), []byte(`{"public": "https://public.example"}`), 0o600))
	p.configure = func(c *Config) { c.Secrets, c.Access, c.Names = secrets, "enforce", []string{"set.example"} }
	p.openOne(to)
	for host, want := range map[string]int{"own.example": 200, "public.example": 200, "set.example": 200, "evil.example": 421} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+to.HTTP+"/v1/doors", nil)
		must(t, err)
		r.Host = host
		res, err := http.DefaultClient.Do(r)
		must(t, err)
		res.Body.Close()
		if res.StatusCode != want {
			t.Errorf("%s: %s", host, res.Status)
		}
	}
	res, err := http.Get("http://" + to.HTTP + "/readyz?verbose")
	must(t, err)
	said, err := io.ReadAll(res.Body)
	res.Body.Close()
	if !strings.Contains(string(said), "https.pem ends ") {
		t.Errorf("the certificate's end is not watched: %s, %v", said, err)
	}
	http.DefaultClient.CloseIdleConnections()
}
