package rounds

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// listOpening is the body of POST /v1/lists for the people who missed a round. Sending it again continues the same list.
type listOpening struct {
	Source    string `json:"source"`
	Reference string `json:"reference"`
	Reason    string `json:"reason"`
	Title     string `json:"title"`
	Upload    string `json:"upload"`
}

// listRow holds the fields that all rows of that list share.
type listRow struct {
	EndsWith ending `json:"ends_with"`
}

type ending struct {
	Negatives int    `json:"negatives"`
	After     string `json:"after"`
	Pools     bool   `json:"pools"`
}

// listOf returns the header and the row template for an office's list of people who missed the round. Negatives
// count from the round's opening, so a swab that is uploaded after the approval also ends its person's
// restriction.
func (r *round) listOf(source string) (*listOpening, *listRow) {
	return &listOpening{source, r.reference(), displaypb.MissedTest.String(), r.Title, r.reference()}, &listRow{ending{1, rest.FormatTime(r.Opens - 1), true}}
}

// Guard wraps lists so that a round's list is checked again at its approval.
func Guard(lists approvals.Lists, o *office.Office, codes *code.Handler, declared Outbreaks) approvals.Lists {
	return guardedLists{lists, handler{o, codes, declared}}
}

type guardedLists struct {
	approvals.Lists
	h handler
}

func (g guardedLists) Approval(ctx context.Context, id displaypb.ID, seen approvals.Seen, approver string, enforced bool, allow func([]string) error) (*displaypb.ListApproved, error) {
	return g.Lists.Approval(ctx, id, seen, approver, enforced, func(senders []string) error {
		if err := allow(senders); err != nil {
			return err
		}
		return g.check(ctx, id)
	})
}

// check refuses a round's list if it would restrict somebody who turns out not to have missed the round. What
// people have done since the closing does not block the list. In a whole county somebody is always being
// tested, so the list could never be approved.
func (g guardedLists) check(ctx context.Context, id displaypb.ID) error {
	l, err := g.h.NewestList(ctx, id)
	if err != nil || l.Opened == nil || !strings.HasPrefix(l.Opened.Reference, referencePrefix+"f_") {
		return err
	}
	r, err := g.h.findActive(ctx, strings.TrimPrefix(l.Opened.Reference, referencePrefix))
	if err != nil {
		return err
	}
	var people []identity.Person
	if err := g.EachPerson(ctx, id, "", func(p displaypb.Person, _ string) bool { people = append(people, identity.Person(p)); return true }); err != nil {
		return err
	}
	now, asOf, tx := g.h.Now(), g.h.decisionsAsOf(), g.h.Begin(ctx)
	var wronglyListed, unreadable int
	err = g.h.codes.EvaluateMany(ctx, people, now, func(_ int, e *code.Evaluation) {
		e.Judge(now, g.h.Division, "")
		asOf = min(asOf, e.RecordsAsOf())
		cleared := g.h.isCleared(r, tx, l.Opened.Source, e)
		switch restricts := wouldRestrict(e, id); {
		case restricts && cleared:
			wronglyListed++
		case restricts && hasUnreadRecords(e), e.Unread != nil:
			unreadable++
		}
	})
	switch err := cmp.Or(err, tx.Close(), r.history.err); {
	case err != nil:
		return err
	case now < r.Closes+uploadTime:
		return g.h.Explain(codeNotOver)
	case asOf < r.Closes+uploadTime:
		return g.h.Explain(codeBehind)
	case wronglyListed > 0:
		return problem.New(rest.CodeOutdated, fmt.Sprintf("swabs, doses or restrictions of the round's time, excuses or rows of another office have arrived for %d of the list's people; nothing was approved", wronglyListed),
			"have its maker run qianma round missed --list again, which takes them off").With("cause", codeOutdated)
	case unreadable > 0:
		return problem.New(codeBehind, fmt.Sprintf("not all about %d of the list's people can be read; nothing was approved", unreadable),
			"try again later; if it lasts, excuse those whom qianma round missed or the office's page names when the list is updated").With("cause", codeUnread)
	}
	return nil
}

// isCleared reports whether the office source must not list the evaluated person for missing the round.
func (h handler) isCleared(r *round, tx *core.Tx, source string, e *code.Evaluation) bool {
	tookPart := hasSwabBetween(e, r.Opens, r.Closes)
	exempt := r.isExcusedAnywhere(tx.Reader, e.States()) || r.hasRecentDose(e, r.Closes)
	if tookPart || exempt || r.isListedByOtherOffice(h.Core, source, e) {
		return true
	}
	keptHome := r.wasRestricted(h.Core, e, r.Closes) || r.hadFinding(e) || r.hadOtherDisease(h.outbreaks, e, r.Closes)
	return keptHome
}

// isListedByOtherOffice reports whether an office other than source has already decided about the person for
// this round. Either it restricted the person, even if that has ended, or it chose to remove them from its
// list.
func (r *round) isListedByOtherOffice(c *core.Core, source string, e *code.Evaluation) bool {
	byOtherOffice := func(h rules.Held) bool { return r.isOtherOfficesRow(source, &h) }
	spared := func(h rules.Held) bool { return byOtherOffice(h) && !r.wasForcedRemoval(c, e, &h) }
	for _, state := range e.States() {
		if slices.ContainsFunc(state.Held, byOtherOffice) || slices.ContainsFunc(state.TakenOff, spared) {
			return true
		}
	}
	return false
}

func (r *round) isOtherOfficesRow(source string, h *rules.Held) bool {
	return h.Fact.Source != source && h.Fact.Reference == r.reference()
}

// wasForcedRemoval reports whether a row was removed from its list while another office's list restricted the person for
// the round. Such a removal was forced, so it is not a decision to spare the person.
func (r *round) wasForcedRemoval(c *core.Core, e *code.Evaluation, removed *rules.Held) bool {
	inForceElsewhere := func(h rules.Held) bool {
		return r.isOtherOfficesRow(removed.Fact.Source, &h) && r.inForceAt(c, &h) <= removed.ReleasedAt
	}
	withdrawnLater := func(h rules.Held) bool { return inForceElsewhere(h) && r.withdrawnAfter(c, h.List, removed.ReleasedAt) }
	for _, state := range e.States() {
		if slices.ContainsFunc(state.Held, inForceElsewhere) || slices.ContainsFunc(state.Waiting, withdrawnLater) {
			return true
		}
	}
	return false
}

// wouldRestrict reports whether the list has a row for the evaluated person that their tests have not already
// ended.
func wouldRestrict(e *code.Evaluation, list displaypb.ID) bool {
	for _, state := range e.States() {
		if slices.ContainsFunc(references.RowsOn(state, list), func(h *rules.Held) bool { return !new(core.EndingOf(&h.Fact)).Reached(e.Input.Tests, e.Input.Now) }) {
			return true
		}
	}
	return false
}
