package tasks

import (
	"cmp"
	"math"
	"slices"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// History is the part of a person's record that says what offices have to do about them, and have done.
type History struct {
	Tasks        []Answer `json:"tasks,omitempty"`         // by deadline
	TasksUnknown bool     `json:"tasks_unknown,omitempty"` // the task of a positive may be missing
	Acts         []Act    `json:"acts,omitempty"`          // the oldest first, for each document
}

// Act is something that an officer did about a task.
type Act struct {
	At       string `json:"at"`
	Task     string `json:"task"`
	Act      string `json:"act"`
	Reason   string `json:"reason,omitempty"`
	Operator string `json:"operator"`
	Division string `json:"division,omitempty"`
	Note     string `json:"note,omitempty"`
}

// HistoryOf returns the history of a person's documents, for an officer.
func (h *Handler) HistoryOf(snap *office.Snapshot, v *access.Visit, documents []identity.Person) (History, error) {
	out := History{TasksUnknown: h.Gaps().PositivesUnknown}
	listed, err := h.listedFor(snap, v, documents)
	if err != nil {
		return out, err
	}
	for i := range listed {
		task, acts, err := h.current(snap, taskKey{listed[i].About, listed[i].Person})
		if err != nil {
			return out, err
		}
		if task != nil {
			out.Tasks = append(out.Tasks, answerInRecord(v, &listed[i], task, acts, snap.At))
		}
	}
	for _, document := range documents {
		out.Acts = append(out.Acts, h.actsAbout(snap, v, document)...)
	}
	return out, h.addNames(snap, v, out.Tasks)
}

// listedFor returns the tasks of some documents. Those that are kept in memory cannot be found by person, so they
// come from the caller's own worklist.
func (h *Handler) listedFor(snap *office.Snapshot, v *access.Visit, documents []identity.Person) (listed []Task, err error) {
	add := func(task *Task) {
		if task != nil && slices.Contains(documents, identity.Person(task.Person)) {
			listed = append(listed, *task)
		}
	}
	territory := ""
	if v.Caller != nil && rules.IsDivision(v.Home()) {
		territory = v.Home()
	}
	if err := h.eachInMemory(snap, territory, add); err != nil || !h.store.Available() {
		return listed, err
	}
	var subjects []uint32
	for _, document := range documents {
		subjects = append(subjects, pb.PersonSubject(pb.PersonID(document)))
		followUps, err := h.store.FollowUpsOf(h.ownerOf(displaypb.Person(document)))
		if err != nil {
			return nil, err
		}
		for _, f := range followUps {
			add(new(followUpTask(f)))
		}
	}
	names, err := h.store.Concerned(subjects)
	if err != nil {
		return nil, err
	}
	tubes, err := h.store.Tubes(names)
	for name, tube := range tubes {
		for i := range tube.Tasks {
			add(h.calls.detailed(name, &tube.Tasks[i]))
		}
	}
	slices.SortFunc(listed, func(a, b Task) int { return a.compare(&b) })
	return listed, err
}

// answerInRecord is answerOf for a task that may be done.
func answerInRecord(v *access.Visit, listed, task *Task, acts *rules.Task, now int64) Answer {
	a := answerOf(listed, task, acts, now)
	closed := listed.Since == math.MaxInt64
	dueAgain := acts.DoneAt < listed.Since && listed.Since <= now
	if acts.DoneAt != 0 && !dueAgain {
		a.DoneAt = rest.FormatTime(acts.DoneAt)
	}
	if a.Done = closed || a.DoneAt != ""; a.Done {
		a.Overdue = false
	}
	a.Claimable = mayTakeOver(v, a.Division, a.due, acts, now)
	return a
}

// actsAbout returns the acts on all tasks of a document, including tasks that have ended. A note goes only to the
// office in which it was made, and its numbers are masked: in full they are for the officer in charge.
func (h *Handler) actsAbout(snap *office.Snapshot, v *access.Visit, document identity.Person) (all []Act) {
	person, response := displaypb.Person(document), disclosure.To(v)
	previous := map[displaypb.ID]*displaypb.FollowedUp{}
	index.Each(snap.Tx.Reader(person), person, func(_ displaypb.ID, at int64, body displaypb.Body) {
		f, ok := body.(*displaypb.FollowedUp)
		if !ok || at <= h.Erased(person) {
			return
		}
		act := Act{At: rest.FormatTime(at), Task: ID(f.About, person), Act: f.Act.String(), Reason: reasonOf(f), Operator: f.Operator, Division: f.Division}
		if reopens(f, previous[f.About]) {
			act.Act = actReopened
		}
		previous[f.About] = f
		readsNotes := v.Caller != nil && v.Covers(cmp.Or(f.Division, kinds.Province))
		if readsNotes && len(f.Sealed) > 0 {
			details, _ := h.Vault.Open(person, f.KeyID, f.Sealed) // an act is listed even if its note cannot be decrypted
			unclaimed := disclosure.ClaimedTask{Division: f.Division, Acts: new(rules.Task)}
			act.Note = response.Disclose(unclaimed, document, details).Note
		}
		all = append(all, act)
	})
	return all
}

// reasonOf returns why a lead was returned or a call failed, or "".
func reasonOf(f *displaypb.FollowedUp) string {
	if f.Returned == 0 {
		return ""
	}
	return f.Returned.String()
}
