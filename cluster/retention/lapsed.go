package retention

import "slices"

// Holders sweep tests days apart. An order that reached behind the agreed horizon would keep at the slow
// ones what the quick ones have deleted, for as long as it lasts. So it keeps what all of them still have.

// withoutLapsed sets the TestsFrom of each order, given the votes so far. own is the horizon of the new one.
func withoutLapsed(orders []Preserved, votes []Vote, agreed, own int64) []Preserved {
	before := map[Person][]Preserved{}
	for _, p := range orders {
		if p.Class == 0 && p.From < min(agreed, own) {
			before[p.Person], before[Person{}] = nil, nil
		}
	}
	if len(before) == 0 {
		return orders
	}
	for _, v := range votes {
		for _, p := range v.Preserved {
			if kept, named := before[p.Person]; named {
				before[p.Person] = append(kept, p)
			}
		}
	}
	out := slices.Clone(orders)
	for i, p := range orders {
		if p.Class != 0 {
			continue
		}
		from := p.heldFrom(min(agreed, own), before[p.Person])
		if from = p.heldFrom(from, before[Person{}]); p.Person == (Person{}) {
			for _, v := range votes {
				from = p.heldFrom(from, v.Preserved)
			}
		}
		if from > p.From {
			out[i].TestsFrom = from
		}
	}
	return out
}

// heldFrom lowers a time to the first tests of p's span that earlier votes have kept.
func (p *Preserved) heldFrom(from int64, earlier []Preserved) int64 {
	for _, e := range earlier {
		if at := max(p.From, e.From, e.TestsFrom); e.covers(Tests, at, at) {
			from = min(from, at)
		}
	}
	return from
}
