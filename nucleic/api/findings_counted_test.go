package api_test

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/internal/domain/identity"
)

// Goal: counted reports amend one another as kept ones do, whatever followed them.
func TestEveryCountedAmendmentHolds(t *testing.T) {
	old := func(change ...any) m {
		return with(found("received_at", nil, "tested_at", stamp(-26*time.Hour), "reported_at", stamp(-25*time.Hour)), change...)
	}
	withdrawal, final := old("status", "withdrawn", "reported_at", stamp(-time.Hour)), old("outcome", "negative", "reported_at", stamp(0))
	for name, rows := range map[string][]m{
		"a final report follows":    {withdrawal, final},
		"the withdrawal comes late": {final, withdrawal},
		"it has no outcome":         {old("status", "withdrawn", "outcome", nil)},
		"a rerun on the next day":   {found("status", "corrected", "outcome", "negative")},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCarrier(t, access.Enforce)
			c.hears(measles)
			for _, row := range append([]m{old()}, rows...) {
				c.lab.told("accepted counted", "/v1/findings", row)
			}
			c.lab.told("duplicate", "/v1/findings", old())
			c.holdsNo("TUBE1", 1)
			c.hears(outbreakOf(measles, time.Hour, 0))
			c.lab.told("duplicate", "/v1/findings", old())
			c.lab.told("accepted tube_unregistered", "/v1/findings", final)
			c.lab.told("duplicate", "/v1/findings", old())
		})
	}
}

func TestTheFindingOfACountedSwabIsNotTheEarlierPeoples(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(measles)
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "sampled_at", stamp(-50*time.Hour)))
	c.booth.told("accepted counted", "/v1/registrations", c.rash(2))
	c.booth.told("duplicate", "/v1/registrations", c.rash(2))
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.lab.told("rejected swab_counted", "/v1/findings", found())
	c.booth.told("accepted", "/v1/registrations", c.rash(2))
	c.lab.told("accepted", "/v1/findings", found())
}

func TestAFindingWaitsForACountedSwabOfItsPool(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(measles)
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "pool", "5"))
	c.booth.told("accepted counted", "/v1/registrations", c.rash(2, "pool", "5"))
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.lab.told("rejected swab_counted", "/v1/findings", found())
	c.booth.told("accepted", "/v1/registrations", c.rash(2, "pool", "5"))
	c.lab.told("accepted", "/v1/findings", found())
}

func TestALabelOfWhichNothingWasCountedHoldsNoReportBack(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1, "pool", "5", "sampled_at", stamp(-9*time.Hour)))
	c.booth.told("rejected pool_mismatch", "/v1/registrations", c.rash(3, "pool", "10"))
	c.booth.told("accepted", "/v1/registrations", c.rash(2, "pool", "5"))
	c.lab.told("accepted", "/v1/findings", found())
	c.lab.told("accepted positive_without_swab", "/v1/results", result("TUBE1", "outcome", "positive"))
}

func TestAPoolThatFilledSlowlyIsConfirmed(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(measles)
	c.booth.told("accepted counted", "/v1/registrations", c.rash(1, "pool", "5", "sampled_at", stamp(-9*time.Hour)))
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1, "pool", "5", "sampled_at", stamp(-9*time.Hour)))
	c.booth.told("accepted", "/v1/registrations", c.rash(2, "pool", "5"))
	c.lab.told("rejected report_counted", "/v1/findings", found())
	c.booth.atOnce("/v1/corrections", c.void(2, "rebind", m{"person": c.someone(2)}))
	c.lab.told("accepted", "/v1/findings", found())
}

func TestAResultWaitsForItsSwabForCovid(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	positive := result("TUBE1", "outcome", "positive")
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "sampled_at", stamp(-50*time.Hour)))
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(2))
	c.lab.told("rejected swab_of_other_disease", "/v1/results", positive)
	c.booth.told("accepted", "/v1/registrations", c.swab(2, "pool", "1"))
	c.lab.told("accepted", "/v1/results", positive)
}

func TestAPositiveWithoutASwabIsAStray(t *testing.T) {
	for name, settle := range map[string]func(*carrier){
		"its swab comes":  func(c *carrier) { c.booth.told("accepted", "/v1/registrations", c.rash(1)) },
		"it is withdrawn": func(c *carrier) { c.lab.told("accepted", "/v1/findings", found("status", "withdrawn")) },
	} {
		c := newCarrier(t, access.Enforce)
		strays := func() int { return strings.Count(strings.Join(c.inTube(), ","), identity.Person{}.String()+" ") }
		c.hears(outbreakOf(measles, time.Hour, 0))
		c.lab.told("accepted positive_without_swab", "/v1/findings", found())
		before := strays()
		if settle(c); before != 1 || strays() != 0 {
			t.Errorf("%d strays, and %d after %s", before, strays(), name)
		}
	}
}

func TestACountedSwabGoesIntoItsSealedTube(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(measles)
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "pool", "5"))
	c.booth.told("accepted counted", "/v1/registrations", c.rash(2, "pool", "5"))
	c.booth.atOnce("/v1/tubes/TUBE1/seal", m{})
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(2, "pool", "5"))
	c.booth.told("rejected tube_sealed", "/v1/registrations", c.rash(3, "pool", "5"))
}

func TestAFindingWaitsForEveryCountedSwabOfASingleTube(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(measles)
	c.booth.told("accepted counted", "/v1/registrations", c.rash(1))
	c.booth.told("accepted counted", "/v1/registrations", c.rash(2))
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1))
	c.lab.told("rejected swab_counted", "/v1/findings", found())
	c.booth.told("conflict tube_shared", "/v1/registrations", c.rash(2))
	c.booth.told("duplicate", "/v1/registrations", c.rash(2))
	c.booth.told("rejected tube_full", "/v1/registrations", c.rash(3))
	c.booth.atOnce("/v1/corrections", c.void(1))
	c.lab.told("accepted", "/v1/findings", found())
}

// Goal: a counted swab that cannot be sent again holds a finding back only until the booth confirms who is in the tube.
func TestAConfirmedSwabGetsItsFinding(t *testing.T) {
	for _, disease := range []string{"measles", "covid-19"} {
		c := newCarrier(t, access.Enforce)
		c.hears(measles, `"id":"flu","name":{},"published_at":1,"tests":[{"id":"a"}]`)
		c.booth.told("accepted counted", "/v1/registrations", c.rash(2))
		c.hears(outbreakOf(measles, time.Hour, 0))
		c.booth.told("accepted", "/v1/registrations", c.rash(1, "disease", disease))
		confirmation := c.void(1, "rebind", m{"person": c.someone(1)})
		c.boothA.refused(403, "scope_forbidden", "POST", "/v1/corrections", confirmation)
		c.lab.told("rejected swab_counted", "/v1/findings", found())
		c.booth.atOnce("/v1/corrections", confirmation)
		if a := c.booth.ok("POST", "/v1/corrections", confirmation); a.str("duplicate") != "1" {
			t.Errorf("%s: the repeat is answered %s", disease, a.body)
		}
		c.counts("2022-01-19 measles swab 1")

		c.booth.told("accepted counted", "/v1/registrations", c.rash(3, "disease", "flu"))
		c.lab.told("rejected swab_counted", "/v1/findings", found())
		c.booth.atOnce("/v1/corrections", confirmation)
		c.lab.told("accepted", "/v1/findings", found())
	}
}

func TestACountedSwabThatDoesNotFitIsAskedForItsDisease(t *testing.T) {
	for _, disease := range []string{"measles", "covid-19"} {
		c := newCarrier(t, access.Enforce)
		c.hears(measles)
		c.booth.told("accepted counted", "/v1/registrations", c.rash(2))
		c.hears(outbreakOf(measles, time.Hour, 0))
		c.booth.told("accepted", "/v1/registrations", c.rash(1, "disease", disease))
		c.booth.told("rejected disease_needed", "/v1/registrations", c.swab(2, "pool", "1"))
		c.booth.told("rejected tube_full", "/v1/registrations", c.swab(3, "pool", "1"))
		c.booth.told("conflict tube_shared", "/v1/registrations", c.rash(2))
	}
}

func TestASealedTubeTakesAnotherDiseaseOfItsOwnPerson(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "pool", "1"))
	c.booth.atOnce("/v1/tubes/TUBE1/seal", m{})
	c.booth.told("accepted", "/v1/registrations", c.rash(1, "sampled_at", stamp(-4*time.Hour)))
	c.booth.told("duplicate", "/v1/registrations", c.rash(1))
}

func TestTheLabOfAFindingSeesItsTubeWithoutPeople(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1))
	c.lab.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
	c.lab.told("accepted", "/v1/findings", found())
	c.lab.showsCode("/v1/tubes/TUBE1", false, c.someone(1))
}

func TestASealedTubeOfAnotherDiseaseTakesItsOwnPersonForCovid(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1, "pool", "10"))
	c.booth.atOnce("/v1/tubes/TUBE1/seal", m{})
	c.booth.told("rejected tube_sealed", "/v1/registrations", c.swab(2, "pool", "10"))
	c.booth.told("rejected tube_sealed", "/v1/registrations", c.swab(1, "pool", "1"))
	c.booth.told("accepted", "/v1/registrations", c.swab(1, "pool", "10"))
}
