package outbreaks

import (
	"cmp"
	"slices"
)

// Period is the last unbroken time in which any outbreak is in force. After it, visits, trips and the exchange stop.
type Period struct {
	From, Until int64
	// Revision grows with every decision, whatever the carriers' clocks said. It is 0 before the first.
	Revision int64
}

// IsOver reports whether no outbreak is in force.
func (p Period) IsOver(now int64) bool { return now >= p.Until }

func periodOf(all []*Outbreak) (p Period) {
	var newest, decisions int64
	for _, o := range slices.SortedFunc(slices.Values(all), func(a, b *Outbreak) int { return cmp.Compare(a.From, b.From) }) {
		if o.From > p.Until {
			p.From = o.From
		}
		p.Until = max(p.Until, o.Until)
		for _, f := range o.decisions {
			newest, decisions = max(newest, f.At), decisions+1
		}
	}
	p.Revision = newest + decisions
	return p
}

// Period returns the period from a recent reading. Without a reading it returns an endless period, so nothing stops.
func (b *Board) Period(now int64) Period {
	if r := b.Recent(now); r != nil {
		return r.Period
	}
	return Period{Until: unending}
}

// PeriodOf returns the period of one disease's outbreaks.
func (r *Reading) PeriodOf(id string) Period {
	return periodOf(slices.DeleteFunc(slices.Clone(r.Outbreaks), func(o *Outbreak) bool { return o.Disease != id }))
}
