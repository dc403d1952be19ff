package retention

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"qianma/cluster/machine"
)

// Orders are the retention decisions that are now in force.
type Orders struct {
	// Days is the period of each class that expires.
	Days map[Class]int
	// Confirmed is when two people last published a policy, also one that is not in force yet.
	// They vouch for the date by that. 0: never.
	Confirmed int64
	// Preserved is in an order that does not change between calls.
	Preserved []Preserved
	// Travel says that there may be facts of that class.
	Travel bool
}

const (
	// Margin is the greatest step of the clocks that is taken for time passing. Facts are kept
	// for that much longer than their period, so such a step deletes nothing early.
	Margin = 2 * Day
	// briefAhead is how far ahead Brief facts are dated. So many days stay expired when all clocks
	// come back from the future: their swept facts would otherwise count as never having existed.
	briefAhead = 3 * Day
	// voteRenewal is the age at which a vote is repeated, even if it is unchanged.
	voteRenewal = Day / 2
	// chinaOffset is UTC+8. Horizons move at midnight in China.
	chinaOffset = Day / 3
)

func dayOf(at int64) int64 { return (at+chinaOffset)/Day*Day - chinaOffset }

// HorizonAt is the horizon of a period at a time: a midnight in China.
func HorizonAt(now int64, days int) int64 { return dayOf(now - Margin - int64(days)*Day) }

// Ballot is a carrier's input to a vote.
type Ballot struct {
	Carrier  string
	Carriers []string // all of the province, in order
	Now      int64
	Orders
	// Brief says that a subsystem has facts of that class. After one vote on them, all are.
	Brief bool
	// Steady is the result of Watch.Steady for the carrier's clock.
	Steady bool
}

// Next returns the vote that is due in the shard where people decide, or nil.
func (b *Ballot) Next(r machine.Reader) (*Vote, error) {
	votes := Votes(r)
	last, voted := VoteOf(r, b.Carrier)
	v := &Vote{Carrier: b.Carrier, Carriers: b.Carriers, Number: last.Number + 1, At: b.Now, Trusted: b.Now, Horizons: Horizons{}, Preserved: b.Preserved}
	Erasures(r, Erasure{}, func(e Erasure) bool { v.Erasures = e.Until; return false })
	if b.Confirmed == 0 && v.Erasures == 0 && len(votes) == 0 && !b.Brief && !b.Travel {
		return nil, nil
	}
	for _, l := range Limits {
		if days := b.Days[l.Class]; days > 0 {
			v.Horizons[l.Class] = HorizonAt(b.Now, max(days, l.MinDays))
		}
	}
	head := HeadOf(r)
	if b.Brief || slices.ContainsFunc(votes, Vote.HasBrief) {
		v.Horizons[Brief] = max(b.briefHorizon(last.Horizons[Brief]), min(head.Horizons[Brief], dayOf(b.Now)+briefAhead))
	}
	if b.Travel {
		v.Horizons[Travel] = HorizonAt(b.Now, TravelDays)
	}
	v.setFloors(&last)
	// A clock that shows a time before the policy finds no period, and is not trusted for that.
	expires := len(v.Horizons) > 0 || b.Now < b.Confirmed
	if expires && (!b.clockIsPlausible(votes) || head.Restore.Pauses(b.Confirmed)) {
		v.pause(&last)
	}
	if v.trimPreserved(); len(v.Preserved) > MaxPreserved {
		return nil, fmt.Errorf("%d preservations are in force, and a vote holds %d: nothing more expires until some end", len(v.Preserved), MaxPreserved)
	}
	fresh := voted && max(b.Now-last.At, last.At-b.Now) < voteRenewal
	if fresh && v.Paused() == last.Paused() && maps.Equal(v.Horizons, last.Horizons) && slices.Equal(v.Preserved, last.Preserved) {
		return nil, nil
	}
	v.Uneven = v.unevenSince(&last)
	return v, nil
}

// briefHorizon is the last midnight. Until the clock is steady it has the Margin of all others.
func (b *Ballot) briefHorizon(last int64) int64 {
	if b.Steady {
		return dayOf(b.Now)
	}
	return max(HorizonAt(b.Now, 0), min(last, dayOf(b.Now)))
}

// clockIsPlausible reports whether the clock is near a time that a carrier trusted, or people confirmed.
// The first vote of a province without a policy has nothing to go by.
func (b *Ballot) clockIsPlausible(votes []Vote) bool {
	near := func(at int64) bool { return max(b.Now-at, at-b.Now) <= Margin }
	return len(votes) == 0 && b.Confirmed == 0 || near(b.Confirmed) || slices.ContainsFunc(votes, func(v Vote) bool { return near(v.Trusted) })
}

// pause makes v allow no more than the last vote did. A wrong clock also ends preservation orders,
// so the last vote's orders stay.
func (v *Vote) pause(last *Vote) {
	v.Trusted = last.Trusted
	for c, before := range v.Horizons {
		v.Horizons[c] = min(before, last.Horizons[c])
	}
	known := map[Preserved]bool{}
	v.Preserved = slices.DeleteFunc(slices.Concat(last.Preserved, v.Preserved), func(p Preserved) (twice bool) {
		twice, known[p] = known[p], true
		return twice
	})
}

// trimPreserved shrinks a vote that has too many preservations: it drops the latest tests that measures rely on, and holds
// the horizon of tests back in their place. A vote must be cast, or no erasure or order would take effect.
func (v *Vote) trimPreserved() {
	if len(v.Preserved) <= MaxPreserved {
		return
	}
	all := slices.Clone(v.Preserved)
	rank := map[Class]int{Tests: 1}
	slices.SortStableFunc(all, func(a, b Preserved) int { return cmp.Or(rank[a.Class]-rank[b.Class], cmp.Compare(a.From, b.From)) })
	for len(all) > MaxPreserved && all[len(all)-1].Class == Tests {
		v.Horizons[Tests] = max(0, min(v.Horizons[Tests], dayOf(all[len(all)-1].From)))
		all = all[:len(all)-1]
	}
	v.Preserved = all
}
