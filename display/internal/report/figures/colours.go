package figures

import (
	"cmp"
	"encoding/json/jsontext"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/pace"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
)

// page has the paging fields of a response that scans all people.
type page struct {
	People int    `json:"people"`         // in this answer
	Next   string `json:"next,omitempty"` // the cursor for ?after=; empty on the last page
	AsOf   string `json:"as_of"`
}

// fill sets AsOf and, if there are more people, the cursor of the next page.
func (p *page) fill(c cursors, more bool, last identity.Person, asOf int64) {
	p.AsOf = rest.FormatTime(asOf)
	if more {
		p.Next = c.format(last)
	}
}

// Figure is how many people of a county are shown a colour for a reason.
type Figure struct {
	Division string `json:"division"` // "": it is not known where they live
	Colour   string `json:"colour"`
	Level    string `json:"level"`
	Reason   string `json:"reason"`  // the gravest
	Nucleic  string `json:"nucleic"` // their test status
	Dosed    bool   `json:"dosed"`   // a dose is recorded
	People   int    `json:"people"`
}

// showFigures is GET /v1/figures: colours by county and reason.
func (h *Handler) showFigures(w http.ResponseWriter, r *http.Request) error {
	area, err := scopeOf(r)
	if err != nil {
		return err
	}
	pages := h.cursorsOf(r)
	pages.county = area.county()
	after, err := pages.parse(r.URL.Query().Get("after"))
	if err != nil {
		return err
	}
	now, count, shown := h.Now(), map[Figure]int{}, disclosureOf(r)
	var tests dataAge
	swabs, byDay := days{}, r.URL.Query().Get("days") == "true"
	depth := source.Recent
	if byDay {
		depth = source.Full
	}
	last, more, err := h.evaluatePage(r.Context(), area.county(), after, depth, now, func(who *rules.Entry, c *code.Evaluation) {
		home, included := area.countyOf(who, c)
		if !included {
			return
		}
		c.Judge(now, h.Division, "")
		if byDay {
			swabs.add(home, c.Input.Tests)
		}
		tests.observe(&c.Verdict)
		count[figureOf(home, c)]++
	})
	if err != nil {
		return err
	}
	out := struct {
		page
		Least   int      `json:"least,omitempty"`
		Figures []Figure `json:"figures"`
		Days    []Day    `json:"days,omitempty"`
	}{Least: shown.least(), Figures: []Figure{}, Days: swabs.sorted(shown)}
	out.fill(pages, more, last, tests.limit(now))
	for f, n := range count {
		if n >= minPublishedCount || shown.exact(f.Division) {
			f.People = n
			out.Figures = append(out.Figures, f)
			out.People += n // including omitted figures in the total would reveal them
		}
	}
	slices.SortFunc(out.Figures, compareFigures)
	return web.WriteJSON(w, http.StatusOK, &out)
}

func compareFigures(a, b Figure) int {
	key := func(f Figure) []string { return []string{f.Division, f.Colour, f.Reason, f.Nucleic, f.Level} }
	return cmp.Or(slices.Compare(key(a), key(b)), b.People-a.People, strings.Compare(strconv.FormatBool(a.Dosed), strconv.FormatBool(b.Dosed)))
}

// figureOf returns the figure under which an evaluated person is counted. Its field People is zero.
func figureOf(county string, c *code.Evaluation) Figure {
	v := &c.Verdict
	return Figure{
		Division: county,
		Colour:   v.Colour.String(),
		Level:    v.Level.String(),
		Reason:   string(v.Reasons[0].Code),
		Nucleic:  v.Status.String(),
		Dosed:    c.Person != nil && c.Person.Doses.Count > 0,
	}
}

// Turn counts the people of a county whose colour or level a draft rule set would change in the same way.
type Turn struct {
	Division  string `json:"division"` // "" if unknown, and in the row that sums the counties' rounding remainders
	Reason    string `json:"reason"`   // the highest-risk reason under the draft
	From      string `json:"from"`
	FromLevel string `json:"from_level"`
	To        string `json:"to"`
	ToLevel   string `json:"to_level"`
	People    int    `json:"people"`
}

// whatIf is POST /v1/rule-sets/what-if: what a draft would change if it were in force
// now. It changes nothing.
func (h *Handler) whatIf(w http.ResponseWriter, r *http.Request) error {
	draft, err := readDraft(r)
	if err != nil {
		return err
	}
	after, err := h.cursorsOf(r).parse(r.URL.Query().Get("after"))
	if err != nil {
		return err
	}
	area, err := scopeOf(r)
	if err != nil {
		return err
	}
	release, err := h.AcquireBulkSlot(r.Context())
	if err != nil {
		return err
	}
	defer release()
	now := h.Now()
	active := h.RuleSets.Active(now)
	longer := active
	if draft.Reach() > active.Reach() {
		longer = draft
	}
	shown := disclosureTo(web.Visit(r), true) // a trial is not published, so officers always get exact counts
	t := trial{active: active, draft: draft, province: h.Division, now: now, shown: shown, changes: map[Turn]int{}}
	pacer := pace.Loop{Share: jobs.ScanShare}
	n, last, err := h.Codes.EvaluateAll(r.Context(), after, pagePeople, longer, source.Recent, now, func(who *rules.Entry, c *code.Evaluation) {
		_ = pacer.Next(r.Context())
		if home, included := area.countyOf(who, c); included {
			t.add(home, c)
		}
	})
	if err != nil {
		return err
	}
	out := struct {
		page
		Least   int            `json:"least,omitempty"`
		Turned  []Turn         `json:"turned"`
		Colours map[string]int `json:"colours"` // of everybody, under the draft
	}{Least: shown.least(), Turned: shown.turns(t.changes), Colours: map[string]int{}}
	out.fill(h.cursorsOf(r), n == pagePeople, last, t.tests.limit(now))
	for c := range t.exact {
		if n := t.exact[c] + rounded(t.others[c]); n > 0 {
			out.Colours[colour.Colour(c).String()] = n
			out.People += n // an exact total would reveal the remainders
		}
	}
	slices.SortFunc(out.Turned, compareTurns)
	return web.WriteJSON(w, http.StatusOK, &out)
}

// readDraft parses and validates the rule set in a request's body.
func readDraft(r *http.Request) (*colour.RuleSet, error) {
	var in struct {
		RuleSet jsontext.Value `json:"rule_set"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return nil, err
	}
	draft, err := colour.ParseRuleSet(in.RuleSet)
	if err == nil {
		err = draft.Names()
	}
	if err != nil {
		return nil, problem.New(rules.CodeDocument, "the rule set has faults: "+err.Error(), "correct them; GET /v1/rule-sets shows one that is in force")
	}
	return draft, nil
}

// trial compares people's colours under the active rule set and under a draft.
type trial struct {
	active, draft *colour.RuleSet
	province      string
	now           int64
	shown         disclosure

	tests   dataAge
	changes map[Turn]int
	// The people of each colour under the draft: in counties with exact counts, and in the other counties.
	exact, others [colour.ShowRed + 1]int
}

// add evaluates a resident of the county home under both rule sets, and counts the result.
func (t *trial) add(home string, c *code.Evaluation) {
	v := &c.Verdict
	c.Rules = t.active
	c.Judge(t.now, t.province, "")
	t.tests.observe(v)
	from, level := v.Colour, v.Level

	c.Rules = t.draft
	if c.Shorten(t.draft, t.now) {
		c.Judge(t.now, t.province, "")
	} else { // the input is unchanged, and need not be built again
		t.draft.Evaluate(&c.Input, v)
	}

	if t.shown.exact(home) {
		t.exact[v.Colour]++
	} else {
		t.others[v.Colour]++
	}
	if v.Colour != from || v.Level != level {
		t.changes[Turn{Division: home, Reason: string(v.Reasons[0].Code), From: from.String(), FromLevel: level.String(), To: v.Colour.String(), ToLevel: v.Level.String()}]++
	}
}

func compareTurns(a, b Turn) int {
	return cmp.Or(strings.Compare(a.Division, b.Division), b.People-a.People, strings.Compare(a.Reason, b.Reason), strings.Compare(a.From+a.FromLevel, b.From+b.FromLevel), strings.Compare(a.ToLevel, b.ToLevel))
}
