package person_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/divisions"
	. "qianma/display/internal/displaytest"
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
		residentRow(FatherID, `,"township":"无此镇"`),
		residentRow(childID, `,"guardian":{"document":`+Resident(MotherID)+`}`),
	)
	for _, path := range []string{"/v1/residents/check", residentsPath} {
		wantApplications(g, MotherID)
		g.Hears(Maker, path, body, `"accepted":2,"duplicate":1`, `"rejected":4`, "scope_forbidden", "no township of this name", "an earlier row")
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

func TestARegisterTakesNobodyFromAnotherCounty(t *testing.T) {
	g := NewEnforced(t)
	g.Hears(Maker, residentsPath, registerOf(residentRow(MotherID, "")), Taken)
	g.FoundPositive(g.PersonOf(FatherID), "TUBE1")
	rows := registerOf(residentRow(MotherID, ""), residentRow(MotherID, ""), residentRow(FatherID, ""), residentRow(childID, ""))
	g.Hears(Caller("he", "520302", access.Officer), residentsPath, rows, `"accepted":1`, `"rejected":3`, "another county")
	wantApplications(g, MotherID, "520103")
	wantApplications(g, FatherID)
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
