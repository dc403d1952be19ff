package person_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

func parted(h *Display, p, other identity.Person) {
	h.Later(time.Second)
	h.Accept("/v1/partings", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"namesake","operator":"n17","approver":"n18","source":"520103"}`, p, other))
}

func TestConsentsCountForJoinedDocumentsUntilAParting(t *testing.T) {
	g, card, passport, mother := NewEnforced(t), Somebody(1), Somebody(2), Somebody(3)
	school, worker := Caller("school-1", "520103", access.Group), Caller("chen", "520103", access.Community)
	for _, to := range []string{`"group":"school-1"`, `"community":"chen"`, `"guardian":` + PersonJSON(mother)} {
		g.Told(PhoneOf(card), "/v1/consents", Taken, `{"person":%q,%s}`, card, to)
	}
	want := func(result, code string, listed int) {
		t.Helper()
		g.Told(school, "/v1/groups/check", result, `{"rows":[{"person":%q}]}`, passport)
		g.Told(worker, "/v1/code?person="+passport.String(), code, "")
		g.Told(PhoneOf(mother), "/v1/code?person="+passport.String(), code, "")
		if said := g.Told(PhoneOf(passport), "/v1/consents?person="+passport.String(), "consents", ""); strings.Count(said, `"role"`) != listed {
			t.Fatalf("want %d: %s", listed, said)
		}
	}
	g.Join(card, passport)
	want(`"result"`, `"colour"`, 3)
	g.Told(PhoneOf(mother), "/v1/consents", Taken, `{"person":%q,"group":"school-2"}`, passport)
	want(`"result"`, `"colour"`, 4)
	parted(g.Display, card, passport)
	want("consent_missing", Forbidden, 0)
	g.Told(PhoneOf(card), "/v1/consents?person="+card.String(), "school-2", "")
}

func TestAConsentEndsUnderEveryJoinedDocument(t *testing.T) {
	for name, twice := range map[string]bool{"given under the other": false, "given under both": true} {
		t.Run(name, func(t *testing.T) {
			g, card, passport, worker := NewEnforced(t), Somebody(1), Somebody(2), Caller("chen", "520103", access.Community)
			const consent = `{"person":%q,"community":"chen"}`
			g.Told(PhoneOf(card), "/v1/consents", Taken, consent, card)
			if g.Join(card, passport); twice {
				g.Told(PhoneOf(passport), "/v1/consents", Taken, consent, passport)
			}
			if said := g.Told(worker, "/v1/consents", "chen", ""); strings.Count(said, `"role"`) != 1 {
				t.Errorf("one person: %s", said)
			}
			for range 2 {
				if _, said, _ := g.As(PhoneOf(passport), "POST", "/v1/consents/end", fmt.Sprintf(consent, passport), "k1"); !strings.Contains(said, Taken) {
					t.Fatal(said)
				}
			}
			g.Told(worker, "/v1/declarations", Forbidden, `{"person":%q,"contact":true}`, card)
			parted(g.Display, card, passport)
			g.Told(worker, "/v1/declarations", Forbidden, `{"person":%q,"contact":true}`, card)
		})
	}
}

func TestNobodyDecidesForWhomTheyAct(t *testing.T) {
	ward, passport, mother := Somebody(1), Somebody(2), Somebody(3)
	const consent = `{"person":%q,%s}`
	guardian, device := `"guardian":`+PersonJSON(mother), PhoneOf(mother)
	device.Principal += ".f_1"
	file := func(g *Enforced, c access.Caller) {
		g.Told(c, "/v1/appeals", Taken, `{"person":%q,"text":"not her"}`, ward)
	}
	for name, involve := range map[string]func(g *Enforced){
		"a guardian": func(g *Enforced) {
			g.Told(PhoneOf(ward), "/v1/consents", Taken, consent, ward, guardian)
			file(g, PhoneOf(ward))
		},
		"a community worker, under a joined document": func(g *Enforced) {
			g.Told(PhoneOf(passport), "/v1/consents", Taken, consent, passport, `"community":"Chen"`)
			g.Join(ward, passport)
			file(g, PhoneOf(ward))
		},
		"who entered it from paper": func(g *Enforced) { file(g, Caller("Chen", "520103", access.Officer)) },
		"who filed it, and has given the consent up": func(g *Enforced) {
			g.Told(PhoneOf(ward), "/v1/consents", Taken, consent, ward, guardian)
			file(g, device)
			g.Told(device, "/v1/consents/end", Taken, consent, ward, guardian)
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, chen := NewEnforced(t), Caller("chen", "520103", access.Officer, access.Approver)
			chen.Persons = []string{mother.String()}
			g.Restrict(ward, "")
			involve(g)
			appeal := g.AppealsOf(ward)[0]
			const answer = `{"person":%q,"outcome":%q,"reason":"seen"}`
			acts := strings.HasPrefix(name, "a ")
			if acts {
				g.Told(chen, AnswerPath(appeal), "own_proposal", answer, ward, "accepted")
				g.Told(chen, AnswerPath(appeal), "own_proposal", answer, ward, "refused")
			}
			id := g.ProposeAcceptance(appeal)
			g.Told(chen, "/v1/approvals/"+id, `"may_approve":false`, "")
			g.Told(chen, "/v1/approvals", "own_proposal", `{"proposal":%q}`, id)
			g.Approves(id, `"rejected":0`)

			list := g.ListOf("")
			g.Says(Maker, RowsPath, RowsJSON(list, "", ward), Taken)
			g.ApproveList(chen, list, 1, map[bool]string{true: "own_proposal", false: Taken}[acts])
		})
	}
}

func TestAConsentIsShownToEndWithItsGivers(t *testing.T) {
	g, ward, guardian := NewEnforced(t), Somebody(1), Somebody(2)
	school := granted(g, Caller("school", "520103", access.Group))
	g.Told(PhoneOf(ward), "/v1/consents", Taken, `{"person":%q,"days":2,"guardian":%s}`, ward, PersonJSON(guardian))
	g.Told(PhoneOf(guardian), "/v1/consents", Taken, `{"person":%q,"group":"school"}`, ward)
	g.Says(school, "/v1/consents", "", `"until":"`+g.Clock.Now().AddDate(0, 0, 2).Format(time.DateOnly))
}
