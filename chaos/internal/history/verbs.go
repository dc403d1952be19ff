package history

import (
	"slices"

	"qianma/chaos/internal/oracle"
)

// verb is a kind of step. Each feature that changes colours adds a verb to a table of this package.
type verb struct {
	name   string
	weight int    // how often it is drawn
	needs  string // its required arguments
	// draw sets the arguments and returns the caller, or "" if there is nothing to act on.
	draw func(d *generator, a Args) string
	// model applies the step to the model.
	model func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer
	// send sends the step to the province.
	send func(c *client, a Args) reply
}

var verbs = slices.Concat(worldVerbs, proposalVerbs, restrictionVerbs, listVerbs, tubeVerbs, peopleVerbs, ruleVerbs)

// allVerbs also has the verbs that only DrawYears draws.
var allVerbs = slices.Concat(verbs, yearVerbs)

func verbOf(name string) *verb {
	if at := slices.IndexFunc(allVerbs, func(v verb) bool { return v.name == name }); at >= 0 {
		return &allVerbs[at]
	}
	return nil
}

func alwaysDone(*oracle.Model, oracle.Caller, Args) oracle.Answer { return oracle.Done }

// rarely returns the draw function of a step without a caller. The draw succeeds once in n times.
func rarely(n int) func(*generator, Args) string {
	return func(d *generator, _ Args) string {
		if d.oneIn(n) {
			return nobody
		}
		return ""
	}
}

var worldVerbs = []verb{{
	name: "wait", weight: 4, needs: "hours",
	draw: func(d *generator, a Args) string {
		d.sometimes(1, a, "hours", 1, 13, 24, 24, 48, 72, 120, 168, 336)
		return nobody
	},
	model: alwaysDone,
	send:  func(c *client, _ Args) reply { return c.done(c.province.Advance(c.step.duration())) },
}, {
	name: "restart", weight: 1, draw: rarely(2), model: alwaysDone,
	send: func(c *client, _ Args) reply { return c.done(c.province.Restart(c.step.Carrier)) },
}, {
	name: "cut", weight: 2, draw: rarely(1),
	model: func(m *oracle.Model, _ oracle.Caller, _ Args) oracle.Answer { return m.Cut(true) },
	send:  func(c *client, _ Args) reply { return c.done(c.province.Cut(true)) },
}, {
	name: "heal", weight: 4, draw: rarely(1),
	model: func(m *oracle.Model, _ oracle.Caller, _ Args) oracle.Answer { return m.Cut(false) },
	send:  func(c *client, _ Args) reply { return c.done(c.province.Cut(false)) },
}}

var proposalVerbs = []verb{
	decisionVerb("approve", "approve", 30, (*oracle.Model).Proposals),
	decisionVerb("refuse", "refuse", 1, (*oracle.Model).Proposals),
	decisionVerb("withdraw", "withdraw", 1, (*oracle.Model).Proposals),
	decisionVerb("contest", "withdraw", 12, (*oracle.Model).Divided), // withdraws a proposal that the other carrier decided in a partition
}

// decisionVerb returns a verb that approves, refuses or withdraws one of the proposals that of returns.
func decisionVerb(name, how string, weight int, of func(*oracle.Model) []oracle.Target) verb {
	fields := map[string]object{"refuse": {"refuse": true, "reason": "not so"}, "withdraw": {"withdraw": true}}[how]
	return verb{
		name: name, weight: weight, needs: "proposal",
		draw: onTarget("proposal", of, func(d *generator, _ Args, p oracle.Target) string {
			switch {
			case how == "withdraw" && d.oneIn(4):
				return d.caller("officer") // usually a colleague, or another county's officer
			case d.oneIn(12), how == "withdraw" && d.oneIn(2):
				return p.Maker
			case p.Office == oracle.Province:
				return d.caller("operator", p.Office)
			}
			return d.caller("approver", p.Office)
		}),
		model: func(m *oracle.Model, by oracle.Caller, a Args) oracle.Answer {
			return m.Decide(by, a.number("proposal"), how)
		},
		send: func(c *client, a Args) reply {
			p := c.proposals[a.number("proposal")]
			return c.send(callers[c.step.By], p.subsystem, "/v1/approvals", merge(fields, object{"proposal": p.id}))
		},
	}
}

// merge merges objects, and omits their empty fields.
func merge(objects ...object) object {
	all := object{}
	for _, o := range objects {
		for key, value := range o {
			if value != "" && value != 0 {
				all[key] = value
			}
		}
	}
	return all
}
