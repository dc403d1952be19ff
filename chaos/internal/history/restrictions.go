package history

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/catalog"
)

var reasons = []any{"confirmed", "close_contact", "close_contact", "secondary_contact", "control_zone", "spacetime", "missed_test"}

// order draws the arguments of a restriction, and returns the caller.
func (d *generator) order(a Args) string {
	office := pick(d, d.offices...)
	by := d.caller("officer", office)
	if callers[by].Office != office || d.oneIn(2) {
		a["source"] = string(office)
	}
	d.sometimes(1, a, "reason", reasons...)
	d.sometimes(1, a, "reference", "A", "A", "B")
	d.sometimes(6, a, "level", oracle.Yellow, oracle.Orange, oracle.Red, oracle.Purple)
	d.sometimes(5, a, "hours", 24, 96, 720)
	d.sometimes(3, a, "negatives", 1, 2)
	return by
}

func (a Args) order() oracle.Order {
	return oracle.Order{
		Source: oracle.Office(a["source"]), Reference: a["reference"], Reason: a["reason"],
		Level: levelOf(a["level"]), Hours: a.number("hours"), Negatives: a.number("negatives"),
		Case: cmp.Or(a["evidence"], "train"), Contact: a.number("contact"), Anew: a["anew"] != "", Adds: a["adds"] != "", Territory: a["territory"] != "",
	}
}

func (a Args) person() oracle.Person { return oracle.Person(a["person"]) }

func (a Args) people() (out []oracle.Person) {
	for _, name := range a.list("people") {
		out = append(out, oracle.Person(name))
	}
	return out
}

// reference returns a reference that is unique to the history. A handed-over reference begins with the sending office.
func (c *client) reference(name string) string {
	if office, own, handed := strings.Cut(name, "/"); handed {
		return office[:6] + strings.TrimSuffix(office[6:], "000") + "/" + c.reference(own)
	}
	return c.name(name)
}

// row returns the JSON of an order for a person, as used by both a restriction and a list's row.
func (c *client) row(p oracle.Person, o oracle.Order) object {
	row := object{"person": c.pseudonyms[p], "reason": o.Reason, "source": string(o.Source)}
	if o.Reference != "" {
		row["reference"] = c.reference(o.Reference)
	}
	if o.Level != oracle.Green {
		row["level"] = o.Level.String()
	}
	if o.Hours != 0 {
		row["until"] = c.province.Now().Add(time.Duration(o.Hours) * time.Hour)
	}
	if o.Anew {
		row["from"] = c.province.Now().Add(-time.Millisecond) // a start equal to the upload time counts as omitted
	}
	if o.Contact != 0 {
		row["last_contact"] = c.model.EndOfDay(o.Contact)
	}
	if o.Adds {
		row["adds"] = true
	}
	if o.Territory {
		row["territory"], row["division"] = string(o.Source), string(homes[p])
	}
	if o.Negatives != 0 {
		row["ends_with"] = object{"negatives": o.Negatives}
	}
	return merge(row)
}

// restriction returns the id of the restriction that step n imposed on a person, under any of their documents.
func (c *client) restriction(p oracle.Person, n int) string {
	var held struct {
		Restrictions []struct{ ID, State, Source, Reference, Evidence, List string }
	}
	c.lookUp("/v1/restrictions?person="+c.pseudonyms[c.model.DocumentOf(p, n)], &held)
	for _, r := range held.Restrictions {
		lead, matched := c.matches[n]
		found := r.Reference == c.reference(lead.Reference) && slices.Contains([]string{r.Reference, "train", "bus"}, r.Evidence) // it keeps a list's case
		single := r.Evidence == c.name(n) || matched && found && officeOf(r.Source) == lead.Source
		if r.State == "in_force" && (r.List == "" && single || r.List != "" && r.List == c.lists[n]) {
			return r.ID
		}
	}
	c.err = cmp.Or(c.err, fmt.Errorf("GET /v1/restrictions of %s lacks that of step %d", p, n))
	return ""
}

var restrictionVerbs = []verb{{
	name: "restrict", weight: 6, needs: "person reason",
	draw: func(d *generator, a Args) string {
		a["person"] = d.person()
		by := d.order(a)
		if d.oneIn(3) || d.m.IsCut() && d.oneIn(3) {
			delete(a, "reference")
		}
		if d.oneIn(3) {
			a["source"] = cmp.Or(a["source"], string(callers[by].Office))
			delete(a, "negatives")
			return "rule-service"
		}
		return by
	},
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Restrict(by, a.person(), a.order())
	},
	send: func(c *client, a Args) reply {
		fields := object{"from": c.now()}
		if callers[c.step.By].Is("rules") {
			fields = object{"operator": c.step.By, "rule": c.rules.name, "rule_version": uint(c.rules.version(c.model.RulesInForce()))}
		}
		body := merge(c.row(a.person(), a.order()), fields, object{"evidence": c.evidence()})
		answer := c.display("/v1/restrictions", body)
		c.sent[c.step.N] = request{c.key, body}
		return answer
	},
}, {
	name: "restrict-again", weight: 30, needs: "proposal",
	draw: onTarget("proposal", (*oracle.Model).HiddenRestrictions, func(d *generator, _ Args, p oracle.Target) string { return pick(d, p.Maker, p.Maker, "lab-1") }),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.RestrictAgain(by, a.number("proposal"))
	},
	send: func(c *client, a Args) reply {
		first := c.sent[a.number("proposal")]
		c.key, c.repeat = first.key, true
		return c.display("/v1/restrictions", first.body)
	},
}, {
	name: "repeat-rule", needs: "of",
	draw: onTarget("of", (*oracle.Model).RuleRows, func(d *generator, _ Args, _ oracle.Target) string {
		return pick(d, "rule-service", "rule-service", "lab-1")
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.RepeatRule(by, a.number("of"))
	},
	send: func(c *client, a Args) reply { return c.display("/v1/restrictions", c.sent[a.number("of")].body) },
}, {
	name: "release", weight: 3, needs: "person of",
	draw: onTarget("of", (*oracle.Model).Restrictions, func(d *generator, a Args, r oracle.Target) string {
		a["person"] = string(r.Person)
		return d.caller("officer", r.Office)
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Release(by, a.person(), a.number("of"))
	},
	send: func(c *client, a Args) reply {
		ids := []string{c.restriction(a.person(), a.number("of"))}
		return c.display("/v1/releases", object{"person": c.pseudonymOf(a["person"]), "restrictions": ids, "reason": "mistake", "evidence": c.evidence()})
	},
}}

func waitingLists(m *oracle.Model) []oracle.Target { return m.Lists(true) }
func listsInForce(m *oracle.Model) []oracle.Target { return m.Lists(false) }

// sendRows sends the rows of a list.
func (c *client) sendRows(n int, people []oracle.Person) reply {
	order, _ := c.model.OrderOf(n)
	var rows []object
	for _, p := range people {
		rows = append(rows, merge(c.row(p, order), object{"list": c.lists[n], "evidence": order.Case}))
	}
	return c.display("/v1/lists/rows/batch", object{"rows": rows})
}

// upload opens the current step's list, for the file that the step numbered file first sent, and sends its rows.
func (c *client) upload(file int, o oracle.Order, people []oracle.Person) reply {
	opened := c.display("/v1/lists", merge(object{"source": string(o.Source), "reference": c.reference(o.Reference), "reason": o.Reason, "upload": c.name(file)}))
	if opened.answer() == oracle.Refused {
		return opened
	}
	c.lists[c.step.N] = path.Base(opened.location)
	sent := c.sendRows(c.step.N, people)
	if o.Territory {
		var shown struct {
			HandedOver []struct{ List string } `json:"handed_over"`
		}
		c.lookUp("/v1/lists/"+c.lists[c.step.N], &shown)
		for _, handed := range shown.HandedOver {
			c.lists[-c.step.N] = handed.List
		}
	}
	return sent
}

// lead sends a lead for the step, and records its task.
func (c *client) lead(a Args, send func(object) reply) reply {
	list := c.lists[a.number("list")]
	sent := send(object{"rows": []object{{"list": list, "phone": fmt.Sprint(13900000000 + c.step.N), "division": a["in"]}}})
	if sent.answer() == oracle.Done {
		c.leads[c.step.N] = c.openLead(a, func(task string) bool { return !slices.Contains(slices.Collect(maps.Values(c.leads)), task) })
	}
	return sent
}

// openLead waits until the step's carrier lists an open lead whose task satisfies fits, and returns that task.
func (c *client) openLead(a Args, fits func(task string) bool) (task string) {
	c.err = cmp.Or(c.err, c.province.Until(func() error {
		var owed struct {
			Tasks []struct{ Task, List, Division string }
		}
		c.lookUp("/v1/tasks?kind=lead&state=open&division="+a["in"], &owed)
		for _, t := range owed.Tasks {
			if task = t.Task; t.List == c.lists[a.number("list")] && t.Division == a["in"] && fits(task) {
				return nil
			}
		}
		return cmp.Or(c.err, errors.New("GET /v1/tasks lacks the lead"))
	}))
	return task
}

// match has the step's officer claim a lead and identify its person. If the step names no lead, it sends one first.
func (c *client) match(a Args) reply {
	c.matches[c.step.N], _ = c.model.OrderOf(a.number("list"))
	if a["lead"] == "" {
		c.must(c.lead(a, func(body object) reply { return c.send(clerk, catalog.Display, "/v1/leads/batch", body) }))
	}
	task := c.openLead(a, func(task string) bool { return task == c.leads[cmp.Or(a.number("lead"), c.step.N)] })
	if claimed := c.display("/v1/tasks/batch", object{"rows": []object{{"task": task, "act": "claimed"}}}); claimed.answer() == oracle.Refused {
		return claimed
	}
	return c.display("/v1/leads/match", merge(object{"task": task, "person": c.pseudonymOf(a["person"]), "level": a["level"]}))
}

var listVerbs = []verb{{
	name: "upload", weight: 7, needs: "people reason reference",
	draw: func(d *generator, a Args) string {
		a["people"] = d.several(3)
		d.sometimes(3, a, "evidence", "bus")
		d.sometimes(5, a, "territory", "yes")
		today := d.m.Today()
		d.sometimes(3, a, "contact", today, today, today-1, today-6)
		if before := pick(d, d.m.Lists(d.oneIn(4))...); before.N != 0 && !d.oneIn(3) { // a list's next version, even while it is pending
			order, people := d.m.OrderOf(before.N)
			a["source"], a["reference"], a["reason"] = string(order.Source), order.Reference, order.Reason
			if p := string(pick(d, d.m.Documents(pick(d, people...))...)); p != "" && !strings.Contains(a["people"]+",", p+",") {
				a["people"] += "," + p
			}
			if order.Contact != 0 && !d.oneIn(4) {
				a["contact"] = fmt.Sprint(order.Contact)
			}
			d.sometimes(4, a, "anew", "yes")
			d.sometimes(4, a, "adds", "yes")
			d.sometimes(4, a, "level", oracle.Orange)
			d.sometimes(6, a, "reason", reasons...)
			return d.caller("officer", order.Source)
		}
		return d.order(a)
	},
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Upload(by, a.people(), a.order())
	},
	send: func(c *client, a Args) reply {
		return c.upload(c.step.N, a.order(), a.people())
	},
}, {
	name: "upload-again", weight: 12, needs: "list",
	draw: onTarget("list", (*oracle.Model).Hidden, func(d *generator, _ Args, l oracle.Target) string {
		return pick(d, l.Maker, d.caller("officer", l.Office))
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.UploadAgain(by, a.number("list"))
	},
	send: func(c *client, a Args) reply {
		order, people := c.model.OrderOf(a.number("list"))
		return c.upload(a.number("list"), order, people)
	},
}, {
	name: "drop-row", weight: 2, needs: "list person",
	draw: onTarget("list", waitingLists, func(d *generator, a Args, l oracle.Target) string {
		_, people := d.m.OrderOf(l.N)
		a["person"] = cmp.Or(string(pick(d, people...)), d.person())
		return d.mostly(l.Maker, "officer")
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Drop(by, a.number("list"), a.person())
	},
	send: func(c *client, a Args) reply {
		return c.display("/v1/lists/"+c.lists[a.number("list")]+"/rows/withdrawal", object{"person": c.pseudonymOf(a["person"])})
	},
}, {
	name: "add-rows", weight: 4, needs: "list people",
	draw: onTarget("list", waitingLists, func(d *generator, a Args, l oracle.Target) string {
		a["people"] = d.several(2)
		return pick(d, "chief-yunyan", d.caller("officer", l.Office)) // chief-yunyan could also approve the list
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Add(by, a.number("list"), a.people())
	},
	send: func(c *client, a Args) reply { return c.sendRows(a.number("list"), a.people()) },
}, {
	name: "lead", weight: 2, needs: "list in",
	draw: func(d *generator, a Args) string {
		return onTarget("list", pick(d, waitingLists, listsInForce), func(d *generator, a Args, l oracle.Target) string {
			a["in"] = string(pick(d, l.Office, l.Office, yunyan, nanming))
			return d.caller("officer", l.Office)
		})(d, a)
	},
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Lead(by, a.number("list"), oracle.Office(a["in"]))
	},
	send: func(c *client, a Args) reply {
		return c.lead(a, func(body object) reply { return c.display("/v1/leads/batch", body) })
	},
}, {
	name: "match", weight: 3, needs: "list in person",
	draw: func(d *generator, a Args) string {
		if x, ok := d.pickTarget(a, "lead", d.m.Leads()); ok && !d.oneIn(4) {
			a["list"], a["in"] = fmt.Sprint(d.m.ListOf(x.N)), string(x.Office)
		} else if l, ok := d.pickTarget(a, "list", pick(d, waitingLists, listsInForce)(d.m)); ok {
			delete(a, "lead")
			a["in"] = string(pick(d, l.Office, yunyan, nanming))
		} else {
			return ""
		}
		_, people := d.m.OrderOf(a.number("list"))
		a["person"] = cmp.Or(string(pick(d, append(people, "", "", "")...)), d.person())
		d.sometimes(4, a, "level", oracle.Yellow, oracle.Purple)
		return d.caller("officer", oracle.Office(a["in"]))
	},
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.Match(by, a.number("list"), oracle.Office(a["in"]), a.number("lead"), a.person(), levelOf(a["level"]))
	},
	send: (*client).match,
}, {
	name: "approve-list", weight: 14, needs: "list",
	draw: onTarget("list", waitingLists, func(d *generator, _ Args, l oracle.Target) string {
		if l.Maker != "chief-yunyan" && d.m.HasSent("chief-yunyan", l.N) && d.oneIn(2) {
			return "chief-yunyan"
		}
		return pick(d, "chief-yunyan", d.caller("approver", l.Office), d.caller("approver", l.Office), d.caller("approver", l.Office))
	}),
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.ApproveList(by, a.number("list"))
	},
	send: func(c *client, a Args) reply {
		list := "/v1/lists/" + c.lists[a.number("list")]
		var shown struct{ Rows int }
		c.send(clerk, catalog.Display, list, nil).into(c, &shown)
		return c.display(list+"/approval", object{"rows": shown.Rows})
	},
}, {
	name: "withdraw-list", weight: 3, needs: "list",
	draw: func(d *generator, a Args) string {
		all := pick(d, waitingLists, listsInForce, listsInForce, listsInForce)
		return onTarget("list", all, func(d *generator, _ Args, l oracle.Target) string {
			return pick(d, l.Maker, d.caller("officer", l.Office))
		})(d, a)
	},
	model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
		return m.WithdrawList(by, a.number("list"))
	},
	send: func(c *client, a Args) reply {
		return c.display("/v1/lists/"+c.lists[a.number("list")]+"/withdrawal", object{"reason": "wrong file", "evidence": c.evidence()})
	},
}}
