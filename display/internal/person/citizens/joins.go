package citizens

import (
	"bytes"
	"net/http"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// pairInput is the body of POST /v1/joins and /v1/partings: two documents, and who signs the decision.
type pairInput struct {
	rest.Who
	Other    rest.Who `json:"other"`
	Evidence string   `json:"evidence"`
	Operator string   `json:"operator"`
	Approver string   `json:"approver"`
	Source   string   `json:"source"`
	At       web.Time `json:"at"`
}

// Doubtful reports whether either number cannot be right.
func (p *pairInput) Doubtful() bool { return p.Who.Doubtful() || p.Other.Doubtful() }

// preparePair signs the request, and adds both documents' counties to its responsible offices. It returns
// the two pseudonyms in ascending order, so that either order in the request gives the same fact, and
// swaps in.Who and in.Other to match.
func (h *Handler) preparePair(req *office.Request, in *pairInput) (one, other displaypb.Person, err error) {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return one, other, err
	}
	if bad := req.Source(&in.Source); bad != nil {
		return one, other, bad
	}
	p, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return one, other, bad
	}
	q, _, bad := h.Identify(&in.Other)
	if bad != nil {
		return one, other, bad
	}
	if p == q {
		return one, other, rest.Explain(rules.CodeJoin)
	}
	if bytes.Compare(p[:], q[:]) > 0 {
		p, q, in.Who, in.Other = q, p, in.Other, in.Who
	}
	if _, err = req.ConcernsDocument(p, in.Document, in.Source); err == nil {
		_, err = req.ConcernsDocument(q, in.Other.Document, in.Source)
	}
	return displaypb.Person(p), displaypb.Person(q), err
}

// link is POST /v1/joins. It records that two documents belong to one person.
func (h *Handler) link(req *office.Request, in *pairInput) error {
	one, other, err := h.preparePair(req, in)
	if err != nil {
		return err
	}
	if req.IsSynthetic(identity.Person(one), in.Document) != req.IsSynthetic(identity.Person(other), in.Other.Document) {
		return rest.Invalid("one document belongs to an invented person of a drill; nothing was done",
			"check the numbers: no real resident number begins with 5298; have the site correct a mistyped swab")
	}
	f := &displaypb.Joined{
		Person: one, Other: other, Evidence: in.Evidence, Operator: in.Operator, Approver: in.Approver, Source: in.Source, At: rest.TimeOr(in.At, req.At),
		Owned: min(h.Version(h.ShardOf(identity.Person(one))), h.Version(h.ShardOf(identity.Person(other)))) >= rulesV6,
	}
	if h.Awaits(f) && isLinked(req, one, other) && isLinked(req, other, one) { // a second join would survive a pending parting of the first
		return req.SubmitDuplicate(h.RowOf(f))
	}
	if h.Awaits(f) && wasUnlinked(req, one, other) {
		f.At = max(f.At, req.At) // otherwise f could be identical to the parted join, and have no effect
	}
	return h.submitBoth(req, in, one, other, f)
}

// wasUnlinked reports whether document's record has a parted join with other.
func wasUnlinked(req *office.Request, document, other displaypb.Person) bool {
	return slices.ContainsFunc(req.StateOf(identity.Person(document)).Joins, func(j rules.Join) bool { return j.Other == other && j.Parted })
}

// Recheck is the office.Check for a join. It refuses a join if an identical proposal has since been
// approved and parted, because the join would have no effect. It also refuses a join that would carry a
// drill's restriction over to a real person.
func Recheck(snap *office.Snapshot, facts []displaypb.Body) error {
	for _, fact := range facts {
		f, ok := fact.(*displaypb.Joined)
		if !ok {
			continue
		}
		id := stored.JoinID(*f, displaypb.ID{})
		if slices.ContainsFunc(snap.StateOf(identity.Person(f.Person)).Joins, func(j rules.Join) bool { return j.ID == id && j.Parted }) {
			return office.Outdated("the same join was approved and parted")
		}
		if snap.IsSynthetic(identity.Person(f.Person), nil) != snap.IsSynthetic(identity.Person(f.Other), nil) {
			return office.Outdated("one document has turned out to belong to an invented person of a drill")
		}
	}
	return nil
}

// isLinked reports whether document's record has a join with other that is not parted.
func isLinked(req *office.Request, document, other displaypb.Person) bool {
	return slices.ContainsFunc(req.StateOf(identity.Person(document)).Joins, func(j rules.Join) bool { return j.Other == other && !j.Parted })
}

// unlink is POST /v1/partings. It unlinks two documents. The office that linked them is among the
// responsible offices.
func (h *Handler) unlink(req *office.Request, in *pairInput) error {
	one, other, err := h.preparePair(req, in)
	if err != nil {
		return err
	}
	f := &displaypb.Parted{Person: one, Other: other, Evidence: in.Evidence, Operator: in.Operator, Approver: in.Approver, Source: in.Source, At: rest.TimeOr(in.At, req.At)}
	for _, j := range req.StateOf(identity.Person(one)).Joins {
		if j.Other == other && len(f.Joins) < rules.MaxNamed {
			f.Joins = append(f.Joins, j.ID)
			if !j.Parted && j.Source != "" {
				req.Offices = append(req.Offices, j.Source)
			}
		}
	}
	if len(f.Joins) == 0 {
		return rest.Explain(rest.CodeJoinUnknown)
	}
	req.Doubt = "" // no warning: a mistyped number is a normal reason to unlink
	slices.SortFunc(f.Joins, func(a, b displaypb.ID) int { return bytes.Compare(a[:], b[:]) })
	if h.Awaits(f) && !isLinked(req, one, other) && !isLinked(req, other, one) {
		return req.SubmitDuplicate(h.RowOf(f))
	}
	return h.submitBoth(req, in, one, other, f)
}

// submitBoth commits or proposes f in the shards of both documents, and writes the response.
func (h *Handler) submitBoth(req *office.Request, in *pairInput, one, other displaypb.Person, f displaypb.Body) error {
	rows := []office.Row{h.RowOf(f), h.RowOf(f)}
	rows[1].Shard = h.ShardOf(identity.Person(other))
	if h.Awaits(f) {
		if rows[0].Shard == rows[1].Shard {
			rows = rows[:1]
		}
		return req.Propose(rows, req.DocumentFact(identity.Person(one), in.Document), req.DocumentFact(identity.Person(other), in.Other.Document))
	}
	if rows[0].Shard == rows[1].Shard {
		return req.SubmitOne(rows[0])
	}
	sent, receipts, err := req.Send(rows)
	if err != nil {
		return err
	}
	outcomes := sent.Outcomes
	if bad := outcomes[0].Problem; bad != nil {
		return bad
	}
	answer := receipts[0]
	answer.Rows = []machine.Row{mergeOutcomes(outcomes)}
	return req.WriteOne(answer)
}

// mergeOutcomes returns one result for a fact that was sent to several shards. The fact is rejected if any shard
// rejected it, and a duplicate only if every shard had it.
func mergeOutcomes(outcomes []web.Outcome) machine.Row {
	merged := outcomes[0]
	for _, out := range outcomes[1:] {
		if out.Status == machine.Rejected || merged.Status == machine.Duplicate {
			merged = out
		}
	}
	return machine.Row{Status: merged.Status, Code: merged.Code}
}

// joinAnswer is the JSON form of a join.
type joinAnswer struct {
	ID     string `json:"id"`
	Other  string `json:"other"`
	Parted bool   `json:"parted"`
	Source string `json:"source,omitempty"`
}

// showJoins is GET /v1/joins. It lists the documents that are linked to a given document.
func (h *Handler) showJoins(w http.ResponseWriter, r *http.Request) error {
	person, err := code.PersonOf(r)
	if err != nil {
		return err
	}
	snap := h.Open(r.Context())
	defer snap.Close()
	s := snap.StateOf(person)
	out := struct {
		Person  string       `json:"person"`
		Persons []string     `json:"persons"` // all documents that are linked directly or indirectly
		Whole   bool         `json:"whole"`   // Persons is complete: all links were read, within the limit for a code
		Joins   []joinAnswer `json:"joins"`
	}{Person: person.String(), Persons: []string{}, Joins: []joinAnswer{}}
	for _, j := range s.Joins {
		out.Joins = append(out.Joins, joinAnswer{j.ID.String(), identity.Person(j.Other).String(), j.Parted, j.Source})
	}
	found := h.Joined(person, s, h.BasisOf(h.ShardOf(person)))
	for _, p := range found.Persons {
		out.Persons = append(out.Persons, p.String())
	}
	out.Whole = !found.Cut && found.Basis.Known()
	if err := snap.Err(); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}
