package colour

import "time"

// Grace lets negative tests count for longer until a set time, for example while people cannot fetch their new
// results. It changes nothing else, so it frees nobody who is restricted or positive.
type Grace struct {
	ExtraHours int       `json:"extra_hours"`
	Until      time.Time `json:"until"`
}

const maxExtraHours = 48

// Applies reports whether the grace period has not ended at a time in Unix milliseconds.
func (g Grace) Applies(now int64) bool { return now < g.Until.UnixMilli() }

// extend returns when a test expires that would otherwise expire at validUntil.
func (g Grace) extend(validUntil int64) int64 {
	if !g.Applies(validUntil) {
		return validUntil
	}
	return min(validUntil+int64(g.ExtraHours)*hour, g.Until.UnixMilli())
}

func (c *compiler) grace() {
	g := c.rs.Grace
	if g == (Grace{}) {
		return
	}
	if g.ExtraHours < 1 || g.ExtraHours > maxExtraHours {
		c.fault("grace.extra_hours: want 1 to %d", maxExtraHours)
	}
	if g.Until.IsZero() {
		c.fault("grace.until: want the time at which the grace period ends")
	}
}
