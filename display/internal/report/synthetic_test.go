package report_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

const inventedNumber = "529801199001010018"

var provinceOfficer, provinceApprover = Caller("zhao", "", access.Officer), Caller("qian", "", access.Approver)

func restrictionBy(source, who string) string {
	return fmt.Sprintf(`{%s,"reason":"confirmed","evidence":"case 7","source":%q}`, who, source)
}

// Goal: reports omit synthetic offices and counties, so no real person may come under them.
// Method: the province's officer tries each way with real people, and then with invented people.
func TestSyntheticDivisionsTakeNoRealPerson(t *testing.T) {
	const refused, accepted = "reserved for the invented people", `"rejected":0`
	g := NewEnforced(t)
	openList := func(source string) string {
		_, _, head := g.As(provinceOfficer, "POST", "/v1/lists", fmt.Sprintf(`{"source":%q,"reference":"G1","reason":"confirmed","title":"case 7"}`, source))
		return strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	}
	hiddenList, realList := openList(synthetic.Prefecture), openList("520000")
	for _, c := range []struct{ who, want string }{
		{`"document":` + Resident(NumberHere), refused},
		{fmt.Sprintf(`"person":%q`, g.PersonOf(NumberHere)), refused},
		{`"document":{"kind":"passport","country":"USA","number":"529801123"}`, refused},
		{`"document":` + Resident(inventedNumber), accepted},
		{fmt.Sprintf(`"person":%q`, g.PersonOf(inventedNumber)), accepted}, // the number is stored by now
		{fmt.Sprintf(`"person":%q`, identity.Person(synthetic.Person(1))), accepted},
	} {
		g.Answers(provinceOfficer, "/v1/restrictions", restrictionBy(synthetic.County, c.who), c.want)
		g.Answers(provinceOfficer, "/v1/lists/rows/batch", fmt.Sprintf(`{"rows":[{%s,"list":%q}]}`, c.who, hiddenList), c.want)
		g.Answers(provinceOfficer, "/v1/lists/rows/batch", fmt.Sprintf(`{"rows":[{%s,"list":%q,"division":%q}]}`, c.who, realList, synthetic.County), c.want)
	}
	g.Answers(provinceOfficer, "/v1/measures", fmt.Sprintf(`{"document":%s,"source":%q}`, Resident(NumberHere), synthetic.County), refused)
	g.Answers(provinceOfficer, "/v1/citizens", ApplicationJSON(NumberHere, synthetic.County), refused)
	haul := `"plate":"贵A00000","origin":"529801","destination":"529801","cargo":"rice","from":"2022-03-01","until":"2022-03-02"`
	g.Answers(provinceOfficer, "/v1/vehicles/batch", fmt.Sprintf(`{"rows":[{"document":%s,%s}]}`, Resident(NumberHere), haul), refused)
}

// Goal: a drill acts as a synthetic office, so that office must not be able to free a real person.
// Method: the province restricts a real and an invented person, and the synthetic office tries to free each.
func TestASyntheticOfficeFreesNoRealPerson(t *testing.T) {
	const refused, signed = "reserved for the invented people", `"source":"529800","evidence":"case 7"`
	g := NewEnforced(t)
	for number, want := range map[string]string{NumberHere: refused, inventedNumber: `"rejected":0`} {
		restriction := restrictionBy("520000", `"reference":"G1","document":`+Resident(number))
		g.MustDecide(provinceApprover, g.ProposeAs(provinceOfficer, "/v1/restrictions", restriction), false)
		person := g.PersonOf(number)
		_, body, _ := g.As(provinceOfficer, "GET", fmt.Sprintf("/v1/restrictions?person=%s", person), "")
		var held struct{ Restrictions []struct{ ID string } }
		if err := json.Unmarshal([]byte(body), &held); err != nil || len(held.Restrictions) != 1 {
			t.Fatalf("want one restriction: %s", body)
		}
		release := fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"mistake",%s}`, person, held.Restrictions[0].ID, signed)
		g.Answers(provinceOfficer, "/v1/releases", release, want)
		g.Answers(provinceOfficer, "/v1/releases/batch", `{"rows":[`+release+`]}`, want)
	}
	g.Answers(provinceOfficer, "/v1/releases/matching", `{"match":{"source":"520000","reference":"G1"},"reason":"mistake",`+signed+`}`, refused)
	g.Answers(provinceOfficer, "/v1/discharges", fmt.Sprintf(`{"document":%s,"tube":"TUBE1",%s}`, Resident(NumberHere), signed), refused)
}

// Goal: a drill's proposals are no work for real approvers, but can still be found and approved.
func TestASyntheticProposalIsInNoRealQueue(t *testing.T) {
	g := NewEnforced(t)
	invented := fmt.Sprintf(`"person":%q`, identity.Person(synthetic.Person(1)))
	ofDrill := g.ProposeAs(provinceOfficer, "/v1/restrictions", restrictionBy(synthetic.Prefecture, invented))
	ofOffice := g.ProposeAs(provinceOfficer, "/v1/restrictions", restrictionBy("520000", `"document":`+Resident(NumberHere)))
	if queue := g.Listed(provinceApprover, ""); len(queue) != 1 || queue[0].Proposal != ofOffice {
		t.Errorf("the province's queue is %+v, want only %s", queue, ofOffice)
	}
	if own := g.Listed(provinceOfficer, "?mine=true"); len(own) != 2 {
		t.Errorf("the proposer's list is %+v, want both proposals", own)
	}
	g.MustDecide(provinceApprover, ofDrill, false)
}

// Goal: a drill's risk area stays out of the public list of cities, from which trips get their risk.
// Method: the area is declared as a drill declares it, and only a query for its county shows it.
func TestASyntheticAreaIsInNoCity(t *testing.T) {
	const area = `{"division":"529801","source":"529800","words":"望山小区","grade":"high","from":"2022-03-01T12:00:00Z","until":"2022-03-08T12:00:00Z"}`
	g := NewEnforced(t)
	g.MustDecide(provinceApprover, g.ProposeAs(provinceOfficer, "/v1/areas", area), false)
	g.Told(provinceOfficer, "/v1/areas?division="+synthetic.County, `"grade":"high"`, "")
	g.Told(provinceOfficer, "/v1/areas/cities", `"cities":[]`, "")
}

// Goal: a join does not carry a synthetic office's restriction over to a real person.
// Method: the restriction comes before the join, while the join waits, and after it. The join names
// pseudonyms, which do not show that a number is invented.
func TestAJoinCarriesNoSyntheticRestriction(t *testing.T) {
	const refused = "invented"
	restriction := restrictionBy(synthetic.County, `"document":`+Resident(inventedNumber))
	for _, when := range []string{"before", "meanwhile", "after"} {
		t.Run(when, func(t *testing.T) {
			g := NewEnforced(t)
			join := fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"renewed","source":"520000"}`, g.PersonOf(NumberHere), g.PersonOf(inventedNumber))
			switch when {
			case "before":
				g.ProposeAs(provinceOfficer, "/v1/restrictions", restriction)
				g.Answers(provinceOfficer, "/v1/joins", join, refused)
			case "meanwhile":
				proposal := g.ProposeAs(provinceOfficer, "/v1/joins", join)
				g.ProposeAs(provinceOfficer, "/v1/restrictions", restriction)
				g.Answers(provinceApprover, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, proposal), refused)
			case "after":
				g.MustDecide(provinceApprover, g.ProposeAs(provinceOfficer, "/v1/joins", join), false)
				g.Answers(provinceOfficer, "/v1/restrictions", restriction, refused)
			}
		})
	}
}

func TestASyntheticRestrictionIsInNoRealListing(t *testing.T) {
	g, invented := NewEnforced(t), identity.Person(synthetic.Person(1))
	g.MustDecide(provinceApprover, g.ProposeAs(provinceOfficer, "/v1/restrictions", restrictionBy(synthetic.County, fmt.Sprintf(`"person":%q`, invented))), false)
	g.Told(provinceOfficer, "/v1/restricted?source="+synthetic.County, invented.String(), "")
	g.Told(provinceOfficer, "/v1/restricted?reason=confirmed", `"people":[]`, "")
}
