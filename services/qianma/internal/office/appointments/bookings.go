package appointments

import (
	"context"
	"fmt"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/identity"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// Booking is `qianma booking`.
type Booking struct {
	Make   bookingMake   `cmd:"" help:"Book a seat."`
	Move   bookingMove   `cmd:"" help:"Move a booking; it stays if the new slot cannot be had."`
	Cancel bookingCancel `cmd:"" help:"Give a seat back."`
	List   bookingList   `cmd:"" help:"Show a person's bookings."`
}

func printBooking(out *term.Output, b nucleicapi.Booking) {
	out.Printf("%s is %s: seat %d at %s, %s\n", b.Booking, b.State, b.Seat, b.Site, term.Timestamp(b.Start))
	switch {
	case b.OneCarrier:
		out.Println("  only one carrier has the cancellation so far: look again later with qianma booking list")
	case b.State == "cancelled":
	case b.SiteClosed:
		out.Println("  the site is no longer open then: move it")
	case b.State == "contested":
		out.Println("  somebody else has this seat too: move it")
	case b.Twice:
		out.Println("  there is another on that day: cancel one")
	case b.State == "provisional":
		out.Println("  it is confirmed once both carriers hold it: look again with qianma booking list")
	}
}

func warnIfStale(out *term.Output, stale bool) {
	if stale {
		fmt.Fprintln(out.Err, "this carrier may lack bookings at the moment; ask the other with --carrier")
	}
}

type person struct {
	options
	Who     string        `arg:"" help:"The person's pseudonym (p_…), or the number of their document."`
	Kind    identity.Kind `help:"Kind of that document, such as passport or birth_certificate." default:"resident"`
	Country string        `help:"Three letters of the country that issued a passport." placeholder:"ABC"`
}

// identify returns either the pseudonym or the document that the user typed. The other result is zero.
func (p *person) identify() (pseudonym string, document client.Document) {
	if strings.HasPrefix(p.Who, "p_") {
		return p.Who, client.Document{}
	}
	return "", client.Document{Kind: string(p.Kind), Number: p.Who, Country: p.Country}
}

func (p *person) change(ctx context.Context, out *term.Output, op nucleicapi.Operation[nucleicapi.Booking]) error {
	t, err := ask(ctx, p.options, access.Citizen, op)
	if problem.Is(err, problem.Unknown) { // a rerun has a new idempotency key, so it could repeat the change
		return problem.Wrap(err, problem.Unknown, problem.From(err).Message, "look with qianma booking list, at each carrier (--carrier); run this again only if neither shows that it was done")
	} else if err != nil {
		return err
	}
	printBooking(out, t)
	return nil
}

type slot struct {
	Site  string `arg:"" help:"The site's id."`
	Start string `arg:"" help:"Day and time of the slot, as 'qianma site slots' shows them."`
}

type bookingMake struct {
	person
	slot
}

func (c *bookingMake) Run(ctx context.Context, out *term.Output) error {
	body := nucleicapi.BookingRequest{Site: c.Site, Start: c.Start}
	body.Person, body.Document = c.identify()
	return c.change(ctx, out, nucleicapi.Book(body))
}

type bookingMove struct {
	person
	Booking string `arg:"" help:"Its id (b_…)."`
	slot
}

func (c *bookingMove) Run(ctx context.Context, out *term.Output) error {
	body := nucleicapi.BookingRequest{Site: c.Site, Start: c.Start, Replaces: c.Booking}
	body.Person, body.Document = c.identify()
	return c.change(ctx, out, nucleicapi.Book(body))
}

type bookingCancel struct {
	person
	Booking string `arg:"" help:"Its id (b_…)."`
}

func (c *bookingCancel) Run(ctx context.Context, out *term.Output) error {
	body := nucleicapi.Cancelling{Booking: c.Booking}
	body.Person, body.Document = c.identify()
	return c.change(ctx, out, nucleicapi.CancelBooking(body))
}

type bookingList struct{ person }

func (c *bookingList) Run(ctx context.Context, out *term.Output) error {
	var body nucleicapi.Whose
	body.Person, body.Document = c.identify()
	response, err := ask(ctx, c.options, access.Citizen, nucleicapi.LookUpBookings(body))
	if err != nil {
		return err
	}
	for _, b := range response.Bookings {
		printBooking(out, b)
	}
	warnIfStale(out, response.Stale)
	if len(response.Bookings) == 0 {
		out.Println("no booking")
	}
	return nil
}
