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
	firstCodeClient   = 9000    // number of the first client
	firstCodePerson   = 1 << 42 // number of the first person
	uncachedPerClient = 1 << 24 // range of person numbers reserved for each client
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
		return &probe{Probes: p, id: firstCodeClient + n, carrier: carrier, rand: rand.New(rand.NewPCG(p.seed, uint64(firstCodeClient+n)))}
	}
	c := client(0, p.topo.Carriers[0])
	contact, patient, healthy := &colourProbe{person: firstCodePerson}, &colourProbe{person: firstCodePerson + 1}, &colourProbe{person: firstCodePerson + 2}
	if !c.reportTest(healthy, c.carrier, "negative") || !c.restrict(contact) || !c.infect(patient) {
		return errors.New("the people who ask the code servers could not be given their colours")
	}
	for i, server := range servers {
		if err := errors.Join(c.awaitRed(server, p.person(contact.person)), c.awaitRed(server, p.person(patient.person))); err != nil {
			return err
		}
		uncached := firstCodePerson + (1+i)*uncachedPerClient
		untested, err := c.viewAt(server, uncached) // the rule set decides the colour of an untested person
		if err != nil {
			return err
		}
		p.wg.Go(func() {
			client(1+i, server.Carrier).loop(func(c *probe) {
				uncached++
				c.askCodeServer(server, contact.person, "red")
				c.askCodeServer(server, patient.person, "red")
				c.askCodeServer(server, healthy.person, "green")
				c.askCodeServer(server, uncached, untested.Colour)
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
	v, _, err := parseCode(raw)
	return v, err
}

func (c *probe) askCodeServer(server topology.Process, person int, colour string) {
	op := model.Op{Client: c.id, Kind: model.Glance, Carrier: c.carrier, Node: server.Name, Person: person, Colour: colour, Start: c.h.Now(), Outcome: model.Refused}
	var err error
	if op.View, err = c.viewAt(server, person); c.ctx.Err() != nil {
		return // the drill is over
	}
	c.recordAttempt(&op, err)
	op.End = c.h.Now()
	c.h.Add(op)
}
