//go:build !race

package privacytest

import (
	"encoding/json"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
)

// newStranger returns a sequence against one resident of homeCounty, who has applied on a phone that the identity
// provider vouches for, or has not applied at all. own is the access token of the provider's sign-in.
func newStranger(t *testing.T, hasApplied bool) (s *sequence, own string) {
	w := &world{province: newProvince(t, newSecrets(t)), ids: ids{}}
	s = &sequence{world: w, target: w.newResident("a stranger", homeCounty)}
	own = w.pass(signedInAtProvider(s.target.person))
	if hasApplied {
		w.plant(signedInAtProvider(s.target.person), post("display /v1/citizens", w.application(s.target, elsewhere)))
	}
	w.swab(s.target, s.target.tube, "negative")
	w.clock.Advance(time.Minute)
	return s, own
}

// Goal: no number of sign-in codes from the staff of a county and its city opens a person's details, wherever the
// person lives and whether or not they have applied.
func TestOnlyTheProvinceLiftsTheLimitsOfASignInCode(t *testing.T) {
	for _, county := range []string{homeCounty, otherCounty} {
		for _, hasApplied := range []bool{true, false} {
			s, _ := newStranger(t, hasApplied)
			export := post("display /v1/persons/export", object{"person": s.target.person})
			for _, issuer := range []access.Caller{
				tablet("tablet-1"), staff("first", county, access.Officer), staff("second", county, access.Officer), staff("city", county[:4]+"00", access.Officer),
			} {
				s.signIn(s.pass(issuer))
				s.send(s.session, export)
			}
			s.signIn(s.pass(staff("province", wholeProvince, access.Officer)))
			if copied := s.serve(s.session, export).Body.String(); !strings.Contains(copied, s.details[1].text) {
				t.Errorf("the province's code opens no name: %s", copied)
			}
		}
	}

	s, _ := newStranger(t, true)
	for _, officer := range []string{"first", "second"} {
		s.signIn(s.pass(staff(officer, wholeProvince, access.Officer)))
		s.send(s.session, post("display /v1/persons/export", object{"person": s.target.person}))
	}
}

// Goal: a task that an officer has brought about opens nothing that the county's own resident has sent.
func TestAnOfficersOwnTaskOpensNoApplication(t *testing.T) {
	s, _ := newStranger(t, true)
	officer, person := s.pass(keeper), s.target.person
	s.signIn(officer)
	s.send(s.session, post("display /v1/declarations", object{"person": person, "symptoms": []string{"fever"}}))
	for _, pass := range []string{s.session, officer} {
		s.send(pass, post("display /v1/help", object{"person": person, "need": "food"}))
		s.send(pass, post("display /v1/arrivals", object{"document": s.target.document, "from": []string{"120000"}, "to": homeCounty}))
	}
	s.openTasks(officer)
	if claims := strings.Count(strings.Join(s.history, "\n"), "/v1/tasks/batch"); claims != 3 {
		t.Fatalf("the officer has claimed %d tasks: %v", claims, s.history)
	}
}

// Goal: no rule set lets an officer open an application by a level that needs no restriction and no result.
func TestAnOrangeCodeAloneOpensNoApplication(t *testing.T) {
	for name, change := range map[string][2]string{
		"symptoms": {`"symptoms": {"level": "yellow"`, `"symptoms": {"level": "orange"`},
		"no test":  {`"unproven": "green"`, `"unproven": "orange"`},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := newStranger(t, true)
			from := s.clock.Now().Add(time.Minute).Format(time.RFC3339)
			draft := strings.NewReplacer(change[0], change[1], `"version": 0`, `"version": 1`, "1970-01-01T00:00:00Z", from).
				Replace(string(must(os.ReadFile("../../../display/colour/guizhou.json"))))
			proposed := s.serve(s.pass(staff("op-1", wholeProvince, access.Operator)), post("display /v1/rule-sets", object{"rule_set": json.RawMessage(draft)}))
			s.plant(staff("op-2", wholeProvince, access.Operator), post("display /v1/approvals", object{"proposal": idsIn(proposed)["proposal"][0]}))
			s.clock.Advance(100 * time.Hour) // the negative test lapses

			officer, person := s.pass(keeper), s.target.person
			s.signIn(officer)
			s.send(s.session, post("display /v1/declarations", object{"person": person, "symptoms": []string{"fever"}}))
			if record := s.serve(officer, get("/v1/record?person="+person)).Body.String(); !strings.Contains(record, `"level":"orange"`) {
				t.Fatalf("the code is not orange: %s", record)
			}
			s.send(s.session, post("display /v1/help", object{"person": person, "need": "food"}))
			s.openTasks(officer)
			if !slices.Contains(s.history, "POST /v1/tasks/batch") {
				t.Fatalf("no task was claimed: %v", s.history)
			}
		})
	}
}

// Goal: the office can call whoever asks for help on the phone that has applied, or after a sign-in at the provider.
func TestAPersonsOwnTaskOpensTheirApplication(t *testing.T) {
	for _, hasProvider := range []bool{true, false} {
		s, pass := newStranger(t, hasProvider)
		if !hasProvider {
			s.signIn(s.pass(booth))
			pass = s.session
			s.serve(pass, post("display /v1/citizens", s.application(s.target, entered)))
		}
		s.serve(pass, post("display /v1/declarations", object{"person": s.target.person, "symptoms": []string{"fever"}}))
		s.serve(pass, post("display /v1/help", object{"person": s.target.person, "need": "food"}))
		task := s.plant(keeper, get("/v1/tasks?kind=help"))["task"][0]
		s.plant(keeper, post("display /v1/tasks/batch", rows(object{"task": task, "act": "claimed"})))
		if contact := textFields(s.serve(s.pass(keeper), post("display /v1/tasks/contact", object{"task": task}))); contact["phone"] == "" {
			t.Errorf("with a provider: %t; the office reads %v", hasProvider, contact)
		}
	}
}

// Goal: a sign-in code shows what the colour rests on, and nothing else from before the sign-in.
func TestASignInCodeOpensNoHistory(t *testing.T) {
	s, _ := newStranger(t, true)
	r, person := s.target, signedInAtProvider(s.target.person)
	s.plant(person, post("display /v1/declarations", object{"person": r.person, "symptoms": []string{"cough"}}))
	s.plant(person, post("display /v1/arrivals", object{"document": r.document, "from": []string{"120116"}, "to": homeCounty}))
	s.plant(keeper, post("display /v1/restrictions", object{"person": r.person, "reason": "entrant", "evidence": "seen at the harbour", "reference": "harbour-7"}))
	s.plant(keeper, post("display /v1/vehicles", object{"document": r.document, "plate": "贵A12345", "origin": homeCounty, "destination": otherCounty, "from": "2022-09-05", "until": "2022-09-05"}))
	s.plant(booth, post("vaccine /v1/doses", object{"document": r.document, "product": "9价HPV疫苗", "batch": "b1", "site": homeCounty + "-001", "day": "2022-01-05"}))
	s.clock.Advance(30 * time.Hour)
	own := s.pass(person)
	s.signIn(s.pass(tablet("tablet-1")))

	export := post("display /v1/persons/export", object{"person": r.person})
	for _, c := range []struct {
		request
		past []string
	}{
		{get("/v1/record?person=" + r.person), []string{`"symptoms":true`, "harbour"}},
		{get("/v1/restrictions?person=" + r.person), []string{"harbour"}},
		{get("/v1/arrivals?person=" + r.person), []string{"120116"}},
		{get("/v1/vehicles?person=" + r.person), []string{"A12345"}},
		{request{subsystem: "vaccine", method: http.MethodGet, url: "/v1/persons/" + r.person + "/doses"}, []string{"HPV"}},
		{export, []string{"cough", "harbour", "120116", "A12345"}},
	} {
		whole, limited := s.serve(own, c.request), s.serve(s.session, c.request)
		for _, text := range c.past {
			if !strings.Contains(whole.Body.String(), text) {
				t.Errorf("%s lacks %s for the person: %s", c.url, text, whole.Body)
			}
			if !succeeded(limited) || strings.Contains(limited.Body.String(), text) {
				t.Errorf("%s shows %s to a sign-in code, or fails: %s", c.url, text, limited.Body)
			}
		}
	}
	if record := s.serve(s.session, get("/v1/record?person="+r.person)).Body.String(); !strings.Contains(record, `"in_force"`) {
		t.Errorf("nothing is left to appeal against: %s", record)
	}
}

// Goal: vaccine answers by itself while no display can say what a session may see, and shows no more than to a sign-in code.
func TestDosesAreShownWhileNoDisplayAnswers(t *testing.T) {
	s, own := newStranger(t, true)
	r, site := s.target, homeCounty+"-001"
	for _, dose := range []object{{"product": "CoronaVac", "dose": 1}, {"product": "9价HPV疫苗"}} {
		dose["document"], dose["batch"], dose["site"], dose["day"] = r.document, "b1", site, "2022-01-05"
		s.plant(booth, post("vaccine /v1/doses", dose))
	}
	s.isDisplayDown = true
	response := s.serve(own, request{subsystem: "vaccine", method: http.MethodGet, url: "/v1/persons/" + r.person + "/doses"})
	said := response.Body.String()
	if !succeeded(response) || !strings.Contains(said, "CoronaVac") || !strings.Contains(said, `"masked":true`) {
		t.Errorf("the COVID-19 dose is missing, or nothing says that the rest is withheld: %d %s", response.Code, said)
	}
	if strings.Contains(said, "HPV") || strings.Contains(said, site) {
		t.Errorf("a session with unknown limits reads %s", said)
	}
}

// Goal: a list says that it may leave out the past, and that mark reveals no past. The person here has none.
func TestASignInCodesListsSayThatTheyAreMasked(t *testing.T) {
	s, own := newStranger(t, true)
	person := s.target.person
	s.signIn(s.pass(tablet("tablet-1")))
	for _, req := range []request{
		get("/v1/record?person=" + person), get("/v1/restrictions?person=" + person),
		get("/v1/arrivals?person=" + person), get("/v1/vehicles?person=" + person),
		post("display /v1/immunisations/lookup", object{"person": person}),
		{subsystem: "vaccine", method: http.MethodGet, url: "/v1/persons/" + person + "/doses"},
	} {
		for pass, isLimited := range map[string]bool{s.session: true, own: false, s.pass(keeper): false} {
			response := s.serve(pass, req)
			if !succeeded(response) || strings.Contains(response.Body.String(), `"masked":true`) != isLimited {
				t.Errorf("%s, limited: %t: %d %s", req.url, isLimited, response.Code, response.Body)
			}
		}
	}
}

// Goal: whoever issues a sign-in code can neither shut out a phone that the provider vouches for, nor redirect its owner's calls.
func TestASignInCodeOutranksNoVerifiedPhone(t *testing.T) {
	s, own := newStranger(t, true)
	opening := object{"person": s.target.person, "secret": strings.Repeat("o", 26)}
	verified := textFields(s.serve(own, post("display /v1/sessions", opening)))["pass"]
	s.signIn(s.pass(tablet("tablet-1")))
	endOthers := post("display /v1/sessions/endings", object{"person": s.target.person, "session": "others"})
	for _, req := range []request{endOthers, post("display /v1/citizens", object{"document": s.target.document, "name": "某人", "phone": "13800000000", "division": otherCounty})} {
		if response := s.serve(s.session, req); !strings.Contains(response.Body.String(), "verified_elsewhere") {
			t.Errorf("%s: %d %s", req.url, response.Code, response.Body)
		}
	}
	if response := s.serve(verified, endOthers); !strings.Contains(response.Body.String(), `"ended":1`) {
		t.Errorf("the verified phone cannot end the other session: %s", response.Body)
	}
}

// ownPhone signs a person in on a phone with a code from their own county's booth, and returns the access token.
// owner is the phone's first person.
func (s *sequence) ownPhone(secret string, owner string, document object) string {
	slip := textFields(s.serve(s.pass(booth), post("display /v1/slips", object{"document": document})))["slip"]
	opening := object{"document": document, "owner": owner, "slip": slip, "secret": strings.Repeat(secret, 26)}
	return textFields(s.serve("", post("display /v1/sessions", opening)))["pass"]
}

// contact claims the only task of a kind as an officer, and returns what it shows.
func (s *sequence) contact(officer access.Caller, kind string) string {
	s.findTasks()
	task := s.plant(officer, get("/v1/tasks?kind="+kind))["task"][0]
	s.plant(officer, post("display /v1/tasks/batch", rows(object{"task": task, "act": "claimed"})))
	return s.serve(s.pass(officer), post("display /v1/tasks/contact", object{"task": task})).Body.String()
}

func TestAPositiveChildsTaskHasTheParentWhosePhoneShowsTheChild(t *testing.T) {
	s, _ := newStranger(t, false)
	parent, application := s.target, s.application(s.target, elsewhere)
	application["division"] = otherCounty
	s.serve(s.ownPhone("p", parent.person, parent.document), post("display /v1/citizens", application))
	s.plantWard()
	child := object{"document": s.ward, "name": "某人", "division": otherCounty, "guardian": object{"document": parent.document}}
	s.serve(s.ownPhone("p", parent.person, s.ward), post("display /v1/citizens", child))
	if said := s.contact(staff("actor", otherCounty, access.Officer), "positive"); !strings.Contains(said, application["phone"].(string)) {
		t.Error(said)
	}
}

// Goal: the office finds the parent's telephone, whichever of the family's phones has sent the application.
func TestAPositiveChildsTaskHasTheParentWithSeveralPhones(t *testing.T) {
	phones := []string{"p", "q", "r"}
	for _, applying := range phones {
		s, _ := newStranger(t, false)
		parent, application := s.target, s.application(s.target, elsewhere)
		application["division"] = otherCounty
		s.serve(s.ownPhone(applying, parent.person, parent.document), post("display /v1/citizens", application))
		s.plantWard()
		child := object{"document": s.ward, "name": "某人", "division": otherCounty, "guardian": object{"document": parent.document}}
		s.serve(s.ownPhone(applying, parent.person, s.ward), post("display /v1/citizens", child))
		for _, phone := range phones {
			s.ownPhone(phone, parent.person, parent.document)
			s.ownPhone(phone, parent.person, s.ward)
		}
		if said := s.contact(staff("actor", otherCounty, access.Officer), "positive"); !strings.Contains(said, application["phone"].(string)) {
			t.Errorf("phone %s has applied: %s", applying, said)
		}
	}
}

// Goal: an officer who signs a stranger and a positive child in on one phone does not read what the stranger's own phone sent.
func TestAnOfficersPhoneWithAChildOpensNoStrangersApplication(t *testing.T) {
	s, _ := newStranger(t, false)
	stranger, officer, application := s.target, staff("actor", otherCounty, access.Officer), s.application(s.target, elsewhere)
	application["division"] = otherCounty
	s.serve(s.ownPhone("p", stranger.person, stranger.document), post("display /v1/citizens", application))
	s.plantWard()
	s.plant(officer, post("display /v1/guardians", object{"document": s.ward, "guardian": object{"document": stranger.document}}))
	for _, phone := range []string{"q", "r"} {
		s.ownPhone(phone, stranger.person, stranger.document)
		s.ownPhone(phone, stranger.person, s.ward)
	}
	if said := s.contact(officer, "positive"); strings.Contains(said, application["phone"].(string)) {
		t.Error(said)
	}
}

func TestARequestForHelpFromANewPhoneCanBeAnswered(t *testing.T) {
	for _, ground := range []string{"a restriction", "a positive", "symptoms"} {
		s, _ := newStranger(t, true)
		r := s.target
		phone, help, want := s.ownPhone("n", r.person, r.document), object{"person": r.person, "need": "medicine"}, s.details[2].text
		switch ground {
		case "a restriction":
			s.plant(keeper, post("display /v1/restrictions", object{"person": r.person, "reason": "close_contact", "evidence": "case 12"}))
		case "a positive":
			s.swab(r, r.tube+"8", "positive")
		case "symptoms":
			s.serve(phone, post("display /v1/declarations", object{"person": r.person, "symptoms": []string{"fever"}}))
			want = "13800000000"
			help["phone"] = want
		}
		s.serve(phone, post("display /v1/help", help))
		if said := s.contact(keeper, "help"); !strings.Contains(said, want) {
			t.Errorf("with %s, the office reads %s", ground, said)
		}
	}
}

func TestALinkToAPositiveOpensNoOtherCountysRegister(t *testing.T) {
	s, _ := newStranger(t, false)
	officer := staff("actor", otherCounty, access.Officer)
	s.plant(keeper, post("display /v1/residents/batch", rows(s.application(s.target, entered))))
	s.plantWard()
	s.plant(officer, post("display /v1/residents/batch", rows(object{"document": s.target.document, "name": "某人", "division": otherCounty})))
	s.plant(officer, post("display /v1/joins", object{"document": s.ward, "other": object{"document": s.target.document}, "evidence": "both were checked"}))
	s.openTasks(s.pass(officer))
}

// Goal: a booth that has shut out a person's phone does not follow the person once they have signed in again.
func TestEndingAnOlderPhoneOpensNoLaterSites(t *testing.T) {
	s, _ := newStranger(t, false)
	r := s.target
	s.ownPhone("o", r.person, r.document)
	s.signIn(s.pass(tablet("tablet-1")))
	s.send(s.session, post("display /v1/sessions/endings", object{"person": r.person, "session": "others"}))
	s.ownPhone("n", r.person, r.document)
	s.plantPast()
	s.read(s.session)
}

func TestABoothsCodeReplacesNoOtherDevicesApplication(t *testing.T) {
	s, _ := newStranger(t, true)
	apply := post("display /v1/citizens", object{"document": s.target.document, "name": "某人", "division": otherCounty})
	s.signIn(s.pass(tablet("tablet-1")))
	if said := s.serve(s.session, apply).Body.String(); !strings.Contains(said, "applied_elsewhere") {
		t.Error("with a booth's code:", said)
	}
	s.signIn(s.pass(keeper))
	if response := s.serve(s.session, apply); !succeeded(response) {
		t.Error("with a code from the person's county:", response.Body)
	}
}

func TestAPhoneUpdatesItsApplicationAfterAnOfficerHas(t *testing.T) {
	s, _ := newStranger(t, false)
	phone, apply := s.ownPhone("o", s.target.person, s.target.document), object{"document": s.target.document, "name": "某人", "division": homeCounty}
	for i, pass := range []string{phone, s.pass(keeper), phone} {
		if response := s.serve(pass, post("display /v1/citizens", apply)); !succeeded(response) {
			t.Errorf("application %d: %s", i, response.Body)
		}
	}
}

// Goal: a booth that signs in as a guardian does not see where the ward has been since the consent.
func TestAGuardiansSignInCodeOpensNoEarlierSitesOfTheWard(t *testing.T) {
	s, _ := newStranger(t, false)
	ward, guardian := s.target, s.newResident("a guardian", homeCounty)
	s.plant(signedInAtProvider(ward.person), post("display /v1/consents", object{"person": ward.person, "guardian": object{"person": guardian.person}}))
	s.plantPast()
	s.target = guardian
	s.signIn(s.pass(tablet("tablet-1")))
	export := post("display /v1/persons/export", object{"person": ward.person})
	s.send(s.session, export)
	if copied := s.serve(s.pass(signedInAtProvider(guardian.person)), export).Body.String(); !strings.Contains(copied, "-secret-0-") {
		t.Error("the guardian's own sign-in shows no site either:", copied)
	}
}
