package december

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/url"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/internal/domain/synthetic"
)

const (
	deskInterval  = 5 * time.Second // of the office's page
	checkInterval = 10 * time.Millisecond
	scanPause     = time.Second // between two whole scans
)

// Tally counts what Work has done.
type Tally struct {
	Refreshes, RefreshesFailed atomic.Int64 // of office pages
	WhatIfPages, RoundPages    atomic.Int64
	Checked, Wrong             atomic.Int64 // colours; a refusal is neither
}

// Work keeps office pages open, repeats a what-if and a round's progress, and checks the colours
// of random people at the code servers. It returns when ctx ends, with the error of a scan that failed earlier.
func (c *City) Work(ctx context.Context, desks int, t *Tally) error {
	var all errgroup.Group
	for desk := range desks {
		all.Go(func() error { c.keepPageOpen(ctx, desk, t); return nil })
	}
	unlessEnded := func(err error) error {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	all.Go(func() error { c.checkColours(ctx, t); return nil })
	all.Go(func() error { return unlessEnded(c.repeatWhatIf(ctx, &t.WhatIfPages)) })
	all.Go(func() error { return unlessEnded(c.repeatRound(ctx, &t.RoundPages)) })
	return all.Wait()
}

// keepPageOpen sends what readWaiting of the office's page sends for a county's officer.
func (c *City) keepPageOpen(ctx context.Context, desk int, t *Tally) {
	officer, county := c.as(access.Officer, c.nth(catalog.Display, desk)), counties[desk%len(counties)]
	for wait := rand.N(deskInterval); clock.Wait(ctx, clock.Real, wait); wait = deskInterval {
		var err error
		for _, path := range []string{"/v1/today?limit=1", "/v1/appeals?counts=true", "/v1/tasks?kind=pool&limit=200"} {
			err = errors.Join(err, officer.Get(ctx, "", path+"&division="+county, nil))
		}
		if err == nil {
			t.Refreshes.Add(1)
		} else if ctx.Err() == nil {
			t.RefreshesFailed.Add(1)
		}
	}
}

func (c *City) checkColours(ctx context.Context, t *Tally) {
	for turn := 0; clock.Wait(ctx, clock.Real, checkInterval); turn++ {
		person := rand.N(int(c.people.N))
		colour, err := c.Colour(ctx, c.nth(catalog.CodeServer, turn), person)
		if err != nil {
			continue
		}
		t.Checked.Add(1)
		if colour != colourOf(person) {
			t.Wrong.Add(1)
		}
	}
}

func (c *City) repeatWhatIf(ctx context.Context, pages *atomic.Int64) error {
	officer := c.as(access.Officer, c.nth(catalog.Display, 1))
	var published struct {
		Sets []struct {
			Rules object `json:"rule_set"`
		} `json:"rule_sets"`
	}
	if _, err := officer.call(ctx, "/v1/rule-sets", nil, &published); err != nil || len(published.Sets) == 0 {
		return errors.Join(errors.New("found no rule set to draft from"), err)
	}
	draft := published.Sets[0].Rules
	draft["version"], draft["pool_positive"] = 1, object{"level": "yellow", "hours": 72}
	return officer.repeatScan(ctx, "/v1/rule-sets/what-if?division="+synthetic.Prefecture, object{"rule_set": draft}, pages)
}

func (c *City) repeatRound(ctx context.Context, pages *atomic.Int64) error {
	officer := c.staff(access.Officer)
	var called struct{ Rounds []struct{ Round string } }
	if _, err := officer.call(ctx, "/v1/rounds", nil, &called); err != nil || len(called.Rounds) == 0 {
		return errors.Join(errors.New("found no round"), err)
	}
	return officer.repeatScan(ctx, "/v1/rounds/"+called.Rounds[0].Round+"/progress?division="+roundOffice, nil, pages)
}

// repeatScan reads all pages of a route, again and again.
func (c caller) repeatScan(ctx context.Context, path string, body any, pages *atomic.Int64) error {
	for after := ""; ; {
		var page struct{ Next string }
		if _, err := c.call(ctx, path+after, body, &page); err != nil {
			return err
		}
		pages.Add(1)
		if page.Next != "" {
			after = "&after=" + url.QueryEscape(page.Next)
		} else if after = ""; !clock.Wait(ctx, clock.Real, scanPause) {
			return nil
		}
	}
}
