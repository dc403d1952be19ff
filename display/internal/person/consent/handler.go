package consent

import (
	"slices"
	"strings"
	"sync"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Handler serves the package's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	codes      *code.Handler
	limitLocks [256]sync.Mutex // see lockLimits
}

func New(o *office.Office, codes *code.Handler) *Handler { return &Handler{Office: o, codes: codes} }

func (h *Handler) Part() core.Part {
	anyParty := access.Only(access.Officer, access.Citizen, access.Community, access.Group).Within(access.ScopePerson)
	return core.Part{Routes: []web.Route{
		{Pattern: "POST /v1/consents", Class: web.Normal, Access: access.Only(access.Officer, access.Citizen).Within(access.ScopePerson).Strict(), Handler: office.Write(h.Office, h.give)},
		{Pattern: "POST /v1/consents/end", Class: web.Normal, Access: anyParty, Handler: office.Write(h.Office, h.end)},
		{Pattern: "GET /v1/consents", Class: web.Normal, Access: anyParty, Handler: h.show},
		{Pattern: "POST /v1/groups/check", Class: web.Normal, Access: access.Only(access.Group).Within(access.ScopePerson).Strict(), Handler: h.Bulk(h.checkGroup)},
	}}
}

// namedHolder returns the holder for a worker or a group. Names are case-insensitive.
func namedHolder(role, name string) holder {
	return holder{role, strings.ToLower(strings.TrimSpace(name))}
}

// holdersOf returns the holders whose consents the caller can use.
func holdersOf(c *access.Caller) (out []holder) {
	if c == nil {
		return nil
	}
	if c.Roles.Has(access.Citizen) {
		for _, p := range c.Persons {
			out = append(out, holder{guardian, p})
		}
	}
	if c.Roles.Has(access.Community) {
		out = append(out, namedHolder(community, c.Principal))
	}
	if c.Roles.Has(access.Group) {
		out = append(out, groupOf(c, group), groupOf(c, vaccines))
	}
	return out
}

// groupOf returns the caller's group as a holder. The group's name is the caller's unit, or else the principal.
func groupOf(c *access.Caller, role string) holder {
	if c.Unit == "" {
		return namedHolder(role, c.Principal)
	}
	return namedHolder(role, c.Unit)
}

// replica reads consents, links and bindings from this process's local replicas. Its methods record a
// failed read in err, which callers must check before they use any result.
type replica struct {
	core *core.Core
	err  error // of the first read that failed
}

func (h *Handler) replica() *replica { return &replica{core: h.Core} }

func (r *replica) recordErr(err error) {
	if r.err == nil {
		r.err = core.Unread(err)
	}
}

func (r *replica) Get(key []byte) ([]byte, bool) {
	raw, ok, err := r.core.Proposer.Peek(shard, key)
	r.recordErr(err)
	return raw, ok && err == nil
}

// documents returns p and its linked documents.
func (r *replica) documents(p identity.Person) []identity.Person {
	all, err := r.core.Documents(p)
	r.recordErr(err)
	return all
}

// mandate returns the consent by which a caller acts for a person, or nil.
func (r *replica) mandate(c *access.Caller, p identity.Person) *displaypb.Consented {
	documents := r.documents(p)
	for _, grantee := range holdersOf(c) {
		if f := grantee.newestAmong(r, documents); actsForPerson(grantee.role) && r.isSupported(f) && tenureOf(c, grantee).covers(f) {
			return f
		}
	}
	return nil
}

// nameOwnership identifies the current owner of a holder's name, since a name can be granted again to somebody else.
// A guardian's tenure is zero.
type nameOwnership struct {
	since  int64 // Unix ms
	grant  string
	others []string // see access.Caller.HeldBy
}

func tenureOf(c *access.Caller, grantee holder) (t nameOwnership) {
	var role access.Role
	switch grantee.role {
	case community:
		role = access.Community
	case group, vaccines:
		role = access.Group
	default:
		return nameOwnership{}
	}
	t.since = max(0, c.HeldSince(role, grantee.name).UnixMilli())
	t.grant, t.others = c.HeldBy(role, grantee.name)
	return t
}

// covers reports whether a consent was given to the current owner of the name.
func (t nameOwnership) covers(f *displaypb.Consented) bool {
	return f.At >= t.since && !slices.Contains(t.others, f.Grant)
}

// isSupported reports whether a consent, which may be nil, is active and has its prerequisite. A consent to a guardian
// needs the guardian's binding. A consent given by a guardian needs the consent to that guardian.
func (r *replica) isSupported(f *displaypb.Consented) bool {
	if !isActive(f, r.core.Now()) {
		return false
	}
	p := identity.Person(f.Person)
	if giver, ok := giverOf(f); ok {
		return r.isSupported(giver.newestAmong(r, r.documents(p)))
	}
	return r.hasBinding(holderOf(f), p)
}

// endOf returns when a consent ends, or 0 for never. A consent given by a guardian ends no later than the consent to that guardian.
func (r *replica) endOf(f *displaypb.Consented) int64 {
	if giver, ok := giverOf(f); ok {
		if guardianConsent := giver.newestAmong(r, r.documents(identity.Person(f.Person))); guardianConsent != nil && guardianConsent.Until != 0 {
			return min(guardianConsent.Until, f.Until)
		}
	}
	return f.Until
}

// giverOf returns the guardian who gave a consent to a worker or a group, and false if no guardian gave it.
func giverOf(f *displaypb.Consented) (holder, bool) {
	name, _, _ := strings.Cut(strings.TrimPrefix(f.By, access.Proven), ".")
	_, err := identity.ParsePerson(name)
	return holder{guardian, name}, err == nil && f.Role != guardian
}

// isCurrent reports whether a consent is supported, and no later consent under a linked document supersedes it.
func (r *replica) isCurrent(consents getter, f *displaypb.Consented) bool {
	last := holderOf(f).newestAmong(consents, r.documents(identity.Person(f.Person)))
	return last != nil && last.Person == f.Person && r.isSupported(f)
}

// isUsable reports whether a consent is current, and belongs to the current owner of its holder's name.
func (r *replica) isUsable(c *access.Caller, f *displaypb.Consented) bool {
	return tenureOf(c, holderOf(f)).covers(f) && r.isCurrent(r, f)
}

// hasBinding reports whether a holder needs no binding to a person, or has one.
func (r *replica) hasBinding(grantee holder, p identity.Person) bool {
	if grantee.role != guardian {
		return true
	}
	var s rules.State
	r.recordErr(s.Peek(r.core.Proposer, r.core.ShardOf(p), displaypb.Person(p)))
	return slices.ContainsFunc(s.Guardians, func(g displaypb.Person) bool { return identity.Person(g).String() == grantee.name })
}
