package desk

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/access/signin"
	"qianma/cluster/problem"
	"qianma/cluster/web"
)

const (
	donePath = "/v1/access/sign-in/done"
	cookie   = "qianma-sign-in"
)

// signInState is the state that a browser carries from the first step of a sign-in to the second.
type signInState struct {
	signin.Attempt
	To   string `json:"to"`
	Role string `json:"role,omitempty"`
	Key  []byte `json:"key,omitempty"` // SHA-256 of the browser's
}

// pagePath matches the paths to which a browser may return after signing in: the province's own pages.
var pagePath = regexp.MustCompile(`^/[a-z]*$`)

// beginInBrowser is GET /v1/access/sign-in?to=&role=: it leads a browser to the provider.
func (d *Desk) beginInBrowser(w http.ResponseWriter, r *http.Request) error {
	b := signInState{To: r.URL.Query().Get("to"), Role: r.URL.Query().Get("role")}
	if b.To == "" {
		b.To = "/"
	}
	if !pagePath.MatchString(b.To) {
		return problem.New(problem.Invalid, "the parameter to is no page of the province", "send the path of a page, such as / or /ops")
	}
	var err error
	if b.Key, err = keyDigest(r.URL.Query().Get("key")); err != nil {
		return err
	}
	public, err := d.Provider.Public(r.Context())
	if err != nil {
		return b.failed(w, err)
	}
	// The cookie and the page's key stay with the address where the browser is.
	if from := r.URL.Query().Get("from"); from != "" && public != "" && !sameOrigin(from, public) {
		return b.failed(w, problem.New(problem.Conflict, "the identity provider leads back to "+public+" alone", "sign in there, or with a one-time code"))
	}
	if public == "" {
		public = "http://" + r.Host
		if web.Secure(r) {
			public = "https://" + r.Host
		}
	}
	var address string
	if b.Attempt, address, err = d.Provider.BeginAs(r.Context(), public+donePath, b.Role); err != nil {
		return err
	}
	raw, err := json.Marshal(&b)
	if err != nil {
		return err
	}
	http.SetCookie(w, &http.Cookie{
		Name: cookie, Value: base64.RawURLEncoding.EncodeToString(raw), Path: "/v1/access/sign-in", MaxAge: 600,
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: public[:min(5, len(public))] == "https",
	})
	return redirect(w, address)
}

// sameOrigin reports whether a browser keeps the same storage for two URLs.
func sameOrigin(a, b string) bool {
	origin := func(s string) string {
		u, err := url.Parse(s)
		if err != nil {
			return s
		}
		return u.Scheme + "://" + strings.TrimSuffix(strings.ToLower(u.Host), map[string]string{"http": ":80", "https": ":443"}[u.Scheme])
	}
	return origin(a) == origin(b)
}

// redirect sends a browser on. The response must not be cached, because it may hold a pass.
func redirect(w http.ResponseWriter, address string) error {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", address)
	w.WriteHeader(http.StatusSeeOther)
	return nil
}

// finishInBrowser is GET /v1/access/sign-in/done, where the provider sends the browser. The pass goes in
// the URL fragment, which a browser never sends.
func (d *Desk) finishInBrowser(w http.ResponseWriter, r *http.Request) error {
	var b signInState
	c, err := r.Cookie(cookie)
	if err == nil {
		var raw []byte
		if raw, err = base64.RawURLEncoding.DecodeString(c.Value); err == nil {
			err = json.Unmarshal(raw, &b)
		}
	}
	if err != nil || !pagePath.MatchString(b.To) {
		return problem.New(problem.Unauthenticated, "this browser has not begun to sign in, or more than ten minutes ago", "begin again at /v1/access/sign-in")
	}
	if code := r.URL.Query().Get("error"); code != "" {
		return b.failed(w, d.Provider.Refusal(code))
	}
	pass, err := d.signedIn(r, b.Attempt, r.URL.Query().Get("state"), r.URL.Query().Get("code"), b.Role)
	if err != nil {
		return b.failed(w, err)
	}
	http.SetCookie(w, &http.Cookie{Name: cookie, Path: "/v1/access/sign-in", MaxAge: -1, HttpOnly: true, SameSite: http.SameSiteLaxMode})
	return d.redirectWithPass(w, &b, web.Visit(r).Caller.Grant, pass)
}

// Attempted answers POST /v1/access/sign-in: a program's attempt, and where its user
// signs in.
type Attempted struct {
	signin.Attempt
	URL string `json:"url"`
}

// begin is POST /v1/access/sign-in, for a program that listens on its user's machine.
func (d *Desk) begin(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Redirect string `json:"redirect"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if !signin.Loopback(in.Redirect) {
		return problem.New(problem.Invalid, "the address to come back to is not on this machine", "send http://127.0.0.1:PORT/")
	}
	a, address, err := d.Provider.Begin(r.Context(), in.Redirect)
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &Attempted{a, address})
}

// Finished is POST /v1/access/sign-in/done.
type Finished struct {
	signin.Attempt
	Code string `json:"code"`
	Role string `json:"role"`
}

func (d *Desk) finish(w http.ResponseWriter, r *http.Request) error {
	var in Finished
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	pass, err := d.signedIn(r, in.Attempt, in.State, in.Code, in.Role)
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &Shared{Pass: pass})
}

func (d *Desk) signedIn(r *http.Request, a signin.Attempt, state, code, role string) (string, error) {
	who, err := d.Provider.Finish(r.Context(), a, state, code)
	if err != nil {
		return "", err
	}
	c, pass, err := d.Grants.SignedIn(who.Principal, role, who.Persons, d.Clock.Now())
	if err != nil || !isSelf(c) {
		err = cmp.Or(who.CheckStaff(), err) // so one factor does not even reveal who has a grant
	}
	if err != nil {
		return "", err
	}
	if isSelf(c) && who.Document != nil && d.KeepDocument != nil {
		d.KeepDocument(r.Context(), *who.Document)
	}
	v := web.Visit(r)
	v.Caller = &c // proved just now
	v.Wrote("signed in")
	return pass, nil
}

// isSelf reports whether a caller can act only for certain persons.
func isSelf(c access.Caller) bool {
	return c.Roles == access.RolesOf(access.Self) && !slices.Contains(c.Persons, access.EveryPerson)
}

// emergency is POST /v1/access/emergency: an operator asks for a pass for somebody who
// cannot sign in, and another one gives it.
func (d *Desk) emergency(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Principal string `json:"principal"`
		Role      string `json:"role"`
		Reason    string `json:"reason"`
		Request   string `json:"request"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	v := web.Visit(r)
	if in.Request == "" {
		request, err := d.Grants.Vouch(in.Principal, in.Role, in.Reason, v.Caller, d.Clock.Now())
		if err != nil {
			return err
		}
		v.Wrote("asks for an emergency pass for " + in.Principal + ": " + in.Reason)
		return web.WriteJSON(w, http.StatusOK, &Requested{request})
	}
	e, pass, err := d.Grants.Confirm(in.Request, v.Caller, d.Clock.Now())
	if err != nil {
		return err
	}
	v.Wrote("gives an emergency pass to " + e.Subject + ", as " + e.By + " asked: " + e.Reason)
	return web.WriteJSON(w, http.StatusOK, &Shared{Pass: pass})
}

// Requested carries the signed request, which the second operator needs.
type Requested struct {
	Request string `json:"request"`
}

// signInRoutes are the routes of people who sign in, and of operators who vouch for them.
func (d *Desk) signInRoutes() map[string]web.HandlerFunc {
	return map[string]web.HandlerFunc{
		"GET /v1/access/sign-in":       d.beginInBrowser,
		"GET /v1/access/sign-in/done":  d.finishInBrowser,
		"POST /v1/access/sign-in":      d.begin,
		"POST /v1/access/sign-in/done": d.finish,
		"POST /v1/access/emergency":    d.emergency,
	}
}
