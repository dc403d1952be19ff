package privacy_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/privacy/export"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// auditOfTwoPages has an entry on each.
func auditOfTwoPages(c *api.Config) {
	c.SearchAudit = func(_ context.Context, q audit.Query) ([]audit.Entry, time.Time, bool) {
		if q.To.IsZero() {
			return []audit.Entry{{Person: q.Person}}, Now, true
		}
		return []audit.Entry{{Person: q.Person}}, time.Time{}, true
	}
}

func TestACopyHasAllOfItsPersonUntilAnErasure(t *testing.T) {
	s := NewSignIns(t, auditOfTwoPages, func(c *api.Config) { c.LooksDir = t.TempDir() })
	apply := func(number, name string) identity.Person {
		p, _ := identity.ParsePerson(s.Open("", NewPhone("a"), ResidentCard(number), s.Slip(number), "").Person)
		s.Told(PhoneOf(p), "/v1/citizens", Taken, `{%s,"name":%q,"phone":"13800138000","division":"520103"}`, ResidentCard(number), name)
		return p
	}
	p, joined, neighbour := apply(MotherID, "王小明"), apply(FatherID, "李大海"), Somebody(3)
	s.Told(PhoneOf(p), "/v1/declarations", Taken, `{"person":%q,"contact":true}`, p)
	s.Told(PhoneOf(p), "/v1/consents", Taken, `{"person":%q,"guardian":%s}`, p, PersonJSON(Somebody(2)))
	s.Restrict(p, "")
	s.Told(PhoneOf(p), "/v1/appeals", Taken, `{"person":%q,"text":"not me"}`, p)
	s.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"food"}`, p)
	var asked struct{ Requests []struct{ Task string } }
	s.GetAs(Maker, "/v1/help?person="+p.String(), &asked)
	s.Told(Maker, "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":"claimed"}]}`, asked.Requests[0].Task)
	s.Says(Maker, RowsPath, RowsJSON(s.ListOf(""), `,"name":"小明"`, p, neighbour), `"accepted":2`)
	s.Told(Caller("gate-7", "520103", access.Gate), "/v1/verify", "present", "{%s}", ResidentCard(MotherID))
	s.Join(p, joined)
	s.Stores.Know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Doses: []pb.Dose{{Dose: 1, Day: 18000}}},
		Tubes: []pb.Tube{{Tube: "T2", Pool: 10, SampledAt: Now.UnixMilli() - retention.Day}, {Tube: "T1", Pool: 1, SampledAt: Now.UnixMilli() - 400*retention.Day}}})

	sizes := func(c export.Copy) []int {
		d := c.Documents[0]
		return []int{len(d.Number), len(d.Division), len(d.Applications), len(d.Contacts), len(d.Joins), len(d.Guardians), len(d.Declarations), len(d.Restrictions), len(c.Appeals),
			len(d.Help), len(d.Tasks), len(d.Consents), len(d.Slips), len(d.Sessions), len(d.Tests), len(d.Doses), d.GateLooks, len(d.VoidedSwabs), len(d.VoidedDoses), len(d.OtherResults)}
	}
	c, text := s.Exported(p)
	if !c.Whole || !slices.Equal(sizes(c), []int{18, 6, 1, 1, 1, 1, 1, 2, 1, 1, 1, 1, 1, 1, 2, 1, 1, 2, 1, 2}) || len(c.Documents[1].Audit) != 2 || !strings.Contains(text, "王小明") {
		t.Fatal(sizes(c), text)
	}
	for _, secret := range []string{neighbour.String(), "seat 12", "gate-7", "李大海", FatherID} {
		if strings.Contains(text, secret) {
			t.Errorf("the copy has %q: %s", secret, text)
		}
	}
	for _, document := range []identity.Person{p, joined} {
		if !slices.ContainsFunc(s.Notes, func(n access.Note) bool { return n.Why == "took a copy" && n.Person == document.String() }) {
			t.Errorf("the copy is not on record: %v", s.Notes)
		}
		for shard := range s.Proposer.Shards() {
			erasure := retention.Erasure{Person: document, Until: s.Clock.Now().UnixMilli()}
			if _, err := s.Proposer.Propose(t.Context(), shard, machine.Proposal{Commands: [][]byte{erasure.Fact()}}); err != nil {
				t.Fatal(err)
			}
		}
	}
	if c, text = s.Exported(p); slices.Max(sizes(c)) != 0 || c.Documents[0].ErasedUntil == nil {
		t.Error("after an erasure:", sizes(c), text)
	}
}

func TestACopyIsForThePersonOrTheirGuardianAlone(t *testing.T) {
	f := NewFamily(t)
	asks := func(c access.Caller, want string) {
		t.Helper()
		f.Told(c, ExportPath, want, "%s", PersonJSON(f.Child))
	}
	f.Told(PhoneOf(f.Child), "/v1/consents", Taken, `{"person":%q,"community":"chen"}`, f.Child)
	everybody := PhoneOf(f.Mother)
	everybody.Persons = []string{access.EveryPerson}
	asks(everybody, Forbidden)
	asks(PhoneOf(f.Mother), Forbidden)
	for _, role := range []access.Role{access.Officer, access.Approver, access.Gate, access.Community, access.Auditor} {
		asks(Caller("chen", "520103", role), "role_forbidden")
		both := Caller("chen", "520103", role, access.Citizen)
		both.Persons = []string{Somebody(9).String()}
		asks(both, Forbidden)
	}
	f.EnterGuardian(Maker, "{"+f.Pair+`,"evidence":"form 12"}`)
	asks(PhoneOf(f.Mother), "applications")
	f.Unbind()
	asks(PhoneOf(f.Mother), Forbidden)
	for range 10 {
		asks(PhoneOf(f.Child), "applications")
	}
	asks(PhoneOf(f.Child), "rate_exceeded")
	f.Later(time.Hour)
	asks(PhoneOf(f.Child), "applications")
}

func TestALostPhoneGetsNoCopy(t *testing.T) {
	s := NewSignIns(t)
	lost, who := s.Open("", NewPhone("a"), ResidentCard(MotherID), s.Slip(MotherID), ""), "{"+ResidentCard(MotherID)+"}"
	s.Call("pass_missing", "", "POST", ExportPath, who)
	s.Call("", s.Pass(Maker), "POST", "/v1/sessions/endings", fmt.Sprintf(`{"person":%q,"session":"others"}`, lost.Person))
	s.Call("pass_revoked", lost.Pass, "POST", ExportPath, who)
}

func TestACopyIsNotWholeWhileASourceIsAway(t *testing.T) {
	lacks := func(s *SignIns, part string) {
		t.Helper()
		if c, text := s.Exported(Somebody(1)); c.Whole || !slices.Equal(c.Missing, []string{part}) {
			t.Errorf("without %s: %s", part, text)
		}
	}
	for part, away := range map[string]func(*api.Config){
		"display": func(c *api.Config) { c.Others = func(int) (time.Time, bool) { return Now.Add(-time.Minute), true } },
		"audit": func(c *api.Config) {
			c.SearchAudit = func(context.Context, audit.Query) ([]audit.Entry, time.Time, bool) { return nil, time.Time{}, false }
		},
		"bookings": func(c *api.Config) {
			c.AskBookings = func(context.Context, identity.Person) ([]byte, error) { return nil, context.DeadlineExceeded }
		},
		"gate_looks": func(c *api.Config) {
			c.AskLooks = func(context.Context, []byte) ([][]byte, []string) { return nil, []string{"mobile-display-1"} }
		},
	} {
		lacks(NewSignIns(t, auditOfTwoPages, away), part)
	}
	s := NewSignIns(t, auditOfTwoPages)
	s.Stores.FreshTo(Now.Add(-time.Minute))
	lacks(s, "tests_and_doses")
	s.Stores.FreshTo(Now)
	s.Stores.Kill("own", "other")
	lacks(s, "tests_and_doses")
}

func TestACopyWithholdsOnlyWhatNamesAnother(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	for i := range 10 {
		g.Passes(time.Hour)
		g.Told(PhoneOf(p), "/v1/declarations", Taken, `{"person":%q,"symptoms":["cough"],"temperature":36.%d}`, p, 9-i)
	}
	for _, c := range [][2]string{{"close_contact", "赵六 (7)"}, {"sealed_zone", "block 9"}, {"risk_area", "met 赵六"}, {"entrant", "with 139 0000 ０００７"}} {
		g.MustDecide(First, g.Propose("/v1/restrictions", Naming(p, `,"reason":"`+c[0]+`","evidence":"`+c[1]+`"`)), false)
	}
	g.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"food"}`, p)
	var asked struct{ Requests []struct{ Task string } }
	g.GetAs(Maker, "/v1/help?person="+p.String(), &asked)
	g.Told(Maker, "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":"claimed","note":"rice at noon"}]}`, asked.Requests[0].Task)
	g.Frees(p)
	id := g.Propose("/v1/restrictions", Naming(p, `,"reason":"control_zone","evidence":"street 4"`))
	g.SwabbedNow(p, pb.OutcomeNegative)
	text := g.Hears(PhoneOf(p), ExportPath, PersonJSON(p), `"temperature":36.9`, "cough", "block 9", "rice at noon", `"kind":"release"`, id, "street 4", `"site":"GY-1"`)
	if strings.Contains(text, "赵六") || strings.Contains(text, "139 0000") {
		t.Error(text)
	}
}
