package api

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/golang/geo/s2"

	"qianma/cluster/access"
	"qianma/cluster/access/accesstest"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/geo"
	"qianma/internal/places/core"
	"qianma/internal/places/visits"
)

func TestTheContractIsTheRoutes(t *testing.T) {
	accesstest.Routes(t, openAPI, New(&core.Core{}).routes())
	if err := must(openapi3.NewLoader().LoadFromData(web.Contract(openAPI))).Validate(t.Context()); err != nil {
		t.Error(err)
	}
}

var feeder = access.Caller{Principal: "feed", Roles: access.RolesOf(access.Feeder), Unit: "联通"}

const stayRow = `{"rows":[{"person":%q,"city":%q,"day":%q}]}`

func TestTheCardIsThePersonsAlone(t *testing.T) {
	c, card := newProvince(t, access.Observe).a, "/v1/trips?person="+somebody(1).String()
	everybody := phone(1)
	everybody.Persons = []string{access.EveryPerson}
	for _, who := range []access.Caller{officer, feeder, phone(2), everybody} {
		for _, path := range []string{"trips", "found", "visits/consent"} {
			c.told(who, strings.Replace(card, "trips", path, 1), "_forbidden", "")
		}
	}
	c.told(access.Caller{}, card, "pass_missing", "")
	c.told(phone(1), "/v1/trips?person="+somebody(ward).String(), `"cities":[],"sources":[{"kind":"mobile","no_data_since":"2022-08-23"`, "")
}

func TestTheCardSaysWhichDaysItWithholds(t *testing.T) {
	c, card := newProvince(t, access.Enforce).a, "/v1/trips?person="+somebody(1).String()
	c.told(feeder, "/v1/stays/batch", `"accepted":1`, stayRow, somebody(1), "成都", "2022-09-01")
	c.told(feeder, "/v1/stays/batch", `"accepted":1`, stayRow, somebody(1), "昆明", "2022-09-02")
	c.from = "2022-09-02"
	if got := c.told(phone(1), card, `"withheld_before":"2022-09-02"`, ""); strings.Contains(got, "成都") || !strings.Contains(got, "昆明") {
		t.Error(got)
	}
	c.told(phone(1), "/v1/trips/disputes", "not_found", `{"person":%q,"city":"成都"}`, somebody(1))
	c.from = "2022-09-06"
	c.told(phone(1), card, `"cities":[]`, "")
	c.from = "2022-08-23"
	if got := c.told(phone(1), card, "成都", ""); strings.Contains(got, "withheld") {
		t.Error(got)
	}
}

func TestTheCard(t *testing.T) {
	p, card := newProvince(t, access.Enforce), "/v1/trips?person="+somebody(1).String()
	for _, row := range [][4]string{
		{"check", "成都", "2022-09-01", `"accepted":1`}, {"batch", "成都", "2022-09-01", `"accepted":1`}, {"batch", "510104", "2022-09-01", `"duplicate":1`},
		{"batch", "四川", "2022-09-01", "city_unknown"}, {"batch", "成都", "2022-08-22", "day_out_of_range"}, {"batch", "成都", "2022-09-06", "day_out_of_range"},
	} {
		p.a.told(feeder, "/v1/stays/"+row[0], row[3], stayRow, somebody(1), row[1], row[2])
	}
	p.a.told(feeder, "/v1/stays/batch", "scope_forbidden", `{"rows":[{"source":"移动"}]}`)
	p.a.told(phone(1), card, `"name":"成都市","risk":"unknown"`, "")
	p.a.told(phone(1), card, `"name":"联通","no_data_since":"2022-09-02"`, "")
	p.a.told(phone(1), "/v1/trips/disputes", "level", `{"person":%q,"city":"成都"}`, somebody(1))
	p.b.told(feeder, "/v1/stays/batch", `"accepted":1`, stayRow, somebody(1), "成都", "2022-09-01")
	p.b.told(feeder, "/v1/passengers/batch", `"accepted":1`, `{"rows":[{"person":%q,"from":"三亚","to":"贵阳","means":"air","day":"2022-09-05"}]}`, somebody(passport))
	p.meet()
	p.terms.Risks.Grades = map[string]string{"510100": placespb.High}
	p.later(time.Minute)
	if got := values(p.b.told(phone(1), card, `"risk":"high","disputed":true`, ""), "city"); len(got) != 3 || p.b.api.silent() != 1 {
		t.Error(got, p.b.api.silent())
	}
	p.terms = placespb.Terms{Days: 3, NoStars: true}
	p.a.told(phone(1), card, `"cities":[{"code":"460200","name":"三亚市","disputed":false`, "")
}

func TestBadVisitsKeepNothing(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	shop, clinic, ended := c.poster("小店", "shop"), c.poster("某某诊所", "shop"), c.poster("旧店", "shop")
	visit := func(want, rest string) {
		t.Helper()
		c.told(phone(1), "/v1/visits", want, `{"person":%q,%s}`, somebody(1), rest)
	}
	scan := func(poster string) string { return `"poster":"` + poster + `"` }
	visit("not_agreed", scan(shop))
	c.agrees(1, "venues", true)
	c.told(staff("wu", "520102", access.Officer), "/v1/venues/end", "scope_forbidden", `{"division":"520103","venue":"旧店","until":"2022-09-30"}`)
	c.told(officer, "/v1/venues/end", "level", `{"venue":"旧店","until":"2022-09-30"}`)
	c.told(officer, "/v1/venues/batch", "poster_ended", venueRow, "旧店", "shop")
	visit("poster_invalid", scan(ended))
	visit("poster_invalid", scan("f"+shop[1:]))
	visit("diary_only", scan(clinic))
	for _, name := range []string{"仁心診所", "某某律師行", "城隍廟"} {
		visit("diary_only", scan(c.poster(name, "shop")))
	}
	visit("time_out_of_range", scan(shop)+`,"at":"2022-09-03T12:00:00Z"`)
	visit("scope_forbidden", scan(shop)+fmt.Sprintf(`,"with":[%q]`, somebody(2)))
	visit("position_unusable", `"position":{"lat":18,"lon":115,"datum":"wgs84","accuracy":5}`)
	visit("position_unusable", `"position":{"lat":26.6,"lon":106.7,"accuracy":5}`)
	visit("not_agreed", `"position":{"lat":26.6,"lon":106.7,"datum":"wgs84","accuracy":5}`)
	c.exports(1, `"visits":0`)
	family := scan(shop) + fmt.Sprintf(`,"with":[%q]`, somebody(ward))
	visit(`"recorded":1`, family)
	c.agrees(ward, "venues", true)
	visit(`"recorded":2`, family)
	c.exports(1, `"visits":1`)
}

func TestAWithdrawalWins(t *testing.T) {
	p := newProvince(t, access.Enforce)
	inn := p.a.poster("客栈", "hotel")
	p.a.scans(inn, 1, 2, 3)
	p.a.agrees(3, "venues", false)
	p.a.agrees(4, "venues", false)
	p.later(time.Second)
	p.b.scans(inn, 4) // across the cut
	p.a.told(phone(3), "/v1/visits/consent", "consent_changed", `{"person":%q,"purpose":"venues","agreed":true}`, somebody(3))
	p.a.agrees(3, "venues", true)
	p.meet()
	p.b.finds(p.b.asks(1), 2)
}

func TestMainzIsRefused(t *testing.T) {
	c := newProvince(t, access.Observe).a
	inn, pub := c.poster("客栈", "hotel"), c.poster("酒馆", "restaurant")
	c.scans(inn, 1, 2, 3)
	c.scans(pub, 4)
	c.told(officer, "/v1/searches", "case_unconfirmed", `{"person":%q}`, somebody(1))
	s, neighbour := c.asks(1), staff("wu", "520102", access.Officer, access.Approver)
	c.told(officer, "/v1/searches", `"code":`, `{"person":%q,"venue":"酒馆"}`, somebody(1))
	c.told(phone(1), "/v1/visits", "recorded", `{"person":%q,"poster":%q,"at":"2022-09-05T12:00:00+08:00"}`, somebody(1), pub) // planted
	c.told(officer, s+"/approval", "own_proposal", "{}")
	c.told(officer, s+"/list", "search_unapproved", "{}")
	c.told(neighbour, s+"/approval", "scope_forbidden", "{}")
	c.told(neighbour, "/v1/searches", "scope_forbidden", `{"person":%q}`, somebody(1))
	c.told(neighbour, "/v1/searches", `"searches":[]`, "")
	c.told(approver, "/v1/searches?state=waiting", `"state":"waiting"`, "")
	c.told(approver, "/v1/searches?state=done", `"searches":[]`, "")
	c.told(officer, "/v1/searches?person="+somebody(1).String(), `"state":"waiting"`, "")
	c.told(officer, "/v1/searches?person="+somebody(2).String(), `"searches":[]`, "")
	c.told(neighbour, "/v1/searches?person="+somebody(1).String(), `"searches":[]`, "")
	c.api.searches.Local = 1
	c.told(approver, s+"/approval", "search_needs_province", "{}")
	c.api.searches.Most = 1
	c.told(staff("zhao", "", access.Approver), s+"/approval", "search_too_wide", "{}")
	told := "/v1/found?person=" + somebody(2).String()
	c.told(phone(2), told, `"found":[]`, "")
	c.api.searches.Local, c.api.searches.Most = 2, 2
	c.finds(s, 2, 3)
	c.finds(s, 2, 3)
	c.told(phone(2), told, `"office":"520103","as":"venue","day":"2022-09-05"}]`, "")
	c.exports(1, `"as":"case"`)
	c.told(access.Caller{}, "/v1/reports/searches", `"office":"520103","searches":1,"found":2,"refused":4`, "")
	shown := c.told(officer, s, `"people":2`, "")
	if shown += c.told(officer, s+"/list", "close_contact", `{"close":[%q]}`, values(shown, "stay")[0]); strings.Contains(shown, "客栈") {
		t.Error("an answer names the venue")
	}
	c.told(officer, s+"/list", `"rows":[]`, `{"without":[%q]}`, values(shown, "stay")[0])
	c.told(officer, s+"/list", "both left out and close", `{"without":[%q],"close":[%[1]q]}`, values(shown, "stay")[0])
	clear(c.cases)
	c.told(officer, s+"/list", "case_unconfirmed", "{}")
	s = c.asks(4)
	c.later(day)
	c.told(approver, s+"/approval", "search_lapsed", "{}")
}

// Visits go to both sides of a cut around midnight, so that a day has two keys.
func TestASearchEqualsBruteForce(t *testing.T) {
	type visit struct {
		who, venue int // from 3 on: a position
		at         time.Time
		where      geo.Point
	}
	p, rng, stay := newProvince(t, access.Enforce), rand.New(rand.NewPCG(1, 2)), []time.Duration{30 * time.Minute, 90 * time.Minute, 12 * time.Hour}
	posters := []string{p.a.poster("甲", "shop"), p.a.poster("乙", "restaurant"), p.a.poster("丙", "hotel")}
	p.cut = true
	p.later(10 * time.Hour)
	var all []visit
	for range 700 {
		p.later(time.Duration(rng.IntN(45)) * time.Second)
		v, c := visit{rng.IntN(200), rng.IntN(24), p.clock.Now(), geo.Point{Lat: 26.6 + rng.Float64()/30, Lon: 106.7 + rng.Float64()/30}}, []*carrier{p.a, p.b}[rng.IntN(2)]
		if v.venue < len(posters) {
			c.scans(posters[v.venue], v.who)
		} else {
			c.agrees(v.who, "position", true)
			c.told(phone(v.who), "/v1/visits", "recorded", `{"person":%q,"position":{"lat":%v,"lon":%v,"datum":"wgs84","accuracy":9}}`, somebody(v.who), v.where.Lat, v.where.Lon)
		}
		kept := s2.CellID(visits.CellOf(v.where)).LatLng()
		v.where = geo.Point{Lat: kept.Lat.Degrees(), Lon: kept.Lng.Degrees()}
		all = append(all, v)
	}
	s := p.a.asks(0)
	shown := p.a.told(approver, s+"/approval", `"partial"`, "{}")
	p.a.told(officer, s+"/list", "position_is_no_contact", `{"close":[%q]}`, values(shown, "stay")[slices.Index(values(shown, "kind"), "position")])
	p.meet()
	for sick := range 20 {
		var want []int
		for _, a := range slices.DeleteFunc(slices.Clone(all), func(v visit) bool { return v.who != sick }) {
			for _, b := range all {
				apart := a.at.Sub(b.at).Abs()
				if b.who != sick && (a.venue < 3 && a.venue == b.venue && apart < stay[a.venue] || min(a.venue, b.venue) >= 3 && apart <= 10*time.Minute && a.where.Metres(b.where) <= 800) {
					want = append(want, b.who)
				}
			}
		}
		p.b.finds(s, want...)
		s = p.b.asks(sick + 1)
	}
}

func TestErasureAndTheFifteenthDay(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.scans(c.poster("客栈", "hotel"), 1, 2, 3)
	c.told(feeder, "/v1/stays/batch", `"accepted":1`, stayRow, somebody(3), "成都", "2022-09-05")
	c.exports(3, `"city":"510100"`)
	commit := func(facts ...[]byte) { must(c.proposer.Propose(t.Context(), 0, machine.Proposal{Commands: facts})) }
	commit(retention.Erasure{Person: somebody(3), Until: c.api.Now()}.Fact())
	c.exports(3, `{"visits":0}`)
	c.told(feeder, "/v1/stays/batch", "erased", stayRow, somebody(3), "成都", "2022-09-04")
	c.later(2 * day)
	s := c.asks(1)
	c.finds(s, 2)
	c.later(11 * day)
	c.exports(2, `"visits":1,"agreed":["venues"],"found"`)
	c.later(day / 2)
	c.clock.Set(c.clock.Now().Add(-10 * day)) // putting the clock back opens nothing
	c.exports(2, `{"visits":0,"agreed":["venues"]}`)
	c.told(approver, s+"/approval", `"partial"`, "{}")
	c.later(60 * day)
	commit(retentiontest.Votes(c.api.Now(), retention.Horizons{retention.Travel: retention.HorizonAt(c.api.Now(), retention.TravelDays)})...)
	must(0, c.proposer.Sweep(0))
	tables := ""
	for _, key := range c.proposer.State(0).Keys() {
		tables += strings.Trim(key[:1], "~")
	}
	if tables != "cctt" {
		t.Errorf("rows of %q are left, want two consents and the public counts", tables)
	}
}

func TestACopyHasAWithdrawnConsent(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.agrees(1, "venues", true)
	c.agrees(1, "venues", false)
	c.exports(1, `"withdrawn":["venues"]`)
}

func TestACopySaysThatTheOtherCarrierMayHaveMore(t *testing.T) {
	p := newProvince(t, access.Enforce)
	p.cut = true
	p.b.agrees(1, "venues", true)
	p.a.exports(1, `{"visits":0,"partial":true}`)
	p.meet()
	p.a.exports(1, `{"visits":0,"agreed":["venues"]}`)
}

func TestASearchHasRemindersForItsCaseAndItsContacts(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.scans(c.poster("小店", "shop"), 1, 2)
	c.scans(c.poster("别处", "shop"), 3)
	c.finds(c.asks(1), 2)
	var copied reminder.Copy
	if done, err := copied.Refresh(c.api.Reminders, 0, 1<<20)(t.Context()); !done {
		t.Fatal(err)
	}
	start, end := c.api.Today().Start(), (c.api.Today() + 14).Start()
	for n, want := range map[int][]reminder.Reminder{
		1: {{Kind: reminder.Case, Where: "520103", Start: start, End: end}},
		2: {{Kind: reminder.Venue, Where: "520103", Start: start, End: end, ActAfter: c.api.Now()}},
		3: nil,
	} {
		if got, _ := copied.Of(somebody(n), 0); !slices.Equal(got, want) {
			t.Errorf("person %d has %+v, want %+v", n, got, want)
		}
	}
}
