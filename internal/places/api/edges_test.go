package api

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/machine"
	"qianma/internal/contract/placespb"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

func TestTheLastContactIsWhenTheStaysLastOverlap(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	inn := c.poster("客栈", "hotel")
	c.later(8 * time.Hour)
	c.scans(inn, 2)
	c.later(6 * time.Hour)
	c.scans(inn, 1)
	s := c.asks(1)
	c.finds(s, 2)
	c.told(officer, s+"/list", `"last_contact":"2022-09-06T`, "{}")
}

func TestAPositionProlongsNoCloseContact(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.scans(c.poster("小店", "shop"), 1, 2)
	c.later(3 * day)
	for n := 1; n <= 2; n++ {
		c.agrees(n, "position", true)
		c.told(phone(n), "/v1/visits", "recorded", `{"person":%q,"position":{"lat":26.6,"lon":106.7,"datum":"wgs84","accuracy":9}}`, somebody(n))
	}
	s := c.asks(1)
	shop := values(c.told(approver, s+"/approval", "done", "{}"), "stay")[0]
	for _, want := range []string{`"close_contact","last_contact":"2022-09-05T`, `"spacetime","last_contact":"2022-09-08T`} {
		c.told(officer, s+"/list", want, `{"close":[%q]}`, shop)
	}
}

func TestAWithdrawalCoversJoinedDocuments(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.scans(c.poster("小店", "shop"), 1, passport, 2, 3)
	c.agrees(1, "venues", false)
	c.finds(c.asks(2), 3)
}

func TestASearchWithoutTheNextDaysKeyIsPartial(t *testing.T) {
	p := newProvince(t, access.Enforce)
	p.later(10 * time.Hour)
	inn := p.a.poster("客栈", "hotel")
	p.a.scans(inn, 1)
	s := p.a.asks(1)
	p.cut = true
	p.later(3 * time.Hour)
	p.b.scans(inn, 2)
	p.cut = false
	must(0, p.a.proposer.Ingest(0, p.b.proposer.Blocks(0))) // the rows come before their key
	p.a.told(approver, s+"/approval", `"partial"`, "{}")
	p.meet()
	p.a.finds(s, 2)
}

func TestTwoVenuesShareNoCode(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	const row = `{"venue":"1","name":%q,"kind":"shop","until":%q}`
	c.told(officer, "/v1/venues/batch", "venue_code_taken", `{"rows":[`+row+`,`+row+`]}`, "东店", "2022-09-30", "西店", "2022-09-30")
	c.told(officer, "/v1/venues/batch", "venue_code_taken", `{"rows":[`+row+`]}`, "西店", "2022-10-30")
	c.told(officer, "/v1/venues/end", "level", `{"venue":"1","until":"2022-09-30"}`)
	c.told(officer, "/v1/venues/batch", `"accepted":1`, `{"rows":[`+row+`]}`, "西店", "2022-10-30")
}

func TestPrivatePlacesAreKnownByTheirUsualNames(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	for _, name := range []string{"青岩村卫生所", "一中医务室", "省精神卫生中心", "基督教会", "弘福寺 "} {
		c.told(officer, "/v1/venues/batch", "diary_only", venueRow, name, "other")
	}
}

func TestASilentSourceOutlastsItsRows(t *testing.T) {
	c, other := newProvince(t, access.Enforce).a, feeder
	other.Unit = "移动"
	c.told(feeder, "/v1/stays/batch", `"accepted":1`, stayRow, somebody(1), "成都", "2022-09-05")
	for range 3 {
		c.later(10 * day)
		for _, want := range []string{`"accepted":1`, `"duplicate":1`} {
			c.told(other, "/v1/stays/batch", want, stayRow, somebody(2), "成都", c.api.Today())
		}
		card := c.told(phone(1), "/v1/trips?person="+somebody(1).String(), `"name":"联通","no_data_since":"2022-09-06"`, "")
		if !slices.Contains(values(card, "name"), "移动") {
			t.Error(card)
		}
	}
}

func TestTheSampleOfASilentSourceKeepsItsMeaning(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	sample := store.Record{Day: c.api.Today(), Group: "fed before", Name: "rail成铁", Body: &factpb.Stay{Type: "rail", Source: "成铁", Detail: "2022-08-01"}}
	must(c.proposer.Propose(t.Context(), 0, machine.Proposal{Commands: must(c.api.Seal(sample))}))
	c.told(access.Caller{}, "/v1/trips/sources", `"kind":"rail","name":"成铁","no_data_since":"2022-08-02"`, "")
}

func TestAnAgedOrOvertakenPositiveStands(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.scans(c.poster("小店", "shop"), 1, 2)
	s := c.asks(1)
	c.finds(s, 2)
	sampled := c.cases[somebody(1)].SampledAt
	for _, first := range []int64{0, sampled - 1} {
		c.cases[somebody(1)] = placespb.Case{SampledAt: first, Positives: []int64{sampled}, Documents: []placespb.Person{somebody(1), somebody(passport)}}
		c.told(officer, s, `"stands":true,"unsearched":1`, "")
		c.told(approver, s+"/approval", "search_overtaken", "{}")
	}
	reference := values(c.told(officer, s+"/list", somebody(2).String(), "{}"), "reference")[0]
	for reference, want := range map[string]placespb.Basis{reference: {Person: somebody(1), SampledAt: sampled}, reference + "0": {}} {
		var got placespb.Basis
		if err := json.Unmarshal(must(c.api.Basis(t.Context(), []byte(reference))), &got); err != nil || got != want {
			t.Error(reference, got, err)
		}
	}
}

func TestAWardsFullDayRefusesNobodyElse(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	shop := c.poster("小店", "shop")
	for range 200 {
		c.scans(shop, ward)
		c.later(time.Second)
	}
	c.agrees(1, "venues", true)
	c.told(phone(1), "/v1/visits", `"recorded":1`, `{"person":%q,"poster":%q,"with":[%q]}`, somebody(1), shop, somebody(ward))
	c.told(phone(1), "/v1/visits", "too_many_visits", `{"person":%q,"poster":%q}`, somebody(ward), shop)
}

func TestWhoMayStillHaveAKeyIsNamed(t *testing.T) {
	p, operator := newProvince(t, access.Enforce), staff("ops", "", access.Operator)
	behind := clocktest.NewManual(p.clock.Now())
	p.b.api.Keys = must(daykeys.Open(daykeys.Config{Dir: t.TempDir(), Clock: behind, Peers: func(context.Context, []byte) [][]byte { return nil }}))
	p.meet()
	p.later(day)
	p.a.told(operator, "/v1/days/confirmation", `"keeping":["other"]`, `{"today":"2022-09-06"}`)
	behind.Advance(day)
	if got := p.a.told(operator, "/v1/days/confirmation", `"days":["2022-08-24"`, `{"today":"2022-09-06"}`); strings.Contains(got, "other") {
		t.Error(got)
	}
	p.cut = true
	p.a.told(operator, "/v1/days?all=true", `"silent":["other"]`, "")
}

func TestTheDaysOfAllHoldersNeedAPassAndAreAskedOnceASecond(t *testing.T) {
	p, sre, calls := newProvince(t, access.Enforce), staff("sre", "", access.SRE), 0
	p.a.api.Holders = func(context.Context) map[string][]byte { calls++; return nil }
	p.a.told(access.Caller{}, "/v1/days?all=true", "pass_missing", "")
	for range 2 {
		p.a.told(sre, "/v1/days?all=true", "2022-09-05", "")
		p.a.told(sre, "/v1/days?all=true", "2022-09-05", "")
		p.later(time.Second)
	}
	if calls != 2 {
		t.Errorf("the holders were called %d times in two seconds", calls)
	}
}

func TestACorrectedVenueShortensEarlierStaysAndProlongsNone(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	shop, inn := c.poster("小店", "hotel"), c.poster("客栈", "shop")
	c.scans(shop, 2)
	c.scans(inn, 3)
	c.later(time.Hour)
	c.scans(shop, 1, 4)
	c.scans(inn, 1)
	c.later(time.Hour)
	c.scans(shop, 5)
	c.poster("小店", "shop")
	c.poster("客栈", "hotel")
	s := c.asks(1)
	c.finds(s, 4)
	c.told(officer, s, `"kind":"shop"`, "")
}

func TestTwoVenuesThatGotOneCodeBehindACutMakeNoContacts(t *testing.T) {
	p := newProvince(t, access.Enforce)
	register := func(c *carrier, name, until string) string {
		p.later(time.Second)
		c.told(officer, "/v1/venues/batch", `"accepted":1`, `{"rows":[{"venue":"1","name":%q,"kind":"shop","until":%q}]}`, name, until)
		return values(c.told(officer, "/v1/venues", "poster", ""), "poster")[0]
	}
	east := register(p.a, "东店", "2022-09-30")
	p.a.scans(east, 1)
	p.b.scans(register(p.b, "西店", "2022-09-30"), 2)
	p.meet()
	s := p.a.asks(1)
	p.a.told(approver, s+"/approval", `"partial"`, "{}")
	p.a.told(officer, s+"/list", `"rows":[],"partial":true`, "{}")
	p.a.told(access.Caller{}, "/v1/posters/check", "poster_invalid", `{"poster":%q}`, east)
	p.a.told(officer, "/v1/venues/end", "level", `{"venue":"1","until":"2022-09-30"}`)
	p.later(time.Hour)
	p.a.scans(register(p.a, "东店", "2022-10-30"), 3, 4)
	p.a.finds(p.a.asks(3), 4)
}

func TestASearchIsNotDoneWhereItsKeysAreMissing(t *testing.T) {
	p := newProvince(t, access.Enforce)
	p.cut = true
	p.later(day)
	p.b.scans(p.b.poster("小店", "shop"), 1, 2)
	p.clock.Advance(day)
	must(0, p.b.api.Keys.Provide(t.Context(), 0))
	s := p.b.asks(1)
	p.cut = false
	p.b.finds(s, 2)
	var held struct{ Keys [][]byte }
	must(0, json.Unmarshal(must(p.b.api.Keys.Hear(t.Context(), []byte("{}"))), &held))
	held.Keys = held.Keys[len(held.Keys)-1:] // that of the search, and not that of the visits
	must(p.a.api.Keys.Hear(t.Context(), must(json.Marshal(held))))
	must(0, p.a.proposer.Ingest(0, p.b.proposer.Blocks(0)))
	p.a.told(officer, s+"/list", "lacks the key", "{}")
	p.a.told(officer, s, "lacks the key", "")
	p.meet()
	p.a.told(officer, s+"/list", somebody(2).String(), "{}")
}

func TestAStationIsNotItsNamesakeElsewhere(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	for from, want := range map[string]string{"兴安北": "city_unknown", "兴安": "city_unknown", "北屯": "city_unknown", "海北站": "city_unknown", "北屯市": `"accepted":1`} {
		c.told(feeder, "/v1/passengers/check", want, `{"rows":[{"person":%q,"from":%q,"to":"贵阳","means":"rail","day":"2022-09-05"}]}`, somebody(1), from)
	}
}

func TestAWithdrawalBehindACutLeavesTheSearchThatCameAfterIt(t *testing.T) {
	p := newProvince(t, access.Enforce)
	p.a.scans(p.a.poster("小店", "shop"), 1, 2, 3)
	p.meet()
	p.cut = true
	p.b.agrees(2, "venues", false)
	s := p.a.asks(1)
	p.a.told(approver, s+"/approval", `"found":2`, "{}")
	p.later(time.Second)
	p.a.agrees(3, "venues", false) // after being told
	p.later(time.Second)
	p.meet()
	p.a.finds(s, 3)
}

func TestDisplayIsToldWhatAWithdrawalBehindACutLeavesOfASearch(t *testing.T) {
	p := newProvince(t, access.Enforce)
	p.a.scans(p.a.poster("小店", "shop"), 1, 2, 3, 4)
	for _, n := range []int{1, 3} {
		p.a.agrees(n, "position", true)
		p.a.told(phone(n), "/v1/visits", "recorded", `{"person":%q,"position":{"lat":26.6,"lon":106.7,"datum":"wgs84","accuracy":9}}`, somebody(n))
	}
	p.meet()
	p.cut = true
	p.b.agrees(2, "venues", false)
	p.b.agrees(3, "venues", false)
	s := p.a.asks(1)
	p.a.told(approver, s+"/approval", `"found":3`, "{}")
	reference := values(p.a.told(officer, s+"/list", "rows", "{}"), "reference")[0]
	p.meet()
	var got struct{ Left map[string][]string }
	must(0, json.Unmarshal(must(p.a.api.Basis(t.Context(), []byte(reference))), &got))
	if left, named := got.Left[somebody(2).String()]; !named || len(left) > 0 || len(got.Left) != 2 || !slices.Equal(got.Left[somebody(3).String()], []string{"spacetime 2022-09-05"}) {
		t.Error(got.Left)
	}
}

func TestAgreeingAgainBehindACutBringsNoStayBack(t *testing.T) {
	p := newProvince(t, access.Enforce)
	inn := p.a.poster("客栈", "hotel")
	p.a.scans(inn, 2, 3)
	p.meet()
	p.cut = true
	p.later(time.Hour)
	for _, n := range []int{2, 3} {
		p.b.agrees(n, "venues", false)
		p.b.agrees(n, "venues", true)
	}
	p.later(time.Hour)
	p.a.scans(inn, 1, 3)
	s := p.a.asks(1)
	p.a.told(approver, s+"/approval", `"found":2`, "{}")
	p.meet()
	p.a.finds(s, 3)
}

func TestAVenuesRowStandsOrIsRefused(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.poster("客栈", "hotel")
	c.clock.Set(c.clock.Now().Add(-time.Second)) // as at a process whose clock is behind
	c.poster("客栈", "shop")
	c.told(officer, "/v1/venues", `"kind":"shop"`, "")
	c.told(officer, "/v1/venues/batch", `"duplicate":1`, venueRow, "客栈", "shop")
	c.told(officer, "/v1/venues/batch", "venue_corrected", venueRow, "客栈", "hotel")
}

func TestAWithdrawalBetweenTwoRunsHidesWhatOnlyTheSecondFound(t *testing.T) {
	for _, withdrawing := range [][]int{{2, 3}, {1}} { // those found, or the case
		p := newProvince(t, access.Enforce)
		shop := p.a.poster("小店", "shop")
		p.a.scans(shop, 1, 2)
		p.a.agrees(3, "venues", true)
		p.meet()
		p.cut = true
		s := p.a.asks(1)
		p.a.told(approver, s+"/approval", `"found":1`, "{}")
		p.later(time.Second)
		p.a.scans(shop, 3)
		for _, n := range withdrawing {
			p.b.agrees(n, "venues", false)
		}
		p.later(time.Second)
		p.a.told(approver, s+"/approval", `"found":2`, "{}")
		p.meet()
		p.a.finds(s, 2)
	}
}

func TestABatchGivesAPosterOneSetOfTerms(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	const row = `{"venue":"1","name":"小店","kind":"shop","minutes":%d,"until":%q}`
	const two = `{"rows":[` + row + `,` + row + `]}`
	for _, path := range []string{"/v1/venues/check", "/v1/venues/batch", "/v1/venues/batch"} {
		c.told(officer, path, "venue_repeated", two, 20, "2022-09-30", 40, "2022-09-30")
	}
	c.told(officer, "/v1/venues", `"minutes":20`, "")
	c.told(officer, "/v1/venues/batch", `"duplicate":2`, two, 20, "2022-09-30", 20, "2022-09-30")
	c.told(officer, "/v1/venues/batch", `"accepted":2`, two, 40, "2022-09-30", 50, "2022-10-30")
}

func TestAScanFromBeforeAPosterEndedIsKept(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	shop := c.poster("小店", "shop")
	c.scans(shop, 1)
	c.agrees(2, "venues", true)
	c.agrees(3, "venues", true)
	began := c.clock.Now()
	for range 2 { // a repeat does not move the end
		c.later(10 * time.Minute)
		c.told(officer, "/v1/venues/end", "level", `{"venue":"小店","until":"2022-09-30"}`)
	}
	const scan = `{"person":%q,"poster":%q,"at":%q}`
	c.told(phone(2), "/v1/visits", `"recorded":1`, scan, somebody(2), shop, began.Add(5*time.Minute).Format(time.RFC3339))
	c.told(phone(3), "/v1/visits", "poster_invalid", scan, somebody(3), shop, began.Add(15*time.Minute).Format(time.RFC3339))
	c.told(access.Caller{}, "/v1/posters/check", "poster_invalid", `{"poster":%q}`, shop)
	c.finds(c.asks(1), 2)
}
