package history

import (
	"cmp"
	"fmt"
	"strings"

	"qianma/chaos/internal/oracle"
)

// linkVerb returns a verb that links or unlinks two documents.
func linkVerb(name, route string, weight int, draw func(*generator) [2]oracle.Person) verb {
	return verb{
		name: name, weight: weight, needs: "person other",
		draw: func(d *generator, a Args) string {
			pair := draw(d)
			a["person"], a["other"] = string(pair[0]), string(pair[1])
			return d.caller("officer", homes[pair[d.IntN(2)]])
		},
		model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
			return m.Join(by, a.person(), oracle.Person(a["other"]), name == "part")
		},
		send: func(c *client, a Args) reply {
			return c.display(route, object{"person": c.pseudonymOf(a["person"]), "other": object{"person": c.pseudonymOf(a["other"])}, "evidence": c.evidence()})
		},
	}
}

// drawOwnRequest draws a person and returns the caller, who is usually that person.
func drawOwnRequest(d *generator, a Args) string {
	a["person"] = d.person()
	return d.mostly(a["person"], "citizen")
}

// appeal returns the id of the appeal that a step filed with an office.
func (c *client) appeal(a Args) string {
	var held struct {
		Appeals []struct{ Appeal, Person, Division, Reference string }
	}
	c.lookUp("/v1/appeals?person="+c.pseudonymOf(a["person"]), &held)
	for _, x := range held.Appeals {
		if x.Reference == c.name(a["appeal"]) && x.Person == c.pseudonymOf(a["person"]) && string(officeOf(x.Division)) == a["office"] {
			return x.Appeal
		}
	}
	c.err = cmp.Or(c.err, fmt.Errorf("GET /v1/appeals lacks the appeal, and has %v", held.Appeals))
	return ""
}

var peopleVerbs = []verb{
	linkVerb("join", "/v1/joins", 3, func(d *generator) [2]oracle.Person {
		return pick(d, [2]oracle.Person{"an", "an2"}, [2]oracle.Person{"cai2", "cai"}, [2]oracle.Person{pick(d, people...), pick(d, people...)})
	}),
	linkVerb("part", "/v1/partings", 1, func(d *generator) [2]oracle.Person { return pick(d, d.m.Joins()...) }),
	{
		name: "move", weight: 1, needs: "person to",
		draw: func(d *generator, a Args) string {
			d.sometimes(1, a, "to", yunyan, nanming)
			return drawOwnRequest(d, a)
		},
		model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
			return m.Move(by, a.person(), oracle.Office(a["to"]))
		},
		send: func(c *client, a Args) reply {
			return c.display("/v1/citizens", c.application(a.person(), oracle.Office(a["to"])))
		},
	}, {
		name: "declare", weight: 2, needs: "person what",
		draw: func(d *generator, a Args) string {
			d.sometimes(1, a, "what", "symptoms", "contact")
			return drawOwnRequest(d, a)
		},
		model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
			return m.Declare(by, a.person(), a["what"])
		},
		send: func(c *client, a Args) reply {
			what := object{"symptoms": []string{"fever"}, "contact": true}
			return c.display("/v1/declarations", object{"person": c.pseudonymOf(a["person"]), a["what"]: what[a["what"]]})
		},
	}, {
		name: "retract", weight: 3, needs: "person", draw: drawOwnRequest,
		model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
			return m.Retract(by, a.person())
		},
		send: func(c *client, a Args) reply {
			return c.display("/v1/declarations/withdrawal", object{"person": c.pseudonymOf(a["person"])})
		},
	}, {
		name: "appeal", weight: 4, needs: "person",
		draw: func(d *generator, a Args) string {
			if pair := pick(d, d.m.Joins()...); pair[0] != "" && d.oneIn(6) {
				a["person"], a["joined"] = string(pair[1]), string(pair[0])
				return d.mostly(a["person"], "citizen")
			}
			if d.oneIn(2) {
				return drawOwnRequest(d, a)
			}
			key, all := "of", (*oracle.Model).Restrictions
			if d.oneIn(4) {
				key, all = "tube", swabs(oracle.Positive, oracle.Conflict, oracle.Inconclusive)
			}
			return onTarget(key, all, func(d *generator, a Args, x oracle.Target) string {
				a["person"] = pick(d, string(x.Person), strings.TrimSuffix(string(x.Person), "2"))
				return d.mostly(a["person"], "citizen")
			})(d, a)
		},
		model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
			return m.Appeal(by, a.person(), a.number("of")+a.number("tube"), oracle.Person(a["joined"]))
		},
		send: func(c *client, a Args) reply {
			body := merge(object{"person": c.pseudonymOf(a["person"]), "joined": c.pseudonymOf(a["joined"]), "text": "that is wrong", "reference": c.evidence()})
			if a["of"] != "" {
				body["restriction"] = c.restriction(a.person(), a.number("of"))
			} else if a["tube"] != "" {
				body["tube"] = c.name(a["tube"])
			}
			return c.display("/v1/appeals", body)
		},
	}, {
		name: "answer", weight: 4, needs: "appeal person office outcome",
		draw: onTarget("appeal", (*oracle.Model).Appeals, func(d *generator, a Args, x oracle.Target) string {
			a["person"], a["office"] = string(x.Person), string(x.Office)
			if d.sometimes(1, a, "outcome", "accepted", "accepted", "accepted", "accepted", "refused", "refused", "withdrawn"); a["outcome"] == "withdrawn" {
				return d.mostly(a["person"], "citizen")
			}
			// A refusal needs no approver, so only the check of the office stops another office's refusal.
			if a["outcome"] == "refused" && d.oneIn(2) {
				return d.caller("officer")
			}
			return d.caller("officer", x.Office)
		}),
		model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
			return m.Answer(by, a.number("appeal"), a.person(), oracle.Office(a["office"]), a["outcome"])
		},
		send: func(c *client, a Args) reply {
			return c.display("/v1/appeals/"+c.appeal(a)+"/answer", object{"person": c.pseudonymOf(a["person"]), "outcome": a["outcome"], "reason": c.evidence()})
		},
	},
}
