package api_test

import (
	"fmt"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/nucleic/nucleicpb"
)

func TestASpecimenGetsItsSitesCodeWhereItsNumberIsNotEnough(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	own := nucleicpb.SiteTube(siteB, "TUBE1")
	chooses := func(why, numbers string, row m, want string) {
		t.Helper()
		a := c.booth.ok("POST", "/v1/registrations/tubes?numbers="+numbers, m{"rows": []m{row}})
		if got := fmt.Sprint(a.json["tubes"]); got != "["+want+"]" {
			t.Errorf("%s: %s, want %s", why, got, want)
		}
	}
	swab := func(n int, sampled time.Duration, change ...any) m {
		return with(c.swab(n, "sampled_at", stamp(sampled)), change...)
	}
	result := func(tested time.Duration) m { return m{"tube": "TUBE1", "site": siteB, "sampled_at": stamp(tested)} }
	chooses("a new number", "unknown", swab(1, -40*time.Hour), "TUBE1")
	chooses("an own number", "own", swab(1, -40*time.Hour), own)
	chooses("a result without a patient", "own", result(-time.Hour), own)
	chooses("another site's row", "own", swab(1, -40*time.Hour, "site", siteA), "TUBE1")

	c.booth.told("accepted", "/v1/registrations", swab(1, -40*time.Hour))
	chooses("a swab that is stored", "own", swab(1, -40*time.Hour), "TUBE1")
	chooses("its result", "own", result(-38*time.Hour), "TUBE1")
	chooses("its pool", "unknown", swab(2, -40*time.Hour), "TUBE1")

	c.boothA.told("accepted", "/v1/registrations", swab(3, -20*time.Hour, "site", siteA))
	chooses("a number that another site uses", "unknown", swab(2, -5*time.Hour), own)
	chooses("the person in another site's tube", "own", swab(3, -20*time.Hour), own)
	chooses("a repeat of another site's swab", "unknown", swab(3, -20*time.Hour), "TUBE1")
	chooses("a test before the other site's swab", "unknown", swab(1, -40*time.Hour, "alone_at", []any{stamp(-38 * time.Hour)}), "TUBE1")
	chooses("a test after it", "unknown", swab(1, -40*time.Hour, "alone_at", []any{stamp(-18 * time.Hour)}), own)

	c.booth.told("accepted", "/v1/registrations", swab(2, -5*time.Hour, "tube", own))
	chooses("the result of a swab that has moved", "unknown", result(-time.Hour), own)
}

func TestStaffFindTheirTubesByThePrintedNumber(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	atA, atB := nucleicpb.SiteTube(siteA, "TUBE1"), nucleicpb.SiteTube(siteB, "TUBE1")
	c.boothA.told("accepted", "/v1/registrations", c.swab(1, "site", siteA, "tube", atA))
	c.booth.told("accepted", "/v1/registrations", c.swab(2, "tube", atB))
	c.booth.told("accepted", "/v1/registrations", c.swab(3, "tube", nucleicpb.SiteTube(siteB, "TUBE1-2")))
	for name, each := range map[string]struct {
		who  *door
		want int
	}{"the province": {c.door, 2}, "a county": {c.officerA, 1}, "a site": {c.booth, 1}, "a lab that has neither": {c.lab, 0}} {
		found := each.who.ok("GET", "/v1/tubes?printed=TUBE1", nil).json["tubes"].([]any)
		if len(found) != each.want || each.who == c.booth && found[0].(m)["tube"] != atB {
			t.Errorf("%s finds %v", name, found)
		}
	}
}
