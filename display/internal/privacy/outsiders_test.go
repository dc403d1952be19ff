package privacy_test

import (
	"context"
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

const unusualPath = "/v1/reports/unusual"

var province = Caller("ma", "520000", access.Officer)

// restrictFrom has an office restrict the resident of 520103.
func restrictFrom(t *testing.T, county string) (g *Enforced, officer access.Caller, refusal string) {
	g, officer = NewEnforced(t), Caller("he", county, access.Officer)
	p, _ := g.Resident()
	g.ApprovalSays(WholeApprover, g.ProposeAs(officer, "/v1/restrictions", Naming(p, `,"reason":"entrant","evidence":"came by train"`)), Taken)
	g.Appealed(p, "")
	return g, officer, Naming(p, `,"outcome":"refused","reason":"was here"`)
}

func TestNoOfficeHasTheLastWordOnAnotherCountysResident(t *testing.T) {
	for county, above := range map[string]string{"520102": "520100", "520523": "520000"} {
		g, officer, refusal := restrictFrom(t, county)
		p, _ := g.Resident()
		appeal, higher := g.AppealsOf(p)[0], Caller("ma", above, access.Officer)
		g.Hears(higher, "/v1/appeals?division="+above, "", appeal.Appeal, `"above":"`+above)
		g.Hears(officer, AnswerPath(appeal), refusal, Taken, "appeal_passed_up")
		if got := g.AppealsOf(p)[0]; got.State != "open" || got.Division != above {
			t.Errorf("after the refusal of %s: %+v", county, got)
		}
		g.Hears(officer, AnswerPath(appeal), refusal, Forbidden)
		g.Hears(higher, AnswerPath(appeal), refusal, Taken)
		if got := g.AppealsOf(p)[0]; got.State != "refused" {
			t.Errorf("after the refusal of %s: %+v", above, got)
		}
	}
}

func TestAnOfficeRefusesItsOwnResidentsAppeal(t *testing.T) {
	g, officer, refusal := restrictFrom(t, "520103")
	p, _ := g.Resident()
	g.Hears(officer, AnswerPath(g.AppealsOf(p)[0]), refusal, Taken)
	if got := g.AppealsOf(p)[0]; got.State != "refused" || got.Above != "" {
		t.Errorf("%+v", got)
	}
}

// registerOf enters people with passports as residents of 520103, and returns their documents.
func registerOf(g *Enforced, people int) (documents []string) {
	var rows []string
	for i := range people {
		documents = append(documents, fmt.Sprintf(`"document":{"kind":"passport","number":"E%08d","country":"DEU"}`, i))
		rows = append(rows, "{"+documents[i]+`,"name":"Li","division":"520103"}`)
	}
	g.Hears(Maker, "/v1/residents/batch", `{"rows":[`+strings.Join(rows, ",")+`]}`, `"rejected":0`)
	return documents
}

func TestTheOfficeAboveIsToldOfManyOutsiders(t *testing.T) {
	g, officer := NewEnforced(t), Caller("he", "520523", access.Officer)
	var rows []string
	for _, document := range registerOf(g, 100) {
		rows = append(rows, "{"+document+`,"reason":"entrant","evidence":"came by train"}`)
	}
	g.ApprovalSays(WholeApprover, g.ProposeAs(officer, "/v1/restrictions/batch", `{"rows":[`+strings.Join(rows, ",")+`]}`), `"rejected":0`)
	g.Surveyed(FullDay / 24)
	g.Hears(province, unusualPath, "", `"offices":[{"source":"520523","people":100}]`)
	g.Hears(Maker, unusualPath, "", `"offices":[]`)
}

func TestAnOfficeCannotMakeAnOutsiderItsResident(t *testing.T) {
	g, officer := NewEnforced(t), Caller("he", "520523", access.Officer)
	_, _, head := g.As(officer, "POST", "/v1/lists", `{"reference":"G1","reason":"close_contact"}`)
	list, documents := path.Base(head.Get("Location")), registerOf(g, 100)
	g.Later(time.Second)
	g.Told(officer, "/v1/citizens", Taken, `{%s,"name":"Li","division":"520523"}`, documents[0])
	g.Told(officer, "/v1/residents/batch", Taken, `{"rows":[{%s,"name":"Li"}]}`, documents[1])
	var rows []string
	for _, document := range documents {
		rows = append(rows, fmt.Sprintf(`{%s,"list":%q,"division":"520523"}`, document, list))
	}
	g.Hears(officer, RowsPath, `{"rows":[`+strings.Join(rows, ",")+`]}`, `"rejected":0`)
	g.Hears(WholeApprover, "/v1/lists/"+list+"/rows", "", "")
	g.ApproveList(WholeApprover, list, len(rows), OneTaken)
	g.Surveyed(FullDay / 24)
	g.Hears(province, unusualPath, "", `"offices":[{"source":"520523","people":100}]`)

	p, _ := identity.ParsePerson(g.Resolve(strings.TrimPrefix(documents[0], `"document":`)))
	g.Hears(officer, AnswerPath(g.Appealed(p, "")[0]), Naming(p, `,"outcome":"refused","reason":"lives here"`), Taken, "appeal_passed_up")
}

func TestTheOfficeAboveSeesWhoReadsOtherCountiesPeople(t *testing.T) {
	var g *Enforced
	g = NewEnforced(t, func(c *api.Config) {
		c.UnusualReaders = func(context.Context) ([]access.Reader, []string) { return g.Guard.Readers(), nil }
	})
	rows := `{"rows":[{` + strings.Join(registerOf(g, 500), "},{") + `}]}`
	g.Hears(Caller("he", "520523", access.Officer), "/v1/codes/batch", rows, "colour")
	g.Hears(Maker, "/v1/codes/batch", rows, "colour")
	if said := g.Hears(province, unusualPath, "", `"principal":"he"`, `"outsiders":500`); strings.Contains(said, Maker.Principal) {
		t.Error("the county's own officer is reported:", said)
	}
	g.Hears(Maker, unusualPath, "", `"readers":[]`)
}

func TestANumberInEvidenceIsNeverStored(t *testing.T) {
	g := NewEnforced(t)
	evidence := `,"reason":"close_contact","evidence":"赵六 ` + FatherID + `"`
	g.Hears(Maker, "/v1/restrictions", Naming(Somebody(1), evidence), "number_masked")
	g.Hears(Maker, RowsPath, RowsJSON(g.ListOf(`,"title":"met `+FatherID+`"`), evidence, Somebody(2)), Taken, "number_masked")
	g.Hears(Maker, "/v1/approvals", "", "110***********0855")
	for shard := range g.Proposer.Shards() {
		for _, fact := range g.FactsIn(shard) {
			if strings.Contains(string(fact), FatherID) {
				t.Errorf("stored: %q", fact)
			}
		}
	}
}
