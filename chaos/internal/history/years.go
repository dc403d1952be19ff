package history

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/catalog"
)

// Forgetful is a Province that applies retention, and so can play the histories of DrawYears.
type Forgetful interface {
	// Age is Advance with a retention vote on each day. After an Advance of over two days, deletion pauses.
	Age(time.Duration) error
	// Sweep has the given carriers vote and sweep, with their clocks set forward by ahead.
	Sweep(ahead time.Duration, carriers ...int) error
	// Held returns the facts about a pseudonym that the chains and the middle stores hold.
	Held(pseudonym string) []Holding
}

// Holding lists the times of the facts of one class in one store.
type Holding struct {
	Class, Place string
	Times        []time.Time
}

const day = 24 * time.Hour

// DrawYears is Draw for a province that has a retention policy, and runs for a year or more. At the end, two people are
// erased, and the remaining facts of the others expire.
func DrawYears(seed uint64, steps int) []Step {
	history := draw(seed, steps, true)
	for _, text := range []string{"heal", "leap days=210", "erase person=an", "erase person=du", "wait hours=24", "policy", "leap days=600", "policy"} {
		s, _ := parseStep(strings.Fields(fmt.Sprint(len(history)+1, " unicom - ", text)))
		history = append(history, s)
	}
	return history
}

// stretch makes many orders outlast the tests that end them, and gives each half year references of its own.
func (d *generator) stretch(s Step) {
	if s.Verb != "restrict" && s.Verb != "upload" {
		return
	}
	if s.By != "rule-service" && d.oneIn(2) {
		d.sometimes(1, s.Args, "hours", 60*24, 120*24, 200*24)
		d.sometimes(2, s.Args, "negatives", 1)
	}
	if len(s.Args["reference"]) == 1 {
		s.Args["reference"] += fmt.Sprint(d.m.Today() / 180)
	}
}

// answer applies a step to the model. It returns Unspecified if the step refers to data that the product may have deleted.
func (s Step) answer(m *oracle.Model) oracle.Answer {
	for key, value := range s.Args {
		class := map[string]string{"tube": oracle.Tests, "proposal": oracle.Tests, "list": oracle.Measures, "appeal": oracle.Measures}[key]
		if oracle.Person(value).IsErased() || class != "" && m.MayBeGone(class, s.Args.number(key)) || key == "reference" && m.IsWorn(s.Args.order()) {
			return oracle.Unspecified
		}
	}
	if a := s.Args; m.ErasedSince(a.number("tube"), oracle.Person(a["rebind"])) || s.Verb == "add-rows" && m.ErasedSince(a.number("list"), a.people()...) {
		return oracle.Unspecified // the row is as old as its tube or file
	}
	if a := s.Args; m.MayRepeatErased(a.number("list"), a["reference"], a.people()) {
		return oracle.Unspecified
	}
	return verbOf(s.Verb).model(m, callers[s.By], s.Args)
}

// proposeAndApprove has one caller propose, and another approve at once.
func (c *client) proposeAndApprove(maker, approver, path string, body object) reply {
	r := c.send(callers[maker], catalog.Display, path, body)
	if r.answer() != oracle.Waits {
		return r
	}
	return c.send(callers[approver], catalog.Display, "/v1/approvals", object{"proposal": r.proposal()})
}

func (c *client) byCity(path string, body object) reply {
	return c.proposeAndApprove("officer-city", "approver-city", path, body)
}

// publishPolicy publishes the retention policy, which also confirms the date, and has both carriers vote and sweep.
func (c *client) publishPolicy(p Forgetful) error {
	c.must(c.proposeAndApprove("operator-1", "operator-2", "/v1/retention", object{"days": oracle.Periods}))
	return p.Sweep(0, 0, 1)
}

// withRetention returns the send function of a verb that needs a Forgetful.
func withRetention(do func(*client, Forgetful, Args) error) func(*client, Args) reply {
	return func(c *client, a Args) reply {
		if p, ok := c.province.(Forgetful); ok {
			return c.done(do(c, p, a))
		}
		return c.done(errors.New("this province cannot be made to sweep"))
	}
}

// someDays returns a draw function that picks one of the given numbers of days.
func someDays(days ...any) func(*generator, Args) string {
	return func(d *generator, a Args) string {
		d.sometimes(1, a, "days", days...)
		return nobody
	}
}

func (a Args) days() time.Duration { return time.Duration(a.number("days")) * day }

var yearVerbs = []verb{{
	name: "policy", weight: 10, draw: rarely(1),
	model: func(m *oracle.Model, _ oracle.Caller, _ Args) oracle.Answer { return m.Policy() },
	send: withRetention(func(c *client, p Forgetful, _ Args) error {
		return cmp.Or(c.publishPolicy(p), c.compareHeld(p, true))
	}),
}, {
	name: "age", weight: 8, needs: "days", draw: someDays(5, 12, 20, 29, 35), model: alwaysDone,
	send: withRetention(func(c *client, p Forgetful, a Args) error { return cmp.Or(p.Age(a.days()), p.Sweep(0, c.step.Carrier)) }),
}, {
	name: "leap", weight: 3, needs: "days", draw: someDays(100, 380, 440), model: alwaysDone,
	send: func(c *client, a Args) reply { return c.done(c.province.Advance(a.days())) },
}, {
	name: "wrong-clock", weight: 4, needs: "days", model: alwaysDone,
	draw: func(d *generator, a Args) string {
		d.sometimes(2, a, "both", "yes")
		return someDays(-40, 1, 40, 2000)(d, a)
	},
	send: withRetention(func(c *client, p Forgetful, a Args) error {
		carriers := []int{c.step.Carrier}
		if a["both"] != "" {
			carriers = []int{0, 1}
		}
		return cmp.Or(p.Sweep(a.days(), carriers...), c.compareHeld(p, false))
	}),
}, {
	name: "preserve", weight: 2, needs: "person days",
	draw: func(d *generator, a Args) string {
		a["person"] = d.person()
		return someDays(50, 360)(d, a)
	},
	model: func(m *oracle.Model, _ oracle.Caller, a Args) oracle.Answer {
		return m.Preserve(a.person(), a.number("days"))
	},
	send: func(c *client, a Args) reply {
		return c.byCity("/v1/preservations", object{"person": c.pseudonymOf(a["person"]), "case": c.evidence(), "ends": c.province.Now().Add(a.days())})
	},
}, {
	name: "lift", weight: 1, needs: "order",
	draw:  onTarget("order", (*oracle.Model).Preservations, func(*generator, Args, oracle.Target) string { return nobody }),
	model: func(m *oracle.Model, _ oracle.Caller, a Args) oracle.Answer { return m.Lift(a.number("order")) },
	send: func(c *client, a Args) reply {
		var held struct {
			Orders []struct{ Order, Case string }
		}
		c.lookUp("/v1/preservations", &held)
		for _, o := range held.Orders {
			if o.Case == c.name(a["order"]) {
				return c.byCity("/v1/preservations/lift", object{"order": o.Order})
			}
		}
		return c.done(errors.New("GET /v1/preservations lacks the order"))
	},
}, {
	name: "erase", weight: 10, needs: "person",
	draw: func(d *generator, a Args) string {
		a["person"] = d.person()
		return nobody
	},
	model: func(m *oracle.Model, _ oracle.Caller, a Args) oracle.Answer { return m.Erase(a.person()) },
	send: func(c *client, a Args) reply {
		erase := func() reply { return c.byCity("/v1/erasures", object{"person": c.pseudonymOf(a["person"])}) }
		r := erase()
		if p, ok := c.province.(Forgetful); ok && strings.Contains(string(r.text), `"deletion_paused"`) { // as after a leap
			c.done(c.publishPolicy(p))
			r = erase()
		}
		for _, p := range c.before[a.person()].documents {
			if r.answer() == oracle.Done {
				c.must(c.send(callers[string(p)], catalog.Display, "/v1/citizens", c.application(p, homes[p])))
			}
		}
		return r
	},
}}

// compareHeld checks that no young or preserved fact is lost and, if swept is true, that no expired or erased fact is
// left. It checks nothing during a partition, when neither need be true at both carriers.
func (c *client) compareHeld(p Forgetful, swept bool) (differences error) {
	if c.model.IsCut() {
		return nil
	}
	held := map[oracle.Person][]Holding{}
	for _, person := range people {
		held[person] = p.Held(c.pseudonyms[person])
	}
	for _, f := range c.model.Facts() {
		stays := f.Fate == oracle.Young || f.Fate == oracle.Preserved
		for _, h := range held[f.Person] {
			is := slices.ContainsFunc(h.Times, func(at time.Time) bool { return at.Sub(f.At).Abs() < time.Second })
			if h.Class == f.Class && is != stays && (stays || swept) {
				differences = errors.Join(differences, fmt.Errorf("one of %s's %s, %d days old, is %s; that it is in %s is %t", f.Person, f.Class, c.model.Now().Sub(f.At)/day, f.Fate, h.Place, is))
			}
		}
	}
	return differences
}
