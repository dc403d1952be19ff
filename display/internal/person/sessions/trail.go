package sessions

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

const noHistory = math.MaxInt64

// TrailFrom returns the time, in Unix ms, from which the caller may see where p's code was looked up. 0
// means the whole history, and math.MaxInt64 none of it.
//
// The member of staff who issues a slip could use it to track the person. So slips reveal only what happened after
// their use, and nothing at all if the person has an older device. A sign-in at the identity provider reveals
// everything. So does a slip from the province's office together with a slip from outside that office. A city's or
// county's slip does not count, because such an office can register anybody as its resident, and then issue a slip.
func (ds *Devices) TrailFrom(ctx context.Context, c *access.Caller, p identity.Person) (int64, error) {
	d, ok := deviceIn(c)
	if !ok {
		return 0, nil
	}
	read := ds.newest(ctx)
	if err := cmp.Or(ds.checkSignedIn(read, d, d.owner), ds.checkSignedIn(read, d, p)); errors.Is(err, errEnded) {
		return noHistory, nil
	} else if err != nil {
		return noHistory, err
	}
	from, child, err := ds.trailFrom(read, d, p)
	if err != nil || !child {
		return from, err
	}
	asOwner, _, err := ds.trailFrom(read, d, d.owner)
	return min(from, asOwner), err
}

// TripsFrom returns the first day whose trips the caller, who is p or p's guardian, may see, or "" for
// all days. That is the day after historyFrom.
func (ds *Devices) TripsFrom(ctx context.Context, c *access.Caller, p identity.Person) (string, error) {
	from, err := ds.historyFrom(ctx, c, p)
	if err != nil || from == 0 {
		return "", err
	}
	return (moment.DayOf(min(from, ds.core.Now())) + 1).String(), nil
}

// DetailsFrom implements core.Sessions.
func (Reader) DetailsFrom(ctx context.Context, c *core.Core, caller *access.Caller, p identity.Person) (int64, error) {
	return (&Devices{core: c}).historyFrom(ctx, caller, p)
}

// historyFrom is TrailFrom for a caller who is p or has p's consent. An office or a slip's issuer could make a
// friend the guardian, so a consent opens nothing from before it was given.
func (ds *Devices) historyFrom(ctx context.Context, c *access.Caller, p identity.Person) (int64, error) {
	if slices.Contains(c.Persons, p.String()) {
		return ds.TrailFrom(ctx, c, p)
	}
	m, err := ds.core.Delegation(c, p)
	if err != nil || m.Role == "" {
		return noHistory, err
	}
	from := m.GivenAt
	for _, name := range c.Persons {
		person, err := identity.ParsePerson(name)
		if err != nil {
			return noHistory, err
		}
		at, err := ds.TrailFrom(ctx, c, person)
		if err != nil {
			return noHistory, err
		}
		from = max(from, at)
	}
	return from, nil
}

// trailFrom computes TrailFrom from p's own sessions. isChild reports whether p is signed in as the child
// of the device's owner, in which case the owner's sessions count too.
func (ds *Devices) trailFrom(read shardReader, d device, p identity.Person) (from int64, isChild bool, err error) {
	from = noHistory
	err = read(ds.core.ShardOf(p), func(r machine.Reader) {
		all := liveSessions(r, displaypb.Person(p), nil, ds.core.Now())
		var byProvince, byOthers bool // who has issued the device's slips
		// Any device can end the others. So while the person has another device, ended sessions count as older too.
		competing := all
		if slices.ContainsFunc(all, d.isOtherDevice) {
			competing = unexpiredSessions(r, displaypb.Person(p), nil, ds.core.Now())
		}
		for _, s := range all {
			if d.isOtherDevice(s) {
				continue
			}
			if slip := slipOf(r, s.Person, s.Slip); slip != nil {
				byProvince, byOthers = byProvince || slip.ByProvince, byOthers || !slip.ByProvince
			}
			switch {
			case s.Proof == byGuardian:
				isChild = true
			case s.Proof == byProvider, byProvince && byOthers:
				from = 0
			case !slices.ContainsFunc(competing, func(o session) bool { return d.isOtherDevice(o) && o.At < s.At }):
				from = min(from, s.At)
			}
		}
	})
	return from, isChild, err
}

// SharedDevices implements core.Sessions.
func (Reader) SharedDevices(tx *core.Tx, owner, p identity.Person, now int64) (shared []core.SharedDevice) {
	ofOwner, ofPerson := displaypb.Person(owner), displaypb.Person(p)
	for _, s := range liveSessions(tx.Reader(ofOwner), ofOwner, nil, now) {
		if len(liveSessions(tx.Reader(ofPerson), ofPerson, s.Device[:], now)) > 0 {
			shared = append(shared, core.SharedDevice{Principal: device{owner, s.Device}.caller(owner).Principal, IsVerified: s.Proof == byProvider})
		}
	}
	return shared
}
