package api_test

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
)

func TestASpecimenGetsItsSitesCodeWhereItsNumberIsNotEnough(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.linked = newCarrier(t, access.Enforce)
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

	c.lab.ok("POST", "/v1/results", positiveIn("TUBE1", -38*time.Hour))
	c.boothA.told("accepted", "/v1/registrations", swab(3, -20*time.Hour, "site", siteA))
	chooses("a number that another site uses", "unknown", swab(2, -5*time.Hour), own)
	chooses("the person in another site's tube", "own", swab(3, -20*time.Hour), own)
	chooses("a repeat of another site's swab", "unknown", swab(3, -20*time.Hour), "TUBE1")
	chooses("a test before the other site's swab", "unknown", swab(1, -40*time.Hour, "alone_at", []any{stamp(-38 * time.Hour)}), "TUBE1")
	chooses("a test after it", "unknown", swab(1, -40*time.Hour, "alone_at", []any{stamp(-18 * time.Hour)}), own)
}

func TestANewSwabKeepsItsNumberOnlyIfTheOtherCarrierIsKnownToLackIt(t *testing.T) {
	c, other := newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
	own := func(number string) string { return nucleicpb.SiteTube(siteB, number) }
	chooses := func(why string, row m, want string) {
		t.Helper()
		a := c.booth.ok("POST", "/v1/registrations/tubes?numbers=unknown", m{"rows": []m{row}})
		if got := fmt.Sprint(a.json["tubes"]); got != "["+want+"]" {
			t.Errorf("%s: %s, want %s", why, got, want)
		}
	}
	c.booth.told("accepted", "/v1/registrations", c.swab(1))
	chooses("a new number in a partition", c.swab(3, "tube", "TUBE2"), own("TUBE2"))
	chooses("a stored swab", c.swab(1), "TUBE1")
	chooses("the rest of its pool", c.swab(2), "TUBE1")
	c.booth.told("accepted", "/v1/registrations", c.swab(3, "tube", own("TUBE2")))

	c.linked = other
	chooses("a swab of the partition", c.swab(3, "tube", "TUBE2"), own("TUBE2"))
	chooses("the rest of that pool", c.swab(4, "tube", "TUBE2"), own("TUBE2"))
	chooses("a new number", c.swab(5, "tube", "TUBE3"), "TUBE3")
	c.catchingUp = true
	chooses("a new number at a process that is catching up", c.swab(5, "tube", "TUBE3"), own("TUBE3"))
}

func TestAResultWithoutItsSwabCountsForNoOtherSite(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.linked = newCarrier(t, access.Enforce)
	const unasked, owns, noSite = "numbers=unknown&site=" + siteB, "numbers=own&site=" + siteB, "numbers=unknown"
	own := func(number string) string { return nucleicpb.SiteTube(siteB, number) }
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

	chooses("an own number", owns, positiveIn("TUBE1", -time.Hour), own("TUBE1"))
	chooses("a result before any swab", unasked, positiveIn("TUBE1", -time.Hour), own("TUBE1"))
	chooses("a whole code", owns, positiveIn(own("TUBE1"), -time.Hour), own("TUBE1"))
	c.lab.ok("POST", "/v1/results", positiveIn(own("TUBE1"), -time.Hour))
	joined := c.booth.ok("POST", "/v1/registrations/tubes?numbers=unknown", m{"rows": []m{c.swab(1, "sampled_at", stamp(-5*time.Hour))}})
	if got := fmt.Sprint(joined.json["tubes"]); got != "["+own("TUBE1")+"]" {
		t.Errorf("the swab of a waiting result goes to %s", got)
	}
	chooses("that result again, from a lab alone", noSite, positiveIn("TUBE1", -time.Hour), own("TUBE1"))

	swabAtA(2, "TUBE2")
	chooses("a number that only another site has", unasked, positiveIn("TUBE2", -time.Hour), own("TUBE2"))
	chooses("a lab that tests other sites' tubes", noSite, positiveIn("TUBE2", -time.Hour), "TUBE2")
	c.booth.told("accepted", "/v1/registrations", c.swab(3, "tube", own("TUBE2"), "sampled_at", stamp(-4*time.Hour)))
	chooses("a swab that has moved", unasked, positiveIn("TUBE2", -time.Hour), own("TUBE2"))
	chooses("a number of two sites", noSite, positiveIn("TUBE2", -time.Hour), "")

	swabAtA(4, "TUBE3")
	c.boothA.ok("POST", "/v1/tubes/TUBE3/seal", m{})
	chooses("a booth's tube", unasked, positiveIn("TUBE3", -time.Hour), "TUBE3")
	chooses("an own number like a booth's barcode", owns, positiveIn("TUBE3", -time.Hour), own("TUBE3"))

	swabAtA(5, "TUBE4")
	c.lab.ok("POST", "/v1/results", positiveIn("TUBE4", -3*time.Hour))
	chooses("a file that was sent before", unasked, positiveIn("TUBE4", -3*time.Hour), "TUBE4")
	chooses("another test", unasked, positiveIn("TUBE4", -time.Hour), own("TUBE4"))

	c.booth.told("accepted", "/v1/registrations", c.swab(6, "tube", "TUBE5", "sampled_at", stamp(-40*time.Hour)))
	swabAtA(7, "TUBE5")
	chooses("a swab that is stored", owns, positiveIn("TUBE5", -38*time.Hour), "TUBE5")
	chooses("a test after another site's swab", unasked, positiveIn("TUBE5", -time.Hour), own("TUBE5"))
}

func TestStaffFindTheirTubesByThePrintedNumber(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	atA, atB := nucleicpb.SiteTube(siteA, "TUBE1"), nucleicpb.SiteTube(siteB, "TUBE1")
	c.boothA.told("accepted", "/v1/registrations", c.swab(1, "site", siteA, "tube", atA))
	c.booth.told("accepted", "/v1/registrations", c.swab(2, "tube", atB))
	c.booth.told("accepted", "/v1/registrations", c.swab(3, "tube", nucleicpb.SiteTube(siteB, "TUBE1-2")))
	for name, each := range map[string]struct {
		personRef *door
		want      int
	}{"the province": {c.door, 2}, "a county": {c.officerA, 1}, "a site": {c.booth, 1}, "a lab that has neither": {c.lab, 0}} {
		found := each.personRef.ok("GET", "/v1/tubes?printed=TUBE1", nil).json["tubes"].([]any)
		if len(found) != each.want || each.personRef == c.booth && found[0].(m)["tube"] != atB {
			t.Errorf("%s finds %v", name, found)
		}
	}
}

func positiveIn(tube string, tested time.Duration) m {
	return m{"tube": tube, "lab": "lab-1", "outcome": "positive", "tested_at": stamp(tested), "reported_at": stamp(tested)}
}

func TestAnOwnResultPassesOverAnOldSwabOfItsNumber(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "sampled_at", stamp(-100*time.Hour)))
	c.lab.ok("POST", "/v1/results", positiveIn("TUBE1", -20*time.Hour))
	rows := m{"rows": []m{positiveIn("TUBE1", -time.Hour), positiveIn("TUBE1", -20*time.Hour), positiveIn("TUBE1", -90*time.Hour)}}
	a := c.lab.ok("POST", "/v1/results/tubes?numbers=own&site="+siteB, rows)
	if got, want := fmt.Sprint(a.json["tubes"]), "["+nucleicpb.SiteTube(siteB, "TUBE1")+" TUBE1 TUBE1]"; got != want {
		t.Errorf("a new test, a stored test and a timely test go to %s, want %s", got, want)
	}
}

func TestASenderLearnsWhichResultsWaitForASwab(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.boothA.told("accepted", "/v1/registrations", c.swab(1, "site", siteA))
	c.booth.told("accepted", "/v1/registrations", c.swab(2, "tube", nucleicpb.SiteTube(siteB, "TUBE2")))
	c.booth.told("accepted", "/v1/registrations", c.swab(3, "tube", "TUBE3"))
	c.lab.ok("POST", "/v1/results", positiveIn(nucleicpb.SiteTube(siteB, "TUBE1"), 0))
	rows := m{"rows": []m{positiveIn("TUBE1", 0), positiveIn("TUBE2", 0), positiveIn("TUBE3", 0), positiveIn("TUBE4", 0)}}
	for query, want := range map[string]string{
		"numbers=unknown&site=" + siteB: "[0 3]", "numbers=own&site=mistyped": "[0 1 2 3]", "numbers=unknown": "[0]",
	} {
		if got := fmt.Sprint(c.lab.ok("POST", "/v1/results/tubes?"+query, rows).json["waiting"]); got != want {
			t.Errorf("%s: rows %s wait, want %s", query, got, want)
		}
	}
}

func TestAWaitingPositiveIsAStrayUntilItIsSentAgainUnderItsNumber(t *testing.T) {
	waiting, again := positiveIn(nucleicpb.SiteTube(siteB, "TUBE1"), -time.Hour), func(change ...any) m {
		return with(positiveIn("TUBE1", -time.Hour), change...)
	}
	for name, each := range map[string]struct {
		sent    []m
		isStray bool
	}{
		"it waits":             {[]m{waiting}, true},
		"sent again":           {[]m{waiting, again()}, false},
		"and then withdrawn":   {[]m{waiting, again(), again("status", "withdrawn", "reported_at", stamp(0))}, false},
		"moved off the number": {[]m{again(), waiting}, true},
		"another outcome":      {[]m{waiting, again("outcome", "negative")}, true},
		"another test":         {[]m{waiting, again("tested_at", stamp(-61*time.Minute))}, true},
		"another lab":          {[]m{waiting, again("lab", "lab-2")}, true},
	} {
		c := newCarrier(t, access.Enforce)
		c.boothA.told("accepted", "/v1/registrations", c.swab(1, "site", siteA, "sampled_at", stamp(-5*time.Hour)))
		for _, row := range each.sent {
			map[any]*door{"lab-1": c.lab, "lab-2": c.lab2}[row["lab"]].ok("POST", "/v1/results", row)
		}
		raw, err := c.api.Swabs(t.Context(), fmt.Appendf(nil, "[%q]", waiting["tube"]))
		if err != nil || bytes.Contains(raw, []byte("unmatched_since")) != each.isStray {
			t.Errorf("%s: %s, %v", name, raw, err)
		}
	}
}

// farShards counts the reads that would be round trips if the shards lay on other hosts.
type farShards struct {
	machine.Proposer
	trips *int
}

func (f farShards) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := f.Proposer.View(ctx, shard, linearizable)
	return &farView{View: v, trips: f.trips, fetched: map[string]bool{}}, err
}

type farView struct {
	machine.View
	trips   *int
	fetched map[string]bool
	isAhead bool
}

func (v *farView) fetch(rows string) {
	if !v.fetched[rows] && !v.isAhead {
		*v.trips++
	}
	v.fetched[rows] = true
}

func (v *farView) Get(key []byte) ([]byte, bool) {
	v.fetch(string(key))
	return v.View.Get(key)
}

func (v *farView) Scan(from, to []byte, fn func(key, value []byte) bool) {
	v.fetch(fmt.Sprint(from, to))
	v.View.Scan(from, to, fn)
}

func (v *farView) Prefetch(reads func(machine.Reader)) {
	*v.trips++
	v.isAhead = true
	reads(v)
	v.isAhead = false
}

func TestTheCodesOfABatchOfResultsCostAFewRoundTrips(t *testing.T) {
	const tripsMax = 8 // for two shards
	trips := 0
	c := newCarrier(t, access.Enforce, func(c *api.Config) { c.Proposer = farShards{c.Proposer, &trips} })
	var rows []m
	for n := range 40 {
		number := fmt.Sprintf("TUBE%d", n)
		rows = append(rows, positiveIn(number, 0))
		c.boothA.told("accepted", "/v1/registrations", c.swab(n+1, "site", siteA, "tube", []string{number, nucleicpb.SiteTube(siteA, number)}[n%2]))
	}
	for _, query := range []string{"numbers=unknown", "numbers=unknown&site=" + siteB, "numbers=own&site=" + siteA} {
		trips = 0
		if c.lab.ok("POST", "/v1/results/tubes?"+query, m{"rows": rows}); trips == 0 || trips > tripsMax {
			t.Errorf("%s: %d round trips, want at most %d", query, trips, tripsMax)
		}
	}
}

// Goal: the advice of number_ambiguous holds where one site has used a number on two days.
func TestOnlyAPatientSinglesOutANumberThatItsSiteReused(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.linked = newCarrier(t, access.Enforce)
	passport := m{"kind": "passport", "number": "P0000002", "country": "GBR"}
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "sampled_at", stamp(-30*time.Hour)))
	c.booth.told("accepted", "/v1/registrations", c.swab(2, "sampled_at", stamp(-5*time.Hour), "person", nil, "document", passport))
	withSite := with(positiveIn("TUBE1", -2*time.Hour), "outcome", "negative", "site", siteB)
	wantIn(t, c.lab.refused(422, "number_ambiguous", "POST", "/v1/results", withSite), "on another day")
	c.lab.told("accepted", "/v1/results", with(withSite, "document", passport))
}
