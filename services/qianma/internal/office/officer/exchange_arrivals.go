package officer

import (
	"cmp"
	"context"

	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

type traveller struct {
	Who string `arg:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
}

type arrive struct {
	options
	traveller
	From  []string `required:"" help:"Up to three provinces or counties that they come from, such as 120000." placeholder:"CODE"`
	To    string   `help:"Where they go. Default: the territory of the access token." placeholder:"CODE"`
	Day   string   `help:"The day of the arrival (2022-03-01). Default: today."`
	Means string   `help:"rail, air, road, water or other."`
	Phone string   `help:"Their telephone. It stays in this province."`
}

func (c *arrive) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.DeclareArrivalRequest{From: c.From, To: c.To, Day: c.Day, Means: c.Means, Phone: c.Phone}
	body.Person, body.Document = c.identify(c.Who)
	return c.write(ctx, out, displayapi.DeclareArrival(body), "the arrival is declared; 'qianma exchange show' says which provinces are asked, and what they answer")
}

type endArrival struct {
	options
	traveller
	Arrival string `arg:"" help:"The arrival, as 'qianma exchange show' lists it."`
}

func (c *endArrival) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.EndArrivalRequest{Arrival: c.Arrival}
	body.Person, body.Document = c.identify(c.Who)
	return c.write(ctx, out, displayapi.EndArrival(body), "the arrival has ended; its provinces are asked a last time, and for as long as a measure or a result is open")
}

type setAside struct {
	twoPersonFlags
	traveller
	ID       string `arg:"" help:"The measure or test, as 'qianma exchange show' lists it."`
	Evidence string `required:"" help:"What it rests on." placeholder:"TEXT"`
}

func (c *setAside) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.SetAsideRequest{ID: c.ID, Evidence: c.Evidence}
	body.Person, body.Document = c.identify(c.Who)
	body.Signers = c.signers()
	return c.write(ctx, out, displayapi.SetAside(body), "it does not count in this province")
}

type showArrivals struct {
	options
	traveller
	JSON bool `help:"Print the province's answer."`
}

type travels displayapi.ShowArrivalsResponse

func (c *showArrivals) Run(ctx context.Context, out *term.Output, client *Client) error {
	person, err := c.pseudonym(ctx, client, c.Who)
	if err != nil {
		return err
	}
	show := displayapi.ShowArrivals(displayapi.ShowArrivalsParams{Person: person})
	if c.JSON {
		return printResponse(ctx, out, client, show)
	}
	got, err := show.Try(ctx, client.api)
	if err != nil {
		return err
	}
	travels(got).print(out)
	return nil
}

func (t travels) print(out *term.Output) {
	if len(t.Arrivals) == 0 {
		out.Println("no arrival is declared")
	}
	for _, a := range t.Arrivals {
		untilLabel := "since"
		if a.State == "following" {
			untilLabel = "until"
		} else if a.State == "ended" {
			untilLabel = "followed until"
		}
		out.Printf("arrival %s  %s%s, %s (%s %s)\n", a.ID, a.Day, textIf(a.To != "", " to "+a.To), a.State, untilLabel, term.Timestamp(a.Until))
		if a.Asks.En != "" {
			out.Println("  " + a.Asks.En)
		}
		for _, p := range a.Provinces {
			out.Printf("  %s: %s\n", p.Province, p.State)
		}
	}
	for _, m := range t.Measures {
		out.Printf("measure %s  %s of office %s (%s) until %s: %s\n", m.ID, m.Cause, m.Office, m.Telephone, term.Timestamp(m.Until), cmp.Or(textIf(m.SetAside, "set aside"), m.Level, "colours nobody here"))
	}
	for _, test := range t.Tests {
		out.Printf("test    %s  %s in %s, sampled %s%s\n", test.ID, test.Outcome, test.Province, term.Timestamp(test.SampledAt), textIf(test.SetAside, ": set aside"))
	}
	for _, d := range t.Doses {
		out.Printf("dose    %s in %s  %s\n", d.Day, d.Province, d.Product)
	}
}
