package mishap

import (
	"maps"
	"slices"
	"sync/atomic"
)

// Point is a named place in the code where a drill can crash the process. Each point lies between two steps whose sequence
// matters for safety: BeforeReply.Hit(), for example, stands between a commit and its reply. The names are stable.
type Point string

// The points.
const (
	BeforeLogSync  Point = "before-raft-log-sync"
	AfterLogSync   Point = "after-raft-log-sync"
	BeforeApply    Point = "before-apply"
	AfterApply     Point = "after-apply"
	BeforeReply    Point = "before-reply"
	MidSnapshot    Point = "mid-snapshot"
	MidInstall     Point = "mid-install"
	BeforePublish  Point = "before-publish"
	AfterPublish   Point = "after-publish"
	BeforeIngest   Point = "before-ingest"
	AfterIngest    Point = "after-ingest"
	MidFold        Point = "mid-fold"
	BeforePeerMark Point = "before-peer-mark"
)

// Points describes the state of a process at each point.
var Points = map[Point]string{
	BeforeLogSync:  "entries were handed to the raft log, none is on disk",
	AfterLogSync:   "entries are on this disk, nobody has been told",
	BeforeApply:    "entries are committed, the state has not seen them",
	AfterApply:     "the state has them, nobody can see it yet",
	BeforeReply:    "a proposal is done, its caller has not heard",
	MidSnapshot:    "the state is flushed, its snapshot is not recorded",
	MidInstall:     "a received state is unpacked, it is not yet the living one",
	BeforePublish:  "facts are committed, the broker has not been given them",
	AfterPublish:   "the broker has them, the publisher has not noted it",
	BeforeIngest:   "the other carrier's facts have arrived, none is committed here",
	AfterIngest:    "they are committed here, the follower has not moved on",
	MidFold:        "a middle store has folded facts, its mark has not moved",
	BeforePeerMark: "the other carrier has said what it holds, no receipt shows it",
}

// PointNames returns all points, sorted by name.
func PointNames() []Point { return slices.Sorted(maps.Keys(Points)) }

// armed is the process's Kit while an Order for a point, a job or a scan is active. Otherwise it is nil, so that Hit
// costs one atomic load. It is global because the callers of Hit, Omitted and InScan have no Kit.
var armed atomic.Pointer[Kit]

// Hit crashes the process if an active Order names this point. Otherwise it returns at once.
func (p Point) Hit() {
	if k := armed.Load(); k != nil {
		k.hit(p)
	}
}

func (k *Kit) hit(p Point) {
	faults := k.active.Load()
	if faults == nil {
		return
	}
	order, ok := faults.points[p]
	if !ok || order.Once && !k.claim(order) {
		return
	}
	// Panic on a new goroutine, where no handler can recover. The caller blocks, so it never takes its next step.
	go func() { panic("a drill ordered a panic at " + string(p)) }()
	select {}
}
