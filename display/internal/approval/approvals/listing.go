package approvals

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/synthetic"
)

const (
	// pageSize is the maximum number of proposals in a response.
	pageSize = 500
	// ownHistory is how far back a proposer's own proposals are listed, in milliseconds.
	ownHistory = int64(30 * 24 * time.Hour / time.Millisecond)
)

type page struct {
	Proposals []proposalJSON `json:"proposals"`
	Next      string         `json:"next,omitempty"` // cursor for ?after=; empty on the last page
}

// position is a proposal's sort key in a listing, and serves as the paging cursor.
type position struct {
	at int64
	id string
}

func (p position) compare(o position) int {
	return cmp.Or(cmp.Compare(p.at, o.at), strings.Compare(p.id, o.id))
}

func (p position) String() string { return strconv.FormatInt(p.at, 10) + "." + p.id }

// listQuery holds the query parameters of GET /v1/approvals.
type listQuery struct {
	after       position // the zero position starts at the beginning
	limit       int
	mine, forMe bool
}

func parseListQuery(values url.Values) (q listQuery, err error) {
	q = listQuery{limit: pageSize, mine: values.Get("mine") == "true", forMe: values.Get("for_me") == "true"}
	if s := values.Get("limit"); s != "" {
		if q.limit, err = strconv.Atoi(s); err != nil || q.limit < 1 || q.limit > pageSize {
			return q, problem.New(problem.Invalid, "limit is not a number from 1 to 500", "send one, or leave it out")
		}
	}
	if s := values.Get("after"); s != "" {
		at, id, _ := strings.Cut(s, ".")
		q.after.id = id
		if q.after.at, err = strconv.ParseInt(at, 10, 64); err != nil {
			return q, errBadCursor
		}
	}
	return q, nil
}

var errBadCursor = problem.New(problem.Invalid, "after is not a place in this listing", "send next of the answer before, as it is")

// list is GET /v1/approvals. By default it lists the waiting proposals in the caller's territory.
// ?mine=true lists the caller's own proposals instead, and ?proposal= selects a single proposal.
func (s viewer) list(w http.ResponseWriter, r *http.Request) error {
	q, err := parseListQuery(r.URL.Query())
	if err != nil {
		return err
	}
	out := page{Proposals: []proposalJSON{}}
	if id := r.URL.Query().Get("proposal"); id != "" {
		err = s.addByID(r, id, &out)
	} else {
		err = s.fillPage(r, q, &out)
	}
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// addByID adds the proposal with the given id to out, if it is waiting or contested and the caller may see it.
func (s viewer) addByID(r *http.Request, id string, out *page) error {
	p, err := s.lookUp(r.Context(), id)
	if err != nil || p == nil {
		return err
	}
	open := p.state == waiting || p.state == contested
	if !open || !mayView(web.Visit(r), p) {
		return nil
	}
	entry, err := s.fullView(r, p, "")
	out.Proposals = append(out.Proposals, entry)
	return err
}

// fillPage adds up to q.limit proposals that the caller may see to out.
func (s viewer) fillPage(r *http.Request, q listQuery, out *page) error {
	ctx, visit := r.Context(), web.Visit(r)
	release, err := s.cfg.AcquireBulk(ctx)
	if err != nil {
		return err
	}
	defer release()
	return s.read(ctx, func(v view) error {
		positions := s.positions(v, q, access.Proven+visit.Caller.Principal)
		for i, pos := range positions {
			if len(out.Proposals) == q.limit {
				out.Next = positions[i-1].String()
				break
			}
			p, err := s.find(ctx, v, pos.id)
			if err != nil {
				return err
			}
			if p == nil || !mayView(visit, p) {
				continue
			}
			if !q.mine && isHiddenSynthetic(visit, p) {
				continue
			}
			if !q.mine && !s.needsDecision(ctx, p) {
				continue
			}
			if idle, err := s.changesNothing(ctx, visit, p); err != nil {
				return err
			} else if idle {
				continue
			}
			entry, err := s.briefView(ctx, visit, p)
			if err != nil {
				return err
			}
			if entry.MayApprove || !q.forMe {
				out.Proposals = append(out.Proposals, entry)
			}
		}
		return nil
	})
}

// isHiddenSynthetic reports whether a proposal concerns only synthetic offices, and the caller's office is real.
// A drill that stops between proposing and approving must leave no work for real approvers.
func isHiddenSynthetic(v *access.Visit, p *proposal) bool {
	shown := func(office string) bool { return !synthetic.Hidden(office, v.Home()) }
	return len(p.offices) > 0 && !slices.ContainsFunc(p.offices, shown)
}

// needsDecision reports whether a proposal waits, and is neither erased nor moot.
func (s viewer) needsDecision(ctx context.Context, p *proposal) bool {
	return p.state == waiting && !s.cfg.Erased.HidesAll(p.facts) && !s.cfg.Moot(ctx, p.facts)
}

// changesNothing reports whether a proposal waits, and its approval would decide nothing.
func (s viewer) changesNothing(ctx context.Context, v *access.Visit, p *proposal) (bool, error) {
	if p.state != waiting || p.count != 0 {
		return false, nil
	}
	if p.listRow == nil || !v.Enforced() {
		return true, nil
	}
	renews, err := s.cfg.Lists.Renews(ctx, p.list)
	return !renews, err
}

// positions returns the sorted candidates for a listing, starting after the query's cursor. They are the
// proposals that may be waiting, oldest first, or with q.mine the caller's proposals, newest first.
func (s viewer) positions(v view, q listQuery, caller string) (all []position) {
	order, seen := position.compare, map[string]bool{}
	if q.mine {
		order = func(a, b position) int { return b.compare(a) }
	}
	for _, src := range s.sources {
		ids := src.waitingSince(v, max(q.after.at, s.now()-proposalLifetime+1))
		if q.mine {
			ids = src.madeBy(v, caller, s.now()-ownHistory)
		}
		for id, at := range ids {
			if p := (position{at, id}); !seen[id] && (q.after == position{} || order(p, q.after) > 0) {
				seen[id], all = true, append(all, p)
			}
		}
	}
	slices.SortFunc(all, order)
	return all
}
