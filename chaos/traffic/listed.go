package traffic

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"qianma/chaos/model"
	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/internal/domain/identity"
)

const (
	// phonesPerDisplay phones query one process concurrently, because a race between two requests shows only when
	// requests overlap.
	phonesPerDisplay = 8
	firstListed      = 1 << 41 // number of the first person
)

// PutOnList puts n people on one list, in force at both carriers. Some of them then ask every display and code server
// for their codes until the probes stop. Final withdraws the list.
func (p *Probes) PutOnList(ctx context.Context, n int) error {
	defer context.AfterFunc(ctx, p.stop)()
	people := make([]identity.Person, n)
	for i := range people {
		people[i] = p.person(firstListed + i)
	}
	c := &probe{Probes: p, id: 1000, carrier: p.topo.Carriers[0], rand: rand.New(rand.NewPCG(p.seed, 1000))}
	p.bigList = c.propose(fmt.Sprintf("drill-%d", p.startedAt.UnixMilli()), people)
	if p.bigList == "" || c.sendOutcome(c.carrier, listApproval(p.bigList, n)) != model.OK {
		return errors.New("the list could not be put in force")
	}
	displays := slices.Concat(p.topo.Select("", catalog.Display), p.topo.Select("", catalog.CodeServer))
	for _, d := range displays {
		if err := c.awaitRed(d, people[n-1]); err != nil {
			return err
		}
	}
	phones := phonesPerDisplay * len(displays)
	for i := range phones {
		d, person := &displays[i%len(displays)], firstListed+i*n/phones
		phone := &probe{Probes: p, id: c.id + 1 + i, carrier: d.Carrier, only: d, rand: rand.New(rand.NewPCG(p.seed, uint64(c.id+1+i)))}
		p.h.Add(model.Op{Client: phone.id, Kind: model.Restrict, Person: person, Colour: "red", Outcome: model.OK, End: p.h.Now()})
		p.wg.Go(func() { phone.loop(func(c *probe) { c.showListed(person) }) })
	}
	return nil
}

// awaitRed waits until a display shows a person red.
func (c *probe) awaitRed(d topology.Process, person identity.Person) error {
	for until := c.h.Now() + finalMax; c.ctx.Err() == nil && c.h.Now() < until; c.sleep(pace) {
		if raw, err := c.ask(c.ctx, d, showCode(person, ""), ""); err == nil {
			if v, _, err := parseCode(raw); err == nil && v.Colour == "red" {
				return nil
			}
		}
	}
	return fmt.Errorf("%s has not come to show a restricted person red", d.Name)
}

func (c *probe) showListed(person int) {
	op := model.Op{Client: c.id, Kind: model.Show, Carrier: c.carrier, Person: person}
	c.do(&op, showCode(c.person(person), ""), func(raw []byte) (err error) {
		op.View, _, err = parseCode(raw)
		return err
	})
}
