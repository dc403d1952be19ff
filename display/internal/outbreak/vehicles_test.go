package outbreak_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func TestAVehiclePassNeedsItsCrewAndItsCounty(t *testing.T) {
	s, neighbour, both := NewHaulage(t), Caller("wu", "520102", access.Officer, access.Approver), Caller("he", "520103", access.Officer, access.Approver)
	path, stranger := s.Applies(), identity.Person{7}
	s.Told(Maker, "/v1/vehicles/check", Taken, `{"rows":[%s]}`, s.Application("贵A", "贵B"))
	s.Told(Maker, "/v1/vehicles/batch", `"duplicate":1`, `{"rows":[%s]}`, s.Application("贵A", "贵ａ·"))
	s.Told(neighbour, "/v1/vehicles/batch", Forbidden, `{"rows":[%s]}`, s.Application())
	s.Told(First, path+"/approval", "vehicle_awaits_crew", "{}")
	s.Told(CrewPhone(s.Driver), path+"/agreement", Forbidden, `{"person":%q}`, s.Mate)
	s.Told(neighbour, path+"/agreement", Forbidden, `{"person":%q}`, s.Mate)
	s.Told(CrewPhone(stranger), path+"/withdrawal", "vehicle_unknown", `{"person":%q}`, stranger)
	s.Told(both, path+"/agreement", Taken, `{"person":%q}`, s.Mate)
	s.Told(both, path+"/approval", "vehicle_own", "{}")
	s.Told(neighbour, path+"/approval", Forbidden, "{}")
	s.Told(neighbour, path+"/revocation", Forbidden, `{"reason":"x"}`)
	for _, query := range []string{"/office", "/office?pass=" + s.Held()[0].Pass, "?person=" + s.Mate.String()} {
		s.Told(neighbour, "/v1/vehicles"+query, `"passes":[]`, "")
		s.Told(both, "/v1/vehicles"+query, "awaits_office", "")
	}
	if all := s.Held(); len(all) != 1 || all[0].Token != "" {
		t.Errorf("before the approval: %+v", all)
	}
	s.Applies("03-03", "03-04")
	s.Told(both, "/v1/vehicles/office?division=520103000000", "2022-03-03", "")
	var page struct{ Next string }
	s.GetAs(both, "/v1/vehicles/office?limit=1", &page)
	s.Told(both, "/v1/vehicles/office?limit=1&after="+page.Next, "2022-03-03", "")
}

// A county decides a pass, so the pass is listed for that county and the divisions above it.
func TestVehiclePassesAreListedByTerritory(t *testing.T) {
	s := NewHaulage(t)
	s.Applies()
	for _, division := range []string{"520000", "520100", "520100000", "520103", "520103000"} {
		s.Told(Provincial, "/v1/vehicles/office?division="+division, "贵A12345", "")
	}
	for _, division := range []string{"520300", "520102", "520103100", "520103100000"} {
		s.Told(Provincial, "/v1/vehicles/office?division="+division, `"passes":[]`, "")
	}
}

func TestAVehiclePassIsAsGoodAsItsCrewsCodes(t *testing.T) {
	s := NewHaulage(t)
	path, sheet := s.Issued(`"from":"2022-03-01`, `"from":"2022-03-02`)
	declareArea(s.Enforced)
	s.Checked(sheet, 0, "not_yet_valid")
	s.Until(5)
	before := RowsIn(s.Proposer.State(0))
	s.Checked(sheet, 0, `"pass"`)
	s.Swab(s.Driver, 1, pb.OutcomeNegative)
	s.Checked(sheet, 48, "crew_test")
	s.Swab(s.Mate, 1, pb.OutcomeNegative)
	s.Checked(sheet, 48, `"pass"`)
	s.Checked(sheet[:205]+"000000"+sheet[211:], 0, `"bad_signature"}`)
	s.Checked(sheet[:90], 0, `"malformed"}`)
	s.Told(Maker, "/v1/verify", "malformed", `{"token":%q}`, "QM1"+sheet[3:])
	s.Told(CrewPhone(s.Driver), "/v1/vehicles/verify", Forbidden, `{"token":%q}`, sheet)
	if c, _ := s.Exported(s.Mate); c.Documents[0].GateLooks != 0 || !maps.Equal(before, RowsIn(s.Proposer.State(0))) {
		t.Error("a check was kept")
	}
	s.Clock.Advance(time.Hour) // the tests grow stale
	s.Checked(sheet, 0, `"ask","reason":"unknown"`)
	s.Until(7)
	s.SwabbedNow(s.Mate, pb.OutcomePositive)
	s.Until(8)
	s.Checked(sheet, 0, `"stop","reason":"crew_code"`)
	s.Told(CrewPhone(s.Mate), path+"/withdrawal", Taken, `{"person":%q}`, s.Mate)
	s.Checked(sheet, 0, "withdrawn")
	s.Until(52)
	s.Checked(sheet, 0, "expired")
}

func TestARevokedVehiclePassStaysSoAcrossACut(t *testing.T) {
	s := NewHaulage(t)
	far := s
	far.Enforced = s.OtherCarrier()
	path, sheet := s.Issued()
	far.Checked(sheet, 0, `"ask","reason":"unknown"`)
	far.Told(Maker, far.Applies()+"/revocation", Taken, `{"reason":"no such firm"}`)
	Exchange(s.Enforced, far.Enforced)
	for _, at := range []Haulage{s, far} {
		at.Checked(sheet, 0, "revoked")
		at.Told(Maker, "/v1/vehicles", "vehicle_ended", "%s", s.Application())
		at.Told(First, path+"/approval", "vehicle_ended", "{}")
		if all := at.Held(); len(all) != 1 || all[0].Reason != "no such firm" || all[0].Token != "" {
			t.Errorf("%+v", all)
		}
	}
}

func TestAVehiclePassIsExportedAndErased(t *testing.T) {
	s := NewHaulage(t)
	unused := s.RetentionOrders().Travel
	_, sheet := s.Issued()
	if unused || !s.RetentionOrders().Travel {
		t.Error("expiry does not begin with the first pass")
	}
	if _, text := s.Exported(s.Mate); !strings.Contains(text, "贵A12345") || strings.Contains(fmt.Sprint(RowsIn(s.Proposer.State(0))), "A12345") {
		t.Error("the plate is not exported, or not sealed")
	}
	s.Later(time.Minute)
	s.Erases(s.Mate)
	if s.Checked(sheet, 0, `"ask","reason":"unknown"`); len(s.Held()) != 0 {
		t.Error("the pass is shown")
	}
}

func TestAVehicleMayGoToACityOfAnotherProvince(t *testing.T) {
	s := NewHaulage(t)
	for _, city := range []string{"510100", "500000"} {
		s.Told(CrewPhone(s.Driver), "/v1/vehicles", Taken, "%s", s.Application("510104", city))
	}
}

func TestBadVehiclePasses(t *testing.T) {
	s := NewHaulage(t)
	for _, c := range [][]string{
		{"vehicle_plate", "A12345", "A1234挂"}, {"vehicle_route", "510104", "510000"}, {"vehicle_route", "520103", "510105"}, {"vehicle_route", "510104", ""},
		{"vehicle_route", "520103", "520100"}, {"vehicle_route", "510104", "990000"},
		{"vehicle_dates", "03-03", "03-15"}, {"vehicle_dates", "-03-", "-02-"}, {"vehicle_dates", "-03-", "-04-"}, {"vehicle_dates", "2022-03-01", "soon"}, {"vehicle_crew", "R0000002", "R0000001"},
	} {
		s.Told(CrewPhone(s.Driver), "/v1/vehicles", c[0], "%s", s.Application(c[1:]...))
	}
	for n := range 30 {
		s.Applies("A12345", fmt.Sprint("A", 10000+n))
	}
	s.Told(CrewPhone(s.Driver), "/v1/vehicles", "too_many_vehicles", "%s", s.Application())
}

// Goal: who could have applied in the driver's name is not the second person.
func TestAVehiclePassIsNotApprovedByWhoSignedItsCrewIn(t *testing.T) {
	in := NewSignIns(t)
	s := Haulage{RoundScene: RoundScene{Enforced: in.Enforced}, Driver: in.PersonOf(MotherID)}
	in.Call("", in.UsedBy("he", MotherID), "POST", "/v1/vehicles",
		"{"+ResidentCard(MotherID)+`,"plate":"贵A12345","origin":"520103","destination":"510104","from":"2022-03-01","until":"2022-03-03"}`)
	path := "/v1/vehicles/" + s.Held()[0].Pass + "/approval"
	s.Told(Caller("he", "520103", access.Officer, access.Approver), path, "vehicle_own", "{}")
	s.Told(First, path, Taken, "{}")
}

// Goal: a sheet that anybody could ride on lets nobody pass by itself.
func TestAVehicleSheetWithoutANumberAsks(t *testing.T) {
	s := NewHaulage(t)
	s.Driver = Somebody(9) // is tested, and never applied for a code
	s.Swab(s.Driver, 0, pb.OutcomeNegative)
	_, sheet := s.Issued()
	s.Checked(sheet, 0, `"ask","reason":"unknown"`)
}

func TestAVehicleCheckIsInNoAuditAndDoubtsOldPasses(t *testing.T) {
	s := NewHaulage(t)
	_, sheet := s.Issued()
	s.Guard.Listen(func(n access.Note) { t.Errorf("the audit log is told %+v", n) })
	s.Checked(sheet, 0, `"pass"`)
	s.API.Internals().Core.Others = func(shard int) (time.Time, bool) {
		if shard == 0 {
			return Now.Add(-time.Hour), true
		}
		return s.Clock.Now(), true
	}
	s.Later(time.Minute)
	s.Checked(sheet, 0, `"ask"`)
}

func TestJoinedDocumentsOfACrewLeaveNoPassWaiting(t *testing.T) {
	s := NewHaulage(t)
	path := s.Applies()
	s.Join(s.Driver, s.Mate)
	s.Told(CrewPhone(s.Driver), path+"/agreement", Taken, `{"person":%q}`, s.Driver)
	s.Told(CrewPhone(s.Driver), path+"/agreement", `"duplicate":1`, `{"person":%q}`, s.Driver)
	if all := s.Held(); len(all) != 1 || all[0].State != "awaits_office" {
		t.Errorf("%+v", all)
	}
}
