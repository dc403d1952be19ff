package tasks

import (
	"cmp"
	"net/http"
	"strings"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/vault"
)

// ID returns a task's id in the API: its About and its Person, separated by a dot.
func ID(about displaypb.ID, p displaypb.Person) string {
	return about.String() + "." + identity.Person(p).String()
}

func parseTask(s string) (about displaypb.ID, p identity.Person, ok bool) {
	first, second, _ := strings.Cut(s, ".")
	about, wrong := displaypb.ParseID(first)
	p, err := identity.ParsePerson(second)
	return about, p, wrong == nil && err == nil && about != displaypb.ID{}
}

// taskOf reads the acts on a task.
func taskOf(snap *office.Snapshot, k taskKey) (*rules.Task, error) {
	v, err := snap.ViewOf(identity.Person(k.person))
	if err != nil {
		return nil, err
	}
	return rules.TaskOf(v, k.about, k.person), nil
}

// current asks each source for a task, and returns the task with its acts applied, and those acts. Both are
// nil if no source has the task.
func (h *Handler) current(snap *office.Snapshot, k taskKey) (task *Task, acts *rules.Task, err error) {
	acts, err = taskOf(snap, k)
	for i := 0; i < len(h.sources) && task == nil && err == nil; i++ {
		task, err = h.sources[i].Find(snap, acts)
	}
	if task == nil || err != nil {
		return nil, nil, err
	}
	if task.About != k.about { // k names a later edition, but acts are stored under the first
		if acts, err = taskOf(snap, taskKey{task.About, task.Person}); err != nil {
			return nil, nil, err
		}
	}
	task.State, task.Division = acts.State, cmp.Or(acts.Division, task.Division)
	task.Details = cmp.Or(task.Details, new(Details))
	return task, acts, nil
}

// findTask is like current for a task's ID. It returns an error if the task is unknown or outside the
// caller's territory.
func (h *Handler) findTask(snap *office.Snapshot, r *http.Request, name string) (*Task, *rules.Task, error) {
	about, p, ok := parseTask(name)
	if !ok {
		return nil, nil, rest.Explain(rules.CodeTaskUnknown)
	}
	task, acts, err := h.current(snap, taskKey{about, displaypb.Person(p)})
	switch {
	case err != nil:
		return nil, nil, err
	case task == nil:
		return nil, nil, rest.Explain(rules.CodeTaskUnknown)
	}
	if bad := web.Visit(r).Over(task.Division); bad != nil {
		return nil, nil, bad
	}
	return task, acts, nil
}

// Contact has the details of a task's person, for the officer who has claimed the task.
type Contact struct {
	Phone string `json:"phone"`
	Name  string `json:"name,omitempty"`
	Note  string `json:"note,omitempty"` // from the sender of the lead
	Notes []note `json:"notes"`          // from officers' acts
}

type note struct {
	At       string `json:"at"`
	Operator string `json:"operator"`
	Note     string `json:"note"`
}

// openContact is POST /v1/tasks/contact. It returns name and telephone only to the officer who has claimed
// the task. Every request is audited, so it needs an access token even in observe mode.
func (h *Handler) openContact(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Task     string `json:"task"`
		Operator string `json:"operator"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	v := web.Visit(r)
	if err := v.Named(&in.Operator); err != nil {
		return err
	}
	snap := h.Open(r.Context())
	defer snap.Close()
	task, acts, err := h.findTask(snap, r, in.Task)
	if err != nil {
		return err
	}
	if acts.State != rules.TaskClaimed || acts.Operator != in.Operator {
		return rest.Explain(rules.CodeNotInCharge)
	}
	if bad := v.Person(identity.Person(acts.Person)); bad != nil {
		return bad
	}
	details, err := h.contactOf(snap, task, acts)
	if err != nil {
		return err
	}
	out := Contact{Phone: details.Phone, Name: details.Name, Note: details.Note, Notes: []note{}}
	for i := range acts.Acts {
		x := &acts.Acts[i]
		if details, err := h.Vault.Open(acts.Person, x.KeyID, x.Sealed); len(x.Sealed) > 0 && err == nil {
			out.Notes = append(out.Notes, note{rest.FormatTime(x.At), x.Operator, details.Note})
		}
	}
	if out.Name+out.Phone+out.Note == "" && len(out.Notes) == 0 {
		if task.Kind == KindArrival {
			return errNoArrivalContact
		}
		return problem.New(problem.NotFound, "no name or telephone of this person is known: no list had them, and they have not applied for a code", "ask the office that restricted them, or the site that took the swab")
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// contactOf returns the name and telephone that a task entitles its officer to see.
func (h *Handler) contactOf(snap *office.Snapshot, task *Task, acts *rules.Task) (vault.Citizen, error) {
	known, err := h.knownContact(snap, task, acts)
	if task.Kind != KindArrival {
		return known, err
	}
	if err != nil {
		return vault.Citizen{}, err
	}
	return contactOfArrival(snap, acts, known)
}

// knownContact returns the name and telephone of a task's person. Linked documents supply what the task's own
// document lacks.
func (h *Handler) knownContact(snap *office.Snapshot, task *Task, acts *rules.Task) (out vault.Citizen, err error) {
	if acts.Lead != nil {
		return h.Unseal(acts.Person, acts.Lead.KeyID, acts.Lead.Sealed)
	}
	for _, document := range snap.Documents(identity.Person(acts.Person)) {
		v, err := snap.ViewOf(document)
		if err != nil {
			return out, err
		}
		details, err := h.Contact(v, displaypb.Person(document), task.Details.Source)
		for _, a := range travel.Arrivals(travel.Entries(v, displaypb.Person(document)), snap.At) {
			if given, err := h.Vault.Open(a.Person, a.KeyID, a.Sealed); err == nil { // this may be a visitor's only telephone
				details.Phone = cmp.Or(details.Phone, given.Phone)
			}
		}
		if out.Name, out.Phone = cmp.Or(out.Name, details.Name), cmp.Or(out.Phone, details.Phone); err != nil || out.Name != "" && out.Phone != "" {
			return out, err
		}
	}
	return out, nil
}
