package source

import "time"

// Depth says which of a person's tubes from before the rules' reach are wanted.
type Depth uint8

const (
	// Full asks for the newest Tubes tubes, however old.
	Full Depth = iota
	// Recent asks for old tubes only down to the newest negative. That decides the colour and reasons of a
	// person who has nothing but tests and declarations, and its cost does not grow with history.
	Recent
)

const (
	// maxRecentReach is below the reach of any rule set that counts validity from reception or report. Under
	// such rules, an older swab's negative can outlast a newer swab's.
	maxRecentReach = 30 * 24 * time.Hour
	// negativeMargin covers the time since the caller read the clock. A swab after the caller's time decides nothing.
	negativeMargin = 10 * time.Minute
)

// Window says which of a person's tubes are wanted. Times are Unix milliseconds.
type Window struct {
	Since, Now int64 // every tube that was sampled from Since on is wanted
	Depth      Depth
}

// negativeBy returns the value for pb.LookupRequest.NegativeBy, or 0 if older tubes must not be left out.
func (w Window) negativeBy() int64 {
	if w.Depth == Full || w.Now-w.Since > maxRecentReach.Milliseconds() {
		return 0
	}
	return w.Now - negativeMargin.Milliseconds()
}
