package signin_test

import (
	"context"
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access/signin"
	"qianma/cluster/access/signin/signintest"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
)

func configure(t *testing.T, path string, c signin.Config) {
	t.Helper()
	raw, err := json.Marshal(&c)
	if err == nil {
		err = os.WriteFile(path, raw, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Goal: somebody is who the provider says, with two factors, and nobody else is. Method: a
// provider on loopback, and each way in which a sign-in can be wrong.
func TestSignIn(t *testing.T) {
	idp := signintest.Start(t)
	good := signintest.Identity{Subject: "zhang.wei", AMR: []string{"pwd", "otp"}, More: map[string]any{"name": "u7", "codes": []string{"p_1", "p_2"}}}
	for name, c := range map[string]struct {
		change func(*signin.Config, *signintest.Identity)
		hand   func(a *signin.Attempt, state, code *string)
		want   string // the principal, or the code of a problem
	}{
		"two factors":        {want: "zhang.wei"},
		"mfa":                {change: func(_ *signin.Config, i *signintest.Identity) { i.AMR = []string{"mfa"} }, want: "zhang.wei"},
		"one factor":         {change: func(_ *signin.Config, i *signintest.Identity) { i.AMR = []string{"pwd"} }, want: "unauthenticated"},
		"two of one kind":    {change: func(_ *signin.Config, i *signintest.Identity) { i.AMR = []string{"pwd", "pin"} }, want: "unauthenticated"},
		"a level":            {change: func(c *signin.Config, i *signintest.Identity) { c.ACR, i.ACR, i.AMR = []string{"high"}, "high", nil }, want: "zhang.wei"},
		"a lower level":      {change: func(c *signin.Config, i *signintest.Identity) { c.ACR, i.ACR = []string{"high"}, "low" }, want: "unauthenticated"},
		"another claim":      {change: func(c *signin.Config, _ *signintest.Identity) { c.Principal = "name" }, want: "u7"},
		"another's state":    {hand: func(_ *signin.Attempt, state, _ *string) { *state = "x" }, want: "unauthenticated"},
		"no state":           {hand: func(a *signin.Attempt, state, _ *string) { a.State, *state = "", "" }, want: "unauthenticated"},
		"another's code":     {hand: func(_ *signin.Attempt, _, code *string) { *code = "x" }, want: "unauthenticated"},
		"another's verifier": {hand: func(a *signin.Attempt, _, _ *string) { a.Verifier = "x" }, want: "unauthenticated"},
		"another's nonce":    {hand: func(a *signin.Attempt, _, _ *string) { a.Nonce = "x" }, want: "unauthenticated"},
		"for another client": {change: func(_ *signin.Config, i *signintest.Identity) { i.More = map[string]any{"aud": "bank"} }, want: "unauthenticated"},
		"an identity of then": {change: func(_ *signin.Config, i *signintest.Identity) {
			i.More = map[string]any{"exp": time.Now().Add(-time.Hour).Unix()}
		}, want: "unauthenticated"},
		"a claim in UserInfo": {change: func(c *signin.Config, i *signintest.Identity) {
			c.Principal, i.Info = "staff", map[string]any{"staff": "n17"}
		}, want: "n17"},
		"another's UserInfo": {change: func(c *signin.Config, i *signintest.Identity) {
			c.Principal, i.Info = "staff", map[string]any{"staff": "n17", "sub": "li.na"}
		}, want: "unauthenticated"},
		"signed by another": {change: func(_ *signin.Config, i *signintest.Identity) { i.Forged = true }, want: "unauthenticated"},
	} {
		path := filepath.Join(t.TempDir(), signin.File)
		cfg, who := signin.Config{Issuer: idp.URL, Client: "qianma", Persons: "codes"}, good
		if c.change != nil {
			c.change(&cfg, &who)
		}
		configure(t, path, cfg)
		idp.Is(who)
		p := signin.New(path, clock.Real)
		a, address, err := p.Begin(t.Context(), "http://127.0.0.1:1/")
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		back, err := url.Parse(idp.Visit(t, address))
		if err != nil {
			t.Fatal(err)
		}
		state, code := back.Query().Get("state"), back.Query().Get("code")
		if c.hand != nil {
			c.hand(&a, &state, &code)
		}
		got, err := p.Finish(t.Context(), a, state, code)
		if err == nil {
			err = got.CheckStaff()
		}
		if err != nil {
			got.Principal = string(problem.From(err).Code)
		}
		if got.Principal != c.want || err == nil && !slices.Equal(got.Persons, []string{"p_1", "p_2"}) {
			t.Errorf("%s: %+v (%v), want %s", name, got, err, c.want)
		}
	}
}

// Goal: whoever has no provider, or one that is away, hears what to do.
func TestNoProvider(t *testing.T) {
	path := filepath.Join(t.TempDir(), signin.File)
	p := signin.New(path, clock.Real)
	begin := func() problem.Code {
		_, _, err := p.Begin(context.Background(), "http://127.0.0.1:1/")
		return problem.From(err).Code
	}
	if got := begin(); got != problem.NotFound {
		t.Errorf("none: %s", got)
	}
	configure(t, path, signin.Config{Issuer: "http://idp.example", Client: "qianma"})
	if got := begin(); got != problem.Internal {
		t.Errorf("one that anybody can read: %s", got)
	}
	idp := signintest.Start(t)
	idp.Close()
	configure(t, path, signin.Config{Issuer: idp.URL, Client: "qianma"})
	if got := begin(); got != problem.Unavailable {
		t.Errorf("one that is away: %s", got)
	}
}
