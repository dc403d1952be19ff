package approvals

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
)

// During a partition, one carrier may approve a proposal while the other withdraws it. The approved facts
// then stay in force, unless their kind declares a fact that cancels them (kinds.Approval.Restore), as a
// release does. Either way, the proposing office gets a task to review the result.

// ConflictsLast is how long a conflict is listed, in milliseconds.
const ConflictsLast = int64(30 * 24 * time.Hour / time.Millisecond)

// Conflict is a proposal that was both approved and withdrawn, or a list whose outcome its office may not
// expect, for example because rows arrived after the approval.
type Conflict struct {
	Proposal  string
	List, Why string // the list's id and the cause; empty for a contested proposal
	Office    string // the proposing office: a division, or "province"
	At        int64  // time of the later decision, Unix ms
}

// Task returns the id of the conflict's task.
func (c Conflict) Task() displaypb.ID { return displaypb.IDOf([]byte(c.Proposal)) }

// Conflicts returns the conflicts of the last 30 days, in no particular order.
// shard must be a freshly opened view of Shard, because lists read from it are cached as current.
func (s *Service) Conflicts(shard machine.View) []Conflict {
	v, since := view{View: shard}, s.now()-ConflictsLast
	out := slices.DeleteFunc(s.cfg.Lists.Conflicts(), func(c Conflict) bool { return c.At < since })
	for _, l := range s.openLists(v) {
		if l.Overruled != nil && max(l.Overruled.At, l.Approved.At) >= since {
			id, _, _ := strings.Cut(l.Overruled.Evidence, " ")
			out = append(out, Conflict{Proposal: id, Office: l.Opened.Source, At: max(l.Overruled.At, l.Approved.At)})
		}
	}
	for id, at := range maps.Collect(indexContested.since(v, since)) {
		out = append(out, Conflict{Proposal: id, Office: recordOf(v, id).made().Office, At: at})
	}
	return out
}

// restore commits the facts that cancel a contested proposal's rows, for the kinds that declare such
// facts. For a release, this brings the restriction back.
func (s *Service) restore(ctx context.Context, p *proposal) error {
	var rows []intake.Row
	for i, f := range p.facts {
		k, _ := s.cfg.Kinds.Lookup(uint8(f.Kind())) // cannot fail: decodeInto has looked the kind up
		for _, cancellation := range k.Restore(f) {
			rows = append(rows, intake.Row{Shard: int(p.rows[i].Shard), Command: displaypb.Append(nil, cancellation)})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	_, outcomes, err := s.cfg.Intake.Many(ctx, web.Options{}, rows)
	if i := slices.IndexFunc(outcomes, isRejected); err == nil && i >= 0 {
		return s.rejectionError(outcomes[i].Code)
	}
	return err
}
