package api_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/nucleic/nucleicpb"
)

// newPartition returns two carriers that cannot reach each other.
func newPartition(t *testing.T) (unicom, mobile *carrier) {
	unicom, mobile = newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
	mobile.proposer.Origin = fact.Origin{Carrier: "mobile", Subsystem: "nucleic", Incarnation: 1}
	return unicom, mobile
}

// reconnect ends a partition, and has both carriers do their background work at once.
func reconnect(unicom, mobile *carrier) {
	unicom.linked, mobile.linked = mobile, unicom
	for range 2 {
		unicom.heal(mobile)
		mobile.heal(unicom)
		unicom.placeWaiting()
		mobile.placeWaiting()
	}
}

// wantPerson checks that a person is in exactly one tube with the number, and that tube's outcome.
func (c *carrier) wantPerson(number string, n int, want string) {
	c.t.Helper()
	var got []string
	for _, code := range c.api.CodesOf(number) {
		var tube struct {
			Tube, Outcome string
			Members       []struct {
				Person string
				Live   bool
			}
		}
		if err := json.Unmarshal(c.do("GET", "/v1/tubes/"+code, nil).body, &tube); err != nil {
			c.t.Fatal(err)
		}
		for _, member := range tube.Members {
			if tube.Tube == code && member.Live && member.Person == c.someone(n) {
				got = append(got, tube.Outcome)
			}
		}
	}
	if !slices.Equal(got, []string{want}) {
		c.t.Errorf("person %d is %v, want %s", n, got, want)
	}
}

func TestAPoolThatAPartitionSplitsGetsOneResult(t *testing.T) {
	for _, outcome := range []string{"positive", "negative"} {
		for _, isReused := range []bool{false, true} {
			t.Run(fmt.Sprint(outcome, " ", isReused), func(t *testing.T) {
				unicom, mobile := newPartition(t)
				if isReused {
					unicom.booth.atOnce("/v1/registrations", unicom.swabAt(9, -30))
					unicom.lab.atOnce("/v1/results", resultAt("negative", -28))
					mobile.heal(unicom)
				}
				unicom.booth.atOnce("/v1/registrations", unicom.swab(1))
				mobile.booth.atOnce("/v1/registrations", mobile.swab(2))
				unicom.lab.atOnce("/v1/results", result("TUBE1", "outcome", outcome, "site", siteB))
				reconnect(unicom, mobile)
				for _, c := range []*carrier{unicom, mobile} {
					c.wantPerson("TUBE1", 1, outcome)
					c.wantPerson("TUBE1", 2, outcome)
					c.showsCode(takenBack, false, "TUBE1")
				}
			})
		}
	}
}

// Goal: a result reaches its whole pool and nobody else.
// Method: two sites register pools with one number, each swab at either carrier of a partition. Each pool's result
// names its site or a patient, and comes at any time before or after the partition ends.
func TestEveryOrderOfAPartitionKeepsPoolsWhole(t *testing.T) {
	for seed := range uint64(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dice := rand.New(rand.NewPCG(seed, 0))
			unicom, mobile := newPartition(t)
			carriers, sites := []*carrier{unicom, mobile}, []string{siteA, siteB}
			outcomes := []string{"positive", "negative"}
			at := map[int]*carrier{}
			for _, n := range dice.Perm(6) {
				at[n] = carriers[dice.IntN(2)]
				[]*door{at[n].boothA, at[n].booth}[n%2].atOnce("/v1/registrations", at[n].swab(n, "site", sites[n%2]))
			}
			reconnectAt := dice.IntN(4)
			for step, n := range dice.Perm(2) {
				if step == reconnectAt {
					reconnect(unicom, mobile)
				}
				row := result("TUBE1", "outcome", outcomes[n], "site", sites[n])
				if dice.IntN(2) == 0 {
					row = with(row, "site", nil, "person", unicom.someone(n))
				}
				at[n].clock.Advance(time.Second)
				at[n].lab.atOnce("/v1/results", row)
			}
			reconnect(unicom, mobile)
			for n := range 6 {
				unicom.wantPerson("TUBE1", n, outcomes[n%2])
			}
		})
	}
}

func TestAPositiveReachesEverySpellingOfItsPool(t *testing.T) {
	for _, spelling := range []string{"Ab12", "AB12", "ab12"} {
		for _, site := range []any{nil, siteB} {
			c := newCarrier(t, access.Enforce)
			c.booth.atOnce("/v1/registrations", c.swab(1, "tube", "Ab12"))
			c.booth.atOnce("/v1/registrations", c.swab(2, "tube", "AB12"))
			c.lab.atOnce("/v1/results", result(spelling, "outcome", "positive", "site", site))
			c.placeWaiting()
			c.wantPerson("ab12", 1, "positive")
			c.wantPerson("ab12", 2, "positive")
		}
	}
}

func TestNobodyIsGatheredIntoATubeAfterItsResult(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.linked = newCarrier(t, access.Enforce)
	c.test("negative")
	c.clock.Advance(time.Minute)
	c.booth.atOnce("/v1/registrations", c.swab(2, "tube", nucleicpb.SiteTube(siteB, "TUBE1")))
	c.placeWaiting()
	c.wantPerson("TUBE1", 2, "pending")
}

func TestBarcodesThatLookLikeSuffixesAreNotGathered(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(1, "tube", "GY01"))
	c.booth.atOnce("/v1/registrations", c.swab(2, "tube", "GY01-00000002"))
	c.lab.atOnce("/v1/results", result("GY01", "outcome", "positive", "person", c.someone(1)))
	c.placeWaiting()
	c.wantPerson("GY01", 2, "pending")
}
