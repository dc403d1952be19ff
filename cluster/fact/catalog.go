package fact

import "time"

// Catalog is a store's report of its facts. Its marks alone do not show whether facts are missing:
// a lagging replica reports old marks in good faith. So it also vouches for a moment: every fact
// that was acknowledged by then is within the marks.
//
// The moment is told as an age, because the clocks of two machines differ and
// lengths of time hardly do.
type Catalog struct {
	Marks   map[Origin]Mark
	Vouched bool          // Age means something
	Age     time.Duration // of the moment, when the answer was given
}

// Since returns that moment, or an earlier one, on the requester's clock. asked is when the catalog
// was requested. The zero time means that nothing is vouched for.
func (c *Catalog) Since(asked time.Time) time.Time {
	if !c.Vouched {
		return time.Time{}
	}
	return asked.Add(-max(c.Age, 0))
}
