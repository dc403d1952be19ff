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

// ErrNoOutbreak refuses what is collected during outbreaks alone.
var ErrNoOutbreak = problem.New("no_outbreak", "no outbreak is in force in the province, so trips, visits and searches have stopped; nothing was kept",
	"send no more until an outbreak is declared; the page /outbreaks shows them")

// IsStopped reports whether no outbreak is in force.
func (c *Core) IsStopped(held store.Held) bool { return c.Now() >= held.Outbreaks().Until }

// KeepsVisits reports whether an outbreak of COVID-19 is in force. A fact that says nothing of that disease stands for it too.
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

// InOutbreak refuses while none is in force.
func (c *Core) InOutbreak(ctx context.Context) error {
	return c.ReadInOutbreak(ctx, func(store.Held) error { return nil })
}

// LearnOutbreaks commits what display says of them, if that is news. Requests go by what was committed last, so they need no display.
func (c *Core) LearnOutbreaks(ctx context.Context) error {
	var told placespb.Outbreaks
	if err := c.Ask(ctx, placespb.MethodOutbreaks, nil, &told); err != nil {
		return err
	}
	v, err := c.Intake.Proposer.View(ctx, store.Shard, false)
	if err != nil {
		return err
	}
	held := store.Held{Rows: v}.Outbreaks()
	if err := v.Close(); err != nil || told.Revision <= held.Revision {
		return err
	}
	f := &factpb.Outbreaks{From: told.From, Until: told.Until, Revision: told.Revision, CovidFrom: told.CovidFrom, CovidUntil: told.CovidUntil}
	_, _, err = c.Intake.Many(ctx, web.Options{}, []intake.Row{{Command: factpb.Append(nil, f)}})
	return err
}
