package access

import (
	"slices"
	"time"
)

// Naming is a grant, or a request for one, that has the pseudonyms of people.
type Naming struct {
	Grant   string
	Persons []string
	At      time.Time // when it was asked for
	Live    bool      // it is in force, or may come to be
	Staff   bool      // it has another role too
}

// Namings lists the grants that name a person for whom matches returns true.
func (g *Grants) Namings(now time.Time, matches func(person string) bool) (all []Naming) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	for id, e := range g.byID {
		if r := e.terms(); r != nil && slices.ContainsFunc(r.Persons, matches) {
			state := g.ownState(e, now)
			all = append(all, Naming{id, r.Persons, r.requestedAt(), state == Granted || state == Waiting, len(r.roles().Names()) > 1})
		}
	}
	return all
}

// Erase signs a revocation that names no person, and that replaces all other records of a grant.
func (g *Grants) Erase(id string, now time.Time) (line string, err error) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	r := record{Kind: revoking, Grant: id, Erases: true}
	if e := g.byID[id]; e != nil && e.grant != nil && e.revocation != nil && len(e.grant.roles().Names()) > 1 {
		r.Staff, r.Revoked = digest(foldName(e.grant.Subject)), e.revocation.at().Unix() // their slips and proposals stay suspect
	}
	return g.sign(r, "", now, now.AddDate(0, 0, maxDays))
}

// erase empties an entry.
func (g *Grants) erase(e *entry) {
	if e.terms() != nil {
		gone := map[*entry]bool{e: true}
		removeFromIndex(g.byName, gone)
		removeFromIndex(g.byHolder, gone)
	}
	g.void = append(g.void, e.lines...)
	*e = entry{erased: true}
}

// Void is gossip.Config.Void: the lines of the grants that were erased since the last call.
func (g *Grants) Void() (lines []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	lines, g.void = g.void, nil
	return lines
}
