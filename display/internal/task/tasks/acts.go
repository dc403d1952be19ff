package tasks

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// actInput is a row of POST /v1/tasks/batch.
type actInput struct {
	Task     string `json:"task"`
	Act      string `json:"act"`
	Reason   string `json:"reason"`   // of a lead that is returned, or of a note about a call that failed
	Division string `json:"division"` // of a task that is handed on
	Note     string `json:"note"`
	Operator string `json:"operator"`
}

// actReopened takes back that a task is done. It is stored as a handover to the division that has the task.
const actReopened = "reopened"

// reopens reports whether an act takes back the act before it, which may be nil.
func reopens(f, previous *displaypb.FollowedUp) bool {
	followsDone := previous != nil && previous.Act == displaypb.Done
	return followsDone && f.Act == displaypb.HandedOn && f.Division == previous.Division
}

// mayReopen reports whether a task is done, or has just been reopened, so that the request is a repeat.
func mayReopen(t *rules.Task) bool {
	n := len(t.Acts)
	return t.DoneAt != 0 || n > 1 && reopens(&t.Acts[n-1], &t.Acts[n-2])
}

var errOtherProvince = problem.New(rest.CodeTerritory, "no office of another province sees these tasks; nothing was done",
	"tell that office yourself, and note it on the task")

var errUnlisted = problem.New(rules.CodeTaskClosed, "the list of this lead is withdrawn or over 30 days old, so no division would see the task; nothing was done",
	"send the lead again on a list that stands, if the person is still to be found")

// act is POST /v1/tasks/batch.
func (h *Handler) act(w http.ResponseWriter, r *http.Request) error {
	facts := map[int]*displaypb.FollowedUp{} // by row
	req, rows, err := office.ReadBatch(h.Office, w, r, office.Interactive, func(req *office.Request, in *actInput) office.Row {
		f, err := h.actOf(req, in)
		if err != nil {
			return office.Refused(problem.From(err))
		}
		facts[req.Index] = f
		return h.RowOf(f)
	})
	if err != nil {
		return err
	}
	sent, receipts, err := req.Send(rows)
	for i := range rows {
		switch f := facts[i]; {
		case f == nil:
		case problem.Is(err, problem.Unknown): // audit it now, because a retry may be answered as a duplicate
			auditAct(req.Visit, f, ", outcome unknown")
		case err == nil && sent.Outcomes[i].Status == machine.Accepted:
			auditAct(req.Visit, f, "")
		}
	}
	if err != nil {
		return err
	}
	return web.WriteRows(w, receipts, sent.Outcomes, h.Explain)
}

// actOf validates a row and returns its fact. The fact's Division is the recipient of a handover, and
// otherwise the task's current division.
func (h *Handler) actOf(req *office.Request, in *actInput) (*displaypb.FollowedUp, error) {
	if err := req.Visit.Named(&in.Operator); err != nil {
		return nil, err
	}
	task, acts, err := h.findTask(req.Snapshot, req.HTTP, in.Task)
	if err != nil {
		return nil, err
	}
	f := &displaypb.FollowedUp{Person: acts.Person, About: acts.About, Division: task.Division, Operator: in.Operator, At: req.At}
	ok := false
	switch f.Act, ok = displaypb.ParseAct(in.Act); {
	case in.Act == actReopened && mayReopen(acts):
		f.Act = displaypb.HandedOn
	case !ok || f.Act == displaypb.Matched || f.Act == displaypb.TakenOver:
		return nil, rest.Explain(rules.CodeAct)
	case f.Act == displaypb.HandedOn:
		if bad := h.checkRecipient(req, task, in.Division); bad != nil {
			return nil, bad
		}
		f.Division = in.Division
	case f.Act == displaypb.Claimed && acts.State == rules.TaskClaimed && mayTakeOver(req.Visit, task.Division, h.deadline(task), acts, req.At):
		f.Act = displaypb.TakenOver
	}
	if in.Reason != "" {
		if f.Returned, ok = displaypb.ParseReturnReason(in.Reason); !ok {
			return nil, rest.Explain(rules.CodeAct)
		}
	}
	if rules.Length(in.Note) > rules.MaxSentence {
		return nil, rest.Explain(rules.CodeText)
	}
	isFailedCall := f.Act == displaypb.Noted && in.Reason != "" // the rules accept no note without a ciphertext
	if in.Note = strings.TrimSpace(in.Note); in.Note != "" || isFailedCall {
		f.KeyID, f.Sealed, err = h.Vault.Seal(acts.Person, vault.Citizen{Note: in.Note})
	}
	return f, err
}

// checkRecipient refuses a handover unless the task would appear on the worklist of the receiving division.
func (h *Handler) checkRecipient(req *office.Request, task *Task, division string) *problem.Problem {
	if synthetic.Hidden(division, task.Division) {
		return rest.Explain(rest.CodeDivisionUnknown)
	}
	if req.Visit.Waits() {
		if home := cmp.Or(h.Division, task.Division); rules.IsDivision(division) && rules.IsDivision(home) && !roster.SameProvince(division, home) {
			return errOtherProvince
		}
		if l := h.Lists.Find(task.About, false).List; task.Kind == KindLead && (l.Withdrawn != nil || !h.board.hasLeads(&l)) {
			return errUnlisted
		}
	}
	if bad := req.Recipient(division); bad != nil || task.Kind != KindArrival { // for other tasks, clients of release 0.2 may name any township
		return bad
	}
	return req.Township(division)
}

// overdueClaimLasts is how long the claim of an overdue task blocks colleagues. It is long enough for a call.
const overdueClaimLasts = 15 * time.Minute

// mayTakeOver reports whether the caller may claim a task that another officer is in charge of.
func mayTakeOver(v *access.Visit, division string, due int64, acts *rules.Task, now int64) bool {
	if me, _ := v.Operator(""); !v.Waits() || acts.State != rules.TaskClaimed || acts.Operator == me {
		return false
	}
	last := acts.Acts[len(acts.Acts)-1].At
	above := v.Covers(division) && !access.Above(core.County(division), v.Home()) // a township's tasks are also the county's own
	neglected := now > due && now-last >= overdueClaimLasts.Milliseconds()
	return above || neglected || v.RevokedSince(acts.Operator, time.UnixMilli(last))
}

// auditAct writes an act to the audit log, under the person concerned if the task has a person.
func auditAct(v *access.Visit, f *displaypb.FollowedUp, remark string) {
	what := f.Act.String() + ": task " + f.About.String()
	if f.Act == displaypb.HandedOn {
		what += " to " + f.Division
	}
	if f.Person == displaypb.Person(f.About) {
		v.Did(what + remark)
		return
	}
	v.Did(what+remark, identity.Person(cmp.Or(f.Match, f.Person)))
}
