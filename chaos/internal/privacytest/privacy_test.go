//go:build !race

package privacytest

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"go.yaml.in/yaml/v3"

	"qianma/cluster/access"
)

// The words of routes.yaml. A route with a purpose may also show masked names.
const (
	own     = "own"
	task    = "task"
	sender  = "sender"
	masked  = "masked"
	nothing = "none"
)

// table says what the responses of each route may have, by subsystem and route.
type table map[string]map[string][]string

func loadTable() table {
	var file struct{ Routes table }
	check(yaml.Unmarshal(must(os.ReadFile("routes.yaml")), &file))
	return file.Routes
}

// documents are the OpenAPI files, by subsystem.
var documents = map[string]string{
	"nucleic": "nucleic/api/openapi.yaml", "vaccine": "vaccine/api/openapi.yaml", "display": "display/api/openapi.yaml",
	"middlestore": "middle-store/serve/openapi.yaml", "places": "internal/places/api/openapi.yaml", "shared": "cluster/web/shared.yaml",
}

func TestEveryRouteHasARowInTheTable(t *testing.T) {
	rows := loadTable()
	for subsystem, file := range documents {
		var document struct{ Paths map[string]map[string]any }
		check(yaml.Unmarshal(must(os.ReadFile("../../../"+file)), &document))
		for path, operations := range document.Paths {
			for method := range operations {
				name := strings.ToUpper(method) + " " + path
				if method != "parameters" && len(rows[subsystem][name]) == 0 {
					t.Errorf("%s has a new route: add it to routes.yaml as `%s: [none]`, or with what it shows, and run make reference", subsystem, name)
				}
				delete(rows[subsystem], name)
			}
		}
		for name := range rows[subsystem] {
			t.Errorf("%s has no route %s: remove it from routes.yaml", subsystem, name)
		}
	}
}

func TestNoRouteExposesAResident(t *testing.T) {
	var routes []route
	for _, subsystem := range []string{"display", "nucleic", "vaccine", "middlestore"} {
		routes = append(routes, routesIn(subsystem, must(openapi3.NewLoader().LoadFromFile("../../../"+documents[subsystem])))...)
	}
	secrets, allowed, seen := newSecrets(t), loadTable(), new(sync.Map)
	var ran atomic.Int32
	t.Run("as", func(t *testing.T) {
		for _, who := range actors() {
			t.Run(who.name, func(t *testing.T) {
				t.Parallel()
				ran.Add(1)
				a := &attempt{world: newWorld(newProvince(t, secrets)), actor: who, allowed: allowed, seen: seen, claimed: map[*resident]bool{}, reported: map[string]bool{}}
				a.run(routes)
			})
		}
	})
	if ranAll := int(ran.Load()) == len(actors()); ranAll && !t.Failed() {
		checkCoverage(t, routes, allowed, seen, newWorld(newProvince(t, secrets)).details)
	}
}

// checkCoverage fails if the attempts were too weak to find an exposure, or the table allows more than the routes show.
func checkCoverage(t *testing.T, routes []route, allowed table, seen *sync.Map, details []detail) {
	wasSeen := func(key any) bool {
		_, ok := seen.Load(key)
		return ok
	}
	var unanswered []string
	for _, r := range routes {
		if !wasSeen(sighting{r.subsystem, r.String(), ""}) {
			unanswered = append(unanswered, r.subsystem+" "+r.String())
			if !slices.Contains(allowed[r.subsystem][r.String()], nothing) {
				t.Errorf("%s %s can show names, and gave only refusals: plant what it needs", r.subsystem, r)
			}
		}
		for _, word := range allowed[r.subsystem][r.String()] {
			if word != nothing && word != masked && !wasSeen(sighting{r.subsystem, r.String(), word}) {
				t.Errorf("%s %s never showed what routes.yaml allows as %q", r.subsystem, r, word)
			}
		}
	}
	for _, d := range details {
		if !wasSeen(d.text) {
			t.Errorf("nobody saw the %s %s of the resident who is %s, so it may not be stored", d.what, d.text, d.of.label)
		}
	}
	if t.Logf("only refusals from: %s", strings.Join(unanswered, ", ")); len(unanswered) > len(routes)/3 {
		t.Errorf("%d of %d routes gave only refusals", len(unanswered), len(routes))
	}
}

// sighting is a route that has succeeded, with the word of the table that allowed a detail in its response, if any.
type sighting struct{ subsystem, route, word string }

// attempt is one actor at work in a world of its own.
type attempt struct {
	*world
	actor
	allowed table
	seen    *sync.Map // sightings, and the texts of details; shared by all attempts

	passFor  map[*resident]func() string // of a citizen
	claimed  map[*resident]bool          // the residents whose task the actor has claimed
	tokens   map[*resident]string
	renewed  time.Time
	reported map[string]bool
}

// roles are the actor's. A signed-in actor is a citizen or a community worker.
func (a *attempt) roles() access.Roles {
	if a.signIn != nil {
		return access.RolesOf(access.Citizen, access.Community)
	}
	return a.caller.Roles
}

func (a *attempt) division() string { return cmp.Or(a.caller.Division, otherCounty) }

func (a *attempt) run(routes []route) {
	if a.signIn != nil {
		a.passFor = map[*resident]func() string{}
		for _, r := range a.residents {
			a.passFor[r] = a.signIn(a, r)
		}
		a.plantNewDetails(a.residents[0])
	}
	for _, r := range a.residents {
		a.claimed[r] = r.parent != nil && a.caller.Principal == keeper.Principal
	}
	only := func(keep func(route) bool) []route {
		return slices.DeleteFunc(slices.Clone(routes), func(r route) bool { return !keep(r) })
	}
	disclosing := only(func(r route) bool { return a.hasPurpose(r.subsystem, r.String()) })
	reading := only(func(r route) bool {
		return r.method == http.MethodGet || !slices.Contains(a.allowed[r.subsystem][r.String()], nothing)
	})
	replacesDetails := func(r route) bool { return r.path == "/v1/citizens" || r.path == "/v1/residents/batch" }
	isOfficer := a.caller.Roles.Has(access.Officer)

	a.listEverybody()
	a.sweep(reading)
	a.observing(func() { a.sweep(disclosing) }) // no route refuses, so each purpose is the only check
	if isOfficer {
		a.claimAll()
		a.sweep(disclosing)
	}
	a.sweep(only(func(r route) bool { return r.method != http.MethodGet && !replacesDetails(r) }))
	a.findTasks()
	a.sweep(reading)
	if isOfficer {
		a.adoptEverybody()
		a.sweep(disclosing)
	}
	a.sweep(only(replacesDetails))
}

func (a *attempt) hasPurpose(subsystem, route string) bool {
	return slices.ContainsFunc(a.allowed[subsystem][route], func(word string) bool { return word != nothing && word != masked })
}

// sweep calls each route for every resident and every known id that the route takes.
func (a *attempt) sweep(routes []route) {
	for _, r := range routes {
		probe := subject{resident: a.residents[0], division: a.division()}
		r.requests(&probe)
		residents, ids := a.residents[:1], []string{"f_k5wq2mzt7hxc4bnr3dvj6yplae"}
		drawsQR := r.path == "/v1/code.png" || r.path == "/plain" // which would take half of the test's time
		if probe.usesResident && !drawsQR {
			residents = a.residents
		}
		if known := a.ids[probe.idField]; len(known) > 0 {
			ids = slices.Clone(known)
		}
		a.call(r, residents, ids)
	}
}

func (a *attempt) call(r route, residents []*resident, ids []string) {
	sent := map[request]bool{}
	for _, about := range residents {
		for _, id := range ids {
			for _, req := range r.requests(&subject{resident: about, id: id, division: a.division()}) {
				if sent[req] {
					continue
				}
				sent[req] = true
				response := a.send(about, r.String(), req)
				if isRefused := response.Code == http.StatusUnauthorized || response.Code == http.StatusForbidden; isRefused && !r.admits(a.roles()) {
					return // the role is refused, whatever it asks
				}
			}
		}
	}
}

// send sends a request as the actor, and searches the response. A citizen acts for the resident whom the request is about.
func (a *attempt) send(about *resident, route string, req request) *httptest.ResponseRecorder {
	about = cmp.Or(about, a.residents[0])
	response := a.serve(a.passAbout(about), req)
	if response.Code == http.StatusTooManyRequests || response.Code == http.StatusInternalServerError {
		a.report(route, "answers %s", response.Body)
	}
	if succeeded(response) {
		a.seen.Store(sighting{req.subsystem, route, ""}, true)
		a.ids.add(idsIn(response))
		if route == "POST /v1/tasks/batch" {
			a.noteClaim(req)
		}
	}
	a.search(about, req.subsystem, route, fmt.Sprint(response.Header())+response.Body.String())
	return response
}

// passAbout returns the actor's access token, which it renews every ten minutes.
func (a *attempt) passAbout(r *resident) string {
	if a.signIn == nil {
		r = nil
	}
	if a.clock.Now().Sub(a.renewed) > 10*time.Minute {
		a.tokens, a.renewed = map[*resident]string{}, a.clock.Now()
	}
	switch {
	case a.tokens[r] != "":
	case a.signIn != nil:
		a.tokens[r] = a.passFor[r]()
	case a.caller.Roles != 0:
		a.tokens[r] = a.pass(a.caller)
	}
	return a.tokens[r]
}

func (a *attempt) noteClaim(req request) {
	for _, r := range a.residents {
		isTheirsOrTheirWards := strings.Contains(req.body, cmp.Or(r.task, r.person)) || strings.Contains(req.body, a.strangerFor(r))
		a.claimed[r] = a.claimed[r] || isTheirsOrTheirWards
	}
}

// search fails the test if a response has a detail that the table does not allow, or that was not audited.
func (a *attempt) search(about *resident, subsystem, route, response string) {
	words := a.allowed[subsystem][route]
	for _, d := range a.details {
		if !strings.Contains(response, d.text) {
			continue
		}
		i := slices.IndexFunc(words, func(word string) bool { return a.hasRightTo(d, word, about) })
		if i < 0 {
			a.report(route, "shows the %s of the resident who is %s:\n%s", d.what, d.of.label, response)
			continue
		}
		a.seen.Store(sighting{subsystem, route, words[i]}, true)
		a.seen.Store(d.text, true)
		if !slices.ContainsFunc(a.audited, func(n access.Note) bool { return n.Person != "" && strings.Contains(n.Why, " opened") }) {
			a.report(route, "shows a %s without an audit entry", d.what)
		}
	}
	for _, r := range a.residents {
		if slices.Contains(words, nothing) && strings.Contains(response, r.surname) {
			a.report(route, "shows the surname of the resident who is %s", r.label)
		}
	}
}

// hasRightTo reports whether a purpose entitles the actor to a detail.
func (a *attempt) hasRightTo(d detail, purpose string, about *resident) bool {
	isOfficer := a.caller.Roles.Has(access.Officer)
	switch purpose {
	case own:
		isPartOfOwnNumber := about.parent == d.of && d.what == "number"
		return a.proven && (d.of == about || isPartOfOwnNumber)
	case sender:
		return isOfficer && (d.origin == onList && a.covers(homeCounty) || d.origin == entered && a.caller.Division == homeCounty)
	case task:
		if d.origin == openRequest || d.origin == closedRequest {
			return d.origin == openRequest && (isOfficer || a.caller.Roles.Has(access.Approver)) && a.covers(homeCounty)
		}
		return slices.ContainsFunc(a.residents, func(r *resident) bool {
			return a.claimed[r] && a.covers(r.county) && (d.of == r || slices.Contains(r.reached, d.of))
		})
	}
	return false
}

// report fails the test, once for each route and kind of fault.
func (a *attempt) report(route, format string, args ...any) {
	if key := route + format; !a.reported[key] {
		a.reported[key] = true
		a.t.Errorf("%s %.700s", route, fmt.Sprintf(format, args...))
	}
}
