package api_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/internal/domain/identity"
	"qianma/nucleic/api"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

const measles = `"id":"measles","name":{"zh":"麻疹","en":"Measles"},"published_at":1,"tests":[
	{"id":"rna","codes":["48508-6"],"number":{"unit":"Ct","units":["{Ct_value}"],"min":0,"max":50}},
	{"id":"igg","number":{"unit":"titre","min":1,"max":20480}},{"id":"igm"}]`

// outbreakOf is a disease as display lists it, with an outbreak that began a day ago.
func outbreakOf(disease string, until, decided time.Duration) string {
	return fmt.Sprintf(`%s,"outbreaks":[{"id":"o1","from":%d,"until":%d,"decided_at":%d}]`,
		disease, noon.Add(-24*time.Hour).UnixMilli(), noon.Add(until).UnixMilli(), noon.Add(decided).UnixMilli())
}

// hears has every shard take an answer of display, as its leader does.
func (c *carrier) hears(diseases ...string) {
	c.t.Helper()
	answer := `{"diseases":[]}`
	if len(diseases) > 0 {
		answer = `{"diseases":[{` + strings.Join(diseases, "},{") + `}]}`
	}
	for shard := range c.proposer.Shards() {
		news, err := findings.News(c.proposer.State(shard), []byte(answer))
		if err == nil && len(news) > 0 {
			_, err = c.proposer.Propose(c.t.Context(), shard, machine.Proposal{Commands: news})
		}
		if err != nil {
			c.t.Fatal(err)
		}
	}
}

func found(change ...any) m {
	return with(result("TUBE1", "revision", nil, "disease", "measles", "test", "rna", "outcome", "positive"), change...)
}

func (c *carrier) rash(n int, change ...any) m {
	return with(c.swab(n, "disease", "measles", "pool", "1"), change...)
}

// told sends a row and checks its status and code, such as "accepted counted".
func (d *door) told(want, path string, row m) {
	d.t.Helper()
	a := d.ok("POST", path+"/batch", m{"rows": []m{row}})
	got := map[bool]string{true: "duplicate", false: "accepted"}[a.str("duplicate") == "1"]
	if rows := a.json["rows"].([]any); len(rows) > 0 {
		got = fmt.Sprint(rows[0].(m)["status"], " ", rows[0].(m)["code"])
	}
	if got != want {
		d.t.Fatalf("%s: %s, want %s: %s", path, got, want, a.body)
	}
}

func (c *carrier) counts(want ...string) {
	c.t.Helper()
	var got []string
	for _, row := range c.officer.ok("GET", "/v1/findings/counts", nil).json["counts"].([]any) {
		r := row.(m)
		got = append(got, fmt.Sprint(r["day"], " ", r["disease"], " ", r["outcome"], " ", r["count"]))
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		c.t.Fatalf("the counts are %q, want %q", got, want)
	}
}

// holdsNo checks blocks, rows and the audit for the tube and its person.
func (c *carrier) holdsNo(tube string, n int) {
	c.t.Helper()
	person, _ := identity.ParsePerson(c.someone(n))
	all := fmt.Append(nil, c.notes)
	for shard := range c.proposer.Shards() {
		for _, b := range c.proposer.Blocks(shard) {
			_ = b.Facts(func(_ uint64, raw []byte) bool { all = append(all, raw...); return true })
		}
		c.proposer.State(shard).Scan(nil, nil, func(key, value []byte) bool { all = append(append(all, key...), value...); return true })
	}
	if bytes.Contains(all, []byte(tube)) || bytes.Contains(all, person[:]) {
		c.t.Fatalf("%s or its person is stored", tube)
	}
}

func (c *carrier) inTube() (people []string) {
	var swabs []nucleicpb.Swab
	if raw, err := api.AssaySwabs(c.api)(c.t.Context(), []byte(`["TUBE1"]`)); err != nil || json.Unmarshal(raw, &swabs) != nil {
		c.t.Fatalf("a middle store is told %s, %v", raw, err)
	}
	for _, s := range swabs {
		people = append(people, identity.Person(s.Person).String()+" "+s.Division)
	}
	return people
}

func TestAFindingInDoubtIsRefusedWithItsCause(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.lab.told("rejected unknown_test", "/v1/findings", found())
	c.hears(outbreakOf(measles, time.Hour, 0))
	for code, rows := range map[string][]m{
		"unknown_test":       {found("test", "hiv"), found("disease", "covid-19"), found("disease", "")},
		"wrong_unit":         {found("value", "28", "unit", "IU/mL")},
		"value_out_of_range": {found("value", 400), found("value", "-1"), found("value", ">51"), found("test", "igg", "value", "1:40960")},
		"invalid_value":      {found("value", "NaN"), found("value", "28,1"), found("value", true), found("test", "igm", "value", "3"), found("value", strings.Repeat("1", 99))},
		"time_in_future":     {found("reported_at", stamp(time.Hour))},
		"times_out_of_order": {found("tested_at", stamp(-time.Minute))},
		"invalid_outcome":    {found("outcome", nil, "value", "20")},
		"withdrawal_unclear": {found("status", "withdrawn", "tested_at", nil)},
		"scope_forbidden":    {found("lab", "lab-2")},
	} {
		for _, row := range rows {
			if row["outcome"] != nil {
				row["outcome"] = "negative" // a positive would be kept for its task
			}
			c.lab.told("rejected "+code, "/v1/findings", row)
		}
	}
	c.booth.told("rejected unknown_disease", "/v1/registrations", c.rash(1, "disease", "hiv"))
	c.holdsNo("TUBE1", 1)
	c.counts()
	c.version = 1
	c.lab.told("rejected upgrade_unfinished", "/v1/findings", found())
}

// Goal: outside an outbreak nothing but a count is left of a row, however often and wherever it is sent,
// and the same file counts as results once one is declared.
func TestOutsideAnOutbreakOnlyCountsAreKept(t *testing.T) {
	a, b := newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
	for _, c := range []*carrier{a, b} {
		c.hears(measles)
		c.lab.showsCode("/v1/tests", true, `"outbreak":false`, "48508-6", "麻疹")
		c.booth.told("accepted counted", "/v1/registrations", c.rash(1))
		c.lab.told("accepted counted", "/v1/findings", found("value", 21.5))
		c.lab.told("duplicate", "/v1/findings", found("value", 21.5))
	}
	a.heal(b)
	a.holdsNo("TUBE1", 1)
	a.counts("2022-01-19 measles swab 1", "2022-01-19 measles positive 1")

	a.hears(outbreakOf(measles, time.Hour, 0))
	a.lab.showsCode("/v1/tests", true, `"outbreak":true`)
	a.lab.told("rejected swab_counted", "/v1/findings", found("value", 21.5))
	a.booth.told("accepted", "/v1/registrations", a.rash(1))
	a.lab.told("accepted", "/v1/findings", found("value", 21.5))
	a.officer.showsCode("/v1/findings/tubes/TUBE1", true, `"verdict":"positive"`, `"value":"21.5","unit":"Ct"`, a.someone(1))
	a.counts("2022-01-19 measles swab 1", "2022-01-19 measles positive 1")
	a.lab.told("accepted counted", "/v1/findings", found("tube", "TUBE2", "received_at", nil, "tested_at", stamp(-32*24*time.Hour)))

	a.hears(outbreakOf(measles, 0, time.Minute))
	a.hears(outbreakOf(measles, time.Hour, 0)) // a display that is behind
	a.hears()                                  // and one that was emptied
	a.lab.showsCode("/v1/tests", true, `"outbreak":false`, "48508-6")
	a.lab.told("accepted counted", "/v1/findings", found("tube", "TUBE2", "outcome", "negative"))
	a.lab.told("accepted counted", "/v1/findings", found("tube", "TUBE2", "status", "withdrawn", "outcome", nil, "reported_at", stamp(0)))
	a.lab.told("accepted", "/v1/findings", found("status", "corrected", "outcome", "negative", "reported_at", stamp(0)))
	a.holdsNo("TUBE2", 2)
	a.counts("2022-01-19 measles swab 1", "2022-01-19 measles negative 1")
}

func TestWhatWasTakenBackBeforeAnOutbreakStaysSo(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(measles)
	correction := found("status", "corrected", "outcome", "negative", "reported_at", stamp(0))
	c.lab.told("accepted counted", "/v1/findings", found())
	c.lab.told("accepted counted", "/v1/findings", correction)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1))
	c.lab.told("duplicate", "/v1/findings", found())
	c.lab.told("accepted", "/v1/findings", correction)
	c.officer.showsCode("/v1/findings/tubes/TUBE1", false, "positive")
}

func TestOneHandDoesNotClearAFinding(t *testing.T) {
	for _, disease := range []string{"measles", "covid-19"} {
		c := newCarrier(t, access.Enforce)
		c.hears(outbreakOf(measles, time.Hour, 0))
		c.booth.told("accepted", "/v1/registrations", c.rash(1, "disease", disease))
		c.lab.told("accepted", "/v1/findings", found("value", "≤ 20", "unit", "{Ct_value}"))
		c.lab.told("accepted", "/v1/findings", found("test", "igg", "outcome", "negative", "value", "1:160"))
		if last := c.notes[len(c.notes)-1]; !strings.Contains(fmt.Sprint(last), "final_finding of tube TUBE1") || last.Person != c.someone(1) {
			t.Errorf("the audit has %+v", last)
		}
		other := func(change ...any) m {
			return with(found("lab", "lab-2", "reported_at", stamp(-time.Minute)), change...)
		}
		c.lab2.told("accepted nothing_withdrawn", "/v1/findings", other("status", "withdrawn"))
		c.lab2.told("conflict finding_conflict", "/v1/findings", other("status", "corrected", "outcome", "negative"))
		c.lab2.told("accepted positive_stands", "/v1/findings", other("status", "withdrawn", "outcome", nil, "reported_at", stamp(0)))
		c.lab2.showsCode("/v1/findings/tubes/TUBE1", false, "igg", c.someone(1))
		c.officerA.refused(403, "scope_forbidden", "GET", "/v1/findings/tubes/TUBE1", nil)
		rebind := c.void(1, "rebind", m{"person": c.someone(2)})
		c.boothA.refused(403, "scope_forbidden", "POST", "/v1/corrections", rebind)
		c.booth.refused(422, findings.Stands, "POST", "/v1/corrections", rebind)
		c.booth.told("rejected finding_stands", "/v1/registrations", c.rash(1, "disease", disease, "revision", 2, "sampled_at", stamp(0)))

		c.lab.told("accepted", "/v1/findings", found("status", "withdrawn", "reported_at", stamp(-time.Minute)))
		c.lab.told("accepted result_superseded", "/v1/findings", found("reported_at", stamp(-30*time.Minute)))
		c.booth.atOnce("/v1/corrections", rebind)
		if a := c.booth.ok("POST", "/v1/corrections", rebind); a.str("duplicate") != "1" {
			t.Errorf("%s: the repeat is answered %s", disease, a.body)
		}
		c.lab.told("accepted", "/v1/findings", found("status", "corrected", "reported_at", stamp(0)))
		c.booth.told("rejected registration_voided", "/v1/registrations", c.rash(1))
		if got := c.inTube(); len(got) != 1 || got[0] != c.someone(2)+" "+countyB {
			t.Errorf("%s: the tube holds %q", disease, got)
		}
	}
}

func TestAPositiveWhoseSwabWasVoidedBehindACutIsAStray(t *testing.T) {
	a, b := newCarrier(t, access.Enforce), newCarrier(t, access.Enforce)
	a.hears(outbreakOf(measles, time.Hour, 0))
	a.booth.atOnce("/v1/registrations", a.rash(1))
	b.heal(a)
	a.lab.atOnce("/v1/findings", found())
	b.booth.atOnce("/v1/corrections", b.void(1))
	a.heal(b)
	if got := a.inTube(); len(got) != 1 || got[0] != (identity.Person{}).String()+" "+countyB {
		t.Errorf("the tube holds %q", got)
	}
}

func TestASwabForAnotherDiseaseFillsItsTubeAndAwaitsNoResult(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1))
	c.booth.told("duplicate", "/v1/registrations", c.rash(1))
	c.booth.told("rejected tube_full", "/v1/registrations", c.rash(2))
	c.booth.told("rejected pool_mismatch", "/v1/registrations", c.rash(2, "pool", "5"))
	c.booth.atOnce("/v1/tubes/TUBE1/seal", m{"count": 1, "sealed_at": stamp(-4 * time.Hour)})
	c.booth.told("accepted", "/v1/registrations", c.rash(2, "tube", "TUBE2", "pool", "5"))
	c.booth.atOnce("/v1/boxes", m{"box": "B1", "tubes": []string{"TUBE2"}})
	c.booth.atOnce("/v1/tubes/TUBE2/seal", m{})
	c.booth.told("rejected tube_sealed", "/v1/registrations", c.rash(3, "tube", "TUBE2", "pool", "5"))
	c.showsCode("/v1/worklists/registrations-without-result?older_than=0", false, "TUBE")
	c.lab.told("accepted finding_unmatched", "/v1/findings", found("received_at", nil, "tested_at", stamp(-20*time.Hour)))
}

func TestAfterTheEndOfCOVID19ItsRowsAreOnlyCounted(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("negative")
	ended := fmt.Sprintf(`"id":"covid-19","outbreaks":[{"id":"first","from":0,"until":%[1]d,"decided_at":%[1]d}]`, noon.UnixMilli())
	c.hears(ended)
	c.lab.showsCode("/v1/tests", false, "covid")
	c.booth.told("duplicate", "/v1/registrations", c.swab(1))
	c.lab.told("duplicate", "/v1/results", result("TUBE1"))
	c.lab.told("accepted", "/v1/results", result("TUBE1", "status", "corrected", "outcome", "positive", "reported_at", stamp(0)))
	c.booth.told("accepted counted", "/v1/registrations", c.swab(2, "tube", "TUBE2"))
	c.lab.told("accepted counted", "/v1/results", result("TUBE2", "outcome", "positive"))
	c.lab.told("duplicate", "/v1/results", result("TUBE2", "outcome", "positive"))
	c.holdsNo("TUBE2", 2)
	c.counts("2022-01-19 covid-19 swab 1", "2022-01-19 covid-19 positive 1")

	c.hears(ended, outbreakOf(measles, time.Hour, 0)) // a booth need not know what its swabs are tested for
	c.booth.told("accepted", "/v1/registrations", c.swab(2, "tube", "TUBE2"))
	c.lab.told("accepted", "/v1/findings", found("tube", "TUBE2"))
	c.lab.told("accepted counted", "/v1/results", result("TUBE3"))
}

func TestATubeForAnotherDiseaseIsATubeLikeAny(t *testing.T) {
	for name, try := range map[string]func(*carrier){
		"its booth reads it": func(c *carrier) { c.booth.showsCode("/v1/tubes/TUBE1", true, c.someone(1), `"pool":"1"`) },
		"no other reads it":  func(c *carrier) { c.boothA.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil) },
		"no other seals it":  func(c *carrier) { c.boothA.refused(403, "scope_forbidden", "POST", "/v1/tubes/TUBE1/seal", m{}) },
		"it is full":         func(c *carrier) { c.booth.told("rejected tube_full", "/v1/registrations", c.swab(2, "pool", "1")) },
		"it is no pool":      func(c *carrier) { c.booth.told("rejected pool_mismatch", "/v1/registrations", c.swab(2, "pool", "10")) },
		"a lab reads it once it has it": func(c *carrier) {
			c.lab.refused(403, "scope_forbidden", "GET", "/v1/tubes/TUBE1", nil)
			c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{"TUBE1"}, "received_at": stamp(-3 * time.Hour)})
			c.lab.showsCode("/v1/tubes/TUBE1", true, `"disease":"measles"`)
		},
		"one swab in both ways": func(c *carrier) {
			c.booth.told("accepted", "/v1/registrations", c.swab(1, "pool", "1"))
			if members := c.booth.ok("GET", "/v1/tubes/TUBE1", nil).json["members"].([]any); len(members) != 1 {
				c.t.Error(members)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCarrier(t, access.Enforce)
			c.hears(outbreakOf(measles, time.Hour, 0))
			c.booth.told("accepted", "/v1/registrations", c.rash(1))
			try(c)
		})
	}
}

// A middle store learns where a swab was taken from these two kinds alone.
func TestAFindingOrItsSwabSaysTheCounty(t *testing.T) {
	for _, disease := range []string{"measles", "covid-19"} {
		c := newCarrier(t, access.Enforce)
		c.hears(outbreakOf(measles, time.Hour, 0))
		c.booth.told("accepted", "/v1/registrations", c.rash(1, "disease", disease, "division", nil))
		c.lab.told("accepted", "/v1/findings", found())
		var said []byte
		for shard := range c.proposer.Shards() {
			for _, b := range c.proposer.Blocks(shard) {
				_ = b.Facts(func(_ uint64, raw []byte) bool {
					var f nucleicpb.Fact
					if _, _ = f.Decode(raw); f.Kind == nucleicpb.KindSampled || f.Kind == nucleicpb.KindFound && disease != "measles" {
						said = append(said, bytes.ReplaceAll(raw, []byte(siteB), nil)...)
					}
					return true
				})
			}
		}
		if !bytes.Contains(said, []byte(countyB)) {
			t.Errorf("a swab for %s: %q", disease, said)
		}
	}
}

// A listener that is told of no tests omits their results, and acknowledges them.
func TestAProcessThatIsCatchingUpDoesNotSayThatThereIsNothing(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.catchingUp = true
	c.lab.refused(503, "unavailable", "GET", "/v1/tests", nil)
	c.officer.showsCode("/v1/findings/counts", true, `"stale":true`)
	if raw, err := api.AssaySwabs(c.api)(t.Context(), []byte(`["TUBE1"]`)); err == nil {
		t.Errorf("a middle store is told %s", raw)
	}
}

// Goal: a carrier whose groups have no rules version yet sends its clients on. It neither rejects a row for good,
// nor says that no test is published, which would have a lab omit its findings.
func TestACarrierWithoutRulesSendsOtherDiseasesOn(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.version = 0
	c.lab.refused(503, "unavailable", "GET", "/v1/tests", nil)
	c.booth.refused(503, "unavailable", "POST", "/v1/registrations", c.rash(1))
	for _, path := range []string{"/v1/findings/batch", "/v1/findings/check"} {
		c.lab.refused(503, "unavailable", "POST", path, m{"rows": []m{found()}})
	}
}

// Goal: whoever sends a withdrawn positive again is told that it does not count.
func TestARepeatOfAWithdrawnFindingIsSuperseded(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.hears(outbreakOf(measles, time.Hour, 0))
	c.booth.told("accepted", "/v1/registrations", c.rash(1))
	c.lab.told("accepted", "/v1/findings", found())
	c.lab.told("duplicate", "/v1/findings", found())
	c.lab.told("accepted", "/v1/findings", found("status", "withdrawn"))
	c.lab.told("accepted result_superseded", "/v1/findings", found())
	if a := c.lab.ok("POST", "/v1/findings/batch", m{"rows": []m{found(), found("status", "withdrawn")}}); a.str("duplicate") != "2" {
		t.Errorf("a repeat of both is answered %s", a.body)
	}
	c.lab.told("accepted", "/v1/findings", found("status", "corrected", "reported_at", stamp(0)))
	c.lab.told("duplicate", "/v1/findings", found())
}

// Goal: an amendment before an outbreak also holds where it repeats the time of its report.
func TestACountedAmendmentMayRepeatItsTime(t *testing.T) {
	for _, amendment := range []m{found("status", "withdrawn"), found("status", "corrected", "outcome", "negative")} {
		c := newCarrier(t, access.Enforce)
		c.hears(measles)
		c.lab.told("accepted counted", "/v1/findings", found())
		c.lab.told("accepted counted", "/v1/findings", amendment)
		c.hears(outbreakOf(measles, time.Hour, 0))
		c.booth.told("accepted", "/v1/registrations", c.rash(1))
		c.lab.told("duplicate", "/v1/findings", found())
	}
}
