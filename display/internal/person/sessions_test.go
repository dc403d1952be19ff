package person_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// Goal: a slip signs one device in, for its own document, within a day, and is on record; the
// session then gives passes for that person alone, for a year.
func TestASlipOpensOneSession(t *testing.T) {
	s, own := NewSignIns(t), NewPhone("a")
	s.Call("pass_missing", "", "POST", "/v1/slips", "{"+ResidentCard(MotherID)+"}")
	late := s.Slip(MotherID)
	s.Clock.Advance(24 * time.Hour)
	slip := s.Slip(MotherID)
	s.Open("slip_needed", own, ResidentCard(MotherID), "", "")
	s.Open("slip_invalid", own, ResidentCard(MotherID), late, "")
	s.Open("slip_invalid", own, ResidentCard(FatherID), slip, "")
	s.Open("invalid", &Phone{Secret: "short"}, ResidentCard(MotherID), slip, "")
	mother := s.Open("", own, ResidentCard(MotherID), strings.ReplaceAll(slip, "-", "\u3000"), "").Person
	s.Open("", NewPhone("a"), ResidentCard(MotherID), slip, "") // its answer was lost
	s.Open("slip_invalid", NewPhone("b"), ResidentCard(MotherID), slip, "")
	for _, what := range []string{"issued a slip", "signed in by slip"} {
		if !slices.ContainsFunc(s.Notes, func(n access.Note) bool { return n.Why == what && n.Person == mother }) {
			t.Errorf("%q is not on record: %v", what, s.Notes)
		}
	}

	s.Clock.Advance(364 * 24 * time.Hour)
	pass, stranger := s.Renew("", own, mother), identity.Person{7}.String()
	s.Call("", pass, "GET", "/v1/code?person="+mother, "")
	s.Call("scope_forbidden", pass, "GET", "/v1/code?person="+stranger, "")
	s.Renew("pass_revoked", own, stranger)
	s.Renew("pass_revoked", &Phone{Secret: strings.Repeat("b", 26), Owner: mother}, mother)
	s.Clock.Advance(24 * time.Hour)
	s.Renew("pass_revoked", own, mother)
}

// Goal: what a stolen tablet issued opens no session once it is revoked, and those who have signed in stay.
func TestASlipEndsWithItsIssuer(t *testing.T) {
	s, own := NewSignIns(t), NewPhone("a")
	mother := s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "").Person
	slip, operator := s.Slip(FatherID), Caller("li", "", access.Operator)
	line, err := s.Grants.Revoke("gy-001", "stolen", &operator, s.Clock.Now())
	if err == nil {
		_, err = s.Grants.Take(line)
	}
	if err != nil {
		t.Fatal(err)
	}
	s.Open("slip_invalid", NewPhone("b"), ResidentCard(FatherID), slip, "")
	s.Renew("", own, mother)
	s.Clock.Advance(time.Second) // the booth has a new tablet
	s.Open("", NewPhone("b"), ResidentCard(FatherID), s.Slip(FatherID), "")
}

// Goal: whoever shuts a phone out shuts it out for the whole family, and the phone cannot hit back
// or get in again with what it still holds.
func TestALostPhoneIsShutOut(t *testing.T) {
	s, lost, next := NewSignIns(t), NewPhone("a"), NewPhone("b")
	slip := s.Slip(MotherID)
	first := s.Open("", lost, ResidentCard(MotherID), slip, "")
	father := s.Open("", lost, ResidentCard(FatherID), s.Slip(FatherID), "").Person
	child := s.Open("", lost, `"document":{"kind":"guardian_child","number":"`+MotherID+`1"}`, "", "").Person
	s.Open("slip_needed", lost, `"document":{"kind":"guardian_child","number":"`+FatherID+`1"}`, "", "")
	s.Renew("", lost, father)
	s.Renew("", lost, child)

	mother, pass := first.Person, s.Open("", next, ResidentCard(MotherID), s.Slip(MotherID), "").Pass
	listed := s.Call("", pass, "GET", "/v1/sessions?person="+mother, "").Sessions
	if len(listed) != 2 || listed[0].Current == listed[1].Current || listed[0].Issuer != "gy-001" {
		t.Errorf("the sessions are %+v", listed)
	}
	others := fmt.Sprintf(`{"person":%q,"session":"others"}`, mother)
	if n := s.Call("", pass, "POST", "/v1/sessions/endings", others).Ended; n != 1 {
		t.Errorf("%d sessions have ended", n)
	}
	for _, person := range []string{mother, father, child} {
		s.Renew("pass_revoked", lost, person)
	}
	s.Renew("pass_revoked", &Phone{Secret: lost.Secret, Owner: father}, father)
	s.Call("pass_revoked", first.Pass, "POST", "/v1/sessions/endings", others)
	s.Open("slip_needed", NewPhone("c"), ResidentCard(MotherID), "", first.Pass)
	s.Open("slip_invalid", lost, ResidentCard(MotherID), slip, "")
	s.Renew("", next, mother)

	s.Call("", s.Pass(Caller("wang", "", access.Officer)), "POST", "/v1/sessions/endings", others)
	s.Renew("pass_revoked", next, mother)
}

// Goal: a display that may lack slips and sessions, as during a restore, calls no slip wrong and
// no person rid of a lost phone. What it has, it ends.
func TestADisplayThatIsBehindSpeaksOfNoSessions(t *testing.T) {
	behind := false
	s, lost := NewSignIns(t, func(c *api.Config) { c.CatchingUp = func(int) bool { return behind } }), NewPhone("a")
	mother := s.Open("", lost, ResidentCard(MotherID), s.Slip(MotherID), "").Person
	officer := s.Pass(Caller("wang", "", access.Officer))
	behind = true
	s.Open("unavailable", NewPhone("b"), ResidentCard(FatherID), "1111-2222-3333-4444", "")
	s.Open("unavailable", lost, `"document":{"kind":"guardian_child","number":"`+MotherID+`1"}`, "", "")
	s.Call("unavailable", officer, "GET", "/v1/sessions?person="+mother, "")
	for _, number := range []string{FatherID, MotherID} {
		s.Call("unavailable", officer, "POST", "/v1/sessions/endings", `{"session":"others",`+ResidentCard(number)+`}`)
	}
	behind = false
	s.Renew("pass_revoked", lost, mother)
}

// Goal: whoever shuts a phone out is told when the other carrier may still serve it.
func TestAnEndingSaysThatItIsNotConfirmed(t *testing.T) {
	for _, cut := range []bool{false, true} {
		s := NewSignIns(t, func(c *api.Config) {
			c.Others = func(int) (time.Time, bool) { return c.Clock.Now().Add(-time.Minute), cut }
		})
		s.Open("", NewPhone("a"), ResidentCard(MotherID), s.Slip(MotherID), "")
		for _, n := range []int{1, 0} {
			got := s.Call("", s.Pass(Caller("wang", "", access.Officer)), "POST", "/v1/sessions/endings", `{"session":"others",`+ResidentCard(MotherID)+`}`)
			if got.Ended != n || got.Unconfirmed != cut {
				t.Errorf("cut apart: %v, and the answer is %+v", cut, got)
			}
		}
	}
}

func TestAListOfSessionsSaysWhatItLacks(t *testing.T) {
	for n, cut := range map[int]bool{100: true, 102: false} {
		s, person := NewSignIns(t, func(c *api.Config) {
			c.Others = func(int) (time.Time, bool) { return c.Clock.Now().Add(-time.Minute), cut }
		}), Somebody(1).String()
		pass := s.Pass(PhoneOf(Somebody(1)))
		for i := range n {
			s.Open("", &Phone{Secret: fmt.Sprintf("%026d", i)}, fmt.Sprintf(`"person":%q`, person), "", pass)
		}
		if got := s.Call("", pass, "GET", "/v1/sessions?person="+person, ""); len(got.Sessions) != 100 || got.More != n-100 || got.Unconfirmed != cut {
			t.Errorf("of %d: %d, %d more, unconfirmed: %v", n, len(got.Sessions), got.More, got.Unconfirmed)
		}
	}
}

// Goal: only the provider's fresh word about this very person opens a session without a slip.
func TestTheProviderOpensASession(t *testing.T) {
	s, person := NewSignIns(t), identity.Person{7}.String()
	who := fmt.Sprintf(`"person":%q`, person)
	citizen := func(grant string, persons ...string) string {
		return s.Pass(access.Caller{Principal: "c-1", Roles: access.RolesOf(access.Citizen), Persons: persons, Grant: grant})
	}
	old := citizen("", person)
	s.Clock.Advance(11 * time.Minute)
	for _, pass := range []string{old, citizen("", identity.Person{8}.String()), citizen("", access.EveryPerson), citizen(access.NewID(), person), s.Pass(Caller("wang", "", access.Officer))} {
		s.Open("slip_needed", NewPhone("a"), who, "", pass)
	}
	own := NewPhone("a")
	s.Open("", own, who, "", citizen("", person))
	s.Renew("", own, person)
}

// Goal: a browser without scripts signs in, shuts others out, and is shut out, with a cookie that
// names nobody but by pseudonym.
func TestPlainSignsIn(t *testing.T) {
	s, other := NewSignIns(t), NewPhone("a")
	mother := s.Open("", other, ResidentCard(MotherID), s.Slip(MotherID), "").Person
	var cookie *http.Cookie
	visit := func(method, path string, form url.Values, status int, says string) {
		t.Helper()
		r, w := httptest.NewRequest(method, path, strings.NewReader(form.Encode())), httptest.NewRecorder()
		if cookie != nil {
			r.AddCookie(cookie)
		}
		s.Server.ServeHTTP(w, r)
		if set := w.Result().Cookies(); len(set) > 0 {
			cookie = set[0]
		}
		if w.Code != status || !strings.Contains(w.Body.String(), says) {
			t.Fatalf("%s %s: want %d and %q, got %d %s", method, path, status, says, w.Code, w.Body)
		}
	}
	visit("GET", "/plain", nil, 200, `name="slip"`)
	visit("POST", "/plain/sign-in", url.Values{"kind": {"resident"}, "number": {"1"}}, rest.Explain(rest.CodeInvalidDocument).Status(), "does not fit")
	form, before := url.Values{"kind": {"resident"}, "number": {MotherID}, "slip": {s.Slip(MotherID)}}, cookie
	for _, c := range []struct {
		cookie *http.Cookie
		status int
	}{{before, 303}, {nil, 422}, {before, 303}} { // the answer is lost; another browser; sent again
		cookie = c.cookie
		visit("POST", "/plain/sign-in", form, c.status, "")
	}
	if !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || strings.Contains(cookie.Value, MotherID) {
		t.Errorf("the cookie is %v", cookie)
	}
	visit("GET", "/plain?n=9", nil, 200, "Ask again")
	visit("POST", "/plain/sign-out", url.Values{"others": {"yes"}}, 200, "shut out: 1")
	s.Renew("pass_revoked", other, mother)

	own := cookie.Value
	cookie.Value = own + "." + identity.Person{7}.String()
	visit("GET", "/plain?n=2", nil, 401, "no longer signed in")
	s.EnterGuardian(Caller("wang", "", access.Officer), fmt.Sprintf(`{"person":%q,"guardian":{"person":%q},"evidence":"form 1"}`, identity.Person{7}, mother))
	visit("GET", "/plain?n=2", nil, 200, "Ask again")
	if last := s.Notes[len(s.Notes)-1]; last.Why != "with consent, as guardian, entered by wang" {
		t.Errorf("on record is %+v", last)
	}
	cookie.Value = own
	s.Call("", s.Pass(Caller("wang", "", access.Officer)), "POST", "/v1/sessions/endings", "{"+ResidentCard(MotherID)+`,"session":"others"}`)
	visit("GET", "/plain", nil, 401, "no longer signed in")
}

// Goal: a guardian's phone shows a ward while there is consent, and never gets the ward's own pass.
func TestAWardNeedsNoSlip(t *testing.T) {
	s, own, ward := NewSignIns(t), NewPhone("a"), identity.Person{7}.String()
	mother := s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "").Person
	who, officer := fmt.Sprintf(`"person":%q`, ward), s.Pass(Caller("wang", "", access.Officer))
	pair := fmt.Sprintf(`%s,"guardian":{"person":%q}`, who, mother)
	s.Call("", officer, "POST", "/v1/guardians", "{"+pair+"}")
	s.Open("slip_needed", own, who, "", "")
	s.EnterGuardian(Provincial, "{"+pair+`,"evidence":"form 12"}`)
	pass := s.Open("", own, who, "", "").Pass
	s.Call("", pass, "GET", "/v1/code?person="+ward, "")
	s.Call("scope_forbidden", pass, "GET", "/v1/sessions?person="+ward, "")
	s.Clock.Advance(time.Minute)
	s.Call("", officer, "POST", "/v1/consents/end", "{"+pair+"}")
	s.Renew("pass_revoked", own, ward)
}

// Goal: whoever issues a slip and uses it gains no other county's resident, and ends no declaration.
func TestASlipGivesItsIssuerNoSay(t *testing.T) {
	s, who := NewSignIns(t), ResidentCard(MotherID)
	const declare, takeBack = "/v1/declarations", "/v1/declarations/withdrawal"
	body, contact, worker := "{"+who+"}", "{"+who+`,"contact":true}`, "{"+who+`,"community":"wang"}`
	own := s.Open("", NewPhone("a"), who, s.Slip(MotherID), "").Pass
	s.Call("", own, "POST", "/v1/citizens", "{"+who+`,"name":"Wang","division":"520103"}`)
	s.Call("", own, "POST", declare, contact)
	s.Clock.Advance(time.Minute)

	s.Call("scope_forbidden", s.Pass(Caller("zhao", "520102", access.Officer)), "POST", "/v1/slips", body)
	slip := s.Call("", s.Pass(Caller("wang", "520103", access.Officer)), "POST", "/v1/slips", body).Slip
	later := s.Open("", NewPhone("b"), who, slip, "").Pass
	s.Call("signed_in_later", later, "POST", takeBack, body)
	s.Call("", later, "POST", declare, contact)
	s.Call("signed_in_later", later, "POST", "/v1/consents", worker)
	s.Call("", later, "POST", takeBack, body) // its own
	s.Call("", own, "POST", "/v1/consents", worker)

	s.Call("", later, "POST", "/v1/sessions/endings", "{"+who+`,"session":"current"}`)
	s.Call("pass_revoked", later, "POST", takeBack, body)
}

// Goal: what a slip's device declares is on record with the issuer, and the person can take it back.
func TestADeclarationNamesTheIssuerOfItsSlip(t *testing.T) {
	s, who := NewSignIns(t), ResidentCard(MotherID)
	own := s.Open("", NewPhone("a"), who, s.Slip(MotherID), "")
	s.Clock.Advance(time.Minute)
	slip := s.Call("", s.Pass(Caller("gy-002", "", access.Booth)), "POST", "/v1/slips", "{"+who+"}").Slip
	later := s.Open("", NewPhone("b"), who, slip, "").Pass
	backdated := fmt.Sprintf(`{%s,"contact":true,"at":%q}`, who, Now.Add(-time.Hour).Format(time.RFC3339))
	s.Call("", later, "POST", "/v1/declarations", backdated)
	if !slices.ContainsFunc(s.Notes, func(n access.Note) bool { return n.Person == own.Person && strings.Contains(n.Why, "a slip of gy-002") }) {
		t.Errorf("the audit has %+v", s.Notes)
	}
	s.Call("", own.Pass, "POST", "/v1/declarations/withdrawal", "{"+who+"}")
	s.Call("", own.Pass, "POST", "/v1/sessions/endings", "{"+who+`,"session":"others"}`)
	s.Call("pass_revoked", later, "POST", "/v1/declarations", backdated)
}
