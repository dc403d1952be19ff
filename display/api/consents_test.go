package api

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
)

func (h *house) parted(p, other identity.Person) {
	h.later(time.Second)
	h.accept("/v1/partings", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"namesake","operator":"n17","approver":"n18","source":"520103"}`, p, other))
}

func TestConsentsCountForJoinedDocumentsUntilAParting(t *testing.T) {
	g, card, passport, mother := newGate(t), somebody(1), somebody(2), somebody(3)
	school, worker := caller("school-1", "520103", access.Group), caller("chen", "520103", access.Community)
	for _, to := range []string{`"group":"school-1"`, `"community":"chen"`, `"guardian":` + personJSON(mother)} {
		g.told(phoneOf(card), "/v1/consents", taken, `{"person":%q,%s}`, card, to)
	}
	want := func(result, code string, listed int) {
		t.Helper()
		g.told(school, "/v1/groups/check", result, `{"rows":[{"person":%q}]}`, passport)
		g.told(worker, "/v1/code?person="+passport.String(), code, "")
		g.told(phoneOf(mother), "/v1/code?person="+passport.String(), code, "")
		if said := g.told(phoneOf(passport), "/v1/consents?person="+passport.String(), "consents", ""); strings.Count(said, `"role"`) != listed {
			t.Fatalf("want %d: %s", listed, said)
		}
	}
	g.join(card, passport)
	want(`"result"`, `"colour"`, 3)
	g.told(phoneOf(mother), "/v1/consents", taken, `{"person":%q,"group":"school-2"}`, passport)
	want(`"result"`, `"colour"`, 4)
	g.parted(card, passport)
	want("consent_missing", forbidden, 0)
	g.told(phoneOf(card), "/v1/consents?person="+card.String(), "school-2", "")
}

func TestAConsentEndsUnderEveryJoinedDocument(t *testing.T) {
	for name, twice := range map[string]bool{"given under the other": false, "given under both": true} {
		t.Run(name, func(t *testing.T) {
			g, card, passport, worker := newGate(t), somebody(1), somebody(2), caller("chen", "520103", access.Community)
			const consent = `{"person":%q,"community":"chen"}`
			g.told(phoneOf(card), "/v1/consents", taken, consent, card)
			if g.join(card, passport); twice {
				g.told(phoneOf(passport), "/v1/consents", taken, consent, passport)
			}
			if said := g.told(worker, "/v1/consents", "chen", ""); strings.Count(said, `"role"`) != 1 {
				t.Errorf("one person: %s", said)
			}
			for range 2 {
				if _, said, _ := g.as(phoneOf(passport), "POST", "/v1/consents/end", fmt.Sprintf(consent, passport), "k1"); !strings.Contains(said, taken) {
					t.Fatal(said)
				}
			}
			g.told(worker, "/v1/declarations", forbidden, `{"person":%q,"contact":true}`, card)
			g.parted(card, passport)
			g.told(worker, "/v1/declarations", forbidden, `{"person":%q,"contact":true}`, card)
		})
	}
}

func TestNobodyDecidesForWhomTheyAct(t *testing.T) {
	ward, passport, mother := somebody(1), somebody(2), somebody(3)
	const consent = `{"person":%q,%s}`
	guardian, device := `"guardian":`+personJSON(mother), phoneOf(mother)
	device.Principal += ".f_1"
	file := func(g *gate, c access.Caller) {
		g.told(c, "/v1/appeals", taken, `{"person":%q,"text":"not her"}`, ward)
	}
	for name, involve := range map[string]func(g *gate){
		"a guardian": func(g *gate) {
			g.told(phoneOf(ward), "/v1/consents", taken, consent, ward, guardian)
			file(g, phoneOf(ward))
		},
		"a community worker, under a joined document": func(g *gate) {
			g.told(phoneOf(passport), "/v1/consents", taken, consent, passport, `"community":"Chen"`)
			g.join(ward, passport)
			file(g, phoneOf(ward))
		},
		"who entered it from paper": func(g *gate) { file(g, caller("Chen", "520103", access.Officer)) },
		"who filed it, and has given the consent up": func(g *gate) {
			g.told(phoneOf(ward), "/v1/consents", taken, consent, ward, guardian)
			file(g, device)
			g.told(device, "/v1/consents/end", taken, consent, ward, guardian)
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, chen := newGate(t), caller("chen", "520103", access.Officer, access.Approver)
			chen.Persons = []string{mother.String()}
			g.restrict(ward, "")
			involve(g)
			appeal := g.appealsOf(ward)[0]
			const answer = `{"person":%q,"outcome":%q,"reason":"seen"}`
			acts := strings.HasPrefix(name, "a ")
			if acts {
				g.told(chen, answerPath(appeal), "own_proposal", answer, ward, "accepted")
				g.told(chen, answerPath(appeal), "own_proposal", answer, ward, "refused")
			}
			id := g.proposeAcceptance(appeal)
			g.told(chen, "/v1/approvals/"+id, `"may_approve":false`, "")
			g.told(chen, "/v1/approvals", "own_proposal", `{"proposal":%q}`, id)
			g.approves(id, `"rejected":0`)

			list := g.listOf("")
			g.says(maker, rowsPath, rowsJSON(list, "", ward), taken)
			g.approveList(chen, list, 1, map[bool]string{true: "own_proposal", false: taken}[acts])
		})
	}
}

func TestAConsentIsShownToEndWithItsGivers(t *testing.T) {
	g, ward, guardian := newGate(t), somebody(1), somebody(2)
	school := g.granted(caller("school", "520103", access.Group))
	g.told(phoneOf(ward), "/v1/consents", taken, `{"person":%q,"days":2,"guardian":%s}`, ward, personJSON(guardian))
	g.told(phoneOf(guardian), "/v1/consents", taken, `{"person":%q,"group":"school"}`, ward)
	g.says(school, "/v1/consents", "", `"until":"`+g.clock.Now().AddDate(0, 0, 2).Format(time.DateOnly))
}
