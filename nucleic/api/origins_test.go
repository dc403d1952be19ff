package api_test

import (
	"testing"

	"qianma/cluster/access"
)

func TestAPersonLearnsTheSiteAndLabOfTheirOwnSwabsOnly(t *testing.T) {
	const path = "/v1/results/origins"
	c := newCarrier(t, access.Enforce)
	of := func(n int) m { return m{"person": c.someone(n), "tubes": []string{"TUBE1", "", "NO-SUCH-TUBE"}} }
	c.test("")
	wantIn(t, c.phone(1).ok("POST", path, of(1)), `"site":"`+siteB+`","labs":[]`)

	c.lab.atOnce("/v1/results", result("TUBE1", "outcome", "negative"))
	wantIn(t, c.phone(1).ok("POST", path, of(1)), `"labs":["lab-1"]`)
	for id, name := range map[string]string{siteB: "甲秀楼", "lab-1": "第一检验所"} {
		c.officer.ok("POST", "/v1/sites", m{"site": id, "name": name, "division": countyB})
	}
	wantIn(t, c.phone(1).ok("POST", path, of(1)), `"site":"甲秀楼","labs":["第一检验所"]`)

	wantIn(t, c.phone(2).ok("POST", path, of(2)), `"origins":[]`)
	c.phone(2).refused(403, "scope_forbidden", "POST", path, of(1))
}
