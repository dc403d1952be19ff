package approvals

import (
	"cmp"
	"context"
	"encoding/binary"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/listindex"
	"qianma/display/rules"
)

// settleTime bounds the delay between an increase of Lists.Changes and the change becoming visible in views.
const settleTime = time.Second

// openLists returns the pending and recently contested lists. After a change it rereads them on every
// call until settleTime has passed, and from then on returns the cached result.
func (s *Service) openLists(v view) []rules.List {
	cache, changes, now := &s.openListCache, s.cfg.Lists.Changes(), s.cfg.Clock.Elapsed()
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if changes != cache.changes {
		cache.changes, cache.since, cache.settled = changes, now, false
	}
	if cache.settled {
		return cache.lists
	}
	cache.lists = nil
	cache.settled = now-cache.since >= settleTime
	oldest, recent := s.now()-proposalLifetime, s.now()-max(proposalLifetime, ConflictsLast)
	for _, l := range s.cfg.Heads.Select(v, func(h listindex.Head) bool { return h.Last >= recent }) {
		waits := isUndecided(&l) && l.Opened.At > oldest
		if waits || l.Overruled != nil {
			cache.lists = append(cache.lists, l)
		}
	}
	return cache.lists
}

// listSource presents lists as proposals. A list's rows are already stored as facts, and its decision is
// a ListApproved or ListWithdrawn. The proposal's id includes a digest of the rows that were shown, so
// that nobody approves rows that arrived after they looked.
type listSource struct{ *Service }

// Sizes of the fields that follow the list's own id in a ListID.
const (
	peopleBytes = 4
	digestBytes = 8 // omitted if the digest is 0
)

// ListID returns the proposal id of a list with the given content. With the zero Seen, the id
// names the list regardless of its rows.
func ListID(list displaypb.ID, seen Seen) string {
	raw := binary.BigEndian.AppendUint32(list[:], uint32(seen.People))
	if seen.Digest != 0 {
		raw = binary.BigEndian.AppendUint64(raw, uint64(seen.Digest))
	}
	return idPrefix + idEncoding.EncodeToString(raw)
}

// parseListID reads what ListID wrote. The ids of other proposals are shorter.
func parseListID(id string) (list displaypb.ID, seen Seen, ok bool) {
	raw, err := idEncoding.DecodeString(strings.TrimPrefix(id, idPrefix))
	if err != nil || len(raw) < len(list)+peopleBytes {
		return list, seen, false
	}
	list, seen.People = displaypb.ID(raw), int(binary.BigEndian.Uint32(raw[len(list):]))
	if rest := raw[len(list)+peopleBytes:]; len(rest) == digestBytes {
		seen.Digest = int64(binary.BigEndian.Uint64(rest))
	}
	return list, seen, id == ListID(list, seen)
}

// waitingSince yields ids with the zero Seen. Counting a list's rows is expensive, so it is left to find,
// which is called only for the current page.
func (s listSource) waitingSince(v view, since int64) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		for _, l := range s.openLists(v) {
			if l.Approved == nil && l.Opened.At >= since && !yield(ListID(l.ID, Seen{}), l.Opened.At) {
				return
			}
		}
	}
}

func (s listSource) madeBy(v view, by string, since int64) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		for _, l := range s.cfg.Heads.Select(v, func(h listindex.Head) bool { return h.Operator == by && h.At >= since }) {
			if !yield(ListID(l.ID, Seen{}), l.Opened.At) {
				return
			}
		}
	}
}

func (s listSource) find(ctx context.Context, v view, id string) (_ *proposal, err error) {
	list, seen, ok := parseListID(id)
	if !ok {
		return nil, nil
	}
	l, current := rules.ListOf(v, list), seen
	if l.Opened == nil {
		return nil, nil
	}
	if seen.Digest == 0 && isUndecided(&l) {
		if current, _, err = s.cfg.Lists.Census(ctx, list); err != nil {
			return nil, err
		}
	}
	p := listProposal(&l, current)
	p.seen = seen
	if Lapsed(&l, s.now()) {
		p.state = expired
	}
	return p, nil
}

// listProposal presents a list with the given content as a proposal.
func listProposal(l *rules.List, seen Seen) *proposal {
	f := l.Opened
	p := &proposal{
		id: ListID(l.ID, seen), by: f.Operator, at: f.At, list: l.ID, role: access.Approver, offices: []string{f.Source}, count: seen.People,
		listRow: []preview.Row{{Summary: kinds.Summary{
			Kind: "list", List: l.ID.String(), Reason: f.Cause.String(), Evidence: cmp.Or(f.Title, f.Reference), Source: f.Source, Reference: f.Reference,
		}}},
	}
	switch {
	case l.Withdrawn != nil:
		p.state, p.withdrawnBy, p.decidedAt = withdrawn, l.Withdrawn.Operator, l.Withdrawn.At
		if IsRefused(l) {
			p.reason = l.Withdrawn.Reason
		}
	case l.Overruled != nil:
		p.state, p.approvedBy, p.withdrawnBy = contested, l.Approved.Approver, l.Overruled.Operator
	case l.Approved != nil:
		p.state, p.approvedBy, p.decidedAt = approved, l.Approved.Approver, l.Approved.At
		p.count = cmp.Or(seen.People, int(l.Approved.Rows))
	}
	return p
}

// Lapsed reports whether a list has waited for its approval longer than a proposal does.
func Lapsed(l *rules.List, now int64) bool {
	return isUndecided(l) && now >= l.Opened.At+proposalLifetime
}

func isUndecided(l *rules.List) bool {
	return l.Opened != nil && l.Approved == nil && l.Withdrawn == nil
}

// DeclinedAt returns when a list that was never approved was refused or lapsed, or 0 if neither has happened.
func DeclinedAt(l *rules.List, now int64) int64 {
	switch {
	case l.Approved == nil && IsRefused(l):
		return l.Withdrawn.At
	case Lapsed(l, now):
		return l.Opened.At + proposalLifetime
	}
	return 0
}

// IsRefused reports whether a list was withdrawn by an approver's refusal.
func IsRefused(l *rules.List) bool {
	if l.Withdrawn == nil {
		return false
	}
	_, _, decided := parseListID(l.Withdrawn.Evidence)
	return decided && l.Withdrawn.Reason != reasonPlainWithdrawal && l.Withdrawn.Operator != l.Opened.Operator
}

// reasonPlainWithdrawal is the ListWithdrawn.Reason that distinguishes a plain withdrawal through POST
// /v1/approvals from a refusal.
const reasonPlainWithdrawal = "withdrawn before its approval"

// hasConflictOfInterest reports whether the proposal is about the caller, or the caller sent rows of its list.
func (s listSource) hasConflictOfInterest(ctx context.Context, p *proposal, c *access.Caller) (bool, error) {
	hasInterest, err := s.cfg.Preview.Concerns(ctx, c, p.facts, p.list)
	if hasInterest || err != nil || p.listRow == nil {
		return hasInterest, err
	}
	_, senders, err := s.cfg.Lists.Census(ctx, p.list)
	return containsPerson(senders, c.Principal), err
}

func containsPerson(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return samePerson(other, name) })
}

// approval returns the fact that puts p's list in force. It refuses an approver who sent any of the list's rows.
func (s listSource) approval(ctx context.Context, p *proposal, d decision) (*displaypb.ListApproved, error) {
	return s.cfg.Lists.Approval(ctx, p.list, p.seen, d.by, d.visit.Enforced(), func(senders []string) error {
		if d.visit.Caller != nil && containsPerson(senders, d.by) {
			return conflictOfInterestError(d.visit)
		}
		return nil
	})
}

func (s listSource) decide(ctx context.Context, o web.Options, p *proposal, d decision) (result, error) {
	var f displaypb.Body = &displaypb.ListWithdrawn{List: p.list, Reason: cmp.Or(d.reason, reasonPlainWithdrawal), Evidence: p.id, Operator: d.by, At: s.now()}
	if d.approve {
		var err error
		if f, err = s.approval(ctx, p, d); err != nil {
			return result{}, err
		}
	}
	receipt, row, err := s.commit(ctx, f)
	switch {
	case err != nil:
		return result{}, err
	case row.Status == machine.Duplicate, row.Code == rules.CodeListWithdrawn, row.Code == rules.CodeTwoPeople: // CodeTwoPeople: the list was approved before this withdrawal
		return result{}, notWaitingError(p)
	case row.Status == machine.Rejected:
		return result{}, s.rejectionError(row.Code)
	case !d.approve:
		return s.confirmWithdrawal(ctx, o, p, receipt)
	}
	return result{decided: true, receipts: []machine.Receipt{s.cfg.Remote.Share(ctx, o, receipt)}, outcomes: []web.Outcome{{Status: row.Status}}}, nil
}

// ApproveList handles an approval that identifies a list by its id and row count, instead of by a
// proposal id. In observe mode, the approver may be a name without an access token.
func (s *Service) ApproveList(w http.ResponseWriter, r *http.Request, o web.Options, l *rules.List, rows int, approver string) (err error) {
	visit, p := web.Visit(r), listProposal(l, Seen{People: rows})
	p.seen.People = rows
	if err := visit.Named(&approver); err != nil {
		return err
	}
	if visit.Caller != nil {
		if err := s.authorize(r.Context(), visit, p, approver); err != nil {
			return err
		}
	}
	if visit.Enforced() && Lapsed(l, s.now()) {
		return problem.New(rest.CodeListClosed, "nobody approved the list within seven days; nothing was done", "have the file sent again")
	}
	d := decision{visit: visit, by: approver, approve: true}
	f := l.Approved // if already approved, resubmit that fact: the state machine reports the duplicate
	if f == nil {
		p.auditIntent(r.Context(), visit, &s.Acts)
		if f, err = (listSource{s}).approval(r.Context(), p, d); err != nil {
			return err
		}
	}
	receipt, err := s.cfg.Intake.One(r.Context(), o, intake.Row{Shard: Shard, Command: displaypb.Append(nil, f)})
	if problem.Is(err, problem.Unknown) {
		s.Acts.Record(r.Context(), visit, d.auditText(p)+outcomeUnknown, nil, l.ID)
	}
	if err != nil {
		return err
	}
	if receipt.Rows[0].Status == machine.Accepted && !receipt.Replayed {
		s.Acts.Record(r.Context(), visit, d.auditText(p), nil, l.ID)
	}
	return web.WriteOne(w, receipt, s.cfg.Explain)
}

// checkLeads refuses a proposal that matches a lead of a list which was withdrawn while it waited.
func (s *Service) checkLeads(ctx context.Context, p *proposal) error {
	return s.read(ctx, func(v view) error {
		for _, f := range p.facts {
			if match, ok := f.(*displaypb.FollowedUp); ok && rules.ListOf(v, match.About).Withdrawn != nil {
				return s.rejectionError(rules.CodeListWithdrawn)
			}
		}
		return nil
	})
}
