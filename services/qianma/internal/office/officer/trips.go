package officer

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"qianma/cluster/catalog"
	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/placespb"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// askPlaces makes one request of that subsystem; a body makes it a write.
func (o *options) askPlaces(ctx context.Context, path string, body, into any) error {
	p, err := o.FindWith(ctx, catalog.Places)
	if err != nil {
		return err
	}
	a, err := NewClient(p, o.Carrier).api.Try(ctx, client.Request{Subsystem: catalog.Places, Path: path, Body: body})
	if err != nil {
		return err
	}
	return a.Decode(into)
}

// tellPlaces makes a write, and says how safe it is.
func (o *options) tellPlaces(ctx context.Context, out *term.Output, path string, body any, done string) error {
	var got struct{ Level string }
	if err := o.askPlaces(ctx, path+both, body, &got); err != nil {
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

type tripCard struct {
	Days   int
	From   string `json:"withheld_before"`
	Cities []struct {
		Name, Risk string
		Trips      []placespb.Trip
	}
	Sources []struct {
		Kind, Name string
		Since      string `json:"no_data_since"`
		Missing    []string
	}
}

func (c *tripCard) printSources(out *term.Output) {
	var rows [][]string
	for _, s := range c.Sources {
		rows = append(rows, []string{s.Kind, cmp.Or(s.Name, "-"), cmp.Or(s.Since, "-"), strconv.Itoa(len(s.Missing))})
	}
	out.Table([]string{"KIND", "SOURCE", "NO DATA SINCE", "EARLIER DAYS MISSING"}, rows)
}

type showTrips struct {
	options
	Person string `arg:"" help:"The person's pseudonym (p_…)."`
}

func (c *showTrips) Run(ctx context.Context, out *term.Output) error {
	var got tripCard
	if _, err := identity.ParsePerson(c.Person); err != nil { // no document's number gets into an address
		return err
	}
	if err := c.askPlaces(ctx, "/v1/trips?person="+c.Person, nil, &got); err != nil {
		return err
	}
	var rows [][]string
	for _, city := range got.Cities {
		for _, t := range city.Trips {
			rows = append(rows, []string{city.Name, cmp.Or(city.Risk, "-"), t.Day, t.Source + " " + t.Detail, strconv.FormatBool(t.Disputed)})
		}
	}
	out.Printf("the last %d days, as far as the sources have reported\n", got.Days)
	if got.From != "" {
		out.Printf("days before %s are withheld from this pass: it rests on one slip, or on a recent consent\n", got.From)
	}
	out.Table([]string{"CITY", "RISK", "DAY", "SOURCE", "DISPUTED"}, rows)
	got.printSources(out)
	return nil
}

type disputeTrips struct {
	showTrips
	City string `arg:"" help:"Its name or code."`
}

func (c *disputeTrips) Run(ctx context.Context, out *term.Output) error {
	return c.tellPlaces(ctx, out, "/v1/trips/disputes", map[string]string{"person": c.Person, "city": c.City}, "marked as disputed")
}

type tripSources struct{ options }

func (c *tripSources) Run(ctx context.Context, out *term.Output) error {
	var got tripCard
	err := c.askPlaces(ctx, "/v1/trips/sources", nil, &got)
	if err == nil {
		got.printSources(out)
	}
	return err
}

type dayKeys struct {
	options
	Today string `help:"As an operator, confirm today's date in China: overdue keys are destroyed at once." placeholder:"DATE"`
}

func (c *dayKeys) Run(ctx context.Context, out *term.Output) error {
	var got struct {
		Days, Silent, Keeping []string
	}
	path, body := "/v1/days?all=true", any(nil)
	if c.Today != "" {
		path, body = "/v1/days/confirmation", map[string]string{"today": c.Today}
	}
	if err := c.askPlaces(ctx, path, body, &got); err != nil {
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
