package tasks

import (
	"maps"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	pb "qianma/middle-store/middlestorepb"
)

var errTestUnread = problem.New(problem.Unavailable, "no middle store says when an old swab was tested", "nothing: the tube is read again")

// findingLasts returns for how long after its swab every positive or conflict colours a code, in milliseconds.
func findingLasts(rs *colour.RuleSet) int64 {
	return int64(min(rs.Positive.Hours, rs.PoolPositive.Hours, rs.Conflict.Hours)) * time.Hour.Milliseconds()
}

// misdatedSwabs returns a swab without its person for each tube whose positive came too late to colour anybody. Such a
// swab's date is probably mistyped, so its tube becomes a stray. A barcode can have been used many times, so only
// the last of its old swabs is looked up.
func (p *tubeReader) misdatedSwabs(snap *office.Snapshot, swabs []pb.Swab, readings map[string]*reading) (strays []pb.Swab, err error) {
	last := map[string]pb.Swab{}
	for _, swab := range swabs {
		r := readings[swab.Tube]
		if r == nil || swab.Person == (pb.PersonID{}) || r.ReportedAt-swab.SampledAt < findingLasts(snap.RuleSet) {
			continue
		}
		if before, seen := last[swab.Tube]; !seen || swab.SampledAt > before.SampledAt {
			last[swab.Tube] = swab
		}
	}
	for _, name := range slices.Sorted(maps.Keys(last)) {
		swab := last[name]
		person, ok := p.Source.Since(snap.Context, swab.Person, swab.SampledAt)
		if !ok {
			return nil, errTestUnread
		}
		if slices.ContainsFunc(person.Tubes, func(t pb.Tube) bool { return isMisdated(snap.RuleSet, &swab, &t) }) {
			strays = append(strays, pb.Swab{Tube: name, SampledAt: swab.SampledAt, Division: swab.Division})
		}
	}
	return strays, nil
}

// isMisdated reports whether t is the swab's positive or conflict, and had lapsed before it was tested.
func isMisdated(rs *colour.RuleSet, swab *pb.Swab, t *pb.Tube) bool {
	sameSwab := t.Tube == swab.Tube && t.SampledAt == swab.SampledAt
	needsCall := t.Outcome == pb.OutcomePositive || t.Conflict
	term := rs.PoolPositive
	if t.Conflict {
		term = rs.Conflict
	} else if core.IsOwn(t) {
		term = rs.Positive
	}
	return sameSwab && needsCall && core.TestedAt(t)-t.SampledAt >= int64(term.Hours)*time.Hour.Milliseconds()
}
