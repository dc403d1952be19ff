package codeserver

import (
	"maps"
	"sync/atomic"
	"time"

	"qianma/display/internal/codepath"
	pb "qianma/middle-store/middlestorepb"
)

// floorTTL is how long a silent display's last floor is still merged with the floors of the other displays.
const floorTTL = time.Minute

// floors merges the floors (lower bounds) that the displays report. A floor is how many tests the province is
// known to have had: a middle store with fewer has lost data, and is not believed. Each display reads its floor
// from its own host, so floors differ, and the highest counts. A restore may lower them all.
//
// One goroutine calls note; any may read.
type floors struct {
	byDisplay map[string]report
	merged    atomic.Pointer[codepath.Floor]
	marks     atomic.Pointer[pb.Marks] // merged, as watermarks
}

func newFloors(saved codepath.Floor) *floors {
	f := &floors{byDisplay: map[string]report{}}
	f.set(saved)
	return f
}

// note merges a report's floor. Another code server's floor counts only until a display has reported:
// code servers would otherwise keep an outdated floor alive among themselves.
func (f *floors) note(r report, fromDisplay bool) {
	if !fromDisplay {
		if len(f.byDisplay) == 0 {
			f.set(*f.merged.Load(), r.Floor)
		}
		return
	}
	f.byDisplay[r.from] = r
	maps.DeleteFunc(f.byDisplay, func(_ string, old report) bool { return r.asked-old.asked > floorTTL })
	var all []codepath.Floor
	for _, latest := range f.byDisplay {
		all = append(all, latest.Floor)
	}
	f.set(all...)
}

func (f *floors) set(all ...codepath.Floor) {
	merged := codepath.Floor{Tests: map[uint64]uint64{}, Retired: map[uint64]bool{}}
	for _, floor := range all {
		maps.Copy(merged.Retired, floor.Retired)
		for origin, n := range floor.Tests {
			merged.Tests[origin] = max(merged.Tests[origin], n)
		}
	}
	f.merged.Store(&merged)
	f.marks.Store(new(merged.Marks()))
}
