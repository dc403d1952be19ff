package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	"qianma/nucleic/internal/appointments"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// This file connects appointments to the sites that tubes belong to.

func (a *API) newAppointments(c *Config) *appointments.Handler {
	return &appointments.Handler{
		Seller: c.Seller, IsGuardian: c.IsGuardian, Intake: &a.intake, Clock: a.clock, ShardOf: a.shardOf,
		Ready: a.takesAppointments, MayServe: a.mayServe, Outcomes: appointments.NewOutcomes(), Log: c.Log,
		Identify: func(w appointments.Who) (identity.Person, error) {
			p, _, bad := a.resolvePerson(&personRef{Person: w.Person, Document: w.Document})
			return p, asError(bad)
		},
	}
}

// Bookings returns a person's bookings as JSON, for their data export.
func (a *API) Bookings(ctx context.Context, p identity.Person) ([]byte, error) {
	return a.appointments.Export(ctx, p)
}

var (
	errNoAppointments = problem.New(rules.UpgradeUnfinished, "the province takes no appointments before its upgrade is finished", "come without a booking; an operator runs qianma upgrade --finish")
	errNotYet         = problem.New(problem.Unavailable, "this carrier takes no appointments yet: it is starting, or its upgrade is not finished", "ask the other carrier, or come without a booking")
	errNoCounty       = problem.New("invalid_division", "the site names no known county, so phones would not list it", "name its county in a column 区县, or with --set division=520102")
	errListedTwice    = problem.New("site_repeated", "an earlier row has this site's id", "give each site an id of its own, and all its hours in one row")
)

func (a *API) takesAppointments() error {
	switch version := a.version(booking.Shard); {
	case version == 0 || a.appointments.Seller == nil: // a re-forming Raft group briefly has no version
		return errNotYet
	case version < rules.VersionAppointments:
		return errNoAppointments
	}
	return nil
}

// mayServe checks that a site is the one in a booth's access token, or else lies in the token's territory.
func (a *API) mayServe(r *http.Request, site string) error {
	if len(site) > rules.MaxID {
		return explain(rules.InvalidSite)
	}
	v := web.Visit(r)
	if bad := v.Place(site, ""); bad != nil || v.Covers("") {
		return asError(bad)
	}
	return a.read(r, func(q *query) error {
		office := q.officeOf([]byte(site))
		if v.Caller.Unit != "" && access.Above(office, v.Home()) {
			return nil
		}
		return asError(v.Over(office))
	})
}

// publishSites is POST /v1/sites/batch.
func (a *API) publishSites(w http.ResponseWriter, r *http.Request) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	rows, err := a.listings(r)
	if err != nil {
		return err
	}
	receipts, outcomes, err := a.intake.Many(r.Context(), o, rows)
	if err != nil {
		return err
	}
	outcomes = mergeSiteOutcomes(outcomes)
	if changed := len(slices.DeleteFunc(slices.Clone(outcomes), func(o web.Outcome) bool { return o.Status != machine.Accepted })); changed > 0 {
		web.Visit(r).Wrote(fmt.Sprintf("published %d sites", changed))
	}
	return web.WriteRows(w, receipts, outcomes, explain)
}

// checkSites is POST /v1/sites/check.
func (a *API) checkSites(w http.ResponseWriter, r *http.Request) error {
	rows, err := a.listings(r)
	if err != nil {
		return err
	}
	outcomes, err := a.dryRun(r.Context(), rows)
	if err != nil {
		return err
	}
	return web.WriteRows(w, nil, mergeSiteOutcomes(outcomes), explain)
}

// mergeSiteOutcomes merges the two outcomes of each site into one.
func mergeSiteOutcomes(outcomes []web.Outcome) (sites []web.Outcome) {
	for both := range slices.Chunk(outcomes, 2) {
		if both[0].Status == machine.Duplicate || both[1].Status == machine.Rejected {
			both = both[1:]
		}
		sites = append(sites, both[0])
	}
	return sites
}

// listings builds two rows for each site: its opening, which records its owner, and its public listing.
func (a *API) listings(r *http.Request) (rows []row, err error) {
	var sites []appointments.Listing
	var faults []error
	err = web.EachRow(r, MaxRows, func(i int, raw []byte) error {
		sites = append(sites, appointments.Listing{})
		faults = append(faults, web.Decode(raw, &sites[i]))
		return nil
	})
	if err = cmp.Or(err, a.takesAppointments()); err != nil {
		return nil, err
	}
	p, err := a.publicationOf(r)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	err = a.read(r, func(q *query) error {
		q.prefetchOwners(sites)
		for i, fault := range faults {
			var both [2]row
			if fault == nil && seen[sites[i].Site] {
				fault = errListedTwice
			}
			if fault == nil {
				both, fault = q.listing(&sites[i], p)
				seen[sites[i].Site] = fault == nil
			}
			if fault != nil {
				both[0].Problem, both[1].Problem = problem.From(fault), problem.From(fault)
			}
			rows = append(rows, both[:]...)
		}
		if q.stale && !q.visit.Covers("") {
			return errOwnersUnknown
		}
		return nil
	})
	return rows, err
}

// prefetchOwners prefetches the rows that mayOpen and order read from remote shards.
func (q *query) prefetchOwners(sites []appointments.Listing) {
	now := q.api.clock.Now()
	for shard := range q.api.proposer.Shards() {
		machine.Prefetch(q.view(shard), func(r machine.Reader) {
			for i := range sites {
				id := []byte(sites[i].Site[:min(len(sites[i].Site), rules.MaxID)])
				if q.api.shardOf(id) == shard {
					rules.ReadSite(r, id)
				}
				if shard == booking.Shard {
					booking.Site(r, string(id))
				}
				for day := 0; day < siteDays && !q.visit.Covers(""); day++ {
					rules.SiteTubes(id, now.AddDate(0, 0, -day).UnixMilli()).List(r, nil, siteTubes+1)
				}
			}
		})
	}
}

var errOwnersUnknown = problem.New(problem.Unavailable, "this carrier cannot tell at the moment whose the sites are; nothing was done", "send them to the other carrier, or again later")

func (q *query) listing(in *appointments.Listing, p *publication) (both [2]row, err error) {
	if err := cmp.Or(asError(q.visit.Place("", in.Division)), q.visit.Named(&in.Operator)); err != nil {
		return both, err
	}
	now, f := q.api.now(), nucleicpb.Fact{Kind: nucleicpb.KindSiteOpened}
	m := &f.SiteOpened
	*m = nucleicpb.SiteOpened{Site: []byte(in.Site), Name: []byte(in.Name), Division: []byte(in.Division), OpenedAt: p.at, Operator: []byte(in.Operator), DoorAt: now}
	if bad := check(&f); bad != nil {
		return both, bad
	}
	named := in.Division != ""
	if !named {
		in.Division = (&submission{visit: q.visit}).division(q.officeOf(m.Site))
		m.Division = []byte(in.Division)
	}
	public, bad := in.Fact()
	if bad != nil {
		return both, bad
	}
	known := synthetic.IsDivision(in.Division) || q.visit.Knows(in.Division)
	lacksCounty := !named && in.Division[4:] == "00"
	if len(public.Week) > 0 && (lacksCounty || !known) {
		return both, errNoCounty
	}
	if err := cmp.Or(q.mayOpen(m.Site), p.order(q, m, public)); err != nil {
		return both, err
	}
	return [2]row{q.api.rowOf(m.Site, m), {Shard: booking.Shard, Command: booking.Wrap(public)}}, nil
}
