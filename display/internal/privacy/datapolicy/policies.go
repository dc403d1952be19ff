package datapolicy

import (
	"maps"
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
)

// notice is how long a policy still counts after the approval of one that replaces it.
const notice = 3 * retention.Day

// periods are the days of the classes that expire.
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
	ends int64 // never: nothing replaces it
}

const never = math.MaxInt64

// policies are those that were published. The period of a class is the longest of all that count.
// So a longer one holds at once, a shorter one after the notice, and of two that did not know each
// other the longer.
type policies []policy

func policyKey(id displaypb.ID) []byte { return append([]byte{space, 'p'}, id[:]...) }

func policiesOf(r machine.Reader) (all policies) {
	r.Scan([]byte{space, 'p'}, []byte{space, 'p' + 1}, func(key, value []byte) bool {
		if f, err := displaypb.Decode(value); err == nil {
			all = append(all, policy{f.(*displaypb.PolicyPublished), displaypb.ID(key[2:]), never})
		}
		return true
	})
	return all.settled()
}

// settled fills in the ends.
func (all policies) settled() policies {
	for i := range all {
		for _, next := range all {
			if slices.Contains(next.Replaces, all[i].id) {
				all[i].ends = min(all[i].ends, next.ApprovedAt+notice)
			}
		}
	}
	return all
}

func (all policies) without(drop func(policy) bool) policies {
	return slices.DeleteFunc(slices.Clone(all), drop)
}

// counting are those that have not ended at a time.
func (all policies) counting(at int64) policies {
	return all.without(func(p policy) bool { return p.ends <= at })
}

// newest are those that nothing replaces.
func (all policies) newest() policies { return all.counting(never - 1) }

// before are those that were approved before a time.
func (all policies) before(at int64) policies {
	return all.without(func(p policy) bool { return p.ApprovedAt >= at })
}

// at are the periods at a time, unless more is published.
func (all policies) at(at int64) periods {
	if !slices.ContainsFunc(all, func(p policy) bool { return p.ApprovedAt+notice <= at }) {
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

// final are the periods once every notice has run, and from when on they hold: now at the earliest.
func (all policies) final(now int64) (days periods, from int64) {
	days, from = all.at(never-1), never
	if maps.Equal(days, all.at(now)) {
		return days, now
	}
	for _, p := range all {
		if at := p.ApprovedAt + notice; at > now && maps.Equal(days, all.at(at)) {
			from = min(from, at)
		}
	}
	return days, from
}

// confirmed is when people last published one; 0: never.
func (all policies) confirmed() (at int64) {
	for _, p := range all.newest() {
		at = max(at, p.ApprovedAt)
	}
	return at
}

// expired are the latest horizons that were ever allowed. A longer period brings nothing back.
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
