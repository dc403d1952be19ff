package datapolicy

import (
	"context"
	"errors"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/internal/jobs"
	"qianma/internal/domain/identity"
)

const fixGranted = "have an operator revoke it, and grant it again without this person"

// Grants gives access to the province's grants that name people.
type Grants interface {
	// GrantsNaming returns the grants with a pseudonym for which matches is true. If settled is false, some may be
	// missing.
	GrantsNaming(matches func(person string) bool) (all []access.Naming, settled bool)
	EraseGrant(ctx context.Context, id string) error
}

func grantsNaming(grants Grants, matches func(string) bool) ([]access.Naming, error) {
	if grants == nil {
		return nil, nil
	}
	all, settled := grants.GrantsNaming(matches)
	if !settled {
		return nil, errUnknown
	}
	return all, nil
}

// byPseudonym adapts a predicate on people to the strings in a grant. A string that is not a pseudonym never
// matches.
func byPseudonym(matches func(identity.Person) bool) func(string) bool {
	return func(name string) bool {
		p, err := identity.ParsePerson(name)
		return err == nil && matches(p)
	}
}

// checkGrants reports whether any grant names the person. A grant can only be deleted whole, so checkGrants
// refuses the erasure if an active grant also serves other people or has staff roles.
func checkGrants(grants Grants, people []identity.Person) (named bool, err error) {
	own := byPseudonym(func(p identity.Person) bool { return slices.Contains(people, p) })
	all, err := grantsNaming(grants, own)
	for _, g := range all {
		if g.Live && (g.Staff || slices.ContainsFunc(g.Persons, func(name string) bool { return !own(name) })) {
			return true, problem.New(codeGranted, "the grant "+g.Grant+" names this person, and serves other people or roles too; nothing was erased", fixGranted)
		}
	}
	return len(all) > 0, err
}

// GrantsJob returns the job that deletes erased people's grants. It runs periodically, not only when the
// retention terms change, because a restore or the end of a partition can deliver a grant after the erasure.
func GrantsJob(h *Handler) jobs.Job {
	var cache retention.TermsCache
	return jobs.Job{Name: "sweep-grants", Every: 15 * time.Second, Share: 0.1, Begin: jobs.Single(func(ctx context.Context) error {
		var t *retention.Terms
		if err := h.ReadLocal(shard, func(r machine.Reader) { t = cache.Of(r) }); err != nil {
			cache = retention.TermsCache{}
			return err
		}
		return sweepGrants(ctx, h.grants, t)
	})}
}

// sweepGrants erases the grants of erased people, unless they name somebody who is preserved.
func sweepGrants(ctx context.Context, grants Grants, t *retention.Terms) error {
	if t.ErasedSum == 0 {
		return nil
	}
	all, err := grantsNaming(grants, byPseudonym(func(p identity.Person) bool { return t.ErasedUntil(p) > 0 }))
	for _, g := range all {
		at := g.At.UnixMilli()
		erased := byPseudonym(func(p identity.Person) bool { return at <= t.ErasedUntil(p) })
		preserved := byPseudonym(func(p identity.Person) bool { return t.Preserves(machine.Forever, p, at, at) })
		if slices.ContainsFunc(g.Persons, erased) && !slices.ContainsFunc(g.Persons, preserved) {
			err = errors.Join(err, grants.EraseGrant(ctx, g.Grant))
		}
	}
	return err
}
