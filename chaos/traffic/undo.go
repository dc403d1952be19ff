package traffic

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"qianma/chaos/model"
	"qianma/cluster/access"
	"qianma/cluster/topology"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/synthetic"
)

const withdrawMax = time.Minute

// WithdrawLists withdraws every list of the synthetic office. It asks the province which lists
// there are, so it also finds those of a drill that was killed.
func WithdrawLists(ctx context.Context, topo *topology.Topology, passes *access.Passes) error {
	p := newProbes(topo, passes, model.NewHistory(), 0)
	p.ctx, p.stop = context.WithTimeout(ctx, withdrawMax)
	defer p.Close()
	for i, carrier := range topo.Carriers { // a carrier may lack the newest lists of the other
		c := &probe{Probes: p, id: i, carrier: carrier, rand: rand.New(rand.NewPCG(0, 0))}
		if err := c.withdrawLists(); err != nil {
			return fmt.Errorf("at %s: %w", carrier, err)
		}
	}
	return nil
}

func (c *probe) withdrawLists() error {
	for after := ""; ; {
		var page displayapi.Lists
		show := displayapi.ShowLists(displayapi.ShowListsParams{Source: synthetic.Prefecture, After: after})
		op := model.Op{Client: c.id, Kind: unrecorded, Carrier: c.carrier}
		c.do(&op, show, func(raw []byte) error { return json.Unmarshal(raw, &page) })
		if op.Outcome != model.OK {
			return errors.New("the lists of drills could not be read: " + op.Code)
		}
		for _, l := range page.Lists {
			if l.State != "withdrawn" && c.sendOutcome(c.carrier, listWithdrawal(l.List)) != model.OK {
				return fmt.Errorf("the drill's list %s could not be withdrawn", l.List)
			}
		}
		if after = page.Next; after == "" {
			return nil
		}
	}
}

// Writes describes the records that traffic of this shape leaves in a province.
func (s Shape) Writes(duration time.Duration) []string {
	swabs := int(s.Tests*duration.Seconds()) + s.Tested*int(s.people())
	lines := []string{
		fmt.Sprintf("about %d swabs and their results, in tubes that begin with %s", swabs, synthetic.LabelPrefix),
		"a few restrictions of one day, and small lists with releases and appeals; the lists are withdrawn at the end",
	}
	add := func(wanted bool, line string) {
		if wanted {
			lines = append(lines, line)
		}
	}
	add(s.Listed > 0, fmt.Sprintf("a list of %d people, withdrawn at the end", s.Listed))
	add(s.Seats > 0, "a testing site with bookings, closed at the end")
	add(s.Areas, "risk areas that expire after an hour")
	add(s.Vehicles, "vehicle passes that expire tomorrow")
	add(s.Visits > 0, "two venues, visits to them, and one search")
	return lines
}
