package history

import (
	"cmp"
	"fmt"
	"strings"

	"qianma/chaos/internal/oracle"
)

// pairing returns a verb that links or unlinks two documents.
func pairing(name, route string, weight int, draw func(*dice) [2]oracle.Person) verb {
	return verb{
		name: name, weight: weight, needs: "person other",
		draw: func(d *dice, a Args) string {
			pair := draw(d)
			a["person"], a["other"] = string(pair[0]), string(pair[1])
			return d.hand("officer", homes[pair[d.IntN(2)]])
		},
		model: func(m *oracle.Model, by oracle.Hand, a Args) oracle.Answer {
			return m.Join(by, a.person(), oracle.Person(a["other"]), name == "part")
		},
		send: func(c *client, a Args) reply {
			return c.display(route, object{"person": c.who(a["person"]), "other": object{"person": c.who(a["other"])}, "evidence": c.evidence()})
		},
	}
}

// theirOwn draws a person and returns the caller, who is usually that person.
func theirOwn(d *dice, a Args) string {
	a["person"] = d.person()
	return d.mostly(a["person"], "citizen")
}

// appeal returns the id of the appeal that a step filed with an office.
func (c *client) appeal(a Args) string {
	var held struct {
		Appeals []struct{ Appeal, Person, Division, Reference string }
	}
	c.lookUp("/v1/appeals?person="+c.who(a["person"]), &held)
	for _, x := range held.Appeals {
		if x.Reference == c.name(a["appeal"]) && x.Person == c.who(a["person"]) && string(officeOf(x.Division)) == a["office"] {
			return x.Appeal
		}
	}
	c.err = cmp.Or(c.err, fmt.Errorf("GET /v1/appeals lacks the appeal, and has %v", held.Appeals))
	return ""
}

var peopleVerbs = []verb{
	pairing("join", "/v1/joins", 3, func(d *dice) [2]oracle.Person {
		return pick(d, [2]oracle.Person{"an", "an2"}, [2]oracle.Person{"cai2", "cai"}, [2]oracle.Person{pick(d, people...), pick(d, people...)})
	}),
	pairing("part", "/v1/partings", 1, func(d *dice) [2]oracle.Person { return pick(d, d.m.Joins()...) }),
	{
		name: "move", weight: 1, needs: "person to",
		draw: func(d *dice, a Args) string {
			d.sometimes(1, a, "to", yunyan, nanming)
			return theirOwn(d, a)
		},
		model: func(m *oracle.Model, by oracle.Hand, a Args) oracle.Answer {
			return m.Move(by, a.person(), oracle.Office(a["to"]))
		},
		send: func(c *client, a Args) reply {
			return c.display("/v1/citizens", c.application(a.person(), oracle.Office(a["to"])))
		},
	}, {
		name: "declare", weight: 2, needs: "person what",
		draw: func(d *dice, a Args) string {
			d.sometimes(1, a, "what", "symptoms", "contact")
			return theirOwn(d, a)
		},
		model: func(m *oracle.Model, by oracle.Hand, a Args) oracle.Answer {
			return m.Declare(by, a.person(), a["what"])
		},
		send: func(c *client, a Args) reply {
			what := object{"symptoms": []string{"fever"}, "contact": true}
			return c.display("/v1/declarations", object{"person": c.who(a["person"]), a["what"]: what[a["what"]]})
		},
	}, {
		name: "retract", weight: 3, needs: "person", draw: theirOwn,
		model: func(m *oracle.Model, by oracle.Hand, a Args) oracle.Answer {
			return m.Retract(by, a.person())
		},
		send: func(c *client, a Args) reply {
			return c.display("/v1/declarations/withdrawal", object{"person": c.who(a["person"])})
		},
	}, {
		name: "appeal", weight: 4, needs: "person",
		draw: func(d *dice, a Args) string {
			if pair := pick(d, d.m.Joins()...); pair[0] != "" && d.oneIn(6) {
				a["person"], a["joined"] = string(pair[1]), string(pair[0])
				return d.mostly(a["person"], "citizen")
			}
			if d.oneIn(2) {
				return theirOwn(d, a)
			}
			key, all := "of", (*oracle.Model).Restrictions
			if d.oneIn(4) {
				key, all = "tube", swabs(oracle.Positive, oracle.Conflict, oracle.Inconclusive)
			}
			return about(key, all, func(d *dice, a Args, x oracle.Matter) string {
				a["person"] = pick(d, string(x.Person), strings.TrimSuffix(string(x.Person), "2"))
				return d.mostly(a["person"], "citizen")
			})(d, a)
		},
		model: func(m *oracle.Model, by oracle.Hand, a Args) oracle.Answer {
			return m.Appeal(by, a.person(), a.number("of")+a.number("tube"), oracle.Person(a["joined"]))
		},
		send: func(c *client, a Args) reply {
			body := with(object{"person": c.who(a["person"]), "joined": c.who(a["joined"]), "text": "that is wrong", "reference": c.evidence()})
			if a["of"] != "" {
				body["restriction"] = c.restriction(a.person(), a.number("of"))
			} else if a["tube"] != "" {
				body["tube"] = c.name(a["tube"])
			}
			return c.display("/v1/appeals", body)
		},
	}, {
		name: "answer", weight: 4, needs: "appeal person office outcome",
		draw: about("appeal", (*oracle.Model).Appeals, func(d *dice, a Args, x oracle.Matter) string {
			a["person"], a["office"] = string(x.Person), string(x.Office)
			if d.sometimes(1, a, "outcome", "accepted", "accepted", "accepted", "accepted", "refused", "refused", "withdrawn"); a["outcome"] == "withdrawn" {
				return d.mostly(a["person"], "citizen")
			}
			// A refusal needs no approver, so only the check of the office stops another office's refusal.
			if a["outcome"] == "refused" && d.oneIn(2) {
				return d.hand("officer")
			}
			return d.hand("officer", x.Office)
		}),
		model: func(m *oracle.Model, by oracle.Hand, a Args) oracle.Answer {
			return m.Answer(by, a.number("appeal"), a.person(), oracle.Office(a["office"]), a["outcome"])
		},
		send: func(c *client, a Args) reply {
			return c.display("/v1/appeals/"+c.appeal(a)+"/answer", object{"person": c.who(a["person"]), "outcome": a["outcome"], "reason": c.evidence()})
		},
	},
}
