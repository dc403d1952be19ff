package traffic

import (
	"encoding/json"
	"time"

	"qianma/chaos/model"
	"qianma/internal/api/displayapi"
)

// guard is a probe that tracks a person whose colour is known once it has been set up.
type guard struct {
	colour string
	kind   model.Kind
	bring  func(c *probe, g *guard) bool // gives the person the colour; false: try again
	stir   func(c *probe, g *guard)      // makes a write that must not change the colour; may be nil

	person int
	seen   string
	stands bool
	row    *displayWrite // the write that imposes the restriction
	stirs  time.Time
}

// The kinds of people that guards track.
var (
	restricted = guard{colour: "red", kind: model.Restrict, bring: (*probe).restrict}
	// infected has a positive test of their own, and negative ones after it.
	infected = guard{colour: "red", kind: model.Settle, bring: (*probe).infect, stir: (*probe).testAgain}
	// freed was restricted by a list and then released. The list's row is sent again and again.
	freed = guard{colour: "green", kind: model.Settle, bring: (*probe).free, stir: (*probe).listAgain}
)

// guard gives the person the colour once and waits until every node shows it. Each later call reads the code at a random
// node, so that the checks can find a wrong colour.
func (c *probe) guard(g *guard) {
	if !g.stands {
		g.stands = g.bring(c, g) && c.shownByAll(g, g.colour)
		if g.stands { // from now on, no node may show another colour
			c.h.Add(model.Op{Client: c.id, Kind: g.kind, Carrier: c.carrier, Person: g.person, Colour: g.colour, Start: c.h.Now(), End: c.h.Now(), Outcome: model.OK})
		}
		return
	}
	if g.stir != nil && time.Since(g.stirs) > testEvery {
		g.stirs = time.Now()
		g.stir(c, g)
	}
	op := model.Op{Client: c.id, Kind: model.Show, Carrier: c.anywhere(), Person: g.person}
	c.do(&op, showCode(c.person(g.person), g.seen), func(raw []byte) error {
		var err error
		op.View, g.seen, err = view(raw)
		return err
	})
}

func (c *probe) anywhere() string { return c.topo.Carriers[c.rand.IntN(len(c.topo.Carriers))] }

// say makes one write at a carrier without recording it in the history, and reports whether it succeeded.
func (c *probe) say(carrier string, write request) bool {
	op := model.Op{Client: c.id, Kind: model.Restrict, Carrier: carrier, Key: c.key()}
	c.do(&op, write, nil)
	return op.Outcome == model.OK
}

func (c *probe) restrict(g *guard) bool {
	if g.row == nil {
		g.row = new(restriction(c.person(g.person), ""))
	}
	return c.say(c.carrier, g.row.Replicated(replicationWait))
}

func (c *probe) infect(g *guard) bool { return c.found(g, c.carrier, "positive") }

func (c *probe) testAgain(g *guard) { c.found(g, c.anywhere(), "negative") }

// found registers a single-person swab for the guard's person, and uploads its result.
func (c *probe) found(g *guard, carrier, outcome string) bool {
	tube, now := c.tube(), time.Now()
	return c.say(carrier, registration(tube, "1", c.person(g.person), now).Replicated(replicationWait)) &&
		c.say(carrier, result(tube, outcome, time.Now()).Replicated(replicationWait))
}

// free imposes a restriction under a reference, and releases it once every node shows it.
func (c *probe) free(g *guard) bool {
	if g.row == nil {
		g.row = new(restriction(c.person(g.person), "list-"+c.key()))
		if !c.say(c.carrier, g.row.Replicated(replicationWait)) || !c.shownByAll(g, "red") {
			g.row = nil
			return false
		}
	}
	show := displayapi.ShowRestrictions(displayapi.ShowRestrictionsParams{Person: c.person(g.person).String()})
	raw, err := c.ask(c.ctx, c.node(c.carrier, "display"), show, "")
	var held displayapi.Restrictions
	if err != nil || json.Unmarshal(raw, &held) != nil || len(held.Restrictions) == 0 {
		return false
	}
	return c.say(c.carrier, release(c.person(g.person), held.Restrictions[0].ID).Replicated(replicationWait))
}

// listAgain resends the restriction, which must be refused or treated as a duplicate.
func (c *probe) listAgain(g *guard) { c.say(c.anywhere(), g.row) }

// shownByAll waits until every node of both carriers shows the colour.
func (c *probe) shownByAll(g *guard, colour string) bool {
	for c.ctx.Err() == nil {
		if c.allShow(g, colour) {
			return true
		}
		c.rest(pace)
	}
	return false
}

func (c *probe) allShow(g *guard, colour string) bool {
	for _, p := range c.topo.Select("", "display") {
		raw, err := c.ask(c.ctx, p, showCode(c.person(g.person), ""), "")
		if err != nil {
			return false
		}
		if v, _, err := view(raw); err != nil || v.Colour != colour {
			return false
		}
	}
	return true
}
