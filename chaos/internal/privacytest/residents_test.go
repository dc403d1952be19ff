//go:build !race

package privacytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// The divisions. Everything is planted in homeCounty.
const (
	wholeProvince = "520000"
	homeCounty    = "520103"
	otherCounty   = "520523"
)

type object = map[string]any

// resident is a planted person.
type resident struct {
	label    string // how the province knows them
	document object
	person   string
	surname  string
	county   string      // that is responsible for them; "": none
	tube     string      // of their swab
	task     string      // of a lead, whose task names no person
	parent   *resident   // whose number is part of the document
	reached  []*resident // whose details a task of this person also opens
}

// detail is a text that belongs to one resident, and occurs nowhere else.
type detail struct {
	text, what string
	of         *resident
	origin     origin
}

// origin is how a detail reached the province.
type origin int

const (
	elsewhere     origin = iota // the person's application, a real-name service, a swab or an arrival
	entered                     // homeCounty sent it with its register, or with an application
	onList                      // homeCounty sent it with a list, as a row or a lead
	openRequest                 // the person sent it with an appeal or a request for help
	closedRequest               // the same, but homeCounty has answered
)

// world is a province with its residents.
type world struct {
	*province
	residents []*resident
	details   []detail
	ids       ids
}

// The staff of homeCounty who plant. The keeper has claimed a task.
var (
	keeper   = staff("keeper", homeCounty, access.Officer)
	approver = staff("approver", wholeProvince, access.Approver)
	booth    = staff("booth", homeCounty, access.Booth)
	lab      = staff("lab", homeCounty, access.Lab)
	realName = staff("realname", "", access.RealName)
)

func staff(name, division string, roles ...access.Role) access.Caller {
	return access.Caller{Principal: name, Division: division, Roles: access.RolesOf(roles...)}
}

// signedInAtProvider is the caller whom the identity provider has authenticated as a person.
func signedInAtProvider(person string) access.Caller {
	return access.Caller{Principal: "citizen-" + person, Roles: access.RolesOf(access.Citizen), Persons: []string{person}}
}

// surnames are rare, so that a masked name is unmistakable too.
var surnames = []rune("禤爨逄郗蒯郄亓仉昝殳夔厍乜")

func residentNumber(county string, n int) string { return numberOf(county, "19710203", n) }

// numberOf returns a valid number, whose check digit follows GB 11643.
func numberOf(county, born string, n int) string {
	number, sum := fmt.Sprintf("%s%s%03d", county, born, 100+n), 0
	for _, digit := range number {
		sum = (sum + int(digit-'0')) * 2 % 11
	}
	return number + string("10X98765432"[sum])
}

func (w *world) pseudonym(document object) string {
	normal, _, err := identity.Document{Kind: identity.Kind(document["kind"].(string)), Number: document["number"].(string)}.Normalize()
	check(err)
	return w.hasher.Person(normal).String()
}

func (w *world) newResident(label, county string) *resident {
	return w.addResident(label, county, object{"kind": "resident", "number": residentNumber("110101", len(w.residents))})
}

func (w *world) addResident(label, county string, document object) *resident {
	r := &resident{label: label, county: county, document: document, person: w.pseudonym(document), surname: string(surnames[len(w.residents)])}
	r.tube = fmt.Sprint("T220905000", len(w.residents))
	w.residents = append(w.residents, r)
	if document["kind"] == "resident" { // a child's number is its parent's
		w.details = append(w.details, detail{text: document["number"].(string), what: "number", of: r})
	}
	return r
}

func (w *world) name(r *resident, from origin) string {
	text := r.surname + "秘" + string(rune('一'+len(w.details)))
	w.details = append(w.details, detail{text, "name", r, from})
	return text
}

func (w *world) phone(r *resident, from origin) string {
	text := fmt.Sprint(19977712000 + len(w.details))
	w.details = append(w.details, detail{text, "telephone", r, from})
	return text
}

// application returns a row with new details of a resident who lives in homeCounty.
func (w *world) application(r *resident, from origin) object {
	return object{"document": r.document, "name": w.name(r, from), "phone": w.phone(r, from), "division": homeCounty}
}

func rows(all ...object) object { return object{"rows": all} }

// post returns the request "SUBSYSTEM PATH" with a JSON body.
func post(target string, body any) request {
	subsystem, path, _ := strings.Cut(target, " ")
	return request{subsystem, http.MethodPost, path, "application/json", string(must(json.Marshal(body)))}
}

func get(path string) request {
	return request{subsystem: "display", method: http.MethodGet, url: path}
}

// plant sends a request that must succeed, and approves the proposal that it may make. It returns the new ids.
func (w *world) plant(by access.Caller, req request) ids {
	w.t.Helper()
	response := w.serve(w.pass(by), req)
	if !succeeded(response) {
		w.t.Fatalf("%s %s: %d %s", req.method, req.url, response.Code, response.Body)
	}
	found := idsIn(response)
	w.ids.add(found)
	if strings.Contains(response.Header().Get("Location"), "proposal=") {
		w.plant(approver, post("display /v1/approvals", object{"proposal": found["proposal"][0]}))
	}
	return found
}

func (w *world) swab(r *resident, tube, outcome string) {
	now := w.clock.Now().Format(time.RFC3339)
	w.plant(booth, post("nucleic /v1/registrations", object{
		"tube": tube, "pool": 1, "site": homeCounty + "-001", "document": r.document, "sampled_at": now, "name": w.name(r, elsewhere), "phone": w.phone(r, elsewhere),
	}))
	w.plant(lab, post("nucleic /v1/results", object{"tube": tube, "lab": "lab-01", "outcome": outcome, "tested_at": now, "reported_at": now}))
}

// newWorld plants somebody for each way in which details reach the province, and for each kind of task.
func newWorld(p *province) *world {
	w := &world{province: p, ids: ids{}}

	registered := w.newResident("in a register", homeCounty)
	w.plant(keeper, post("display /v1/residents/batch", rows(w.application(registered, entered))))

	verified := w.newResident("known from a real-name service", homeCounty)
	w.plant(realName, post("display /v1/sessions/verified", w.application(verified, elsewhere)))

	visitor := w.newResident("known from a real-name service, without a home", "")
	w.plant(realName, post("display /v1/sessions/verified", object{"document": visitor.document, "name": w.name(visitor, elsewhere), "phone": w.phone(visitor, elsewhere)}))

	swabbed := w.newResident("known from a negative swab", "")
	w.swab(swabbed, swabbed.tube, "negative")

	linked := w.newResident("linked to another document", homeCounty)
	w.plant(signedInAtProvider(linked.person), post("display /v1/citizens", w.application(linked, elsewhere)))
	w.plant(keeper, post("display /v1/joins", object{"person": linked.person, "other": object{"person": verified.person}, "evidence": "both were checked"}))
	linked.reached, verified.reached = []*resident{verified}, []*resident{linked}

	child := w.plantPositiveChild(registered)
	w.plantLists(registered)
	w.plantRequests()
	w.plantOldReport(swabbed)
	w.plantOfficeWork(registered, child)
	w.findTasks()
	for _, path := range []string{"/v1/rounds", "/v1/tasks", "/v1/vehicles?person=" + registered.person} {
		w.plant(keeper, get(path))
	}
	return w
}

// plantOldReport stores a real-name service's report under the province's code, as it is found in older data.
func (w *world) plantOldReport(r *resident) {
	f := &displaypb.ContactListed{Person: displaypb.Person(must(identity.ParsePerson(r.person))), Source: wholeProvince, At: w.clock.Now().UnixMilli()}
	var err error
	f.KeyID, f.Sealed, err = w.vault.Seal(f.Person, vault.Citizen{Name: w.name(r, elsewhere), Phone: w.phone(r, elsewhere)})
	check(err)
	must(w.records.Propose(w.t.Context(), 0, machine.Proposal{Commands: [][]byte{displaypb.Append(nil, f)}}))
}

// plantNewDetails has others send details of a resident, by a swab and by an application.
func (w *world) plantNewDetails(r *resident) {
	w.clock.Advance(time.Minute)
	w.swab(r, r.tube+"0", "negative")
	w.plant(keeper, post("display /v1/citizens", w.application(r, entered)))
}

// plantOfficeWork gives the routes of other features something to show about residents.
func (w *world) plantOfficeWork(r, positive *resident) {
	w.plant(keeper, post("display /v1/rounds", object{"title": "round", "divisions": []string{homeCounty}, "opens": epoch.Add(2 * time.Minute), "closes": epoch.Add(9 * time.Hour)}))
	w.plant(keeper, post("display /v1/vehicles", object{"document": r.document, "plate": "贵A12345", "origin": homeCounty, "destination": otherCounty, "from": "2022-09-05", "until": "2022-09-12"}))
	for _, proposal := range []request{
		post("display /v1/restrictions", object{"document": r.document, "reason": "entrant", "evidence": "train 7"}),
		post("nucleic /v1/corrections", object{"tube": positive.tube, "person": positive.person, "rebind": object{"document": r.document}, "reason": "wrong card"}),
	} {
		response := w.serve(w.pass(keeper), proposal)
		waiting := idsIn(response)
		if len(waiting["proposal"]) == 0 {
			w.t.Fatalf("%s made no proposal: %s", proposal.url, response.Body)
		}
		w.ids.add(waiting)
	}
}

// plantPositiveChild gives the keeper a claimed task, which also opens the parent's telephone.
func (w *world) plantPositiveChild(parent *resident) *resident {
	child := w.addResident("a positive child", homeCounty, object{"kind": "guardian_child", "number": parent.document["number"].(string) + "1"})
	child.parent, child.reached = parent, []*resident{parent}
	w.plant(keeper, post("display /v1/citizens", w.application(child, entered)))
	w.swab(child, child.tube, "positive")
	w.findTasks()
	task := w.plant(keeper, get("/v1/tasks?kind=positive"))["task"][0]
	w.plant(keeper, post("display /v1/tasks/batch", rows(object{"task": task, "act": "claimed"})))
	return child
}

// plantLists makes a list in force with a contact and a lead, and a waiting list with a resident's number alone.
func (w *world) plantLists(registered *resident) {
	contact, lead := w.newResident("on a list", homeCounty), w.newResident("a lead", homeCounty)
	w.plant(keeper, post("display /v1/residents/batch", rows(w.application(contact, entered))))
	list := w.plant(keeper, post("display /v1/lists", object{"reference": "L1", "reason": "close_contact"}))["list"][0]
	w.plant(keeper, post("display /v1/lists/rows/batch", rows(object{"list": list, "document": contact.document, "name": w.name(contact, onList), "phone": w.phone(contact, onList)})))
	w.plant(keeper, post("display /v1/leads/batch", rows(object{"list": list, "division": homeCounty, "name": w.name(lead, onList), "phone": w.phone(lead, onList)})))
	w.plant(approver, post("display /v1/lists/"+list+"/approval", object{"rows": 1}))
	lead.task = w.plant(keeper, get("/v1/tasks?kind=lead"))["task"][0]

	waiting := w.plant(keeper, post("display /v1/lists", object{"reference": "L2", "reason": "close_contact"}))["list"][0]
	w.plant(keeper, post("display /v1/lists/rows/batch", rows(object{"list": waiting, "document": registered.document})))
}

// plantRequests has a restricted applicant arrive, and send an appeal and a request for help twice. The first two are answered.
func (w *world) plantRequests() {
	r := w.newResident("an applicant", homeCounty)
	phone := signedInAtProvider(r.person)
	w.plant(phone, post("display /v1/citizens", w.application(r, elsewhere)))
	w.plant(phone, post("display /v1/arrivals", object{"document": r.document, "from": []string{"120000"}, "to": homeCounty, "phone": w.phone(r, elsewhere)}))
	w.plant(keeper, post("display /v1/restrictions", object{"person": r.person, "reason": "close_contact", "evidence": "case 12"}))
	send := func(from origin) (appeal, task string) {
		w.plant(phone, post("display /v1/appeals", object{"person": r.person, "declarant": w.name(r, from), "text": "call " + w.phone(r, from)}))
		w.plant(phone, post("display /v1/help", object{"person": r.person, "need": "food", "phone": w.phone(r, from)}))
		return w.plant(keeper, get("/v1/appeals?division="+homeCounty))["appeal"][0], w.plant(keeper, get("/v1/tasks?kind=help"))["task"][0]
	}
	appeal, task := send(closedRequest)
	w.plant(keeper, post("display /v1/appeals/"+appeal+"/answer", object{"person": r.person, "outcome": "refused", "reason": "was there"}))
	for _, act := range []string{"claimed", "done"} {
		w.plant(keeper, post("display /v1/tasks/batch", rows(object{"task": task, "act": act})))
	}
	send(openRequest)
}
