package api

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
)

// granted is a caller who has just been given a grant for what its pass says.
func (g *gate) granted(c access.Caller) access.Caller {
	g.t.Helper()
	return g.signed(c)()
}

// signed gives a grant as a carrier does that is cut off, and returns what lets it arrive.
func (g *gate) signed(c access.Caller) (arrive func() access.Caller) {
	g.t.Helper()
	w := access.Wish{Principal: c.Principal, Roles: c.Roles.Names(), Division: c.Division, Unit: c.Unit, Persons: c.Persons}
	line, id, _, err := g.grants.Grant(w, new(caller("li", "", access.Operator)), g.clock.Now())
	return func() access.Caller {
		g.t.Helper()
		if err == nil {
			_, err = g.grants.Take(line)
		}
		if err != nil {
			g.t.Fatal(err)
		}
		c.Grant = id
		return c
	}
}

func (g *gate) revoked(c access.Caller) {
	g.t.Helper()
	line, err := g.grants.Revoke(c.Grant, "left", nil, g.clock.Now())
	if err == nil {
		_, err = g.grants.Take(line)
	}
	if err != nil {
		g.t.Fatal(err)
	}
}

// Goal: a consent stays over a renewal, and goes to nobody else who is granted its holder's name.
func TestAConsentDoesNotPassToTheNextHolderOfAName(t *testing.T) {
	for name, c := range map[string]struct {
		county        string
		revoke, keeps bool
		pause         time.Duration
	}{
		"renewed":                      {"520103", false, true, time.Minute},
		"next in another county":       {"520102", true, false, time.Minute},
		"revoked and granted again":    {"520103", true, false, time.Minute},
		"the same, all in that second": {"520103", true, false, 0},
	} {
		for role, to := range map[access.Role]string{access.Community: `"community":"chen"`, access.Group: `"group":"chen"`} {
			t.Run(name+"/"+role.String(), func(t *testing.T) {
				g, p := newGate(t), somebody(1)
				has := func(holder access.Caller, want bool) {
					t.Helper()
					if role == access.Group {
						g.told(holder, "/v1/groups/check", map[bool]string{true: `"result"`, false: "consent_missing"}[want], `{"rows":[{"person":%q}]}`, p)
					} else {
						g.told(holder, "/v1/code?person="+p.String(), map[bool]string{true: `"colour"`, false: forbidden}[want], "")
					}
					if said := g.told(holder, "/v1/consents", "consents", ""); strings.Contains(said, p.String()) != want {
						t.Errorf("it lists %s", said)
					}
				}
				first := g.granted(caller("chen", "520103", role))
				g.told(phoneOf(p), "/v1/consents", taken, `{"person":%q,%s}`, p, to)
				has(first, true)
				if g.later(c.pause); c.revoke {
					g.revoked(first)
				}
				next := g.granted(caller("chen", c.county, role))
				if !c.revoke {
					g.revoked(first)
				}
				has(next, c.keeps)
				if said := g.told(phoneOf(p), "/v1/consents?person="+p.String(), "consents", ""); strings.Contains(said, "chen") != c.keeps {
					t.Errorf("the person sees %s", said)
				}
				g.told(phoneOf(p), "/v1/consents", taken, `{"person":%q,%s}`, p, to)
				has(next, true)
			})
		}
	}
}

func TestWhatAGuardianGaveEndsWithTheGuardiansConsent(t *testing.T) {
	for _, ended := range []bool{true, false} {
		g, ward, mother := newGate(t), somebody(1), phoneOf(somebody(2))
		mother.Principal = "named-by-the-provider"
		worker, school := caller("chen", "520103", access.Community), caller("school", "520103", access.Group)
		g.told(phoneOf(ward), "/v1/consents", taken, `{"person":%q,"guardian":%s,"days":1}`, ward, personJSON(somebody(2)))
		g.told(mother, "/v1/consents", taken, `{"person":%q,"community":"chen"}`, ward)
		g.told(mother, "/v1/consents", taken, `{"person":%q,"group":"school"}`, ward)
		g.told(worker, "/v1/code?person="+ward.String(), `"colour"`, "")
		if ended {
			g.told(phoneOf(ward), "/v1/consents/end", taken, `{"person":%q,"guardian":%s}`, ward, personJSON(somebody(2)))
		} else {
			g.later(25 * time.Hour)
		}
		g.told(worker, "/v1/code?person="+ward.String(), forbidden, "")
		g.told(school, "/v1/groups/check", "consent_missing", `{"rows":[{"person":%q}]}`, ward)
		g.told(phoneOf(ward), "/v1/consents?person="+ward.String(), `"consents":[]`, "")
	}
}

// Goal: behind a cut an ending is stored and says so; it is refused only where both carriers know of no consent.
func TestAConsentThatIsNotHereYetCanBeEnded(t *testing.T) {
	cut, p := false, somebody(1)
	s := newSignIns(t, func(c *Config) {
		c.Others = func(int) (time.Time, bool) { return c.Clock.Now(), true }
		c.Sync = func(context.Context, int) bool { return !cut }
	})
	const consent = `{"person":%q,"community":"chen"}`
	s.told(phoneOf(p), "/v1/consents/end", "consent_missing", consent, p)
	cut = true
	if said := s.told(phoneOf(p), "/v1/consents/end", "end_unconfirmed", consent, p); !strings.Contains(said, taken) {
		t.Error(said)
	}
	cut = false
	s.told(phoneOf(p), "/v1/consents/end", taken, consent, p) // the ending is known
}

// Goal: a phone loses a child, with the pass that it still holds, once another guardian is bound.
func TestAChildLeavesThePhoneOfAReplacedGuardian(t *testing.T) {
	s, own := newSignIns(t), newPhone("a")
	father := s.open("", own, residentCard(fatherID), s.slip(fatherID), "").Person
	document := `"document":{"kind":"guardian_child","number":"` + fatherID + `1"}`
	child := s.open("", own, document, "", "")
	pair := func(guardian string) string {
		return fmt.Sprintf(`{"person":%q,"guardian":{%s},"evidence":"court 1"}`, child.Person, residentCard(guardian))
	}
	s.enterGuardian(provincial, pair(motherID))
	s.renew("pass_revoked", own, child.Person)
	s.renew("", own, father)
	s.open("slip_needed", own, document, "", "")
	s.call("pass_revoked", child.Pass, "POST", "/v1/consents/end", strings.Replace(pair(motherID), `,"evidence":"court 1"`, "", 1))
	s.call("pass_revoked", child.Pass, "POST", "/v1/consents", pair(fatherID))
	s.call("pass_revoked", child.Pass, "POST", "/v1/citizens", "{"+document+`,"name":"Wang","division":"520102"}`)

	s.clock.Advance(time.Second)
	s.enterGuardian(provincial, pair(fatherID)) // one guardian of two
	s.call("pass_revoked", child.Pass, "POST", "/v1/consents", pair(motherID))
	pass := s.open("", own, document, "", "").Pass
	s.call("", pass, "GET", "/v1/code?person="+child.Person, "")
	s.call("scope_forbidden", pass, "POST", "/v1/consents", pair(motherID))
}

func TestAGrantForAPersonGivesNoMoreThanASlip(t *testing.T) {
	s, p := newSignIns(t), somebody(1)
	s.told(phoneOf(p), "/v1/declarations", taken, `{"person":%q,"contact":true}`, p)
	device := phoneOf(p)
	device.Principal = "cit"
	device = s.granted(device)
	s.told(device, "/v1/declarations/withdrawal", "signed_in_later", `{"person":%q}`, p)
	s.told(device, "/v1/consents", "signed_in_later", `{"person":%q,"community":"chen"}`, p)
	s.told(device, "/v1/declarations", taken, `{"person":%q,"symptoms":["cough"]}`, p)
	if last := s.notes[len(s.notes)-1]; last.Person != p.String() || last.Why != "declared on a device that a grant of li signed in" {
		t.Errorf("on record is %+v", last)
	}
	s.told(device, "/v1/declarations/withdrawal", taken, `{"person":%q}`, p) // its own
}

// Goal: of two counties that gave one name behind a cut the later learns nothing, and inherits nothing.
func TestAConsentHasOneHolder(t *testing.T) {
	for role, to := range map[access.Role]string{access.Community: `"community":"chen"`, access.Group: `"group":"chen"`} {
		g, p := newGate(t), somebody(1)
		here := g.signed(caller("chen", "520103", role))
		g.later(time.Minute)
		second := g.granted(caller("chen", "520102", role))
		first := here()
		g.later(time.Minute)
		g.told(phoneOf(p), "/v1/consents", taken, `{"person":%q,%s}`, p, to)
		g.told(first, "/v1/consents", p.String(), "")
		g.told(second, "/v1/consents", "pass_revoked", "")
		g.revoked(first)
		g.told(second, "/v1/consents", `"consents":[]`, "")
		g.told(phoneOf(p), "/v1/consents", taken, `{"person":%q,%s}`, p, to)
		g.told(second, "/v1/consents", p.String(), "")
	}
}

func TestLapsedConsentsAreNeitherShownNorCounted(t *testing.T) {
	g, worker := newGate(t), caller("chen", "520103", access.Community)
	give := func(n int, want string) {
		t.Helper()
		g.told(phoneOf(somebody(n)), "/v1/consents", want, `{"person":%q,"community":"chen"}`, somebody(n))
	}
	first := g.granted(worker)
	for n := 1; n <= 200; n++ {
		give(n, taken)
	}
	give(201, "consent_limit")
	give(200, taken) // a renewal
	g.revoked(first)
	g.told(phoneOf(somebody(1)), "/v1/consents?person="+somebody(1).String(), `"consents":[]`, "")
	g.granted(worker)
	for n := 201; n > 1; n-- {
		give(n, taken)
	}
	give(1, "consent_limit") // no renewal
}

func TestAPersonHas32Consents(t *testing.T) {
	g, p := newGate(t), somebody(1)
	const consent = `{"person":%q,"group":"school-%d"}`
	school := g.granted(caller("school-0", "520103", access.Group))
	for n := range 32 {
		g.told(phoneOf(p), "/v1/consents", taken, consent, p, n)
	}
	g.told(phoneOf(p), "/v1/consents", "consent_limit", consent, p, 32)
	g.revoked(school)
	g.told(phoneOf(p), "/v1/consents", taken, consent, p, 32)
}

func TestWhatAGuardianGaveDoesNotReturn(t *testing.T) {
	for _, how := range []string{"renewed", "ended", "run out"} {
		g, ward, mother, worker := newGate(t), somebody(1), somebody(2), caller("chen", "520103", access.Community)
		const consent, toWorker = `{"person":%q,"guardian":%s,"days":1}`, `{"person":%q,"community":"chen"}`
		g.told(phoneOf(ward), "/v1/consents", taken, consent, ward, personJSON(mother))
		g.told(phoneOf(mother), "/v1/consents", taken, toWorker, ward)
		want := forbidden
		switch g.later(time.Minute); how {
		case "renewed":
			want = `"colour"`
		case "ended":
			g.told(phoneOf(ward), "/v1/consents/end", taken, `{"person":%q,"guardian":%s}`, ward, personJSON(mother))
		default:
			g.later(25 * time.Hour)
		}
		g.told(phoneOf(ward), "/v1/consents", taken, consent, ward, personJSON(mother))
		g.told(worker, "/v1/code?person="+ward.String(), want, "")
		g.told(phoneOf(mother), "/v1/consents", taken, toWorker, ward)
		g.told(worker, "/v1/code?person="+ward.String(), `"colour"`, "")
	}
}

func TestAConsentThatAnOfficerEnteredGivesNoMoreThanASlip(t *testing.T) {
	const takeBack, who = "/v1/declarations/withdrawal", `{"person":%q}`
	p, guardian := somebody(1), somebody(2)
	for to, holder := range map[string]access.Caller{
		`"guardian":` + personJSON(guardian): phoneOf(guardian),
		`"community":"chen"`:                 caller("chen", "520103", access.Community),
	} {
		s := newSignIns(t)
		s.told(phoneOf(p), "/v1/declarations", taken, `{"person":%q,"contact":true}`, p)
		s.later(time.Minute)
		wang, body := caller("wang", "", access.Officer), fmt.Sprintf(`{"person":%q,%s,"evidence":"form 1"}`, p, to)
		if holder.Roles.Has(access.Citizen) {
			s.enterGuardian(wang, body)
		} else {
			s.told(wang, "/v1/consents", taken, "%s", body)
		}
		s.told(holder, takeBack, "signed_in_later", who, p)
		if !slices.ContainsFunc(s.notes, func(n access.Note) bool { return strings.HasSuffix(n.Why, "entered by wang") }) {
			t.Errorf("on record is %+v", s.notes)
		}
		if holder.Roles.Has(access.Citizen) {
			s.told(holder, "/v1/consents", "signed_in_later", `{"person":%q,"community":"zhou"}`, p)
		}
		s.told(holder, "/v1/declarations", taken, `{"person":%q,"symptoms":["cough"]}`, p)
		s.told(holder, takeBack, taken, who, p) // its own

		s.later(25 * time.Hour)
		s.told(phoneOf(p), "/v1/consents", taken, `{"person":%q,%s}`, p, to)
		s.told(holder, takeBack, taken, who, p)
	}
}

// Goal: what was given behind a cut to the later holder of a name does not go to the earlier.
func TestAConsentStaysWithItsSideOfACut(t *testing.T) {
	for role, to := range map[access.Role]string{access.Community: `"community":"chen"`, access.Group: `"group":"chen"`} {
		g, p := newGate(t), somebody(1)
		here := g.signed(caller("chen", "520103", role))
		g.later(time.Minute)
		second := g.granted(caller("chen", "520102", role))
		g.told(phoneOf(p), "/v1/consents", taken, `{"person":%q,%s}`, p, to)
		g.told(second, "/v1/consents", p.String(), "")
		first := here()
		g.told(first, "/v1/consents", `"consents":[]`, "")
		g.told(phoneOf(p), "/v1/consents?person="+p.String(), `"consents":[]`, "")
		if role == access.Group {
			g.told(first, "/v1/groups/check", "consent_missing", `{"rows":[{"person":%q}]}`, p)
		} else {
			g.told(first, "/v1/code?person="+p.String(), forbidden, "")
		}
		g.told(phoneOf(p), "/v1/consents", taken, `{"person":%q,%s}`, p, to)
		g.told(first, "/v1/consents", p.String(), "")
	}
}
