package tasks

import (
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/listrow"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// firstNames caches, during one request, the first name that a list gave for each telephone.
type firstNames map[listedPhone]string

type listedPhone struct {
	list   displaypb.ID
	digits string
}

// addLeads is POST /v1/leads/batch.
func (h *Handler) addLeads(w http.ResponseWriter, r *http.Request) error {
	names := firstNames{}
	return office.Batch(h.Office, office.Bulk, func(req *office.Request, in *lists.LeadInput) office.Row { return h.leadRow(req, in, names) })(w, r)
}

func (h *Handler) leadRow(req *office.Request, in *lists.LeadInput, names firstNames) office.Row {
	l, bad := h.lists.Find(req.Snapshot, in.List)
	if bad != nil {
		return office.Refused(bad)
	}
	hours, bad := in.Read(req.Visit, &l)
	if bad != nil {
		return office.Refused(bad)
	}
	who, err := h.whoseLead(req.Snapshot, l.Opened, listedPhone{l.ID, in.Phone}, in.Name, names)
	if err != nil {
		return office.Refused(problem.From(err))
	}
	f := &displaypb.Lead{Person: displaypb.Person(who), List: l.ID, At: req.At, Division: in.Division, Hours: hours, Operator: in.Operator, Reference: in.Reference}
	if f.KeyID, f.Sealed, err = req.Office.Vault.Seal(who, vault.Citizen{Name: in.Name, Phone: in.Phone, Note: in.Note}); err != nil {
		return office.Refused(problem.From(err))
	}
	return req.Office.RowOf(f)
}

// telephoneKind keeps the pseudonyms of telephones apart from those of documents. It is
// hashed, and never changes.
const telephoneKind identity.Kind = "telephone"

// pseudonym returns the pseudonym of a telephone number. With a name, it returns the pseudonym of one
// person who shares that number.
func (h *Handler) pseudonym(digits, name string) identity.Person {
	if name = strings.Join(strings.Fields(name), ""); name != "" {
		digits += "/" + name
	}
	return h.Hasher.Person(identity.Document{Kind: telephoneKind, Number: digits})
}

// whoseLead returns the pseudonym under which a lead is stored, and updates names. A family may share a
// telephone. The first person with a number on a list is identified by the number alone, and the others by
// number and name.
func (h *Handler) whoseLead(snap *office.Snapshot, list *displaypb.ListOpened, on listedPhone, name string, names firstNames) (identity.Person, error) {
	phone, named := h.pseudonym(on.digits, ""), h.pseudonym(on.digits, name)
	if relative, err := snap.ErasedLead(list, phone, named); relative || err != nil {
		return named, err
	}
	if _, seen := names[on]; !seen {
		v, err := snap.ViewOf(phone)
		if err != nil {
			return phone, err
		}
		first := vault.Citizen{Name: name}
		if acts := rules.TaskOf(v, on.list, displaypb.Person(phone)); acts.Lead != nil {
			if first, err = h.Unseal(acts.Person, acts.Lead.KeyID, acts.Lead.Sealed); err != nil {
				return phone, err
			}
		}
		names[on] = first.Name
	}
	if named == h.pseudonym(on.digits, names[on]) {
		return phone, nil
	}
	return named, nil
}

// leadMatch is the request of POST /v1/leads/match.
type leadMatch struct {
	rest.Who
	Task     string `json:"task"`
	Level    string `json:"level"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
}

// matchLead is POST /v1/leads/match, with which an officer identifies the person behind a lead. If the list
// belongs to the officer's own office and awaits approval, the person becomes a row of it, unless a later
// edition has them. Otherwise the person gets a restriction like the others on the list, which needs an
// approver of the officer's office.
func (h *Handler) matchLead(req *office.Request, in *leadMatch) error {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	task, acts, err := h.findTask(req.Snapshot, req.HTTP, in.Task)
	if err != nil {
		return err
	}
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	f := &displaypb.FollowedUp{Person: acts.Person, About: acts.About, Act: displaypb.Matched, Match: displaypb.Person(person), Operator: in.Operator, At: req.At}
	if acts.Repeats(f) {
		return req.SubmitOne(h.RowOf(f))
	}
	if code := acts.Refuses(f, req.At); code != "" {
		return rest.Explain(code)
	}
	imposed, err := h.fromLead(req, in, person, task, acts)
	if err != nil {
		return err
	}
	closes := h.RowOf(f)
	closes.Confirm = func(r *machine.Receipt) error {
		if r.Rows[0].Status == machine.Accepted {
			auditAct(req.Visit, f, "")
		}
		return nil
	}
	if imposed.Doubt == rest.CodeAlreadyEnded { // the officer expects a restriction
		closes.Doubt = imposed.Doubt
	}
	if imposed.IsDuplicate() {
		return req.SubmitOne(closes)
	}
	if imposed.Awaits() {
		if l, err := req.List(acts.About); err == nil && !imposed.Softens { // the list's office has handed the lead down
			req.Delegated, req.Offices = l.Opened.Source, []string{req.Visit.Home()}
		}
		return req.Propose([]office.Row{imposed, closes})
	}
	// The restriction and the lead are in different shards, and cannot be committed together. The
	// restriction goes first. If the request fails in between, the lead is still open and the officer
	// retries. In the other order, a lead could be closed without anybody being restricted.
	_, outcomes, err := h.lists.Send(req, []office.Row{imposed})
	if err != nil {
		return err
	}
	if outcomes[0].Status == machine.Rejected {
		return web.WriteRows(req.Writer, nil, outcomes, h.Explain)
	}
	h.CommitDocuments(req.Context, []office.Row{imposed})
	if req.Options.HasKey {
		req.Options.Key = machine.KeyOf(string(req.Options.Key[:]) + " and the lead")
	}
	return req.SubmitOne(closes)
}

// fromLead returns the row that restricts the person who was identified from a lead.
func (h *Handler) fromLead(req *office.Request, in *leadMatch, person identity.Person, task *Task, acts *rules.Task) (out office.Row, err error) {
	l, bad := h.lists.Find(req.Snapshot, acts.About.String())
	switch {
	case bad != nil:
		return out, bad
	case l.Withdrawn != nil:
		return out, rest.Explain(rules.CodeListWithdrawn)
	}
	details, _ := h.contactOf(req.Snapshot, task, acts) // name and telephone are optional
	row := listrow.Input{Input: restrictions.Input{Who: in.Who, Level: in.Level, Operator: in.Operator}, List: l.ID.String(), Division: task.Division, Name: details.Name, Phone: details.Phone}
	row.Reference = acts.Lead.Reference
	row.Fill(l.Opened)
	f, _, _, bad := restrictions.Parse(req.Snapshot, &row.Input)
	if bad != nil {
		return out, bad
	}
	listed, err := listingsOf(req.Snapshot, f, &l, acts.Lead, req.Visit.Enforced())
	if err != nil {
		return out, err
	}
	if handed := listed.handedOver(f, &l); handed != nil {
		req.Waits = rest.Explain(rest.CodeListWaits).With("list", handed.List.String())
		return office.Held(), nil
	}
	if earlier := listed.undecided(f, &l); earlier != nil && req.Visit.Enforced() {
		return out, problem.New(problem.Conflict, "an earlier version has handed this person to "+earlier.Fact.Source+", where the list "+earlier.List.String()+" still waits; nothing was done",
			"have that county approve or refuse it, or its sender take the person off it; then match the lead again")
	}
	row.Source, row.Reference = listed.referenceFor(f, &l)
	if v := req.Visit; l.Approved == nil && !lists.Lapsed(req, &l) && (!v.Waits() || v.Covers(l.Opened.Source)) && !onLaterEdition(req, person, &row, &l) {
		row.Territory = task.Division // a lead that was handed on stays on its list
		return h.lists.Row(req, &row)
	}
	row.Approver = in.Approver
	return h.lists.Found(req, &row, &l, acts.Lead.At)
}

// onLaterEdition reports whether a person is on a later edition of l that is in force or can still be
// approved. A row that is added to l now would be newer than the later edition's row, and would wrongly
// replace it.
func onLaterEdition(req *office.Request, person identity.Person, row *listrow.Input, l *rules.List) bool {
	return slices.ContainsFunc(references.Rows(req.Tx.Person(person)), func(h rules.Held) bool {
		if h.List == (displaypb.ID{}) || !event.Under(&h.Fact, row.Source, row.Reference) {
			return false
		}
		other, err := req.List(h.List)
		return err != nil || other.Opened != nil && other.Opened.At > l.Opened.At && other.Withdrawn == nil && !lists.Lapsed(req, &other)
	})
}
