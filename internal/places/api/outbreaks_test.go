package api

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
)

func (c *carrier) learns(o placespb.Outbreaks) {
	c.outbreaks = o
	must(0, c.api.LearnOutbreaks(c.Context()))
}

func TestNothingIsCollectedWithoutAnOutbreak(t *testing.T) {
	p, me := newProvince(t, access.Enforce), somebody(1)
	if p.a.learns(placespb.Outbreaks{}); len(p.a.proposer.Blocks(0)) > 0 {
		t.Error("a province that has decided nothing writes a fact")
	}
	p.dead = true
	shop := p.a.poster("小店", "shop")
	p.a.scans(shop, 1, 2)
	p.a.told(feeder, "/v1/stays/batch", `"accepted":1`, stayRow, me, "成都", "2022-09-01")
	p.dead = false
	search := p.a.asks(2)
	if p.a.api.silent() != 1 {
		t.Error("the source is not silent")
	}

	ended := placespb.Outbreaks{Until: p.a.api.Now(), Revision: 5}
	p.a.learns(ended)
	p.meet()
	p.b.learns(placespb.Outbreaks{}) // its display is behind
	for _, c := range []*carrier{p.a, p.b} {
		before := len(c.proposer.Blocks(0))
		c.learns(ended)
		c.told(phone(1), "/v1/trips?person="+me.String(), "no_outbreak", "")
		p.dead, c.api = true, New(c.api.Core)
		if c.api.LearnOutbreaks(t.Context()) == nil {
			t.Error("a dead display is not noticed")
		}
		c.told(access.Caller{}, "/v1/trips/sources", "no_outbreak", "")
		c.told(access.Caller{}, "/v1/posters/check", "no_outbreak", `{"poster":%q}`, shop)
		c.told(phone(1), "/v1/visits", "no_outbreak", `{"person":%q,"poster":%q}`, me, shop)
		c.told(phone(1), "/v1/visits/consent", "no_outbreak", `{"person":%q,"purpose":"position","agreed":true}`, me)
		c.told(feeder, "/v1/stays/batch", `"status":"rejected","code":"no_outbreak"`, stayRow, me, "昆明", "2022-09-05")
		c.told(feeder, "/v1/passengers/check", "no_outbreak", `{"rows":[{"person":%q,"from":"三亚","to":"贵阳","means":"air","day":"2022-09-05"}]}`, me)
		c.told(officer, "/v1/venues/batch", "no_outbreak", venueRow, "新店", "shop")
		c.told(officer, "/v1/searches", "no_outbreak", `{"person":%q}`, me)
		c.told(approver, search+"/approval", "no_outbreak", "{}")
		if p.dead = false; len(c.proposer.Blocks(0)) != before || c.api.silent() != 0 {
			t.Error("something was written, or a source is silent")
		}
	}
	p.a.exports(1, `"visits":1`)
	p.a.agrees(2, "venues", false)

	p.later(time.Hour)
	now := p.a.api.Now()
	p.a.learns(placespb.Outbreaks{From: now, Until: now + (3 * day).Milliseconds(), Revision: 6})
	p.a.told(phone(1), "/v1/visits", "time_out_of_range", `{"person":%q,"poster":%q,"at":"2022-09-05T12:30:00+08:00"}`, me, shop)
	p.a.scans(shop, 1)
	p.a.told(phone(1), "/v1/trips?person="+me.String(), "成都", "")
	for days, want := range []int{0, 0, 1, 0} { // the last: it has lapsed, of which no display tells
		if got := p.a.api.silent(); got != want {
			t.Errorf("%d days after the declaration %d sources are silent", days, got)
		}
		p.later(day)
	}
	p.a.told(phone(1), "/v1/visits", "no_outbreak", `{"person":%q,"poster":%q}`, me, shop)
}

func TestAnotherDiseasesOutbreakOpensNoVisits(t *testing.T) {
	c := newProvince(t, access.Enforce).a
	c.scans(c.poster("小店", "shop"), 1, 2)
	search := c.asks(1)
	for _, p := range []identity.Person{somebody(1), somebody(2)} {
		held := c.cases[p]
		held.NoCovid = true
		c.cases[p] = held
		c.told(officer, "/v1/searches", "search_needs_covid", `{"person":%q}`, p)
	}
	c.told(approver, search+"/approval", "search_needs_covid", "{}")
	c.told(phone(2), "/v1/found?person="+somebody(2).String(), `"found":[]`, "")
}

func TestVisitsAreKeptOnlyInAnOutbreakOfCovid(t *testing.T) {
	c, me := newProvince(t, access.Enforce).a, somebody(1)
	shop, end := c.poster("小店", "shop"), c.api.Now()+day.Milliseconds()
	covid := func(from, until int64) {
		o := placespb.Outbreaks{Until: end, Revision: c.api.Now()}
		must(0, json.Unmarshal(fmt.Appendf(nil, `{"CovidFrom":%d,"CovidUntil":%d}`, from, until), &o))
		c.learns(o)
	}
	covid(0, c.api.Now()+1000)
	c.scans(shop, 1)
	c.later(time.Hour)
	c.told(phone(1), "/v1/visits", "visit_needs_covid", `{"person":%q,"poster":%q}`, me, shop)
	c.told(feeder, "/v1/stays/batch", `"accepted":1`, stayRow, me, "成都", "2022-09-05")
	c.told(phone(1), "/v1/trips?person="+me.String(), `"no_visits":true`, "")
	covid(c.api.Now(), end)
	if card := c.told(phone(1), "/v1/trips?person="+me.String(), "成都", ""); len(values(card, "no_visits")) > 0 {
		t.Error(card)
	}
	c.told(phone(1), "/v1/visits", "time_out_of_range", `{"person":%q,"poster":%q,"at":"2022-09-05T12:30:00+08:00"}`, me, shop)
	c.scans(shop, 1)
	c.exports(1, `"visits":2`)
}
