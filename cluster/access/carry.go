package access

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// PassesDir is the directory among the secrets with one pass for each role, which
// qianma sends by itself.
const PassesDir = "passes"

// PassFile is the file of a role's pass in a data directory.
func PassFile(data string, r Role) string {
	return filepath.Join(data, "secrets", PassesDir, r.String()+".pass")
}

// Passes finds the pass for a request: in one file for all, or in a data directory that
// has one for each role. The zero value has none. It is safe for concurrent use.
type Passes struct {
	Data string // a data directory
	File string // a file with one pass; takes precedence over Data
	// Authority is the province's CA certificate, in PEM, for use without a data directory.
	Authority string
	// Fresh reissues the passes of the data directory. nil: they cannot be reissued.
	Fresh func() error

	mu   sync.Mutex
	read map[Role]pass
}

type pass struct {
	text string
	ends time.Time
	next time.Time // when to look at the file again
}

// passReloadInterval is the least time between two reads of a file.
const passReloadInterval = time.Minute

// For returns the role's pass, or "" if there is none.
func (p *Passes) For(r Role) string {
	if p == nil || p.Data == "" && p.File == "" {
		return ""
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	had := p.read[r]
	if now.Before(had.next) && (had.text == "" || now.Before(had.ends)) {
		return had.text
	}
	got := p.load(r)
	if p.File == "" && p.Fresh != nil && !now.Before(got.ends) && p.Fresh() == nil {
		got = p.load(r)
	}
	got.next = now.Add(passReloadInterval)
	if p.read == nil {
		p.read = map[Role]pass{}
	}
	p.read[r] = got
	return got.text
}

func (p *Passes) load(r Role) pass {
	path := p.File
	if path == "" {
		path = PassFile(p.Data, r)
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		return pass{}
	}
	text := strings.TrimSpace(string(raw))
	ends, err := PassEnds(text)
	if err != nil {
		return pass{}
	}
	return pass{text: text, ends: ends}
}

// Transport sends the pass of the usual role, or of the one given, with each request
// that has none, and trusts the province's certificates.
func (p *Passes) Transport(next http.RoundTripper, as ...Role) http.RoundTripper {
	if next == nil {
		next = http.DefaultTransport
	}
	return &passTransport{p, p.trusting(next), as}
}

type passTransport struct {
	passes *Passes
	next   http.RoundTripper
	as     []Role
}

func (c *passTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	// A redirect may lead to another host, which must not have the pass.
	if r.Response != nil || r.Header.Get("Authorization") != "" {
		return c.next.RoundTrip(r)
	}
	role := UsualRole(r.URL.Path)
	if len(c.as) > 0 {
		role = c.as[0]
	}
	if text := c.passes.For(role); text != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", bearer+text)
	}
	return c.next.RoundTrip(r)
}

// CloseIdleConnections lets http.Client close idle connections.
func (c *passTransport) CloseIdleConnections() {
	if t, ok := c.next.(interface{ CloseIdleConnections() }); ok {
		t.CloseIdleConnections()
	}
}
