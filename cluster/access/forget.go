package access

import (
	"maps"
	"slices"
	"time"
)

// keptUntil returns when a record is dropped: well after its end, since HeldSince reads it. By then
// its request has ended too, and so has a second confirmation of the request, which would otherwise
// replace it.
func (r *record) keptUntil() time.Time {
	if r.Kind == revoking { // it must outlast a grant that was confirmed during a partition
		return r.ExpiresAt.Add(consentMax + requestLifetime)
	}
	return r.ExpiresAt.Add(consentMax)
}

func (e *entry) keep(line string, until time.Time) {
	if until.After(e.keptUntil) {
		e.keptUntil = until
	}
	if len(e.lines) == 0 || until.Before(e.firstEnd) {
		e.firstEnd = until
	}
	if !slices.Contains(e.lines, line) {
		e.lines = append(e.lines, line)
	}
}

// mustKeep reports whether a grant is kept after a time. A revoked grant stays as long as its
// revocation, or a repeat of its request would give it again.
func (g *Grants) mustKeep(e *entry, horizon time.Time) bool {
	if e.keptUntil.After(horizon) || g.hasRivalHolder(e, horizon) {
		return true
	}
	if e.terms() == nil {
		return false
	}
	r := g.revocation(e)
	return r != nil && r.keptUntil().After(horizon) && horizon.Before(e.keptUntil.AddDate(0, 0, maxDays))
}

// Needed is gossip.Config.Needed. The lines of a grant are dropped together, so that a restarted
// process has the same state as a running one.
func (g *Grants) Needed(horizon time.Time) (lines []string) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	for _, e := range g.byID {
		if !e.firstEnd.After(horizon) && g.mustKeep(e, horizon) {
			lines = append(lines, e.lines...)
		}
	}
	return lines
}

// Newest is gossip.Config.Newest.
func (g *Grants) Newest() time.Time {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.newest
}

// Forget drops the grants of which no record matters after a time, and such revocations.
func (g *Grants) Forget(horizon time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	gone := map[*entry]bool{}
	for id, e := range g.byID {
		if !g.mustKeep(e, horizon) {
			gone[e] = true
			delete(g.byID, id)
		}
	}
	if len(gone) > 0 {
		removeFromIndex(g.byName, gone)
		removeFromIndex(g.byHolder, gone)
		g.changes.Add(1)
	}
	expired := func(_ string, r *record) bool { return !r.keptUntil().After(horizon) }
	maps.DeleteFunc(g.ended, expired)
	maps.DeleteFunc(g.staff, expired)
}

// hasRivalHolder reports whether another holder has a grant of the same name. This grant may then show
// who had the name first.
func (g *Grants) hasRivalHolder(e *entry, now time.Time) bool {
	return e.grant != nil && slices.ContainsFunc(e.grant.consentHolders(), func(h holder) bool {
		return slices.ContainsFunc(g.byHolder[h], func(o *entry) bool { return !o.grant.sameHolder(e.grant) && g.isUnended(o, now) })
	})
}

func removeFromIndex[K comparable](index map[K][]*entry, gone map[*entry]bool) {
	for key, all := range index {
		if index[key] = slices.DeleteFunc(all, func(e *entry) bool { return gone[e] }); len(index[key]) == 0 {
			delete(index, key)
		}
	}
}
