package desk

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/access/signin"
	"qianma/cluster/access/signin/signintest"
	"qianma/cluster/clock"
	"qianma/cluster/gossip"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
)

type room struct {
	*testing.T
	Desk
	server *web.Server
	notes  []access.Note
}

func open(t *testing.T) *room { return openWith(t, clock.Real) }

// openWith is a room whose lines end by a clock.
func openWith(t *testing.T, lines clock.Clock) *room {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, now := t.TempDir(), clock.Real.Now()
	_, err := access.EnsureIssuer(dir, "unicom", now)
	must(err)
	r := &room{T: t, Desk: Desk{Province: "guizhou", Clock: clock.Real, Provider: signin.New(filepath.Join(dir, signin.File), clock.Real)}}
	r.Keys, err = access.OpenKeys(dir, "unicom")
	must(err)
	r.Grants = access.NewGrants(r.Keys, r.Province)
	r.Guard, err = access.NewGuard(access.Config{Province: r.Province, Mode: access.Enforce, Keys: r.Keys, Grants: r.Grants})
	must(err)
	r.Guard.Listen(func(n access.Note) { r.notes = append(r.notes, n) })
	r.Lines, err = gossip.Open(gossip.Config{Name: "access", File: filepath.Join(dir, "access.records"), Clock: lines, Take: r.Grants.Take})
	must(err)
	r.server, err = web.New(web.Config{Addr: "127.0.0.1:0", Guard: r.Guard, Hosts: []string{"example.com"}})
	must(err)
	r.Register(r.server)
	t.Cleanup(func() { _ = r.server.Close(context.Background()); _ = r.Lines.Close() })
	return r
}

func (r *room) provider(dir string, c signin.Config) {
	r.Helper()
	raw, err := json.Marshal(&c)
	if err == nil {
		r.Provider = signin.New(filepath.Join(dir, signin.File), clock.Real)
		err = os.WriteFile(filepath.Join(dir, signin.File), raw, 0o600)
	}
	if err != nil {
		r.Fatal(err)
	}
}

func (r *room) send(req *http.Request) *http.Response {
	w := httptest.NewRecorder()
	r.server.ServeHTTP(w, req)
	return w.Result()
}

// Goal: a browser that signs in ends on a page of the province with a pass behind #, and
// nowhere else.
func TestABrowserSignsIn(t *testing.T) {
	r, idp := open(t), signintest.Start(t)
	r.provider(t.TempDir(), signin.Config{Issuer: idp.URL, Client: "qianma", Public: "http://code.example"})
	idp.Is(signintest.Identity{Subject: "zhang.wei", AMR: []string{"mfa"}})
	line, _, _, err := r.Grants.Grant(access.Wish{Principal: "zhang.wei", Roles: []string{"officer"}}, nil, r.Clock.Now())
	if err == nil {
		_, err = r.Grants.Take(line)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, to := range []string{"//evil.example", "https://evil.example", "/office#x", `/\evil`} {
		if res := r.send(httptest.NewRequest("GET", "/v1/access/sign-in?to="+url.QueryEscape(to), nil)); res.StatusCode != http.StatusUnprocessableEntity {
			t.Errorf("to %s: %s", to, res.Status)
		}
	}
	first := r.send(httptest.NewRequest("GET", "/v1/access/sign-in?to=/office&role=officer", nil))
	if first.StatusCode != http.StatusSeeOther || len(first.Cookies()) != 1 {
		t.Fatalf("%s, %v", first.Status, first.Header)
	}
	back, ok := strings.CutPrefix(idp.Visit(t, first.Header.Get("Location")), "http://code.example")
	if !ok {
		t.Fatalf("the provider sends the browser to %s", back)
	}
	if res := r.send(httptest.NewRequest("GET", back, nil)); res.StatusCode != http.StatusUnauthorized {
		t.Errorf("another browser: %s", res.Status)
	}
	again := httptest.NewRequest("GET", back, nil)
	again.AddCookie(first.Cookies()[0])
	last := r.send(again)
	pass, ok := strings.CutPrefix(last.Header.Get("Location"), "/office#pass=")
	if !ok || last.Header.Get("Cache-Control") != "no-store" {
		t.Fatalf("%s, %v", last.Status, last.Header)
	}
	req := httptest.NewRequest("GET", "/v1/access", nil)
	req.Header.Set("Authorization", "Bearer "+pass)
	var self Self
	if err := json.NewDecoder(r.send(req).Body).Decode(&self); err != nil || self.Principal != "zhang.wei" {
		t.Errorf("the pass is of %+v, %v", self, err)
	}
	if len(r.notes) == 0 || r.notes[len(r.notes)-1].Why != "signed in" || r.notes[len(r.notes)-1].Caller.Principal != "zhang.wei" {
		t.Errorf("it is written down: %+v", r.notes)
	}
}

func TestAPageAtAnotherAddressIsToldSo(t *testing.T) {
	r, idp := open(t), signintest.Start(t)
	r.provider(t.TempDir(), signin.Config{Issuer: idp.URL, Client: "qianma", Public: "https://A.example:443"})
	for from, want := range map[string]string{"https://a.example": idp.URL, "https://b.example": "/office#refused=conflict"} {
		q := url.Values{"to": {"/office"}, "from": {from}, "key": {strings.Repeat("A", 43) + "="}}
		if got := r.send(httptest.NewRequest("GET", "/v1/access/sign-in?"+q.Encode(), nil)).Header.Get("Location"); !strings.HasPrefix(got, want) {
			t.Errorf("from %s to %q", from, got)
		}
	}
}

// Goal: one factor, even an hour ago, gives a citizen's pass and never a pass of staff.
// Method: zhang.wei is an officer and a citizen; li.na is only a citizen.
func TestOnlyStaffNeedTwoFactors(t *testing.T) {
	r, idp, fiveMinutes := open(t), signintest.Start(t), 300
	r.provider(t.TempDir(), signin.Config{Issuer: idp.URL, Client: "qianma", Persons: "codes", ACR: []string{"high"}, MaxAge: &fiveMinutes})
	line, _, _, err := r.Grants.Grant(access.Wish{Principal: "zhang.wei", Roles: []string{"officer"}}, nil, r.Clock.Now())
	if err == nil {
		_, err = r.Grants.Take(line)
	}
	if err != nil {
		t.Fatal(err)
	}
	const signedIn, refused = http.StatusSeeOther, http.StatusUnauthorized
	for _, c := range []struct {
		name, role, acr string
		age             time.Duration // 0: the provider does not say
		want            int
	}{
		{"li.na", "citizen", "", 0, signedIn},
		{"li.na", "citizen", "", time.Hour, signedIn},
		{"li.na", "citizen", "", 13 * time.Hour, refused},
		{"li.na", "officer", "", time.Second, refused},
		{"zhang.wei", "citizen", "", time.Hour, signedIn},
		{"zhang.wei", "officer", "", time.Second, refused},
		{"zhang.wei", "citizen,officer", "", time.Second, refused},
		{"zhang.wei", "", "", time.Second, refused},
		{"zhang.wei", "officer", "high", time.Hour, refused},
		{"zhang.wei", "officer", "high", time.Second, signedIn},
	} {
		claims := map[string]any{"codes": identity.Person{1}.String()}
		if c.age > 0 {
			claims["auth_time"] = r.Clock.Now().Add(-c.age).Unix()
		}
		idp.Is(signintest.Identity{Subject: c.name, ACR: c.acr, More: claims})
		first := r.send(httptest.NewRequest("GET", "/v1/access/sign-in?role="+c.role, nil))
		form := first.Header.Get("Location")
		asStaff := strings.Contains(form, "acr_values=high") || strings.Contains(form, "max_age=300")
		if asStaff == (c.role == "citizen") {
			t.Errorf("%+v: the provider is asked %s", c, form)
		}
		back := httptest.NewRequest("GET", idp.Visit(t, form), nil)
		back.AddCookie(first.Cookies()[0])
		if got := r.send(back); got.StatusCode != c.want || strings.HasPrefix(got.Header.Get("Location"), "/#pass=") != (c.want == signedIn) {
			t.Errorf("%+v: %s, to %q", c, got.Status, got.Header.Get("Location"))
		}
	}
}
