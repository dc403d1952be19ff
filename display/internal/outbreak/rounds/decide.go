package rounds

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

type callInput struct {
	office.Signers
	Title     string   `json:"title"`
	Divisions []string `json:"divisions"`
	Opens     web.Time `json:"opens"`
	Closes    web.Time `json:"closes"`
}

// declare is POST /v1/rounds.
func (h handler) declare(req *office.Request, in *callInput) error {
	if err := in.Sign(req); err != nil {
		return err
	}
	if len(in.Divisions) == 0 {
		in.Divisions = []string{in.Source}
	}
	if len(in.Divisions) > divisionsMax {
		return h.Explain(codeDivisions)
	}
	for _, d := range in.Divisions {
		if bad := req.Recipient(d); bad != nil && !residence.IsOfRehearsal(d) {
			return bad
		}
	}
	slices.Sort(in.Divisions)
	f := &displaypb.RoundCalled{
		Title: strings.TrimSpace(in.Title), Divisions: strings.Join(slices.Compact(in.Divisions), " "), Opens: rest.TimeOr(in.Opens, 0), Closes: rest.TimeOr(in.Closes, 0),
		Source: in.Source, Operator: in.Operator, Approver: in.Approver, At: req.At,
	}
	row, id := h.RowIn(shard, f), idOf(f).String()
	if existing, err := h.findRound(req.Context, id); err == nil && existing.ended == nil {
		return req.SubmitDuplicate(row)
	} else if err == nil {
		return h.Explain(codeEnded)
	}
	declared, err := h.outbreaks.Board.Newest(req.Context)
	if err != nil {
		return err
	}
	if !roundOf(f, idOf(f)).hasOutbreak(declared, req.At) {
		return h.Explain(codeNoOutbreak)
	}
	row.Location = "/v1/rounds/" + id + "/progress"
	return req.SubmitOne(row)
}

type endInput struct {
	office.Signers
	Reason string `json:"reason"`
}

// end is POST /v1/rounds/{round}/end.
func (h handler) end(req *office.Request, in *endInput) error {
	if err := in.Sign(req); err != nil {
		return err
	}
	r, err := h.findRound(req.Context, req.HTTP.PathValue("round"))
	if err != nil {
		return err
	}
	row := h.RowIn(shard, &displaypb.RoundEnded{
		Round: r.id, Title: r.Title, Divisions: r.Divisions, Source: r.Source, Reason: in.Reason, Operator: in.Operator, Approver: in.Approver, At: req.At,
	})
	if r.ended != nil {
		return req.SubmitDuplicate(row)
	}
	return req.SubmitOne(row)
}

type excuseInput struct {
	rest.Who
	office.Signers
	Reason string `json:"reason"`
}

// excuseBatch is POST /v1/rounds/{round}/excuses.
func (h handler) excuseBatch(w http.ResponseWriter, httpReq *http.Request) error {
	var roundErr error
	loadRound := sync.OnceValues(func() (*round, error) { return h.findActive(httpReq.Context(), httpReq.PathValue("round")) })
	req, rows, err := office.ReadBatch(h.Office, w, httpReq, office.Bulk, func(req *office.Request, in *excuseInput) office.Row {
		if err := in.Sign(req); err != nil {
			return office.Refused(problem.From(err))
		}
		r, err := loadRound()
		if roundErr = err; err != nil {
			return office.Row{}
		}
		return h.excuseRow(req, r, in)
	})
	if err := cmp.Or(err, roundErr); err != nil {
		return err
	}
	return req.Submit(rows)
}

func (h handler) excuseRow(req *office.Request, r *round, in *excuseInput) office.Row {
	p, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return office.Refused(bad)
	}
	f := &displaypb.RoundExcused{
		Person: displaypb.Person(p), Round: r.id, Title: r.Title, Until: r.Closes + followUpTime, Reason: in.Reason,
		Source: in.Source, Operator: in.Operator, Approver: in.Approver, At: req.At,
	}
	if code := r.checkExcuse(req.Snapshot, f); code != "" {
		return office.Refused(h.Explain(code))
	}
	if v, err := req.ViewOf(p); err == nil && isExcused(v, f.Person, r.id) {
		return office.Held()
	}
	return h.RowOf(f)
}

// checkExcuse returns the error code for an excuse that is not allowed, or "". A failed read is recorded in
// snap.
func (r *round) checkExcuse(snap *office.Snapshot, f *displaypb.RoundExcused) string {
	states, views := map[identity.Person]*rules.State{}, map[displaypb.Person]machine.Reader{}
	isListed := false
	for _, document := range snap.Documents(identity.Person(f.Person)) {
		if v, err := snap.ViewOf(document); err == nil {
			s := snap.Office.NewState()
			s.Read(v, displaypb.Person(document))
			states[document], views[displaypb.Person(document)] = &s, v
			isListed = isListed || slices.ContainsFunc(s.Held, func(h rules.Held) bool { return h.Fact.Reference == r.reference() && core.InForce(&h, snap.At) })
		}
	}
	sources := residence.Read(snap.Office.Core, func(p displaypb.Person) machine.Reader { return views[p] }, maps.All(states), latest)
	isOwn := func(home residence.Home) bool {
		return r.overlaps(home.Division) && access.Above(f.Source, home.Division)
	}
	switch {
	case !slices.ContainsFunc(sources.Homes(), isOwn):
		return codeNotOwed
	case isListed:
		return codeListed
	}
	return ""
}

// Recheck refuses the approval of a round whose outbreak has ended, and of excuses of people who have been listed,
// or have moved, since they were proposed.
func Recheck(o Outbreaks) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error { return recheck(o, snap, facts) }
}

func recheck(o Outbreaks, snap *office.Snapshot, facts []displaypb.Body) (err error) {
	var r *round
	for _, fact := range facts {
		switch f := fact.(type) {
		case *displaypb.RoundCalled:
			declared, err := o.Board.Newest(snap.Context)
			if err != nil {
				return err
			}
			if !roundOf(f, idOf(f)).hasOutbreak(declared, snap.At) {
				return office.Outdated("the outbreak of COVID-19 for which the round was proposed has ended")
			}
		case *displaypb.RoundExcused:
			if r == nil { // all excuses in a proposal are for the same round
				if r, err = (handler{Office: snap.Office, outbreaks: o}).findRound(snap.Context, f.Round.String()); err != nil {
					return err
				}
			}
			if r.checkExcuse(snap, f) != "" {
				return office.Outdated("somebody on it has moved away, or has been listed for the round and needs a release")
			}
		}
	}
	return nil
}
