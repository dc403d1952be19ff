package web

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"testing"

	"qianma/cluster/pki"
	"qianma/cluster/web/plain"
)

// certified is what a server answers HTTPS with, and a client that trusts the authority.
func certified(t *testing.T) (server *tls.Config, client *http.Client) {
	t.Helper()
	dir := t.TempDir()
	a, err := pki.NewAuthority(dir)
	if err != nil {
		t.Fatal(err)
	}
	files, err := a.Issue(dir, "unicom-display-1", "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	if server, err = pki.Public(files, nil); err != nil {
		t.Fatal(err)
	}
	pem, err := os.ReadFile(files.CA)
	roots := x509.NewCertPool()
	if err != nil || !roots.AppendCertsFromPEM(pem) {
		t.Fatal(err)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
	t.Cleanup(transport.CloseIdleConnections)
	return server, &http.Client{Transport: transport}
}

// TestOnePortAnswersBoth asks a port by HTTP and by HTTPS, for a path that package plain
// answers and for one that it leaves to net/http.
func TestOnePortAnswersBoth(t *testing.T) {
	config, client := certified(t)
	s := newServer(t, Config{TLS: config})
	serve(t, s)
	s.Handle("POST /v1/echo", func(w http.ResponseWriter, r *http.Request) error {
		raw, err := Body(r)
		if err != nil {
			return err
		}
		WriteRaw(w, http.StatusOK, raw)
		return nil
	})
	long := strings.Repeat("x", 9<<10)
	for scheme, want := range map[string]struct{ hsts, proto string }{"http": {"", "HTTP/1.1"}, "https": {"max-age=31536000", "HTTP/2.0"}} {
		for _, body := range []string{"short", long, "again"} {
			res, err := client.Post(scheme+"://"+s.Addr().String()+"/v1/echo", "application/json", strings.NewReader(body))
			if err != nil {
				t.Fatal(scheme, err)
			}
			got, err := io.ReadAll(res.Body)
			res.Body.Close()
			if err != nil || string(got) != body || res.Proto != want.proto || res.Header.Get("Strict-Transport-Security") != want.hsts {
				t.Errorf("%s: %s, %d bytes of %d, HSTS %q, %v", scheme, res.Proto, len(got), len(body), res.Header.Get("Strict-Transport-Security"), err)
			}
		}
	}
}

// A proxy speaks HTTP/1.1 over TLS. Package plain serves that, hands the same connection to
// net/http at a large request, and notices a client that leaves.
func TestHTTP1OverTLSTakesTheFastPath(t *testing.T) {
	config, client := certified(t)
	client.Transport.(*http.Transport).ForceAttemptHTTP2 = false
	s := newServer(t, Config{TLS: config})
	s.Handle("POST /v1/echo", func(w http.ResponseWriter, r *http.Request) error {
		_, fast := plain.Whole(bodyOf(r).from)
		raw, err := Body(r)
		w.Header().Set("X-Seen", fmt.Sprint(len(raw), fast, Secure(r), r.Context().Value(socketKey{}) != nil))
		return err
	})
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	s.Handle("GET /v1/wait", func(_ http.ResponseWriter, r *http.Request) error {
		leave()
		<-r.Context().Done()
		return nil
	})
	serve(t, s)
	base := "https://" + s.Addr().String()
	for _, step := range []struct {
		size int
		fast bool
	}{{5, true}, {9 << 10, true}, {40 << 10, false}} {
		res, err := client.Post(base+"/v1/echo", "application/json", strings.NewReader(strings.Repeat("x", step.size)))
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		if got, want := res.Header.Get("X-Seen"), fmt.Sprint(step.size, step.fast, true, true); got != want {
			t.Errorf("size, fast, secure and socket known: %s, want %s", got, want)
		}
	}
	if runtime.GOOS != "linux" {
		return
	}
	client.CloseIdleConnections()
	r, _ := http.NewRequestWithContext(ctx, "GET", base+"/v1/wait", nil)
	if _, err := client.Do(r); err == nil {
		t.Fatal("a request that was cancelled was answered")
	}
	until(t, func() bool { return s.inFlight.Load() == 0 })
}

// TestPlainHTTPIsForThisMachine where access is enforced, and for the proxies that are named.
func TestPlainHTTPIsForThisMachine(t *testing.T) {
	config, _ := certified(t)
	proxies := []netip.Prefix{netip.MustParsePrefix("10.0.0.5/32")}
	s, pass := guardedWith(t, Config{TLS: config, Proxies: proxies, Hosts: []string{"code.example"}})
	// No rule lets anybody in, so whoever is not turned away for plain HTTP is for the role.
	s.Handle("GET /v1/thing", func(http.ResponseWriter, *http.Request) error { return nil })
	for _, c := range []struct {
		from, path, pass string
		secure           bool
		want             string
	}{
		{from: "127.0.0.1:9", path: "/v1/thing", pass: pass, want: "role_forbidden"},
		{from: "[::1]:9", path: "/v1/thing", pass: pass, want: "role_forbidden"},
		{from: "10.0.0.5:9", path: "/v1/thing", pass: pass, want: "role_forbidden"},
		{from: "10.0.0.7:9", path: "/v1/thing", pass: pass, want: "role_forbidden"}, // this machine's own address
		{from: "10.0.0.6:9", path: "/v1/thing", pass: pass, want: "plain_http"},
		{from: "10.0.0.6:9", path: "/v1/thing", pass: pass, secure: true, want: "role_forbidden"},
		{from: "10.0.0.6:9", path: "/v1/thing?a=b", want: "served over HTTPS"},
		{from: "10.0.0.6:9", path: "/livez", want: "ok"},
		{from: "10.0.0.6:9", path: "/readyz", want: "ready"},
	} {
		r := httptest.NewRequest(http.MethodGet, "http://code.example"+c.path, nil).WithContext(reached(t, "10.0.0.7:80"))
		if r.RemoteAddr = c.from; c.pass != "" {
			r.Header.Set("Authorization", "Bearer "+c.pass)
		}
		if c.secure {
			r.TLS = &tls.ConnectionState{}
		}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)
		if !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%+v: %d %s", c, w.Code, w.Body)
		}
		if to := w.Header().Get("Location"); (to == "https://code.example/v1/thing?a=b") != (c.path == "/v1/thing?a=b") {
			t.Errorf("%+v leads to %s", c, to)
		}
	}
	// Where access is observed all of it is let in, as it was before there was HTTPS.
	open := newServer(t, Config{TLS: config})
	r := httptest.NewRequest(http.MethodGet, "http://code.example/metrics", nil)
	r.RemoteAddr = "10.0.0.6:9"
	w := httptest.NewRecorder()
	if open.ServeHTTP(w, r); w.Code != http.StatusOK {
		t.Errorf("where nothing is enforced: %d", w.Code)
	}
}

// reached is the context of a request to a local address.
func reached(t *testing.T, addr string) context.Context {
	t.Helper()
	to, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	return context.WithValue(t.Context(), http.LocalAddrContextKey, net.Addr(to))
}

// TestWhoseAddressItIs: a proxy is believed, and nobody else.
func TestWhoseAddressItIs(t *testing.T) {
	s := newServer(t, Config{Proxies: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24")}})
	got := ""
	s.Handle("GET /v1/x", func(_ http.ResponseWriter, r *http.Request) error {
		got = Visit(r).From.Address()
		return nil
	})
	for _, c := range []struct{ from, told, want string }{
		{"192.0.2.1:9", "", "192.0.2.1"},
		{"192.0.2.1:9", "192.0.2.9", "192.0.2.1"},
		{"10.0.0.5:9", "192.0.2.9", "192.0.2.9"},
		{"127.0.0.1:9", "198.51.100.7, 192.0.2.9, 10.0.0.6", "192.0.2.9"},
		{"127.0.0.1:9", "", ""},
		{"127.0.0.1:9", "nonsense", ""},
		{"[2001:db8:1:2:3::4]:9", "", "2001:db8:1:2::/64"},
	} {
		r := httptest.NewRequest(http.MethodGet, "/v1/x", nil)
		if r.RemoteAddr = c.from; c.told != "" {
			r.Header.Set("X-Forwarded-For", c.told)
		}
		s.ServeHTTP(httptest.NewRecorder(), r)
		if got != c.want {
			t.Errorf("%s, told %q: %q, want %q", c.from, c.told, got, c.want)
		}
	}
}
