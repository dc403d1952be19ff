package figures

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	calendar "qianma/internal/domain/moment"
	"qianma/internal/domain/synthetic"
)

// The evening report compares who was restricted at two closing times, 24 hours apart, and says why people
// were added or freed. In this file and tally.go, an edition is the report for one closing time.
//
// Editions are not stored. Each side is computed from the facts that are dated up to its closing time. So
// an edition can be requested again later, and its "last" equals the previous edition's "now".

const (
	editionHour  = 18 // the default closing time
	editionEvery = 24 * time.Hour
)

// edition is a parsed request for one page of a report.
type edition struct {
	at       int64 // the closing time, in Unix ms
	division string
	after    identity.Person
	cursors  cursors
}

func (h *Handler) editionOf(q url.Values, c cursors) (e edition, err error) {
	at, err := h.closingTime(q)
	if err != nil {
		return e, err
	}
	e.at, e.division = at.UnixMilli(), q.Get("division")
	if e.division != "" && !rules.IsDivision(e.division) {
		return e, rest.Explain(rules.CodeDivision)
	}
	e.cursors = c
	e.after, err = c.parse(q.Get("after"))
	return e, err
}

// closingTime returns the time in the parameter edition, or else when the clock last showed the closing hour.
func (h *Handler) closingTime(q url.Values) (_ time.Time, err error) {
	hour := editionHour
	if s := q.Get("hour"); s != "" {
		if hour, err = strconv.Atoi(s); err != nil || hour < 0 || hour > 23 {
			return time.Time{}, rest.Invalid("the hour is not one of a day", "send hour=0 to hour=23")
		}
	}
	now := h.Clock.Now().In(calendar.Zone)
	at := time.Date(now.Year(), now.Month(), now.Day(), hour, 0, 0, 0, calendar.Zone)
	if at.After(now) {
		at = at.AddDate(0, 0, -1)
	}
	if s := q.Get("edition"); s != "" {
		if at, err = time.Parse(time.RFC3339, s); err != nil || at.After(now) {
			return time.Time{}, rest.Invalid("the edition is not a time that has passed", "send edition as an earlier answer gives it, or hour alone for the newest")
		}
	}
	return at, nil
}

// Lengths of division codes.
const countyDigits, townshipDigits = 6, 9

// place returns the division of the report's line for somebody who lives in division. A county's report has
// a line for each township, and a wider report for each county. ok is false if the report does not cover
// the division.
func (e *edition) place(division string) (line string, ok bool) {
	if synthetic.Hidden(division, e.division) {
		return "", false
	}
	if e.division == "" {
		return core.County(division), true
	}
	if division == "" || !colour.Within(division, e.division) {
		return "", false
	}
	if strings.HasSuffix(e.division[:countyDigits], "00") { // the code of a city or province
		return core.County(division), true
	}
	return division[:min(len(division), townshipDigits)], true
}

// Work counts a division's open tasks or appeals of one kind.
type Work struct {
	Division string `json:"division"`
	Kind     string `json:"kind"` // appeals, leads, tests, endings
	Open     int    `json:"open"`
	Overdue  int    `json:"overdue"` // included in Open
	Returned int    `json:"returned"`
}

// showReport is GET /v1/reports/evening.
func (h *Handler) showReport(w http.ResponseWriter, r *http.Request) error {
	e, err := h.editionOf(r.URL.Query(), h.cursorsOf(r))
	if err != nil {
		return err
	}
	t, shown := newTally(e.at-editionEvery.Milliseconds(), e.at), disclosureOf(r)
	if shown.wantsExact && e.division != "" && shown.visit.Enforced() && !shown.visit.Covers(e.division) {
		return problem.New(problem.ScopeForbidden, "exact counts are for the territory of your access token, and this division is not within it", "ask for your own division, or without exact for counts that are rounded down to tens")
	}
	next, err := h.tallyPeople(r.Context(), &e, t)
	if err != nil {
		return err
	}
	out := struct {
		Edition string       `json:"edition"`
		Last    string       `json:"last"`
		Next    string       `json:"next,omitempty"`
		Lines   []ReportLine `json:"lines"`
		Work    []Work       `json:"work"`
		tasks.Gaps
	}{Edition: rest.FormatTime(t.edition), Last: rest.FormatTime(t.last), Next: next, Lines: shown.roundLines(t.sorted()), Work: []Work{}}
	if e.after == (identity.Person{}) { // only on the first page
		out.Gaps = h.Tasks.Gaps()
		if out.Work, err = h.openWork(r.Context(), &e); err != nil {
			return err
		}
		out.Work = shown.roundWork(out.Work)
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// tallyPeople adds the next page of currently or formerly restricted people to t. It returns the cursor of
// the following page, or "" at the end.
func (h *Handler) tallyPeople(ctx context.Context, e *edition, t *tally) (next string, err error) {
	own := newMeasurer(t, h.Lists.AsOf, h.RuleSets, h.Division)
	linked, tx := newMeasurer(t, h.Lists.AsOf, h.RuleSets, h.Division), h.Begin(ctx)
	defer func() { err = cmp.Or(err, tx.Close()) }()
	var awaitingTests []measured // people whose tests must be fetched first
	var people []identity.Person
	seen := 0
	err = h.EachPerson(ctx, e.after, func(v machine.View, p displaypb.Person, fill func(*rules.State)) bool {
		m, hasRestrictions := own.measure(v, p, fill)
		if !hasRestrictions {
			return true
		}
		seen++
		if seen == pagePeople {
			next = e.cursors.format(identity.Person(p))
		}
		var inReport bool
		if len(own.after.Joins) > 0 {
			if documents := tx.Documents(identity.Person(p)); linked.addLinked(&m, tx, documents) {
				m.division, inReport = e.place(divisionOf(tx, documents))
			}
		} else if len(m.before)+len(m.after) > 0 {
			m.division, inReport = e.place(cmp.Or(rules.DivisionOf(v, p), m.syntheticHome()))
		}
		switch {
		case inReport && m.needsTests():
			m.detach()
			awaitingTests, people = append(awaitingTests, m), append(people, identity.Person(p))
		case inReport:
			t.addPerson(&m, nil)
		}
		return next == ""
	})
	if err != nil || len(people) == 0 {
		return next, err
	}
	now := h.Now()
	return next, h.Codes.EvaluateMany(ctx, people, now, func(i int, c *code.Evaluation) {
		c.Judge(now, h.Division, "")
		t.addPerson(&awaitingTests[i], c.Input.Tests)
	})
}

// divisionOf returns the home in the newest application among the documents, or else the first rules.DivisionOf.
func divisionOf(tx *core.Tx, documents []identity.Person) (division string) {
	var applied int64
	for _, document := range documents {
		p := displaypb.Person(document)
		if c, _, ok := rules.Citizen(tx.Reader(p), p); ok && c.At > applied {
			division, applied = c.Division, c.At
		} else if division == "" {
			division = rules.DivisionOf(tx.Reader(p), p)
		}
	}
	return division
}

// openWork counts the appeals and tasks that are open now, by responsible division and kind.
func (h *Handler) openWork(ctx context.Context, e *edition) ([]Work, error) {
	now := h.Now()
	sums := workSums{edition: e, lines: map[workKey]*Work{}}
	for shard := range h.Proposer.Shards() {
		v, _, err := h.Intake.View(ctx, shard)
		if err != nil {
			return nil, err
		}
		appeals.Each(v, displaypb.Person{}, func(x appeals.Appeal) bool {
			sums.addAppeal(x, now)
			return ctx.Err() == nil
		})
		if err := v.Close(); err != nil {
			return nil, err
		}
	}
	err := h.Tasks.Count(ctx, now, func(kind, division string, n tasks.Count) {
		sum := sums.of(kind+"s", division)
		sum.Open += n.Open
		sum.Overdue += n.Overdue
		sum.Returned += n.Returned
	})
	if err != nil {
		return nil, err
	}
	return sums.sorted(), ctx.Err()
}

// workSums adds up open work by the lines of a report.
type workSums struct {
	edition *edition
	lines   map[workKey]*Work
}

type workKey struct{ kind, division string }

// of returns the sum to which a division's work of one kind is added.
func (s workSums) of(kind, division string) *Work {
	line, covered := s.edition.place(division)
	if !covered {
		return new(Work) // outside the report, so the count is discarded
	}
	key := workKey{kind, line}
	if s.lines[key] == nil {
		s.lines[key] = &Work{Division: line, Kind: kind}
	}
	return s.lines[key]
}

func (s workSums) addAppeal(a appeals.Appeal, now int64) {
	if a.Closed != nil {
		return
	}
	sum := s.of("appeals", a.Division)
	sum.Open++
	if now > a.Due() {
		sum.Overdue++
	}
}

func (s workSums) sorted() []Work {
	out := []Work{}
	for _, x := range s.lines {
		out = append(out, *x)
	}
	slices.SortFunc(out, func(a, b Work) int {
		return cmp.Or(strings.Compare(a.Division, b.Division), strings.Compare(a.Kind, b.Kind))
	})
	return out
}
