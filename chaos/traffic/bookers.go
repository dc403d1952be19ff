package traffic

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"qianma/chaos/model"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/synthetic"
)

const (
	bookersPerCarrier = 2
	firstBooker       = 1 << 42 // number of the first person
	slotLength        = 30 * time.Minute
	// slotRush is how long all bookers ask for one slot before they move to the next, so that some slots sell out.
	slotRush = 5 * time.Second
)

// Book publishes a site with the given number of seats in each slot, and has people book and cancel at every carrier
// until the probes stop. The caller closes the site with CloseSite.
func (p *Probes) Book(ctx context.Context, seats int) error {
	if err := p.publish(ctx, nucleicapi.Listing{Hours: "24小时", Seats: seats}); err != nil {
		return err
	}
	for i := range bookersPerCarrier * len(p.topo.Carriers) {
		c := &probe{Probes: p, id: 5000 + i, carrier: p.topo.Carriers[i/bookersPerCarrier], rand: rand.New(rand.NewPCG(p.seed, uint64(5000+i)))}
		p.wg.Go(func() { c.loop((*probe).book) })
	}
	return nil
}

// CloseSite takes the site off the public list, also after the drill was interrupted.
func (p *Probes) CloseSite(ctx context.Context) error {
	return p.publish(context.WithoutCancel(ctx), nucleicapi.Listing{State: "closed"})
}

func (p *Probes) site() string { return fmt.Sprintf("drill-%d", p.startedAt.UnixMilli()) }

func (p *Probes) publish(ctx context.Context, site nucleicapi.Listing) error {
	site.Site, site.Name, site.Division = p.site(), "演练点位（请勿前往）", synthetic.Prefecture
	publish := nucleicapi.PublishSites(nucleicapi.PublishSitesRequest{Rows: []nucleicapi.Listing{site}}).Replicated(replicationWait)
	for _, node := range p.topo.Select("", "nucleic") {
		var answer nucleicapi.WriteAnswer
		if raw, err := p.ask(ctx, node, publish, ""); err == nil && json.Unmarshal(raw, &answer) == nil && answer.Accepted+answer.Duplicate == 1 {
			return nil
		}
	}
	return fmt.Errorf("the site %s could not be published as %s", p.site(), cmp.Or(site.State, "open"))
}

// book has a new person book a seat. One person in four then cancels.
func (c *probe) book() {
	op := model.Op{Client: c.id, Kind: model.Book, Carrier: c.carrier, Person: firstBooker + c.id<<20 + c.seq, Key: c.key()}
	start := c.startedAt.Truncate(slotLength).Add((2 + time.Since(c.startedAt)/slotRush) * slotLength)
	person := c.person(op.Person).String()
	book := nucleicapi.Book(nucleicapi.BookingRequest{Person: person, Site: c.site(), Start: start.Format(time.RFC3339)})
	c.do(&op, book, func(raw []byte) error { return json.Unmarshal(raw, &op.Booking) })
	if op.Outcome == model.OK && c.rand.IntN(4) == 0 {
		cancel := nucleicapi.CancelBooking(nucleicapi.Cancelling{Person: person, Booking: op.Booking.ID})
		c.do(&model.Op{Client: c.id, Kind: model.Cancel, Carrier: c.carrier, Person: op.Person}, cancel, func([]byte) error { return nil })
	}
}

// finalBookings looks up, at every carrier, everybody who may have a seat.
func (c *probe) finalBookings() error {
	for _, asked := range c.h.Ops {
		if asked.Kind != model.Book || asked.Outcome == model.Refused {
			continue
		}
		for _, carrier := range c.topo.Carriers {
			op := model.Op{Client: c.id, Kind: model.Booked, Carrier: carrier, Person: asked.Person, Final: true}
			c.do(&op, nucleicapi.LookUpBookings(nucleicapi.Whose{Person: c.person(op.Person).String()}), func(raw []byte) error {
				var held struct{ Bookings [1]*model.Booking }
				err := json.Unmarshal(raw, &held)
				op.Booking = held.Bookings[0]
				return err
			})
			if op.Outcome != model.OK {
				return errors.New("bookings could not be read at " + carrier + " after the quiet period")
			}
		}
	}
	return nil
}
