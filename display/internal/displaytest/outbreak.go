package displaytest

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	"qianma/display/internal/outbreak/vehicles"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

var (
	OrangeContacts  = []string{`"close_contact": {"level": "red"`, `"close_contact": {"level": "orange"`}
	ContactsAreFree = []string{`"unproven":`, `"shorten":{"close_contact":0},"unproven":`}
)

// Publishes proposes and approves a rule set. change has pairs of old and new text to replace in the built-in rules.
func (g *Enforced) Publishes(t *testing.T, version int, from time.Time, change ...string) {
	t.Helper()
	g.ApproveRules(g.ProposeAs(RulesMaker, "/v1/rule-sets", RulesDraft(t, version, from, change...)))
}

// assays serves the two RPCs about the positive tubes of other diseases.
func (s *Stores) assays(peer, method string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dead[peer] {
		return nil, errors.New("refused")
	}
	tubes := pb.PositivesResponse{Head: pb.LookupResponse{AnsweredAt: Now.UnixMilli(), Freshness: s.Fresh}}
	var swabs pb.SwabsResponse
	for p, known := range s.people {
		for _, a := range known.Assays {
			if a.Outcome == pb.OutcomePositive {
				tubes.Positives = append(tubes.Positives, pb.Positive{ReportedAt: a.ReportedAt, Tube: a.Tube})
				swabs.Swabs = append(swabs.Swabs, pb.Swab{Tube: a.Tube, Person: p, SampledAt: a.SampledAt, Division: a.Division})
			}
		}
	}
	if method == pb.MethodAssaySwabs {
		return swabs.Append(nil), nil
	}
	return tubes.Append(nil), nil
}

// MeaslesJSON returns a request that publishes the example file for measles. change has pairs of old and new text.
func MeaslesJSON(t testing.TB, change ...string) string {
	raw, err := readSource("services/qianma/internal/office/officer/measles.json")
	if err != nil {
		t.Fatal(err)
	}
	return `{"disease":` + strings.NewReplacer(change...).Replace(string(raw)) + `}`
}

// PublishMeasles proposes and approves the example file for measles.
func (g *Enforced) PublishMeasles(change ...string) {
	g.T.Helper()
	g.Passes(time.Second)
	g.MustDecide(RulesApprover, g.ProposeAs(RulesMaker, "/v1/diseases", MeaslesJSON(g.T, change...)), false)
}

// OutbreakJSON returns a decision about an outbreak that lasts a number of days. With 0 days, it is an ending.
func (g *Enforced) OutbreakJSON(disease, division string, days time.Duration) string {
	until := ""
	if days > 0 {
		until = fmt.Sprintf(`,"until":%q`, g.Clock.Now().Add(days*24*time.Hour).Format(time.RFC3339))
	}
	return fmt.Sprintf(`{"disease":%q,"division":%q,"reason":"three cases"%s}`, disease, division, until)
}

// ProvinceDecides has the province propose and approve a declaration, renewal or ending, according to path.
func (g *Enforced) ProvinceDecides(path, disease, division string, days time.Duration) {
	g.T.Helper()
	g.Passes(time.Second)
	g.MustDecide(WholeApprover, g.ProposeAs(Provincial, path, g.OutbreakJSON(disease, division, days)), false)
}

// NewOutbreak returns a province with measles declared in county 520103, a resident of that county, and a neighbour.
func NewOutbreak(t *testing.T) (g *Enforced, inside, outside identity.Person) {
	s := RoundScene{Enforced: NewEnforced(t)}
	inside, outside = s.Lives(1, "520103001"), s.Lives(2, "520102")
	s.PublishMeasles()
	s.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
	return s.Enforced, inside, outside
}

// AssayOf returns a person's own result for measles, sampled in a division some time before Now.
func AssayOf(test string, o pb.Outcome, division string, ago time.Duration) pb.Assay {
	at := Now.Add(-ago).UnixMilli()
	return pb.Assay{Disease: "measles", Test: test, Tube: "M" + fmt.Sprint(at), Pool: 1, Division: division, SampledAt: at, TestedAt: at + 1, ReportedAt: at + 2, Outcome: o}
}

// Finds replaces a person's records in the middle stores with results for other diseases.
func (g *Enforced) Finds(p identity.Person, all ...pb.Assay) {
	g.Stores.Know(p, pb.Person{Assays: all})
}

// WantCode fails the test unless the person's code has the colour and the reason.
func (g *Enforced) WantCode(p identity.Person, colour, reason string) api.Answer {
	g.T.Helper()
	a := g.CodeNow(p)
	if a.Colour != colour || !strings.Contains(ReasonsOf(a), reason) {
		g.T.Fatalf("%s %+v, want %s for %s", a.Colour, a.Reasons, colour, reason)
	}
	return a
}

// MeasureJSON returns a request for a measles measure against a person.
func MeasureJSON(p identity.Person, cause string) string {
	return Naming(p, fmt.Sprintf(`,"disease":"measles","cause":%q,"from":"2022-02-28T16:00:00Z","evidence":"case 3"`, cause))
}

const TakeBackPath = "/v1/rule-sets/withdrawal"

var TwoDaysValid = []string{`"hours": 72, "counted_from"`, `"hours": 48, "counted_from"`}

// ProposeTakingBack proposes to take back a rule set, and returns the proposal's ID.
func (g *Enforced) ProposeTakingBack(ref string) string {
	g.T.Helper()
	g.Later(time.Minute)
	return g.ProposeAs(RulesMaker, TakeBackPath, `{"rule_set":"`+ref+`"}`)
}

// ApproveRules approves a proposal about rules, and advances the clock a minute before and after.
func (g *Enforced) ApproveRules(id string) {
	g.T.Helper()
	g.Later(time.Minute)
	g.MustDecide(RulesApprover, id, false)
	g.Later(time.Minute)
}

// ListsAsLivingIn puts a person on an approved list, with the given division as their home.
func (s RoundScene) ListsAsLivingIn(p identity.Person, division string) {
	_, _, head := s.As(Maker, "POST", "/v1/lists", `{"source":"520103","reference":"G1","reason":"close_contact"}`)
	list := path.Base(head.Get("Location"))
	s.Told(Maker, "/v1/lists/rows/batch", `"accepted":1`, `{"rows":[{"list":%q,"person":%q,"division":%q}]}`, list, p, division)
	s.ApproveAsShown(list)
	s.Passes(time.Minute)
}

// RoundScene is a display with one round of testing. Path is the round's URL path.
type RoundScene struct {
	*Enforced
	Path string
}

// Lives has the nth passport holder apply for a code with a home in the division, and returns their pseudonym.
func (s RoundScene) Lives(n int, division string) identity.Person {
	document := fmt.Sprintf(`{"kind":"passport","number":"R%07d","country":"KOR"}`, n)
	s.Accept("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"Kim","division":%q}`, document, division))
	p, _ := identity.ParsePerson(s.Resolve(document))
	return p
}

// Until advances the clock, and the stores' freshness, to a number of hours after Now.
func (s RoundScene) Until(hours time.Duration) {
	s.Clock.Advance(Now.Add(hours * time.Hour).Sub(s.Clock.Now()))
	s.Stores.FreshTo(s.Clock.Now())
}

// Swab replaces a person's tests with one pooled swab, taken a number of hours after Now.
func (s RoundScene) Swab(p identity.Person, hours time.Duration, o pb.Outcome) {
	s.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(o, 10, -hours*time.Hour)}})
	s.Clock.Advance(time.Second)
}

// WantOnCode checks a code's risk level, followed by its standing in each round, such as "green due".
func (s RoundScene) WantOnCode(p identity.Person, want string) {
	s.T.Helper()
	a := s.Show(p, "")
	got := a.Level
	for _, r := range a.Rounds {
		got += " " + r.Standing
	}
	if got != want {
		s.T.Errorf("the code says %q, want %q", got, want)
	}
}

type missedPage struct {
	Counts          map[string]map[string]int
	People, Cleared []struct{ Person string }
	List, Row       json.RawMessage
	Next            string
}

// Missed fetches a page of the people who missed the round.
func (s RoundScene) Missed(query string) (page missedPage) {
	s.T.Helper()
	if r := s.Get(s.Path + "/missed" + query); r.Status != 200 || json.Unmarshal(r.Raw, &page) != nil {
		s.T.Fatalf("%d %s", r.Status, r.Raw)
	}
	return page
}

// List uploads the list of the people who missed the round, as an office does. It returns the path of the approval.
func (s RoundScene) List() string { return s.ListOf("") }

// ListOf is like List, with a query string for Missed.
func (s RoundScene) ListOf(query string) string {
	page := s.Missed(query)
	_, _, head := s.As(Maker, "POST", "/v1/lists", string(page.List))
	at := head.Get("Location")
	for _, p := range page.Cleared {
		s.Told(Maker, at+"/rows/withdrawal", Taken, `{"person":%q}`, p.Person)
	}
	for _, p := range page.People {
		s.Told(Maker, "/v1/lists/rows/batch", `"rejected":0`, `{"rows":[{"list":%q,"person":%q,%s]}`, path.Base(at), p.Person, page.Row[1:])
	}
	return at + "/approval"
}

var RulesMaker, RulesApprover = Caller("op-1", "520000", access.Operator), Caller("op-2", "520000", access.Operator)

// Replacements that cut a close contact's term to eight days: for new restrictions only, and for all.
var (
	EightDays       = []string{`"hours": 504`, `"hours": 192`}
	EightDaysForAll = []string{`"hours": 504`, `"hours": 192`, `"unproven":`, `"shorten":{"close_contact":192},"unproven":`}
)

// RulesDraft is like RulesJSON, but leaves the signers to the caller's access token.
func RulesDraft(t *testing.T, version int, from time.Time, change ...string) string {
	return strings.Replace(RulesJSON(t, version, from, change...), `"operator":"n17","approver":"n18",`, "", 1)
}

var FourWeeks = []string{`"hours": 504`, `"hours": 672`}

const CitingRules = `,"reference":"R1","operator":"rules-1","rule":"guizhou","rule_version":%d`

// Haulage is a display with a lorry's driver and mate, for tests of vehicle passes.
type Haulage struct {
	RoundScene
	Driver, Mate identity.Person
}

// NewHaulage returns a province with a driver and a mate, who both live in county 520103.
func NewHaulage(t *testing.T) Haulage {
	s := RoundScene{Enforced: NewEnforced(t)}
	return Haulage{s, s.Lives(1, "520103"), s.Lives(2, "520103")}
}

// CrewPhone returns a citizen caller who is signed in as the person.
func CrewPhone(p identity.Person) access.Caller {
	c := Caller("phone", "", access.Citizen)
	c.Persons = []string{p.String()}
	return c
}

// Application returns the driver's application for a vehicle pass. change has pairs of old and new text.
func (s Haulage) Application(change ...string) string {
	return strings.NewReplacer(change...).Replace(fmt.Sprintf(`{"person":%q,"mate":{"kind":"passport","number":"R0000002","country":"KOR"},`+
		`"plate":"贵A12345","origin":"520103","destination":"510104","from":"2022-03-01","until":"2022-03-03"}`, s.Driver))
}

// Held returns the driver's vehicle passes.
func (s Haulage) Held() []vehicles.Answer {
	var page struct{ Passes []vehicles.Answer }
	s.GetAs(CrewPhone(s.Driver), "/v1/vehicles?person="+s.Driver.String(), &page)
	return page.Passes
}

// Applies has the driver apply for a vehicle pass, and returns the pass's path.
func (s Haulage) Applies(change ...string) (path string) {
	s.Told(CrewPhone(s.Driver), "/v1/vehicles", Taken, "%s", s.Application(change...))
	return "/v1/vehicles/" + s.Held()[0].Pass
}

// Issued applies for a pass, has the mate agree and the office approve, and returns the pass's path and QR token.
func (s Haulage) Issued(change ...string) (path, sheet string) {
	path = s.Applies(change...)
	s.Told(CrewPhone(s.Mate), path+"/agreement", Taken, `{"person":%q}`, s.Mate)
	s.Told(First, path+"/approval", Taken, "{}")
	return path, s.Held()[0].Token
}

// Checked verifies a pass's QR token at a gate that requires a negative within hours. The response must contain want.
func (s Haulage) Checked(sheet string, hours int, want string) {
	s.T.Helper()
	s.Told(Caller("toll", "520302", access.Gate), "/v1/vehicles/verify", want, `{"token":%q,"negative_within_h":%d}`, sheet, hours)
}
