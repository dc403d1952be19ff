package access

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
)

// Mode says how unauthorised callers are treated.
type Mode string

// The modes.
const (
	// Observe admits every caller, and counts would-be refusals.
	Observe Mode = "observe"
	// Enforce refuses unauthorised callers.
	Enforce Mode = "enforce"
)

// ParseMode reads a mode; the default is Enforce.
func ParseMode(s string) (Mode, error) {
	switch Mode(s) {
	case "", Enforce:
		return Enforce, nil
	case Observe:
		return Observe, nil
	}
	return "", problem.New(problem.Invalid, "access cannot be "+s, "use observe or enforce")
}

// Config configures a Guard.
type Config struct {
	Province string
	Mode     Mode
	Keys     *Keys
	Grants   *Grants               // grants and revocations; nil: nothing is revoked
	Clock    clock.Clock           // nil: the machine's
	Metrics  prometheus.Registerer // nil: none
	// HourlyLimits bound each principal's lookups and sign-in codes at this process. A zero count
	// is not limited.
	HourlyLimits Counts
}

// Note is an audit event about a caller.
type Note struct {
	Caller *Caller // nil: the caller is not authenticated
	Route  string
	Code   problem.Code // code of a refusal; "": the request was admitted
	Let    bool         // the request was admitted anyway
	Person string       // pseudonym of the person who was looked at
	Why    string       // as the caller says

	Address string // the IP address, if the caller is staff
}

// Guard authenticates and authorises callers for one process.
type Guard struct {
	cfg Config

	mu        sync.RWMutex
	known     map[string]*verified // cache of recently verified passes
	older     map[string]*verified // the previous generation of that cache
	forgotten int                  // counts how often the cache was cleared

	doors   sync.Map // pattern -> *Door
	noted   atomic.Pointer[func(Note)]
	flush   atomic.Pointer[func()]
	rates   rates // lookups of other people, by principal
	from    rates // the same lookups, by address
	signIns rates // by real-name service
	hourly  hourly
	homes   atomic.Pointer[Homes]
}

// verified is a caller whose pass bears a good signature.
type verified struct {
	caller *Caller
	judged atomic.Uint64 // version of the grants under which the pass was last accepted
}

// cacheSize is how many passes a generation of the cache holds: with their callers some 40 MiB. It
// takes 100,000 booths to send 10,000 tests a second, and after a failover three processes serve
// them all.
const cacheSize = 32 << 10

// NewGuard makes the guard of a process.
func NewGuard(c Config) (*Guard, error) {
	if c.Clock == nil {
		c.Clock = clock.Real
	}
	if c.Mode == "" {
		c.Mode = Enforce
	}
	if c.Mode == Enforce && c.Keys.Empty() {
		return nil, fmt.Errorf("access is to be enforced, and the secrets hold no %s: nobody could get in", IssuersFile)
	}
	g := &Guard{cfg: c, known: map[string]*verified{}}
	if c.Metrics != nil {
		c.Metrics.MustRegister(collector{g})
	}
	return g, nil
}

// Listen registers note for audit events: each refusal, including the refusals that Observe only
// counts, each lookup of another person, and each event that a handler records. note must not
// block.
func (g *Guard) Listen(note func(Note)) { g.noted.Store(&note) }

// OnFlush registers a function that waits until the notes so far are on disk.
func (g *Guard) OnFlush(flush func()) { g.flush.Store(&flush) }

func (g *Guard) note(n Note) {
	if note := g.noted.Load(); note != nil {
		(*note)(n)
	}
}

// Mode returns how unauthorised callers are treated.
func (g *Guard) Mode() Mode { return g.cfg.Mode }

// identify finds the caller of a pass.
func (g *Guard) identify(raw string) (*Caller, fault) {
	g.mu.RLock()
	v := g.known[raw]
	g.mu.RUnlock()
	if v == nil {
		var why fault
		if v, why = g.verify(raw); why != fine {
			return nil, why
		}
	}
	now := g.cfg.Clock.Now()
	if version := g.cfg.Grants.version(); v.judged.Load() != version {
		if why := g.cfg.Grants.judge(v.caller, now); why == fine {
			v.judged.Store(version)
		} else if why != unjudged || g.cfg.Mode == Enforce {
			return nil, why
		}
	}
	switch {
	case now.Before(v.caller.Issued.Add(-skew)):
		return nil, early
	case !now.Before(v.caller.Ends):
		return nil, expired
	}
	return v.caller, fine
}

// verify checks a pass that is not in the cache, and caches it if it is valid.
func (g *Guard) verify(raw string) (*verified, fault) {
	g.mu.RLock()
	v, forgotten := g.older[raw], g.forgotten
	g.mu.RUnlock()
	if v == nil {
		c, why := g.cfg.Keys.read(raw, g.cfg.Province)
		if why != fine {
			return nil, why
		}
		c.guard = g
		v = &verified{caller: c}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.forgotten != forgotten {
		return v, fine // the keys were replaced meanwhile, so do not cache the result
	}
	if len(g.known) >= cacheSize {
		g.older, g.known = g.known, make(map[string]*verified, cacheSize)
	}
	g.known[strings.Clone(raw)] = v // raw points into the connection's buffer
	return v, fine
}

// Refresh reloads the issuers' keys, and clears the cache of passes if they have changed.
func (g *Guard) Refresh() error {
	news, err := g.cfg.Keys.Refresh()
	if news {
		g.clearCache()
	}
	return err
}

// clearCache drops all cached passes.
func (g *Guard) clearCache() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.known, g.older = map[string]*verified{}, nil
	g.forgotten++
}

// issuersInterval is how soon a change of the issuers' keys takes effect.
const issuersInterval = time.Second

// Watch calls Refresh until ctx ends.
func (g *Guard) Watch(ctx context.Context, log *slog.Logger) {
	told := ""
	for {
		select {
		case <-g.cfg.Clock.After(issuersInterval):
		case <-ctx.Done():
			return
		}
		trouble := ""
		if err := g.Refresh(); err != nil {
			trouble = err.Error()
		}
		if trouble != told && trouble != "" {
			log.Error("the issuers of passes cannot be read; those known count on", "error", trouble)
		}
		told = trouble
	}
}

// Door holds one route's access rule and its counts of refusals.
type Door struct {
	guard   *Guard
	pattern string
	rule    Rule
	refused [numFaults]atomic.Int64
	last    [numFaults]atomic.Int64 // Unix seconds
}

// Door creates the Door of a route. Call it once for each route.
func (g *Guard) Door(pattern string, r Rule) *Door {
	d := &Door{guard: g, pattern: pattern, rule: r}
	g.doors.Store(pattern, d)
	return d
}

// Rule returns the route's access rule.
func (d *Door) Rule() Rule { return d.rule }

// Visit holds a request's caller, for the handler's own access checks. The zero value has not
// passed a guard: every check allows it, and it proves nothing.
type Visit struct {
	Caller *Caller // nil: the caller is not authenticated
	From   Addressed
	About  fmt.Stringer // the pseudonym that a refusal is recorded with; nil or "": none
	door   *Door
}

// Addressed is a request that knows its client's address. Address returns "" if it is unknown.
type Addressed interface{ Address() string }

const bearer = "Bearer "

// DeviceCredential returns the credential of the header "Authorization: Device CREDENTIAL".
func DeviceCredential(authorization []string) (credential string, ok bool) {
	if len(authorization) != 1 {
		return "", false
	}
	scheme, credential, _ := strings.Cut(authorization[0], " ")
	return credential, strings.EqualFold(scheme, "Device")
}

// Admit checks the header Authorization, which a request has at most once.
func (d *Door) Admit(v *Visit, authorization []string) *problem.Problem {
	v.door = d
	if d.rule.Devices {
		if _, ok := DeviceCredential(authorization); ok {
			return nil
		}
	}
	why := noPass
	if len(authorization) > 0 {
		if raw := authorization[0]; len(authorization) > 1 || len(raw) <= len(bearer) || !strings.EqualFold(raw[:len(bearer)], bearer) {
			why = malformed
		} else {
			v.Caller, why = d.guard.identify(raw[len(bearer):])
		}
	}
	switch {
	case d.rule.Anyone && why == noPass:
		return nil
	case why != fine:
		return v.refuse(why)
	case !d.rule.Anyone && v.Caller.Roles&d.rule.Roles == 0:
		return v.refuse(wrongRole)
	}
	return nil
}

// Authenticated sets the caller of a request that its handler has authenticated. The caller then
// has the rights of a pass that was issued just now.
func (v *Visit) Authenticated(c *Caller) *problem.Problem {
	own, ok := persons(c.Persons)
	if !ok {
		return refusals[malformed]
	}
	c.own = own
	if v.door != nil {
		c.guard = v.door.guard
		c.Issued = c.guard.cfg.Clock.Now()
	}
	v.Caller = c
	return nil
}

// refuse counts a refusal, and returns its problem if refusals are enforced.
func (v *Visit) refuse(why fault) *problem.Problem {
	if v.door == nil {
		return nil
	}
	g := v.door.guard
	v.door.refused[why].Add(1)
	v.door.last[why].Store(g.cfg.Clock.Now().Unix())
	let := g.cfg.Mode != Enforce && !v.door.rule.Always
	if v.Caller != nil || !let {
		n := Note{Code: refusals[why].Code, Let: let}
		if v.About != nil {
			n.Person = v.About.String()
		}
		v.note(n)
	}
	if let {
		return nil
	}
	return refusals[why]
}

// Refusals is how often a route refused callers with a code, or would have.
type Refusals struct {
	Route string       `json:"route"`
	Code  problem.Code `json:"code"`
	Count int64        `json:"count"`
	Last  time.Time    `json:"last"`
}

// Refused lists the refusals since the process began.
func (g *Guard) Refused() []Refusals {
	out := []Refusals{}
	g.doors.Range(func(_, v any) bool {
		d := v.(*Door)
		for why := range numFaults {
			if n := d.refused[why].Load(); n > 0 {
				out = append(out, Refusals{d.pattern, refusals[why].Code, n, time.Unix(d.last[why].Load(), 0).UTC()})
			}
		}
		return true
	})
	return out
}

type collector struct{ g *Guard }

var refusedDesc = prometheus.NewDesc("qianma_access_refused_total", "Callers refused for their access token, or that would have been under enforce, by code.", []string{"code", "mode"}, nil)

var unusualDesc = prometheus.NewDesc("qianma_access_unusual_readers", "Principals that have looked up unusually many people, or issued unusually many sign-in codes, in this hour or the last.", nil, nil)

var endingDesc = prometheus.NewDesc("qianma_access_grants_ending", "Enrolled grants of over 60 days that end within 30 days, and have no successor.", nil, nil)

func (collector) Describe(ch chan<- *prometheus.Desc) {
	ch <- refusedDesc
	ch <- unusualDesc
	ch <- endingDesc
}

func (c collector) Collect(ch chan<- prometheus.Metric) {
	ch <- prometheus.MustNewConstMetric(unusualDesc, prometheus.GaugeValue, float64(c.g.unusualReaders()))
	if grants := c.g.cfg.Grants; grants != nil {
		ch <- prometheus.MustNewConstMetric(endingDesc, prometheus.GaugeValue, float64(grants.Ending(c.g.cfg.Clock.Now())))
	}
	sums := map[problem.Code]int64{}
	for _, r := range c.g.Refused() {
		sums[r.Code] += r.Count
	}
	for code, n := range sums {
		ch <- prometheus.MustNewConstMetric(refusedDesc, prometheus.CounterValue, float64(n), string(code), string(c.g.cfg.Mode))
	}
}
