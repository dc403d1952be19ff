package sessions

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/contract/urgency"
	"qianma/internal/domain/identity"
)

// Devices knows which devices are signed in, and renews their passes. It writes nothing.
type Devices struct {
	// Table is asked before the rows, when a device shows a code. It may be nil.
	Table *signedin.Table

	core  *core.Core
	issue Issuer
}

// NewDevices returns a Devices that reads sessions from c, and signs passes with issue.
func NewDevices(c *core.Core, issue Issuer) *Devices { return &Devices{core: c, issue: issue} }

// RenewalPart is POST /v1/sessions/passes.
func (ds *Devices) RenewalPart() core.Part {
	return core.Part{PhoneRoutes: []web.Route{
		urgency.Route("POST /v1/sessions/passes", access.Anyone, ds.renew),
	}}
}

// Reader implements core.Sessions.
type Reader struct{}

// Slip implements core.Sessions.
func (Reader) Slip(ctx context.Context, c *core.Core, caller *access.Caller, p identity.Person) (core.Slip, error) {
	return (&Devices{core: c}).lastSlip(ctx, caller, p)
}

// shardReader calls fn with a view of a shard. It is either Core.ReadLocal, or the linearizable Devices.newest.
type shardReader func(shard int, fn func(machine.Reader)) error

func (ds *Devices) newest(ctx context.Context) shardReader {
	return func(shard int, fn func(machine.Reader)) error {
		return ds.core.ReadNewest(ctx, shard, func(v machine.View) { fn(v) })
	}
}

// quorumReader is like newest, but fails where newest would fall back to the local replica.
func (ds *Devices) quorumReader(ctx context.Context) shardReader {
	return func(shard int, fn func(machine.Reader)) error {
		view, stale, err := ds.core.Intake.View(ctx, shard)
		if err != nil {
			return errBehind
		}
		fn(view)
		if view.Close() != nil || stale {
			return errBehind
		}
		return nil
	}
}

// checkSignedIn returns nil if the person has a session on the device. A child's session that rests only on
// the owner's document number (byGuardian) counts only while no other guardian is recorded.
func (ds *Devices) checkSignedIn(read shardReader, d device, p identity.Person) error {
	var all []session
	shard := ds.core.ShardOf(p)
	err := read(shard, func(r machine.Reader) { all = liveSessions(r, displaypb.Person(p), d.id[:], ds.core.Now()) })
	ok := slices.ContainsFunc(all, session.isUnconditional)
	if err == nil && !ok && len(all) > 0 {
		ok, err = ds.isSoleGuardian(read, d.owner, p)
	}
	switch {
	case err != nil || ok:
		return err
	case ds.core.IsUnknown(shard):
		return errBehind
	}
	return errEnded
}

// permit returns the identity with which a device may show p's code. The device's owner must be signed
// in. p must either be signed in too, or have given the owner a consent; in that case the identity is the
// owner's.
func (ds *Devices) permit(read shardReader, d device, p identity.Person) (access.Caller, error) {
	owner := d.caller(d.owner)
	if err := ds.checkSignedIn(read, d, d.owner); err != nil || p == d.owner {
		return owner, err
	}
	err := ds.checkSignedIn(read, d, p)
	if err != nil {
		if m, readErr := ds.core.Delegation(&owner, p); m.Role != "" || readErr != nil {
			return owner, readErr
		}
	}
	return d.caller(p), err
}

// admit is permit using this process's local data. A phone that is refused deletes its session. So before
// a process refuses, it catches up and checks again, in case the session was just opened.
func (ds *Devices) admit(ctx context.Context, d device, p identity.Person) (access.Caller, error) {
	caller, err := ds.permit(ds.core.ReadLocal, d, p)
	if !errors.Is(err, errEnded) {
		return caller, err
	}
	if !ds.core.Mirrored {
		return ds.permit(ds.quorumReader(ctx), d, p)
	}
	newest, err := ds.core.Proposer.View(ctx, ds.core.ShardOf(p), true) // a mirror catches up in all shards
	if err != nil || newest.Close() != nil {
		return access.Caller{}, errBehind
	}
	return ds.permit(ds.core.ReadLocal, d, p)
}

// isUnconditional reports whether a live session counts whatever is recorded about other people.
func (s session) isUnconditional() bool { return s.Proof != byGuardian }

// Unconditional returns a person's sessions on all devices that checkSignedIn accepts without a further read.
func Unconditional(r machine.Reader, p displaypb.Person, now int64) (all []signedin.Session) {
	for _, s := range liveSessions(r, p, nil, now) {
		if s.isUnconditional() {
			all = append(all, signedin.Session{Device: s.Device, Until: s.Until})
		}
	}
	return all
}

// findInTable is the usual case of permit, from memory: the owner and p are both signed in on the device.
// It returns p's session. If it returns false, permit decides.
func (ds *Devices) findInTable(d device, p identity.Person) (signedin.Ref, bool) {
	now := ds.core.Now()
	ownerSession, ok := ds.Table.Find(displaypb.Person(d.owner), d.id, now)
	if !ok || p == d.owner {
		return ownerSession, ok
	}
	return ds.Table.Find(displaypb.Person(p), d.id, now)
}

// Authenticate implements code.Authenticator.
func (ds *Devices) Authenticate(ctx context.Context, credential string, p identity.Person) (access.Caller, signedin.Ref, error) {
	d, err := parseCredential(credential)
	if err != nil {
		return access.Caller{}, signedin.Ref{}, errCredential
	}
	if session, ok := ds.findInTable(d, p); ok {
		return d.caller(p), session, nil
	}
	caller, err := ds.admit(ctx, d, p)
	return caller, signedin.Ref{}, err
}

// Knows implements code.Authenticator.
func (ds *Devices) Knows(credential string, p identity.Person) bool {
	d, err := parseCredential(credential)
	if err != nil {
		return false
	}
	if _, ok := ds.findInTable(d, p); ok {
		return true
	}
	_, err = ds.permit(ds.core.ReadLocal, d, p)
	return err == nil
}

// parseCredential reads the owner, a dot and the secret.
func parseCredential(credential string) (device, error) {
	name, secret, _ := strings.Cut(credential, ".")
	owner, err := identity.ParsePerson(name)
	if err != nil {
		return device{}, err
	}
	return deviceOf(owner, secret)
}

// lastSlip returns the slip that limits what the caller's device may do for p: the later of the slips
// with which p and the owner first signed in on it. It fails if the device has lost the session that its
// pass claims, even if the pass has not expired.
func (ds *Devices) lastSlip(ctx context.Context, c *access.Caller, p identity.Person) (last core.Slip, err error) {
	if c.Grant != "" && c.Roles.Has(access.Citizen) {
		by, at := c.Origin()
		return core.Slip{UsedAt: at.UnixMilli(), Issuer: by, Device: true}, nil
	}
	d, ok := deviceIn(c)
	if !ok {
		return last, nil
	}
	read := ds.newest(ctx)
	permitted, err := ds.permit(read, d, p)
	if err != nil {
		return last, err
	}
	lostSession := slices.Contains(c.Persons, p.String()) && !slices.Contains(permitted.Persons, p.String())
	if lostSession {
		return last, errEnded
	}
	for _, person := range []identity.Person{d.owner, p} {
		slip, err := ds.firstSlip(read, d, person)
		if err != nil {
			return last, err
		}
		if slip.UsedAt >= last.UsedAt {
			last = slip
		}
	}
	last.Device = true
	if last.UsedAt == 0 {
		return last, nil
	}
	err = read(ds.core.ShardOf(p), func(r machine.Reader) {
		var isVerified, isVerifiedHere, hasBoothsCode, hasOfficersCode bool
		for _, s := range liveSessions(r, displaypb.Person(p), nil, ds.core.Now()) {
			isVerified = isVerified || s.Proof == byProvider
			isVerifiedHere = isVerifiedHere || s.Proof == byProvider && d.hasSession(s)
			if slip := slipOf(r, s.Person, s.Slip); slip != nil && d.hasSession(s) {
				byOfficer := strings.HasPrefix(slip.Operator, access.Proven) // see access.Visit.Operator
				hasBoothsCode, hasOfficersCode = hasBoothsCode || !byOfficer, hasOfficersCode || byOfficer
			}
		}
		last.VerifiedElsewhere = isVerified && !isVerifiedHere
		last.ByBooth = hasBoothsCode && !hasOfficersCode && !isVerifiedHere
	})
	return last, err
}

// firstSlip returns the oldest slip with which p is signed in on the device, or the zero Slip if p also
// has a session there that needed none. It takes the oldest so that a second slip does not make the
// device count as newer than a device that signed in between the two.
func (ds *Devices) firstSlip(read shardReader, d device, p identity.Person) (first core.Slip, err error) {
	var provenByProvider, child bool
	err = read(ds.core.ShardOf(p), func(r machine.Reader) {
		for _, s := range liveSessions(r, displaypb.Person(p), d.id[:], ds.core.Now()) {
			provenByProvider = provenByProvider || s.Proof == byProvider
			child = child || s.Proof == byGuardian
			foundOlder := first.UsedAt != 0 && first.UsedAt <= s.At
			if s.Proof != bySlip || foundOlder {
				continue
			}
			first = core.Slip{UsedAt: s.At}
			if slip := slipOf(r, s.Person, s.Slip); slip != nil {
				first.Issuer = slip.Issuer
			}
		}
	})
	if err == nil && child {
		child, err = ds.isSoleGuardian(read, d.owner, p)
	}
	if provenByProvider || child {
		return core.Slip{}, err
	}
	return first, err
}

// isSoleGuardian reports whether a child has no guardian on record but a device's owner, under any
// document of either.
func (ds *Devices) isSoleGuardian(read shardReader, owner, child identity.Person) (bool, error) {
	ownerDocuments, readErr := ds.core.Documents(owner)
	childDocuments, err := ds.core.Documents(child)
	if err := cmp.Or(err, readErr); err != nil {
		return false, err
	}
	for _, p := range childDocuments {
		var s rules.State
		err := read(ds.core.ShardOf(p), func(r machine.Reader) { s.Read(r, displaypb.Person(p)) })
		if err != nil || slices.ContainsFunc(s.Guardians, func(g displaypb.Person) bool { return !slices.Contains(ownerDocuments, identity.Person(g)) }) {
			return false, err
		}
	}
	return true, nil
}

// passResponse is the response that carries a pass.
type passResponse struct {
	Owner  string `json:"owner"`
	Person string `json:"person"`
	Pass   string `json:"pass"`
	Holder string `json:"holder,omitempty"`
}

func (ds *Devices) writePass(w http.ResponseWriter, permitted access.Caller, d device, p identity.Person, holder string) error {
	pass, err := ds.issue(permitted, passLife)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return web.WriteJSON(w, http.StatusOK, &passResponse{d.owner.String(), p.String(), pass, holder})
}

// renew is POST /v1/sessions/passes. Like showing a code, it reads only the local replica, unless it refuses.
func (ds *Devices) renew(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Owner  string `json:"owner"`
		Secret string `json:"secret"`
		Person string `json:"person"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	owner, err := identity.ParsePerson(in.Owner)
	if err != nil {
		return err
	}
	p, err := identity.ParsePerson(in.Person)
	if err != nil {
		return err
	}
	d, err := deviceOf(owner, in.Secret)
	if err != nil {
		return err
	}
	permitted, err := ds.admit(r.Context(), d, p)
	if err != nil {
		return err
	}
	return ds.writePass(w, permitted, d, p, "")
}
