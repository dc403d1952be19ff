package rounds

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/synthetic"
)

type handler struct {
	*office.Office
	codes     *code.Handler
	outbreaks Outbreaks
}

// Contributor adds notices of rounds to codes.
func Contributor(c *core.Core, declared Outbreaks) code.Contributor {
	b := newBoard(c, declared)
	return code.Contributor{Answer: b.appendAnswer}
}

func Part(o *office.Office, codes *code.Handler, declared Outbreaks) core.Part {
	h, b := handler{o, codes, declared}, newBoard(o.Core, declared)
	officer, desk := access.Only(access.Officer).Within(access.ScopeDivision), access.Only(access.Officer, access.Approver)
	return core.Part{
		Routes: []web.Route{
			{Pattern: "POST /v1/rounds", Class: web.Normal, Access: officer, Handler: office.Write(o, h.declare)},
			{Pattern: "POST /v1/rounds/{round}/end", Class: web.Normal, Access: officer, Handler: office.Write(o, h.end)},
			{Pattern: "POST /v1/rounds/{round}/excuses", Class: web.Normal, Access: officer, Handler: h.excuseBatch},
			{Pattern: "GET /v1/rounds", Class: web.Normal, Access: desk, Handler: h.show},
			{Pattern: "GET /v1/rounds/{round}/progress", Class: web.Normal, Access: desk.Within(access.ScopeDivision), Handler: h.Bulk(h.showProgress)},
			{Pattern: "GET /v1/rounds/{round}/missed", Class: web.Normal, Access: officer, Handler: h.Bulk(h.showMissed)},
		},
		Metrics: []prometheus.Collector{prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "qianma_display_rounds_open", Help: "Rounds of testing that are open now."}, b.countOpen)},
	}
}

var errCatchingUp = problem.New(problem.Unavailable, "this display is catching up, and may not hold all rounds; nothing was done", "try again, or ask another display")

// findRound returns the round whose id is name, including all acknowledged writes.
func (h handler) findRound(ctx context.Context, name string) (r *round, err error) {
	id, err := displaypb.ParseID(name)
	if err != nil {
		return nil, h.Explain(codeUnknown)
	}
	switch err := h.ReadNewest(ctx, shard, func(v machine.View) { r = markLapsed(h.outbreaks.Board.In(v), h.Now(), find(v, id))[0] }); {
	case err != nil || r != nil:
		return r, err
	case h.IsUnknown(shard):
		return nil, errCatchingUp
	}
	return nil, h.Explain(codeUnknown)
}

// The states of a round.
const (
	stateAnnounced = "announced"
	stateOpen      = "open"
	stateUploading = "uploading"
	stateClosed    = "closed" // the people who missed the round can be put on a list
	statePast      = "past"
	stateEnded     = "ended"
)

func (r *round) stateAt(now int64) string {
	switch {
	case r.ended != nil:
		return stateEnded
	case now < r.Opens:
		return stateAnnounced
	case now < r.Closes:
		return stateOpen
	case now < r.Closes+uploadTime:
		return stateUploading
	case now < r.Closes+followUpTime:
		return stateClosed
	}
	return statePast
}

// findActive is like findRound, but refuses a round that is ended or past. It also attaches the request's
// history.
func (h handler) findActive(ctx context.Context, name string) (*round, error) {
	r, err := h.findRound(ctx, name)
	if err != nil {
		return nil, err
	}
	switch r.stateAt(h.Now()) {
	case stateEnded:
		return nil, h.Explain(codeEnded)
	case statePast:
		return nil, h.Explain(codeTooOld)
	}
	r.history = h.historySince(ctx, r.Opens)
	return r, nil
}

// answer is a round as offices see it.
type answer struct {
	Round     string   `json:"round"`
	Title     string   `json:"title"`
	Divisions []string `json:"divisions"`
	Opens     string   `json:"opens"`
	Closes    string   `json:"closes"`
	State     string   `json:"state"`
	Source    string   `json:"source"`
	Operator  string   `json:"operator"`
	Approver  string   `json:"approver"`
	EndedFor  string   `json:"ended_for,omitempty"`
}

func (r *round) answerAt(now int64) answer {
	ended := cmp.Or(r.ended, &displaypb.RoundEnded{})
	return answer{r.id.String(), r.Title, r.divisions, rest.FormatTime(r.Opens), rest.FormatTime(r.Closes), r.stateAt(now), r.Source, r.Operator, r.Approver, ended.Reason}
}

// show is GET /v1/rounds. It lists the rounds that overlap the caller's territory, latest closing first.
func (h handler) show(w http.ResponseWriter, r *http.Request) error {
	if h.IsUnknown(shard) {
		return errCatchingUp
	}
	callersOffice, _ := web.Visit(r).Office("") // an empty office cannot be refused
	now, all := h.Now(), []answer{}
	err := h.ReadNewest(r.Context(), shard, func(v machine.View) {
		for _, round := range slices.Backward(markLapsed(h.outbreaks.Board.In(v), now, closingFrom(v, now-shownTime)...)) {
			isInTerritory := !rules.IsDivision(callersOffice) || round.overlaps(callersOffice)
			if isInTerritory && !synthetic.Hidden(round.Source, callersOffice) {
				all = append(all, round.answerAt(now))
			}
		}
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]answer{"rounds": all})
}
