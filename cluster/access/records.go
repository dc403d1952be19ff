package access

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Kinds of records. A build that does not know a kind passes it on and ignores it.
const (
	granted   = "grant"
	requested = "request" // a grant that waits for a second operator
	enrolled  = "enrol"
	revoking  = "revoke"
)

// record is one grant, request, enrolment or revocation, signed by an issuer. Records are a set:
// their order does not matter.
type record struct {
	jwt.RegisteredClaims
	Kind        string   `json:"kind"`
	Grant       string   `json:"grant,omitempty"`
	Roles       []string `json:"roles,omitempty"`
	Division    string   `json:"division,omitempty"`
	Unit        string   `json:"unit,omitempty"`
	Persons     []string `json:"persons,omitempty"`
	Days        int      `json:"days,omitempty"` // of a request: how long the grant is to last
	By          string   `json:"by"`
	Requested   int64    `json:"requested,omitempty"` // of a confirmed grant: when it was asked for, in Unix seconds
	ConfirmedBy string   `json:"confirmed_by,omitempty"`
	NamedBy     string   `json:"named_by,omitempty"` // of a community worker: the operator who began the run of grants that this continues
	Code        string   `json:"code,omitempty"`     // digest of the one-time code
	Key         []byte   `json:"key,omitempty"`
	Reason      string   `json:"reason,omitempty"`
	Erases      bool     `json:"erases,omitempty"`  // of a revocation: the other records of its grant go
	Staff       string   `json:"staff,omitempty"`   // of an erasure of a revoked staff grant: digest of the folded name
	Revoked     int64    `json:"revoked,omitempty"` // when that grant was revoked, in Unix seconds

	issuer string // id of the key that signed it
}

func (r *record) at() time.Time { return r.IssuedAt.UTC() }

// requestedAt returns when a grant was first requested. A revocation of its principal after that time ends the grant, even
// if a carrier that did not know of the revocation confirmed the grant later.
func (r *record) requestedAt() time.Time {
	if r.Requested != 0 {
		return time.Unix(r.Requested, 0)
	}
	return r.at()
}

func (r *record) roles() Roles {
	roles, _ := ParseRoles(r.Roles)
	return roles
}

// before orders records in the same way at every process.
func (r *record) before(o *record) bool {
	return cmp.Or(r.at().Compare(o.at()), bytes.Compare(r.Key, o.Key), strings.Compare(r.ID, o.ID)) < 0
}

// entry is the records of one grant, as far as they have arrived.
type entry struct {
	request, grant, revocation *record
	enrolments                 []*record
	keptUntil                  time.Time // the latest keptUntil of all its records, including superseded records
	firstEnd                   time.Time // the earliest keptUntil
	lines                      []string
	erased                     bool
}

// terms returns the grant's record, or else the request's, or nil if neither has arrived.
func (e *entry) terms() *record {
	if e == nil {
		return nil
	}
	return cmp.Or(e.grant, e.request)
}

// Sync says how far a process has compared its records with the others since it started.
type Sync interface {
	Settled() bool  // compared with a majority, or it has waited long enough
	Complete() bool // compared with all other processes
}

// Grants holds all grants and revocations of the province. Every process has a full copy. The state
// of a grant is derived from the records, the keys and the time, so processes with the same records
// agree.
type Grants struct {
	// Policy and Sync are set before the first use. A nil Sync has no peers to wait for.
	Policy Policy
	Sync   Sync
	// Started is when the process began to ask its peers. If no process has the record of a pass
	// from before then, that record is lost, and its revocation may be lost too. Zero: no record
	// counts as lost.
	Started time.Time

	keys     *Keys
	province string

	mu       sync.RWMutex
	byID     map[string]*entry
	byName   map[string][]*entry // by folded principal
	byHolder map[holder][]*entry // entries that have a grant
	ended    map[string]*record  // the latest revocation of a whole principal, by its folded name
	staff    map[string]*record  // the erasure with the latest Revoked, by Staff
	changes  atomic.Uint64       // records taken, and sweeps that dropped some
	void     []string            // lines of erased grants that may still be stored
	newest   time.Time           // of all records that were taken
	zones    atomic.Pointer[zones]
}

// NewGrants is an empty table.
func NewGrants(keys *Keys, province string) *Grants {
	return &Grants{keys: keys, province: province, byID: map[string]*entry{}, byName: map[string][]*entry{}, byHolder: map[holder][]*entry{}, ended: map[string]*record{}, staff: map[string]*record{}}
}

func foldName(principal string) string { return strings.ToLower(principal) }

var errRecord = errors.New("not a record that an issuer of this province signed")

// Take adds a record, and returns until when it must be kept. A record may be added repeatedly.
func (g *Grants) Take(line string) (until time.Time, err error) {
	r := new(record)
	by, why := g.keys.open(line, recordType, r)
	if why != fine || r.ExpiresAt == nil || r.IssuedAt == nil || len(r.Audience) != 1 || r.Audience[0] != g.province {
		return until, errRecord
	}
	r.issuer = by.ID
	g.mu.Lock()
	defer g.mu.Unlock()
	if e := g.byID[r.Grant]; e != nil && e.erased && !r.Erases {
		return until, nil
	}
	if g.add(r, line); r.at().After(g.newest) {
		g.newest = r.at()
	}
	g.changes.Add(1)
	return r.keptUntil(), nil
}

func (g *Grants) add(r *record, line string) {
	name := foldName(r.Subject)
	if r.Grant == "" {
		if old := g.ended[name]; r.Kind == revoking && (old == nil || old.before(r)) {
			g.ended[name] = r
		}
		return
	}
	e := g.byID[r.Grant]
	if e == nil {
		e = new(entry)
		g.byID[r.Grant] = e
	}
	if r.Erases && !e.erased && g.trusts(r) {
		g.erase(e)
	}
	if old := g.staff[r.Staff]; r.Staff != "" && (old == nil || old.Revoked < r.Revoked) {
		g.staff[r.Staff] = r
	}
	e.keep(line, r.keptUntil())
	switch r.Kind {
	case granted:
		g.setGrant(e, g.preferredRecord(e.grant, r))
	case requested:
		e.request = g.preferredRecord(e.request, r)
	case revoking: // even from a distrusted key, because accepting a revocation is safe
		e.revocation = g.preferredRecord(e.revocation, r)
	case enrolled:
		e.enrolments = append(e.enrolments, r)
	}
	if (r.Kind == granted || r.Kind == requested) && !slices.Contains(g.byName[name], e) {
		g.byName[name] = append(g.byName[name], e)
	}
}

func (g *Grants) setGrant(e *entry, r *record) {
	if e.grant != nil {
		for _, h := range e.grant.consentHolders() {
			g.byHolder[h] = slices.DeleteFunc(g.byHolder[h], func(o *entry) bool { return o == e })
		}
	}
	e.grant = r
	for _, h := range r.consentHolders() {
		g.byHolder[h] = append(g.byHolder[h], e)
	}
}

// preferredRecord chooses between two records of the same kind: the earlier, unless its key is distrusted.
func (g *Grants) preferredRecord(old, r *record) *record {
	if old == nil || g.trusts(r) && (!g.trusts(old) || r.before(old)) {
		return r
	}
	return old
}

func (g *Grants) trusts(r *record) bool {
	by := (*g.keys.known.Load())[r.issuer]
	return by != nil && !by.Distrusted
}

// States of a grant. Passes count while it is Granted or Enrolled.
const (
	Waiting    = "waiting" // for a second operator
	Refused    = "refused" // revoked while it waited
	Granted    = "granted"
	Enrolled   = "enrolled"
	Ended      = "ended"
	Revoked    = "revoked"
	Distrusted = "distrusted" // the key that signed it is distrusted
	Excluded   = "excluded"   // an earlier grant has another administrator's role of the principal, or the name of its consents
)

// state returns the state of an entry that has terms. Like every reader of entries, the caller holds mu.
func (g *Grants) state(e *entry, now time.Time) string {
	switch state := g.ownState(e, now); {
	case state != Granted:
		return state
	case slices.ContainsFunc(g.byName[foldName(e.grant.Subject)], func(o *entry) bool {
		return g.ownState(o, now) == Granted && o.grant.before(e.grant) && !(o.grant.roles() | e.grant.roles()).Compatible()
	}), g.lostHolderName(e, now):
		return Excluded
	case g.deviceKey(e) != nil:
		return Enrolled
	}
	return Granted
}

// ownState is state without regard to other grants and to devices.
func (g *Grants) ownState(e *entry, now time.Time) string {
	switch r, revoked := e.terms(), g.revocation(e) != nil; {
	case revoked && e.grant == nil:
		return Refused
	case revoked:
		return Revoked
	case !g.trusts(r):
		return Distrusted
	case !now.Before(r.ExpiresAt.Time):
		return Ended
	case e.grant == nil:
		return Waiting
	}
	return Granted
}

func (g *Grants) inForce(e *entry, now time.Time) bool {
	if e.terms() == nil {
		return false
	}
	state := g.state(e, now)
	return state == Granted || state == Enrolled
}

// liveTerms returns the terms of a principal's grants that are in force or await a second operator.
func (g *Grants) liveTerms(principal string, now time.Time) (all []*record) {
	for _, e := range g.byName[foldName(principal)] {
		if state := g.ownState(e, now); state == Granted || state == Waiting {
			all = append(all, e.terms())
		}
	}
	return all
}

// revocation returns the record that revoked a grant or its principal, or nil.
func (g *Grants) revocation(e *entry) *record {
	return cmp.Or(e.revocation, g.endedSince(e.terms().Subject, e.terms().requestedAt()))
}

// endedSince is a revocation of the whole principal at that time or later; nil: there is none.
func (g *Grants) endedSince(principal string, at time.Time) *record {
	if r := g.ended[foldName(principal)]; r != nil && !r.at().Before(at.Truncate(time.Second)) {
		return r
	}
	return nil
}

// revokedSince reports whether a principal, or one of its grants, was revoked at that time or later.
func (g *Grants) revokedSince(principal string, at time.Time) bool {
	if r := g.staff[digest(foldName(principal))]; r != nil && r.Revoked >= at.Unix() {
		return true
	}
	return g.endedSince(principal, at) != nil || slices.ContainsFunc(g.byName[foldName(principal)], func(e *entry) bool {
		return e.grant != nil && e.revocation != nil && !e.revocation.at().Before(at.Truncate(time.Second))
	})
}

// RevokedSince reports whether a principal, or one of its grants, was revoked since a time.
// The name may be written as in a fact.
func (v *Visit) RevokedSince(principal string, at time.Time) bool {
	if v == nil || v.door == nil || v.door.guard.cfg.Grants == nil {
		return false
	}
	g := v.door.guard.cfg.Grants
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.revokedSince(strings.TrimLeft(principal, Proven), at)
}

// afterRevocation returns the issue time for a new grant or pass. Records count whole seconds, and
// a grant or pass issued right after a revocation must not fall under it.
func (g *Grants) afterRevocation(principal string, now time.Time) time.Time {
	if r := g.endedSince(principal, now); r != nil {
		return r.at().Add(time.Second)
	}
	return now
}

// deviceKey returns the key that a grant is bound to, or nil. If a code was used at both carriers
// during a partition, the earlier enrolment wins.
func (g *Grants) deviceKey(e *entry) []byte {
	var first *record
	for _, r := range e.enrolments {
		first = g.preferredRecord(first, r)
	}
	if first == nil || !g.trusts(first) {
		return nil
	}
	return first.Key
}

// complete reports whether all peers have been asked, so that a record missing here exists nowhere,
// as far as can be known.
func (g *Grants) complete() bool { return g.Sync == nil || g.Sync.Complete() }

// version changes whenever judge may refuse a pass that it accepted before.
func (g *Grants) version() uint64 {
	if g == nil {
		return 1
	}
	return g.changes.Load() + 1
}

// judge checks a pass against the records. It returns unjudged if a relevant record may not have
// arrived, or awaits a restore.
func (g *Grants) judge(c *Caller, now time.Time) fault {
	if g == nil {
		return fine
	}
	g.mu.RLock()
	defer g.mu.RUnlock()
	e := g.byID[c.Grant]
	if g.endedSince(c.Principal, c.Issued) != nil || e != nil && e.revocation != nil {
		return revoked
	}
	held := e != nil && e.grant != nil
	if held {
		if why := faultByState[g.state(e, now)]; why != fine {
			return why
		}
	}
	grantMissing := c.Grant != "" && !held
	issuedBeforeStart := c.Issued.Before(g.Started.Truncate(time.Second))
	if g.Sync != nil && !g.Sync.Settled() || grantMissing && (!g.complete() || issuedBeforeStart) {
		return unjudged
	}
	return fine
}

// faultByState are the states of a grant that end its passes before their time.
var faultByState = map[string]fault{Revoked: revoked, Distrusted: unknownIssuer, Excluded: excluded}

func (g *Grants) sign(r record, subject string, now, until time.Time) (string, error) {
	r.RegisteredClaims = jwt.RegisteredClaims{
		Subject: subject, Audience: jwt.ClaimStrings{g.province}, ID: NewID(), IssuedAt: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(until),
	}
	return g.keys.sign(recordType, r)
}
