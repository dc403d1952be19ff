package api_test

import (
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/nucleic/nucleicpb"
)

func (c *carrier) wantOutcome(code, want string) {
	c.t.Helper()
	if got := c.ok("GET", "/v1/tubes/"+code, nil).str("outcome"); got != want {
		c.t.Fatalf("%s is %s, want %s", code, got, want)
	}
}

func (c *carrier) placeWaiting() {
	c.t.Helper()
	for shard := range c.proposer.Shards() {
		if _, err := c.api.PlaceWaiting(c.t.Context(), shard, nil); err != nil {
			c.t.Fatal(err)
		}
		if _, err := c.api.GatherPools(c.t.Context(), shard, nil); err != nil {
			c.t.Fatal(err)
		}
	}
}

func TestANumberInMixedCaseIsFoundInEverySpelling(t *testing.T) {
	for _, spelling := range []string{"AB12C", "ab12c", "aB12c"} {
		c := newCarrier(t, access.Enforce)
		c.booth.told("accepted", "/v1/registrations", c.swab(1, "tube", "Ab12C"))
		c.booth.told("accepted", "/v1/registrations", c.swab(2, "tube", "Ab12C7"))
		c.lab.told("accepted", "/v1/results", result(spelling, "outcome", "positive"))
		c.wantOutcome("Ab12C", "positive")
		c.wantOutcome("Ab12C7", "pending")
	}
}

func TestAResultWithALongNumberWaitsForItsPatient(t *testing.T) {
	c, number := newCarrier(t, access.Enforce), strings.Repeat("7", 32)
	c.linked = newCarrier(t, access.Enforce)
	c.lab.told("accepted positive_without_swab", "/v1/results", result(number, "outcome", "positive", "person", c.someone(1)))
	c.boothA.told("accepted", "/v1/registrations", c.swab(2, "tube", number, "site", siteA))
	c.placeWaiting()
	c.wantOutcome(number, "pending")
	c.wantStrays(number, 1)

	c.booth.told("accepted", "/v1/registrations", c.swab(1, "tube", number))
	c.placeWaiting()
	c.wantOutcome(number, "pending")
	c.wantOutcome(nucleicpb.SiteTube(siteB, number), "positive")
	c.wantStrays(number, 0)
}

func TestAHospitalsOwnTokenColoursNoOtherSite(t *testing.T) {
	for name, enrol := range map[string]func(*carrier) *door{
		"one token has both roles": func(c *carrier) *door { return c.as("pc", "", siteB, access.Booth, access.Lab) },
		"another grant is the site's": func(c *carrier) *door {
			line, _, _, err := c.grants.Grant(access.Wish{Principal: "clinic", Roles: []string{"booth"}, Unit: siteB}, nil, calm.Now())
			if err == nil {
				_, err = c.grants.Take(line)
			}
			if err != nil {
				c.t.Fatal(err)
			}
			return c.as("pc", "", siteB, access.Lab)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCarrier(t, access.Enforce)
			hospital, positive := enrol(c), result("TUBE1", "outcome", "positive", "lab", siteB)
			c.boothA.told("accepted", "/v1/registrations", c.swab(1, "site", siteA))
			hospital.told("accepted positive_without_swab", "/v1/results", positive)
			c.wantOutcome("TUBE1", "pending")
			c.wantStrays("TUBE1", 1)

			hospital.atOnce("/v1/results?own_site=", positive)
			c.wantOutcome("TUBE1", "positive")
			c.wantStrays("TUBE1", 0)
		})
	}
}

func TestASwabUnderTheWrongKindOfDocumentIsRejected(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	permit := func(kind string) m { return m{"kind": kind, "number": "810000198001017179"} }
	c.booth.told("rejected other_kind", "/v1/registrations", c.swab(1, "person", nil, "document", permit("resident")))
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "person", nil, "document", permit("residence_permit")))
	c.booth.told("accepted", "/v1/registrations", c.swab(2))
	c.booth.refused(422, "other_kind", "POST", "/v1/corrections", c.void(2, "rebind", m{"document": permit("resident")}))
}

func TestTwoSpellingsInOneBatchFillOnePool(t *testing.T) {
	for first, second := range map[string]string{"ab12": "AB12", "AB12": "ab12"} {
		c := newCarrier(t, access.Enforce)
		rows := []any{c.swab(1, "tube", first, "pool", "10"), c.swab(2, "tube", second, "pool", "10")}
		c.booth.ok("POST", "/v1/registrations/batch", map[string]any{"rows": rows})
		c.lab.told("accepted", "/v1/results", result(second, "outcome", "positive"))
		c.wantOutcome(first, "positive")
		if tube := string(c.ok("GET", "/v1/tubes/"+first, nil).body); strings.Count(tube, `"live":true`) != 2 {
			t.Errorf("%s does not hold both people: %s", first, tube)
		}
	}
}
