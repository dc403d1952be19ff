package core

import (
	"cmp"
	"context"

	"qianma/cluster/intake"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

// ErrNoOutbreak rejects requests for data that is collected only during an outbreak.
var ErrNoOutbreak = problem.New("no_outbreak", "no outbreak is in force in the province, so trips, visits and searches have stopped; nothing was kept",
	"send no more until an outbreak is declared; the page /outbreaks shows them")

// IsStopped reports whether no outbreak is in force.
func (c *Core) IsStopped(held store.Held) bool { return c.Now() >= held.Outbreaks().Until }

// KeepsVisits reports whether an outbreak of COVID-19 is in force. If the fact has no COVID-19 period, its general period
// counts.
func (c *Core) KeepsVisits(held store.Held) bool {
	o := held.Outbreaks()
	return c.Now() < cmp.Or(o.CovidUntil, o.Until)
}

// ReadInOutbreak is Read, and refuses while no outbreak is in force.
func (c *Core) ReadInOutbreak(ctx context.Context, fn func(store.Held) error) error {
	return c.Read(ctx, func(held store.Held) error {
		if c.IsStopped(held) {
			return ErrNoOutbreak
		}
		return fn(held)
	})
}

// InOutbreak returns ErrNoOutbreak if no outbreak is in force.
func (c *Core) InOutbreak(ctx context.Context) error {
	return c.ReadInOutbreak(ctx, func(store.Held) error { return nil })
}

// LearnOutbreaks fetches the outbreak period from display, and commits it if it is newer. Requests use the last committed
// period, so they do not depend on display.
func (c *Core) LearnOutbreaks(ctx context.Context) error {
	var fetched placespb.Outbreaks
	if err := c.Ask(ctx, placespb.MethodOutbreaks, nil, &fetched); err != nil {
		return err
	}
	v, err := c.Intake.Proposer.View(ctx, store.Shard, false)
	if err != nil {
		return err
	}
	stored := store.Held{Rows: v}.Outbreaks()
	if err := v.Close(); err != nil || fetched.Revision <= stored.Revision {
		return err
	}
	f := &factpb.Outbreaks{From: fetched.From, Until: fetched.Until, Revision: fetched.Revision, CovidFrom: fetched.CovidFrom, CovidUntil: fetched.CovidUntil}
	_, _, err = c.Intake.Many(ctx, web.Options{}, []intake.Row{{Command: factpb.Append(nil, f)}})
	return err
}
