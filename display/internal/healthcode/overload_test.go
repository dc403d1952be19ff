package healthcode_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"

	"qianma/cluster/web"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/gates"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// overload has the server refuse one code. Its clock stands still, so that stays recent.
func overload(h *Display) {
	h.T.Helper()
	h.Server.Bound(web.Vital, 0)
	defer h.Server.Bound(web.Vital, Static.CodesAtWork)
	gone, leave := context.WithCancel(context.Background())
	leave()
	w := httptest.NewRecorder()
	h.Server.ServeHTTP(w, httptest.NewRequestWithContext(gone, "GET", h.Base+"/v1/code?person="+Somebody(99).String(), nil))
	if w.Code != http.StatusTooManyRequests {
		h.T.Fatalf("without a place: %d %s", w.Code, w.Body)
	}
}

// Method: the server has no slots. A request that can wait has given up after a second, and an urgent request has not.
func TestAServerRefusesFirstWhatCanWait(t *testing.T) {
	h := NewDisplay(t, 1)
	h.Server.Bound(web.Vital, 0)
	h.Server.BoundTimes(web.Vital, time.Hour, 0)
	person := "?person=" + Somebody(1).String()
	saved := person + "&seen=" + pb.Marks{{Origin: 7, Seq: 99}}.String() + ".0"
	for request, urgent := range map[string]bool{
		"GET /v1/code" + person:                    true,
		"GET /v1/code" + saved:                     false,
		"GET /v1/opening" + saved:                  false,
		"GET /v1/opening" + saved + "&urgent=true": true,
		"POST /v1/verify":                          true,
		"POST /v1/verify?current=true":             false,
	} {
		method, uri, _ := strings.Cut(request, " ")
		ctx, leave := context.WithCancel(t.Context())
		w, done, timers := httptest.NewRecorder(), make(chan struct{}, 1), h.WebClock.Waiting()
		go func() {
			h.Server.ServeHTTP(w, httptest.NewRequestWithContext(ctx, method, h.Base+uri, nil))
			done <- struct{}{}
		}()
		for h.WebClock.Waiting() == timers && len(done) == 0 {
			runtime.Gosched()
		}
		h.WebClock.Advance(time.Second)
		stillWaits := h.WebClock.Waiting() > timers
		leave()
		if <-done; stillWaits != urgent || w.Code != http.StatusTooManyRequests {
			t.Errorf("%s: status %d, urgent %t", request, w.Code, stillWaits)
		}
	}
}

func TestOverloadTurnsNobodyYellow(t *testing.T) {
	h := NewDisplay(t, 1)
	healthy, restricted, stranger := Somebody(1), Somebody(2), Somebody(3)
	h.Stores.Know(healthy, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, time.Hour)}})
	h.Accept("/v1/restrictions", RestrictionJSON(restricted, ""))
	overload(h)
	if a := h.Show(healthy, ""); a.Colour != "green" {
		t.Fatalf("while the stores answer: %+v", a)
	}
	h.Stores.Kill("own", "other")
	if r := h.Get("/v1/code?person=" + stranger.String()); r.Status != http.StatusTooManyRequests || r.Header.Get("Retry-After") == "" {
		t.Errorf("somebody of whom nothing was heard: %d %s", r.Status, r.Raw)
	}
	if r := h.Post("/v1/codes/batch", "", fmt.Sprintf(`{"rows":[{"person":%q}]}`, stranger)); r.Status < 400 || r.Header.Get("Retry-After") == "" {
		t.Errorf("a group: %d %s", r.Status, r.Raw)
	}
	if a := h.Show(restricted, ""); a.Colour != "red" {
		t.Errorf("somebody who is restricted: %+v", a)
	}
}

func atGate(h *Display, p identity.Person) *code.Presence {
	h.T.Helper()
	var v gates.Verification
	if r := h.Post("/v1/verify", "", fmt.Sprintf(`{"token":"x","person":%q}`, p)); json.Unmarshal(r.Raw, &v) != nil || v.Present == nil {
		h.T.Fatalf("%s", r.Raw)
	}
	return v.Present
}

func negative() pb.Person {
	return pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, time.Hour)}}
}

func TestOverloadShowsNoCopyThatIsOfNoUse(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, negative())
	h.Show(p, "")
	h.Stores.Kill("own", "other")
	h.LastKnown(p, "green")
	overload(h)
	refused := func(what, path, more string) {
		t.Helper()
		if r := h.Get(path + "?person=" + p.String() + more); r.Status != http.StatusTooManyRequests {
			t.Errorf("%s: %d %.200q", what, r.Status, r.Raw)
		}
	}
	refused("the phone has a newer code", "/v1/code", "&seen="+pb.Marks{{Origin: 7, Seq: 99}}.String()+".0")
	if a := h.Show(p, ""); a.Colour != "green" {
		t.Errorf("a phone without a code: %+v", a)
	}
	h.Clock.Advance(25 * time.Hour)
	refused("the person last looked yesterday", "/v1/code", "")
	refused("the code for a day", "/v1/code.png", "&include=offline")
}

// A gate is told no reasons, so stale is all that it learns of a copy.
func TestAGateIsToldOfTheLastKnownCopy(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, negative())
	h.Show(p, "")
	h.Stores.Kill("own", "other")
	if a := h.LastKnown(p, "green"); !h.Verify(a.Token).Claims.Stale {
		t.Error("the token hides it")
	}
	if now := atGate(h, p); !now.Stale {
		t.Errorf("the look at a card hides it: %+v", now)
	}
	r := h.Get("/v1/code.png?include=offline&person=" + p.String())
	if c := h.Verify(Scan(t, r.Raw)).Claims; !c.Stale {
		t.Errorf("the code for a day: %+v", c)
	}
}

func TestTheCopyHasWhatAGateSawAndAllDocuments(t *testing.T) {
	for name, look := range map[string]func(h *Display, p identity.Person){
		"a gate": func(h *Display, p identity.Person) {
			h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute)}})
			atGate(h, p)
		},
		"a group": func(h *Display, p identity.Person) {
			h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute)}})
			h.Post("/v1/codes/batch", "", fmt.Sprintf(`{"rows":[{"person":%q}]}`, p))
		},
		"a joined document": func(h *Display, p identity.Person) {
			h.Stores.Know(Somebody(2), pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute)}})
			h.Join(p, Somebody(2))
			h.Show(p, "")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := NewDisplay(t, 1)
			p := Somebody(1)
			h.Stores.Know(p, negative())
			h.Show(p, "")
			h.Wait()
			look(h, p)
			h.Stores.Kill("own", "other")
			h.LastKnown(p, "red")
		})
	}
}

func TestWhomAListRestrictsIsShedLast(t *testing.T) {
	h := NewDisplay(t, 1)
	p, list := Somebody(1), h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, "", p))
	h.Colours("green", p)
	const all = 100 // the phone has seen every fact about the person
	if h.API.Internals().Codes.Urgent(p, all) {
		t.Error("urgent before the approval")
	}
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":1}`)
	if !h.API.Internals().Codes.Urgent(p, all) {
		t.Error("not urgent after it")
	}
}

// Goal: the second question, for tests from before the rules' reach, takes back nothing of the first answer.
// Method: a contact of 16 days ago, whom a test has freed, is found positive; then the own store is back, behind.
func TestOlderTestsComeFromNoStoreThatIsBehind(t *testing.T) {
	h := NewDisplay(t, 1)
	p, freeing := Somebody(1), Tested(pb.OutcomeNegative, 1, 15*24*time.Hour)
	h.Accept("/v1/restrictions", RestrictionJSON(p, `,"from":"2022-02-13T12:00:00Z"`+ByOneTest))
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{freeing}})
	if a := h.Show(p, ""); a.Colour != "green" {
		t.Fatalf("freed: %+v", a)
	}
	h.Stores.Freeze()
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute), freeing}})
	h.Stores.Kill("own")
	if now := atGate(h, p); now.Instruction != "stop" {
		t.Fatalf("positive: %+v", now)
	}
	h.Stores.Revive("own")
	if now := atGate(h, p); now.Instruction != "stop" {
		t.Errorf("the own store is behind: %+v", now)
	}
}

// Goal: a restriction that holds only because the older tests could not be had says so.
func TestACodeWithoutItsOlderTestsIsStale(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Accept("/v1/restrictions", RestrictionJSON(p, `,"from":"2022-02-13T12:00:00Z"`+ByOneTest))
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, time.Hour)}, MoreTubes: true})
	if now := atGate(h, p); now.Stale {
		t.Fatalf("while the stores answer: %+v", now)
	}
	h.Stores.Change(func(s *Stores) { s.LastCall = s.Calls + 1 })
	if now := atGate(h, p); now.Colour != "red" || !now.Stale {
		t.Errorf("the second question is late: %+v", now)
	}
}

// Goal: what a phone has seen counts under all of the person's documents.
// Method: another display has shown the positive of a joined document; this one's own store is behind.
func TestAStoreThatIsBehindTakesBackNothingOfAJoinedDocument(t *testing.T) {
	p, other := Somebody(1), Somebody(2)
	display := func() *Display {
		h := NewDisplay(t, 1)
		h.Join(p, other)
		h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, time.Hour)}})
		h.Stores.Freeze()
		h.Stores.Know(other, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute)}})
		return h
	}
	first := display()
	first.Stores.Kill("own")
	red := first.Show(p, "")
	if red.Colour != "red" {
		t.Fatalf("at the first display: %+v", red)
	}
	if a := display().Show(p, "&seen="+red.Seen); a.Colour != "red" {
		t.Errorf("at the second: %+v", a)
	}
}

// Goal: a code says that it is old when only a joined document's tests come from the copy.
func TestTheCopyOfAJoinedDocumentIsMarked(t *testing.T) {
	h := NewDisplay(t, 1)
	p, other := Somebody(1), Somebody(2)
	h.Join(p, other)
	h.Stores.Know(other, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, time.Hour)}})
	h.Show(p, "")
	h.Stores.Kill("own", "other")
	h.LastKnown(p, "green")
	h.Stores.Revive("own")
	h.Stores.Change(func(s *Stores) { s.LastCall = s.Calls + 1 })
	if a := h.Show(p, ""); a.Colour != "green" || a.Data.Source != "middle_store" || !a.Data.Stale {
		t.Errorf("%+v", a)
	}
}

// Goal: a positive that only the question for older tests has brought is not taken back either.
// Method: the own store is behind, and answers the first question alone.
func TestAFindingAmongOlderTestsIsRemembered(t *testing.T) {
	h := NewDisplay(t, 1)
	p, freeing := Somebody(1), Tested(pb.OutcomeNegative, 1, 15*24*time.Hour)
	h.Accept("/v1/restrictions", RestrictionJSON(p, `,"from":"2022-02-13T12:00:00Z"`+ByOneTest))
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{freeing}})
	h.Stores.Freeze()
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute), freeing}})
	h.Stores.Change(func(s *Stores) { s.LateCall = s.Calls + 2 })
	for _, when := range []string{"the other carrier answers the second question", "the own store answers both"} {
		if now := atGate(h, p); now.Instruction != "stop" {
			t.Fatalf("%s: %+v", when, now)
		}
	}
}

// Goal: an answer from before a finding does not take its place in the copy, though nobody knew it to be behind.
// Method: the own store is behind, and answers the first question alone; then all stores die.
func TestTheCopyKeepsAFindingAmongOlderTests(t *testing.T) {
	h := NewDisplay(t, 1)
	p, later, freeing := Somebody(1), Somebody(2), Tested(pb.OutcomeNegative, 1, 15*24*time.Hour)
	h.Accept("/v1/restrictions", RestrictionJSON(p, `,"from":"2022-02-13T12:00:00Z"`+ByOneTest))
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{freeing}})
	h.Stores.Know(later, negative())
	h.Stores.Freeze()
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute), freeing}})
	h.Stores.Change(func(s *Stores) { s.LateCall = s.Calls + 2 })
	if now := atGate(h, p); now.Instruction != "stop" {
		t.Fatalf("the other carrier answers the second question: %+v", now)
	}
	h.Show(later, "")
	h.Stores.Kill("own", "other")
	h.LastKnown(later, "green") // the copy is written in order
	if now := atGate(h, p); now.Instruction != "stop" {
		t.Errorf("from the copy: %+v", now)
	}
}

func TestWhomAJoinedDocumentColoursIsShedLast(t *testing.T) {
	p, other := Somebody(1), Somebody(2)
	for name, colour := range map[string]func(h *Display){
		"a restriction": func(h *Display) { h.Accept("/v1/restrictions", RestrictionJSON(other, "")) },
		"a positive": func(h *Display) {
			h.Stores.Know(other, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, time.Minute)}})
			atGate(h, other)
		},
	} {
		h := NewDisplay(t, 1)
		h.Join(p, other)
		const all = 100 // the phone has seen every fact about the person
		if h.Show(p, ""); h.API.Internals().Codes.Urgent(p, all) {
			t.Errorf("urgent before %s", name)
		}
		if colour(h); !h.API.Internals().Codes.Urgent(p, all) {
			t.Errorf("not urgent after %s", name)
		}
	}
}

// A full process sheds a device before it reads the session, so a refusal says nothing about either.
func TestAnOpeningIsShedBeforeItsSessionIsRead(t *testing.T) {
	s, own := NewSignIns(t), NewPhone("a")
	mother := s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "")
	s.Server.Bound(web.Vital, 0)
	gone, leave := context.WithCancel(t.Context())
	leave()
	for name, phone := range map[string]*Phone{"her phone": own, "a stranger": {Owner: own.Owner, Secret: NewPhone("b").Secret}} {
		w := httptest.NewRecorder()
		s.Server.ServeHTTP(w, openingRequest(phone, mother.Person+"&seen=.0").WithContext(gone))
		if w.Code != http.StatusTooManyRequests {
			t.Errorf("%s gets %d %s", name, w.Code, w.Body)
		}
	}
}
