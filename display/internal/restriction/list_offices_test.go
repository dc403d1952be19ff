package restriction_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/tasks"
)

func TestAListIsItsOfficesAlone(t *testing.T) {
	const forbidden, taken = "scope_forbidden", `"accepted":1`
	g, chief := NewEnforced(t), Caller("zhou", "520100", access.Officer, access.Approver)
	list := g.ListOf("")
	path := "/v1/lists/" + list
	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(list, "", Somebody(1)), taken)
	g.Says(chief, "/v1/lists/rows/batch", RowsJSON(list, "", Somebody(2)), taken)
	g.Says(chief, "/v1/lists/rows/batch", RowsJSON(list, `,"source":"520102"`, Somebody(3)), forbidden)
	for path, body := range map[string]string{
		path: "", path + "/rows": "", path + "/withdrawal": `{"reason":"no"}`, path + "/rows/withdrawal": fmt.Sprintf(`{"person":%q}`, Somebody(1)),
		"/v1/lists/rows/batch": RowsJSON(list, "", Somebody(3)), "/v1/leads/batch": strings.Replace(LeadJSON(list, ""), `,"operator":"n17"`, "", 1),
		"/v1/lists": `{"source":"520103","reference":"G1","reason":"close_contact"}`, "/v1/restricted?division=520103": "",
	} {
		g.Says(ClerkB, path, body, forbidden)
	}
	g.Says(ClerkB, "/v1/lists", "", `"lists":[]`)
	g.Says(ApproverB, path+"/approval", `{"rows":2}`, forbidden)
	g.Says(chief, path+"/approval", `{"rows":2}`, "own_proposal")
	g.Says(First, path+"/approval", `{"rows":2}`, taken)
	g.Says(Maker, "/v1/restricted?reason=close_contact", "", `"scope":"province"`)
	g.Says(ClerkB, "/v1/restricted?reason=close_contact", "", `"people":[]`)
	g.Says(Maker, path+"/withdrawal", `{"reason":"a mistake"}`, "awaits_approval")
	g.Colours("red", People(1, 3)...)
}

func TestAMakerWithdrawsAloneWhatWaits(t *testing.T) {
	g, colleague := NewEnforced(t), Caller("zhou", "520103", access.Officer)
	list := g.ListOf("")
	path, one := "/v1/lists/"+list, fmt.Sprintf(`{"person":%q}`, Somebody(1))
	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(list, "", People(1, 3)...), `"accepted":2`)
	g.Says(colleague, path+"/rows/withdrawal", one, "scope_forbidden")
	g.Says(Maker, path+"/rows/withdrawal", one, `"accepted":1`)
	if rows := g.Says(Maker, path+"/rows", "", ""); strings.Contains(rows, Somebody(1).String()) {
		t.Error(rows)
	}
	g.Says(First, path+"/approval", `{"rows":1}`, `"accepted":1`)
	g.Colours("green", Somebody(1))
	g.Colours("red", Somebody(2))
	g.Says(Maker, path+"/rows/withdrawal", fmt.Sprintf(`{"person":%q}`, Somebody(2)), rest.CodeListClosed)

	path = "/v1/lists/" + g.ListOf("")
	g.Says(colleague, path+"/withdrawal", `{"reason":"a mistake"}`, "awaits_approval")
	g.Says(Maker, path+"/withdrawal", `{"reason":"a mistake"}`, `"accepted":1`)
	g.Says(Maker, path, "", `"state":"withdrawn"`)
}

// One person frees nobody: at a carrier that has not heard of the approval, withdrawals come too late.
func TestAWithdrawalLosesAgainstAnEarlierApproval(t *testing.T) {
	g := NewEnforced(t)
	other, list := g.OtherCarrier(), g.ListOf("")
	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(list, "", Somebody(1)), `"accepted":1`)
	Exchange(g, other)
	g.Says(First, "/v1/lists/"+list+"/approval", `{"rows":1}`, `"accepted":1`)
	g.Later(time.Second)
	other.Says(Maker, "/v1/lists/"+list+"/rows/withdrawal", fmt.Sprintf(`{"person":%q}`, Somebody(1)), `"accepted":1`)
	other.Says(Maker, "/v1/lists/"+list+"/withdrawal", `{"reason":"a mistake","evidence":"a call"}`, `"accepted":1`)
	Exchange(g, other)
	g.Colours("red", Somebody(1))
	g.Says(Maker, "/v1/tasks", "", tasks.KindConflict)
}

func TestRowsOfAnotherCountyAreHandedToIt(t *testing.T) {
	g := NewEnforced(t)
	list := g.ListOf(`,"territory":"520103"`)
	for i := range 2 {
		g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(list, `,"division":"520102001"`, Somebody(i+1)), rest.CodeHandedOver)
	}
	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(list, `,"division":"110101"`, Somebody(3)), rest.CodeTerritory)
	var today tasks.Today
	if g.Decoded(ClerkB, "/v1/today", &today); len(today.Lists) != 1 || today.Lists[0].HandedFrom != list || today.Lists[0].Reference != "520103/G1" {
		t.Fatalf("%+v", today)
	}
	handed := "/v1/lists/" + today.Lists[0].List
	g.Says(First, handed+"/approval", `{"rows":2}`, "scope_forbidden")
	g.Says(ApproverB, handed+"/approval", `{"rows":2}`, `"accepted":1`)
	g.Colours("red", People(1, 3)...)

	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(list, `,"division":"520102"`, Somebody(4)), rest.CodeHandedOver)
	g.Says(Maker, "/v1/lists/"+list+"/withdrawal", `{"reason":"a mistake"}`, `"accepted":1`)
	var l lists.Answer
	if g.Decoded(Maker, "/v1/lists/"+list, &l); len(l.HandedOver) != 2 || l.HandedOver[0].State != "withdrawn" || l.HandedOver[1].State != "in_force" {
		t.Errorf("%+v", l.HandedOver)
	}
}

// A county restricts somebody of the next one, which is told to follow them up, with their name.
func TestNamesOfAListReachWhoIsInCharge(t *testing.T) {
	g := NewEnforced(t)
	var looks []access.Note
	g.Guard.Listen(func(n access.Note) { looks = append(looks, n) })
	list := g.ListOf("")
	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(list, fmt.Sprintf(`,"division":"520102","name":%q,"phone":%q`, LeadName, LeadPhone), Somebody(1)), `"accepted":1`)
	looks = nil
	if g.Says(Maker, "/v1/lists/"+list+"/rows", "", LeadPhone); len(looks) != 2 || looks[1].Why != "contact opened: as sent by 520103" || looks[0].Person != Somebody(1).String() {
		t.Errorf("on record: %+v", looks)
	}
	unsaid := g.Says(First, "/v1/lists/"+list+"/rows", "", "王**") + string(g.Get("/v1/lists/"+list+"/rows").Raw)
	g.Says(First, "/v1/lists/"+list+"/approval", `{"rows":1}`, `"accepted":1`)
	g.Surveyed(time.Minute)
	var today tasks.Today
	if g.Decoded(ClerkB, "/v1/today?names=true", &today); len(today.Tasks) != 1 || today.Tasks[0].Kind != tasks.KindHandover || today.Tasks[0].Name != "王**" || today.Tasks[0].Phone != "" {
		t.Fatalf("%+v", today)
	}
	g.Says(ClerkB, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, today.Tasks[0].Task), `"accepted":1`)

	g.Later(time.Hour)
	next := g.ListOf("")
	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(next, "", Somebody(2)), `"accepted":1`)
	g.Says(Maker, "/v1/lists/"+next+"/rows?missing=true", "", LeadName)
	g.Says(Maker, "/v1/lists/rows/batch", RowsJSON(next, "", Somebody(1)), `"duplicate":1`)
	g.Says(First, "/v1/lists/"+next+"/approval", `{"rows":1}`, `"accepted":1`)
	g.Surveyed(time.Minute)
	g.Says(ClerkB, "/v1/tasks?names=true&state=claimed", "", LeadPhone) // the claim has outlasted the edition
	g.Says(ClerkB, "/v1/tasks/contact", fmt.Sprintf(`{"task":%q}`, today.Tasks[0].Task), LeadPhone)

	stored := []byte(unsaid)
	for shard := range g.Proposer.Shards() {
		g.Proposer.State(shard).Scan(nil, nil, func(_, value []byte) bool { stored = append(stored, value...); return true })
	}
	if bytes.Contains(stored, []byte(LeadName)) || bytes.Contains(stored, []byte(LeadPhone)) {
		t.Error("a name or a telephone is stored in the clear, or told without an officer's pass")
	}
}

// Goal: nothing is handed to a county that there is not, where it would lapse unseen.
func TestNothingIsHandedToAnUnknownCounty(t *testing.T) {
	g := NewEnforced(t)
	list := g.ListOf(`,"territory":"520103"`)
	row := RowsJSON(list, `,"division":"520199001"`, Somebody(1))
	lead := func(division string) string {
		return `{"rows":[{"list":"` + list + `","phone":"13900000001","division":"` + division + `"}]}`
	}
	g.Says(Maker, "/v1/lists/rows/check", row, rest.CodeDivisionUnknown)
	g.Says(Maker, "/v1/lists/rows/batch", row, rest.CodeDivisionUnknown)
	g.Says(Maker, "/v1/leads/batch", lead("520199"), rest.CodeDivisionUnknown)
	g.Says(Maker, "/v1/leads/batch", lead("520103"), `"accepted":1`)
	var today tasks.Today
	if g.Decoded(Maker, "/v1/today", &today); len(today.Tasks) != 1 {
		t.Fatalf("%+v", today)
	}
	handOn := `{"rows":[{"task":"` + today.Tasks[0].Task + `","act":"handed_on","division":"520199"}]}`
	g.Says(Maker, "/v1/tasks/batch", handOn, rest.CodeDivisionUnknown)

	line, _, _, err := g.Grants.Grant(access.Wish{Principal: "zhao", Roles: []string{"approver"}, Division: "520199"}, nil, g.Clock.Now())
	if err == nil {
		_, err = g.Grants.Take(line)
	}
	if err != nil {
		t.Fatal(err)
	}
	g.Says(Maker, "/v1/lists/rows/batch", row, rest.CodeHandedOver)
	g.Says(Maker, "/v1/tasks/batch", handOn, `"accepted":1`)
}

func TestAnUnknownCountyIsNeitherSourceNorScope(t *testing.T) {
	g, city := NewEnforced(t), Caller("sun", "520100", access.Officer)
	for _, field := range []string{"source", "scope"} {
		body := fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"seat 12",%q:"520199"}`, Somebody(1), field)
		g.Says(city, "/v1/restrictions", body, rest.CodeDivisionUnknown)
	}
	g.Says(city, "/v1/lists", `{"reference":"G1","reason":"close_contact","source":"520199"}`, rest.CodeDivisionUnknown)
}
