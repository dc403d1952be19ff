package api_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/internal/contract/particulars"
)

// codesOf returns the codes that an officer finds for a printed number.
func (d *door) codesOf(number string) (codes []string) {
	var found struct{ Tubes []struct{ Tube string } }
	if err := json.Unmarshal([]byte(d.get("/v1/tubes?printed="+number)), &found); err != nil {
		d.t.Fatal(err)
	}
	for _, t := range found.Tubes {
		codes = append(codes, t.Tube)
	}
	return codes
}

// Method: the other carrier cannot be reached, so a result that names its site moves its specimen.
func TestAMovedSwabKeepsItsParticularsAndItsNumber(t *testing.T) {
	c := newSealing(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.byName())
	c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "positive", "site", siteB))
	codes := c.codesOf("TUBE1")
	if len(codes) != 1 || codes[0] == "TUBE1" {
		t.Fatalf("the number finds %v", codes)
	}
	c.showsCode("/v1/tubes/"+codes[0], true, c.person.String(), "positive")
	asked, _ := json.Marshal([]particulars.Query{{Person: c.person, Barcode: codes[0]}})
	var found []particulars.Found
	raw, err := c.api.Particulars(t.Context(), asked)
	if err != nil || json.Unmarshal(raw, &found) != nil || len(found) != 1 || found[0].Sealed.Fields() != cardNamed.Fields() {
		t.Errorf("the moved swab has the particulars %s, %v", raw, err)
	}
	c.booth.showsCode("/v1/tubes/TUBE1", true, "positive")
	c.booth.ok("POST", "/v1/registrations", c.byName())
	c.booth.waits("/v1/corrections", c.void(1, "person", c.person.String()))
}

func TestAResultWaitsForItsPatientsSwab(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.linked = newCarrier(t, access.Enforce)
	c.lab.ok("POST", "/v1/results", result("TUBE1", "outcome", "positive", "person", c.someone(2)))
	c.boothA.atOnce("/v1/registrations", c.swab(1, "site", siteA))
	c.booth.atOnce("/v1/registrations", c.swab(2))
	c.placeWaiting()
	c.boothA.showsCode("/v1/tubes/TUBE1", false, "positive")
	c.booth.showsCode("/v1/tubes/TUBE1", true, c.someone(2), "positive")
	c.showsCode("/v1/worklists/results-without-registration", false, "TUBE1")
}

// The result names nothing but a number, and comes between two sites' swabs.
func TestALateSwabOfAnotherSitePutsAPositiveInDoubt(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.linked = newCarrier(t, access.Enforce)
	c.test("positive")
	c.clock.Advance(time.Minute)
	c.boothA.atOnce("/v1/registrations", c.swab(2, "site", siteA))
	if got := strayCounties(t, c.door); !slices.Contains(got, countyA) || !slices.Contains(got, countyB) {
		t.Errorf("strays in %v", got)
	}
	c.lab2.atOnce("/v1/results", result("TUBE1", "lab", "lab-2", "site", siteA))
	if got := strayCounties(t, c.door); len(got) > 0 {
		t.Errorf("strays in %v after both have their results", got)
	}
}
