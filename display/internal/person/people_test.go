package person_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/report/record"
	"qianma/display/internal/restriction/appeals"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func TestAnAppealReachesItsEditionsAndNoOtherLaterFact(t *testing.T) {
	for name, c := range map[string]struct{ reason, more, want string }{
		"its next edition":                     {"risk_area", `,"reference":"G1","level":"red"`, "green"},
		"a graver cause under its reference":   {"confirmed", `,"reference":"G1"`, "red"},
		"the same cause under a new reference": {"risk_area", `,"reference":"G2","level":"red"`, "red"},
		"a confirmed case":                     {"confirmed", "", "red"},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			g.Imposed(p, "520103", "risk_area", `,"reference":"G1","level":"orange"`)
			a := g.Appealed(p, "")[0]
			g.Imposed(p, "520103", c.reason, c.more)
			g.Accepted(a)
			g.Colours(c.want, p)
		})
	}
}

func TestARefusalWhileAnAcceptanceWaitsFreesNobody(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposed(p, "520103", "close_contact", "")
	a := g.Appealed(p, "")[0]
	id := g.ProposeAcceptance(a)
	g.Told(Caller("sun", "520103", access.Officer), AnswerPath(a), Taken, `{"person":%q,"outcome":"refused","reason":"the ticket was used"}`, p)
	g.Decide(First, id, false)
	g.Later(time.Second)
	if g.Colours("red", p); g.AppealsOf(p)[0].State != "refused" {
		t.Errorf("%+v", g.AppealsOf(p))
	}
}

// Goal: an appeal that release 0.2 stored names nothing, and is against what held at its time.
func TestAnAppealWithoutDetails(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposed(p, "520103", "close_contact", "")
	old := g.Peer(func(c *api.Config) { c.Version = func(int) uint32 { return 5 } })
	old.Told(PhoneOf(p), "/v1/appeals", "unsupported", `{"person":%q,"text":"not me","urgent":true}`, p)
	a := old.Appealed(p, "")[0]
	g.Imposed(p, "520103", "risk_area", `,"level":"orange"`)
	g.Accepted(a)
	g.Colours("orange", p)
}

func TestEachOfficeAnswersItsOwnAppeal(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposed(p, "520103", "close_contact", "")
	g.Imposed(p, "520102", "risk_area", `,"level":"orange"`)
	by := map[string]appeals.Answer{}
	for _, a := range g.Appealed(p, `,"division":"520000","at":"2022-02-01T00:00:00Z"`) {
		if by[a.Division] = a; a.Hours != 0 || len(a.Against) != 1 {
			t.Fatalf("%+v", a)
		}
	}
	ours, theirs := by["520103"], by["520102"]
	const answer = `{"person":%q,"outcome":%q,"reason":"seen"%s}`
	for _, outcome := range []string{"accepted", "refused", "withdrawn", "handed_on"} {
		g.Told(Maker, AnswerPath(theirs), Forbidden, answer, p, outcome, `,"division":"520100"`)
	}
	g.Told(Maker, "/v1/appeals?division=520102", Forbidden, "")
	if said := g.Told(Maker, "/v1/appeals?person="+p.String(), ours.Appeal, ""); strings.Contains(said, theirs.Appeal) {
		t.Errorf("another county's appeal is listed: %s", said)
	}
	g.Told(Maker, "/v1/appeals", Forbidden, `{"person":%q,"text":"on paper","division":"520103"}`, p)
	g.Told(Maker, AnswerPath(ours), Forbidden, answer, p, "handed_on", `,"division":"520102"`)
	g.Told(PhoneOf(p), AnswerPath(ours), Forbidden, answer, p, "refused", "")
	g.Accepted(ours)
	g.Colours("orange", p)
	g.Told(PhoneOf(Somebody(2)), AnswerPath(theirs), Forbidden, answer, p, "withdrawn", "")
	g.Told(PhoneOf(p), AnswerPath(theirs), Taken, `{"person":%q,"outcome":"withdrawn"}`, p)
	g.Told(PhoneOf(p), "/v1/appeals?person="+p.String(), `"open":0`, "")
}

func TestAnUrgentAppealStandsFirst(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	for _, who := range []identity.Person{Somebody(1), p} {
		g.Imposed(who, "520103", "close_contact", "")
		g.Appealed(who, fmt.Sprintf(`,"urgent":%t`, who == p))
	}
	g.Later(61 * time.Minute)
	var got struct {
		Appeals []appeals.Answer
		Late    int
	}
	g.GetAs(Maker, "/v1/appeals?division=520103", &got)
	if a := got.Appeals[0]; len(got.Appeals) != 2 || got.Late != 1 || !a.Urgent || !a.Late || a.Name != "测**" || !strings.HasSuffix(a.Number, "*002X") {
		t.Errorf("%+v", got)
	}
}

func TestAnAppealAgainstAPositivePool(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	pool := pb.Tube{Tube: "T0001", Pool: 10, SampledAt: Now.Add(-time.Hour).UnixMilli(), Outcome: pb.OutcomePositive}
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{pool}})
	g.Told(PhoneOf(p), "/v1/appeals", "not_restricted", `{"person":%q,"text":"not me","tube":"T0002"}`, p)
	a := g.Appealed(p, "")[0]
	g.Accepted(a)
	if g.Colours("green", p); a.Division != "520103" || a.Against[0].Tube != "T0001" {
		t.Fatalf("%+v", a)
	}
	own := pb.Tube{Tube: "T0002", Pool: 1, SampledAt: Now.UnixMilli(), Outcome: pb.OutcomePositive}
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{own, pool}})
	g.Later(time.Minute)
	g.Colours("red", p)
}

func TestAnAppealUnderAJoinedDocument(t *testing.T) {
	for _, againstJoin := range []bool{false, true} {
		g, old := NewEnforced(t), Somebody(1)
		p, _ := g.Resident()
		g.Imposed(old, "520103", "close_contact", "")
		g.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"renewed","operator":"n17","approver":"n18","source":"520103"}`, old, p))
		g.Colours("red", p)
		more, left := "", "green"
		if againstJoin {
			more, left = fmt.Sprintf(`,"joined":%q`, old), "red"
		}
		g.Accepted(g.Appealed(p, more)[0])
		g.Colours("green", p)
		g.Colours(left, old)
	}
}

// Goal: somebody who was wrongly joined to a case keeps their appeal after the parting, and the case
// neither reads it nor is freed by it, whether the acceptance is proposed before the parting or after.
func TestAnAppealStaysWithWhoeverMadeIt(t *testing.T) {
	for _, against := range []string{"all", "restriction", "test", "all, without details"} {
		for _, waits := range []bool{false, true} {
			t.Run(fmt.Sprint(against, " ", waits), func(t *testing.T) {
				g, sick, more := NewEnforced(t), Somebody(1), ""
				p, _ := g.Resident()
				pair := fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"seen","operator":"n17","approver":"n18","source":"520103"}`, sick, p)
				g.Accept("/v1/joins", pair)
				phone := g
				switch against {
				case "test":
					g.Stores.Know(sick, pb.Person{Tubes: []pb.Tube{{Tube: "T0001", Pool: 1, SampledAt: Now.Add(-time.Hour).UnixMilli(), Outcome: pb.OutcomePositive}}})
				case "restriction":
					more = fmt.Sprintf(`,"restriction":%q`, RestrictionID(g.Accept("/v1/restrictions", RestrictionJSON(sick, ""))))
				case "all, without details":
					phone = g.Peer(func(c *api.Config) { c.Version = func(int) uint32 { return 5 } })
					fallthrough
				default:
					g.Imposed(sick, "520103", "confirmed", "")
				}
				a := phone.Appealed(p, more)[0]
				if len(a.Against) != 1 {
					t.Fatalf("%+v", a)
				}
				var early string
				if waits {
					early = g.ProposeAcceptance(a)
				}
				g.Later(time.Second)
				g.Accept("/v1/partings", pair)
				g.Told(PhoneOf(sick), "/v1/appeals?person="+sick.String(), `"appeals":[]`, "")
				g.Told(PhoneOf(p), "/v1/appeals?person="+p.String(), "not me", "")
				g.Told(Maker, AnswerPath(a), "appeal_unknown", `{"person":%q,"outcome":"accepted","reason":"seen"}`, sick)
				if waits {
					g.Approves(early, "proposal_outdated")
				} else {
					g.Accepted(a)
				}
				g.Colours("green", p)
				g.Colours("red", sick)
			})
		}
	}
}

func TestAnApplicantIsKnown(t *testing.T) {
	h := NewDisplay(t, 2)
	if p, _ := h.Resident(); !h.Show(p, "").Known || h.Show(Somebody(1), "").Known {
		t.Error("an applicant has a record, and a stranger has none")
	}
}

func TestADeclarationIsThePersonsOwn(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	const fever, who, withdrawal = `{"person":%q,"symptoms":["fever"]}`, `{"person":%q}`, "/v1/declarations/withdrawal"
	declared := func(want bool) {
		t.Helper()
		if g.Later(time.Second); (g.Show(p, "").Level != "green") != want {
			t.Fatalf("%+v", g.Show(p, "").Reasons)
		}
	}
	g.Told(Maker, "/v1/declarations", Forbidden, fever, p)
	g.Told(PhoneOf(p), withdrawal, "declaration_unknown", who, p)
	g.Told(PhoneOf(p), "/v1/declarations", Taken, fever, p)
	declared(true)
	g.Told(PhoneOf(Somebody(2)), withdrawal, Forbidden, who, p)
	g.Told(PhoneOf(p), withdrawal, Taken, who, p)
	declared(false)
	g.Told(PhoneOf(p), "/v1/declarations", Taken, fever, p)
	g.Later(23 * time.Hour)
	g.Told(PhoneOf(p), withdrawal, "once_a_day", who, p)
	declared(true)
	g.Later(time.Hour)
	g.Told(PhoneOf(p), withdrawal, Taken, who, p)
	declared(false)
}

func TestAWrongBindingIsOnRecordAndCanBeCorrected(t *testing.T) {
	g, stranger := NewEnforced(t), Somebody(2)
	child, _ := g.Resident()
	noted := map[string]bool{}
	g.Guard.Listen(func(n access.Note) { noted[n.Person] = noted[n.Person] || n.Why == "guardian bound" })
	g.Told(Maker, "/v1/guardians", Taken, `{"person":%q,"guardian":{"person":%q}}`, child, stranger)
	if !noted[child.String()] || !noted[stranger.String()] {
		t.Errorf("on the record of %v", noted)
	}
	bindings := func() []record.Binding {
		var shown record.Record
		g.GetAs(Maker, "/v1/record?person="+child.String(), &shown)
		return shown.Documents[0].Guardians
	}
	bound := bindings()
	if len(bound) != 1 || bound[0].Guardian != stranger.String() {
		t.Fatalf("bindings %v", bound)
	}
	g.Told(Maker, "/v1/corrections", Taken, `{"person":%q,"fact":%q,"reason":"another adult"}`, child, bound[0].ID)
	if bound = bindings(); len(bound) != 0 {
		t.Errorf("after the correction: %v", bound)
	}
}

func TestAGuardianActsWithConsent(t *testing.T) {
	g, child, mother := NewEnforced(t), Somebody(1), Somebody(2)
	code, pair := "/v1/code?person="+child.String(), fmt.Sprintf(`"person":%q,"guardian":{"person":%q}`, child, mother)
	g.Accept("/v1/guardians", "{"+pair+`,"operator":"n17"}`)
	g.Told(PhoneOf(mother), code, Forbidden, "")
	g.Told(PhoneOf(mother), "/v1/consents", Forbidden, "{%s}", pair)
	g.Told(Maker, "/v1/consents", "evidence", "{%s}", pair)
	g.EnterGuardian(Maker, "{"+pair+`,"evidence":"form 12"}`)

	g.Imposed(child, "520103", "close_contact", "")
	g.Told(PhoneOf(mother), code, `"colour":"red"`, "")
	g.Told(PhoneOf(mother), "/v1/consents", child.String(), "")
	g.Told(PhoneOf(mother), "/v1/declarations", Taken, `{"person":%q,"contact":true}`, child)
	g.Told(PhoneOf(mother), "/v1/appeals", Taken, `{"person":%q,"text":"at home"}`, child)
	g.Told(PhoneOf(mother), "/v1/consents", Taken, `{"person":%q,"group":"school-1"}`, child)
	g.Told(PhoneOf(mother), "/v1/consents", Forbidden, `{"person":%q,"guardian":{"person":%q}}`, child, Somebody(3))
	g.Told(PhoneOf(Somebody(3)), code, Forbidden, "")

	var given struct{ Consents []consent.Answer }
	if g.Read(g.Get("/v1/consents?person="+child.String()), &given); len(given.Consents) != 2 {
		t.Fatalf("%+v", given)
	}
	g.Told(PhoneOf(child), "/v1/consents/end", Taken, "{%s}", pair)
	g.Told(PhoneOf(mother), code, Forbidden, "")
	g.Told(PhoneOf(child), "/v1/consents", Taken, "{%s}", pair)
	g.Told(PhoneOf(mother), code, `"colour"`, "")
}

func TestACommunityWorkerActsFor200PeopleAnd90Days(t *testing.T) {
	g, worker := NewEnforced(t), Caller("Chen", "520103001", access.Community)
	const give = `{"person":%q,"community":"chen"%s}`
	code := func(n int) string { return "/v1/code?person=" + Somebody(n).String() }
	g.Told(PhoneOf(Somebody(1)), "/v1/consents", "consent_invalid", give, Somebody(1), `,"days":91`)
	for n := 1; n <= 200; n++ {
		g.Accept("/v1/consents", fmt.Sprintf(give, Somebody(n), ""))
	}
	g.Told(PhoneOf(Somebody(201)), "/v1/consents", "consent_limit", give, Somebody(201), "")
	g.Told(worker, code(200), `"colour"`, "")
	g.Told(worker, "/v1/consents?person="+Somebody(200).String(), Forbidden, "")
	g.Told(Caller("zhou", "", access.Community), code(200), Forbidden, "")
	for _, path := range []string{"code", "code.png", "vaccinations", "appeals"} {
		g.Told(worker, "/v1/"+path+"?person="+Somebody(201).String(), Forbidden, "")
	}
	g.Later(89 * 24 * time.Hour)
	g.Told(PhoneOf(Somebody(1)), "/v1/consents", Taken, give, Somebody(1), "")
	g.Later(25 * time.Hour)
	g.Told(worker, code(1), `"colour"`, "")
	g.Told(worker, code(2), Forbidden, "")
	g.Told(PhoneOf(Somebody(201)), "/v1/consents", Taken, give, Somebody(201), "")
}

func TestAGroupLearnsPassOrAsk(t *testing.T) {
	g := NewEnforced(t)
	school := access.Caller{Principal: "office", Roles: access.RolesOf(access.Group), Unit: "school-1"}
	for n, group := range []string{"school-1", "School-1", "school-2"} {
		g.Told(PhoneOf(Somebody(n+1)), "/v1/consents", Taken, `{"person":%q,"group":%q}`, Somebody(n+1), group)
	}
	g.Imposed(Somebody(2), "520103", "confirmed", "")
	check := func(want string) {
		t.Helper()
		var got struct{ Rows []consent.Checked }
		said := g.Told(school, "/v1/groups/check", "rows", `{"rows":[{"person":%q},{"person":%q},{"person":%q},{}]}`, Somebody(1), Somebody(2), Somebody(3))
		if err := json.Unmarshal([]byte(said), &got); err != nil {
			t.Fatal(err)
		}
		var all []string
		for _, r := range got.Rows {
			all = append(all, r.Result+r.Code)
		}
		if strings.Join(all, " ") != want {
			t.Fatal(said)
		}
	}
	check("ask ask consent_missing person_missing") // nothing is known of the first
	g.Stores.Know(Somebody(1), pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, 8*time.Hour)}})
	check("pass ask consent_missing person_missing")
	g.Told(school, "/v1/code?person="+Somebody(1).String(), Forbidden, "")
	g.Told(school, "/v1/consents?person="+Somebody(1).String(), Forbidden, "")
	g.Later(30 * 24 * time.Hour)
	check("consent_missing consent_missing consent_missing person_missing")
}

func TestAGroupIsToldOfOldData(t *testing.T) {
	g := NewEnforced(t)
	school := access.Caller{Principal: "office", Roles: access.RolesOf(access.Group), Unit: "school-1"}
	p, _ := g.Resident() // an application is all that is known
	g.Told(PhoneOf(p), "/v1/consents", Taken, `{"person":%q,"group":"school-1"}`, p)
	g.Told(school, "/v1/groups/check", `"result":"pass"}`, `{"rows":[{"person":%q}]}`, p)
	g.Stores.FreshTo(Now.Add(-5 * time.Hour))
	g.Told(school, "/v1/groups/check", `"result":"pass","stale":true`, `{"rows":[{"person":%q}]}`, p)
}

// Goal: carriers that took a consent and its end while apart agree afterwards, on the later one.
func TestConsentsMeet(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	other := g.OtherCarrier()
	const pair = `{"person":%q,"community":"chen"}`
	g.Told(PhoneOf(p), "/v1/consents", Taken, pair, p)
	Exchange(g, other)
	g.Told(PhoneOf(p), "/v1/consents", Taken, pair, p)
	g.Later(time.Second)
	other.Told(PhoneOf(p), "/v1/consents/end", Taken, pair, p)
	Exchange(g, other)
	g.Told(Caller("chen", "", access.Community), "/v1/code?person="+p.String(), Forbidden, "")
}

func TestARequestForHelpIsTheTownshipsTask(t *testing.T) {
	g, township := NewEnforced(t), Caller("sun", "520103001000", access.Officer)
	p, _ := g.Resident()
	const ask, act = `{"person":%q,"need":"medicine","text":"insulin","phone":"0851-8555 0123","urgent":true}`, `{"rows":[{"task":%q,"act":%q}]}`
	own, worklist := "/v1/help?person="+p.String(), "/v1/tasks?kind=help&division=520103001"
	g.Told(PhoneOf(p), "/v1/help", "not_restricted", ask, p)
	g.Imposed(p, "520103", "close_contact", "")
	g.Told(PhoneOf(Somebody(2)), "/v1/help", Forbidden, ask, p)
	g.Told(PhoneOf(p), "/v1/help", "invalid_phone", `{"person":%q,"need":"food","phone":"138"}`, p)
	g.Told(PhoneOf(p), "/v1/help", Taken, ask, p)

	var got struct {
		Tasks []struct{ Task, Need string }
	}
	if g.Read(g.Get(worklist), &got); len(got.Tasks) != 1 || got.Tasks[0].Need != "medicine" {
		t.Fatalf("%+v", got)
	}
	g.Told(township, own, "insulin", "")
	g.Told(Caller("zhou", "520102", access.Officer), own, `"requests":[]`, "")
	for _, step := range []string{"claimed", "done"} {
		g.Later(time.Second)
		g.Told(township, "/v1/tasks/batch", Taken, act, got.Tasks[0].Task, step)
		if r := g.Get(own); !strings.Contains(string(r.Raw), step) {
			t.Fatalf("%s", r.Raw)
		}
	}
	g.Told(township, worklist, `"open":0`, "")
	for range 5 {
		g.Told(PhoneOf(p), "/v1/help", Taken, ask, p)
	}
	g.Told(PhoneOf(p), "/v1/help", "too_many_requests_for_help", ask, p)
}
