package retention

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
)

// Terms are the deletions that all carriers allow. The zero value allows nothing. They never
// change, and are safe for concurrent use.
type Terms struct {
	Horizons Horizons
	At       int64 // of the oldest vote; 0 while one is missing
	// ErasedSum changes with the people who are to be erased; 0: nobody.
	ErasedSum uint64
	// PreservedSum changes with the preservations.
	PreservedSum uint64
	// Uneven are the times before which holders need not have the same facts.
	Uneven Horizons

	preserved map[Person][]Preserved
	erased    map[Person]Erasure
	held      map[string]uint64
}

// TermsOf reads the terms of a shard. It reads every erasure, so it is for sweeps alone.
func TermsOf(r machine.Reader) *Terms {
	var all []Erasure
	Erasures(r, Erasure{}, func(e Erasure) bool { all = append(all, e); return true })
	return Agree(Votes(r), all)
}

// Agree returns the deletions that all votes allow, and none while a carrier has no vote.
func Agree(votes []Vote, erasures []Erasure) *Terms {
	if len(votes) == 0 || len(Missing(votes)) > 0 {
		return &Terms{}
	}
	t := &Terms{Horizons: Horizons{}, At: votes[0].At, preserved: map[Person][]Preserved{}, erased: map[Person]Erasure{}, held: map[string]uint64{}}
	for c, before := range votes[0].Horizons {
		for i := range votes {
			before = min(before, votes[i].Horizons[c])
		}
		if before > 0 && c != machine.Forever {
			t.Horizons[c] = before
		}
	}
	allowed := votes[0].Erasures
	for _, v := range votes {
		t.At, allowed = min(t.At, v.At), min(allowed, v.Erasures)
		for c, at := range v.Uneven {
			t.Uneven.raise(c, at)
		}
		for o, seq := range v.Held {
			t.held[o] = max(t.held[o], seq)
		}
		for _, p := range v.Preserved {
			if !slices.Contains(t.preserved[p.Person], p) {
				t.preserved[p.Person] = append(t.preserved[p.Person], p)
				t.PreservedSum += sum(fmt.Append(nil, p))
			}
		}
	}
	for _, e := range erasures {
		if e.Until <= allowed {
			t.erased[e.Person] = e.With(t.erased[e.Person])
			t.ErasedSum += sum(e.key())
		}
	}
	return t
}

// Missing lists the carriers whose votes are needed, and are not among these.
func Missing(votes []Vote) (carriers []string) {
	for _, v := range votes {
		for _, c := range v.Carriers {
			if !slices.Contains(carriers, c) && !slices.ContainsFunc(votes, func(v Vote) bool { return v.Carrier == c }) {
				carriers = append(carriers, c)
			}
		}
	}
	return carriers
}

// Round names the sweep that the terms ask for. It changes with the terms, and once a day for facts
// that came late; "" asks for none.
func (t *Terms) Round() string {
	if t.At == 0 {
		return ""
	}
	return fmt.Sprint(dayOf(t.At), t.Horizons, t.ErasedSum, t.PreservedSum)
}

// Reached reports whether a holder has all that the voters held. Until then it must not sweep.
func (t *Terms) Reached(marks map[fact.Origin]fact.Mark) bool {
	for name, seq := range t.held {
		if o, err := fact.ParseOrigin(name); err != nil || marks[o].Seq < seq {
			return false
		}
	}
	return true
}

// Preserves reports whether a person's facts of a class are preserved at any moment from one time
// up to another, which is included. For the zero Person it asks about everybody's.
func (t *Terms) Preserves(c Class, p Person, from, until int64) bool {
	covers := func(kept Preserved) bool { return kept.covers(c, from, until) }
	return slices.ContainsFunc(t.preserved[Person{}], covers) || slices.ContainsFunc(t.preserved[p], covers)
}

// PreservesFinding is Preserves for a test that goes when the horizon of Brief reaches its expiry.
func (t *Terms) PreservesFinding(p Person, at, expiry int64) bool {
	covers := func(kept Preserved) bool { return kept.covers(Tests, at, at) && expiry > kept.BriefFrom }
	return slices.ContainsFunc(t.preserved[Person{}], covers) || slices.ContainsFunc(t.preserved[p], covers)
}

// PreservedPeople lists the people who are preserved by name, in order.
func (t *Terms) PreservedPeople() (people []Person) {
	for p := range t.preserved {
		if p != (Person{}) {
			people = append(people, p)
		}
	}
	slices.SortFunc(people, func(a, b Person) int { return bytes.Compare(a[:], b[:]) })
	return people
}

// Expires reports whether a fact is past its horizon, and not preserved.
func (t *Terms) Expires(c Class, p Person, at int64) bool {
	return t.Horizons.Passed(c, at) && !t.Preserves(c, p, at, at)
}

// ErasedUntil is the time up to which all carriers allow a person's erasure; 0 for most people.
func (t *Terms) ErasedUntil(p Person) int64 { return t.erased[p].Until }

// ErasureOf returns all allowed erasures of a person, merged into one.
func (t *Terms) ErasureOf(p Person) Erasure { return t.erased[p] }

// Erases reports whether a fact falls under its person's erasure, and is not preserved.
func (t *Terms) Erases(c Class, p Person, at int64) bool {
	until := t.ErasedUntil(p)
	return until > 0 && at <= until && !t.Preserves(c, p, at, at)
}

// Drops reports whether a fact expires or is erased.
func (t *Terms) Drops(c Class, p Person, at int64) bool {
	return t.Expires(c, p, at) || t.Erases(c, p, at)
}

// DropsLate is Drops for a fact that may outlive an erasure: see Hidden.
func (t *Terms) DropsLate(c Class, p Person, at, outlives int64) bool {
	return t.Expires(c, p, at) || Hidden(t.ErasedUntil(p), at, outlives) && t.Erases(c, p, at)
}

// Hidden reports whether an erasure up to a time covers a swab or a dose. A swab or dose that is
// older than an erasure and was first sent after it says so: outlives is that erasure's Until, and
// else 0.
func Hidden(until, at, outlives int64) bool { return at <= until && outlives < until }

// Keep is m.Keep for any fact of a shard: of this package's own, transient votes go once they are replaced.
func (t *Terms) Keep(m Forgetter, r machine.Reader, fact []byte) []byte {
	if !Is(fact) {
		return m.Keep(r, t, fact)
	}
	if v, ok := DecodeVote(fact); ok && v.Transient() && compareHeld(r, &v, fact) < 0 {
		return nil
	}
	return fact
}

// Sweep deletes the rows of a fact that is due, and returns the part of the fact that is kept.
func (t *Terms) Sweep(m Forgetter, tx machine.Tx, fact []byte) []byte {
	kept := t.Keep(m, tx, fact)
	if !Is(fact) && !bytes.Equal(kept, fact) {
		kept = bytes.Clone(kept)
		m.Forget(tx, t, fact, kept)
	}
	return kept
}

// TermsCache reads the terms of one shard again only when they have changed. The zero value is ready.
type TermsCache struct {
	of    uint64
	terms *Terms
}

// Of is TermsOf.
func (c *TermsCache) Of(r machine.Reader) *Terms {
	if h := HeadOf(r); c.terms == nil || h.Sum() != c.of {
		c.of, c.terms = h.Sum(), TermsOf(r)
	}
	return c.terms
}

// Whole are the horizons for a store that drops everybody's records of a time together: none
// passes anything that is preserved.
func (t *Terms) Whole() Horizons {
	h := maps.Clone(t.Horizons)
	for _, all := range t.preserved {
		for _, p := range all {
			for c := range h {
				if p.Class == 0 || p.Class == c {
					h[c] = min(h[c], p.From)
				}
			}
		}
	}
	return h
}

// Time is the latest that a carrier trusted. It is not agreed while any of them is further from a
// clock than Margin: a clock is wrong then, or the votes stand still.
func Time(votes []Vote, clock int64) (at int64, agreed bool) {
	agreed = true
	for _, v := range votes {
		at, agreed = max(at, v.Trusted), agreed && max(clock-v.Trusted, v.Trusted-clock) <= Margin
	}
	return at, agreed
}
