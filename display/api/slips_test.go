package api

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
)

const declarePath, undeclarePath = "/v1/declarations", "/v1/declarations/withdrawal"

// usedBy is the pass of a device on which an officer has used a slip of their own, a minute later.
func (s *signIns) usedBy(officer, number string) string {
	s.t.Helper()
	s.later(time.Minute)
	slip := s.call("", s.pass(caller(officer, "", access.Officer)), "POST", "/v1/slips", "{"+residentCard(number)+"}").Slip
	return s.open("", newPhone("z"), residentCard(number), slip, "").Pass
}

// Goal: an issuer who has signed in beforehand ends nothing that the person declares on their own phone.
func TestASlipTakesBackNothingOfAnOlderDevice(t *testing.T) {
	who := residentCard(motherID)
	body := "{" + who + "}"
	for _, way := range []string{"directly", "after shutting it out", "as a worker", "as a guardian", "of the provider"} {
		t.Run(way, func(t *testing.T) {
			s := newSignIns(t)
			p, slip, vouched := s.personOf(motherID), s.slip(motherID), ""
			if way == "of the provider" {
				slip, vouched = "", s.pass(phoneOf(p))
			}
			own := s.open("", newPhone("a"), who, slip, vouched).Pass
			staff := s.usedBy("wang", motherID)
			switch way {
			case "as a worker":
				s.call("", staff, "POST", "/v1/consents", "{"+who+`,"community":"wang"}`)
				staff = s.pass(caller("wang", "", access.Community))
			case "as a guardian":
				s.call("", staff, "POST", "/v1/consents", "{"+who+`,"guardian":`+personJSON(somebody(2))+"}")
				staff = s.pass(phoneOf(somebody(2)))
			}
			s.later(time.Minute)
			s.call("", own, "POST", declarePath, "{"+who+`,"symptoms":["fever"]}`)
			if way == "after shutting it out" {
				s.call("", staff, "POST", "/v1/sessions/endings", "{"+who+`,"session":"others"}`)
			}
			s.call("signed_in_later", staff, "POST", undeclarePath, body)
			s.later(time.Minute)
			s.call("", staff, "POST", declarePath, "{"+who+`,"symptoms":["fever"]}`)
			s.call("", staff, "POST", undeclarePath, body) // its own, and not the one that it repeats
			s.atLevel("yellow", p)
		})
	}
}

func TestAnEarlierHolderTakesBackWhatASlipDeclared(t *testing.T) {
	s := newSignIns(t)
	p := s.personOf(motherID)
	s.told(provincial, "/v1/consents", taken, `{"person":%q,"community":"chen","evidence":"form 1"}`, p)
	s.call("", s.usedBy("zhao", motherID), "POST", declarePath, fmt.Sprintf(`{"person":%q,"symptoms":["fever"]}`, p))
	s.atLevel("yellow", p)
	s.told(caller("chen", "", access.Community), undeclarePath, taken, `{"person":%q}`, p)
	s.atLevel("green", p)
}

// Goal: the record keeps eight declarations that say the same, and eight that are taken back end no older one.
func TestASlipPushesNoDeclarationOut(t *testing.T) {
	for repeats, want := range map[int]string{7: "", 8: "signed_in_later"} {
		s := newSignIns(t)
		p := s.personOf(motherID)
		fever := fmt.Sprintf(`{"person":%q,"symptoms":["fever"]}`, p)
		s.told(phoneOf(p), declarePath, taken, "%s", fever)
		staff := s.usedBy("wang", motherID)
		for range repeats {
			s.later(time.Second)
			s.call("", staff, "POST", declarePath, fever)
		}
		s.call(want, staff, "POST", undeclarePath, personJSON(p))
		s.atLevel("yellow", p)
	}
}

func TestTheIssuerOfASlipApprovesNoAppealOfItsDevice(t *testing.T) {
	s := newSignIns(t)
	p := s.personOf(motherID)
	s.imposes("first", "", p)
	staff := s.usedBy("Zhou", motherID)
	s.call("", staff, "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"not me"}`, p))
	s.call("", staff, "POST", "/v1/sessions/endings", fmt.Sprintf(`{"person":%q,"session":"current"}`, p))
	id := s.proposeAcceptance(s.appealsOf(p)[0])
	s.told(caller("zhou", "", access.Approver), "/v1/approvals", "own_proposal", `{"proposal":%q}`, id)
	s.atLevel("red", p)
	s.usedBy(first.Principal, motherID) // after the appeal
	s.mustDecide(first, id, false)
	s.atLevel("green", p)
}

func (s *signIns) atLevel(want string, p identity.Person) {
	s.t.Helper()
	s.wait()
	if a := s.show(p, ""); a.Level != want {
		s.t.Errorf("%s because %s, want %s", a.Level, reasonsOf(a), want)
	}
}

// Goal: the second slip that a person fetches to see the gates does not put their phone behind an issuer's.
func TestADeviceIsAsOldAsItsFirstSignIn(t *testing.T) {
	mother, child := residentCard(motherID), childCard(motherID)
	for _, way := range []string{"slip", "provider", "guardian"} {
		t.Run(way, func(t *testing.T) {
			s, own, who := newSignIns(t), newPhone("a"), mother
			slip, vouched := s.slip(motherID), ""
			if way == "provider" {
				slip, vouched = "", s.pass(phoneOf(s.personOf(motherID)))
			}
			s.open("", own, who, slip, vouched)
			if way == "guardian" {
				who = child
				s.open("", own, who, "", "")
			}
			body := "{" + who + "}"
			signIn := func(on *phone) string {
				s.later(time.Minute)
				return s.open("", on, who, s.call("", s.pass(caller("wang", "", access.Officer)), "POST", "/v1/slips", body).Slip, "").Pass
			}
			staff, again := signIn(newPhone("z")), signIn(own)
			s.call("", again, "POST", declarePath, "{"+who+`,"symptoms":["fever"]}`)
			s.call("signed_in_later", staff, "POST", undeclarePath, body)
			s.call("", signIn(own), "POST", undeclarePath, body)
		})
	}
}

func childCard(guardian string) string {
	return `"document":{"kind":"guardian_child","number":"` + guardian + `1"}`
}

func TestAWithdrawalNamesItsIssuerAndCanBeSentAgain(t *testing.T) {
	s := newSignIns(t)
	p := s.personOf(motherID)
	s.told(phoneOf(p), declarePath, taken, `{"person":%q,"contact":true}`, p)
	device := s.usedBy("wang", motherID)
	s.call("", device, "POST", declarePath, fmt.Sprintf(`{"person":%q,"symptoms":["fever"]}`, p))
	s.notes = nil
	for try := range 2 {
		r, w := httptest.NewRequest("POST", undeclarePath, strings.NewReader(personJSON(p))), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+device)
		r.Header.Set("Idempotency-Key", "the-answer-was-lost")
		if s.server.ServeHTTP(w, r); w.Code >= 300 {
			t.Errorf("try %d: %d %s", try, w.Code, w.Body)
		}
	}
	if len(s.notes) == 0 || s.notes[0].Why != "declaration withdrawn on a device that a slip of wang signed in" {
		t.Errorf("on record is %+v", s.notes)
	}
	s.call("once_a_day", device, "POST", undeclarePath, personJSON(p))
	s.atLevel("yellow", p)
}

func TestTheIssuerOfAGuardiansSlipApprovesNoAppealOfTheChild(t *testing.T) {
	s, device := newSignIns(t), newPhone("z")
	s.usedBy("zhou", motherID)
	device.owner = s.personOf(motherID).String()
	child := s.open("", device, childCard(motherID), "", "")
	p, _ := identity.ParsePerson(child.Person)
	s.imposes("first", "", p)
	s.call("", child.Pass, "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"not her"}`, p))
	s.acceptedByNoneOf(p, "zhou")
}

func TestWhoGaveOrHoldsACitizensGrantApprovesNoAppealOfIt(t *testing.T) {
	s, p := newSignIns(t), somebody(1)
	s.imposes("first", "", p)
	device := phoneOf(p)
	device.Principal = "cit"
	s.told(s.granted(device), "/v1/appeals", taken, `{"person":%q,"text":"not me"}`, p)
	s.acceptedByNoneOf(p, "cit", "li")
}

// acceptedByNoneOf wants a person's appeal to free them, but not with one of some approvers.
func (s *signIns) acceptedByNoneOf(p identity.Person, names ...string) {
	s.t.Helper()
	id := s.proposeAcceptance(s.appealsOf(p)[0])
	for _, name := range names {
		s.told(caller(name, "", access.Approver), "/v1/approvals", "own_proposal", `{"proposal":%q}`, id)
	}
	s.atLevel("red", p)
	s.mustDecide(caller("qian", "", access.Approver), id, false)
	s.atLevel("green", p)
}
