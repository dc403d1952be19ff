package restrictions

import (
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// maxReleased limits the people whom one POST /v1/releases/matching can free.
const maxReleased = 200_000

// ReleaseResult is the response of POST /v1/releases/matching. A failure for one person does not stop the
// release of the others.
type ReleaseResult struct {
	People   int              `json:"people"` // number of people who match
	Released int              `json:"released"`
	Failed   []releaseFailure `json:"failed"`
	// Waiting are the proposals that another person has to approve, where access is enforced.
	Waiting []string `json:"waiting,omitempty"`
}

type releaseFailure struct {
	Person  string `json:"person"`
	Code    string `json:"code"`
	Message string `json:"message"`
}

type releaseMatchingInput struct {
	Release
	Match  restrictionFilter `json:"match"`
	People *int              `json:"people"`
}

// releaseMatching is POST /v1/releases/matching. It releases everybody who matches a filter. The request
// must state how many people that is. Without that number, it only counts them.
func (h *Handler) releaseMatching(req *office.Request, in *releaseMatchingInput) error {
	if bad := req.Source(&in.Source); bad != nil {
		return bad
	}
	if err := in.Match.compile(h.Hasher); err != nil {
		return err
	}
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	if in.People != nil && !rules.TwoPeople(in.Operator, in.Approver) {
		return rest.Explain(rules.CodeTwoPeople)
	}
	releaseSlot, err := h.AcquireBulkSlot(req.Context)
	if err != nil {
		return err
	}
	defer releaseSlot()
	people, err := h.findMatches(req, &in.Match)
	if err != nil {
		return err
	}
	for _, match := range people {
		if bad := req.CheckSynthetic(match.person, nil, in.Source); bad != nil {
			return bad
		}
	}
	out := ReleaseResult{People: len(people), Failed: []releaseFailure{}}
	if in.People != nil {
		if *in.People != len(people) {
			return problem.New(rest.CodeRowsDiffer, rest.People(len(people))+" would be freed, and "+rest.People(*in.People)+" are approved", "look who it is with GET /v1/restricted, and send the number that is right")
		}
		if err := h.releaseAll(req, &in.Release, people, &out); err != nil {
			return err
		}
	}
	return web.WriteJSON(req.Writer, http.StatusOK, &out)
}

// findMatches returns, by document, the restrictions that match the filter and that the caller may release.
func (h *Handler) findMatches(req *office.Request, m *restrictionFilter) (out []documentIDs, err error) {
	m.filter.Coming = true
	if req.Visit.Waits() {
		m.filter.Under = req.Visit.Home()
		// The list of an office above the caller's may have rows of the caller's own.
		if l := h.Lists.Opening(m.filter.List); l != nil && !access.Above(l.Source, m.filter.Under) {
			if bad := req.Visit.Over(l.Source); bad != nil {
				return nil, bad
			}
		}
	}
	_, err = h.roster.Find(req.Context, m.filter, identity.Person{}, roster.Everybody, func(f *roster.Found) bool {
		ids := documentIDs{person: f.Person}
		for i := range f.Fitting[:min(len(f.Fitting), rules.MaxNamed/2)] {
			ids.ids = append(ids.ids, f.Fitting[i].ID)
		}
		out = append(out, ids)
		return len(out) <= maxReleased
	})
	if len(out) > maxReleased {
		err = problem.New(problem.TooLarge, "more than "+rest.People(maxReleased)+" are meant", "free them division by division")
	}
	return out, err
}

// chunkKey derives the idempotency key for one chunk of a request. The key includes the restrictions' ids,
// so a retry that matches other restrictions creates a new proposal.
func chunkKey(key [16]byte, chunk []documentIDs) [16]byte {
	all := key[:]
	for _, p := range chunk {
		for _, id := range p.ids {
			all = append(all, id[:]...)
		}
	}
	return displaypb.IDOf(all)
}

// releaseAll commits the releases, MaxRows at a time.
func (h *Handler) releaseAll(req *office.Request, in *Release, people []documentIDs, out *ReleaseResult) error {
	requested := req.Options
	for chunk := range slices.Chunk(people, rest.MaxRows) {
		req.Options = web.Options{Ack: machine.Committed}
		if requested.HasKey && req.Visit.Waits() { // only proposals need a key: people who are already released do not match a retry
			req.Options.HasKey, req.Options.Key, req.Options.Body = true, chunkKey(requested.Key, chunk), requested.Body
		}
		snap := h.Open(req.Context)
		rows := make([]office.Row, len(chunk))
		for i, p := range chunk {
			rows[i] = combineRows(releaseRows(snap, in, p.person, p.ids))
		}
		snap.Close()
		if snap.Err() != nil {
			return snap.Err()
		}
		sent, _, err := req.SendAll(rows)
		if err != nil {
			return err // a retry releases the remaining people
		}
		out.add(sent, chunk)
	}
	return nil
}

// add counts the outcomes of one chunk of releases. sent.Outcomes is parallel to chunk.
func (out *ReleaseResult) add(sent approvals.Proposed, chunk []documentIDs) {
	if sent.ID != "" {
		out.Waiting = append(out.Waiting, sent.ID)
	}
	for i, o := range sent.Outcomes {
		if o.Code == approvals.CodeAwaits {
			continue
		}
		if o.Status == machine.Accepted || o.Status == machine.Duplicate {
			out.Released++
			continue
		}
		p := o.Problem
		if p == nil {
			p = rest.Explain(o.Code)
		}
		out.Failed = append(out.Failed, releaseFailure{chunk[i].person.String(), string(p.Code), p.Message})
	}
}
