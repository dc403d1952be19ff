package retention

import "slices"

// Replicas sweep at different times. If a vote keeps facts that the previous vote let expire, some
// replicas have deleted them and others have not. Votes record this, so that a comparison does not
// report it as damage.

// unevenSince is Vote.Uneven for the vote that follows last.
func (v *Vote) unevenSince(last *Vote) (uneven Horizons) {
	known := make(map[Preserved]bool, len(last.Preserved))
	for _, p := range last.Preserved {
		known[p] = true
	}
	for _, c := range []Class{Tests, Declarations, Measures, Travel} {
		if v.keepsBefore(c, last.Horizons[c], known) {
			uneven.raise(c, last.Horizons[c])
		}
		if v.keepsBefore(c, last.Uneven[c], nil) {
			uneven.raise(c, last.Uneven[c])
		}
	}
	if v.keepsFindingsBefore(last.Horizons[Brief], known) {
		uneven.raise(Brief, last.Horizons[Brief])
	}
	if v.keepsFindingsBefore(last.Uneven[Brief], nil) {
		uneven.raise(Brief, last.Uneven[Brief])
	}
	return uneven
}

// keepsFindingsBefore is keepsBefore for findings, which are preserved as tests and expire by the horizon of Brief.
func (v *Vote) keepsFindingsBefore(at int64, except map[Preserved]bool) bool {
	return slices.ContainsFunc(v.Preserved, func(p Preserved) bool { return p.BriefFrom < at && p.covers(Tests, 0, at-1) && !except[p] })
}

// keepsBefore reports whether the vote keeps any fact before a time, leaving some preservations out.
func (v *Vote) keepsBefore(c Class, at int64, except map[Preserved]bool) bool {
	for _, p := range v.Preserved {
		if p.covers(c, 0, at-1) && !except[p] {
			return at > 0
		}
	}
	return v.Horizons[c] < at
}

func (h *Horizons) raise(c Class, to int64) {
	if *h == nil {
		*h = Horizons{}
	}
	(*h)[c] = max((*h)[c], to)
}
