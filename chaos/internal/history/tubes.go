package history

import (
	"cmp"
	"slices"
	"time"

	"qianma/chaos/internal/oracle"
)

// sampling is a tube's sampling time and pool size, as its booth registered them.
type sampling struct {
	at   time.Time
	pool int
}

func (a Args) report() oracle.Report {
	return oracle.Report{Outcome: oracle.Outcome(max(0, slices.Index(oracle.Outcomes, a["outcome"]))), Revision: cmp.Or(a.number("revision"), 1), Status: a["status"]}
}

func (a Args) rebinding() oracle.Rebinding {
	return oracle.Rebinding{Owner: oracle.Person(a["rebind"]), Earlier: time.Duration(a.number("earlier")) * time.Minute, Single: a.number("pool") == 1}
}

func swabs(with ...oracle.Outcome) func(*oracle.Model) []oracle.Target {
	return func(m *oracle.Model) []oracle.Target { return m.Swabs(with...) }
}

var withResult = swabs(oracle.Negative, oracle.Invalid, oracle.Inconclusive, oracle.Conflict, oracle.Positive)

// report sends a lab's result. All results of a tube have the same test time, right after the swab.
func (c *client) report(a Args) reply {
	c.reports[c.step.N] = merge(object{
		"tube": c.name(a["tube"]), "lab": cmp.Or(callers[c.step.By].Unit, "lab-1"), "outcome": a["outcome"], "revision": a.number("revision"),
	})
	tested := c.swabs[a.number("tube")].at.Add(time.Millisecond)
	return c.nucleic("/v1/results", merge(c.reports[c.step.N], object{"status": a["status"], "tested_at": tested, "reported_at": c.now()}))
}

func report(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
	return m.Report(by, a.number("tube"), a.report())
}

var tubeVerbs = []verb{{
	name: "swab", weight: 7, needs: "people site",
	draw: func(d *generator, a Args) string {
		booth := pick(d, "booth-yunyan", "booth-nanming")
		a["people"], a["site"] = d.several(pick(d, 1, 1, 3)), callers[booth].Unit
		return d.mostly(booth, "booth")
	},
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Swab(by, a["site"], a.people())
	},
	send: func(c *client, a Args) reply {
		s := sampling{c.province.Now(), 1}
		if len(a.people()) > 1 {
			s.pool = 10
		}
		c.swabs[c.step.N] = s
		var rows []object
		for _, p := range a.people() {
			rows = append(rows, object{"tube": c.name(c.step.N), "pool": s.pool, "site": a["site"], "person": c.pseudonyms[p], "sampled_at": s.at})
		}
		return c.nucleic("/v1/registrations/batch", object{"rows": rows})
	},
}, {
	name: "receive", weight: 2, needs: "tube",
	draw:  onTarget("tube", swabs(), func(d *generator, _ Args, _ oracle.Target) string { return d.caller("lab") }),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer { return m.Receive(by, a.number("tube")) },
	send: func(c *client, a Args) reply {
		return c.nucleic("/v1/receptions", object{"lab": cmp.Or(callers[c.step.By].Unit, "lab-1"), "tubes": []string{c.name(a["tube"])}, "received_at": c.now()})
	},
}, {
	name: "report", weight: 12, needs: "tube outcome",
	draw: onTarget("tube", swabs(oracle.Pending), func(d *generator, a Args, _ oracle.Target) string {
		d.sometimes(1, a, "outcome", "negative", "negative", "negative", "negative", "positive", "positive", "positive", "inconclusive", "invalid")
		return d.caller("lab")
	}),
	model: report, send: (*client).report,
}, {
	name: "report-again", weight: 4, needs: "tube outcome",
	draw: onTarget("tube", withResult, func(d *generator, a Args, _ oracle.Target) string {
		d.sometimes(1, a, "outcome", "negative", "negative", "positive", "inconclusive", "invalid")
		if d.oneIn(3) {
			d.sometimes(1, a, "status", "corrected", "withdrawn")
		} else {
			d.sometimes(1, a, "revision", 1, 2, 2, 3)
		}
		if a["status"] == "withdrawn" {
			a["outcome"] = ""
		}
		return d.caller("lab")
	}),
	model: report, send: (*client).report,
}, {
	name: "void-result", weight: 2, needs: "tube of",
	draw: onTarget("tube", withResult, func(d *generator, a Args, t oracle.Target) string {
		r, _ := d.pickTarget(a, "of", d.m.Results(t.N))
		return pick(d, d.mostly(r.Maker, "lab"), d.caller("officer", t.Office))
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.VoidResult(by, a.number("tube"), a.number("of"))
	},
	send: func(c *client, a Args) reply {
		return c.nucleic("/v1/corrections", merge(object{"revision": 1, "reason": c.evidence(), "operator": c.step.By}, c.reports[a.number("of")]))
	},
}, {
	name: "void-swab", weight: 3, needs: "tube person",
	draw: onTarget("tube", swabs(), func(d *generator, a Args, t oracle.Target) string {
		a["person"] = string(t.Person)
		d.sometimes(2, a, "rebind", d.person())
		return pick(d, d.mostly(t.Maker, "booth"), d.caller("officer", t.Office))
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.VoidSwab(by, a.number("tube"), a.person(), a.rebinding())
	},
	send: func(c *client, a Args) reply {
		body := object{"tube": c.name(a["tube"]), "person": c.pseudonymOf(a["person"]), "reason": c.evidence(), "operator": c.step.By}
		if s := c.swabs[a.number("tube")]; a["rebind"] != "" {
			body["rebind"] = object{"person": c.pseudonymOf(a["rebind"]), "pool": cmp.Or(a.number("pool"), s.pool), "sampled_at": s.at.Add(-a.rebinding().Earlier)}
		}
		return c.nucleic("/v1/corrections", body)
	},
}, {
	name: "discharge", weight: 5, needs: "tube person",
	draw: onTarget("tube", swabs(oracle.Positive, oracle.Conflict), func(d *generator, a Args, t oracle.Target) string {
		a["person"] = string(t.Person)
		return d.caller("officer", pick(d, t.Office, homes[t.Person]))
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Discharge(by, a.person(), a.number("tube"))
	},
	send: func(c *client, a Args) reply {
		return c.display("/v1/discharges", object{"person": c.pseudonymOf(a["person"]), "tube": c.name(a["tube"]), "evidence": c.evidence()})
	},
}}
