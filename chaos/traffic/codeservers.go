package traffic

import (
	"context"
	"errors"
	"math/rand/v2"

	"qianma/chaos/model"
	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

const (
	firstGlancer  = 9000    // number of the first client
	firstGlanced  = 1 << 42 // number of the first person
	strangersEach = 1 << 24 // range of person numbers reserved for each client
)

// WatchCodeServers has phones query every code server until the probes stop. They ask for the codes of a restricted
// person, a positive person, a healthy person, and people who are in no cache. Each request is tried once.
func (p *Probes) WatchCodeServers(ctx context.Context) error {
	defer context.AfterFunc(ctx, p.stop)()
	servers := p.topo.Select("", catalog.CodeServer)
	if len(servers) == 0 {
		return errors.New("the province runs no code servers")
	}
	client := func(n int, carrier string) *probe {
		return &probe{Probes: p, id: firstGlancer + n, carrier: carrier, rand: rand.New(rand.NewPCG(p.seed, uint64(firstGlancer+n)))}
	}
	c := client(0, p.topo.Carriers[0])
	contact, patient, healthy := &guard{person: firstGlanced}, &guard{person: firstGlanced + 1}, &guard{person: firstGlanced + 2}
	if !c.found(healthy, c.carrier, "negative") || !c.restrict(contact) || !c.infect(patient) {
		return errors.New("the people who ask the code servers could not be given their colours")
	}
	for i, server := range servers {
		if err := errors.Join(c.awaitRed(server, p.person(contact.person)), c.awaitRed(server, p.person(patient.person))); err != nil {
			return err
		}
		stranger := firstGlanced + (1+i)*strangersEach
		untested, err := c.viewAt(server, stranger) // the rule set decides the colour of an untested person
		if err != nil {
			return err
		}
		p.wg.Go(func() {
			client(1+i, server.Carrier).live(func(c *probe) {
				stranger++
				c.glance(server, contact.person, "red")
				c.glance(server, patient.person, "red")
				c.glance(server, healthy.person, "green")
				c.glance(server, stranger, untested.Colour)
			})
		})
	}
	return nil
}

func (c *probe) viewAt(server topology.Process, person int) (*model.View, error) {
	raw, err := c.ask(c.ctx, server, showCode(c.person(person), ""), "")
	if err != nil {
		return nil, err
	}
	v, _, err := view(raw)
	return v, err
}

func (c *probe) glance(server topology.Process, person int, colour string) {
	op := model.Op{Client: c.id, Kind: model.Glance, Carrier: c.carrier, Node: server.Name, Person: person, Colour: colour, Start: c.h.Now(), Outcome: model.Refused}
	var err error
	if op.View, err = c.viewAt(server, person); c.ctx.Err() != nil {
		return // the drill is over
	}
	c.settle(&op, err)
	op.End = c.h.Now()
	c.h.Add(op)
}
