package healthcode_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/core"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// opening is the answer to a phone that holds the offline token with a tag.
func opening(h *Display, p identity.Person, tag string) api.Answer {
	h.T.Helper()
	h.Wait()
	var a api.Answer
	h.Read(h.Get("/v1/opening?person="+p.String()+"&offline="+tag), &a)
	return a
}

func openingRequest(p *Phone, query string) *http.Request {
	r := httptest.NewRequest("GET", "/v1/opening?person="+query, nil)
	r.Header.Set("Authorization", "Device "+p.Owner+"."+p.Secret)
	return r
}

// openCode wants a phone's opening to be refused with a code; "": to succeed.
func openCode(s *SignIns, want string, p *Phone, query string) api.Answer {
	s.T.Helper()
	var got struct {
		api.Answer
		Code string
	}
	w := httptest.NewRecorder()
	s.Server.ServeHTTP(w, openingRequest(p, query))
	if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || got.Code != want {
		s.T.Fatalf("want %q, got %d %s", want, w.Code, w.Body)
	}
	return got.Answer
}

func TestAnOpeningNeedsASessionOrAPass(t *testing.T) {
	s, own := NewSignIns(t), NewPhone("a")
	mother := s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "")
	father := s.Open("", own, ResidentCard(FatherID), s.Slip(FatherID), "")
	stranger := Somebody(7).String()
	openCode(s, "", own, mother.Person)
	openCode(s, "", own, father.Person)
	openCode(s, "pass_revoked", own, stranger)
	openCode(s, "pass_revoked", &Phone{Owner: own.Owner, Secret: NewPhone("b").Secret}, mother.Person)
	openCode(s, "pass_missing", &Phone{}, mother.Person)
	openCode(s, "unknown_field", own, mother.Person+"&include=qr")
	s.Call("pass_missing", "", "GET", "/v1/opening?person="+mother.Person, "")
	s.Call("", mother.Pass, "GET", "/v1/opening?person="+mother.Person, "")
	s.Call("scope_forbidden", mother.Pass, "GET", "/v1/opening?person="+stranger, "")

	elsewhere, w := openingRequest(own, stranger), httptest.NewRecorder()
	elsewhere.URL.Path = "/v1/code"
	if s.Server.ServeHTTP(w, elsewhere); w.Code != http.StatusUnauthorized {
		t.Errorf("a route that does not check a device's credential answers %d", w.Code)
	}

	s.Call("", mother.Pass, "POST", "/v1/sessions/endings", fmt.Sprintf(`{"person":%q,"session":"current"}`, mother.Person))
	openCode(s, "pass_revoked", own, mother.Person)
	openCode(s, "pass_revoked", own, father.Person)
}

type countingSigner struct {
	token.Signer
	count *atomic.Int64
}

func (s countingSigner) Sign(message []byte) ([]byte, error) {
	s.count.Add(1)
	return s.Signer.Sign(message)
}

func TestAnOpeningCostsOneSignature(t *testing.T) {
	var signatures atomic.Int64
	s := NewSignIns(t, func(c *api.Config) {
		keys, issue := c.Keys.At(Now.Unix()), c.IssuePass
		keys.Signer = countingSigner{keys.Signer, &signatures}
		c.IssuePass = func(caller access.Caller, life time.Duration) (string, error) {
			signatures.Add(1)
			return issue(caller, life)
		}
	})
	own := NewPhone("a")
	person := s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "").Person
	signatures.Store(0)
	first := openCode(s, "", own, person)
	if n := signatures.Swap(0); n != 2 {
		t.Errorf("an opening with its offline token made %d signatures", n)
	}
	query := person + "&offline=" + first.OfflineTag
	s.Clock.Advance(time.Hour)
	openCode(s, "", own, query)
	if n := signatures.Swap(0); n != 1 {
		t.Errorf("an opening an hour later made %d signatures", n)
	}

	// The count includes the test's request, recorder, middle store and replica in memory.
	const allocationsMax = 165
	allocations := testing.AllocsPerRun(100, func() { s.Server.ServeHTTP(httptest.NewRecorder(), openingRequest(own, query)) })
	if allocations > allocationsMax {
		t.Errorf("an opening makes %.0f allocations, want at most %d", allocations, allocationsMax)
	}
}

func TestAnOpeningBringsTheOfflineTokenWhenItIsDue(t *testing.T) {
	h, p, tag := NewDisplay(t, 1), Somebody(1), "unreadable"
	pass := func(d time.Duration) {
		h.Clock.Advance(d)
		h.Stores.FreshTo(h.Clock.Now())
	}
	if opening(h, p, "none").OfflineToken != "" {
		t.Error("a client that saves no token gets one")
	}
	for _, step := range []struct {
		name   string
		change func()
		want   string // the colour of the new token; "": none is due
	}{
		{"the first opening", func() {}, "green"},
		{"59 minutes later", func() { pass(59 * time.Minute) }, ""},
		{"it is an hour old", func() { pass(time.Minute) }, "green"},
		{"the data has become stale", func() { h.Clock.Advance(time.Hour) }, ""},
		{"a new test", func() { h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, time.Hour)}}) }, "green"},
		{"the data is fresh again", func() { pass(0) }, "green"},
		{"the data is too old for green", func() { h.Stores.FreshTo(Now.Add(-48 * time.Hour)) }, ""},
		{"a restriction, even so", func() { h.Accept("/v1/restrictions", RestrictionJSON(p, "")) }, "red"},
	} {
		step.change()
		got := ""
		if a := opening(h, p, tag); a.OfflineToken != "" {
			tag, got = a.OfflineTag, h.Verify(a.OfflineToken).Claims.Colour
		}
		if got != step.want {
			t.Errorf("%s: the new offline token is %q, want %q", step.name, got, step.want)
		}
	}
}

func TestAnOpeningSaysWhenAppealsHaveChanged(t *testing.T) {
	h, p := NewDisplay(t, 1), Somebody(1)
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	if got := opening(h, p, "").Versions.Appeals; got != "" {
		t.Errorf("without an appeal the version is %q", got)
	}
	h.Accept("/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"I was not on that train"}`, p))
	if opening(h, p, "").Versions.Appeals == "" {
		t.Error("another phone would not learn of the appeal")
	}
}

// After a stall a replica answers with the age of its data for a minute. Then it sends healthy
// people to another display, and still shows the restrictions that it knows.
func TestAStallTurnsNobodyYellow(t *testing.T) {
	var stalled atomic.Bool
	h := NewDisplay(t, 1, func(c *api.Config) {
		c.CatchingUp = func(int) bool { return stalled.Load() }
		c.Starting = func(int) bool { return false }
	})
	healthy, restricted := Somebody(1), Somebody(2)
	h.Accept("/v1/restrictions", RestrictionJSON(restricted, ""))
	h.Colours("green", healthy)
	current := h.Clock.Now()
	h.Heard.Store(&current)
	stalled.Store(true)
	gone, leave := context.WithCancel(t.Context())
	leave()
	h.API.Internals().Core.Await(gone, 0) // begins the time for which answers wait
	h.Clock.Advance(core.StallLimit)

	a := h.Show(healthy, "&include=offline")
	if a.Colour != "green" || *a.Data.RestrictionsAsOf != current.Format(time.RFC3339) {
		t.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
	}
	if got := atGate(h, healthy).Colour; got != "green" {
		t.Errorf("a gate is told %s", got)
	}
	if !h.API.Internals().Core.IsUnknown(0) {
		t.Error("an office could decide on a stalled replica")
	}

	h.Wait()
	for name, r := range map[string]Reply{
		"a code":     h.Get("/v1/code?person=" + healthy.String()),
		"an opening": h.Get("/v1/opening?person=" + healthy.String()),
		"a gate":     h.Post("/v1/verify", "", fmt.Sprintf(`{"person":%q}`, healthy)),
	} {
		if r.Body.Code != "unavailable" {
			t.Errorf("%s gets %s", name, r.Raw)
		}
	}
	h.Colours("red", restricted)
}
