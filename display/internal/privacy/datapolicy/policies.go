package datapolicy

import (
	"maps"
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
)

// noticePeriod is how long a policy still counts after its replacement is approved.
const noticePeriod = 3 * retention.Day

// periods maps each class that expires to its retention period in days.
type periods map[retention.Class]int

func periodsOf(f *displaypb.PolicyPublished) periods {
	days := periods{}
	for _, p := range f.Periods {
		days[retention.Class(p.Class)] = int(p.Days)
	}
	return days
}

type policy struct {
	*displaypb.PolicyPublished
	id   displaypb.ID
	ends int64 // when the policy stops counting, or never if it has no replacement
}

const never = math.MaxInt64

// policies are all published policies. A policy "counts" until the notice of its replacement has run, and a
// class's period is the longest among the policies that count. So a longer period applies at once, a shorter
// period applies after the notice, and of two concurrent policies the longer period wins.
type policies []policy

func policyKey(id displaypb.ID) []byte { return append([]byte{space, 'p'}, id[:]...) }

func policiesOf(r machine.Reader) (all policies) {
	const prefixSize = 2 // space and 'p'
	r.Scan([]byte{space, 'p'}, []byte{space, 'p' + 1}, func(key, value []byte) bool {
		if f, err := displaypb.Decode(value); err == nil {
			all = append(all, policy{f.(*displaypb.PolicyPublished), displaypb.ID(key[prefixSize:]), never})
		}
		return true
	})
	return all.fillEnds()
}

// fillEnds sets, in place, when each replaced policy stops counting. It returns all.
func (all policies) fillEnds() policies {
	for i := range all {
		for _, next := range all {
			if slices.Contains(next.Replaces, all[i].id) {
				all[i].ends = min(all[i].ends, next.ApprovedAt+noticePeriod)
			}
		}
	}
	return all
}

func (all policies) without(drop func(policy) bool) policies {
	return slices.DeleteFunc(slices.Clone(all), drop)
}

// counting returns the policies that have not ended at the given time.
func (all policies) counting(at int64) policies {
	return all.without(func(p policy) bool { return p.ends <= at })
}

// newest returns the policies that nothing replaces. There can be several after a partition.
func (all policies) newest() policies { return all.counting(never - 1) }

// before returns the policies that were approved before the given time.
func (all policies) before(at int64) policies {
	return all.without(func(p policy) bool { return p.ApprovedAt >= at })
}

// at returns the periods at the given time, assuming no further publication. A class has a period only if every
// policy that counts gives it a period, and only after the first policy's notice has run.
func (all policies) at(at int64) periods {
	if !slices.ContainsFunc(all, func(p policy) bool { return p.ApprovedAt+noticePeriod <= at }) {
		return periods{}
	}
	var days periods
	for _, p := range all.counting(at) {
		own := periodsOf(p.PolicyPublished)
		if days == nil {
			days = own
		}
		for c := range days {
			days[c] = max(days[c], own[c])
			if own[c] == 0 {
				delete(days, c)
			}
		}
	}
	return days
}

// final returns the periods that apply after all notices have run, and the time from which they apply, which is
// no earlier than now.
func (all policies) final(now int64) (days periods, from int64) {
	days, from = all.at(never-1), never
	if maps.Equal(days, all.at(now)) {
		return days, now
	}
	for _, p := range all {
		if at := p.ApprovedAt + noticePeriod; at > now && maps.Equal(days, all.at(at)) {
			from = min(from, at)
		}
	}
	return days, from
}

// confirmed returns when the newest policy was approved, or 0. An approval also confirms that the clocks were
// right.
func (all policies) confirmed() (at int64) {
	for _, p := range all.newest() {
		at = max(at, p.ApprovedAt)
	}
	return at
}

// expired returns the latest horizon that each class has ever had. It can be later than the current period
// implies, because a longer period does not bring records back.
func (all policies) expired(now int64) retention.Horizons {
	horizons := all.at(now).horizons(now)
	for _, p := range all {
		at := min(p.ApprovedAt, now)
		for c, before := range all.before(at).at(at).horizons(at) {
			horizons[c] = max(horizons[c], before)
		}
	}
	return horizons
}

func (days periods) horizons(at int64) retention.Horizons {
	h := retention.Horizons{}
	for c, n := range days {
		h[c] = retention.HorizonAt(at, n)
	}
	return h
}
