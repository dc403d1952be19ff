package officer

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/api/placesapi"
	"qianma/internal/domain/identity"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// places returns a client for the subsystem places, or an error if the province does not run it.
func (o *options) places(ctx context.Context) (*client.Client, error) {
	p, err := o.FindWith(ctx, catalog.Places)
	if err != nil {
		return nil, err
	}
	return NewClient(p, o.Carrier).api, nil
}

func askPlaces[T any](ctx context.Context, o *options, op placesapi.Operation[T]) (response T, err error) {
	places, err := o.places(ctx)
	if err != nil {
		return response, err
	}
	return op.Try(ctx, places)
}

// writePlaces sends a write to places and prints done, with a warning if the write is not yet replicated.
func (o *options) writePlaces(ctx context.Context, out *term.Output, op placesapi.Operation[placesapi.Written], done string) error {
	got, err := askPlaces(ctx, o, op.Replicated(replicationWait))
	if err != nil {
		return err
	}
	if got.Level != "replicated" {
		done += "; the other carrier has not confirmed it yet"
	}
	out.Println(done)
	return nil
}

// Trips is `qianma trips`.
type Trips struct {
	Show    showTrips    `cmd:"" help:"Show a person's trip card, with their own access token."`
	Dispute disputeTrips `cmd:"" help:"Say of a city on one's card: that was not me."`
	Sources tripSources  `cmd:"" help:"Show which days each company has sent."`
	Keys    dayKeys      `cmd:"" help:"Show which days of trips and visits still have a key."`
}

func printSources(out *term.Output, sources []placesapi.Source) {
	var rows [][]string
	for _, s := range sources {
		rows = append(rows, []string{s.Kind, cmp.Or(s.Name, "-"), cmp.Or(s.NoDataSince, "-"), strconv.Itoa(len(s.Missing))})
	}
	out.Table([]string{"KIND", "SOURCE", "NO DATA SINCE", "EARLIER DAYS MISSING"}, rows)
}

type showTrips struct {
	options
	Person string `arg:"" help:"The person's pseudonym (p_…)."`
}

func (c *showTrips) Run(ctx context.Context, out *term.Output) error {
	if _, err := identity.ParsePerson(c.Person); err != nil { // keep document numbers out of URLs
		return err
	}
	got, err := askPlaces(ctx, &c.options, placesapi.ShowTrips(placesapi.ShowTripsParams{Person: c.Person}))
	if err != nil {
		return err
	}
	var rows [][]string
	for _, city := range got.Cities {
		for _, t := range city.Trips {
			rows = append(rows, []string{city.Name, cmp.Or(city.Risk, "-"), t.Day, t.Source + " " + t.Detail, strconv.FormatBool(t.Disputed)})
		}
	}
	out.Printf("the last %d days, as far as the sources have reported\n", got.Days)
	if got.WithheldBefore != "" {
		out.Printf("days before %s are withheld from this pass: it rests on a sign-in code, or on a recent consent\n", got.WithheldBefore)
	}
	out.Table([]string{"CITY", "RISK", "DAY", "SOURCE", "DISPUTED"}, rows)
	printSources(out, got.Sources)
	return nil
}

type disputeTrips struct {
	showTrips
	City string `arg:"" help:"Its name or code."`
}

func (c *disputeTrips) Run(ctx context.Context, out *term.Output) error {
	return c.writePlaces(ctx, out, placesapi.DisputeTrips(placesapi.DisputeTripsRequest{Person: c.Person, City: c.City}), "marked as disputed")
}

type tripSources struct{ options }

func (c *tripSources) Run(ctx context.Context, out *term.Output) error {
	got, err := askPlaces(ctx, &c.options, placesapi.ListTripSources())
	if err == nil {
		printSources(out, got.Sources)
	}
	return err
}

type dayKeys struct {
	options
	Today string `help:"As an operator, confirm today's date in China: overdue keys are destroyed at once." placeholder:"DATE"`
}

func (c *dayKeys) Run(ctx context.Context, out *term.Output) error {
	op := placesapi.ShowDays(placesapi.ShowDaysParams{All: true})
	if c.Today != "" {
		op = placesapi.ConfirmDay(placesapi.ConfirmDayRequest{Today: c.Today})
	}
	got, err := askPlaces(ctx, &c.options, op)
	if err != nil {
		return err
	}
	out.Println(strings.Join(got.Days, " "))
	for _, name := range got.Keeping {
		out.Println(name + " has overdue keys")
	}
	for _, name := range got.Silent {
		out.Println(name + " does not answer: its disk may have keys of any day")
	}
	if len(got.Silent)+len(got.Keeping) > 0 {
		return problem.New(problem.Unavailable, "old keys are not known to be destroyed everywhere",
			"if the carriers are partitioned, ask the other carrier too; start a process that is down, or erase its folder days if it stays down; where keys are overdue, check the clock and confirm the date with --today")
	}
	out.Println("every process of places has answered, and none has an overdue key")
	return nil
}
