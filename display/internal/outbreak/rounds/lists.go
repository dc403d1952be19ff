package rounds

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// listOpening is the body of POST /v1/lists for those who missed a round. A repeat goes on with the same list.
type listOpening struct {
	Source    string `json:"source"`
	Reference string `json:"reference"`
	Reason    string `json:"reason"`
	Title     string `json:"title"`
	Upload    string `json:"upload"`
}

// listRow is what each of its rows says beside the list and the person.
type listRow struct {
	EndsWith ending `json:"ends_with"`
}

type ending struct {
	Negatives int    `json:"negatives"`
	After     string `json:"after"`
	Pools     bool   `json:"pools"`
}

// listOf has negatives count from the opening, so a swab that is uploaded after the approval frees its person too.
func (r *round) listOf(source string) (*listOpening, *listRow) {
	return &listOpening{source, r.reference(), displaypb.MissedTest.String(), r.Title, r.reference()}, &listRow{ending{1, rest.FormatTime(r.Opens - 1), true}}
}

// Guard has the list of a round checked again when it is approved.
func Guard(lists approvals.Lists, o *office.Office, codes *code.Handler, declared Outbreaks) approvals.Lists {
	return guarded{lists, handler{o, codes, declared}}
}

type guarded struct {
	approvals.Lists
	h handler
}

func (g guarded) Approval(ctx context.Context, id displaypb.ID, seen approvals.Seen, approver string, enforced bool, allow func([]string) error) (*displaypb.ListApproved, error) {
	return g.Lists.Approval(ctx, id, seen, approver, enforced, func(senders []string) error {
		if err := allow(senders); err != nil {
			return err
		}
		return g.check(ctx, id)
	})
}

// check refuses a list with somebody who has turned out not to have missed its round. What people
// have done since the closing refuses none: a county's list would never be approved.
func (g guarded) check(ctx context.Context, id displaypb.ID) error {
	l, err := g.h.NewestList(ctx, id)
	if err != nil || l.Opened == nil || !strings.HasPrefix(l.Opened.Reference, referencePrefix+"f_") {
		return err
	}
	r, err := g.h.running(ctx, strings.TrimPrefix(l.Opened.Reference, referencePrefix))
	if err != nil {
		return err
	}
	var people []identity.Person
	if err := g.EachPerson(ctx, id, "", func(p displaypb.Person, _ string) bool { people = append(people, identity.Person(p)); return true }); err != nil {
		return err
	}
	now, asOf, held := g.h.Now(), g.h.heldAsOf(), g.h.Begin(ctx)
	var wronged, unread int
	err = g.h.codes.EvaluateMany(ctx, people, now, func(_ int, e *code.Evaluation) {
		e.Judge(now, g.h.Division, "")
		asOf = min(asOf, e.RecordsAsOf())
		cleared := g.h.isCleared(r, held, l.Opened.Source, e)
		switch restricts := wouldRestrict(e, id); {
		case restricts && cleared:
			wronged++
		case restricts && isUnread(e), e.Unread != nil:
			unread++
		}
	})
	switch err := cmp.Or(err, held.Close(), r.past.err); {
	case err != nil:
		return err
	case now < r.Closes+uploadTime:
		return g.h.Explain(codeNotOver)
	case asOf < r.Closes+uploadTime:
		return g.h.Explain(codeBehind)
	case wronged > 0:
		return problem.New(rest.CodeOutdated, fmt.Sprintf("swabs, doses or restrictions of the round's time, excuses or rows of another office have arrived for %d of the list's people; nothing was approved", wronged),
			"have its maker run qianma round missed --list again, which takes them off").With("cause", codeOutdated)
	case unread > 0:
		return problem.New(codeBehind, fmt.Sprintf("not all about %d of the list's people can be read; nothing was approved", unread),
			"try again later; if it lasts, excuse those whom qianma round missed or the office's page names when the list is updated").With("cause", codeUnread)
	}
	return nil
}

// isCleared reports whether an office must not list a judged person for missing a round.
func (h handler) isCleared(r *round, held *core.Tx, source string, e *code.Evaluation) bool {
	tookPart := swabbed(e, r.Opens, r.Closes)
	exempt := r.excuses(held.Reader, e.States()) || r.dosed(e, r.Closes)
	if tookPart || exempt || r.isListedBeside(h.Core, source, e) {
		return true
	}
	keptHome := r.wasRestricted(h.Core, e, r.Closes) || r.hadFinding(e) || r.hadOtherDisease(h.outbreaks, e, r.Closes)
	return keptHome
}

// isListedBeside reports whether an office other than one has restricted a person for the round, also if they are free again,
// or has chosen to take them off its list.
func (r *round) isListedBeside(c *core.Core, source string, e *code.Evaluation) bool {
	beside := func(h rules.Held) bool { return r.isRowBeside(source, &h) }
	spared := func(h rules.Held) bool { return beside(h) && !r.gaveWay(c, e, &h) }
	for _, state := range e.States() {
		if slices.ContainsFunc(state.Held, beside) || slices.ContainsFunc(state.TakenOff, spared) {
			return true
		}
	}
	return false
}

func (r *round) isRowBeside(source string, h *rules.Held) bool {
	return h.Fact.Source != source && h.Fact.Reference == r.reference()
}

// gaveWay reports whether a row was taken off while another office's list had its person in force, which leaves no choice.
func (r *round) gaveWay(c *core.Core, e *code.Evaluation, off *rules.Held) bool {
	held := func(h rules.Held) bool {
		return r.isRowBeside(off.Fact.Source, &h) && r.inForceAt(c, &h) <= off.ReleasedAt
	}
	undone := func(h rules.Held) bool { return held(h) && r.withdrawnAfter(c, h.List, off.ReleasedAt) }
	for _, state := range e.States() {
		if slices.ContainsFunc(state.Held, held) || slices.ContainsFunc(state.Waiting, undone) {
			return true
		}
	}
	return false
}

// wouldRestrict reports whether a list has a row of a judged person that their tests do not end.
func wouldRestrict(e *code.Evaluation, list displaypb.ID) bool {
	for _, state := range e.States() {
		if slices.ContainsFunc(references.RowsOn(state, list), func(h *rules.Held) bool { return !new(core.EndingOf(&h.Fact)).Reached(e.Input.Tests, e.Input.Now) }) {
			return true
		}
	}
	return false
}
