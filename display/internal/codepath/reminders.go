package codepath

import (
	"context"
	"math/rand/v2"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/node"
	"qianma/display/internal/jobs"
	"qianma/internal/contract/reminder"
)

const (
	bookingsBytes = 16 << 20
	noticesBytes  = 8 << 20
	// remindersLimit bounds a call. A page has at least one whole search, which can have 50,000 people.
	remindersLimit = 5 * time.Second
)

// Reminders are the sources of the next steps that other subsystems own. Either may be nil.
type Reminders struct{ Bookings, Notices reminder.Ask }

// RemindersOf returns the sources at a process's own carrier.
func RemindersOf(n *node.Base) Reminders {
	return Reminders{Bookings: askReminders(n, catalog.Nucleic), Notices: askReminders(n, catalog.Places)}
}

// askReminders keeps to one holder of the subsystem's first shard until that holder fails.
func askReminders(n *node.Base, subsystem string) reminder.Ask {
	turn := rand.Uint()
	return func(ctx context.Context, cursor []byte) ([]byte, error) {
		holders := n.Current().Holders(n.Config.Carrier, subsystem, 0)
		if len(holders) == 0 {
			return nil, nil
		}
		ctx, cancel := context.WithTimeout(ctx, remindersLimit)
		defer cancel()
		reply, err := n.Calls.Call(ctx, holders[turn%uint(len(holders))].Name, reminder.Method, cursor)
		if err != nil {
			turn++
		}
		return reply, err
	}
}

// reminderJobs refresh the copies. A job's share includes its wait for the owner, so it bounds the owner's work too.
func (p *Path) reminderJobs(from Reminders) (all []jobs.Job) {
	add := func(name string, copied *reminder.Copy, ask reminder.Ask, maxBytes int) {
		if ask == nil {
			return
		}
		begin := func() jobs.Step { return copied.Refresh(ask, p.Core.Now(), maxBytes) }
		all = append(all, jobs.Job{Name: name, Every: 5 * time.Second, Share: 0.02, Begin: begin})
	}
	add("copy-bookings", &p.Codes.Bookings, from.Bookings, bookingsBytes)
	add("copy-notices", &p.Codes.Notices, from.Notices, noticesBytes)
	return all
}
