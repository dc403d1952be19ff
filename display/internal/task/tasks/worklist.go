package tasks

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Answer is a task in a response.
type Answer struct {
	Task     string `json:"task"`
	Kind     string `json:"kind"`
	Person   string `json:"person,omitempty"` // empty for leads, conflicts and strays
	State    string `json:"state"`            // open, claimed, returned
	Division string `json:"division"`
	Due      string `json:"due"`
	Overdue  bool   `json:"overdue,omitempty"`
	Operator string `json:"operator,omitempty"` // in charge
	Returned string `json:"returned,omitempty"` // why
	// Claimable says that the caller may claim it, although another officer is in charge.
	Claimable bool `json:"claimable,omitempty"`
	// AlsoClaimedBy is an officer to whom the other carrier gave the task. The later claim is in charge.
	AlsoClaimedBy string `json:"also_claimed_by,omitempty"`
	// Only a person's record has tasks that are done. DoneAt is empty if a call about an earlier positive closed the task.
	Done   bool   `json:"done,omitzero"`
	DoneAt string `json:"done_at,omitempty"`
	Details
	TestsUnknown bool `json:"tests_unknown,omitempty"` // tests may have freed the person, and no middle store answers
	// Name and Phone are set only with ?names=true. Anybody but the officer in charge gets a masked name
	// and no telephone.
	Name  string `json:"name,omitempty"`
	Phone string `json:"phone,omitempty"`

	task    *Task
	acts    *rules.Task
	due     int64
	encoded []byte // the exported fields as JSON, or nil
}

var taskStates = []string{"open", "claimed", "returned", "matched"}

// Count is the number of tasks on all pages. It may be slightly out of date.
type Count struct {
	Open     int `json:"open"`
	Overdue  int `json:"overdue"`
	Returned int `json:"returned"`
}

func (c *Count) add(other Count) {
	c.Open += other.Open
	c.Overdue += other.Overdue
	c.Returned += other.Returned
}

// query chooses a page of a worklist.
type query struct {
	division, kind, state, tube string
	urgency                     string // "urgent", "overdue", or "" for any
	operator                    string // selects the tasks that this officer has claimed
	after                       *Task  // nil: from the first
	limit                       int
	names                       bool
	mark                        cacheMark
}

func (q *query) selectsKind(kind string) bool { return q.kind == "" || q.kind == kind }

func (q *query) selectsTube(c *Task) bool {
	return q.tube == "" || c.Details != nil && (c.Details.Tube == q.tube || strings.HasPrefix(c.Details.Tube, q.tube+numberEnd))
}

func (q *query) selectsState(state rules.TaskState) bool {
	if q.state == "" {
		return state != rules.TaskReturned
	}
	return taskStates[state] == q.state
}

// worklist is a page of tasks.
type worklist struct {
	Tasks []Answer `json:"tasks"`
	Next  string   `json:"next,omitempty"` // for ?after=; none: these were the last
	Gaps
	Count
	kinds map[string]*Count
}

func (w *worklist) ofKind(kind string) *Count {
	if w.kinds[kind] == nil {
		w.kinds[kind] = new(Count)
	}
	return w.kinds[kind]
}

// showTasks is GET /v1/tasks. It returns a page of a division's worklist.
func (h *Handler) showTasks(w http.ResponseWriter, r *http.Request) error {
	q, err := h.queryOf(r, rest.PageRows)
	if err != nil {
		return err
	}
	out, err := h.worklist(r, &q)
	if err != nil {
		return err
	}
	if r.URL.Query().Get("purpose") == "download" {
		auditDownload(web.Visit(r), out.Tasks)
	}
	raw, err := out.encode()
	if err == nil {
		web.WriteRaw(w, http.StatusOK, raw)
	}
	return err
}

// Today is the response of GET /v1/today: an office's open tasks and pending lists.
type Today struct {
	Division     string            `json:"division"`
	Counts       map[string]*Count `json:"counts"` // by kind of task
	Lists        []lists.Answer    `json:"lists"`  // the newest that wait
	ListsWaiting int               `json:"lists_waiting"`
	Tasks        []Answer          `json:"tasks"`
	Next         string            `json:"next,omitempty"`
	Gaps
}

// todayRows is how many tasks and lists GET /v1/today has at most.
const todayRows = 100

// showToday is GET /v1/today.
func (h *Handler) showToday(w http.ResponseWriter, r *http.Request) error {
	q, err := h.queryOf(r, todayRows)
	if err != nil {
		return err
	}
	work, err := h.worklist(r, &q)
	if err != nil {
		return err
	}
	out := Today{Division: q.division, Counts: work.kinds, Tasks: work.Tasks, Next: work.Next, Gaps: work.Gaps}
	if out.Lists, out.ListsWaiting, err = h.lists.Waiting(r.Context(), web.Visit(r), q.division, todayRows); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (h *Handler) queryOf(r *http.Request, most int) (q query, err error) {
	values, v := r.URL.Query(), web.Visit(r)
	q = query{division: values.Get("division"), kind: values.Get("kind"), state: values.Get("state"), tube: values.Get("tube"), names: values.Get("names") == "true"}
	if q.division == "" && v.Caller != nil {
		if q.division = v.Home(); !rules.IsDivision(q.division) {
			q.division = h.Division
		}
	}
	if !rules.IsDivision(q.division) {
		return q, rest.Explain(rules.CodeDivision)
	}
	if bad := v.Over(q.division); bad != nil {
		return q, bad
	}
	if after := values.Get("after"); after != "" {
		due, task, _ := strings.Cut(after, ".")
		about, p, ok := parseTask(task)
		q.after = &Task{About: about, Person: displaypb.Person(p)}
		if q.after.Due, err = strconv.ParseInt(due, 10, 64); err != nil || !ok {
			return q, rest.Invalid("after is no place in a worklist", "send the next of the last answer")
		}
	}
	if err := q.readTeamFilters(r); err != nil {
		return q, err
	}
	q.limit, err = rest.Limit(values, most)
	return q, err
}

// A candidate for a page may turn out to have ended. A page is first tried with spareCandidates
// more than it needs, and then with maxCandidates.
const (
	spareCandidates = 20
	maxCandidates   = 3 * rest.PageRows
)

// worklist counts the tasks of a division, and reads those that are due first.
func (h *Handler) worklist(r *http.Request, q *query) (out *worklist, err error) {
	snap := h.Open(r.Context())
	defer snap.Close()
	if q.mark, err = h.beginPage(snap); err != nil {
		return nil, err
	}
	out, err = h.readPage(snap, q, q.limit+spareCandidates)
	if err == nil && out.Next != "" && len(out.Tasks) < q.limit {
		out, err = h.readPage(snap, q, maxCandidates)
	}
	if err != nil {
		return nil, err
	}
	for i := range out.Tasks {
		a := &out.Tasks[i]
		a.Claimable = mayTakeOver(web.Visit(r), a.Division, a.due, a.acts, snap.At)
	}
	if q.names {
		return out, h.addNames(snap, web.Visit(r), out.Tasks)
	}
	return out, nil
}

// readPage fills a page. It checks at most the given number of candidates, in the order of their deadlines.
func (h *Handler) readPage(snap *office.Snapshot, q *query, candidates int) (*worklist, error) {
	out := &worklist{Tasks: []Answer{}, Gaps: h.Gaps(), kinds: map[string]*Count{}}
	first := earliest{most: candidates + 1} // the extra task shows whether a page follows
	if err := h.gather(snap, q, out, &first); err != nil {
		return nil, err
	}
	due, read := first.sorted(), 0
	for end := min(len(due), candidates); read < end && len(out.Tasks) < q.limit; {
		part := due[read:min(end, read+q.limit-len(out.Tasks))]
		answers, err := h.answersOf(snap, part, q)
		if err != nil {
			return nil, err
		}
		out.Tasks, read = slices.Insert(answers, 0, out.Tasks...), read+len(part) // the first part is not copied
	}
	if read < len(due) {
		last := &due[read-1]
		out.Next = strconv.FormatInt(last.rank(), 10) + "." + ID(last.About, last.Person)
	}
	return out, nil
}

// gather counts the tasks of q's division into out, and adds the tasks that match q to the collector first.
func (h *Handler) gather(snap *office.Snapshot, q *query, out *worklist, first *earliest) error {
	offer := func(c *Task) {
		if !q.selectsKind(c.Kind) {
			return
		}
		out.Count.add(c.counted(snap.At))
		onEarlierPage := q.after != nil && c.compare(q.after) <= 0
		if !onEarlierPage && q.selectsUrgency(c, snap.At) && h.mayBe(c, q.state) {
			first.add(c)
		}
	}
	err := h.eachInMemory(snap, q.division, func(c *Task) {
		out.ofKind(c.Kind).add(c.counted(snap.At))
		if q.selectsTube(c) {
			offer(c)
		}
	})
	if err != nil {
		return err
	}
	err = h.eachQueue(q.division, snap.At, func(queue taskstore.Queue, count Count) error {
		out.ofKind(queue.Kind).add(count)
		if q.tube != "" || !q.selectsKind(queue.Kind) {
			return nil
		}
		out.Count.add(count)
		return h.offerQueue(queue, q, snap.At, first)
	})
	if err != nil || q.tube == "" {
		return err
	}
	ofTube, err := h.storedOfTube(q.tube, q.division, snap.At)
	for i := range ofTube {
		offer(&ofTube[i])
	}
	return err
}

// earliest collects the tasks with the earliest deadlines, up to the number most. It sorts and truncates
// its buffer whenever that reaches twice this size.
type earliest struct {
	most  int
	tasks []Task
	full  bool // tasks[most-1] is the last of those that may be kept
}

// takes reports whether a task may be among the first.
func (e *earliest) takes(c *Task) bool { return !e.full || c.compare(&e.tasks[e.most-1]) < 0 }

func (e *earliest) add(c *Task) {
	if !e.takes(c) {
		return
	}
	if e.tasks = append(e.tasks, *c); len(e.tasks) == 2*e.most {
		e.tasks, e.full = e.sorted(), true
	}
}

func (e *earliest) sorted() []Task {
	slices.SortFunc(e.tasks, func(x, y Task) int { return cmp.Or(x.compare(&y), cmp.Compare(x.Kind, y.Kind)) })
	return e.tasks[:min(len(e.tasks), e.most)]
}

// mayBe reports whether a task may be in the given state now: it was listed in that state, or has had an
// act since. An empty state means any state except returned.
func (h *Handler) mayBe(c *Task, state string) bool {
	if (c.State == rules.TaskReturned) != (state == "returned") {
		return false
	}
	return state == "" || taskStates[c.State] == state || h.activity.has(taskKey{c.About, c.Person})
}

// answersOf reads the current state of the candidates, and omits those that are closed or no longer match q.
func (h *Handler) answersOf(snap *office.Snapshot, tasks []Task, q *query) ([]Answer, error) {
	out := make([]Answer, 0, len(tasks))
	for i := range tasks {
		listed := &tasks[i]
		a, err := h.currentAnswer(snap, listed, q.mark)
		if err != nil {
			return nil, err
		}
		if a == nil {
			continue
		}
		closed := a.acts.State == rules.TaskMatched || a.acts.DoneAt >= listed.Since
		inState := q.state == "" || a.State == q.state
		if !closed && inState && q.selectsOfficer(a) && colour.Within(a.Division, q.division) {
			out = append(out, *a)
		}
	}
	return h.withoutFreed(snap, out)
}

// currentAnswer returns a candidate's answer, or nil if the task no longer exists. The answer may be shared.
func (h *Handler) currentAnswer(snap *office.Snapshot, listed *Task, mark cacheMark) (*Answer, error) {
	if cached := h.cachedAnswerOf(snap, listed, mark); cached != nil {
		return cached, nil
	}
	located := h.locateCall(listed)
	task, acts, err := h.current(snap, taskKey{listed.About, listed.Person})
	if task == nil {
		return nil, err
	}
	if err := snap.Err(); err != nil { // a failed read would be cached as a task without acts
		return nil, err
	}
	if !rules.IsDivision(task.Division) {
		task.Division = listed.Division
	}
	a := answerOf(listed, task, acts, snap.At)
	return &a, h.cacheAnswer(&a, located, mark)
}

// withoutFreed removes the follow-ups of restrictions that tests have ended since the survey.
func (h *Handler) withoutFreed(snap *office.Snapshot, answers []Answer) ([]Answer, error) {
	var restricted []identity.Person
	for i := range answers {
		if task := answers[i].task; task.followsRestriction() {
			restricted = append(restricted, identity.Person(task.Person))
		}
	}
	if len(restricted) == 0 {
		return answers, nil
	}
	tests := map[identity.Person]roster.Tested{}
	err := h.roster.Each(snap.Context, slices.Values(restricted), func(rec *roster.Record) bool {
		tests[rec.Person] = rec.Tested
		return true
	})
	for i := range answers {
		a := &answers[i]
		a.TestsUnknown = a.task.followsRestriction() && tests[identity.Person(a.task.Person)].TestsUnknown
	}
	return slices.DeleteFunc(answers, func(a Answer) bool {
		p := identity.Person(a.task.Person)
		if !a.task.followsRestriction() || len(tests[p].Tests) == 0 {
			return false
		}
		held := currentEdition(snap.StateOf(p), a.task.About, snap.At)
		return held == nil || roster.Freed(&held.Fact, tests[p].Tests, snap.At)
	}), err
}

// answerOf builds a task's Answer. The kind and deadline come from was, the listed candidate, and the rest
// from the current task and its acts.
func answerOf(was, c *Task, t *rules.Task, now int64) Answer {
	out := Answer{
		Task: ID(c.About, c.Person), Kind: was.Kind, State: taskStates[t.State], Division: c.Division, Operator: t.Operator,
		Due: rest.FormatTime(was.Due), Overdue: now > was.Due, Details: *c.Details, task: c, acts: t, due: was.Due,
	}
	if was.Kind != KindLead && was.Kind != KindConflict && was.Kind != KindStray {
		out.Person = identity.Person(c.Person).String()
	}
	out.AlsoClaimedBy = rivalOf(t)
	if t.State == rules.TaskReturned {
		out.Returned, out.Overdue, out.Operator = t.Returned.String(), false, ""
	}
	return out
}

// addNames sets Name and Phone on the tasks, and audits each person whose details it reveals.
func (h *Handler) addNames(snap *office.Snapshot, v *access.Visit, tasks []Answer) error {
	if v.Caller == nil {
		return nil
	}
	var named []identity.Person
	me, _ := v.Operator("")
	response := disclosure.To(v)
	for i := range tasks {
		a := &tasks[i]
		a.encoded = nil
		details, _ := h.contactOf(snap, a.task, a.acts) // a task is listed even if its details cannot be decrypted
		why := disclosure.ClaimedTask{Officer: me, Division: a.Division, Acts: a.acts}
		shown := response.Disclose(why, identity.Person(a.task.Person), vault.Citizen{Name: details.Name, Phone: details.Phone})
		a.Name, a.Phone = shown.Name, shown.Phone
		if a.Name+a.Phone != "" {
			named = append(named, identity.Person(a.task.Person))
		}
	}
	if bad := v.People(named); bad != nil {
		return bad
	}
	return nil
}
