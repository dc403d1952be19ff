package displaytest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/api"
)

// Enforced is a Display with a second server, which enforces access.
type Enforced struct {
	*Display
	Grants *access.Grants
	Keys   *access.Keys
	Guard  *access.Guard
	Server *web.Server
}

func NewEnforced(t testing.TB, options ...func(*api.Config)) *Enforced {
	t.Helper()
	g := &Enforced{Display: NewDisplay(t, 2, options...)}
	if _, err := access.EnsureIssuer(g.Secrets, "unicom", Now); err != nil {
		t.Fatal(err)
	}
	var err error
	if g.Keys, err = access.OpenKeys(g.Secrets, "unicom"); err != nil {
		t.Fatal(err)
	}
	g.Grants = access.NewGrants(g.Keys, "guizhou")
	if g.Guard, err = access.NewGuard(access.Config{Province: "guizhou", Mode: access.Enforce, Keys: g.Keys, Grants: g.Grants, Clock: g.Clock}); err != nil {
		t.Fatal(err)
	}
	if g.Server, err = web.New(web.Config{Addr: "127.0.0.1:0", Guard: g.Guard, Hosts: []string{"example.com"}, Clock: g.Clock}); err != nil {
		t.Fatal(err)
	}
	g.API.Register(g.Server)
	t.Cleanup(func() { _ = g.Server.Close(context.Background()) })
	return g
}

// As sends a request with c's access token, and an idempotency key if given. It returns the status, body and header.
func (g *Enforced) As(c access.Caller, method, path, body string, key ...string) (int, string, http.Header) {
	g.T.Helper()
	pass, err := g.Keys.Issue("guizhou", c, g.Clock.Now(), 0)
	if err != nil {
		g.T.Fatal(err)
	}
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+pass)
	r.Header["Idempotency-Key"] = key
	w := httptest.NewRecorder()
	g.Server.ServeHTTP(w, r)
	return w.Code, w.Body.String(), w.Header()
}

func Caller(name, division string, roles ...access.Role) access.Caller {
	return access.Caller{Principal: name, Division: division, Roles: access.RolesOf(roles...)}
}
