package tasks

import (
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/identity"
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
)

// firstNames are the names that the telephones of a request first came with.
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

// pseudonym is that of a telephone, or with a name that of somebody who shares it.
func (h *Handler) pseudonym(digits, name string) identity.Person {
	if name = strings.Join(strings.Fields(name), ""); name != "" {
		digits += "/" + name
	}
	return h.Hasher.Person(identity.Document{Kind: telephoneKind, Number: digits})
}

// whoseLead is the pseudonym of a lead. A family shares a telephone: the first on a list goes by that, the others by their names too.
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
		if t := rules.TaskOf(v, on.list, displaypb.Person(phone)); t.Lead != nil {
			if first, err = h.Unseal(t.Person, t.Lead.KeyID, t.Lead.Sealed); err != nil {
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

// leadMatch says who a lead is.
type leadMatch struct {
	rest.Who
	Task     string `json:"task"`
	Level    string `json:"level"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
}

// matchLead is POST /v1/leads/match: an officer has found out who a lead is. While a list
// of their own office waits, the person becomes a row of it, unless a later edition has them. Otherwise
// they are restricted as the list's others are, and two people of the officer's office answer for that.
func (h *Handler) matchLead(req *office.Request, in *leadMatch) error {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	c, t, err := h.findTask(req.Snapshot, req.HTTP, in.Task)
	if err != nil {
		return err
	}
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	f := &displaypb.FollowedUp{Person: t.Person, About: t.About, Act: displaypb.Matched, Match: displaypb.Person(person), Operator: in.Operator, At: req.At}
	if t.Repeats(f) {
		return req.SubmitOne(h.RowOf(f))
	}
	if code := t.Refuses(f, req.At); code != "" {
		return rest.Explain(code)
	}
	imposed, err := h.fromLead(req, in, person, c, t)
	if err != nil {
		return err
	}
	closes := h.RowOf(f)
	closes.Confirm = func(r *machine.Receipt) error {
		if r.Rows[0].Status == machine.Accepted {
			record(req.Visit, f, "")
		}
		return nil
	}
	if imposed.Doubt == rest.CodeAlreadyEnded { // the officer expects a restriction
		closes.Doubt = imposed.Doubt
	}
	if imposed.IsHeld() {
		return req.SubmitOne(closes)
	}
	if imposed.Awaits() {
		if l, err := req.List(t.About); err == nil && !imposed.Softens { // the list's office has handed the lead down
			req.Delegated, req.Offices = l.Opened.Source, []string{req.Visit.Home()}
		}
		return req.Propose([]office.Row{imposed, closes})
	}
	// The two lie in different shards. The restriction comes first: what breaks off between
	// them is sent again, and nobody is taken for matched whom nothing restricts.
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

// fromLead is the row that restricts whom a lead was found to be.
func (h *Handler) fromLead(req *office.Request, in *leadMatch, person identity.Person, c *Task, t *rules.Task) (out office.Row, err error) {
	l, bad := h.lists.Find(req.Snapshot, t.About.String())
	switch {
	case bad != nil:
		return out, bad
	case l.Withdrawn != nil:
		return out, rest.Explain(rules.CodeListWithdrawn)
	}
	said, _ := h.contactOf(req.Snapshot, c, t) // the match counts without them
	row := listrow.Input{Input: restrictions.Input{Who: in.Who, Level: in.Level, Operator: in.Operator}, List: l.ID.String(), Division: c.Division, Name: said.Name, Phone: said.Phone}
	row.Reference = t.Lead.Reference
	row.Fill(l.Opened)
	f, _, _, bad := restrictions.Parse(req.Snapshot, &row.Input)
	if bad != nil {
		return out, bad
	}
	listed, err := listingsOf(req.Snapshot, f, &l, t.Lead, req.Visit.Enforced())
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
		row.Territory = c.Division // a lead that was handed on stays on its list
		return h.lists.Row(req, &row)
	}
	row.Approver = in.Approver
	return h.lists.Found(req, &row, &l, t.Lead.At)
}

// onLaterEdition reports whether a person stands on an edition after a list, which is in force or may come to be.
// A row that the list got now would be the newer, and replace that one.
func onLaterEdition(req *office.Request, person identity.Person, row *listrow.Input, l *rules.List) bool {
	return slices.ContainsFunc(references.Rows(req.Tx.Person(person)), func(h rules.Held) bool {
		if h.List == (displaypb.ID{}) || !event.Under(&h.Fact, row.Source, row.Reference) {
			return false
		}
		other, err := req.List(h.List)
		return err != nil || other.Opened != nil && other.Opened.At > l.Opened.At && other.Withdrawn == nil && !lists.Lapsed(req, &other)
	})
}
