package replica

import "time"

// contactTimeout is the silence after which a replica may have missed entries, and must catch up
// before it counts as fresh again.
const contactTimeout = time.Second

// freshness distinguishes being in contact with the leader from being up to date. A replica that
// was unreachable, for any reason, hears from its leader before it has the entries that it missed.
// The owner must synchronise access.
type freshness struct {
	upToDate  bool      // the replica has the leader's committed entries, except any in flight
	at        time.Time // last contact while up to date
	checkedAt time.Time
	resumedAt time.Time // when this process last resumed after a pause
}

// freshAsOf returns the last time at which the replica was known to be up to date.
func (f *freshness) freshAsOf(now, contact time.Time) time.Time {
	if !f.upToDate || now.Sub(f.checkedAt) > contactTimeout { // no recent check: this process was paused
		return f.at
	}
	return contact
}

// wasPaused reports whether the last check is so old that the process must have been paused.
func (f *freshness) wasPaused(now time.Time) bool {
	return !f.checkedAt.IsZero() && now.Sub(f.checkedAt) > contactTimeout
}

// catchingUp reports whether the replica may have missed entries and has a leader to get them from,
// or was paused and has not had time to hear from a leader.
func (f *freshness) catchingUp(now, contact time.Time) bool {
	inContact := now.Sub(contact) <= contactTimeout
	justResumed := now.Sub(f.resumedAt) <= contactTimeout
	return f.wasPaused(now) || !f.upToDate && (inContact || justResumed)
}

// check records the last contact, and reports whether the replica must catch up.
func (f *freshness) check(now, contact time.Time) (behind bool) {
	if f.wasPaused(now) {
		f.upToDate, f.resumedAt = false, now
	}
	if now.Sub(contact) > contactTimeout {
		f.upToDate = false
	}
	f.checkedAt = now
	if f.upToDate {
		f.at = contact
	}
	return !f.upToDate
}

// caughtUp records that the replica has every entry that was committed at the given time.
func (f *freshness) caughtUp(at time.Time) { f.upToDate, f.at, f.checkedAt = true, at, time.Now() }
