package privacy_test

import (
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
)

// The details of displaytest's Resident.
const residentName, residentPhone = "测试员", "13800000000"

func TestAListShowsInFullOnlyWhatItsOfficeSent(t *testing.T) {
	s := NewSignIns(t)
	p, _ := s.Resident()
	list := s.ListOf("")
	s.Says(Maker, RowsPath, RowsJSON(list, "", p), Taken)
	if rows := s.Hears(Maker, "/v1/lists/"+list+"/rows", "", "测**"); strings.Contains(rows, residentPhone) {
		t.Error(rows)
	}
	s.Says(Maker, RowsPath, RowsJSON(list, `,"phone":"13911112222"`, p), `"rejected":0`)
	s.Hears(Maker, "/v1/lists/"+list+"/rows", "", "测**", "13911112222")
	isAudited := func(n access.Note) bool { return n.Person == p.String() && strings.HasPrefix(n.Why, "contact opened") }
	if !slices.ContainsFunc(s.Notes, isAudited) {
		t.Error("the telephone was shown without an audit entry")
	}
}

func TestACountyCallsContactsFromItsOwnRegister(t *testing.T) {
	g := NewEnforced(t)
	g.Told(Maker, "/v1/residents/batch", Taken, `{"rows":[{%s,"name":%q,"phone":%q}]}`, ResidentCard(MotherID), residentName, residentPhone)
	list := g.ListOf("")
	g.Says(Maker, RowsPath, RowsJSON(list, "", g.PersonOf(MotherID)), Taken)
	g.Hears(Maker, "/v1/lists/"+list+"/rows", "", residentName, residentPhone)
}

func TestTheProvinceReadsWhatItsOwnListHad(t *testing.T) {
	g := NewEnforced(t)
	_, _, head := g.As(province, "POST", "/v1/lists", `{"reference":"G1","reason":"close_contact"}`)
	list := path.Base(head.Get("Location"))
	g.Says(province, RowsPath, RowsJSON(list, `,"name":"王小明","phone":"13911112222"`, Somebody(1)), Taken)
	g.Hears(province, "/v1/lists/"+list+"/rows", "", "王小明", "13911112222")
}

func TestOneSignInCodeOpensOnlyWhatItSent(t *testing.T) {
	s := NewSignIns(t)
	s.Resident()
	s.Later(time.Minute)
	phone, card := NewPhone("a"), ResidentCard(MotherID)
	first := s.Call("", s.Pass(Maker), "POST", "/v1/slips", "{"+card+"}").Slip
	pass := s.Open("", phone, card, first, "").Pass
	s.Later(time.Minute)
	s.Call("", pass, "POST", "/v1/citizens", `{`+card+`,"name":"王小明","phone":"13911112222","division":"520103001"}`)
	copied := s.Text(pass, "POST", ExportPath, "{"+card+"}")
	for detail, want := range map[string]bool{residentName: false, residentPhone: false, MotherID: true, "王小明": true, "13911112222": true, `"masked":true`: true} {
		if strings.Contains(copied, detail) != want {
			t.Errorf("%s: want %t in %s", detail, want, copied)
		}
	}

	second := s.Call("", s.Pass(province), "POST", "/v1/slips", "{"+card+"}").Slip
	copied = s.Text(s.Open("", phone, card, second, "").Pass, "POST", ExportPath, "{"+card+"}")
	if !strings.Contains(copied, residentName) || !strings.Contains(copied, residentPhone) || strings.Contains(copied, `"masked"`) {
		t.Error("after the province's code:", copied)
	}
}

func TestAPositiveIsCalledAlthoughASecondRegisterHasNoTelephone(t *testing.T) {
	g, row := NewEnforced(t), `{"rows":[{`+ResidentCard(MotherID)+`,"name":"Li"%s}]}`
	g.Told(Caller("he", "520523", access.Officer), "/v1/residents/batch", Taken, row, `,"phone":"`+residentPhone+`"`)
	g.Later(time.Second)
	g.Told(Maker, "/v1/residents/batch", Taken, row, "")
	g.FoundPositive(g.PersonOf(MotherID), "T1")
	task := g.OwedBy(Maker)[0].Task
	g.Told(Maker, "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":"claimed"}]}`, task)
	g.Told(Maker, "/v1/tasks/contact", residentPhone, `{"task":%q}`, task)
}
