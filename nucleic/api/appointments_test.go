package api_test

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/appointments/sales"
)

// oneLife is the replica of a province of one carrier.
type oneLife struct{}

func (oneLife) Own(int) (fact.Origin, bool)         { return fact.Origin{Incarnation: 1}, true }
func (oneLife) Marks(int) map[fact.Origin]fact.Mark { return nil }

func (d *door) seller() *sales.Seller {
	return &sales.Seller{Proposer: d.proposer, Replica: oneLife{}, Clock: d.clock, Carrier: "unicom", Carriers: []string{"unicom"}}
}

// isGuardian has person 1 look after person 9.
func (d *door) isGuardian(_ context.Context, c *access.Caller, ward identity.Person) (bool, error) {
	return c.Persons[0] == d.someone(1) && ward.String() == d.someone(9), nil
}

func listing(change ...any) m {
	return with(m{"site": siteB, "name": "甲秀楼", "hours": "8：00一14:15", "seats": 2, "position": m{"lat": 26.571, "lon": 106.72, "datum": "gcj02"}}, change...)
}

func (d *door) publish(rows ...m) *answer {
	d.t.Helper()
	a := d.ok("POST", "/v1/sites/batch", m{"rows": rows})
	if _, err := (&sales.Tender{Seller: d.seller()}).Tend(d.t.Context()); err != nil {
		d.t.Fatal(err)
	}
	return a
}

func (c *carrier) phone(n int) *door {
	d := *c.door
	var err error
	if d.pass, err = c.keys.Issue("guizhou", access.Caller{Principal: fmt.Sprint("phone-", n), Roles: access.RolesOf(access.Citizen), Persons: []string{c.someone(n)}}, noon, 0); err != nil {
		c.t.Fatal(err)
	}
	return &d
}

func (d *door) wish(n int, in time.Duration, change ...any) m {
	return with(m{"person": d.someone(n), "site": siteB, "start": stamp(in)}, change...)
}

func wantIn(t *testing.T, a *answer, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(string(a.body), part) {
			t.Fatalf("no %s in %.2000s", part, a.body)
		}
	}
}

const (
	bookings = "/v1/bookings"
	atSiteB  = "/v1/sites/" + siteB
)

func TestABookingIsMadeMovedAndCancelled(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	one, two := c.phone(1), c.phone(2)
	one.refused(422, "site_unlisted", "POST", bookings, c.wish(1, 0))
	c.officer.publish(listing())
	first := one.ok("POST", bookings, c.wish(1, 0), "Idempotency-Key", "first")
	wantIn(t, first, `"state":"confirmed"`, `"start":"2022-01-19T12:00:00+08:00"`)
	wantIn(t, one.ok("POST", bookings, c.wish(1, 0), "Idempotency-Key", "first"), first.str("booking"))
	wantIn(t, one.refused(422, "already_booked", "POST", bookings, c.wish(1, 0)), first.str("booking"))
	wantIn(t, one.refused(422, "already_booked", "POST", bookings, c.wish(1, time.Hour)), first.str("booking"))
	one.ok("POST", bookings, c.wish(9, 0))
	wantIn(t, two.refused(422, "slot_full", "POST", bookings, c.wish(2, 0)), `"next":"2022-01-19T12:30:00+08:00,`)
	for _, in := range []time.Duration{-30 * time.Minute, time.Minute, 2 * time.Hour, 72 * time.Hour, 65536 * 24 * time.Hour} {
		two.refused(422, "slot_closed", "POST", bookings, c.wish(2, in))
	}

	later := two.ok("POST", bookings, c.wish(2, 24*time.Hour)).str("booking")
	two.refused(422, "slot_full", "POST", bookings, c.wish(2, 0, "replaces", later))
	two.refused(422, "booking_unknown", "POST", bookings, c.wish(2, time.Hour, "replaces", first.str("booking")))
	moved := one.ok("POST", bookings, c.wish(1, time.Hour, "replaces", first.str("booking"))).str("booking")
	wantIn(t, two.ok("POST", bookings, c.wish(2, 0, "replaces", later)), `"seat":1`)
	one.refused(422, "booking_ended", "POST", bookings+"/cancel", m{"person": c.someone(1), "booking": first.str("booking")})
	for range 2 {
		wantIn(t, one.ok("POST", bookings+"/cancel", m{"person": c.someone(1), "booking": moved}), "cancelled")
	}
	wantIn(t, one.ok("POST", bookings, c.wish(1, 0), "Idempotency-Key", "first"), "cancelled")
	wantIn(t, one.ok("POST", bookings+"/lookup", m{"person": c.someone(1)}), `"bookings":[]`)
	for range 8 {
		one.ok("POST", bookings+"/cancel", m{"person": c.someone(1), "booking": one.ok("POST", bookings, c.wish(1, time.Hour)).str("booking")})
	}
	one.refused(422, "too_many_changes", "POST", bookings, c.wish(1, time.Hour))

	c.officer.publish(listing("state", "closed"))
	wantIn(t, two.ok("POST", bookings+"/lookup", m{"person": c.someone(2)}), `"site_closed":true`)
	wantIn(t, two.ok("GET", "/v1/sites", nil), `"sites":[]`)
	c.booth.atOnce("/v1/registrations", c.swab(3))
	c.clock.Advance(12 * time.Hour)
	wantIn(t, two.ok("POST", bookings+"/lookup", m{"person": c.someone(2)}), `"bookings":[]`)
}

func TestABookingIsItsPersonsAndItsBoothsAlone(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.officer.publish(listing())
	c.phone(1).ok("POST", bookings, c.wish(1, 0))
	wantIn(t, c.booth.ok("GET", atSiteB+"/bookings", nil), c.someone(1))
	if said := fmt.Sprint(c.notes); strings.Contains(said, c.someone(1)) || !strings.Contains(said, "saw 1 bookings") {
		t.Errorf("the audit has %s", said)
	}
	for _, other := range []*door{c.boothA, c.as("roving", countyA, "", access.Booth), c.as("misnamed", countyA, siteB, access.Booth)} {
		other.refused(403, "scope_forbidden", "GET", atSiteB+"/bookings", nil)
		other.refused(403, "scope_forbidden", "POST", atSiteB+"/queue", m{"minutes": 5})
	}
	c.phone(2).refused(403, "scope_forbidden", "POST", bookings, c.wish(9, 0))
	c.phone(2).refused(403, "scope_forbidden", "POST", bookings+"/lookup", m{"person": c.someone(1)})
	c.officer.refused(403, "role_forbidden", "POST", bookings+"/lookup", m{"person": c.someone(1)})
	wantIn(t, c.officerA.publish(listing(), listing("division", countyA)), `"rejected":2`, "scope_forbidden")

	p, _ := identity.ParsePerson(c.someone(1))
	if raw, err := c.api.Bookings(t.Context(), p); err != nil || !strings.Contains(string(raw), "confirmed") || !strings.Contains(string(raw), siteB) {
		t.Errorf("the copy has %s, %v", raw, err)
	}
	if _, err := c.proposer.Propose(t.Context(), 0, machine.Proposal{Commands: [][]byte{retention.Erasure{Person: p, Until: c.clock.Now().UnixMilli()}.Fact()}}); err != nil {
		t.Fatal(err)
	}
	wantIn(t, c.booth.ok("GET", atSiteB+"/bookings", nil), `"bookings":[]`)
	c.phone(1).ok("POST", bookings, c.wish(1, time.Hour))
}

func TestASiteIsPublishedWholeOrNotAtAll(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	for code, rows := range map[string][]m{
		"hours_unreadable":  {listing("hours", "电话预约"), listing("hours", nil)},
		"position_unusable": {listing("position", m{"lat": 26.5, "lon": 106.7}), listing("position", m{"lat": 20, "lon": 108, "datum": "wgs84"})},
		"invalid_seats":     {listing("seats", 501)},
	} {
		wantIn(t, c.officer.publish(rows...), code, `"accepted":0`)
	}
	wantIn(t, c.as("city", "520100", "", access.Officer).publish(listing("site", "gy-7"), listing("division", "520199")), "invalid_division", `"accepted":0`)
	wantIn(t, c.officer.ok("POST", "/v1/sites/check", m{"rows": []m{listing()}}), `"accepted":1`)
	c.officer.refused(404, "not_found", "GET", atSiteB, nil)
	wantIn(t, c.officer.publish(listing(), listing("seats", 9)), `"accepted":1`, "site_repeated")
	wantIn(t, c.officer.publish(listing()), `"duplicate":1`)

	c.door = c.phone(1)
	c.booth.ok("POST", atSiteB+"/queue", m{"minutes": 25})
	wantIn(t, c.ok("GET", "/v1/sites?division=520100", nil), `"lat":26.574`, `"level":"busy"`, `"closes_at":"2022-01-19T14:15:00+08:00"`)
	wantIn(t, c.ok("GET", "/v1/sites?division="+countyA, nil), `"sites":[]`)
	c.clock.Advance(3 * time.Hour)
	wantIn(t, c.ok("GET", atSiteB+"/slots", nil), `"queue":null`, `"open":false`, `"slots":[{"start":"2022-01-20T08:00:00+08:00"`)
	c.version = 0
	c.refused(503, "unavailable", "POST", bookings, c.wish(1, 0))
	c.version = 1
	c.officer.refused(422, "upgrade_unfinished", "POST", "/v1/sites/batch", m{"rows": []m{listing()}})
}

func TestSitesComeInPages(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	for _, county := range []string{countyA, countyB} {
		var rows []m
		for n := range 510 {
			rows = append(rows, listing("site", fmt.Sprint(county, "-", n)))
		}
		c.publish(rows...)
	}
	rest := c.ok("GET", "/v1/sites?after="+url.QueryEscape(c.ok("GET", "/v1/sites", nil).str("next")), nil)
	if n := len(rest.json["sites"].([]any)); n != 20 || rest.json["next"] != nil {
		t.Errorf("the second page has %d sites", n)
	}
}

func TestAppointmentsAreShedFirst(t *testing.T) {
	for _, r := range newDoor(t, 1).api.Routes() {
		if (strings.Contains(r.Pattern, "/bookings") || strings.Contains(r.Pattern, "{site}/") || r.Pattern == "GET /v1/sites") && r.Class != web.Optional {
			t.Errorf("%s is of class %v", r.Pattern, r.Class)
		}
	}
}

func TestBookingsAreStaleBehindACut(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.officer.publish(listing())
	c.selling.Carriers, c.selling.Holders = []string{"mobile", "unicom"}, func(string) []string { return nil }
	wantIn(t, c.phone(1).ok("POST", bookings+"/lookup", m{"person": c.someone(1)}), `"stale":true`)
	wantIn(t, c.booth.ok("GET", atSiteB+"/bookings", nil), `"stale":true`)
}

// Goal: a row that changes nothing here still outlasts an earlier change at the other carrier.
func TestASiteIsPublishedAnewBehindACut(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.officer.publish(listing())
	c.selling.Carriers, c.selling.Holders = []string{"mobile", "unicom"}, func(string) []string { return nil }
	wantIn(t, c.officer.ok("POST", "/v1/sites/batch", m{"rows": []m{listing()}}), `"accepted":1`)
}

// Goal: no site ends up listed in one county and owned by another.
func TestASiteKeepsItsCountyBehindACut(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	above := c.as("above", "520000", "", access.Officer)
	above.publish(listing("division", countyB))
	c.selling.Carriers, c.selling.Holders = []string{"mobile", "unicom"}, func(string) []string { return nil }
	wantIn(t, above.ok("POST", "/v1/sites/batch", m{"rows": []m{listing("division", countyA)}}), "site_not_moved")
}

func TestRemindersAreTheBookingsThatStand(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.officer.publish(listing())
	moved := c.phone(1).ok("POST", bookings, c.wish(1, 0)).str("booking")
	c.phone(1).ok("POST", bookings, c.wish(1, time.Hour, "replaces", moved))
	cancelled := c.phone(2).ok("POST", bookings, c.wish(2, 0)).str("booking")
	c.phone(2).ok("POST", bookings+"/cancel", m{"person": c.someone(2), "booking": cancelled})

	var copied reminder.Copy
	if done, err := copied.Refresh(c.seller().Reminders, 0, 1<<20)(t.Context()); !done {
		t.Fatal(err)
	}
	booked := reminder.Reminder{Kind: reminder.Booked, Where: "甲秀楼", Start: noon.Add(time.Hour).UnixMilli(), End: noon.Add(90 * time.Minute).UnixMilli()}
	for n, want := range map[int][]reminder.Reminder{1: {booked}, 2: nil} {
		p, _ := identity.ParsePerson(c.someone(n))
		if got, _ := copied.Of(p, 0); !slices.Equal(got, want) {
			t.Errorf("person %d has %+v, want %+v", n, got, want)
		}
	}
}
