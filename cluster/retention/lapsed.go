package retention

import "slices"

// Replicas sweep days apart, and during a partition they use votes that the other side has not
// seen. A preservation order that reached back before a horizon would keep, on some replicas, facts
// that others have deleted, for as long as it lasts. So no order protects facts that its carrier's
// last vote allowed to expire. A fact is then deleted if both carriers once allowed it, whichever
// votes a replica has seen.

// classesWithFloor are the classes to which that rule applies. An order keeps all measures, since a newer measure can keep
// an old one.
var classesWithFloor = [...]Class{Tests, Declarations, Travel}

// floor is the time before which facts of a class had expired when the order came; nil: the class has none.
func (p *Preserved) floor(c Class) *int64 {
	switch c {
	case Tests:
		return &p.TestsFrom
	case Declarations:
		return &p.DeclarationsFrom
	case Travel:
		return &p.TravelFrom
	}
	return nil
}

// setFloors sets the floors of the orders in the vote that follows last.
func (v *Vote) setFloors(last *Vote) {
	before := map[Person][]Preserved{}
	for _, p := range last.Preserved {
		before[p.Person] = append(before[p.Person], p)
	}
	v.Preserved = slices.Clone(v.Preserved)
	for i := range v.Preserved {
		p := &v.Preserved[i]
		if p.Class != 0 {
			continue
		}
		earlier := last.Preserved
		if p.Person != (Person{}) {
			earlier = slices.Concat(before[p.Person], before[Person{}])
		}
		p.BriefFrom = min(last.Horizons[Brief], v.Horizons[Brief])
		for _, e := range earlier {
			start := max(p.From, e.From)
			overlaps := (e.Until == 0 || start < e.Until) && (p.Until == 0 || start < p.Until)
			if overlaps && (e.Class == 0 || e.Class == Tests) {
				p.BriefFrom = min(p.BriefFrom, e.BriefFrom)
			}
		}
		for _, c := range classesWithFloor {
			if from := p.heldFrom(c, min(last.Horizons[c], v.Horizons[c]), earlier); from > p.From {
				*p.floor(c) = from
			}
		}
	}
}

// heldFrom lowers a time to the first facts of p's span that an earlier vote has kept.
func (p *Preserved) heldFrom(c Class, from int64, earlier []Preserved) int64 {
	for i := 0; i < len(earlier) && from > p.From; i++ {
		e := &earlier[i]
		if at := max(p.From, e.From, *e.floor(c)); e.covers(c, at, at) {
			from = min(from, at)
		}
	}
	return from
}
