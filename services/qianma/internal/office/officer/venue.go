package officer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"html/template"
	"image/png"
	"slices"
	"strings"

	"github.com/boombuler/barcode/qr"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/api/placesapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Venue is `qianma venue`.
type Venue struct {
	List   listVenues   `cmd:"" help:"List venues and the last days of their posters."`
	Poster venuePosters `cmd:"" help:"Write posters as HTML to print, one a page."`
	End    endVenue     `cmd:"" help:"End a poster for good."`
}

type listVenues struct {
	options
	Text     string `arg:"" optional:"" help:"A venue's code, or a part of its name."`
	Division string `help:"Default: the territory of the access token." placeholder:"CODE"`
}

func (c *listVenues) read(ctx context.Context) (all []placesapi.Venue, err error) {
	params := placesapi.ListVenuesParams{Division: c.Division, Q: c.Text}
	for {
		page, err := askPlaces(ctx, &c.options, placesapi.ListVenues(params))
		all = append(all, page.Venues...)
		if err != nil || page.Next == "" {
			return all, err
		}
		params.After = page.Next
	}
}

func (c *listVenues) Run(ctx context.Context, out *term.Output) error {
	all, err := c.read(ctx)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, v := range all {
		stay := fmt.Sprint(v.Minutes, " min")
		if v.Poster == "" {
			stay = "ended"
		} else if v.Minutes == 0 {
			stay = "diary only"
		}
		rows = append(rows, []string{v.Division, v.Venue, v.Kind, stay, v.Until, v.Name})
	}
	out.Table([]string{"COUNTY", "VENUE", "KIND", "STAY", "UNTIL", "NAME"}, rows)
	return nil
}

type venuePosters struct {
	listVenues
	URL string `help:"Where phones open their code; default: the first display." placeholder:"URL"`
}

const posterPage = `<section style="text-align:center;font:16pt sans-serif;break-after:page"><p>黔码 · 场所码</p><h1>%s</h1>
<a href="%s"><img alt="QR" style="width:120mm;margin:12mm;image-rendering:pixelated" src="data:image/png;base64,%s"></a>
<p>自愿扫码。扫码不改变健康码的颜色。<br>Scanning is voluntary, and changes no colour.</p><p>有效期至 Until %s</p></section>
`

func (c *venuePosters) Run(ctx context.Context, out *term.Output) error {
	all, err := c.read(ctx)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(v placesapi.Venue) bool { return v.Poster == "" })
	if len(all) == 0 {
		return problem.New(problem.NotFound, "no such venue has a poster", "look with qianma venue list, or register it with qianma upload venues")
	}
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	origin := cmp.Or(c.URL, cmp.Or(p.Carriers[province.Carriers[0]][catalog.Display]...))
	if !strings.HasPrefix(origin, "https://") && !strings.HasPrefix(origin, "http://") {
		return problem.New(problem.Invalid, "a poster needs the address of the phone's page", "give it, as --url https://code.example")
	}
	out.Println(`<!doctype html><meta charset="utf-8"><title>场所码</title>`)
	for _, v := range all {
		var picture bytes.Buffer
		link := strings.TrimRight(origin, "/") + "/#poster=" + v.Poster
		square, err := qr.Encode(link, qr.M, qr.Auto)
		if err == nil {
			err = png.Encode(&picture, square)
		}
		if err != nil {
			return err
		}
		out.Printf(posterPage, template.HTMLEscapeString(v.Name), template.HTMLEscapeString(link), base64.StdEncoding.EncodeToString(picture.Bytes()), v.Until)
	}
	return nil
}

type endVenue struct {
	options
	Venue    string `arg:"" help:"Its code."`
	Until    string `arg:"" help:"The last day that is printed on the poster."`
	Division string `help:"Its county; default: from the access token." placeholder:"CODE"`
}

func (c *endVenue) Run(ctx context.Context, out *term.Output) error {
	return c.writePlaces(ctx, out, placesapi.EndPoster(placesapi.EndPosterRequest{Division: c.Division, Venue: c.Venue, Until: c.Until}), "the poster has ended")
}
