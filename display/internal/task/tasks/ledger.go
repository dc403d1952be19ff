package tasks

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/taskstore"
	"qianma/internal/domain/synthetic"
)

// Ledger is the response of GET /v1/positives. It has each tube whose result is not negative in exactly one state.
type Ledger struct {
	Division string       `json:"division"`
	Tubes    int          `json:"tubes"` // the sum of all states
	Overdue  int          `json:"overdue"`
	States   []LedgerLine `json:"states"`
	// As in Gaps. A tube that was never read is in no state yet.
	PositivesUnknown bool `json:"positives_unknown,omitempty"`
	TubesToCheck     int  `json:"tubes_to_check,omitempty"`
}

// LedgerLine counts the tubes in one state.
type LedgerLine struct {
	State   string      `json:"state"`
	Tubes   int         `json:"tubes"`
	Overdue int         `json:"overdue"`
	Oldest  *OldestTube `json:"oldest,omitempty"`
}

// OldestTube is the tube that has waited longest in a state with a deadline, and otherwise the first to be reported.
type OldestTube struct {
	Tube     string `json:"tube"`
	Division string `json:"division"`
	Since    string `json:"since"`
}

// Result is a tube whose result for another disease than COVID-19 is not negative.
type Result struct {
	Tube       string
	Division   string // where it was swabbed
	ReportedAt int64
	Tasks      []Task // without their acts applied
}

// ledger serves the accounts of positives.
type ledger struct {
	*Handler
	otherDiseases  func() []Result
	tubes, overdue *prometheus.GaugeVec
}

// LedgerPart is GET /v1/positives, with the metrics of the whole province.
func (h *Handler) LedgerPart(otherDiseases func() []Result) core.Part {
	gauge := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, []string{"state"})
	}
	l := &ledger{
		Handler: h, otherDiseases: otherDiseases,
		tubes:   gauge("qianma_display_positive_tubes", "Tubes whose result is not negative, by their state."),
		overdue: gauge("qianma_display_positive_tubes_overdue", "Positive tubes that have waited over two hours for a call or for their owner."),
	}
	l.publish(newLedger("", nil))
	return core.Part{
		Routes: []web.Route{
			{Pattern: "GET /v1/positives", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.SRE).Within(access.ScopeDivision), Handler: l.show},
		},
		Jobs:    []jobs.Job{{Name: "ledger", Every: 15 * time.Second, Begin: jobs.Single(l.measure)}},
		Metrics: []prometheus.Collector{l.tubes, l.overdue},
	}
}

func (l *ledger) show(w http.ResponseWriter, r *http.Request) error {
	q, err := l.queryOf(r, rest.PageRows)
	if err != nil {
		return err
	}
	c := web.Visit(r).Caller
	isOutsider := c != nil && c.Roles&access.RolesOf(access.Officer, access.Approver) == 0
	if isOutsider { // a village's count could identify somebody
		q.division = core.County(q.division)
	}
	if err := l.board.refresh(r.Context()); err != nil { // so that officers see their own acts
		return err
	}
	out, err := l.read(r.Context(), q.division)
	if err != nil {
		return err
	}
	if isOutsider {
		out.hideTubes()
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

// hideTubes leaves what an SRE needs to answer the alert: the county to call.
func (l *Ledger) hideTubes() {
	for _, line := range l.States {
		if line.Oldest != nil {
			line.Oldest.Tube, line.Oldest.Division = "", core.County(line.Oldest.Division)
		}
	}
}

// measure updates the metrics. A display that cannot count exports none, so that the alert follows the other displays.
func (l *ledger) measure(ctx context.Context) error {
	province, err := l.read(ctx, "")
	if err != nil {
		l.tubes.Reset()
		l.overdue.Reset()
		return err
	}
	l.publish(province)
	return nil
}

func (l *ledger) publish(province *Ledger) {
	for _, line := range province.States {
		l.tubes.WithLabelValues(line.State).Set(float64(line.Tubes))
		if hasDeadline(line.State) {
			l.overdue.WithLabelValues(line.State).Set(float64(line.Overdue))
		}
	}
}

// read returns the ledger of a division. An empty division stands for all real divisions.
func (l *ledger) read(ctx context.Context, division string) (*Ledger, error) {
	wanted := func(own string) bool {
		return (division == "" || colour.Within(own, division)) && !synthetic.Hidden(own, division)
	}
	gaps, snap := l.Gaps(), l.Open(ctx)
	defer snap.Close()
	overdueBefore := snap.At - callWithin.Milliseconds()
	balances, unread, err := l.store.Balances(wanted, overdueBefore)
	if err != nil {
		return nil, err
	}
	for _, result := range l.otherDiseases() {
		entry, err := entryOfResult(snap, &result)
		if err != nil {
			return nil, err
		}
		one := taskstore.Balance{Entry: entry, Oldest: result.Tube, Tubes: 1}
		if entry.Since < overdueBefore {
			one.Old = 1
		}
		if wanted(entry.Division) {
			balances = append(balances, one)
		}
	}
	out := newLedger(division, balances)
	out.PositivesUnknown, out.TubesToCheck = gaps.PositivesUnknown || unread > 0, max(gaps.TubesToCheck, unread)
	return out, snap.Err()
}

func entryOfResult(snap *office.Snapshot, result *Result) (taskstore.Entry, error) {
	entries := []taskstore.Entry{newEntry(stateSettled, result.Division, result.ReportedAt)}
	for _, task := range result.Tasks {
		acts, err := taskOf(snap, taskKey{task.About, task.Person})
		if err != nil {
			return taskstore.Entry{}, err
		}
		task.State, task.Division = acts.State, cmp.Or(acts.Division, task.Division)
		entries = append(entries, entryOf(&task, acts.DoneAt != 0, result.ReportedAt, max(snap.At, task.Since)))
	}
	return slices.MinFunc(entries, comparePressing), nil
}

// newLedger adds up balances by state. It reorders the slice.
func newLedger(division string, balances []taskstore.Balance) *Ledger {
	out := &Ledger{Division: division}
	for _, state := range ledgerStates {
		out.States = append(out.States, LedgerLine{State: state})
	}
	slices.SortFunc(balances, func(a, b taskstore.Balance) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.Oldest, b.Oldest))
	})
	for _, b := range balances {
		line := &out.States[slices.Index(ledgerStates, b.State)]
		if line.Oldest == nil {
			line.Oldest = &OldestTube{Tube: b.Oldest, Division: b.Division, Since: rest.FormatTime(b.Since)}
		}
		line.Tubes += b.Tubes
		out.Tubes += b.Tubes
		if hasDeadline(b.State) {
			line.Overdue += b.Old
			out.Overdue += b.Old
		}
	}
	return out
}
