package api_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
)

// strays counts the strays under the codes that a printed number may have.
func (c *carrier) strays(number string) (count int) {
	c.t.Helper()
	request, _ := json.Marshal(c.api.CodesOf(number))
	for _, handler := range []func(context.Context, []byte) ([]byte, error){c.api.Swabs, api.AssaySwabs(c.api)} {
		answer, err := handler(c.t.Context(), request)
		var swabs []nucleicpb.Swab
		if err != nil || json.Unmarshal(answer, &swabs) != nil {
			c.t.Fatal(err, string(answer))
		}
		for _, s := range swabs {
			if string(s.Person) == string(make([]byte, nucleicpb.PersonSize)) {
				count++
			}
		}
	}
	return count
}

func (c *carrier) wantStrays(number string, want int) {
	c.t.Helper()
	if got := c.strays(number); got != want {
		c.t.Fatalf("%d strays, want %d", got, want)
	}
}

// One run of a machine gives two hospitals' number 17 the same lab and time.
func TestAHeldPositiveEndsOnlyWithItsOwnResend(t *testing.T) {
	for _, by := range []string{"site", "person"} {
		t.Run(by, func(t *testing.T) {
			c := newCarrier(t, access.Observe)
			var rows []m
			for i, site := range []string{"520102-H", "520103-H"} {
				swab := c.swab(i+1, "site", site, "pool", "1")
				c.door.ok("POST", "/v1/registrations", swab)
				rows = append(rows, result("TUBE1", "outcome", "positive", by, swab[by], "held", true))
				c.door.told("rejected held_by_sender", "/v1/results", rows[i])
			}
			for i, row := range rows {
				c.wantStrays("TUBE1", len(rows)-i)
				c.door.told("accepted", "/v1/results", with(row, "held", nil))
			}
			c.wantStrays("TUBE1", 0)
		})
	}
}

func TestAHeldPositiveWithALongNumberEnds(t *testing.T) {
	c, number := newCarrier(t, access.Observe), strings.Repeat("7", 30)
	c.door.ok("POST", "/v1/registrations", c.swab(1, "tube", number))
	c.door.told("rejected held_by_sender", "/v1/results", result(number, "outcome", "positive", "held", true))
	c.wantStrays(number, 1)
	c.door.told("accepted", "/v1/results", result(number, "outcome", "positive"))
	c.wantStrays(number, 0)
}

func TestARejectedPositiveFindingIsAStrayDuringAnOutbreak(t *testing.T) {
	for _, number := range []string{"TUBE1", strings.Repeat("7", 30)} {
		for _, fault := range [][]any{{"value", "99"}, {"reported_at", "soon"}} {
			c := newCarrier(t, access.Observe)
			c.hears(outbreakOf(measles, 24*time.Hour, -time.Hour))
			c.door.ok("POST", "/v1/registrations", c.rash(1, "tube", number))
			c.door.ok("POST", "/v1/findings/batch", m{"rows": []m{with(found("tube", number), fault...)}})
			c.wantStrays(number, 1)
			c.door.told("accepted", "/v1/findings", found("tube", number))
			c.wantStrays(number, 0)
		}
	}
}

func TestARejectedFindingIsNotCountedOutsideAnOutbreak(t *testing.T) {
	c := newCarrier(t, access.Observe)
	c.hears(measles)
	c.door.told("rejected held_by_sender", "/v1/findings", found("held", true))
	c.counts()
}

func TestAFindingBeforeItsSwabWaitsForItsPatient(t *testing.T) {
	for _, pool := range []string{"1", "5"} {
		c := newCarrier(t, access.Observe)
		c.hears(outbreakOf(measles, 24*time.Hour, -time.Hour))
		own := c.rash(1, "site", "520102-H", "pool", pool)
		finding := m{"rows": []m{found("person", own["person"])}}
		c.door.ok("POST", "/v1/findings/batch", finding)
		c.door.ok("POST", "/v1/registrations", c.rash(2, "site", "520103-H"))
		c.wantStrays("TUBE1", 1)
		c.door.ok("POST", "/v1/registrations", own)
		if pool != "1" { // the rest of the pool would miss a finding under one patient's code
			c.wantStrays("TUBE1", 1)
			c.door.ok("POST", "/v1/findings/batch", finding)
		}
		c.wantStrays("TUBE1", 0)
	}
}

func TestAPositiveOfAnotherPatientIsAStrayOnceItsOwnSwabShowsThat(t *testing.T) {
	c := newCarrier(t, access.Observe)
	c.door.ok("POST", "/v1/registrations", c.swab(1, "site", "520102-H", "pool", "1"))
	c.door.told("rejected other_patient", "/v1/results", result("TUBE1", "outcome", "positive", "person", c.someone(2)))
	c.door.ok("POST", "/v1/registrations", c.swab(2, "site", "520103-H", "pool", "1"))
	for n := 1; n <= 2; n++ {
		c.wantStrays("TUBE1", 1)
		c.door.told("accepted", "/v1/results", result("TUBE1", "outcome", "positive", "person", c.someone(n)))
	}
	c.wantStrays("TUBE1", 0)
}

func TestAPositiveThatWaitsForCountedRowsIsAStray(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(measles)
	early := c.rash(1, "pool", "5", "sampled_at", stamp(-9*time.Hour))
	c.booth.told("accepted counted", "/v1/registrations", early)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(2, "pool", "5"))
	c.lab.told("rejected swab_counted", "/v1/findings", found())
	c.wantStrays("TUBE1", 1)
	c.booth.told("accepted", "/v1/registrations", early)
	c.lab.told("rejected report_counted", "/v1/findings", found())
	c.wantStrays("TUBE1", 1)
	c.booth.atOnce("/v1/corrections", c.void(2, "rebind", m{"person": c.someone(2)}))
	c.lab.told("accepted", "/v1/findings", found())
	c.wantStrays("TUBE1", 0)
}

func TestAHeldFindingIsCountedOnlyOnceItIsFixed(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(outbreakOf(measles, 24*time.Hour, -time.Hour))
	c.booth.told("accepted", "/v1/registrations", c.rash(1))
	answer := c.lab.ok("POST", "/v1/findings/batch", m{"rows": []m{found("held", true)}})
	if !strings.Contains(string(answer.body), `"details":{"remark":"positive_held"}`) {
		t.Errorf("the sender is not told of the task: %s", answer.body)
	}
	c.counts()
	c.lab.told("accepted", "/v1/findings", found())
	c.counts("2022-01-19 measles positive 1")
}

// The uploader sends a preliminary positive as a held row with its times, if it has any.
func TestTheFinalPositiveEndsAPreliminaryPositivesTask(t *testing.T) {
	for _, times := range [][]any{nil, {"tested_at", stamp(-2 * time.Hour), "reported_at", stamp(-90 * time.Minute)}} {
		c := newCarrier(t, access.Enforce)
		c.test("")
		c.lab.ok("POST", "/v1/results/batch", m{"rows": []m{with(m{"tube": "TUBE1", "lab": "lab-1", "outcome": "positive", "held": true}, times...)}})
		c.wantStrays("TUBE1", 1)
		c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive"))
		c.wantStrays("TUBE1", 0)
	}
}
