package appeals

import (
	"fmt"
	"hash/crc32"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/caseload"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/decisions"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// Answer is the JSON form of an appeal.
type Answer struct {
	Appeal string `json:"appeal"`
	Person string `json:"person"`
	office.Masked
	State       string   `json:"state"` // open, accepted, refused, withdrawn
	Urgent      bool     `json:"urgent,omitempty"`
	Division    string   `json:"division"`
	Above       string   `json:"above,omitempty"` // the office above both counties, if the person was restricted by another county
	Against     []Target `json:"against"`
	Restriction string   `json:"restriction,omitempty"`
	Reference   string   `json:"reference,omitempty"`
	Text        string   `json:"text,omitempty"`      // only in a query by person
	Declarant   string   `json:"declarant,omitempty"` // only in a query by person
	At          string   `json:"at"`
	Due         string   `json:"due,omitempty"`
	Late        bool     `json:"late,omitempty"`
	AnsweredAt  string   `json:"answered_at,omitempty"`
	Reason      string   `json:"reason,omitempty"` // of the answer
	Hours       float64  `json:"hours"`            // how long the person has waited

	MadeAt int64 `json:"-"` // At, in Unix ms
	Sealed bool  `json:"-"` // the encrypted text is present; erasing the filer removes it
}

// Target is one thing that an appeal is against.
type Target struct {
	Kind        string `json:"kind"` // restriction, test, join, measure
	Disease     string `json:"disease,omitempty"`
	Restriction string `json:"restriction,omitempty"`
	Reason      string `json:"reason,omitempty"`
	Evidence    string `json:"evidence,omitempty"` // shown only to offices, because it may name a case
	Level       string `json:"level,omitempty"`
	Source      string `json:"source,omitempty"`
	From        string `json:"from,omitempty"`
	Tube        string `json:"tube,omitempty"`
	SampledAt   string `json:"sampled_at,omitempty"`
	Joined      string `json:"joined,omitempty"`
}

// page is the answer of GET /v1/appeals.
type page struct {
	Appeals []Answer `json:"appeals"`
	Open    int      `json:"open"` // across all pages
	Late    int      `json:"late"`
	Digest  uint32   `json:"digest,omitempty"` // of a division's open appeals and their offices, in any order
	Next    string   `json:"next,omitempty"`
}

// showAppeals is GET /v1/appeals. It lists all appeals of a person, or the open appeals of a division.
func (h *Handler) showAppeals(w http.ResponseWriter, r *http.Request) error {
	query, visit := r.URL.Query(), web.Visit(r)
	snap := h.Open(r.Context())
	defer snap.Close()
	if query.Get("person") == "" {
		out, err := h.queue(snap, visit, query.Get("division"), query.Get("after"), query.Get("counts") == "true")
		if err != nil {
			return err
		}
		return web.WriteJSON(w, http.StatusOK, out)
	}
	person, err := identity.ParsePerson(query.Get("person"))
	if err != nil {
		return err
	}
	if bad := h.ActFor(visit, person); bad != nil {
		return bad
	}
	var out page
	if out.Appeals, err = Of(snap, visit, person); err != nil {
		return err
	}
	if err := snap.Err(); err != nil {
		return err
	}
	for _, a := range out.Appeals {
		out.count(a.Due != "", a.Late)
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (p *page) count(open, late bool) {
	if open {
		p.Open++
	}
	if late {
		p.Late++
	}
}

// Of returns a person's appeals with their texts. The caller must have checked that v may see the person.
// In enforce mode, an officer sees only appeals whose first or current office is in the officer's
// territory.
func Of(snap *office.Snapshot, v *access.Visit, person identity.Person) ([]Answer, error) {
	all, err := ofPerson(snap, person)
	if err != nil {
		return nil, err
	}
	if core.ByOfficer(v, person) && v.Enforced() {
		all = slices.DeleteFunc(all, func(a Appeal) bool { return !v.Covers(a.Division) && !v.Covers(a.Fact.Division) })
	}
	purposeOf, err := disclosure.ForRequest(snap.Context, snap.Office.Core, v, person)
	if err != nil {
		return nil, err
	}
	return withTexts(snap, disclosure.To(v), purposeOf, person, all, core.ByOfficer(v, person))
}

// ForExport is Of for the person's own export, even if the guardian who takes it is an officer too.
func ForExport(snap *office.Snapshot, response *disclosure.Response, own disclosure.Own, person identity.Person) ([]Answer, error) {
	all, err := ofPerson(snap, person)
	if err != nil {
		return nil, err
	}
	return withTexts(snap, response, own.ForRequest, person, all, false)
}

func withTexts(snap *office.Snapshot, response *disclosure.Response, purposeOf disclosure.RequestPurpose, person identity.Person, all []Appeal, toOffice bool) (_ []Answer, err error) {
	slices.SortFunc(all, compareSortKeys)
	out := make([]Answer, len(all))
	for i, a := range all {
		if out[i], err = a.show(snap, toOffice); err != nil {
			return nil, err
		}
		out[i].Person = person.String() // the document that the caller can name
		out[i].Sealed = a.Fact.KeyID != ""
		if details, err := snap.Office.Vault.Open(a.person(), a.Fact.KeyID, a.Fact.Sealed); err == nil {
			details.Name += a.Fact.Declarant // release 0.1 stored the name in the fact instead
			purpose := purposeOf(disclosure.OpenRequest{Division: a.Division, Closed: a.Closed != nil}, a.Fact.At, details)
			details = response.Disclose(purpose, person, details)
			if details.Note == disclosure.Withheld && out[i].Reference != "" { // the person wrote both
				out[i].Reference = disclosure.Withheld
			}
			out[i].Text, out[i].Declarant = details.Note, details.Name
		}
	}
	return out, nil
}

// queue returns a page of a division's open appeals.
func (h *Handler) queue(snap *office.Snapshot, v *access.Visit, division, after string, onlyCounts bool) (*page, error) {
	if bad := v.As(access.Officer, access.Approver); bad != nil {
		return nil, bad
	}
	if !rules.IsDivision(division) {
		return nil, rest.Invalid("the query names neither a person nor a division", "ask with ?person=p_… or ?division=520103")
	}
	if bad := v.Over(division); bad != nil {
		return nil, bad
	}
	var open []Appeal
	out := &page{Appeals: []Answer{}}
	err := h.eachOpen(snap, division, func(a Appeal) {
		out.count(true, snap.At > a.Due())
		if onlyCounts {
			out.Digest += crc32.ChecksumIEEE(append(a.ID[:], a.Division...))
		} else if a.sortKey() > after {
			open = append(open, a)
		}
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(open, compareSortKeys)
	if len(open) > rest.PageRows {
		open = open[:rest.PageRows]
		out.Next = open[len(open)-1].sortKey()
	}
	people := make([]identity.Person, len(open))
	for i, a := range open {
		answer, err := a.show(snap, core.ByOfficer(v, a.person()))
		if err != nil {
			return nil, err
		}
		people[i] = a.person()
		out.Appeals = append(out.Appeals, answer)
	}
	if bad := v.People(people); bad != nil {
		return nil, bad
	}
	return out, nil
}

// eachOpen calls fn with each open appeal that is assigned to the division or to a lower division.
func (h *Handler) eachOpen(snap *office.Snapshot, division string, fn func(Appeal)) error {
	open, err := h.open.Within(snap.Context, h.Core, snap.Tx, division, readOpen)
	for _, a := range open {
		if !synthetic.Hidden(a.Division, division) {
			fn(a)
		}
	}
	return err
}

// readOpen is the caseload.Reader of appeals.
func readOpen(shard machine.Reader, document displaypb.Person, add func(caseload.Case[Appeal])) {
	Each(shard, document, func(a Appeal) bool {
		if a.Closed == nil {
			add(caseload.Case[Appeal]{Person: a.Fact.Person, Division: a.Division, Value: a})
		}
		return true
	})
}

// sortKey returns an appeal's sort key, which is also the paging cursor. Open urgent appeals sort first, and
// within each class the oldest.
func (a Appeal) sortKey() string {
	class := 1
	if a.urgent() && a.Closed == nil {
		class = 0
	}
	return fmt.Sprintf("%d.%014d.%s", class, a.Fact.At, a.ID)
}

func compareSortKeys(a, b Appeal) int { return strings.Compare(a.sortKey(), b.sortKey()) }

func (a Appeal) show(snap *office.Snapshot, toOffice bool) (Answer, error) {
	f := a.Fact
	out := Answer{
		Appeal: a.ID.String(), Person: a.person().String(), Masked: snap.MaskedOf(a.person()), State: "open", Urgent: a.urgent(),
		Division: a.Division, Reference: f.Reference, At: rest.FormatTime(f.At), MadeAt: f.At,
	}
	if f.Restriction != (displaypb.ID{}) {
		out.Restriction = f.Restriction.String()
	}
	waitedUntil := snap.At
	if a.Closed != nil {
		waitedUntil = a.Closed.At
		out.State, out.AnsweredAt, out.Reason = a.Closed.Outcome.String(), rest.FormatTime(waitedUntil), a.Closed.Reason
	} else {
		out.Due, out.Late = rest.FormatTime(a.Due()), snap.At > a.Due()
	}
	const tenthOfHour = 360_000 // ms
	out.Hours = float64(max(0, waitedUntil-f.At)/tenthOfHour) / 10
	against, err := a.against(snap)
	if err != nil {
		return out, err
	}
	out.Against = targetsOf(snap.Tx.Person(a.person()), against, toOffice)
	out.Above, err = a.officeAbove(snap, against)
	return out, err
}

// targetsOf converts the appealed items to their JSON form. states has the appellant's linked documents,
// starting with the document that has the appeal.
func targetsOf(states []*rules.State, against *displaypb.AppealDetailed, toOffice bool) []Target {
	out, s := []Target{}, states[0]
	for _, document := range states {
		for i := range document.Held {
			if h := &document.Held[i]; slices.ContainsFunc(against.Restrictions, h.Is) {
				out = append(out, Target{
					Kind: "restriction", Restriction: h.ID.String(), Reason: h.Fact.Cause.String(), Level: colour.Level(h.Fact.Level).String(),
					Source: h.Fact.Source, From: rest.FormatTime(h.Fact.From),
				})
				if toOffice {
					out[len(out)-1].Evidence = h.Fact.Evidence
				}
			}
		}
	}
	for _, m := range against.Measures {
		out = append(out, Target{Kind: "measure", Disease: m.Disease, Reason: m.Cause, Source: m.Office, Tube: m.Tube})
	}
	for _, t := range against.Tests {
		out = append(out, Target{Kind: "test", Reason: decisions.DoubtName(t.Doubt), Tube: t.Tube, SampledAt: rest.FormatTime(t.SampledAt)})
	}
	if i := slices.IndexFunc(s.Joins, func(j rules.Join) bool { return slices.Contains(against.Joins, j.ID) }); i >= 0 {
		out = append(out, Target{Kind: "join", Joined: identity.Person(s.Joins[i].Other).String()})
	}
	return out
}
