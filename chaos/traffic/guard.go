package traffic

import (
	"encoding/json"
	"time"

	"qianma/chaos/model"
	"qianma/internal/api/displayapi"
)

// colourProbe tracks a person whose colour is known once it has been set up.
type colourProbe struct {
	colour  string
	kind    model.Kind
	setUp   func(c *probe, g *colourProbe) bool // gives the person the colour; false: try again
	disturb func(c *probe, g *colourProbe)      // makes a write that must not change the colour; may be nil

	person      int
	seen        string
	isSetUp     bool
	row         *displayWrite // the write that imposes the restriction
	disturbedAt time.Time
}

// The kinds of people that colour probes track.
var (
	restricted = colourProbe{colour: "red", kind: model.Restrict, setUp: (*probe).restrict}
	// infected has a positive test of their own, and negative ones after it.
	infected = colourProbe{colour: "red", kind: model.Settle, setUp: (*probe).infect, disturb: (*probe).testAgain}
	// freed was restricted by a list and then released. The list's row is sent again and again.
	freed = colourProbe{colour: "green", kind: model.Settle, setUp: (*probe).free, disturb: (*probe).listAgain}
)

// colourProbe gives the person the colour once and waits until every node shows it. Each later call reads the code at a
// random node, so that the checks can find a wrong colour.
func (c *probe) watchColour(g *colourProbe) {
	if !g.isSetUp {
		g.isSetUp = g.setUp(c, g) && c.shownByAll(g, g.colour)
		if g.isSetUp { // from now on, no node may show another colour
			c.h.Add(model.Op{Client: c.id, Kind: g.kind, Carrier: c.carrier, Person: g.person, Colour: g.colour, Start: c.h.Now(), End: c.h.Now(), Outcome: model.OK})
		}
		return
	}
	if g.disturb != nil && time.Since(g.disturbedAt) > testEvery {
		g.disturbedAt = time.Now()
		g.disturb(c, g)
	}
	op := model.Op{Client: c.id, Kind: model.Show, Carrier: c.randomCarrier(), Person: g.person}
	c.do(&op, showCode(c.person(g.person), g.seen), func(raw []byte) error {
		var err error
		op.View, g.seen, err = parseCode(raw)
		return err
	})
}

func (c *probe) randomCarrier() string { return c.topo.Carriers[c.rand.IntN(len(c.topo.Carriers))] }

// writeUnrecorded makes one write at a carrier without recording it in the history, and reports whether it succeeded.
func (c *probe) writeUnrecorded(carrier string, write request) bool {
	op := model.Op{Client: c.id, Kind: unrecorded, Carrier: carrier, Key: c.key()}
	c.do(&op, write, nil)
	return op.Outcome == model.OK
}

func (c *probe) restrict(g *colourProbe) bool {
	if g.row == nil {
		g.row = new(restriction(c.person(g.person), ""))
	}
	return c.writeUnrecorded(c.carrier, g.row.Replicated(replicationWait))
}

func (c *probe) infect(g *colourProbe) bool { return c.reportTest(g, c.carrier, "positive") }

func (c *probe) testAgain(g *colourProbe) { c.reportTest(g, c.randomCarrier(), "negative") }

// reportTest registers a single-person swab for the probe's person, and uploads its result.
func (c *probe) reportTest(g *colourProbe, carrier, outcome string) bool {
	tube, now := c.tube(), time.Now()
	return c.writeUnrecorded(carrier, registration(tube, "1", c.person(g.person), now).Replicated(replicationWait)) &&
		c.writeUnrecorded(carrier, result(tube, outcome, time.Now()).Replicated(replicationWait))
}

// free imposes a restriction under a reference, and releases it once every node shows it.
func (c *probe) free(g *colourProbe) bool {
	if g.row == nil {
		g.row = new(restriction(c.person(g.person), "list-"+c.key()))
		if !c.writeUnrecorded(c.carrier, g.row.Replicated(replicationWait)) || !c.shownByAll(g, "red") {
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
	return c.writeUnrecorded(c.carrier, release(c.person(g.person), held.Restrictions[0].ID).Replicated(replicationWait))
}

// listAgain resends the restriction, which must be refused or treated as a duplicate.
func (c *probe) listAgain(g *colourProbe) { c.writeUnrecorded(c.randomCarrier(), g.row) }

// shownByAll waits until every node of both carriers shows the colour.
func (c *probe) shownByAll(g *colourProbe, colour string) bool {
	for c.ctx.Err() == nil {
		if c.allShow(g, colour) {
			return true
		}
		c.sleep(pace)
	}
	return false
}

func (c *probe) allShow(g *colourProbe, colour string) bool {
	for _, p := range c.topo.Select("", "display") {
		raw, err := c.ask(c.ctx, p, showCode(c.person(g.person), ""), "")
		if err != nil {
			return false
		}
		if v, _, err := parseCode(raw); err != nil || v.Colour != colour {
			return false
		}
	}
	return true
}
