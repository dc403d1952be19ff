package traffic

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"qianma/chaos/model"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/synthetic"
)

const (
	areaLife = time.Hour
	areasMax = 100 // as many as fit on one page
)

var showAreas = displayapi.ShowAreas(displayapi.ShowAreasParams{Division: synthetic.County})

// DeclareAreas has an office at every carrier declare the same risk areas, and regrade or lift some, until the probes stop.
func (p *Probes) DeclareAreas() {
	for i, carrier := range p.topo.Carriers {
		c := &probe{Probes: p, id: 6000 + i, carrier: carrier, rand: rand.New(rand.NewPCG(p.seed, uint64(6000+i)))}
		p.wg.Go(func() { c.loop((*probe).declareArea) })
	}
}

func (c *probe) declareArea() {
	defer c.sleep(time.Second)
	words := fmt.Sprintf("演练（非真实风险区）%d-%d", c.startedAt.Unix(), time.Since(c.startedAt)/(2*time.Second)%areasMax)
	c.decideArea(model.Declare, words, displayapi.DeclareArea(displayapi.AreaDeclaration{
		Division: synthetic.County, Words: words, Grade: "high", From: c.startedAt.Format(time.RFC3339), Until: c.startedAt.Add(areaLife).Format(time.RFC3339),
		Operator: localOfficer, Approver: secondOfficer, Source: synthetic.Prefecture,
	}))
	for _, a := range fetch(c, showAreas).Areas {
		switch {
		case a.Words != words:
		case c.rand.IntN(3) == 0:
			c.decideArea(model.EndArea, words, displayapi.LiftArea(a.Area, displayapi.AreaLift{
				Reason: drillReason, Operator: localOfficer, Approver: secondOfficer, Source: synthetic.Prefecture,
			}))
		default:
			c.decideArea(model.Declare, words, displayapi.RegradeArea(a.Area, displayapi.AreaRegrade{
				Grade: "medium", Reason: drillReason, Operator: localOfficer, Approver: secondOfficer, Source: synthetic.Prefecture,
			}))
		}
	}
}

func (c *probe) decideArea(kind model.Kind, words string, decision displayWrite) {
	op := model.Op{Client: c.id, Kind: kind, Carrier: c.carrier, Areas: []string{words}, Start: c.h.Now()}
	op.Outcome = c.sendOutcome(c.carrier, decision)
	op.End = c.h.Now()
	c.h.Add(op)
}

// finalAreas reads the areas at every carrier, if the drill has declared any.
func (c *probe) finalAreas() error {
	if !slices.ContainsFunc(c.h.Ops, func(op model.Op) bool { return op.Kind == model.Declare }) {
		return nil
	}
	for _, carrier := range c.topo.Carriers {
		op := model.Op{Client: c.id, Kind: model.Areas, Carrier: carrier, Final: true}
		c.do(&op, showAreas, func(raw []byte) error {
			var page displayapi.Areas
			err := json.Unmarshal(raw, &page)
			for _, a := range page.Areas {
				op.Areas = append(op.Areas, a.Words)
			}
			return err
		})
		if op.Outcome != model.OK {
			return errors.New("areas could not be read at " + carrier + " after the quiet period")
		}
	}
	return nil
}
