package audit

import (
	"cmp"
	"slices"
	"time"

	"golang.org/x/mod/sumdb/tlog"
)

// Held names an irreplaceable copy: its log was handed over, or is lost. A process reports these
// copies to the holder of its own log's copy, so that searches can report them as missing when the
// process is gone.
type Held struct {
	Log    string    `json:"log"`
	First  tlog.Hash `json:"first"`
	Size   int64     `json:"size"`
	Lost   bool      `json:"lost,omitempty"` // a gap follows it
	Before time.Time `json:"before"`         // entries and gap are earlier
}

// Held lists the irreplaceable copies that have not expired.
func (c *Copies) Held(now time.Time) (all []Held) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, copies := range c.byLog {
		for _, one := range copies {
			lost := !one.Ended.IsZero()
			if one.log == nil || name == one.Log && !lost {
				continue
			}
			if size := one.log.positionWith(nil).Size; lost || size > one.log.Cut().Size {
				all = append(all, Held{one.Log, one.First, size, lost, cmp.Or(one.Ended, now)})
			}
		}
	}
	return all
}

// noteHeld only adds: a sender that has lost its disk names none any more.
func (c *Coverage) noteHeld(told []Held) (changed bool) {
	for _, h := range told {
		same := func(o Held) bool { return o.Log == h.Log && o.First == h.First && o.Lost == h.Lost }
		if i := slices.IndexFunc(c.Holds, same); i < 0 || c.Holds[i].Size < h.Size {
			c.dropHeld(same)
			c.Holds, changed = append(c.Holds, h), true
		}
	}
	return changed
}

// dropHeld leaves the former list to the searches that are reading it.
func (c *Coverage) dropHeld(drop func(Held) bool) (changed bool) {
	was := len(c.Holds)
	c.Holds = slices.DeleteFunc(slices.Clone(c.Holds), drop)
	return len(c.Holds) < was
}

// isAmong reports whether its entries were searched, and its gap is named.
func (h Held) isAmong(copies []Coverage) bool {
	searched, named := false, !h.Lost
	for _, c := range copies {
		if c.Log == h.Log && c.First == h.First {
			searched, named = searched || c.Size >= h.Size, named || !c.Ended.IsZero()
		}
	}
	return searched && named
}
