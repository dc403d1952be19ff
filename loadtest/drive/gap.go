package drive

import (
	"cmp"
	"slices"
	"time"
)

// Gap is a time in which no write of one carrier's clients was acknowledged.
type Gap struct {
	Carrier int           // index of the clients' home carrier
	From    time.Duration // on the run's clock
	For     time.Duration
}

// gapsKept is how many of the longest gaps a stream keeps.
const gapsKept = 5

// gaps finds the longest gaps as acknowledgements arrive.
type gaps struct {
	last    map[int]time.Duration // time of the last acknowledgement, by carrier
	longest []Gap
}

// acknowledged records an acknowledged write. The time before the first write is a gap too.
func (g *gaps) acknowledged(carrier int, at time.Duration) {
	if g.last == nil {
		g.last = map[int]time.Duration{}
	}
	from := g.last[carrier]
	if at <= from { // answers may be processed out of order
		return
	}
	g.last[carrier] = at
	if len(g.longest) == gapsKept && at-from <= g.longest[gapsKept-1].For {
		return
	}
	g.longest = append(g.longest, Gap{carrier, from, at - from})
	slices.SortStableFunc(g.longest, func(a, b Gap) int { return cmp.Compare(b.For, a.For) })
	g.longest = g.longest[:min(len(g.longest), gapsKept)]
}

// Gaps are the longest times in which the clients of a carrier had no write
// acknowledged, the longest first.
func (s *Stream) Gaps() []Gap { return s.gaps.longest }
