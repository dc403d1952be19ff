package person_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

const declarePath, undeclarePath = "/v1/declarations", "/v1/declarations/withdrawal"

// Goal: an issuer who has signed in beforehand ends nothing that the person declares on their own phone.
func TestASlipTakesBackNothingOfAnOlderDevice(t *testing.T) {
	who := ResidentCard(MotherID)
	body := "{" + who + "}"
	for _, way := range []string{"directly", "after shutting it out", "as a worker", "as a guardian", "of the provider"} {
		t.Run(way, func(t *testing.T) {
			s := NewSignIns(t)
			p, slip, vouched := s.PersonOf(MotherID), s.Slip(MotherID), ""
			if way == "of the provider" {
				slip, vouched = "", s.Pass(PhoneOf(p))
			}
			own := s.Open("", NewPhone("a"), who, slip, vouched).Pass
			staff := s.UsedBy("wang", MotherID)
			switch way {
			case "as a worker":
				s.Call("", staff, "POST", "/v1/consents", "{"+who+`,"community":"wang"}`)
				staff = s.Pass(Caller("wang", "", access.Community))
			case "as a guardian":
				s.Call("", staff, "POST", "/v1/consents", "{"+who+`,"guardian":`+PersonJSON(Somebody(2))+"}")
				staff = s.Pass(PhoneOf(Somebody(2)))
			}
			s.Later(time.Minute)
			s.Call("", own, "POST", declarePath, "{"+who+`,"symptoms":["fever"]}`)
			if way == "after shutting it out" {
				s.Call("", staff, "POST", "/v1/sessions/endings", "{"+who+`,"session":"others"}`)
			}
			s.Call("signed_in_later", staff, "POST", undeclarePath, body)
			s.Later(time.Minute)
			s.Call("", staff, "POST", declarePath, "{"+who+`,"symptoms":["fever"]}`)
			s.Call("", staff, "POST", undeclarePath, body) // its own, and not the one that it repeats
			s.AtLevel("yellow", p)
		})
	}
}

func TestAnEarlierHolderTakesBackWhatASlipDeclared(t *testing.T) {
	s := NewSignIns(t)
	p := s.PersonOf(MotherID)
	s.Told(Provincial, "/v1/consents", Taken, `{"person":%q,"community":"chen","evidence":"form 1"}`, p)
	s.Call("", s.UsedBy("zhao", MotherID), "POST", declarePath, fmt.Sprintf(`{"person":%q,"symptoms":["fever"]}`, p))
	s.AtLevel("yellow", p)
	s.Told(Caller("chen", "", access.Community), undeclarePath, Taken, `{"person":%q}`, p)
	s.AtLevel("green", p)
}

// Goal: the record keeps eight declarations that say the same, and eight that are taken back end no older one.
func TestASlipPushesNoDeclarationOut(t *testing.T) {
	for repeats, want := range map[int]string{7: "", 8: "signed_in_later"} {
		s := NewSignIns(t)
		p := s.PersonOf(MotherID)
		fever := fmt.Sprintf(`{"person":%q,"symptoms":["fever"]}`, p)
		s.Told(PhoneOf(p), declarePath, Taken, "%s", fever)
		staff := s.UsedBy("wang", MotherID)
		for range repeats {
			s.Later(time.Second)
			s.Call("", staff, "POST", declarePath, fever)
		}
		s.Call(want, staff, "POST", undeclarePath, PersonJSON(p))
		s.AtLevel("yellow", p)
	}
}

func TestTheIssuerOfASlipApprovesNoAppealOfItsDevice(t *testing.T) {
	s := NewSignIns(t)
	p := s.PersonOf(MotherID)
	s.Imposes("first", "", p)
	staff := s.UsedBy("Zhou", MotherID)
	s.Call("", staff, "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"not me"}`, p))
	s.Call("", staff, "POST", "/v1/sessions/endings", fmt.Sprintf(`{"person":%q,"session":"current"}`, p))
	id := s.ProposeAcceptance(s.AppealsOf(p)[0])
	s.Told(Caller("zhou", "", access.Approver), "/v1/approvals", "own_proposal", `{"proposal":%q}`, id)
	s.AtLevel("red", p)
	s.UsedBy(First.Principal, MotherID) // after the appeal
	s.MustDecide(First, id, false)
	s.AtLevel("green", p)
}

// Goal: the second slip that a person fetches to see the gates does not put their phone behind an issuer's.
func TestADeviceIsAsOldAsItsFirstSignIn(t *testing.T) {
	mother, child := ResidentCard(MotherID), childCard(MotherID)
	for _, way := range []string{"slip", "provider", "guardian"} {
		t.Run(way, func(t *testing.T) {
			s, own, who := NewSignIns(t), NewPhone("a"), mother
			slip, vouched := s.Slip(MotherID), ""
			if way == "provider" {
				slip, vouched = "", s.Pass(PhoneOf(s.PersonOf(MotherID)))
			}
			s.Open("", own, who, slip, vouched)
			if way == "guardian" {
				who = child
				s.Open("", own, who, "", "")
			}
			body := "{" + who + "}"
			signIn := func(on *Phone) string {
				s.Later(time.Minute)
				return s.Open("", on, who, s.Call("", s.Pass(Caller("wang", "", access.Officer)), "POST", "/v1/slips", body).Slip, "").Pass
			}
			staff, again := signIn(NewPhone("z")), signIn(own)
			s.Call("", again, "POST", declarePath, "{"+who+`,"symptoms":["fever"]}`)
			s.Call("signed_in_later", staff, "POST", undeclarePath, body)
			s.Call("", signIn(own), "POST", undeclarePath, body)
		})
	}
}

func childCard(guardian string) string {
	return `"document":{"kind":"guardian_child","number":"` + guardian + `1"}`
}

func TestAWithdrawalNamesItsIssuerAndCanBeSentAgain(t *testing.T) {
	s := NewSignIns(t)
	p := s.PersonOf(MotherID)
	s.Told(PhoneOf(p), declarePath, Taken, `{"person":%q,"contact":true}`, p)
	device := s.UsedBy("wang", MotherID)
	s.Call("", device, "POST", declarePath, fmt.Sprintf(`{"person":%q,"symptoms":["fever"]}`, p))
	s.Notes = nil
	for try := range 2 {
		r, w := httptest.NewRequest("POST", undeclarePath, strings.NewReader(PersonJSON(p))), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+device)
		r.Header.Set("Idempotency-Key", "the-answer-was-lost")
		if s.Server.ServeHTTP(w, r); w.Code >= 300 {
			t.Errorf("try %d: %d %s", try, w.Code, w.Body)
		}
	}
	if len(s.Notes) == 0 || s.Notes[0].Why != "declaration withdrawn on a device that a slip of wang signed in" {
		t.Errorf("on record is %+v", s.Notes)
	}
	s.Call("once_a_day", device, "POST", undeclarePath, PersonJSON(p))
	s.AtLevel("yellow", p)
}

func TestTheIssuerOfAGuardiansSlipApprovesNoAppealOfTheChild(t *testing.T) {
	s, device := NewSignIns(t), NewPhone("z")
	s.UsedBy("zhou", MotherID)
	device.Owner = s.PersonOf(MotherID).String()
	child := s.Open("", device, childCard(MotherID), "", "")
	p, _ := identity.ParsePerson(child.Person)
	s.Imposes("first", "", p)
	s.Call("", child.Pass, "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"not her"}`, p))
	s.AcceptedByNoneOf(p, "zhou")
}

func TestWhoGaveOrHoldsACitizensGrantApprovesNoAppealOfIt(t *testing.T) {
	s, p := NewSignIns(t), Somebody(1)
	s.Imposes("first", "", p)
	device := PhoneOf(p)
	device.Principal = "cit"
	s.Told(granted(s.Enforced, device), "/v1/appeals", Taken, `{"person":%q,"text":"not me"}`, p)
	s.AcceptedByNoneOf(p, "cit", "li")
}
