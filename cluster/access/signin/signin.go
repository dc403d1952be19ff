package signin

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
	"golang.org/x/sync/singleflight"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/textfile"
)

// File is the file among the secrets that names the provider. A change of it counts at
// the next sign-in.
const File = "provider.json"

// Config is the content of the file.
type Config struct {
	Issuer string `json:"issuer"`
	Client string `json:"client"`           // the province's id at the provider
	Secret string `json:"secret,omitempty"` // none: a public client
	// Public is how browsers reach the province: https://code.example. Its path
	// /v1/access/sign-in/done is registered at the provider.
	Public string `json:"public,omitempty"`
	// ACR are the values of acr that stand for two factors; the first is asked of staff.
	// Without them amr has to show two.
	ACR       []string `json:"acr,omitempty"`
	Scopes    []string `json:"scopes,omitempty"`    // beside openid
	Principal string   `json:"principal,omitempty"` // the claim that names somebody for ever; else sub
	Persons   string   `json:"persons,omitempty"`   // the claim with pseudonyms of a citizen and the wards
	Document  string   `json:"document,omitempty"`  // the claim with a citizen's verified document
	// Authority is a PEM file beside this one, with the certificate authority of a provider
	// that the machine does not trust.
	Authority string `json:"authority,omitempty"`
	// MaxAge is how many seconds ago staff may have authenticated at the provider, which then has
	// to say when. Without it, and for citizens, twelve hours are asked for, and checked if it says.
	MaxAge *int `json:"max_age,omitempty"`
	// Staff limits how staff sign in, and for how long.
	Staff access.StaffPolicy `json:"staff,omitzero"`
}

const maxAgeDefault = 12 * 60 * 60 // seconds

func (c *Config) maxAgeStaff() int {
	if c.MaxAge == nil {
		return maxAgeDefault
	}
	return *c.MaxAge
}

func (c *Config) maxAgeSelf() int { return max(c.maxAgeStaff(), maxAgeDefault) }

// attemptMax is how long a sign-in may take, from the provider's form to the end.
const attemptMax = 10 * time.Minute

// Attempt is a sign-in that has begun. Only the user may hold it.
type Attempt struct {
	Redirect string `json:"redirect"`
	State    string `json:"state"`
	Nonce    string `json:"nonce"`
	Verifier string `json:"verifier"`
}

// Person is who signed in.
type Person struct {
	Principal string
	Persons   []string           // pseudonyms that the provider vouches for
	Document  *identity.Document // of the first of them; nil if the provider names none

	checkStaff func() error
}

// CheckStaff returns an error unless the person has met the requirements for staff: two factors,
// within max_age. A caller that gives a Person more than a citizen's own rights must call it.
func (who Person) CheckStaff() error {
	if who.checkStaff == nil {
		return errOne
	}
	return who.checkStaff()
}

// Provider is the identity provider of a province.
type Provider struct {
	// Log records why sign-ins fail, unless the user is the cause. It is set before the first use;
	// nil: no logging.
	Log *slog.Logger

	path      string
	clock     clock.Clock
	discovery singleflight.Group
	known     atomic.Pointer[discoveredProvider]

	mu     sync.Mutex
	logged map[string]time.Duration // when, by cause
}

// New is the provider that a file names, which need not exist.
func New(path string, c clock.Clock) *Provider {
	return &Provider{path: path, clock: c, logged: map[string]time.Duration{}}
}

var (
	errNone = problem.New(problem.NotFound, "this province has no identity provider", "enrol a device: qianma access enrol; or name a provider in "+File+" among the secrets")
	errAway = problem.New(problem.Unavailable, "the identity provider does not answer", "passes that are good count on; two operators can give another: qianma access emergency")
	errNot  = problem.New(problem.Unauthenticated, "the identity provider does not confirm who you are", "sign in again from the beginning, within ten minutes")
	errOne  = problem.New(problem.Unauthenticated, "you have signed in with one factor, and two are needed", "add a second factor to your account at the identity provider")
	errOld  = problem.New(problem.Unauthenticated, "your session at the identity provider is too old", "sign out there, then sign in again")
)

// isConfidentialURL reports whether a URL is safe from eavesdropping.
func isConfidentialURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && (u.Scheme == "https" || u.Scheme == "http" && Loopback(s))
}

// Loopback reports whether a URL leads to a program on the user's own machine.
func Loopback(s string) bool {
	u, err := url.Parse(s)
	return err == nil && u.Scheme == "http" && net.ParseIP(u.Hostname()).IsLoopback()
}

// redirectTo names an attempt's redirect. All attempts share one oauth2.Config, which remembers how the provider wants
// the client to authenticate, and so does not send a single-use code twice.
func redirectTo(address string) oauth2.AuthCodeOption {
	return oauth2.SetAuthURLParam("redirect_uri", address)
}

// Host is the name in the address that the file of a provider has browsers come back to; "":
// there is none.
func Host(path string) string {
	public, err := url.Parse(readPartially(path).Public)
	if err != nil {
		return ""
	}
	return public.Hostname()
}

// Files are the names of a provider's file and of the CA file that it refers to, if any.
func Files(path string) []string {
	if name := readPartially(path).Authority; beside(name) {
		return []string{File, name}
	}
	return []string{File}
}

// readPartially is as much of a file as can be read.
func readPartially(path string) (c Config) {
	if raw, err := textfile.Read(path); err == nil {
		_ = json.Unmarshal(raw, &c) // a sign-in reports the error
	}
	return c
}

// Public is the address that browsers come back to.
func (p *Provider) Public(ctx context.Context) (string, error) {
	k, err := p.open(ctx)
	if err != nil {
		return "", err
	}
	return k.Config.Public, nil
}

// Begin starts a sign-in with the requirements for staff. It returns the attempt, and the address
// where the person signs in.
func (p *Provider) Begin(ctx context.Context, redirect string) (a Attempt, address string, err error) {
	return p.BeginAs(ctx, redirect, "")
}

// BeginAs is Begin for somebody who wants a role. A citizen is not asked for two factors.
func (p *Provider) BeginAs(ctx context.Context, redirect, role string) (a Attempt, address string, err error) {
	k, err := p.open(ctx)
	if err != nil {
		return a, "", err
	}
	a = Attempt{Redirect: redirect, State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier()}
	options := []oauth2.AuthCodeOption{redirectTo(redirect), oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)}
	maxAge := k.maxAgeStaff()
	if role == access.Self.String() {
		maxAge = k.maxAgeSelf()
	} else if len(k.ACR) > 0 {
		options = append(options, oauth2.SetAuthURLParam("acr_values", k.ACR[0]))
	}
	options = append(options, oauth2.SetAuthURLParam("max_age", strconv.Itoa(maxAge)))
	return a, k.flow.AuthCodeURL(a.State, options...), nil
}

// Finish completes an attempt, and returns the authenticated person. A citizen, for whom the
// provider names persons, need not pass Person.CheckStaff; everybody else has passed it.
func (p *Provider) Finish(ctx context.Context, a Attempt, state, code string) (who Person, err error) {
	k, err := p.open(ctx)
	if err != nil {
		return who, err
	}
	if a.State == "" || subtle.ConstantTimeCompare([]byte(a.State), []byte(state)) != 1 {
		return who, errNot
	}
	ctx = oidc.ClientContext(ctx, k.client)
	// Only the error code of the provider's response is passed on, because the rest may hold
	// personal data.
	token, err := k.flow.Exchange(ctx, code, redirectTo(a.Redirect), oauth2.VerifierOption(a.Verifier))
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		return who, p.tokenRefusal(refused)
	}
	if err != nil {
		return who, p.unreachable(err)
	}
	raw, _ := token.Extra("id_token").(string)
	if raw == "" {
		return who, p.configError("the provider gives no ID token", "allow the scope openid for the client")
	}
	id, err := k.found.Verifier(&oidc.Config{ClientID: k.Client, Now: p.clock.Now}).Verify(ctx, raw)
	if err != nil {
		p.log("the provider's ID token does not verify", err)
		return who, errNot
	}
	if a.Nonce == "" || id.Nonce != a.Nonce {
		return who, errNot
	}
	var claims map[string]any
	if id.Claims(&claims) != nil || !p.addUserInfo(ctx, k, token, claims) {
		return who, errNot
	}
	return p.read(k, id, claims)
}

// addUserInfo adds the configured claims that the ID token lacks, since a provider may send them only from its UserInfo
// endpoint (OpenID Connect Core 5.4). It returns false if that answer is about somebody else. Without an answer the ID
// token decides, which is enough for staff.
func (p *Provider) addUserInfo(ctx context.Context, k *discoveredProvider, token *oauth2.Token, claims map[string]any) bool {
	missing := slices.DeleteFunc([]string{k.Principal, k.Persons, k.Document}, func(name string) bool { return name == "" || claims[name] != nil })
	if len(missing) == 0 || k.found.UserInfoEndpoint() == "" {
		return true
	}
	var more map[string]any
	info, err := k.found.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err != nil || info.Claims(&more) != nil {
		p.log("the provider's UserInfo endpoint gives no claims", errAway) // its own error may quote personal data
		return true
	}
	for _, name := range missing {
		claims[name] = more[name]
	}
	return info.Subject == claims["sub"]
}

// authentication is how and when somebody authenticated at the provider. All of it is optional.
type authentication struct {
	ACR      string   `json:"acr"`
	AMR      []string `json:"amr"`
	AuthTime float64  `json:"auth_time"`
}

func (a authentication) isOlderThan(seconds int, now time.Time) bool {
	return a.AuthTime != 0 && now.Sub(time.Unix(int64(a.AuthTime), 0)) > time.Duration(seconds)*time.Second+attemptMax
}

func (p *Provider) checkStaff(k *discoveredProvider, a authentication) error {
	switch {
	case !hasTwoFactors(k.ACR, a.ACR, a.AMR):
		if len(k.ACR) > 0 || len(a.AMR) == 0 {
			p.log("the provider does not confirm two factors: compare the field acr", fmt.Errorf("it says acr %.64q and amr %.16q", a.ACR, a.AMR))
		}
		return errOne
	case a.AuthTime == 0 && k.MaxAge != nil:
		return p.configError("max_age is set, and the provider does not send the claim auth_time", "have the provider send it, or leave max_age out")
	case a.isOlderThan(k.maxAgeStaff(), p.clock.Now()):
		return errOld
	}
	return nil
}

// read extracts the person from the identity's claims.
func (p *Provider) read(k *discoveredProvider, id *oidc.IDToken, all map[string]any) (who Person, err error) {
	var shown authentication
	if id.Claims(&shown) != nil {
		return who, errNot
	}
	if shown.isOlderThan(k.maxAgeSelf(), p.clock.Now()) {
		return who, errOld
	}
	who.checkStaff = func() error { return p.checkStaff(k, shown) }
	who.Principal = id.Subject
	if k.Principal != "" {
		if who.Principal, _ = all[k.Principal].(string); who.Principal == "" {
			return who, p.configError("the provider's ID token has no text in the claim "+strconv.Quote(k.Principal), "correct the field principal, or add the claim's scope to scopes")
		}
	}
	switch persons := all[k.Persons].(type) {
	case string:
		who.Persons = []string{persons}
	case []any:
		for _, one := range persons {
			who.Persons = append(who.Persons, fmt.Sprint(one))
		}
	}
	if k.Document != "" {
		err = p.addDocument(&who, all[k.Document])
	}
	if err == nil && len(who.Persons) == 0 {
		err = who.CheckStaff()
	}
	return who, err
}

// factorOfMethod groups the methods of RFC 8176 by factor: knowledge, possession or inherence.
var factorOfMethod = map[string]int{
	"pwd": 1, "pin": 1, "kba": 1,
	"otp": 2, "hwk": 2, "swk": 2, "sms": 2, "sc": 2, "tel": 2, "pop": 2,
	"face": 3, "fpt": 3, "iris": 3, "retina": 3, "vbm": 3,
}

func hasTwoFactors(wanted []string, acr string, amr []string) bool {
	if len(wanted) > 0 {
		return slices.Contains(wanted, acr)
	}
	seen := map[int]bool{}
	for _, method := range amr {
		if kind := factorOfMethod[method]; kind > 0 {
			seen[kind] = true
		}
	}
	return len(seen) > 1 || slices.Contains(amr, "mfa")
}
