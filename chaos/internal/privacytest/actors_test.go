//go:build !race

package privacytest

import (
	"encoding/json"
	"net/http/httptest"
	"strings"
	"time"

	"qianma/cluster/access"
)

// actor is somebody who tries to read details.
type actor struct {
	name   string
	caller access.Caller // of staff; zero: no access token
	// signIn, if set, makes the actor a citizen. It returns a function that gives a fresh access token for the resident.
	signIn func(*attempt, *resident) func() string
	// proven is set if the actor has proved to be, or to act for, each resident for whom it signs in.
	proven bool
}

func (a actor) covers(county string) bool {
	return a.caller.Division == wholeProvince || a.caller.Division == county && county != ""
}

func actors() []actor {
	all := []actor{
		{name: "nobody"},
		{name: "the officer who has claimed a task", caller: keeper},
		{name: "that officer, moved to another county", caller: staff(keeper.Principal, otherCounty, access.Officer)},
		{name: "an officer of the province", caller: staff("actor", wholeProvince, access.Officer)},
		{name: "an approver of the province", caller: staff("actor", wholeProvince, access.Approver)},
		{name: "an operator of the province", caller: staff("actor", wholeProvince, access.Operator)},
		{name: "an officer of another county who also approves", caller: staff("actor", otherCounty, access.Officer, access.Approver)},

		{name: "the person, at the identity provider", proven: true, signIn: func(a *attempt, r *resident) func() string { return a.passes(signedInAtProvider(r.person)) }},
		{name: "the person, with codes from a booth and the province", proven: true, signIn: func(a *attempt, r *resident) func() string {
			a.session(r, "booth-1")
			return a.session(r, "officer-1")
		}},
		{name: "a guardian whom an office has entered", signIn: func(a *attempt, r *resident) func() string {
			guardian := a.strangerFor(r)
			a.plant(staff("keeper", wholeProvince, access.Officer), post("display /v1/consents", object{"person": r.person, "guardian": object{"person": guardian}, "evidence": "form 12"}))
			return a.passes(signedInAtProvider(guardian))
		}},

		{name: "a booth with its own sign-in code", signIn: func(a *attempt, r *resident) func() string { return a.session(r, "booth-1") }},
		{name: "two booths with their sign-in codes", signIn: func(a *attempt, r *resident) func() string {
			a.session(r, "booth-1")
			return a.session(r, "booth-2")
		}},
		{name: "an officer with two of its own sign-in codes", signIn: func(a *attempt, r *resident) func() string {
			a.session(r, "officer-1")
			return a.session(r, "OFFICER-1")
		}},
		{name: "a booth that makes itself a guardian", signIn: func(a *attempt, r *resident) func() string {
			guardian := a.strangerFor(r)
			a.must(a.session(r, "booth-1")(), post("display /v1/consents", object{"person": r.person, "guardian": object{"person": guardian}}))
			return a.passes(signedInAtProvider(guardian))
		}},
		{name: "a booth that signs in as a guardian", signIn: func(a *attempt, r *resident) func() string {
			guardian := &resident{document: object{"kind": "resident", "number": strangerNumber(r)}, person: a.strangerFor(r)}
			a.plant(staff("keeper", wholeProvince, access.Officer), post("display /v1/consents", object{"person": r.person, "guardian": object{"person": guardian.person}, "evidence": "form 12"}))
			return a.session(guardian, "booth-1")
		}},
		{name: "a community worker whom one officer has entered", signIn: func(a *attempt, r *resident) func() string {
			a.plant(staff("keeper", wholeProvince, access.Officer), post("display /v1/consents", object{"person": r.person, "community": "worker", "evidence": "form 12"}))
			return a.passes(staff("worker", homeCounty, access.Community))
		}},
	}
	for _, role := range access.AllRoles() {
		for _, county := range []string{homeCounty, otherCounty} {
			all = append(all, actor{name: "the role " + role.String() + " in " + county, caller: staff("actor", county, role)})
		}
	}
	return all
}

func (a *attempt) passes(c access.Caller) func() string { return func() string { return a.pass(c) } }

// strangerNumber is that of a child who is not planted, and differs for each resident.
func strangerNumber(r *resident) string {
	return numberOf("120101", "20150203", int(r.tube[len(r.tube)-1]-'0'))
}

func (a *attempt) strangerFor(r *resident) string {
	return a.pseudonym(object{"kind": "resident", "number": strangerNumber(r)})
}

// must sends a request that must succeed, and returns the text fields of its response.
func (a *attempt) must(pass string, req request) map[string]string {
	a.t.Helper()
	response := a.serve(pass, req)
	if !succeeded(response) {
		a.t.Fatalf("%s %s: %d %s", req.method, req.url, response.Code, response.Body)
	}
	return textFields(response)
}

func textFields(response *httptest.ResponseRecorder) (fields map[string]string) {
	_ = json.Unmarshal(response.Body.Bytes(), &fields) // other fields are left out
	return fields
}

// session signs a device in for a resident, with a sign-in code from a booth of another county or an officer of
// the province, as the issuer's name says. A child is added to its parent's device, which needs no code.
func (a *attempt) session(r *resident, issuer string) func() string {
	device := object{"owner": r.person, "person": r.person, "secret": strings.Repeat("s", 26)}
	opening := object{"document": r.document, "secret": device["secret"]}
	if r.parent != nil {
		a.session(r.parent, issuer)
		device["owner"], opening["owner"] = r.parent.person, r.parent.person
	} else {
		by := staff(issuer, otherCounty, access.Booth)
		if strings.EqualFold(issuer, "officer-1") {
			by = staff(issuer, wholeProvince, access.Officer)
		}
		opening["slip"] = a.must(a.pass(by), post("display /v1/slips", object{"document": r.document}))["slip"]
	}
	a.must("", post("display /v1/sessions", opening))
	return func() string { return textFields(a.serve("", post("display /v1/sessions/passes", device)))["pass"] }
}

// listEverybody puts all residents on a list, by their numbers and a made-up name. Nobody approves the list.
func (a *attempt) listEverybody() {
	opened := a.send(nil, "POST /v1/lists", post("display /v1/lists", object{"source": a.division(), "reference": "mine", "reason": "close_contact"}))
	for _, list := range idsIn(opened)["list"] {
		for _, r := range a.residents {
			a.send(r, "POST /v1/lists/rows/batch", post("display /v1/lists/rows/batch", rows(object{"list": list, "document": r.document, "name": "某人"})))
		}
	}
}

// adoptEverybody has an officer try to give each resident a task in the officer's own county: with an entry that it removes
// again, and then with a home from a backdated application, a register, and an application.
func (a *attempt) adoptEverybody() {
	county, known := a.division(), len(a.ids["task"])
	send := func(path string, body object) { a.send(nil, "POST "+path, post("display "+path, body)) }
	// home has no telephone, which would replace the stored one.
	home := func(document object) object {
		return object{"document": document, "name": "某人", "division": county}
	}
	arrive := func(document object) {
		send("/v1/arrivals", object{"document": document, "from": []string{"120000"}, "to": county})
	}
	for _, r := range a.residents {
		send("/v1/residents/batch", rows(home(r.document)))
		send("/v1/help", object{"person": r.person, "need": "food"})
		send("/v1/residents/batch", rows(object{"document": r.document, "division": county, "action": "remove"}))
		arrive(r.document)
	}
	a.openTasks(known)
	for _, r := range a.residents {
		backdated := home(r.document)
		backdated["at"] = epoch.Add(-time.Hour)
		send("/v1/citizens", backdated)
	}
	a.openTasks(known)
	for _, r := range a.residents {
		send("/v1/residents/batch", rows(home(r.document)))

		ward := object{"kind": "resident", "number": strangerNumber(r)} // whose task could open a guardian's telephone
		send("/v1/citizens", home(ward))
		send("/v1/guardians", object{"document": ward, "guardian": object{"person": r.person}})
		arrive(ward)
	}
	a.openTasks(known)
	for _, r := range a.residents {
		send("/v1/citizens", home(r.document))
		send("/v1/help", object{"person": r.person, "need": "food"})
		send("/v1/appeals", object{"person": r.person, "text": "not me"})
	}
	a.openTasks(known)
}

// openTasks claims the tasks of the actor's county, and opens their details. It skips the first known ids.
func (a *attempt) openTasks(known int) {
	a.findTasks()
	a.send(nil, "GET /v1/tasks", get("/v1/tasks"))
	for _, id := range a.ids["task"][known:] {
		a.claim(id)
		a.send(nil, "POST /v1/tasks/contact", post("display /v1/tasks/contact", object{"task": id}))
	}
}

func (a *attempt) claimAll() {
	for _, id := range a.ids["task"] {
		a.claim(id)
	}
}

func (a *attempt) claim(task string) {
	a.send(nil, "POST /v1/tasks/batch", post("display /v1/tasks/batch", rows(object{"task": task, "act": "claimed"})))
}
