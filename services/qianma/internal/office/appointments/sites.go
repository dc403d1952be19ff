// Package appointments has the commands for public testing sites and bookings. They call nucleic, and keep no state.
package appointments

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/geo"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

const requestTimeout = 20 * time.Second

type options struct {
	province.Flags
	Carrier string `help:"Ask this carrier first." placeholder:"NAME"`
}

// ask sends an operation to nucleic with the access token of a role.
func ask[T any](ctx context.Context, o options, as access.Role, op nucleicapi.Operation[T]) (response T, err error) {
	p, err := o.Find(ctx)
	if err != nil {
		return response, err
	}
	api := p.API("", requestTimeout, as)
	api.Prefer = cmp.Or(o.Carrier, api.Prefer)
	return op.Try(ctx, api)
}

// Site is `qianma site`.
type Site struct {
	List   siteList   `cmd:"" help:"Show the published sites, with their hours and queues."`
	Slots  siteSlots  `cmd:"" help:"Show the free seats of a site."`
	Booked siteBooked `cmd:"" help:"Show a booth who is booked today."`
	Queue  siteQueue  `cmd:"" help:"Say how long people wait at a site."`
}

type siteList struct {
	options
	Division string    `help:"Of this county or city." placeholder:"CODE"`
	Open     bool      `help:"Only those that are open now."`
	Near     []float64 `help:"Nearest first. The position is not sent." placeholder:"LAT,LON" and:"position"`
	Datum    geo.Datum `help:"Of --near: gcj02, bd09 or wgs84." placeholder:"NAME" and:"position"`
}

// distance returns a function that gives a site's distance from --near in metres, or +Inf if a position is
// missing.
func (c *siteList) distance() (func(nucleicapi.PublicSite) float64, error) {
	if c.Near == nil {
		return func(nucleicapi.PublicSite) float64 { return math.Inf(1) }, nil
	}
	const fix = "write --near 26.57,106.71 --datum gcj02"
	if len(c.Near) != 2 {
		return nil, problem.New(problem.Invalid, "--near takes two numbers", fix)
	}
	here, err := geo.Position{Lat: c.Near[0], Lon: c.Near[1], Datum: c.Datum}.Point()
	if err != nil {
		return nil, problem.New(problem.Invalid, err.Error(), fix)
	}
	return func(s nucleicapi.PublicSite) float64 {
		if s.Position == nil {
			return math.Inf(1)
		}
		return here.Metres(geo.Point{Lat: s.Position.Lat, Lon: s.Position.Lon})
	}, nil
}

func (c *siteList) Run(ctx context.Context, out *term.Output) error {
	metres, err := c.distance()
	if err != nil {
		return err
	}
	var sites []nucleicapi.PublicSite
	for after, more := "", true; more; more = after != "" {
		page, err := ask(ctx, c.options, access.Citizen, nucleicapi.ListSites(nucleicapi.ListSitesParams{Division: c.Division, After: after}))
		if err != nil {
			return err
		}
		matching := slices.DeleteFunc(page.Sites, func(s nucleicapi.PublicSite) bool { return c.Open && !s.Open })
		sites = append(sites, matching...)
		after = page.Next
	}
	slices.SortStableFunc(sites, func(a, b nucleicapi.PublicSite) int { return cmp.Compare(metres(a), metres(b)) })
	var rows [][]string
	for _, s := range sites {
		rows = append(rows, siteRow(s, metres(s)))
	}
	out.Table([]string{"SITE", "DIVISION", "NOW", "QUEUE", "SEATS", "KM", "TODAY", "NAME"}, rows)
	return nil
}

func siteRow(s nucleicapi.PublicSite, metres float64) []string {
	now, queue, km := "closed", "unknown", "-"
	if s.Open {
		now = "open"
	}
	if s.Queue != (nucleicapi.Queue{}) {
		queue = fmt.Sprint(s.Queue.Minutes, " min")
	}
	if !math.IsInf(metres, 1) {
		km = fmt.Sprintf("%.1f", metres/1000)
	}
	return []string{s.Site, s.Division, now, queue, fmt.Sprint(s.Seats), km, cmp.Or(strings.Join(s.Today, " "), "-"), s.Name}
}

type oneSite struct {
	options
	Site string `arg:"" help:"The site's id."`
}

type siteSlots struct{ oneSite }

func (c *siteSlots) Run(ctx context.Context, out *term.Output) error {
	got, err := ask(ctx, c.options, access.Citizen, nucleicapi.ListSlots(c.Site))
	if err != nil {
		return err
	}
	var rows [][]string
	for _, s := range got.Slots {
		rows = append(rows, []string{term.Timestamp(s.Start), fmt.Sprint(s.Free), fmt.Sprint(s.Booked)})
	}
	out.Table([]string{"START", "FREE", "BOOKED"}, rows)
	if len(got.Paused) > 0 {
		out.Println("not on sale after a restore: " + strings.Join(got.Paused, ", "))
	}
	return nil
}

type siteBooked struct{ oneSite }

func (c *siteBooked) Run(ctx context.Context, out *term.Output) error {
	var rows [][]string
	for after, more := "", true; more; more = after != "" {
		page, err := ask(ctx, c.options, access.Booth, nucleicapi.ListBooked(c.Site, nucleicapi.ListBookedParams{After: after}))
		if err != nil {
			return err
		}
		for _, t := range page.Bookings {
			rows = append(rows, []string{term.Timestamp(t.Start), fmt.Sprint(t.Seat), t.State, t.Person})
		}
		warnIfStale(out, page.Stale)
		after = page.Next
	}
	out.Table([]string{"START", "SEAT", "STATE", "PERSON"}, rows)
	return nil
}

type siteQueue struct {
	oneSite
	Minutes uint `arg:"" help:"How long somebody waits who comes now."`
}

func (c *siteQueue) Run(ctx context.Context, out *term.Output) error {
	if _, err := ask(ctx, c.options, access.Booth, nucleicapi.ReportQueue(c.Site, nucleicapi.Waiting{Minutes: int(c.Minutes)})); err != nil {
		return err
	}
	out.Println("the queue is reported; it counts for 30 minutes, and not past midnight")
	return nil
}
