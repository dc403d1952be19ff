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
	// remindersTimeout bounds a call. A page has at least one whole search, which can have 50,000 people.
	remindersTimeout = 5 * time.Second
)

// Reminders are the sources of the next steps that other subsystems own. Either may be nil.
type Reminders struct{ Bookings, Notices reminder.Ask }

// RemindersOf returns the sources at a process's own carrier.
func RemindersOf(n *node.Base) Reminders {
	return Reminders{Bookings: askReminders(n, catalog.Nucleic), Notices: askReminders(n, catalog.Places)}
}

// askReminders returns a function that calls a replica of the subsystem's first shard, and changes replica on failure.
func askReminders(n *node.Base, subsystem string) reminder.Ask {
	replica := rand.Uint()
	return func(ctx context.Context, cursor []byte) ([]byte, error) {
		holders := n.Current().Holders(n.Config.Carrier, subsystem, 0)
		if len(holders) == 0 {
			return nil, nil
		}
		ctx, cancel := context.WithTimeout(ctx, remindersTimeout)
		defer cancel()
		reply, err := n.Calls.Call(ctx, holders[replica%uint(len(holders))].Name, reminder.Method, cursor)
		if err != nil {
			replica++
		}
		return reply, err
	}
}

// reminderJobs returns the jobs that copy bookings and notices. A job's Share includes its wait for the other subsystem,
// so it also limits that subsystem's work.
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
