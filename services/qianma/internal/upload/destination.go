package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/textfile"
	"qianma/internal/sheet"
	"qianma/services/client"
	"qianma/services/qianma/internal/upload/enrolment"
	"qianma/vaccine/schedule"
)

// destination is a province as endpoints.json describes it.
type destination struct {
	Carriers  client.Endpoints `json:"carriers"`
	Authority string           `json:"authority,omitempty"`
	ID        string           `json:"id,omitempty"`

	order  []string // the carriers' names, in the order in which they are tried
	passes *access.Passes
}

func readEndpoints(path string) (*destination, error) {
	d := new(destination)
	raw, err := textfile.Read(path)
	if err == nil {
		err = json.Unmarshal(raw, d)
	}
	if err != nil || len(d.Carriers) == 0 {
		return nil, problem.Wrap(err, "endpoints_unreadable", "the province's endpoints cannot be read from "+path,
			"ask its operators for endpoints.json, and name that file with --endpoints")
	}
	d.order, d.passes = slices.Sorted(maps.Keys(d.Carriers)), &access.Passes{Authority: d.Authority}
	return d, nil
}

// carriers lists a subsystem's carriers. The carrier named first, if any, is preferred and leads the list.
func (d *destination) carriers(subsystem, first string) (out []Carrier) {
	for _, name := range d.order {
		c := Carrier{Name: name, URLs: d.Carriers[name][subsystem], First: name == first}
		if c.First {
			out = slices.Insert(out, 0, c)
		} else {
			out = append(out, c)
		}
	}
	return out
}

func (d *destination) client(timeout time.Duration) *client.Client {
	return &client.Client{Endpoints: d.Carriers, Prefer: cmp.Or(d.order...), HTTP: &http.Client{Transport: d.passes.Transport(nil)}, Timeout: timeout}
}

// productsLimit bounds the request for the vaccine catalogue, so that doses can be uploaded while display is down.
const productsLimit = 3 * time.Second

// products returns a function that fetches the vaccine catalogue at each call. If the request fails, the function
// returns the built-in catalogue.
func (d *destination) products(ctx context.Context, token *enrolment.Token) func() *schedule.Catalogue {
	api := d.client(productsLimit / 3)
	if token != nil {
		api.Pass = token.Current
	}
	return func() *schedule.Catalogue {
		ctx, cancel := context.WithTimeout(ctx, productsLimit)
		defer cancel()
		var listing schedule.Listing
		_ = displayapi.ListSchedules().TryInto(ctx, api, &listing)
		return listing.Catalogue()
	}
}

// withEnrolment fills in the endpoints and the tokens from the folder that `enrol` created. Unless --pass names the
// tokens, they are sent only to the province that issued them.
func withEnrolment(f Flags, home enrolment.Home) Flags {
	path := filepath.Join(home.Dir, enrolment.EndpointsFile)
	enrolledAt, err := readEndpoints(path)
	if err != nil || len(f.Endpoint) > 0 || !home.IsEnrolled() {
		return f
	}
	f.Endpoints = cmp.Or(f.Endpoints, path)
	if named, err := readEndpoints(f.Endpoints); err == nil && !named.id().differsFrom(enrolledAt.id()) {
		f.Pass = cmp.Or(f.Pass, home.Dir)
	}
	return f
}

// config locates the sender's home and the province. It also returns a function that lists the carriers of a subsystem.
func (o *options) config(ctx context.Context) (Config, func(string) []Carrier, error) {
	var err error
	if o.home, err = enrolment.FindHome(o.Pass, o.Data, o.Endpoints); err != nil {
		return Config{}, nil, err
	}
	flags := withEnrolment(o.Flags, o.home)
	d, err := locate(ctx, flags)
	if err != nil {
		return Config{}, nil, err
	}
	cfg := Config{Passes: d.passes, Tokens: enrolment.OpenTokens(flags.Pass), Spool: o.Spool, Workers: o.Workers, Settle: o.Settle, GiveUp: o.GiveUp}
	if len(flags.Endpoint) == 0 { // single nodes do not identify their province
		cfg.province = d.id()
	}
	if cfg.Spool == "" {
		cfg.Spool, cfg.earlierSpools = o.home.Spool(), o.home.Earlier
	}
	o.products = d.products(ctx, cfg.Tokens.For(access.Booth))
	find := func(subsystem string) []Carrier { return d.carriers(subsystem, o.Carrier) }
	cfg.published = newPublished(cfg, find(sheet.Kinds["results"].Subsystem))
	cfg.siteTokens = enrolment.OpenTokens(o.SitePass)
	return cfg, find, nil
}

// tokensFor returns the sender's tokens for an endpoint, and the role that the endpoint needs.
func (c *Config) tokensFor(path string) (enrolment.Tokens, access.Role) {
	role := access.UsualRole(path)
	if role == access.Booth && c.siteTokens != nil {
		return c.siteTokens, role
	}
	return c.Tokens, role
}
