package person_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/rules"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/identity"
)

const (
	residentsPath = "/v1/residents/batch"
	childID       = "110101199003070011"
)

func residentRow(number, more string) string {
	return fmt.Sprintf(`{"document":%s,"name":"王示例"%s}`, Resident(number), more)
}

func registerOf(rows ...string) string { return `{"rows":[` + strings.Join(rows, ",") + `]}` }

// wantApplications checks the home and telephone in each of a person's applications, the oldest first.
func wantApplications(g *Enforced, number string, want ...string) {
	g.T.Helper()
	copied, _ := g.Exported(g.PersonOf(number))
	var got []string
	for _, a := range copied.Documents[0].Applications {
		got = append(got, strings.TrimSpace(a.Division+" "+a.Phone))
	}
	if !slices.Equal(got, want) {
		g.T.Errorf("applications %q, want %q", got, want)
	}
}

func TestARegisterIsEnteredOnceAndABadRowLosesNoOther(t *testing.T) {
	g, township := NewEnforced(t), divisions.In("520103")[0]
	mother := residentRow(MotherID, fmt.Sprintf(`,"phone":"1","township":%q`, township.Name+"办事处"))
	body := registerOf(
		mother, mother, residentRow(MotherID, `,"phone":"2"`),
		residentRow("12", ""),
		residentRow(FatherID, `,"division":"520302"`),
		residentRow(FatherID, `,"entry":"f_1"`),
		residentRow(childID, `,"guardian":{"document":`+Resident(MotherID)+`}`),
	)
	for _, path := range []string{"/v1/residents/check", residentsPath} {
		wantApplications(g, MotherID)
		g.Hears(Maker, path, body, `"accepted":2,"duplicate":1`, `"rejected":4`, "scope_forbidden", "action is unknown", "an earlier row")
	}
	g.Later(time.Hour)
	g.Hears(Maker, residentsPath, body, `"accepted":0,"duplicate":3`, `"level":"committed"`)
	wantApplications(g, MotherID, township.Code+" 1")
	wantApplications(g, FatherID)
	if child, text := g.Exported(g.PersonOf(childID)); len(child.Documents[0].Guardians) != 1 {
		t.Errorf("the child has not one guardian: %s", text)
	}
}

func TestABetterSourceOfAHomeIsNotOverwritten(t *testing.T) {
	g, service := NewSignIns(t).Enforced, Caller("mini-program", "", access.RealName)
	register := func(more string) {
		g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, more)), `"rejected":0`)
	}
	signIn := func(more string) { g.Hears(service, "/v1/sessions/verified", residentRow(MotherID, more), `"pass"`) }
	register(`,"phone":"1","division":"520103001"`)
	register("")
	register(`,"division":"520103002"`)
	signIn(`,"phone":"2","division":"520103"`)
	signIn(`,"phone":"2","division":"520103"`)
	register(`,"phone":"1"`)
	g.Later(time.Hour)
	g.Hears(PhoneOf(g.PersonOf(MotherID)), "/v1/citizens", residentRow(MotherID, `,"phone":"3","division":"520102"`), Taken)
	signIn(`,"phone":"2","division":"520103"`)
	register(`,"phone":"1"`)
	wantApplications(g, MotherID, "520103001 1", "520103002 1", "520103002 2", "520102 3")
}

func TestARegisterTakesNobodyWhoHasAppliedOrIsPositiveInAnotherCounty(t *testing.T) {
	g := NewEnforced(t)
	g.Hears(Maker, "/v1/citizens", residentRow(MotherID, `,"division":"520103"`), Taken)
	g.FoundPositive(g.PersonOf(FatherID), "TUBE1")
	mother := residentRow(MotherID, `,"guardian":{"document":`+Resident(childID)+`}`)
	g.Hears(villager, residentsPath, registerOf(mother, residentRow(FatherID, ""), residentRow(childID, "")), `"accepted":1`, `"rejected":2`, "another county")
	wantApplications(g, MotherID, "520103")
	wantApplications(g, FatherID)
}

var villager = Caller("he", "520302", access.Officer)

func TestACountyEntersSomebodyWhomAnotherRegisterHas(t *testing.T) {
	g := NewEnforced(t)
	g.Hears(villager, residentsPath, registerOf(residentRow(MotherID, `,"phone":"1"`), residentRow(FatherID, "")), `"accepted":2`)
	g.Later(time.Hour)
	g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, "")), Taken)
	g.Hears(Maker, "/v1/citizens", residentRow(FatherID, `,"division":"520103"`), Taken)
	g.Later(time.Hour)
	g.Hears(villager, residentsPath, registerOf(residentRow(MotherID, `,"phone":"1"`), residentRow(FatherID, "")), `"duplicate":2`)
	g.Hears(villager, residentsPath, registerOf(residentRow(MotherID, `,"phone":"2"`)), Taken)
	wantApplications(g, MotherID, "520302 1", "520302 2", "520103")
	wantApplications(g, FatherID, "520302", "520103")
}

func TestADoubtfulOptionalCellLosesNobody(t *testing.T) {
	for _, c := range []struct{ cells, warning, want string }{
		{`,"township":"无此镇"`, "township_unknown", "520103"},
		{`,"division":"520221"`, "county_unknown", "520103"},
		{`,"division":"贵安新区"`, "county_unknown", "520103"},
		{`,"phone":"19900000001（儿子）、19900000002（女儿）"`, "phone_shortened", "520103 19900000001/19900000002"},
		{`,"phone":"0851-85000000 19900000002 19900000003"`, "phone_shortened", "520103 0851-85000000/19900000002"},
		{`,"phone":"１９９０００００００１"`, "phone_shortened", "520103 19900000001"},
		{`,"phone":"本人没有电话，请找村委会转告"`, "phone_shortened", "520103"},
		{`,"guardian":{"document":` + Resident("12") + `}`, "guardian_unread", "520103"},
	} {
		g := NewEnforced(t)
		for _, path := range []string{"/v1/residents/check", residentsPath} {
			g.Hears(Maker, path, registerOf(residentRow(MotherID, c.cells)), Taken, c.warning)
		}
		wantApplications(g, MotherID, c.want)
	}
}

func removal(number, more string) string {
	return fmt.Sprintf(`{"action":"remove","document":%s%s}`, Resident(number), more)
}

func TestARemovalWithdrawsOnlyTheCountysOwnEntries(t *testing.T) {
	g := NewEnforced(t)
	g.Hears(villager, residentsPath, registerOf(residentRow(MotherID, "")), Taken)
	for _, phone := range []string{"1", "2"} {
		g.Later(time.Hour)
		g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, `,"phone":"`+phone+`"`), residentRow(FatherID, "")), `"rejected":0`)
	}
	g.Later(time.Hour)
	g.Hears(PhoneOf(g.PersonOf(FatherID)), "/v1/citizens", residentRow(FatherID, `,"phone":"3","division":"520103"`), Taken)
	edition := registerOf(removal(MotherID, ""), removal(FatherID, ""), removal(childID, ""))
	g.Hears(villager, residentsPath, registerOf(removal(MotherID, `,"division":"520103"`)), "scope_forbidden")
	for _, path := range []string{"/v1/residents/check", residentsPath} {
		wantApplications(g, MotherID, "520302", "520103 1", "520103 2")
		g.Hears(Maker, path, edition, `"accepted":2,"duplicate":1`, "own_application")
	}
	wantApplications(g, MotherID, "520302")
	wantApplications(g, FatherID, "520103 3")
	g.Hears(Maker, residentsPath, registerOf(removal(MotherID, "")), `"duplicate":1`, `"level":"committed"`)
	g.Hears(Maker, residentsPath+"?ack=replicated", registerOf(removal(childID, "")), `"duplicate":1`, `"level":"replicated"`)
	g.Later(time.Hour)
	g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, "")), Taken)
	wantApplications(g, MotherID, "520302", "520103")
}

func TestARemovalSparesSomebodyWhoIsStillThereOrPositive(t *testing.T) {
	g := NewEnforced(t)
	here := residentRow(MotherID, `,"division":"520103002"`)
	g.Hears(Maker, residentsPath, registerOf(here, residentRow(FatherID, "")), `"accepted":2`)
	g.Hears(Maker, residentsPath, registerOf(removal(MotherID, `,"division":"520103001"`)), `"duplicate":1`)
	g.Hears(Maker, residentsPath, registerOf(removal(MotherID, ""), here), `"duplicate":2`)
	wantApplications(g, MotherID, "520103002")
	g.FoundPositive(g.PersonOf(FatherID), "TUBE1")
	for _, by := range []access.Caller{Maker, Provincial} {
		g.Hears(by, residentsPath, registerOf(removal(FatherID, `,"division":"520103"`)), "resident_restricted")
	}
	wantApplications(g, FatherID, "520103")
}

func TestAnUploadOfARegisterIsUndone(t *testing.T) {
	g := NewEnforced(t)
	mother := g.PersonOf(MotherID)
	newest := func(action string) string {
		return registerOf(fmt.Sprintf(`{"action":%q,"person":%q,"entry":%q}`, action, mother, newestApplication(g, mother)))
	}
	g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, `,"phone":"1"`)), Taken)
	restore := newest("restore")
	g.Later(time.Hour)
	g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, `,"phone":"2"`)), Taken)
	undo := newest("undo")
	g.Hears(villager, residentsPath, undo, "scope_forbidden")
	g.Hears(Maker, residentsPath, undo, Taken)
	g.Hears(Maker, residentsPath, undo, `"duplicate":1`)
	wantApplications(g, MotherID, "520103 1")

	g.Hears(Maker, residentsPath, registerOf(removal(MotherID, "")), Taken)
	wantApplications(g, MotherID)
	g.Hears(Maker, residentsPath, restore, Taken)
	g.Hears(Maker, residentsPath, restore, `"duplicate":1`)
	wantApplications(g, MotherID, "520103 1")

	g.Later(time.Hour)
	g.Hears(PhoneOf(mother), "/v1/citizens", residentRow(MotherID, `,"phone":"3","division":"520103"`), Taken)
	g.Hears(Maker, residentsPath, newest("undo"), `"duplicate":1`)
	wantApplications(g, MotherID, "520103 1", "520103 3")
}

func TestARegisterDoesNotUndoAnErasure(t *testing.T) {
	g, body := NewEnforced(t), registerOf(residentRow(MotherID, ""))
	g.Hears(Maker, residentsPath, body, Taken)
	g.Erases(g.PersonOf(MotherID))
	g.Later(time.Hour)
	g.Hears(Maker, residentsPath, body, `"code":"erased"`)
}

func TestSigningInKeepsWhoAPersonIs(t *testing.T) {
	s := NewSignIns(t)
	for range 2 {
		s.Hears(Caller("mini-program", "", access.RealName), "/v1/sessions/verified", residentRow(MotherID, `,"phone":"1"`), `"pass"`)
	}
	s.Slip(FatherID)
	for number, contacts := range map[string]int{MotherID: 1, FatherID: 0} {
		copied, text := s.Exported(s.PersonOf(number))
		if d := copied.Documents[0]; d.Number != number || len(d.Contacts) != contacts || len(d.Applications) > 0 {
			t.Error(text)
		}
	}
}

func TestADeathAlsoRemovesThePersonsOwnApplication(t *testing.T) {
	g := NewEnforced(t)
	mother := g.PersonOf(MotherID)
	g.Hears(PhoneOf(mother), "/v1/citizens", residentRow(MotherID, `,"phone":"3","division":"520103"`), Taken)
	restore := registerOf(fmt.Sprintf(`{"action":"restore","person":%q,"entry":%q}`, mother, newestApplication(g, mother)))
	death := registerOf(removal(MotherID, `,"deceased":true`))
	g.Hears(villager, residentsPath, death, `"duplicate":1`)
	g.Hears(Maker, residentsPath, death, Taken)
	wantApplications(g, MotherID)
	g.Hears(Maker, residentsPath, death, `"duplicate":1`)
	g.Hears(Maker, residentsPath, restore, Taken)
	wantApplications(g, MotherID, "520103 3")
}

func TestACountyUpdatesItsResidentWhoIsPositiveNextDoor(t *testing.T) {
	g, home := NewEnforced(t), Caller("nan", "520102", access.Officer)
	g.Hears(home, residentsPath, registerOf(residentRow(MotherID, `,"phone":"1"`)), Taken)
	g.Later(time.Hour)
	g.FoundPositive(g.PersonOf(MotherID), "TUBE1")
	g.Hears(home, residentsPath, registerOf(residentRow(MotherID, `,"phone":"2"`)), Taken)
	g.Hears(villager, residentsPath, registerOf(residentRow(MotherID, "")), "scope_forbidden")
}

func TestACheckOfARegisterSaysWhatEachRowChanges(t *testing.T) {
	const stranger, mover, stayer = "110101199003070038", "110101199003070054", "110101199003070070"
	g := NewEnforced(t)
	g.Hears(villager, residentsPath, registerOf(residentRow(mover, "")), Taken)
	g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, ""), residentRow(FatherID, ""), residentRow(stayer, "")), `"accepted":3`)
	g.Later(time.Hour)
	edition := registerOf(residentRow(stayer, ""), residentRow(stranger, ""), residentRow(MotherID, `,"phone":"2"`), removal(FatherID, ""),
		residentRow(mover, ""), residentRow(stranger, ""), removal(childID, ""), residentRow("12", ""))
	g.Hears(Maker, "/v1/residents/check", edition, `"changes":{"added":[1],"changed":[2],"removed":[3],"taken_over":[4]}`)
	g.Hears(Maker, residentsPath, edition, `"accepted":4`)
	g.Hears(Maker, "/v1/residents/check", edition, `"changes":{}`)
}

func newestApplication(g *Enforced, p identity.Person) (id displaypb.ID) {
	for shard := range g.Proposer.Shards() {
		view, err := g.Proposer.View(g.T.Context(), shard, false)
		if err != nil {
			g.T.Fatal(err)
		}
		if _, found, ok := rules.Citizen(view, displaypb.Person(p)); ok {
			id = found
		}
		_ = view.Close()
	}
	return id
}
