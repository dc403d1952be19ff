package api_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/rulesets"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/rules"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func TestApplyForACode(t *testing.T) {
	h := NewDisplay(t, 1)
	guardian := h.Resolve(`{"kind":"passport","number":"E1234567","country":"GBR"}`)
	body := fmt.Sprintf(`{"document":%s,"name":" 王小明 ","phone":"13800000000","division":"520103","guardian":{"person":%q}}`, Document, guardian)
	r := h.Accept("/v1/citizens", body)
	person := h.Resolve(Document)
	if r.Header.Get("Location") != "/v1/citizens/"+person {
		t.Fatal(r.Header)
	}
	var c citizens.Citizen
	if r := h.Get("/v1/citizens/" + person); json.Unmarshal(r.Raw, &c) != nil || c.Name != "王**" || c.Guardian != guardian || c.DocumentKind != "resident" || c.Doubtful || c.Stale {
		t.Fatalf("%s", r.Raw)
	}
	// Nothing of name, number or telephone is in what is committed.
	var facts []byte
	for _, b := range h.Proposer.Blocks(0) {
		facts = append(facts, b.Body...)
	}
	for _, secret := range []string{"王", "110101202311012176", "13800000000"} {
		if bytes.Contains(facts, []byte(secret)) {
			t.Errorf("%q can be read in the facts", secret)
		}
	}
	if r := h.Get("/v1/citizens/" + Somebody(9).String()); r.Status != http.StatusNotFound {
		t.Fatal(r.Status)
	}
	// The same application again is a newer one; a correction takes it back.
	h.Clock.Advance(time.Second)
	h.Accept("/v1/citizens", strings.Replace(body, "520103", "520201", 1))
	if r := h.Get("/v1/citizens/" + person); !strings.Contains(string(r.Raw), "520201") {
		t.Fatalf("%s", r.Raw)
	}
}

func TestWrongCheckDigitIsTakenAndMarked(t *testing.T) {
	h := NewDisplay(t, 1)
	doc := strings.Replace(Document, "2176", "2175", 1)
	h.Accept("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"a","division":"520103"}`, doc))
	if r := h.Get("/v1/citizens/" + h.Resolve(doc)); !strings.Contains(string(r.Raw), `"doubtful":true`) {
		t.Fatalf("%s", r.Raw)
	}
}

func TestDeclarationShowsAndIsTakenBack(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Accept("/v1/declarations", fmt.Sprintf(`{"person":%q,"symptoms":["fever","cough"],"temperature":38.25,"contact":true}`, p))
	a := h.Show(p, "")
	if a.Level != "yellow" || a.Colour != "green" || !a.UnderManagement || ReasonsOf(a) != "declared_symptoms declared_contact never_tested" {
		t.Fatalf("%+v", a)
	}
	if v := h.Verify(a.Token); !v.Claims.UnderManagement || v.Claims.Level != "yellow" {
		t.Fatalf("%+v", v.Claims)
	}
	var declared displaypb.ID
	_ = h.Proposer.Blocks(0)[0].Facts(func(_ uint64, f []byte) bool { declared = displaypb.IDOf(f); return true })
	f, _ := displaypb.Decode(firstFact(h.Proposer.Blocks(0)[0]))
	if d := f.(*displaypb.Declared); d.Temperature != 383 || d.Symptoms != displaypb.Fever|displaypb.Cough {
		t.Fatalf("%+v", d)
	}
	h.Accept("/v1/corrections", fmt.Sprintf(`{"person":%q,"fact":%q,"operator":"n17","reason":"typed for the wrong person"}`, p, declared))
	if a := h.Show(p, ""); a.Level != "green" {
		t.Fatalf("%+v", a)
	}
}

func firstFact(b fact.Block) (out []byte) {
	_ = b.Facts(func(_ uint64, f []byte) bool { out = f; return false })
	return out
}

func TestGuardianIsBound(t *testing.T) {
	h := NewDisplay(t, 1)
	h.Accept("/v1/guardians", fmt.Sprintf(`{"person":%q,"guardian":{"document":%s},"operator":"n17"}`, Somebody(1), Document))
}

func TestRestrictionTakesLevelAndEndFromTheRules(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	r := h.Get("/v1/restrictions?person=" + p.String())
	var got struct{ Restrictions []restrictions.Answer }
	if err := json.Unmarshal(r.Raw, &got); err != nil || len(got.Restrictions) != 1 {
		t.Fatalf("%s", r.Raw)
	}
	if x := got.Restrictions[0]; x.Level != "red" || x.From != "2022-03-01T12:00:00Z" || x.Until != "2022-03-22T12:00:00Z" || x.Scope != "province" || x.State != "in_force" {
		t.Fatalf("%+v", x)
	}
	h.Clock.Advance(21 * 24 * time.Hour)
	if a := h.Show(p, ""); a.Colour == "red" {
		t.Fatalf("a restriction that nobody renewed did not end: %+v", a)
	}
}

func TestRestrictionBatchAnswersEachRow(t *testing.T) {
	for _, shards := range []int{1, 4} {
		h := NewDisplay(t, shards)
		var rows []string
		for i := range 12 {
			rows = append(rows, RestrictionJSON(Somebody(i+1), ""))
		}
		rows = append(rows, `{"nonsense":1}`, RestrictionJSON(Somebody(1), `,"level":"blue"`), strings.Replace(rows[0], "n18", "N17", 1))
		r := h.Send("POST", "/v1/restrictions/batch", "application/json", "k1", `{"rows":[`+strings.Join(rows, ",")+`]}`, true)
		if r.Status != http.StatusOK || r.Body.Accepted != 12 || r.Body.Rejected != 3 || len(r.Body.Rows) != 3 {
			t.Fatalf("%d: %s", r.Status, r.Raw)
		}
		for i, code := range []string{"unknown_field", "level_invalid", "approver_missing"} {
			if x := r.Body.Rows[i]; x.Row != 12+i || x.Code != code {
				t.Errorf("%+v, want %s", x, code)
			}
		}
		r = h.Send("POST", "/v1/restrictions/batch", "application/x-ndjson", "", strings.Join(rows, "\n"), true)
		if r.Body.Duplicate != 12 {
			t.Fatalf("%s", r.Raw)
		}
	}
}

func TestReleaseBeforeItsRestrictionIsTakenAndSaid(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	r := h.Accept("/v1/releases", ReleaseJSON(p, displaypb.ID{1}.String()))
	if len(r.Body.Rows) != 1 || r.Body.Rows[0].Code != rules.CodeNotHereYet || r.Body.Rows[0].Status != "accepted" {
		t.Fatalf("%s", r.Raw)
	}
}

func TestRepeatsAndReusedKeys(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	first := h.Post("/v1/restrictions", "k1", RestrictionJSON(p, ""))
	h.Clock.Advance(time.Second) // the door would stamp another time now
	again := h.Post("/v1/restrictions", "k1", RestrictionJSON(p, ""))
	if !again.Body.Receipt.Replayed || again.Body.Receipt.First != first.Body.Receipt.First {
		t.Fatalf("%s", again.Raw)
	}
	if other := h.Post("/v1/restrictions", "k1", RestrictionJSON(p, `,"level":"orange"`)); other.Status != http.StatusConflict || other.Body.Code != "key_reused" {
		t.Fatalf("%d: %s", other.Status, other.Raw)
	}
}

func TestReplicatedIsSaidOnlyWhenReached(t *testing.T) {
	h := NewDisplay(t, 1)
	if r := h.Post("/v1/restrictions?ack=replicated&wait=10ms", "", RestrictionJSON(Somebody(1), "")); r.Body.Receipt.Level != "committed" {
		t.Fatalf("%s", r.Raw)
	}
	h.Proposer.Replicate()
	if r := h.Post("/v1/restrictions?ack=replicated&wait=10ms", "", RestrictionJSON(Somebody(2), "")); r.Body.Receipt.Level != "replicated" {
		t.Fatalf("%s", r.Raw)
	}
}

// TestRuleSetComesIntoForceAtItsTime publishes stricter rules for five seconds
// from now.
func TestRuleSetComesIntoForceAtItsTime(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, 50*time.Hour)}})
	h.Accept("/v1/rule-sets", RuleSetJSON(t, `"hours": 72, "counted_from"`, `"hours": 48, "counted_from"`, `"unproven": "green"`, `"unproven": "orange"`))
	h.Clock.Advance(2 * time.Second)
	if a := h.Show(p, ""); a.Colour != "green" || a.RuleSet != "guizhou@0" {
		t.Fatalf("%+v", a)
	}
	h.Clock.Advance(3 * time.Second)
	if a := h.Show(p, ""); a.Colour != "orange" || ReasonsOf(a) != "negative_expired" || a.RuleSet != "guizhou@1" || a.Reasons[0].Rule != "guizhou@1" {
		t.Fatalf("%+v", a)
	}
	var got struct {
		RuleSets []rulesets.Answer `json:"rule_sets"`
	}
	if r := h.Get("/v1/rule-sets"); json.Unmarshal(r.Raw, &got) != nil || len(got.RuleSets) != 2 || got.RuleSets[0].Active || !got.RuleSets[1].Active || got.RuleSets[1].Approver != "n18" {
		t.Fatalf("%s", r.Raw)
	}
	h.Accept("/v1/restrictions", RestrictionJSON(p, `,"rule":"guizhou","rule_version":1`))
	taken := h.Post("/v1/rule-sets", "", RuleSetJSON(t))
	if taken.Status != http.StatusUnprocessableEntity || taken.Body.Code != rules.CodeVersionTaken {
		t.Fatalf("%d: %s", taken.Status, taken.Raw)
	}
}

// TestRulesAreTakenBack: one that has not begun never does, one in force ends, and whom it
// freed is restricted as before.
func TestRulesAreTakenBack(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	publish := func(version, from string) {
		t.Helper()
		body := RuleSetJSON(t, `"words": {}`, `"words": {}, "shorten": {"close_contact": 0}`)
		h.Accept("/v1/rule-sets", strings.NewReplacer(`"version": 1`, `"version": `+version, "12:00:05Z", from+"Z").Replace(body))
	}
	states := func() (out string) {
		t.Helper()
		var got struct {
			RuleSets []rulesets.Answer `json:"rule_sets"`
		}
		h.Read(h.Get("/v1/rule-sets"), &got)
		for _, rs := range got.RuleSets {
			out += rs.Ref + " " + rs.State + " "
		}
		return out
	}
	back := func(ref string) Reply {
		return h.Post("/v1/rule-sets/withdrawal", "", fmt.Sprintf(`{"rule_set":%q,"operator":"n17","approver":"n18","source":"520000"}`, ref))
	}
	look := func(colour, want string) {
		t.Helper()
		if a := h.Show(p, ""); a.Colour != colour || states() != want {
			t.Fatalf("%s under %s: %s", a.Colour, a.RuleSet, states())
		}
	}
	publish("1", "12:01:00")
	look("red", "guizhou@0 in_force guizhou@1 scheduled ")
	if r := back("guizhou@1"); r.Body.Accepted != 1 {
		t.Fatalf("%s", r.Raw)
	}
	h.Clock.Advance(2 * time.Minute)
	look("red", "guizhou@0 in_force guizhou@1 taken_back guizhou@2 past ")

	publish("3", "12:03:00")
	h.Clock.Advance(2 * time.Minute)
	look("green", "guizhou@0 past guizhou@1 taken_back guizhou@2 past guizhou@3 in_force ")
	if r := back("guizhou@3"); r.Body.Accepted != 1 {
		t.Fatalf("%s", r.Raw)
	}
	h.Clock.Advance(2 * time.Second)
	look("red", "guizhou@0 past guizhou@1 taken_back guizhou@2 past guizhou@3 taken_back guizhou@4 in_force ")
	for _, ref := range []string{"guizhou@0", "guizhou@1", "guizhou@9"} {
		if r := back(ref); r.Status != http.StatusUnprocessableEntity && r.Status != http.StatusBadRequest {
			t.Errorf("%s: %d %s", ref, r.Status, r.Raw)
		}
	}
}

// TestACodeSaysWhoAnswers: the office of whoever imposed it, in the language of the answer.
func TestACodeSaysWhoAnswers(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	h.Accept("/v1/rule-sets", RuleSetJSON(t, `"words": {}`, `"words": {}, "offices": {"520100": {"name": {"zh": "贵阳市疾控中心", "en": "Guiyang CDC"}, "telephone": "0851 12345"}}`))
	h.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	h.Clock.Advance(10 * time.Second)
	for query, want := range map[string]string{"": "贵阳市疾控中心", "&lang=en": "Guiyang CDC"} {
		if o := h.Show(p, query).Reasons[0].Office; o == nil || *o != (api.AnswerOffice{Name: want, Telephone: "0851 12345"}) {
			t.Errorf("%q: %+v", query, o)
		}
	}
	h.Accept("/v1/restrictions", strings.Replace(RestrictionJSON(p, ""), `"person":"`+p.String()+`"`, `"document":`+Document, 1))
	var d identity.Document
	if err := json.Unmarshal([]byte(Document), &d); err != nil {
		t.Fatal(err)
	}
	page := h.Send("POST", "/plain", "application/x-www-form-urlencoded", "", url.Values{"kind": {string(d.Kind)}, "number": {d.Number}, "country": {d.Country}}.Encode(), true)
	if !strings.Contains(string(page.Raw), "贵阳市疾控中心 0851 12345") {
		t.Errorf("the plain page: %s", page.Raw)
	}
}

// TestRefusedRowsSayWhy: each fault its own code, in words, and nothing kept.
func TestRefusedRowsSayWhy(t *testing.T) {
	h := NewDisplay(t, 1)
	p := Somebody(1)
	good := RestrictionJSON(p, "")
	with := func(old, new string) string { return strings.Replace(good, old, new, 1) }
	citizen := fmt.Sprintf(`{"document":%s,"name":"a","division":"520103"}`, Document)
	for name, c := range map[string]struct {
		path, body string
		status     int
		code       string
	}{
		"not JSON":              {"/v1/restrictions", `{`, 400, "malformed"},
		"cut short":             {"/v1/restrictions", good[:len(good)-3], 400, "malformed"},
		"unknown field":         {"/v1/restrictions", with(`"reason"`, `"raison":1,"reason"`), 400, "unknown_field"},
		"wrong type":            {"/v1/restrictions", with(`"n17"`, `17`), 400, "malformed"},
		"nobody":                {"/v1/restrictions", with(`"person":"`+p.String()+`",`, ``), 422, "person_missing"},
		"both":                  {"/v1/restrictions", with(`"reason"`, `"document":`+Document+`,"reason"`), 422, "person_twice"},
		"bad person":            {"/v1/restrictions", with(p.String(), "p_x"), 422, "invalid_person"},
		"bad document":          {"/v1/persons/resolve", `{"document":{"kind":"resident","number":"12345"}}`, 422, "invalid_document"},
		"no document":           {"/v1/persons/resolve", `{}`, 422, "person_missing"},
		"a cause that is none":  {"/v1/restrictions", with("close_contact", "bank_depositor"), 422, "cause_unknown"},
		"no second person":      {"/v1/restrictions", with(`"approver":"n18",`, ``), 422, "approver_missing"},
		"the same person":       {"/v1/restrictions", with("n18", " N17"), 422, "approver_missing"},
		"a rule nobody has":     {"/v1/restrictions", with(`"reason"`, `"rule":"x","rule_version":9,"reason"`), 422, "rule_unknown"},
		"a level that is none":  {"/v1/restrictions", with(`"reason"`, `"level":"blue","reason"`), 422, "level_invalid"},
		"green":                 {"/v1/restrictions", with(`"reason"`, `"level":"green","reason"`), 422, "level_invalid"},
		"ends first":            {"/v1/restrictions", with(`"reason"`, `"until":"2022-01-01T00:00:00Z","reason"`), 422, "period_invalid"},
		"imposed next year":     {"/v1/restrictions", with(`"reason"`, `"at":"2023-01-01T00:00:00Z","reason"`), 422, "time_out_of_range"},
		"no division":           {"/v1/restrictions", with("520103", "somewhere"), 422, "division_invalid"},
		"release of nothing":    {"/v1/releases", ReleaseJSON(p), 422, "restrictions_missing"},
		"release of no fact":    {"/v1/releases", ReleaseJSON(p, "f_x"), 422, "invalid_fact"},
		"release of one twice":  {"/v1/releases", ReleaseJSON(p, displaypb.ID{1}.String(), displaypb.ID{1}.String()), 422, "restrictions_missing"},
		"unknown symptom":       {"/v1/declarations", fmt.Sprintf(`{"person":%q,"symptoms":["boredom"]}`, p), 422, "symptoms_invalid"},
		"impossible fever":      {"/v1/declarations", fmt.Sprintf(`{"person":%q,"temperature":99.9}`, p), 422, "symptoms_invalid"},
		"endless fever":         {"/v1/declarations", fmt.Sprintf(`{"person":%q,"temperature":1e300}`, p), 422, "symptoms_invalid"},
		"no name":               {"/v1/citizens", strings.Replace(citizen, `"a"`, `" "`, 1), 422, "invalid_name"},
		"endless name":          {"/v1/citizens", strings.Replace(citizen, `"a"`, `"`+strings.Repeat("a", 151)+`"`, 1), 422, "invalid_name"},
		"no such division":      {"/v1/citizens", strings.Replace(citizen, "520103", "052010", 1), 422, "division_invalid"},
		"own guardian":          {"/v1/citizens", strings.Replace(citizen, `"name"`, `"guardian":{"document":`+Document+`},"name"`, 1), 422, "guardian_invalid"},
		"bound to itself":       {"/v1/guardians", fmt.Sprintf(`{"person":%q,"guardian":{"person":%q}}`, p, p), 422, "guardian_invalid"},
		"correction of nothing": {"/v1/corrections", fmt.Sprintf(`{"person":%q,"fact":%q,"operator":"n","reason":"r"}`, p, displaypb.ID{1}), 422, "unknown_fact"},
		"correction of no fact": {"/v1/corrections", fmt.Sprintf(`{"person":%q,"fact":"x","operator":"n","reason":"r"}`, p), 422, "invalid_fact"},
		"rules with a fault":    {"/v1/rule-sets", RuleSetJSON(t, `"blind_colour": "yellow"`, `"blind_colour": "green"`), 422, "rule_set_invalid"},
		"rules half known":      {"/v1/rule-sets", RuleSetJSON(t, `"words"`, `"wurds"`), 422, "rule_set_invalid"},
		"no rules":              {"/v1/rule-sets", `{"operator":"n17","approver":"n18","source":"520000"}`, 400, "malformed"},
		"verify without token":  {"/v1/verify", `{"tokn":"x"}`, 400, "unknown_field"},
		"verify for nobody":     {"/v1/verify", `{"token":"x","person":"y"}`, 422, "invalid"},
		"no rows":               {"/v1/restrictions/batch", `{"rows":[]}`, 400, "malformed"},
		"huge":                  {"/v1/verify", `{"token":"` + strings.Repeat("x", 2<<20) + `"}`, 413, "too_large"},
	} {
		t.Run(name, func(t *testing.T) {
			one := *h
			one.T = t
			r := one.Send("POST", c.path, "application/json", "", c.body, true)
			if r.Status != c.status || r.Body.Code != c.code || r.Body.Message == "" || r.Body.Fix == "" {
				t.Fatalf("%d: %s", r.Status, r.Raw)
			}
			if bytes.Contains(r.Raw, []byte("110101202311012176")) || bytes.Contains(r.Raw, []byte("12345")) {
				t.Fatalf("a document's number is repeated: %s", r.Raw)
			}
		})
	}
	for _, b := range h.Proposer.Blocks(0) {
		t.Fatalf("something was written: %d facts", b.Count)
	}
}

func TestTroubleBelowIsPassedOn(t *testing.T) {
	h := NewDisplay(t, 1)
	h.Proposer.Refuse(6, problem.New(problem.Unavailable, "no leader", "try again").After(time.Second))
	if r := h.Post("/v1/releases", "", ReleaseJSON(Somebody(1), displaypb.ID{1}.String())); r.Status != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" {
		t.Fatalf("%d: %s", r.Status, r.Raw)
	}
	if r := h.Get("/v1/restrictions?person=" + Somebody(1).String()); r.Status != http.StatusServiceUnavailable {
		t.Fatalf("%d: %s", r.Status, r.Raw)
	}
}

// TestWhatTheOtherCarrierSaidShows: facts that another door let in reach the
// caches of this one.
func TestWhatTheOtherCarrierSaidShows(t *testing.T) {
	h, other := NewDisplay(t, 1), NewDisplay(t, 1)
	p := Somebody(1)
	h.Show(p, "")
	other.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	if err := h.Proposer.Ingest(0, other.Proposer.Blocks(0)); err != nil {
		t.Fatal(err)
	}
	if a := h.Show(p, ""); a.Colour != "red" {
		t.Fatalf("%+v", a)
	}
}

// FuzzRows: no row panics, and nothing that is refused becomes a fact.
func FuzzRows(f *testing.F) {
	h := NewDisplay(f, 1)
	p := Somebody(1)
	f.Add("/v1/restrictions", RestrictionJSON(p, `,"until":"2022-03-05T00:00:00Z"`))
	f.Add("/v1/releases", ReleaseJSON(p, displaypb.ID{1}.String()))
	f.Add("/v1/declarations", fmt.Sprintf(`{"person":%q,"symptoms":["fever"],"temperature":37.5}`, p))
	f.Add("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"a","division":"520103"}`, Document))
	f.Add("/v1/guardians", fmt.Sprintf(`{"person":%q,"guardian":{"document":%s}}`, p, Document))
	f.Add("/v1/corrections", fmt.Sprintf(`{"person":%q,"fact":%q,"operator":"n","reason":"r"}`, p, displaypb.ID{1}))
	f.Add("/v1/verify", `{"token":"QM1:00"}`)
	f.Add("/v1/rule-sets", `{"rule_set":{},"operator":"a","approver":"b","source":"520000"}`)
	f.Add("/v1/restrictions/batch", `{"rows":[`+RestrictionJSON(p, "")+`]}`)
	f.Fuzz(func(t *testing.T, path, body string) {
		if !strings.HasPrefix(path, "/v1/") || strings.ContainsAny(path, " ?#%\x7f") || strings.ContainsFunc(path, func(r rune) bool { return r < ' ' || r > '~' }) {
			return
		}
		before := len(h.Proposer.Blocks(0))
		resp, err := h.Client.Post(h.Base+path, "application/json", strings.NewReader(body))
		if err != nil {
			return
		}
		defer resp.Body.Close()
		if resp.StatusCode >= 500 {
			t.Fatalf("%s: %d", path, resp.StatusCode)
		}
		if resp.StatusCode != http.StatusOK && len(h.Proposer.Blocks(0)) != before && resp.StatusCode != http.StatusConflict {
			last := h.Proposer.Blocks(0)[before]
			t.Fatalf("%s: answered %d and wrote %x", path, resp.StatusCode, last.Body)
		}
	})
}

// crowd is a house with n people, for the benchmarks.
func crowd(b *testing.B, n int) (*Display, []identity.Person) {
	h := NewDisplay(b, 1)
	people := make([]identity.Person, n)
	for i := range people {
		people[i] = identity.Person{byte(i), byte(i >> 8), byte(i >> 16), 9: byte(i * 7), 15: byte(i)}
		h.Stores.Know(people[i], pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 20, 13*time.Hour)}, HasDoses: true, Doses: pb.Doses{Count: 2, LastDay: 18997}})
	}
	return h, people
}

// sink is the least that can stand for a connection.
type sink struct{ h http.Header }

func (s *sink) Header() http.Header         { return s.h }
func (s *sink) Write(p []byte) (int, error) { return len(p), nil }
func (s *sink) WriteHeader(int)             {}

func benchmarkCode(b *testing.B, people int, step time.Duration) {
	h, all := crowd(b, people)
	requests := make([]*http.Request, len(all))
	for i, p := range all {
		requests[i], _ = http.NewRequest("GET", "/v1/code?person="+p.String(), nil)
	}
	w := &sink{http.Header{}}
	b.ReportAllocs()
	i := 0
	for b.Loop() {
		if i++; i%len(all) == 0 {
			h.Clock.Advance(step)
		}
		h.Server.ServeHTTP(w, requests[i%len(all)])
	}
}

// BenchmarkCodeCached gives the same moment's answer again.
func BenchmarkCodeCached(b *testing.B) { benchmarkCode(b, 1000, 0) }

// BenchmarkCodeWarm looks up each time, with a token that still counts.
func BenchmarkCodeWarm(b *testing.B) { benchmarkCode(b, 1000, 400*time.Millisecond) }

// BenchmarkCodeCold looks up and signs each time.
func BenchmarkCodeCold(b *testing.B) { benchmarkCode(b, 1000, time.Minute) }

// BenchmarkQR draws a picture.
func BenchmarkQR(b *testing.B) {
	h := NewDisplay(b, 1)
	text := h.Show(Somebody(1), "").Token
	b.ReportAllocs()
	for b.Loop() {
		if _, err := code.DrawQR(text); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkVerify checks tokens as a busy gate would.
func BenchmarkVerify(b *testing.B) {
	h := NewDisplay(b, 1)
	text := h.Show(Somebody(1), "").Token
	keys, err := token.LoadKeySet(h.Secrets + "/" + token.KeySetFile)
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if _, err := token.Verify(keys, text, Now); err != nil {
			b.Fatal(err)
		}
	}
}
