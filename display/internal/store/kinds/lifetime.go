package kinds

import (
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// How long a fact can still matter after its own time.
const (
	ApprovalTime = 8 * retention.Day   // a proposal or a list waits for up to seven days
	RecoveryTime = 30 * retention.Day  // so that both carriers' discharges expire together
	ConsentTime  = 90 * retention.Day  // the longest consent, except a guardian's
	SessionTime  = 366 * retention.Day // the longest session
	ListTime     = 400 * retention.Day // a list outlives its rows, which are in other shards
)

// Lifetime says when a fact is deleted. Times are Unix milliseconds.
type Lifetime struct {
	Finite    bool               // false for a kind that is never deleted
	People    []displaypb.Person // erasing any of them erases the fact
	At        int64              // an erasure covers facts up to its own time; 0 never expires
	Until     int64              // the start of the retention period
	Term      int64              // the end of a restriction or measure
	Dependent bool               // dated by the fact that it belongs to, so never refused as too old
}

// From returns the lifetime of a fact whose retention period runs from its own time. The fact's own
// person is added by LifetimeOf.
func From(at int64) Lifetime { return Lifetime{Finite: true, At: at, Until: at} }

// NeededUntil starts the retention period no earlier than a given time.
func (l Lifetime) NeededUntil(until int64) Lifetime {
	l.Until = max(l.Until, until)
	return l
}

// InForceUntil is NeededUntil for a restriction or measure. An erasure spares a term that it did not see.
func (l Lifetime) InForceUntil(term int64) Lifetime {
	l.Term = term
	return l.NeededUntil(term)
}

func (l Lifetime) AsDependent() Lifetime {
	l.Dependent = true
	return l
}

// ErasedWith adds people to People. It ignores the zero Person.
func (l Lifetime) ErasedWith(people ...displaypb.Person) Lifetime {
	for _, p := range people {
		if p != (displaypb.Person{}) {
			l.People = append(l.People, p)
		}
	}
	return l
}

// ErasedWithAny is ErasedWith for a repeated field of a fact.
func (l Lifetime) ErasedWithAny(people []displaypb.ID) Lifetime {
	for _, p := range people {
		l = l.ErasedWith(displaypb.Person(p))
	}
	return l
}

// Covering extends the lifetime over that of an encoded restriction.
func (l Lifetime) Covering(restriction []byte) Lifetime {
	if f, ok := stored.DecodeRestricted(restriction); ok {
		l.At, l.Until = max(l.At, f.At), max(l.Until, f.At, f.Until)
	}
	return l
}

// LifetimeOf returns the lifetime that a fact's kind declares, or the zero value for nil.
func LifetimeOf(f displaypb.Body) Lifetime {
	if d := declarationOf(f); d != nil {
		return d.lifetime(f)
	}
	return Lifetime{}
}

func (d *declared[F]) lifetime(f displaypb.Body) Lifetime {
	if d.of.Lifetime == nil {
		return Lifetime{}
	}
	return d.of.Lifetime(f.(F)).ErasedWith(displaypb.PersonOf(f))
}

// PersonIn returns the person in a pseudonym or in the principal of a citizen's device, or else zero.
func PersonIn(name string) displaypb.Person {
	name, _, _ = strings.Cut(strings.TrimPrefix(name, access.Proven), ".")
	if p, err := identity.ParsePerson(name); err == nil {
		return displaypb.Person(p)
	}
	return displaypb.Person{}
}
