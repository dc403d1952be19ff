package access

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// Counts are a principal's lookups and sign-in codes in an hour, or the limits on them.
type Counts struct {
	People      int `json:"people"`        // different people who were looked up
	Outsiders   int `json:"outsiders"`     // the people among them who live outside the principal's territory
	SignInCodes int `json:"sign_in_codes"` // sign-in codes that were issued
}

// The names of the counts in settings.
const (
	limitPeople      = "people"
	limitOutsiders   = "outsiders"
	limitSignInCodes = "sign_in_codes"
)

// DefaultHourlyLimits returns the limits that a setting does not name. They allow a city's list of 100,000 people, a county's
// list of 10,000 people from elsewhere, and a code for everybody at a desk that serves 600 people an hour.
func DefaultHourlyLimits() map[string]int {
	return map[string]int{limitPeople: 200_000, limitOutsiders: 10_000, limitSignInCodes: 600}
}

// unusualCounts are reported, regardless of the limits.
var unusualCounts = Counts{People: 10_000, Outsiders: 4_000, SignInCodes: 450}

// ParseHourlyLimits validates the setting. A missing limit is the default, and 0 limits nothing.
func ParseHourlyLimits(setting map[string]int) (Counts, error) {
	known := DefaultHourlyLimits()
	for _, name := range slices.Sorted(maps.Keys(setting)) {
		if known[name] == 0 || setting[name] < 0 {
			return Counts{}, problem.New(problem.Invalid, fmt.Sprintf("%s cannot have the hourly limit %d", name, setting[name]),
				"limit people, outsiders or sign_in_codes to a positive number, or to 0 for no limit")
		}
	}
	maps.Copy(known, setting)
	return Counts{known[limitPeople], known[limitOutsiders], known[limitSignInCodes]}, nil
}

func (c Counts) plus(more Counts) Counts {
	return Counts{c.People + more.People, c.Outsiders + more.Outsiders, c.SignInCodes + more.SignInCodes}
}

// exceeded returns the name and value of a limit that c would exceed with more, or "". Counts that do not grow exceed nothing.
func (c Counts) exceeded(more, limits Counts) (name string, limit int) {
	over := func(count, added, limit int) bool { return added > 0 && limit > 0 && count+added > limit }
	switch {
	case over(c.Outsiders, more.Outsiders, limits.Outsiders):
		return limitOutsiders, limits.Outsiders
	case over(c.People, more.People, limits.People):
		return limitPeople, limits.People
	case over(c.SignInCodes, more.SignInCodes, limits.SignInCodes):
		return limitSignInCodes, limits.SignInCodes
	}
	return "", 0
}

// Reader holds one principal's counts for one hour.
type Reader struct {
	Principal string    `json:"principal"`
	Division  string    `json:"division,omitempty"` // the territory or the unit's county; "": the province
	Hour      time.Time `json:"hour"`
	Counts
	Refused int `json:"refused"` // requests over a limit
}

// IsUnusual reports whether the office above should look at the reader.
func (r Reader) IsUnusual() bool { return r.reachesShare(1) }

// reachesShare reports whether the reader would be unusual after doing the same at so many processes.
func (r Reader) reachesShare(processes int) bool {
	u := unusualCounts
	return r.Refused > 0 || r.People*processes >= u.People || r.Outsiders*processes >= u.Outsiders || r.SignInCodes*processes >= u.SignInCodes
}

// SumReaders adds up the Readers of several processes, and returns the unusual sums, the newest first.
func SumReaders(all []Reader) (sums []Reader) {
	slices.SortFunc(all, func(a, b Reader) int {
		return cmp.Or(b.Hour.Compare(a.Hour), strings.Compare(a.Principal, b.Principal))
	})
	for _, r := range all {
		if last := len(sums) - 1; last >= 0 && sums[last].Principal == r.Principal && sums[last].Hour.Equal(r.Hour) {
			sums[last].Counts, sums[last].Refused = sums[last].plus(r.Counts), sums[last].Refused+r.Refused
		} else {
			sums = append(sums, r)
		}
	}
	return slices.DeleteFunc(sums, func(r Reader) bool { return !r.IsUnusual() })
}

const (
	// maxSeen bounds the memory for telling people apart, to about 10 MiB. Beyond it, a repeated lookup counts again.
	maxSeen = 1 << 19
	// maxProcesses is over how many processes a principal may spread its requests, and still be reported.
	maxProcesses = 8
	// readersKept and maxReadersKept bound the readers of past hours.
	readersKept, maxReadersKept = 7 * 24 * time.Hour, 4096
)

// hourly holds each principal's counts at this process, by the hour of the clock.
type hourly struct {
	mu      sync.Mutex
	hour    time.Time
	readers map[string]Reader   // by principal
	seen    map[uint64]struct{} // pairs of a principal and a person
	past    []Reader            // the oldest first
}

var seenSeed = maphash.MakeSeed()

func seenKey(principal string, p identity.Person) uint64 {
	return maphash.String(seenSeed, principal) ^ maphash.Comparable(seenSeed, p)
}

// lock takes the lock, and begins a new hour if it is due.
func (h *hourly) lock(now time.Time) {
	h.mu.Lock()
	hour := now.UTC().Truncate(time.Hour)
	if hour.Equal(h.hour) {
		return
	}
	h.past = slices.DeleteFunc(h.possiblyUnusual(), func(r Reader) bool { return hour.Sub(r.Hour) > readersKept })
	h.past = h.past[max(0, len(h.past)-maxReadersKept):]
	h.hour, h.readers, h.seen = hour, map[string]Reader{}, map[uint64]struct{}{}
}

func (h *hourly) possiblyUnusual() []Reader {
	all := slices.Clone(h.past)
	for _, r := range h.readers {
		if r.reachesShare(maxProcesses) {
			all = append(all, r)
		}
	}
	return all
}

// unseen returns the different people whom a principal has not looked up in this hour.
func (h *hourly) unseen(principal string, people []identity.Person, now time.Time) (fresh []identity.Person) {
	h.lock(now)
	defer h.mu.Unlock()
	inRequest := map[uint64]bool{}
	for _, p := range people {
		key := seenKey(principal, p)
		if _, seen := h.seen[key]; !seen && !inRequest[key] {
			fresh, inRequest[key] = append(fresh, p), true
		}
	}
	return fresh
}

// Readers returns the principals of the last week that may be unusual once SumReaders adds other processes' counts.
func (g *Guard) Readers() []Reader {
	g.hourly.lock(g.cfg.Clock.Now())
	defer g.hourly.mu.Unlock()
	return g.hourly.possiblyUnusual()
}

// unusualReaders is the number of principals that are unusual at this process, in this hour or the last.
func (g *Guard) unusualReaders() int {
	since, principals := g.cfg.Clock.Now().Add(-2*time.Hour), map[string]bool{}
	for _, r := range g.Readers() {
		if r.IsUnusual() && r.Hour.After(since) {
			principals[r.Principal] = true
		}
	}
	return len(principals)
}

// Homes returns the division in which each person lives, or "" if that is unknown.
type Homes func([]identity.Person) []string

// UseHomes lets the guard count outsiders. A process that does not know where people live counts none.
func (g *Guard) UseHomes(homes Homes) {
	if g != nil {
		g.homes.Store(&homes)
	}
}

// isCounted reports whether hourly limits apply to the caller. They do not apply to the data directory's tokens, whose
// holder has every key, or to groups, whose members have consented.
func (v *Visit) isCounted() bool {
	c := v.Caller
	if c == nil || v.door == nil || c.Roles == RolesOf(Group) {
		return false
	}
	return c.Grant != "" || !strings.HasPrefix(c.Principal, localPrefix)
}

// countPeople counts the people whom the caller has not looked up in this hour.
func (v *Visit) countPeople(people []identity.Person) *problem.Problem {
	if !v.isCounted() {
		return nil
	}
	g, c := v.door.guard, v.Caller
	fresh := g.hourly.unseen(c.Principal, people, g.cfg.Clock.Now())
	more := Counts{People: len(fresh)}
	if homes := g.homes.Load(); homes != nil && len(fresh) > 0 && !c.coversScope("") {
		for _, home := range (*homes)(fresh) {
			if home != "" && !Above(home, v.Home()) && !v.Covers(home) {
				more.Outsiders++
			}
		}
	}
	return v.count(more, fresh)
}

// CountLookup counts one person whom a device looks up. It is cheap: it does not tell people apart, or read their homes.
func (v *Visit) CountLookup() *problem.Problem { return v.count(Counts{People: 1}, nil) }

// CountSignInCode counts a sign-in code that the caller issues.
func (v *Visit) CountSignInCode() *problem.Problem { return v.count(Counts{SignInCodes: 1}, nil) }

// count adds to the caller's counts, or refuses if that would exceed a limit. It audits a caller who becomes unusual.
func (v *Visit) count(more Counts, fresh []identity.Person) *problem.Problem {
	if !v.isCounted() {
		return nil
	}
	g, c := v.door.guard, v.Caller
	h, now := &g.hourly, g.cfg.Clock.Now()
	h.lock(now)
	r, known := h.readers[c.Principal]
	if !known {
		r = Reader{Principal: c.Principal, Division: v.office(), Hour: h.hour}
	}
	wasUnusual := r.IsUnusual()
	name, limit := r.exceeded(more, g.cfg.HourlyLimits)
	refused := name != "" && g.cfg.Mode == Enforce
	if refused {
		r.Refused++
	} else {
		r.Counts = r.plus(more)
		for _, p := range fresh[:min(len(fresh), maxSeen-len(h.seen))] {
			h.seen[seenKey(c.Principal, p)] = struct{}{}
		}
	}
	h.readers[c.Principal] = r
	h.mu.Unlock()

	if r.IsUnusual() && !wasUnusual {
		v.Wrote(fmt.Sprintf("unusual hour: %d people, %d outsiders, %d sign-in codes", r.People, r.Outsiders, r.SignInCodes))
	}
	if !refused {
		return nil
	}
	_ = v.refuse(tooFast) // counts and audits the refusal
	return problem.New(problem.RateExceeded, fmt.Sprintf("this access token has reached the province's hourly limit of %d %s; nothing was done", limit, limitWords[name]),
		"go on in the next hour; if your work needs more, ask operations to raise hourly_limits."+name).
		With("limit", name).After(r.Hour.Add(time.Hour).Sub(now))
}

// office is the caller's territory, or else the county of its unit, or "".
func (v *Visit) office() string {
	if v.Caller.coversScope("") {
		return CountyInID(v.Caller.Unit)
	}
	return v.Home()
}

var limitWords = map[string]string{limitPeople: "people", limitOutsiders: "people from outside its territory", limitSignInCodes: "sign-in codes"}
