package outbreak_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

func areaJSON(change ...string) string {
	return strings.NewReplacer(change...).Replace(`{"division":"520103001","words":"望山小区","grade":"high","from":"2022-03-01T12:00:00Z","until":"2022-03-08T12:00:00Z",` +
		`"shape":{"type":"Polygon","datum":"gcj02","coordinates":[[[106.70,26.60],[106.71,26.60],[106.71,26.61],[106.70,26.61]]]}}`)
}

type areasPage struct {
	Areas []struct{ Area string }
	Next  string
}

// declareArea returns the path of the newest area.
func declareArea(g *Enforced, change ...string) string {
	g.MustDecide(First, g.Propose("/v1/areas", areaJSON(change...)), false)
	var page areasPage
	g.GetAs(Maker, "/v1/areas", &page)
	return "/v1/areas/" + page.Areas[len(page.Areas)-1].Area
}

func TestAnAreaTakesTwoPeopleAndStaysLifted(t *testing.T) {
	g, neighbour := NewEnforced(t), Caller("wu", "520102", access.Officer, access.Approver)
	g.Told(neighbour, "/v1/areas", "area_division", "%s", areaJSON())
	if g.Told(Maker, "/v1/areas?preview=true", Taken, "%s", areaJSON()); len(g.Waiting()) != 0 {
		t.Error("a preview waits")
	}
	id := g.Propose("/v1/areas", areaJSON())
	g.Told(First, "/v1/approvals/"+id, `"grade":"high","shape":{"type":"MultiPolygon"`, "")
	g.Told(neighbour, "/v1/approvals", Forbidden, `{"proposal":%q}`, id)
	g.Told(Maker, "/v1/areas", `"areas":[]`, "")
	area, far := declareArea(g), g.OtherCarrier()
	g.Told(neighbour, area+"/lift", Forbidden, `{"reason":"x"}`)
	g.Told(Maker, "/v1/areas", "area_exists", "%s", areaJSON("03-01", "03-02"))

	early := g.Propose(area+"/lift", `{"reason":"x"}`)
	g.MustDecide(First, g.Propose(area+"/regrade", `{"reason":"x","grade":"medium"}`), false)
	g.Told(First, "/v1/approvals", "has been changed", `{"proposal":%q}`, early)
	g.Told(Maker, area+"/regrade", "area_changed", `{"reason":"x","grade":"high","revision":1}`)
	g.Told(Maker, "/v1/areas", `"duplicate":1`, "%s", areaJSON("high", "medium"))
	g.Peer(func(c *api.Config) { c.Cache = api.NewCache(0, 0) }).Told(Maker, "/v1/areas/cities", `"name":"贵阳市","division":"520100","high":0,"medium":1`, "")

	g.MustDecide(First, g.Propose(area+"/lift", `{"reason":"y"}`), false)
	g.Later(time.Hour)
	declareArea(far)
	Exchange(g, far)
	far.Told(Maker, "/v1/areas/cities", `"cities":[]`, "")
	far.Told(Maker, "/v1/areas?ended=true", `"state":"lifted"`, "")
	far.Told(Maker, "/v1/areas", "area_ended", "%s", areaJSON())
	declareArea(far, "03-01", "03-02")
}

func TestBadAreas(t *testing.T) {
	g := NewEnforced(t)
	for _, c := range [][]string{
		{"area_too_large", "望山小区", "云岩区 全域"}, {"area_too_large", "106.71", "106.79", "26.61", "26.69"}, {"area_words", "望山小区", " "},
		{"area_too_large", "望山小区", "低风险区"}, {"area_words", "望山小区", "暂无"}, {"area_words", "望山小区", "无新增"}, {"area_words", "望山小区", "暂无高风险区。"},
		{"area_division", "520103001", "520100"}, {"area_division", "520103001", "510104"}, {"area_grade", "high", "low"},
		{"area_times", `"until":"2022-03-08T12:00:00Z",`, ""}, {"area_times", "03-08", "08-08"}, {"area_outside", "26.", "19."}, {"area_shape", "gcj02", ""},
		{"area_shape", "[106.71,26.60],[106.71,26.61]", "[106.71,26.61],[106.71,26.60]"},
	} {
		g.Told(Provincial, "/v1/areas", c[0], "%s", areaJSON(c[1:]...))
	}
	if len(g.Waiting()) != 0 {
		t.Error("something waits")
	}
	g.Told(Maker, "/v1/areas", "ring_reversed", "%s", areaJSON("106.71", "106.69"))
}

func TestPhonesNearAnAreaAskSoonerAndKeepTheirColour(t *testing.T) {
	s := RoundScene{Enforced: NewEnforced(t)}
	people := []identity.Person{s.Lives(1, "520103001"), s.Lives(2, "520103002"), s.Lives(3, "520102")}
	want := func(seconds ...int64) {
		t.Helper()
		for i, p := range people {
			if a := s.Show(p, ""); a.RefreshAfter != seconds[i] || a.Level != "green" {
				t.Errorf("person %d: %s, after %d s", i, a.Level, a.RefreshAfter)
			}
		}
	}
	declareArea(s.Enforced, "01T12", "01T13")
	want(30, 30, 30)
	s.Accept("/v1/rule-sets", RuleSetJSON(t, `"words": {}`, `"words": {}, "area_refresh": {"township_seconds": 8}`))
	s.Until(1)
	want(8, 20, 30)
	s.Until(7 * 24)
	if a := s.Show(people[0], ""); a.AreasIn != "" {
		t.Error("an area outlasts its end")
	}
}

func TestTheNewestEditionCountsForAWeek(t *testing.T) {
	const editions, edition = "/v1/areas/editions", `{"published":"2022-03-01 %d:00","places":[{"province":"510000","city":"成都市","grade":"high","count":%d}],"confirm":%t}`
	g, tag := NewEnforced(t), ""
	cities := func(status int, want string) {
		t.Helper()
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/v1/areas/cities", nil)
		r.Header.Set("If-None-Match", tag)
		g.Server.ServeHTTP(w, r)
		if tag = w.Header().Get("Etag"); w.Code != status || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%d %s, want %s", w.Code, w.Body, want)
		}
	}
	cities(http.StatusOK, `"cities":[]`)
	g.Told(Maker, editions, Forbidden, edition, 12, 40, false)
	g.MustDecide(Caller("qian", "", access.Approver), g.ProposeAs(Provincial, editions, fmt.Sprintf(edition, 12, 40, false)), false)
	cities(http.StatusOK, `"name":"成都市","high":40`)
	cities(http.StatusNotModified, "")
	g.Told(Provincial, editions, `"duplicate":1`, edition, 12, 40, false)
	g.Told(Provincial, editions, "edition_outdated", edition, 11, 41, false)
	g.Told(Provincial, editions, "edition_invalid", edition, 23, 41, false)
	g.Told(Provincial, editions, "edition_shrinks", edition, 13, 5, false)
	g.Told(Provincial, editions, "awaits_approval", edition, 13, 5, true)
	g.Later(3 * 24 * time.Hour)
	cities(http.StatusOK, `"state":"old"`)
	g.Later(4 * 24 * time.Hour)
	cities(http.StatusOK, `"cities":[]`)
	g.Told(Provincial, editions, "edition_lapsed", edition, 14, 41, false)
	g.Peer(func(c *api.Config) { c.CatchingUp = func(int) bool { return true } }).Told(Maker, "/v1/areas/cities", "unavailable", "")
}

func TestAreasAreReadInPages(t *testing.T) {
	g := NewEnforced(t)
	var rows []string
	for n := range 230 {
		rows = append(rows, areaJSON("小区", fmt.Sprint(n, "栋")))
	}
	g.MustDecide(First, g.Propose("/v1/areas/batch", `{"rows":[`+strings.Join(rows, ",")+`]}`), false)
	var one, two areasPage
	g.GetAs(Maker, "/v1/areas?division=520100", &one)
	if g.GetAs(Maker, "/v1/areas?after="+one.Next, &two); len(one.Areas) != 200 || len(two.Areas) != 30 || g.Get("/v1/areas").Status != http.StatusOK {
		t.Error(len(one.Areas), len(two.Areas))
	}
	g.Told(Maker, "/v1/areas?division=520102", `"areas":[]`, "")
}

func TestTermsThatNoLongerHoldAreNotCalledHeld(t *testing.T) {
	g := NewEnforced(t)
	g.MustDecide(First, g.Propose(declareArea(g)+"/regrade", `{"reason":"x","grade":"medium"}`), false)
	g.Told(Maker, "/v1/areas?preview=true", "area_exists", "%s", areaJSON())
}

func TestAnOlderDeclarationRevivesNoArea(t *testing.T) {
	for _, beginning := range []string{"01T00", "01T13"} {
		t.Run(beginning, func(t *testing.T) {
			g := NewEnforced(t)
			forgotten := g.Propose("/v1/areas", areaJSON("01T12", beginning))
			area := declareArea(g)
			g.Later(2 * time.Hour)
			g.MustDecide(First, g.Propose(area+"/lift", `{"reason":"x"}`), false)
			g.Later(time.Minute)
			g.Told(First, "/v1/approvals", "was lifted", `{"proposal":%q}`, forgotten)
			g.Told(Maker, "/v1/areas", "area_ended", "%s", areaJSON("01T12", "01T01"))
			declareArea(g, "01T12", "01T14")
		})
	}
}

func TestALiftingEndsTheTwinOfACut(t *testing.T) {
	g := NewEnforced(t)
	far, area := g.OtherCarrier(), declareArea(g)
	declareArea(far, "01T12", "01T11")
	Exchange(g, far)
	g.MustDecide(First, g.Propose(area+"/lift", `{"reason":"x"}`), false)
	g.Told(Maker, "/v1/areas", `"areas":[]`, "")
}

func TestARefusedLiftingOfTwinsIsAnError(t *testing.T) {
	g := NewEnforced(t)
	far, area := g.OtherCarrier(), declareArea(g)
	declareArea(far, "01T12", "01T11")
	Exchange(g, far)
	if status, said, _ := g.As(Maker, http.MethodPost, area+"/lift", `{"reason":" "}`); status < http.StatusBadRequest {
		t.Error(status, said)
	}
}
