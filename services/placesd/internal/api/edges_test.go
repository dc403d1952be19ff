package api

import (
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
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
