package api_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
)

func TestSwabsSayWhoIsInATubeAndWhere(t *testing.T) {
	for _, site := range []string{"520102-01", "520102001-01", "520102001000-01"} {
		d := newDoor(t, 4)
		d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1, "site", site))
		raw, err := d.api.Swabs(t.Context(), []byte(`["TUBE0","TUBE1"]`))
		var swabs []nucleicpb.Swab
		if err != nil || json.Unmarshal(raw, &swabs) != nil || len(swabs) != 1 {
			t.Fatalf("%s, %v", raw, err)
		}
		if s := swabs[0]; s.Tube != "TUBE1" || identity.Person(s.Person).String() != d.someone(1) || s.Division != "520102" {
			t.Errorf("%+v", s)
		}
	}
}

// Goal: a swab's place is told without its pool, and a swab that is not the asked person's is still found.
func TestPlacesOfSwabs(t *testing.T) {
	d := newDoor(t, 4)
	for n, county := range []string{"520102", "520103", "520111"} {
		d.ok("POST", "/v1/registrations", d.registration("TUBE1", n, "division", county, "sampled_at", stamp(-time.Duration(n+1)*time.Minute), "pool", "10"))
	}
	var all []nucleicpb.Swab
	if raw, err := d.api.Swabs(t.Context(), []byte(`["TUBE1"]`)); err != nil || json.Unmarshal(raw, &all) != nil || len(all) != 3 {
		t.Fatalf("%s, %v", raw, err)
	}
	ask := func(person []byte, at int64) (got []nucleicpb.Swab) {
		request, _ := json.Marshal([]nucleicpb.Swab{{Tube: "TUBE1", Person: person, SampledAt: at}})
		if raw, err := d.api.Places(t.Context(), request); err != nil || json.Unmarshal(raw, &got) != nil {
			t.Fatalf("%s, %v", raw, err)
		}
		return got
	}
	for _, s := range all {
		if got := ask(s.Person, s.SampledAt); len(got) != 1 || got[0].Division != s.Division || got[0].SampledAt != s.SampledAt {
			t.Errorf("%+v, want %+v", got, s)
		}
	}
	if got := ask(all[0].Person, all[1].SampledAt); len(got) != 3 {
		t.Errorf("at another's time: %+v", got)
	}
	d.ok("POST", "/v1/corrections", m{"tube": "TUBE1", "person": identity.Person(all[0].Person).String(), "reason": "wrong card", "operator": "op-1"})
	if got := ask(all[0].Person, all[0].SampledAt); slices.ContainsFunc(got, func(s nucleicpb.Swab) bool { return s.SampledAt == all[0].SampledAt }) {
		t.Errorf("a void swab: %+v", got)
	}
}

// Goal: a county is told where void swabs leave in doubt whose a positive is, and nowhere else.
// Method: a mobile site uses a label in 520102 yesterday, and in 520103 today, where a swab is corrected.
func TestAPositiveBehindVoidSwabsIsAStray(t *testing.T) {
	for name, c := range map[string]struct {
		tested  bool          // yesterday's use was
		mate    time.Duration // so much later somebody else was swabbed today; 0: nobody
		rebind  bool
		outcome string
		want    []string
	}{
		"it is nobody's":               {tested: true, outcome: "positive", want: []string{"520103"}},
		"it may be yesterday's":        {outcome: "positive", want: []string{"520102", "520103"}},
		"yesterday's are shown it too": {mate: time.Second, outcome: "positive", want: []string{"520102"}},
		"a later swab counts":          {mate: 10 * time.Minute, outcome: "positive", want: []string{"520102"}},
		"a result tells them apart":    {tested: true, mate: time.Second, outcome: "positive"},
		"the swab has its owner":       {rebind: true, outcome: "positive", want: []string{"520102"}},
		"and yesterday's were tested":  {tested: true, rebind: true, outcome: "positive"},
		"a negative":                   {tested: true, outcome: "negative"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDoor(t, 4)
			swab := func(n int, county string, at time.Duration) {
				d.ok("POST", "/v1/registrations", d.registration("TUBE1", n, "division", county, "sampled_at", stamp(at), "pool", "10"))
			}
			report := func(outcome string, at time.Duration) {
				d.ok("POST", "/v1/results", result("TUBE1", "outcome", outcome, "received_at", stamp(at), "tested_at", stamp(at), "reported_at", stamp(at)))
			}
			if swab(1, "520102", -30*time.Hour); c.tested {
				report("negative", -26*time.Hour)
			}
			if swab(2, "520103", -6*time.Hour); c.mate != 0 {
				swab(3, "520103", c.mate-6*time.Hour)
			}
			report(c.outcome, -2*time.Hour)
			void := m{"tube": "TUBE1", "person": d.someone(2), "reason": "wrong card", "operator": "op-1"}
			if c.rebind {
				void["rebind"] = m{"person": d.someone(4)}
			}
			d.ok("POST", "/v1/corrections", void)
			if got := strayCounties(t, d); !slices.Equal(got, c.want) {
				t.Errorf("strays in %v, want %v", got, c.want)
			}
		})
	}
}

func strayCounties(t testing.TB, d *door) (counties []string) {
	t.Helper()
	raw, err := d.api.Swabs(t.Context(), []byte(`["TUBE1"]`))
	var swabs []nucleicpb.Swab
	if err != nil || json.Unmarshal(raw, &swabs) != nil {
		t.Fatalf("%s, %v", raw, err)
	}
	for _, s := range swabs {
		if identity.Person(s.Person) == (identity.Person{}) {
			counties = append(counties, s.Division)
		}
	}
	return counties
}

// Goal: a county is told where the people of an untested use may be shown the next one's positive.
// Method: a mobile site uses a label in 520102 30 hours ago, and again. Times are hours from now.
func TestAPositiveThatMayBeOfAnotherUseIsAStray(t *testing.T) {
	const here, there = "520102", "520103"
	both := []string{"520102", "520103"}
	for name, c := range map[string]struct {
		county                  string
		swabs                   []float64 // of the second person, by revision
		received, tested, again float64   // the positive; a negative, if not 0
		want                    []string
	}{
		"one use at one site":               {here, []float64{-25}, -20, -20, 0, nil},
		"tested just before the next swab":  {there, []float64{-6}, -6.5, -6.5, 0, both},
		"and the next use has its own":      {there, []float64{-6}, -6.5, -6.5, -2, nil},
		"and received long before":          {there, []float64{-6}, -20, -6.5, 0, nil},
		"tested long before the next swab":  {there, []float64{-6}, -8, -8, 0, nil},
		"a revision moves a swab out":       {there, []float64{-23, -16}, -2, -2, 0, both[:1]},
		"the same time without a revision":  {there, []float64{-16}, -2, -2, 0, both[:1]},
		"a revision that is far from it":    {there, []float64{-6, -5}, -2, -2, 0, both[:1]},
		"a revision after the first's test": {there, []float64{-23, -16}, -2, -2, -27, nil},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDoor(t, 4)
			at := func(hours float64) string { return stamp(time.Duration(hours * float64(time.Hour))) }
			d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1, "division", here, "sampled_at", at(-30), "pool", "10"))
			for i, hours := range c.swabs {
				d.ok("POST", "/v1/registrations", d.registration("TUBE1", 2, "division", c.county, "sampled_at", at(hours), "pool", "10", "revision", i+1))
			}
			if c.again != 0 {
				d.ok("POST", "/v1/results", result("TUBE1", "outcome", "negative", "received_at", at(c.again), "tested_at", at(c.again), "reported_at", at(c.again)))
			}
			d.ok("POST", "/v1/results", result("TUBE1", "outcome", "positive", "received_at", at(c.received), "tested_at", at(c.tested), "reported_at", at(-1)))
			if got := strayCounties(t, d); !slices.Equal(got, c.want) {
				t.Errorf("strays in %v, want %v", got, c.want)
			}
		})
	}
}

func TestAShardThatIsBeingFilledCallsNoTubeEmpty(t *testing.T) {
	d := newDoor(t, 1)
	d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1))
	for tubes, refused := range map[string]bool{`["TUBE1"]`: false, `["TUBE1","TUBE2"]`: true} {
		d.proposer.Refuse(1, problem.New(problem.Unavailable, "being filled", "wait"))
		if raw, err := d.api.Swabs(t.Context(), []byte(tubes)); problem.Is(err, problem.Unavailable) != refused {
			t.Errorf("%s: %s, %v", tubes, raw, err)
		}
	}
}

func TestASwabThatWasAnothersSaysSo(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	booth := c.as("gy", countyB, siteB, access.Booth)
	booth.atOnce("/v1/registrations", c.swab(1, "site", siteB, "pool", 1))
	for _, rebound := range []bool{false, true} {
		if rebound {
			booth.atOnce("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(2)}))
		}
		var swabs []nucleicpb.Swab
		if raw, err := c.api.Swabs(t.Context(), []byte(`["TUBE1"]`)); err != nil || json.Unmarshal(raw, &swabs) != nil || swabs[0].Reassigned != rebound {
			t.Errorf("%s, %v", raw, err)
		}
	}
}
