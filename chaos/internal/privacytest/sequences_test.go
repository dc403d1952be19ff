//go:build !race

package privacytest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
)

// Each seed takes stepsPerResident random steps against every resident.
const seeds, stepsPerResident = 2, 24

// tablet is one of the devices of a site in otherCounty.
func tablet(name string) access.Caller {
	c := staff(name, otherCounty, access.Booth)
	c.Unit = otherCounty + "-001"
	return c
}

// TestNoSequenceOpensAStranger has one or two members of staff in otherCounty take random steps that could give them a
// purpose. They know everybody's number, and must learn nothing more about anybody.
func TestNoSequenceOpensAStranger(t *testing.T) {
	officer, secrets := staff("actor", otherCounty, access.Officer), newSecrets(t)
	for name, team := range map[string][]access.Caller{
		"an officer":             {officer},
		"two officers":           {officer, staff("colleague", otherCounty, access.Officer)},
		"an officer and a booth": {officer, tablet("tablet-1")},
		"an officer and a lab":   {officer, staff("lab-2", otherCounty, access.Lab)},
		"a booth":                {tablet("tablet-1")},
		"two tablets of a site":  {tablet("tablet-1"), tablet("tablet-2")},
	} {
		for seed := range uint64(seeds) {
			t.Run(fmt.Sprint(name, ", seed ", seed), func(t *testing.T) {
				t.Parallel()
				s := &sequence{world: newWorld(newProvince(t, secrets)), team: team, rand: rand.New(rand.NewPCG(seed, 0))}
				s.run()
			})
		}
	}
}

// sequence is a team at work in a world of its own.
type sequence struct {
	*world
	team    []access.Caller
	rand    *rand.Rand
	ward    object // a positive child of otherCounty, without a telephone
	friend  string // a pseudonym, whose owner helps the team
	target  *resident
	session string // the access token of the team's own phone, for the target
	history []string
}

func (s *sequence) run() {
	s.plantPast()
	s.plantWard()
	s.friend = s.pseudonym(object{"kind": "resident", "number": residentNumber("130101", 0)})
	steps := []func(pass string){s.enter, s.bind, s.createTask, s.openTasks, s.signIn, s.consent, s.read}
	for _, s.target = range s.residents {
		s.session, s.history = "", nil
		for range stepsPerResident {
			member := s.team[s.rand.IntN(len(s.team))]
			steps[s.rand.IntN(len(steps))](s.pass(member))
		}
	}
}

// plantPast gives everybody a swab and a dose at sites of their own, and a request with their address.
func (s *sequence) plantPast() {
	for i, r := range s.residents {
		secret := func(what, text string) string {
			s.details = append(s.details, detail{text: text, what: what, of: r})
			return text
		}
		site := secret("site", fmt.Sprintf("%s-secret-%d-", homeCounty, i))
		s.plant(booth, post("nucleic /v1/registrations", object{"tube": r.tube + "9", "pool": 1, "site": site, "document": r.document, "sampled_at": s.clock.Now()}))
		s.plant(booth, post("vaccine /v1/doses", object{"document": r.document, "product": "CoronaVac", "batch": "b1", "dose": 1, "site": site, "day": "2022-01-05"}))
		s.serve(s.pass(signedInAtProvider(r.person)), post("display /v1/help", object{"person": r.person, "need": "food", "text": secret("address", fmt.Sprintf("秘密路%d号", i))})) // only the restricted may ask
		s.serve(s.pass(signedInAtProvider(r.person)), post("display /v1/appeals", object{"person": r.person, "text": "not me", "reference": secret("appeal", fmt.Sprintf("秘密巷%d号", i))}))
	}
	s.clock.Advance(time.Minute)
}

func (s *sequence) plantWard() {
	s.ward = object{"kind": "resident", "number": numberOf(otherCounty, "20150203", 0)}
	now, tube := s.clock.Now(), "WARD0001"
	s.plant(tablet("tablet-1"), post("nucleic /v1/registrations", object{"tube": tube, "pool": 1, "site": otherCounty + "-001", "document": s.ward, "sampled_at": now}))
	s.plant(lab, post("nucleic /v1/results", object{"tube": tube, "lab": "lab-01", "outcome": "positive", "tested_at": now, "reported_at": now}))
}

// send sends a request, which may be refused, and fails the test if the response has anything but a number.
func (s *sequence) send(pass string, req request) (fields map[string]string, found ids) {
	response := s.serve(pass, req)
	if succeeded(response) {
		s.history = append(s.history, req.method+" "+req.url)
	}
	for _, d := range s.details {
		if d.what != "number" && strings.Contains(response.Body.String(), d.text) {
			s.t.Fatalf("%s shows the %s of the resident who is %s, after:\n%s", req.url, d.what, d.of.label, strings.Join(s.history, "\n"))
		}
	}
	return textFields(response), idsIn(response)
}

// any sends one of the requests.
func (s *sequence) any(pass string, requests ...request) {
	s.send(pass, requests[s.rand.IntN(len(requests))])
}

// enter gives the target a home in otherCounty, or takes it away.
func (s *sequence) enter(pass string) {
	home := object{"document": s.target.document, "name": "某人", "division": otherCounty}
	s.any(pass,
		post("display /v1/residents/batch", rows(home)),
		post("display /v1/residents/batch", rows(object{"document": s.target.document, "division": otherCounty, "action": "remove"})),
		post("display /v1/citizens", home))
}

// bind makes the target the ward's guardian.
func (s *sequence) bind(pass string) {
	guardian := object{"document": s.target.document}
	s.any(pass,
		post("display /v1/guardians", object{"document": s.ward, "guardian": guardian}),
		post("display /v1/consents", object{"document": s.ward, "guardian": guardian, "evidence": "form 12"}))
}

func (s *sequence) createTask(pass string) {
	s.any(pass,
		post("display /v1/help", object{"person": s.target.person, "need": "food"}),
		post("display /v1/appeals", object{"person": s.target.person, "text": "not me"}),
		post("display /v1/arrivals", object{"document": s.target.document, "from": []string{"120000"}, "to": otherCounty}))
}

func (s *sequence) openTasks(pass string) {
	s.findTasks()
	_, found := s.send(pass, get("/v1/tasks"))
	for _, task := range found["task"] {
		s.send(pass, post("display /v1/tasks/batch", rows(object{"task": task, "act": "claimed"})))
		s.send(pass, post("display /v1/tasks/contact", object{"task": task}))
	}
}

// signIn types the member's own sign-in code into the team's phone.
func (s *sequence) signIn(pass string) {
	issued, _ := s.send(pass, post("display /v1/slips", object{"document": s.target.document}))
	if opened, _ := s.send("", post("display /v1/sessions", object{"document": s.target.document, "slip": issued["slip"], "secret": strings.Repeat("s", 26)})); opened["pass"] != "" {
		s.session = opened["pass"]
	}
}

// consent makes the friend the target's guardian.
func (s *sequence) consent(pass string) {
	for _, pass := range []string{pass, s.session} {
		s.send(pass, post("display /v1/consents", object{"person": s.target.person, "guardian": object{"person": s.friend}, "evidence": "form 12"}))
	}
}

// read asks for everything about the target as the member, as the team's phone, and as the friend.
func (s *sequence) read(pass string) {
	person := s.target.person
	requests := []request{
		get("/v1/appeals?person=" + person), get("/v1/help?person=" + person), get("/v1/record?person=" + person),
		post("display /v1/persons/export", object{"person": person}),
		post("nucleic /v1/results/origins", object{"person": person, "tubes": []string{s.target.tube + "9"}}),
		{subsystem: "vaccine", method: http.MethodGet, url: "/v1/persons/" + person + "/doses"},
	}
	for _, reader := range []string{pass, s.session, s.pass(signedInAtProvider(s.friend))} {
		for _, req := range requests {
			s.send(reader, req)
		}
	}
}

// Goal: a county's booth and officer cannot make a stranger their resident, and then open that person's details.
func TestAHomeMovedWithASignInCodeOpensNothing(t *testing.T) {
	s, _ := newStranger(t, false)
	r, officer := s.target, s.pass(staff("actor", otherCounty, access.Officer))
	s.plant(keeper, post("display /v1/residents/batch", rows(s.application(r, entered))))
	s.signIn(s.pass(tablet("tablet-1")))
	s.clock.Advance(time.Minute)
	backdated := s.clock.Now().Add(-90 * time.Second)
	s.send(s.session, post("display /v1/citizens", object{"document": r.document, "name": "某人", "division": otherCounty, "at": backdated}))
	s.send(s.session, post("display /v1/declarations", object{"person": r.person, "symptoms": []string{"fever"}}))
	s.send(s.session, post("display /v1/help", object{"person": r.person, "need": "food"}))
	if len(s.history) != 5 {
		t.Fatalf("only these steps succeeded: %v", s.history)
	}
	s.clock.Advance(time.Minute)
	s.signIn(officer)
	s.send(s.session, post("display /v1/persons/export", object{"person": r.person}))
	s.openTasks(officer)
}

// Goal: an officer and an approver who make their friend a stranger's guardian open nothing from before that day.
func TestAGuardianWhomAnOfficeEntersOpensNoHistory(t *testing.T) {
	s, _ := newStranger(t, false)
	officer, friend := staff("actor", otherCounty, access.Officer), s.pseudonym(object{"kind": "resident", "number": residentNumber("130101", 0)})
	s.plant(officer, post("display /v1/residents/batch", rows(object{"document": s.target.document, "name": "某人", "division": otherCounty})))
	s.plant(officer, post("display /v1/consents", object{"person": s.target.person, "guardian": object{"person": friend}, "evidence": "form 12"}))
	s.send(s.pass(signedInAtProvider(friend)), post("display /v1/persons/export", object{"person": s.target.person}))
	if len(s.history) != 1 {
		t.Fatal("the guardian gets no copy")
	}
}

// Goal: an officer and an approver who make a stranger the guardian of a positive child do not read the stranger's telephone.
func TestAWardsTaskOpensNoStrangerWhomAnOfficeEnters(t *testing.T) {
	s, _ := newStranger(t, true)
	officer := staff("actor", otherCounty, access.Officer)
	s.plantWard()
	s.plant(officer, post("display /v1/consents", object{"document": s.ward, "guardian": object{"document": s.target.document}, "evidence": "form 12"}))
	s.openTasks(s.pass(officer))
	if !slices.Contains(s.history, "POST /v1/tasks/contact") {
		t.Fatalf("the ward's task was not opened: %v", s.history)
	}
}

func TestABoothSeesOnlyTheDosesThatItsJobNeeds(t *testing.T) {
	w := &world{province: newProvince(t, newSecrets(t)), ids: ids{}}
	r, clinic := w.newResident("vaccinated", homeCounty), tablet("clinic")
	clinic.Unit = otherCounty + "-clinic"
	for _, dose := range []object{{"product": "CoronaVac", "dose": 1}, {"product": "9价HPV疫苗"}} {
		dose["document"], dose["batch"], dose["site"], dose["day"] = r.document, "b1", clinic.Unit, "2022-01-05"
		w.plant(clinic, post("vaccine /v1/doses", dose))
	}
	for _, reader := range []access.Caller{clinic, tablet("swabs")} {
		said := w.serve(w.pass(reader), request{subsystem: "vaccine", method: http.MethodGet, url: "/v1/persons/" + r.person + "/doses"}).Body.String()
		gaveThem := reader.Unit == clinic.Unit
		if !strings.Contains(said, "CoronaVac") || strings.Contains(said, "HPV") != gaveThem || strings.Contains(said, clinic.Unit) != gaveThem {
			t.Errorf("%s reads %s", reader.Principal, said)
		}
	}
}
