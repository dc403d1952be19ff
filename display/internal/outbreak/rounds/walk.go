package rounds

import (
	"cmp"
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/pace"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
)

// A request goes through the province's people in steps, until it has seen pagePeople or named rest.PageRows.
const (
	stepPeople = 1000
	pagePeople = 20_000
)

const townshipDigits = 9 // the length of a township's code

// page is one page of the residents who live both in a round's area and in one office's territory.
type page struct {
	Round  answer                      `json:"round"`
	Counts map[string]map[standing]int `json:"counts"` // by township, or by county where a home says no more
	People []duePerson                 `json:"people"`
	AsOf   *string                     `json:"as_of"` // how far the data of both carriers reaches
	Next   string                      `json:"next,omitempty"`

	// The remaining fields are set only by GET /v1/rounds/{round}/missed.
	List    *listOpening `json:"list,omitempty"`
	Row     *listRow     `json:"row,omitempty"`
	Cleared []pendingRow `json:"cleared,omitempty"`
	Unread  []pendingRow `json:"unread,omitempty"` // they stay on the list, since nobody who is taken off comes back
}

// duePerson is a resident who still has to be tested in the round.
type duePerson struct {
	Person string `json:"person"`
	office.Masked
	Division string `json:"division"`
}

// pendingRow is a person's row on a list that is not approved yet.
type pendingRow struct {
	List   string `json:"list"`
	Person string `json:"person"`
}

// walk is the state of one request that scans residents to fill a page.
type walk struct {
	handler
	page
	round       *round
	division    string // of the office
	names       bool
	findsMissed bool // the walk collects the people who missed the round
	after       identity.Person
	now         int64
	asOf        int64
	tx          *core.Tx
	named       []identity.Person
	awaiting    []resident // residents whose county depends on a swab that is not looked up yet
}

func (h handler) openWalk(r *http.Request, names bool) (w *walk, err error) {
	q := r.URL.Query()
	if d := q.Get("division"); d != "" && !rules.IsDivision(d) {
		return nil, rest.Explain(rules.CodeDivision)
	}
	division, bad := web.Visit(r).Office(q.Get("division"))
	if bad != nil {
		return nil, bad
	}
	w = &walk{handler: h, division: division, names: names, now: h.Now()}
	if w.round, err = h.findActive(r.Context(), r.PathValue("round")); err != nil {
		return nil, err
	}
	if !rules.IsDivision(division) || colour.Within(w.round.Source, division) { // offices above make the same list as the round's own
		w.division = w.round.Source
	}
	w.page = page{Round: w.round.answerAt(w.now), Counts: map[string]map[standing]int{}, People: []duePerson{}}
	w.after, err = h.parseCursor(q.Get("after"))
	return w, err
}

// showProgress is GET /v1/rounds/{round}/progress.
func (h handler) showProgress(out http.ResponseWriter, r *http.Request) error {
	w, err := h.openWalk(r, r.URL.Query().Get("names") == "true")
	if err != nil {
		return err
	}
	if err := w.run(r.Context()); err != nil {
		return err
	}
	return w.write(out, r)
}

// showMissed is GET /v1/rounds/{round}/missed.
func (h handler) showMissed(out http.ResponseWriter, r *http.Request) error {
	w, err := h.openWalk(r, true)
	if err != nil {
		return err
	}
	if w.findsMissed = true; w.Round.State != stateClosed {
		return h.Explain(codeNotOver)
	}
	if err := w.run(r.Context()); err != nil {
		return err
	}
	if w.asOf < w.round.Closes+uploadTime {
		return h.Explain(codeBehind)
	}
	w.List, w.Row = w.round.listOf(w.division)
	return w.write(out, r)
}

func (w *walk) write(out http.ResponseWriter, r *http.Request) error {
	if len(w.named) > 0 {
		web.Visit(r).Did("shown as untested in "+w.round.reference(), w.named...)
	}
	w.AsOf = rest.OptionalTime(w.asOf)
	return web.WriteJSON(out, http.StatusOK, &w.page)
}

// decisionsAsOf returns the time up to which this replica has both carriers' decisions, or 0 if that is
// unknown.
func (h handler) decisionsAsOf() int64 {
	at := h.Now()
	for s := range h.Proposer.Shards() {
		b := h.BasisOf(s)
		at = min(at, b.AsOf, cmp.Or(b.OthersAsOf, at))
	}
	return at
}

func (w *walk) run(ctx context.Context) (err error) {
	w.asOf, w.tx = w.decisionsAsOf(), w.Begin(ctx)
	defer func() { err = cmp.Or(err, w.tx.Close(), w.round.history.err) }()
	read := w.readProvince
	if rules.IsDivision(w.division) && core.NamesCounty(w.division) {
		read = w.readCounty
	}
	if done, err := read(ctx); done || err != nil {
		return err
	}
	key, sealed := w.Vault.SealBytes(cursorName, w.after[:])
	w.Next = key + "." + base64.RawURLEncoding.EncodeToString(sealed)
	return nil
}

func (w *walk) readProvince(ctx context.Context) (done bool, err error) {
	pacer := pace.Loop{Share: jobs.ScanShare}
	take := func(who *rules.Entry, e *code.Evaluation) {
		_ = pacer.Next(ctx)
		w.addResident(who, e)
	}
	for seen := 0; seen < pagePeople && len(w.People) < rest.PageRows; seen += stepPeople {
		n, last, err := w.codes.EvaluateAll(ctx, w.after, stepPeople, w.RuleSets.Active(w.now), source.Full, w.now, take)
		w.placeBySwabs(ctx)
		if w.after = last; err != nil || n < stepPeople {
			return true, err
		}
	}
	return false, nil
}

// readCounty evaluates only the people who may live in the round, or stand on its list.
func (w *walk) readCounty(ctx context.Context) (done bool, err error) {
	state := w.NewState()
	people := code.Selection{County: core.County(w.division), After: w.after, Selects: func(who *rules.Entry) bool {
		if here := w.mayLiveHere(who); here || !w.findsMissed {
			return here
		}
		who.Fill(&state)
		return slices.ContainsFunc(state.Waiting, func(row rules.Held) bool { return row.Fact.Reference == w.round.reference() })
	}}
	for !people.PageFull(pagePeople) && len(w.People) < rest.PageRows {
		err := w.codes.EvaluateSelected(ctx, &people, w.now, w.addResident)
		if w.placeBySwabs(ctx); err != nil || people.Done() {
			return true, err
		}
	}
	w.after = people.After
	return false, nil
}

func (w *walk) concerns(home string) bool {
	return w.round.overlaps(home) && colour.Within(home, w.division)
}

// mayLiveHere rules out most of the province by the entry alone.
func (w *walk) mayLiveHere(who *rules.Entry) bool {
	appliedElsewhere := who.Applied && !who.Elsewhere && !w.concerns(who.Division) && residence.IsHome(w.Core, who.Division)
	return who.Division != "" && !appliedElsewhere
}

// cursorName is the vault's name for page cursors. A cursor is encrypted, because it may be the pseudonym of a
// person outside the caller's territory.
const cursorName = "cursor of a round"

func (h handler) parseCursor(text string) (after identity.Person, err error) {
	if text == "" {
		return after, nil
	}
	key, encoded, _ := strings.Cut(text, ".")
	raw, err := base64.RawURLEncoding.DecodeString(encoded)
	if err == nil {
		raw, err = h.Vault.OpenBytes(cursorName, key, raw)
	}
	if err != nil || len(raw) != len(displaypb.Person{}) {
		return after, rest.Invalid("after is not the next of an earlier answer", "begin without after, and then send each next as it came")
	}
	return identity.Person(raw), nil
}
