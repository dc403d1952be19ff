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
	"qianma/internal/domain/moment"
	"qianma/internal/domain/synthetic"
)

const vehiclesMax = 100 // as many as fit on one page

var showVehicles = displayapi.VehiclesOfOffice(displayapi.VehiclesOfOfficeParams{Division: synthetic.County})

// IssueVehiclePasses has an office at every carrier apply for the same passes, and approve or revoke them, until the probes stop.
func (p *Probes) IssueVehiclePasses() {
	for i, carrier := range p.topo.Carriers {
		c := &probe{Probes: p, id: 8000 + i, carrier: carrier, rand: rand.New(rand.NewPCG(p.seed, uint64(8000+i)))}
		p.wg.Go(func() { c.loop((*probe).issueVehiclePass) })
	}
}

func (c *probe) issueVehiclePass() {
	defer c.sleep(time.Second)
	cargo, day := fmt.Sprintf("演练%d-%d", c.startedAt.Unix(), time.Since(c.startedAt)/(2*time.Second)%vehiclesMax), c.startedAt.In(moment.Zone)
	send := func(kind model.Kind, write displayWrite) {
		op := model.Op{Client: c.id, Kind: kind, Carrier: c.carrier, Key: c.key(), Passes: []string{cargo}}
		c.do(&op, write, func([]byte) error { return nil })
	}
	driver := c.person(1 << 43).String()
	send(model.IssuePass, displayapi.ApplyForVehicle(displayapi.VehicleApplication{
		Person: driver, Plate: "贵A00000", Origin: synthetic.County, Destination: synthetic.County, Cargo: cargo,
		From: day.Format(time.DateOnly), Until: day.AddDate(0, 0, 1).Format(time.DateOnly), Operator: localOfficer,
	}))
	for _, p := range fetch(c, showVehicles).Passes {
		switch {
		case p.Cargo != cargo:
		case c.rand.IntN(4) == 0:
			send(model.RevokePass, displayapi.RevokeVehicle(p.Pass, displayapi.VehicleRevocation{Reason: drillReason, Operator: localOfficer}))
		default:
			send(model.IssuePass, displayapi.AgreeToVehicle(p.Pass, displayapi.VehicleMember{Person: driver, Operator: localOfficer}))
			send(model.IssuePass, displayapi.ApproveVehicle(p.Pass, displayapi.VehicleApproval{Operator: localApprover}))
		}
	}
}

// finalVehiclePasses reads the passes at every carrier, if the drill has applied for any.
func (c *probe) finalVehiclePasses() error {
	if !slices.ContainsFunc(c.h.Ops, func(op model.Op) bool { return op.Kind == model.IssuePass }) {
		return nil
	}
	for _, carrier := range c.topo.Carriers {
		op := model.Op{Client: c.id, Kind: model.Passes, Carrier: carrier, Final: true}
		c.do(&op, showVehicles, func(raw []byte) error {
			var page displayapi.VehiclePasses
			err := json.Unmarshal(raw, &page)
			for _, p := range page.Passes {
				if p.State != "revoked" {
					op.Passes = append(op.Passes, p.Cargo)
				}
			}
			return err
		})
		if op.Outcome != model.OK {
			return errors.New("vehicle passes could not be read at " + carrier + " after the quiet period")
		}
	}
	return nil
}
