package tasks

import (
	"cmp"
	"net/http"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
)

// Contact has the details of a task's person, for the officer who has claimed the task.
type Contact struct {
	Phone string `json:"phone"`
	Name  string `json:"name,omitempty"`
	Note  string `json:"note,omitempty"` // from the sender of the lead
	Notes []note `json:"notes"`          // from officers' acts

	Document   identity.Document `json:"document,omitzero"`    // only in the task of a tube
	Doubtful   bool              `json:"doubtful,omitempty"`   // the document's number cannot be right
	SwabPhone  string            `json:"swab_phone,omitempty"` // given with the swab, if it differs from Phone
	Guardian   *guardian         `json:"guardian,omitempty"`
	Incomplete bool              `json:"incomplete,omitempty"` // what was given with swabs could not be read
}

type note struct {
	At       string `json:"at"`
	Operator string `json:"operator"`
	Note     string `json:"note"`
	Reason   string `json:"reason,omitempty"`
}

// openContact is POST /v1/tasks/contact. It says who a person is only to the officer who has claimed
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
	response, why := disclosure.To(v), disclosure.ClaimedTask{Officer: in.Operator, Division: task.Division, Acts: acts}
	if !response.Permits(why) {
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
			out.Notes = append(out.Notes, note{rest.FormatTime(x.At), x.Operator, details.Note, reasonOf(x)})
		}
	}
	document, err := storedDocument(snap, identity.Person(acts.Person))
	if err != nil {
		return err
	}
	var unread error
	if task.isAboutSwab() {
		out.Document = document
		unread = h.addSwab(snap, &out, identity.Person(acts.Person), task.Details.Tube)
		out.Doubtful = rest.Doubtful(&out.Document)
	}
	document = cmp.Or(out.Document, document)
	out.disclose(response, why)
	if err := h.addGuardian(snap, v, task, why, &out, document); err != nil {
		return err
	}
	if out.isEmpty() {
		return cmp.Or(unread, errNoContact(task))
	}
	if out.Document.Number != "" {
		v.Flush()
	}
	w.Header().Set("Cache-Control", "no-store")
	return web.WriteJSON(w, http.StatusOK, &out)
}

// disclose passes the details of the task's person through the response.
func (c *Contact) disclose(response *disclosure.Response, why disclosure.ClaimedTask) {
	person := identity.Person(why.Acts.Person)
	shown := response.Disclose(why, person, vault.Citizen{Name: c.Name, Number: c.Document.Number, Phone: c.Phone, Note: c.Note})
	c.Name, c.Document.Number, c.Phone, c.Note = shown.Name, shown.Number, shown.Phone, shown.Note
	c.SwabPhone = response.Disclose(why, person, vault.Citizen{Number: c.Document.Number, Phone: c.SwabPhone}).Phone // with the number, it shares the audit entry
}

func (c *Contact) isEmpty() bool {
	return c.Name+c.Phone+c.Note+c.Document.Number == "" && len(c.Notes) == 0
}

// isAboutSwab reports whether a task is to call somebody whose swab was not negative.
func (t *Task) isAboutSwab() bool { return t.Details.Tube != "" && t.Kind != KindStray }

// errNoContact says where else the officer can learn who a task's person is.
func errNoContact(task *Task) error {
	switch {
	case task.Kind == KindArrival:
		return errNoArrivalContact
	case task.Kind == KindHelp:
		return problem.New(problem.NotFound, "no telephone was sent with this request, and no other is known or shown to this county", "read the request's text, or ask the person's community")
	case task.isAboutSwab():
		return problem.New(problem.NotFound, "no document, name or telephone of this person is known: the swab was sent without them, or they have expired",
			"ask the site that took the swab to send its row again, with the document, name and telephone")
	}
	return problem.New(problem.NotFound, "no name or telephone of this person is known: no list had them, and they have not applied for a code",
		"ask the office that restricted them, or the site that took the swab")
}

// addSwab adds what the person gave with their swab. After an error, out has the rest and is marked incomplete.
func (h *Handler) addSwab(snap *office.Snapshot, out *Contact, p identity.Person, tube string) error {
	known := particulars.Particulars{Document: out.Document, Name: out.Name, Phone: out.Phone}
	given, err := h.givenWithSwab(snap.Context, p, tube, particulars.All&^known.Fields())
	out.Document = cmp.Or(given.Document, out.Document)
	out.Name, out.Phone = cmp.Or(out.Name, given.Name), cmp.Or(out.Phone, given.Phone)
	if given.Phone != out.Phone {
		out.SwabPhone = given.Phone
	}
	out.Incomplete = err != nil
	return err
}

// contactOf returns the name and telephone that a task entitles its officer to see.
func (h *Handler) contactOf(snap *office.Snapshot, task *Task, acts *rules.Task) (vault.Citizen, error) {
	if acts.Lead != nil {
		return h.Unseal(acts.Person, acts.Lead.KeyID, acts.Lead.Sealed)
	}
	requests, err := h.requestsOf(snap, task)
	if err != nil {
		return vault.Citizen{}, err
	}
	known, err := h.storedContact(snap, task, identity.Person(acts.Person), task.Details.Source, requests)
	if task.Kind == KindHelp && acts.DoneAt == 0 {
		known.Phone = cmp.Or(requests[0].Phone, known.Phone)
	}
	if err != nil || task.Kind != KindArrival {
		return known, err
	}
	return contactOfArrival(snap, acts, known)
}

// requestsOf returns what was sent with the arrival or the request for help that a task is about. One officer alone can
// create these two kinds of task, so they reveal less. For other kinds, it returns nil.
func (h *Handler) requestsOf(snap *office.Snapshot, task *Task) ([]vault.Citizen, error) {
	request, err := vault.Citizen{SenderLimited: true}, error(nil)
	switch task.Kind {
	case KindHelp:
		request, err = h.Unseal(task.Person, task.Help.KeyID, task.Help.Sealed)
	case KindArrival:
		v, readErr := snap.ViewOf(identity.Person(task.Person))
		if readErr != nil {
			return nil, readErr
		}
		for _, a := range travel.Arrivals(travel.Entries(v, task.Person), snap.At) {
			if a.Arrival == task.About {
				request, err = h.Unseal(a.Person, a.KeyID, a.Sealed)
			}
		}
	default:
		return nil, nil
	}
	return []vault.Citizen{request}, err
}

// storedContact returns the name and telephone that display has of a person, preferably from the lists of the
// office source. Linked documents supply what the person's own document lacks, from what the task's division has by
// itself. With requests, that limit holds for every document, and one of them must be allowed to reveal the details.
func (h *Handler) storedContact(snap *office.Snapshot, task *Task, p identity.Person, source string, requests []vault.Citizen) (out vault.Citizen, err error) {
	for _, document := range snap.Documents(p) {
		v, err := snap.ViewOf(document)
		if err != nil {
			return out, err
		}
		requests := requests
		if document != p && len(requests) == 0 {
			requests = []vault.Citizen{{}} // an office can link anybody to a positive
		}
		var details vault.Citizen
		if requests == nil {
			details, err = h.Contact(v, displaypb.Person(document), source)
		} else {
			details, err = h.LocalContact(v, displaypb.Person(document), task.Division, requests)
		}
		for _, a := range travel.Arrivals(travel.Entries(v, displaypb.Person(document)), snap.At) {
			if requests != nil && !core.IsLocalTo(a.To, task.Division) {
				continue
			}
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
