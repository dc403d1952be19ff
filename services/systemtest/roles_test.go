//go:build system

package systemtest

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
)

// The place that all requests of the table are about, and another one.
var (
	home = place{division: "520103", unit: "T-01", number: "110101199003070011"}
	away = place{division: "520302", unit: "T-99", number: "110101199003070038"}
)

// place is what a pass is good for.
type place struct{ division, unit, number, person string }

// TestEveryRoleMayWhatTheContractsSay runs the table of access on a province that enforces
// it: every route of every contract, for a caller without a pass and for one of each role,
// with a pass for the place that the request is about and with one for another place.
// The requests are made from the contracts' schemas, and so is what each cell must answer.
func TestEveryRoleMayWhatTheContractsSay(t *testing.T) {
	t.Parallel()
	w := start(t, "--carrier", "unicom", "--with", "places")
	m := newTable(t, w)
	cells := 0
	for _, subsystem := range []string{"nucleic", "vaccine", "display", "middlestore", "places"} {
		base := m.bases[subsystem]
		for path, item := range m.contract(base).Paths.Map() {
			for method, op := range item.Operations() {
				cells += m.route(base, method, path, op)
			}
		}
	}
	t.Logf("%d cells", cells)
	if cells < 2000 {
		t.Errorf("only %d cells: the contracts were not read whole", cells)
	}
	w.must("down", "--wait", patience.String())
	s := newSearch(t, map[string]string{"a number": home.number, "another number": away.number, "a name": secretName, "a telephone": secretPhone})
	s.directory(w.data)
}

// table is what the cells share.
type table struct {
	t        *testing.T
	operator string            // pass of who grants
	bases    map[string]string // a process of each subsystem
	passes   map[string]string // by principal
	list     string            // a list of restrictions that waits for an approver
	grant    string            // of a booth at home
	asked    string            // a search near the person at home
	made     int
	revision int // of the last result that was made to wait
}

func newTable(t *testing.T, w *world) *table {
	t.Helper()
	m := &table{t: t, bases: map[string]string{}, passes: map[string]string{}}
	var ends struct {
		Carriers map[string]map[string][]string `json:"carriers"`
	}
	readJSON(t, filepath.Join(w.data, "endpoints.json"), &ends)
	for subsystem, urls := range ends.Carriers["unicom"] {
		m.bases[subsystem] = urls[0]
	}
	raw, err := os.ReadFile(filepath.Join(w.data, "secrets", "passes", "operator.pass"))
	if err != nil {
		t.Fatal(err)
	}
	m.operator = strings.TrimSpace(string(raw))
	for _, p := range []*place{&home, &away} {
		var told struct {
			Person string `json:"person"`
		}
		a := m.ask("POST", m.bases["display"]+"/v1/persons/resolve", m.pass("officer", *p), "application/json",
			fmt.Sprintf(`{"document":{"kind":"resident","number":%q}}`, p.number))
		if json.Unmarshal(a.body, &told) != nil || told.Person == "" {
			t.Fatalf("a pseudonym: %d %s", a.status, a.body)
		}
		p.person = told.Person
	}
	m.say("/v1/citizens", m.pass("officer", home), map[string]any{"document": identityOf(home), "name": secretName, "division": home.division})
	m.toNucleic("/v1/registrations", m.pass("booth", home), `{"tube":"sample-1","pool":10,"site":%q,"person":%q,"sampled_at":%q}`, home.unit, home.person, lately())
	m.toNucleic("/v1/receptions", m.pass("lab", home), `{"lab":%q,"tubes":["sample-1"]}`, home.unit)
	m.grant = m.say("/v1/access/grants", m.operator, map[string]any{"principal": "spare", "roles": []string{"booth"}, "division": home.division}).Grant
	a := m.ask("POST", m.bases["display"]+"/v1/lists", m.pass("officer", home), "application/json",
		fmt.Sprintf(`{"source":%q,"reference":"L1","reason":"close_contact","territory":%q}`, home.division, home.division))
	if m.list = strings.TrimPrefix(a.header.Get("Location"), "/v1/lists/"); m.list == "" {
		t.Fatalf("a list: %d %s", a.status, a.body)
	}
	return m
}

func lately() string { return time.Now().Add(-time.Minute).UTC().Format(time.RFC3339) }

// toNucleic sends a row, and returns the proposal that it waits in, if it does.
func (m *table) toNucleic(path, pass, format string, values ...any) (proposal string) {
	a := m.ask("POST", m.bases["nucleic"]+path, pass, "application/json", fmt.Sprintf(format, values...))
	if a.status != http.StatusOK {
		m.t.Fatalf("%s: %d %s", path, a.status, a.body)
	}
	_, proposal, _ = strings.Cut(a.header.Get("Location"), "proposal=")
	return proposal
}

// tubeProposal is a negative that a third lab reports of the tube at home.
func (m *table) tubeProposal() string {
	m.revision++
	return m.toNucleic("/v1/results", m.pass("lab", place{division: "520102", unit: "third"}),
		`{"tube":"sample-1","lab":"third","revision":%d,"outcome":"negative","tested_at":%[2]q,"reported_at":%[2]q}`, m.revision, lately())
}

func (m *table) contract(base string) *openapi3.T {
	a := m.ask("GET", base+"/openapi.yaml", "", "", "")
	doc, err := openapi3.NewLoader().LoadFromData(a.body)
	if err != nil {
		m.t.Fatalf("the contract of %s: %v", base, err)
	}
	return doc
}

// roles are those that can be granted.
var roles = []string{"booth", "lab", "officer", "approver", "gate", "citizen", "auditor", "operator", "sre", "rules", "feeder"}

// pass is a principal's, who is granted one role at a place and enrols a device.
func (m *table) pass(role string, at place) string {
	m.t.Helper()
	who := principal(role, at)
	if m.passes[who] != "" {
		return m.passes[who]
	}
	wish := map[string]any{"principal": who, "roles": []string{role}, "division": at.division}
	switch role {
	case "booth", "lab", "feeder":
		wish["unit"] = at.unit
	case "citizen":
		wish["persons"] = []string{at.person}
	}
	public, _, err := ed25519.GenerateKey(nil)
	if err != nil {
		m.t.Fatal(err)
	}
	code := m.say("/v1/access/grants", m.operator, wish).Code
	m.passes[who] = m.say("/v1/access/enrolments", "", map[string]any{"code": code, "key": base64.StdEncoding.EncodeToString(public)}).Pass
	return m.passes[who]
}

type shared struct{ Grant, Code, Pass string }

func (m *table) say(path, pass string, what any) (out shared) {
	m.t.Helper()
	raw, err := json.Marshal(what)
	if err != nil {
		m.t.Fatal(err)
	}
	a := m.ask("POST", m.bases["display"]+path, pass, "application/json", string(raw))
	if a.status != http.StatusOK || json.Unmarshal(a.body, &out) != nil {
		m.t.Fatalf("%s: %d %s", path, a.status, a.body)
	}
	return out
}

func principal(role string, at place) string { return role + "-" + at.division }

// route asks for every cell of a route, and returns how many there are.
func (m *table) route(base, method, path string, op *openapi3.Operation) (cells int) {
	may, scope := said(op, "x-roles"), strings.Join(said(op, "x-scope"), "")
	pattern := method + " " + path
	for _, p := range op.Parameters {
		if p.Value.In != "header" && slices.Contains([]string{"document", "number", "name", "phone", "declarant"}, p.Value.Name) {
			m.t.Errorf("%s has people's data in its URL: %s", pattern, p.Value.Name)
		}
	}
	m.cell(base, pattern, op, "", home, wanted(pattern, may, scope, "", true))
	for _, role := range roles {
		for _, at := range []place{home, away} {
			m.cell(base, pattern, op, role, at, wanted(pattern, may, scope, role, at == home))
			cells++
		}
	}
	return cells + 1
}

func said(op *openapi3.Operation, name string) (out []string) {
	switch v := op.Extensions[name].(type) {
	case string:
		return []string{v}
	case []any:
		for _, one := range v {
			out = append(out, fmt.Sprint(one))
		}
	}
	return out
}

// bound are the roles whose pass is held against what a scope names. The others of a
// route look at anybody, and are written down.
var bound = map[string][]string{
	"site": {"booth", "feeder"}, "lab": {"lab"}, "division": {"officer", "approver", "operator", "rules", "gate", "sre"}, "person": {"citizen"},
}

// wanted is the code that a cell must be refused with; "": none.
func wanted(pattern string, may []string, scope, role string, within bool) string {
	if pattern == "POST /v1/verify" { // anybody checks a token; these requests ask for the person's code too
		may = []string{"gate", "officer", "citizen"}
	}
	if pattern == "POST /v1/approvals" { // the proposal is a restriction of somebody else's
		may = []string{"approver"}
	}
	if pattern == "GET /v1/approvals/{proposal}" { // operators see rule sets alone
		may = []string{"approver", "officer"}
	}
	if strings.HasPrefix(pattern, "POST /v1/exchange") || strings.HasPrefix(pattern, "POST /v1/closing") || strings.HasPrefix(pattern, "POST /v1/diseases") || pattern == "POST /v1/schedules" || pattern == "POST /v1/retention" || pattern == "POST /v1/rule-sets" || pattern == "POST /v1/rule-sets/withdrawal" { // no county's to decide
		within = false
	}
	within = within && pattern != "POST /v1/areas/editions" && pattern != "POST /v1/suppliers/names" && pattern != "POST /v1/suppliers/retirements"
	within = within && pattern != "POST /v1/days/confirmation" || pattern == "GET /v1/searches" // which lists the caller's own
	switch {
	case slices.Contains(may, "anyone"):
		return ""
	case role == "":
		return "pass_missing"
	case !slices.Contains(may, role):
		return "role_forbidden"
	case !within && (slices.Contains(bound[scope], role) || pattern == "GET /v1/tubes/{tube}"): // a tube is its site's and lab's too
		return "scope_forbidden"
	case !within && role == "officer" && (strings.HasPrefix(pattern, "POST /v1/consents") || pattern == "POST /v1/citizens" || pattern == "POST /v1/slips" || pattern == "POST /v1/guardians"): // entered where the person lives
		return "scope_forbidden"
	}
	return ""
}

// cell asks once, and again while the process cannot say.
func (m *table) cell(base, pattern string, op *openapi3.Operation, role string, at place, want string) {
	pass, who := "", "nobody"
	if role != "" {
		pass, who = m.pass(role, at), principal(role, at)
	}
	for deadline := time.Now().Add(patience); ; {
		method, url, kind, body := m.request(base, pattern, op, role, at)
		if base == m.bases["places"] { // where a name is a venue's
			body = strings.ReplaceAll(body, secretName, "venue")
		}
		a := m.ask(method, url, pass, kind, body)
		if a.isTemporary() && pattern != "GET /readyz" {
			if time.Now().Before(deadline) {
				<-time.After(50 * time.Millisecond)
				continue
			}
			m.t.Logf("%s as %s: still unavailable after %s: %.300s", pattern, who, patience, a.body)
		}
		if showsNobody := base == m.bases["places"] || processRoute.MatchString(pattern); showsNobody && strings.Contains(string(a.body), secretName) {
			m.t.Errorf("%s as %s shows a resident's name: %.300s", pattern, who, a.body)
		}
		got := ""
		for _, code := range a.codes {
			if slices.Contains(refusals, code) {
				got = code
			}
		}
		if got != want || a.status == http.StatusInternalServerError || slices.Contains(a.codes, "unknown_field") || slices.Contains(a.codes, "malformed") && !opaque[pattern] {
			m.t.Errorf("%s as %s: refused with %q, want %q\n%s\n%d %.300s", pattern, who, got, want, body, a.status, a.body)
		}
		return
	}
}

// processRoute matches the routes that every process has.
var processRoute = regexp.MustCompile(` /(v1/(access|audit|doors|marks|mishaps|monitor|status)|livez|readyz|metrics|debug)\b`)

// refusals are the codes of a pass that may not; opaque are routes that take what no
// schema can make up.
var (
	refusals = []string{"pass_missing", "pass_malformed", "pass_forged", "pass_issuer", "pass_foreign", "pass_not_yet_valid", "pass_expired", "pass_revoked",
		"role_forbidden", "scope_forbidden", "name_contradicts_pass", "own_proposal", "rate_exceeded"}
	opaque = map[string]bool{"POST /v1/access/enrolments": true, "POST /v1/access/passes": true, "POST /v1/results/file": true, "POST /v1/registrations/file": true, "POST /v1/lists/file": true, "POST /v1/residents/file": true, "POST /v1/immunisations/file": true, "POST /v1/areas/file": true}
)

// reply is an answer with all codes in it, those of its rows too.
type reply struct {
	status int
	header http.Header
	body   []byte
	codes  []string
}

// isTemporary reports whether a retry may get another answer. An erasure that has passed the
// access checks needs the second carrier, which this test never starts.
func (a reply) isTemporary() bool {
	if bytes.Contains(a.body, []byte("the other carrier does not confirm")) {
		return false
	}
	return a.status == http.StatusServiceUnavailable || a.status == http.StatusGatewayTimeout || slices.Contains(a.codes, "overloaded")
}

func (m *table) ask(method, url, pass, kind, body string) reply {
	m.t.Helper()
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		m.t.Fatal(err)
	}
	if kind != "" {
		req.Header.Set("Content-Type", kind)
	}
	if pass != "" {
		req.Header.Set("Authorization", "Bearer "+pass)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		m.t.Fatal(err)
	}
	defer res.Body.Close()
	a := reply{status: res.StatusCode, header: res.Header}
	if a.body, err = io.ReadAll(res.Body); err != nil {
		m.t.Fatal(err)
	}
	var told struct {
		Code string `json:"code"`
		Rows []struct {
			Code string `json:"code"`
		} `json:"rows"`
	}
	if bytes.HasPrefix(a.body, []byte("{")) && json.Unmarshal(a.body, &told) == nil {
		a.codes = append(a.codes, told.Code)
		for _, row := range told.Rows {
			a.codes = append(a.codes, row.Code)
		}
	}
	return a
}

// request makes one up that the contract allows, about what is at home.
func (m *table) request(base, pattern string, op *openapi3.Operation, role string, at place) (method, where, kind, body string) {
	method, path, _ := strings.Cut(pattern, " ")
	s := sampler{m: m, base: base, pattern: pattern, operator: "n17", scope: strings.Join(said(op, "x-scope"), "")}
	if !slices.Contains([]string{"", "booth", "lab", "gate", "rules"}, role) {
		s.operator = principal(role, at) // facts name the person of the pass
	}
	s.booth, s.citizen = role == "booth", role == "citizen"
	query := url.Values{}
	for _, p := range op.Parameters {
		switch p := p.Value; {
		case p.In == "path":
			path = strings.ReplaceAll(path, "{"+p.Name+"}", fmt.Sprint(s.value(p.Name, p.Schema.Value)))
		case p.In == "query" && (p.Required || p.Name == "person" || p.Name == "division" && s.scope == "division"),
			pattern == "GET /v1/messages" && p.Name == "list":
			query.Set(p.Name, fmt.Sprint(s.value(p.Name, p.Schema.Value)))
		}
	}
	if where = base + path; len(query) > 0 {
		where += "?" + query.Encode()
	}
	if op.RequestBody == nil {
		return method, where, "", ""
	}
	if form := op.RequestBody.Value.Content["application/x-www-form-urlencoded"]; form != nil {
		return method, where, "application/x-www-form-urlencoded", url.Values{"kind": {"resident"}, "number": {home.number}}.Encode()
	}
	if op.RequestBody.Value.Content["*/*"] != nil || op.RequestBody.Value.Content["application/cose"] != nil { // a file
		return method, where, "text/csv", "tube,outcome\n"
	}
	raw, err := json.Marshal(s.value("", op.RequestBody.Value.Content["application/json"].Schema.Value))
	if err != nil {
		m.t.Fatal(err)
	}
	return method, where, "application/json", string(raw)
}

// sampler makes values that schemas allow.
type sampler struct {
	m        *table
	base     string
	pattern  string
	scope    string
	operator string
	booth    bool
	citizen  bool
}

// known are values that must mean something.
func (s *sampler) known(name string) (any, bool) {
	switch name {
	case "person":
		return home.person, true
	case "name", "declarant":
		return secretName, true
	case "phone", "text":
		return secretPhone, true
	case "persons":
		return []string{home.person}, true
	case "document":
		return identityOf(home), true
	case "source":
		if s.scope == "site" {
			return home.unit, true
		}
		return home.division, true
	case "division", "territory", "scope":
		return home.division, true
	case "site", "lab":
		return home.unit, true
	case "unit":
		return "", true
	case "operator":
		return s.operator, true
	case "list":
		if s.pattern == "GET /v1/worklists/{list}" {
			return "conflicts", true
		}
		return s.m.list, true
	case "search":
		if strings.Contains(s.pattern, "{search}") {
			return s.m.search(), true
		}
	case "file":
		return "app.js", true
	case "principal":
		s.m.made++
		return fmt.Sprintf("made-%d", s.m.made), true
	case "what", "grant":
		return s.m.grant, true
	case "proposal":
		if s.base == s.m.bases["nucleic"] {
			return s.m.tubeProposal(), true
		}
		return s.m.proposal(), true
	case "rule_set":
		if s.pattern == "POST /v1/rule-sets/withdrawal" {
			return "guizhou@7", true // a name, and none that there is
		}
		return s.m.ruleSet(), true
	case "outcome":
		return "withdrawn", s.citizen // all that a citizen may say of an appeal
	case "roles":
		return []string{"booth"}, true
	}
	return nil, false
}

func identityOf(p place) map[string]string {
	return map[string]string{"kind": "resident", "number": p.number}
}

func (s *sampler) value(name string, schema *openapi3.Schema) any {
	if v, ok := s.known(name); ok && (name != "name" || !schema.Type.Is("object")) { // a name in two languages is no person's
		return v
	}
	if len(schema.OneOf) > 0 {
		return s.value(name, schema.OneOf[0].Value)
	}
	if len(schema.Enum) > 0 {
		return schema.Enum[0]
	}
	switch {
	case schema.Type.Is("object"):
		return s.object(schema)
	case schema.Type.Is("array"):
		return []any{s.value("", schema.Items.Value)}
	case schema.Type.Is("integer"), schema.Type.Is("number"):
		return s.number(name, schema)
	case schema.Type.Is("boolean"):
		return false
	}
	return text(schema)
}

func (s *sampler) number(name string, schema *openapi3.Schema) any {
	if name == "rows" || schema.Min == nil {
		return 0
	}
	return *schema.Min
}

// object has what is required, and what the scope is read from.
func (s *sampler) object(schema *openapi3.Schema) any {
	out := map[string]any{}
	for _, name := range schema.Required {
		out[name] = s.value(name, schema.Properties[name].Value)
	}
	scopes := []string{"person"}
	switch s.scope {
	case "site", "lab":
		scopes = []string{s.scope, "tubes", "source", "means"}
	case "division":
		scopes = []string{"person", "scope", "territory", "division", "source", "list"}
	}
	if strings.HasPrefix(s.pattern, "POST /v1/consents") {
		scopes = append(scopes, "group")
	}
	if strings.HasPrefix(s.pattern, "POST /v1/residents/") { // required unless the row has an action
		scopes = append([]string{"document", "name"}, scopes...)
	}
	if s.booth { // a booth corrects registrations, which name a person
		scopes = append(scopes, "person")
	}
	for _, name := range scopes {
		p := schema.Properties[name]
		if _, had := out["document"]; p != nil && !(name == "person" && had) {
			out[name] = s.value(name, p.Value)
		}
	}
	return out
}

func text(schema *openapi3.Schema) string {
	switch {
	case schema.Format == "date-time":
		return lately()
	case strings.HasPrefix(schema.Pattern, "^f_"):
		return "f_" + strings.Repeat("a", 26)
	case strings.HasPrefix(schema.Pattern, "^p_"):
		return home.person
	case strings.HasPrefix(schema.Pattern, "^[0-9]{4}-"):
		return time.Now().AddDate(0, 0, -1).Format(time.DateOnly)
	case schema.Example != nil:
		return fmt.Sprint(schema.Example)
	}
	return "sample-1"
}

// proposal is a restriction at home that waits for an approver.
func (m *table) proposal() string {
	m.made++
	a := m.ask("POST", m.bases["display"]+"/v1/restrictions", m.pass("officer", home), "application/json",
		fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"call %d","source":%q,"scope":%q,"reference":"R%d"}`, home.person, m.made, home.division, home.division, m.made))
	_, id, _ := strings.Cut(a.header.Get("Location"), "proposal=")
	if id == "" {
		m.t.Fatalf("a proposal: %d %s", a.status, a.body)
	}
	return id
}

// search makes the person at home a case, once.
func (m *table) search() string {
	if m.asked != "" {
		return m.asked
	}
	m.toNucleic("/v1/registrations", m.pass("booth", home), `{"tube":"case-1","pool":1,"site":%q,"person":%q,"sampled_at":%q}`, home.unit, home.person, lately())
	m.toNucleic("/v1/results", m.pass("lab", home), `{"tube":"case-1","lab":%q,"outcome":"positive","tested_at":%[2]q,"reported_at":%[2]q}`, home.unit, lately())
	for deadline := time.Now().Add(patience); ; <-time.After(50 * time.Millisecond) {
		a := m.ask("POST", m.bases["places"]+"/v1/searches", m.pass("officer", home), "application/json", fmt.Sprintf(`{"person":%q}`, home.person))
		var told struct{ Search string }
		if json.Unmarshal(a.body, &told) == nil && told.Search != "" {
			m.asked = told.Search
			return m.asked
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("a search: %d %s", a.status, a.body)
		}
	}
}

// ruleSet is the one in force, as a next version.
func (m *table) ruleSet() any {
	var all struct {
		RuleSets []struct {
			RuleSet any `json:"rule_set"`
		} `json:"rule_sets"`
	}
	a := m.ask("GET", m.bases["display"]+"/v1/rule-sets", "", "", "")
	if json.Unmarshal(a.body, &all) != nil || len(all.RuleSets) == 0 {
		m.t.Fatalf("rule sets: %d %s", a.status, a.body)
	}
	return all.RuleSets[0].RuleSet
}

func readJSON(t *testing.T, path string, into any) {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(raw, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}
