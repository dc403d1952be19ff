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
	chooses("a new number", "unknown", swab(1, -40*time.Hour), "TUBE1")
	chooses("an own number", "own", swab(1, -40*time.Hour), own)
	chooses("another site's row", "own", swab(1, -40*time.Hour, "site", siteA), "TUBE1")

	c.booth.told("accepted", "/v1/registrations", swab(1, -40*time.Hour))
	chooses("a swab that is stored", "own", swab(1, -40*time.Hour), "TUBE1")
	chooses("its pool", "unknown", swab(2, -40*time.Hour), "TUBE1")

	c.boothA.told("accepted", "/v1/registrations", swab(3, -20*time.Hour, "site", siteA))
	chooses("a number that another site uses", "unknown", swab(2, -5*time.Hour), own)
	chooses("the person in another site's tube", "own", swab(3, -20*time.Hour), own)
	chooses("a repeat of another site's swab", "unknown", swab(3, -20*time.Hour), "TUBE1")
	chooses("a test before the other site's swab", "unknown", swab(1, -40*time.Hour, "alone_at", []any{stamp(-38 * time.Hour)}), "TUBE1")
	chooses("a test after it", "unknown", swab(1, -40*time.Hour, "alone_at", []any{stamp(-18 * time.Hour)}), own)
}

func TestAResultWithoutItsSwabCountsForNoOtherSite(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	const unasked, owns, noSite = "numbers=unknown&site=" + siteB, "numbers=own&site=" + siteB, "numbers=unknown"
	own := func(number string) string { return nucleicpb.SiteTube(siteB, number) }
	result := func(tube string, tested time.Duration) m {
		return m{"tube": tube, "lab": "lab-1", "outcome": "positive", "tested_at": stamp(tested), "reported_at": stamp(tested)}
	}
	chooses := func(why, query string, row m, want string) {
		t.Helper()
		a := c.lab.ok("POST", "/v1/results/tubes?"+query, m{"rows": []m{row}})
		if got := fmt.Sprint(a.json["tubes"]); got != "["+want+"]" {
			t.Errorf("%s: %s, want %s", why, got, want)
		}
	}
	swabAtA := func(n int, tube string) {
		c.boothA.told("accepted", "/v1/registrations", c.swab(n, "site", siteA, "tube", tube, "sampled_at", stamp(-5*time.Hour)))
	}

	chooses("an own number", owns, result("TUBE1", -time.Hour), own("TUBE1"))
	chooses("a result before any swab", unasked, result("TUBE1", -time.Hour), own("TUBE1"))
	chooses("a whole code", owns, result(own("TUBE1"), -time.Hour), own("TUBE1"))
	c.lab.ok("POST", "/v1/results", result(own("TUBE1"), -time.Hour))
	joined := c.booth.ok("POST", "/v1/registrations/tubes?numbers=unknown", m{"rows": []m{c.swab(1, "sampled_at", stamp(-5*time.Hour))}})
	if got := fmt.Sprint(joined.json["tubes"]); got != "["+own("TUBE1")+"]" {
		t.Errorf("the swab of a waiting result goes to %s", got)
	}
	chooses("that result again, from a lab alone", noSite, result("TUBE1", -time.Hour), own("TUBE1"))

	swabAtA(2, "TUBE2")
	chooses("a number that only another site has", unasked, result("TUBE2", -time.Hour), own("TUBE2"))
	chooses("a lab that tests other sites' tubes", noSite, result("TUBE2", -time.Hour), "TUBE2")
	c.booth.told("accepted", "/v1/registrations", c.swab(3, "tube", own("TUBE2"), "sampled_at", stamp(-4*time.Hour)))
	chooses("a swab that has moved", unasked, result("TUBE2", -time.Hour), own("TUBE2"))
	chooses("a number of two sites", noSite, result("TUBE2", -time.Hour), "")

	swabAtA(4, "TUBE3")
	c.boothA.ok("POST", "/v1/tubes/TUBE3/seal", m{})
	chooses("a booth's tube", unasked, result("TUBE3", -time.Hour), "TUBE3")
	chooses("an own number like a booth's barcode", owns, result("TUBE3", -time.Hour), own("TUBE3"))

	swabAtA(5, "TUBE4")
	c.lab.ok("POST", "/v1/results", result("TUBE4", -3*time.Hour))
	chooses("a file that was sent before", unasked, result("TUBE4", -3*time.Hour), "TUBE4")
	chooses("another test", unasked, result("TUBE4", -time.Hour), own("TUBE4"))

	c.booth.told("accepted", "/v1/registrations", c.swab(6, "tube", "TUBE5", "sampled_at", stamp(-40*time.Hour)))
	swabAtA(7, "TUBE5")
	chooses("a swab that is stored", owns, result("TUBE5", -38*time.Hour), "TUBE5")
	chooses("a test after another site's swab", unasked, result("TUBE5", -time.Hour), own("TUBE5"))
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
