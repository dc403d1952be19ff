//go:build !race

package modeltest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// Goal: nucleic's answers about a reused label hold for what a middle store then tells a display.
// Method: the true story of a label is made up and sent in any order, with repeats. For even seeds it has to
// come out as it happened. Odd ones add wrong rows: none softens a positive alone, and an approval does what it showed.
func TestTheStoryOfALabelSurvivesItsTelling(t *testing.T) {
	var h *labelHands
	seeds := []uint64{653, 1523, 2105, 2209, 2281, 4279, 5545, 6761, 8527} // rare turns
	for seed := range uint64(400) {
		seeds = append(seeds, seed)
	}
	for i, seed := range seeds {
		if i%20 == 0 { // an approver's looks have a rate
			h = newLabelHands(t)
		}
		story := newLabelStory(seed)
		if fault, _ := h.play(story); fault != "" {
			t.Fatalf("seed %d: %s\n%s", seed, fault, strings.Join(newLabelHands(t).shrink(story, fault), "\n"))
		}
	}
}

// Goal: whoever is taken out of a pool, its result stays that of those who are left.
func TestAVoidInAPoolGivesItsPositiveToNobodyElse(t *testing.T) {
	swab := func(person int) labelRow { return swabRow(labelSites[1], person, 10, 3000+person, 1) }
	void := func(person int) labelRow {
		return labelRow{labelSites[1], "/v1/corrections", labelFields{"person": labelPerson(person), "reason": "wrong card", "operator": "op"}}
	}
	untested, positive := swabRow(labelSites[0], 0, 1, 1440, 1), resultRow("lab-1", "positive", "final", 3200, 3230, 1)
	truth := findings{{labelPerson(0), labelTime(1440)}: "none", {labelPerson(1), labelTime(3001)}: "pool_positive"}
	for name, rows := range map[string][]labelRow{
		"before the result":      {untested, swab(1), swab(2), void(2), positive},
		"after it":               {untested, swab(1), swab(2), positive, void(2), {by: "approver"}},
		"before the other swab":  {untested, swab(2), void(2), swab(1), positive},
		"which comes meanwhile":  {swab(2), positive, void(2), swab(1), {by: "approver"}, untested},
		"before the earlier use": {swab(1), swab(2), void(2), positive, untested},
		"two of three":           {untested, swab(1), swab(2), swab(3), void(3), void(2), positive},
	} {
		h := newLabelHands(t)
		if fault, log := h.play(labelStory{rows: rows}); fault != "" || !maps.Equal(h.findings(), truth) {
			t.Errorf("%s: %s\n%s", name, fault, strings.Join(log, "\n"))
		}
	}
	h := newLabelHands(t)
	h.play(labelStory{rows: []labelRow{untested, swab(1), swab(2), void(2), void(1), positive}})
	if got := h.findings(); got.gravest(labelPerson(0)) != gravityOf("positive") {
		t.Errorf("wrong scans that are all void keep the result: %v", got)
	}
}

// Goal: a rerun that names the reception of an earlier result stays with that result's people, in any order.
func TestARerunStaysWithTheTubeThatWasReceived(t *testing.T) {
	old := func(outcome, status string, tested, revision int) labelRow {
		row := resultRow("lab-1", outcome, status, tested, tested+30, revision)
		row.body["received_at"] = labelTime(1500)
		return row
	}
	own := func(outcome string, tested int) labelRow {
		return resultRow("lab-1", outcome, "final", tested, tested+30, 1)
	}
	rerun, r := old("positive", "final", 3100, 2), rand.New(rand.NewPCG(1, 0))
	for _, c := range []struct {
		name, first, next string
		rows              []labelRow
	}{
		{"a revision", "positive", "none", []labelRow{rerun}},
		{"a correction", "positive", "none", []labelRow{old("positive", "corrected", 3100, 1)}},
		{"just before the next swab", "positive", "none", []labelRow{old("positive", "final", 2990, 2)}},
		{"before the next use's result", "positive", "negative", []labelRow{rerun, own("negative", 3300)}},
		{"after it", "positive", "negative", []labelRow{rerun, own("negative", 3050)}},
		{"a negative", "negative", "positive", []labelRow{old("negative", "final", 3100, 2), own("positive", 3050)}},
		{"withdrawn", "none", "negative", []labelRow{rerun, own("negative", 3050), resultRow("lab-1", "positive", "withdrawn", 3100, 3400, 1)}},
		{"a lab that keeps one reception for a barcode", "inconclusive", "positive", []labelRow{rerun, old("invalid", "final", 3050, 1)}},
	} {
		rows := append(c.rows, swabRow(labelSites[0], 0, 1, 1440, 1), old("inconclusive", "final", 1600, 1), swabRow(labelSites[1], 1, 1, 3000, 1))
		h, truth := newLabelHands(t), findings{{labelPerson(0), labelTime(1440)}: c.first, {labelPerson(1), labelTime(3000)}: c.next}
		for range 12 {
			r.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
			approval := []labelRow{{by: "approver"}} // what was outdated meanwhile is sent again
			if fault, log := h.play(labelStory{rows: slices.Concat(rows, approval, rows, approval)}); fault != "" || !maps.Equal(h.findings(), truth) {
				t.Errorf("%s: %s\n%s", c.name, fault, strings.Join(log, "\n"))
				break
			}
		}
	}
}

// Goal: the reception tells whose a report is, also where no result that counts repeats it.
func TestAReportOfTheEarlierTubeLeavesTheNextUseAlone(t *testing.T) {
	row := func(outcome, status string, received, tested, revision int) labelRow {
		row := resultRow("lab-1", outcome, status, tested, tested+30*revision, revision)
		if received != 0 {
			row.body["received_at"] = labelTime(received)
		}
		return row
	}
	void := func(outcome string, revision int) labelRow {
		return labelRow{"lab-1", "/v1/corrections", labelFields{"lab": "lab-1", "outcome": outcome, "revision": revision, "reason": "wrong plate", "operator": "op"}}
	}
	first, own, rerun := row("inconclusive", "final", 1500, 1600, 1), row("positive", "final", 3020, 3050, 1), row("negative", "final", 1500, 3100, 2)
	const midnight = 2400 // in China, before the next swab
	night, kept := row("positive", "final", 0, 2500, 1), row("invalid", "final", 1500, 3050, 1)
	inDoubt := map[string]string{ // what enforce answers; the others come out alike in both modes
		"the next one is corrected after that":    rules.AwaitsApproval,
		"a day without a time is no earlier tube": rules.UseUnclear,
		"midnight, after a night's test":          rules.UseUnclear,
		"one day for a barcode":                   rules.UseUnclear,
		"one reception for a barcode, and a void": rules.UseUnclear,
		"which comes before the revision":         rules.UseUnclear,
		"nor one that is always wrong":            rules.UseUnclear,
		"a mistyped reception is voided":          rules.AwaitsApproval,
	}
	for _, c := range []struct {
		name, first, next string
		rows              []labelRow
	}{
		{"the first result is voided", "negative", "positive", []labelRow{first, own, rerun, void("inconclusive", 1)}},
		{"it comes last", "negative", "positive", []labelRow{own, rerun, first}},
		{"it has no reception", "negative", "positive", []labelRow{row("inconclusive", "final", 0, 1600, 1), own, rerun}},
		{"the reception is rounded", "negative", "positive", []labelRow{first, own, row("negative", "corrected", 1499, 3100, 1)}},
		{"both tubes in one run", "negative", "positive", []labelRow{first, own, row("negative", "final", 1500, 3050, 2)}},
		{"the next one is corrected after that", "negative", "inconclusive", []labelRow{first, own, row("negative", "final", 1500, 3050, 2), row("inconclusive", "corrected", 0, 3050, 3)}},
		{"a withdrawal before its rerun", "inconclusive", "positive", []labelRow{first, own, row("positive", "withdrawn", 1500, 3100, 1)}},
		{"a withdrawn rerun is voided", "inconclusive", "positive", []labelRow{first, own, row("positive", "final", 1500, 3100, 2), row("positive", "withdrawn", 0, 3100, 3), void("positive", 2)}},
		{"a day without a time is no earlier tube", "inconclusive", "negative", []labelRow{first, own, row("negative", "final", 2880, 3100, 2)}},
		{"nor is a clock that is a little slow", "none", "negative", []labelRow{own, row("negative", "final", 2970, 3100, 2)}},
		{"nor one that is always wrong", "none", "negative", []labelRow{row("positive", "final", 2540, 3050, 1), row("negative", "final", 2560, 3100, 2)}},
		{"midnight, after a night's test", "positive", "negative", []labelRow{night, own, row("negative", "final", midnight, 3100, 2)}},
		{"midnight, in a correction of the same test", "positive", "negative", []labelRow{night, own, row("negative", "corrected", midnight, 3050, 2)}},
		{"midnight, in a withdrawal", "positive", "none", []labelRow{night, own, row("positive", "withdrawn", midnight, 3050, 2)}},
		{"midnight, after an untested use", "none", "positive", []labelRow{row("positive", "corrected", midnight, 3050, 1)}},
		{"midnight of the earlier day", "negative", "positive", []labelRow{first, row("positive", "final", midnight, 3050, 1), row("negative", "final", midnight-1440, 3100, 2)}},
		{"one day for a barcode", "inconclusive", "negative", []labelRow{first, row("positive", "final", midnight-1440, 3050, 1), row("negative", "final", midnight-1440, 3100, 2)}},
		{"one reception for a barcode, and a void", "inconclusive", "negative", []labelRow{first, kept, rerun, void("invalid", 1)}},
		{"which comes before the revision", "inconclusive", "negative", []labelRow{first, kept, void("invalid", 1), rerun}},
		{"a rerun that was first sent without its revision", "negative", "positive", []labelRow{first, kept, void("invalid", 1), own, rerun}},
		{"a mistyped reception is voided", "inconclusive", "none", []labelRow{first, own, rerun, void("negative", 2), row("invalid", "corrected", 0, 3100, 3)}},
	} {
		rows := append([]labelRow{swabRow(labelSites[0], 0, 1, 1440, 1), swabRow(labelSites[1], 1, 1, 3000, 1)}, c.rows...)
		h, truth := newLabelHands(t), findings{{labelPerson(0), labelTime(1440)}: c.first, {labelPerson(1), labelTime(3000)}: c.next}
		if code := inDoubt[c.name]; code != "" {
			if fault, log := h.play(labelStory{rows: rows}); fault != "" || !strings.Contains(fmt.Sprint(log), code) {
				t.Errorf("%s: want %s: %s\n%s", c.name, code, fault, strings.Join(log, "\n"))
			}
			h = labelHandsUnder(t, access.Observe)
		}
		if fault, log := h.play(labelStory{rows: rows}); fault != "" || !maps.Equal(h.findings(), truth) {
			t.Errorf("%s: %s\n%s", c.name, fault, strings.Join(log, "\n"))
		}
	}
}

// Times are minutes since labelEpoch.
var labelEpoch = time.Date(2022, 1, 10, 0, 0, 0, 0, time.UTC)

func labelTime(minutes int) string {
	return labelEpoch.Add(time.Duration(minutes) * time.Minute).Format(time.RFC3339)
}

const labelPeople = 5

func labelPerson(n int) string { return identity.Person{byte(n + 1)}.String() }

// labelVan is a mobile site that stops at the labelSites. Its uses of a label share a code, which those of two sites may not.
const labelVan = "van-1"

var labelSites = []string{"520102-01", "520103-01"}

type labelFields = map[string]any

type labelRow struct {
	by, path string // by "approver": all that waits is approved
	body     labelFields
}

// findings are by person and time of the swab.
type findings map[[2]string]string

type labelStory struct {
	rows  []labelRow
	truth findings // nil: some rows are wrong
}

func findingOf(outcome string, pool int) string {
	switch {
	case outcome == "positive" && pool != 1:
		return "pool_positive"
	case outcome == "pending" || outcome == "invalid":
		return "none"
	}
	return outcome
}

func gravityOf(finding string) int {
	return 1 + slices.Index([]string{"inconclusive", "conflict", "pool_positive", "positive"}, finding)
}

func (f findings) gravest(person string) (gravity int) {
	for swab, finding := range f {
		if swab[0] == person {
			gravity = max(gravity, gravityOf(finding))
		}
	}
	return gravity
}

func oneOf[T any](r *rand.Rand, of ...T) T { return of[r.IntN(len(of))] }

func swabRow(site string, person, pool, at, revision int) labelRow {
	return labelRow{site, "/v1/registrations", labelFields{"site": labelVan, "division": site[:6], "person": labelPerson(person), "pool": pool, "sampled_at": labelTime(at), "revision": revision, "channel": "offline"}}
}

func resultRow(lab, outcome, status string, tested, reported, revision int) labelRow {
	return labelRow{lab, "/v1/results", labelFields{"lab": lab, "outcome": outcome, "status": status, "tested_at": labelTime(tested), "reported_at": labelTime(reported), "revision": revision}}
}

func newLabelStory(seed uint64) labelStory {
	r := rand.New(rand.NewPCG(seed, 0))
	s, at, times := labelStory{truth: findings{}}, 1440+r.IntN(5), []int{}
	outcome := func() string { return oneOf(r, "negative", "negative", "positive", "positive", "inconclusive") }
	oneFile := r.IntN(4) == 0 // all first results bear the time of one export
	for range 1 + r.IntN(3) {
		site, lab, pool, found := oneOf(r, labelSites...), oneOf(r, "lab-1", "lab-1", "lab-2"), oneOf(r, 1, 10), outcome()
		tested := at + oneOf(r, 120, 300, 900) + r.IntN(5)
		reported := tested + 30
		if oneFile {
			reported = 9000
		}
		times = append(times, at, tested)
		s.rows = append(s.rows, resultRow(lab, found, "final", tested, reported, 1))
		switch r.IntN(6) {
		case 0:
			found = outcome()
			s.rows = append(s.rows, resultRow(lab, found, "corrected", tested, reported+60, 1))
		case 1:
			found = outcome()
			s.rows = append(s.rows, resultRow(lab, found, "final", tested+40, reported+60, 2))
		}
		for i, person := range r.Perm(labelPeople - 1)[:min(pool, 2)] {
			s.rows = append(s.rows, swabRow(site, person, pool, at+3*i, 1))
			s.truth[[2]string{labelPerson(person), labelTime(at + 3*i)}] = findingOf(found, pool)
		}
		at = tested + oneOf(r, 180, 800, 1300)
	}
	for range 2 {
		s.rows = append(s.rows, oneOf(r, s.rows...))
	}
	r.Shuffle(len(s.rows), func(i, j int) { s.rows[i], s.rows[j] = s.rows[j], s.rows[i] })
	if seed%2 == 1 {
		s.truth = nil
		for range 10 {
			s.rows = slices.Insert(s.rows, len(s.rows)-r.IntN(1+r.IntN(len(s.rows))), wrongRow(r, times))
		}
	}
	s.rows = append(s.rows, labelRow{by: "approver"})
	return s
}

// wrongRow has a time near a bound of the rules.
func wrongRow(r *rand.Rand, times []int) labelRow {
	at := oneOf(r, times...) + oneOf(r, 0, 0, 60, -60, 400, -400, 720, -720) + r.IntN(7) - 3
	site, person, pool := oneOf(r, labelSites...), r.IntN(labelPeople), oneOf(r, 1, 10)
	void := labelRow{site, "/v1/corrections", labelFields{"person": labelPerson(person), "reason": "wrong card", "operator": "op"}}
	switch r.IntN(9) {
	case 0, 1, 2:
		return swabRow(site, person, pool, at, oneOf(r, 1, 1, 2))
	case 3, 4:
		return resultRow("lab-3", oneOf(r, "negative", "invalid", "inconclusive"), oneOf(r, "final", "final", "corrected", "withdrawn"), at, at+oneOf(r, 30, 2000), oneOf(r, 1, 2))
	case 5:
		return void
	case 6, 7:
		to := oneOf(r, labelFields{}, labelFields{"pool": pool}, labelFields{"sampled_at": labelTime(at)})
		to["person"], void.body["rebind"] = labelPerson(oneOf(r, person, r.IntN(labelPeople))), to
		return void
	}
	return labelRow{by: "approver"}
}

// labelHands is nucleic behind a guard, and the passes of those who use it.
type labelHands struct {
	*machinetest.Proposer // a new one for each story

	api    *api.API
	server *web.Server
	clock  *clocktest.Manual
	isCut  bool // from the other carrier
	passes map[string]string
}

func newLabelHands(t *testing.T) *labelHands { return labelHandsUnder(t, access.Enforce) }

func labelHandsUnder(t *testing.T, mode access.Mode) *labelHands {
	dir, now := t.TempDir(), labelEpoch.AddDate(0, 0, 9)
	h := &labelHands{clock: clocktest.NewManual(now), passes: map[string]string{}}
	h.reset()
	must(access.EnsureIssuer(dir, "unicom", now))
	keys := must(access.OpenKeys(dir, "unicom"))
	for role, names := range map[access.Role][]string{access.Booth: slices.Concat(labelSites, clinicSites, []string{clinicBooth}), access.Lab: {"lab-1", "lab-2", "lab-3"}, access.Approver: {"approver"}} {
		for _, name := range names {
			unit := strings.TrimPrefix(name, "approver")
			if slices.Contains(labelSites, name) {
				unit = labelVan
			}
			h.passes[name] = must(keys.Issue("guizhou", access.Caller{Principal: "at-" + name, Roles: access.RolesOf(role), Unit: unit}, now, 0))
		}
	}
	guard := must(access.NewGuard(access.Config{Province: "guizhou", Mode: mode, Keys: keys, Grants: access.NewGrants(keys, "guizhou"), Clock: h.clock}))
	h.server = must(web.New(web.Config{Addr: "127.0.0.1:0", Name: "test-nucleic-1", Clock: clocktest.NewManual(now), Guard: guard}))
	t.Cleanup(func() { check(h.server.Close(context.Background())) })
	hasher := must(identity.NewHasher(bytes.Repeat([]byte{7}, identity.KeySize)))
	h.api = api.New(api.Config{Proposer: h, Hasher: hasher, Clock: h.clock, Rules: func(int) uint32 { return rules.VersionProposals },
		Sync: func(context.Context, int) bool { return !h.isCut }})
	h.api.Register(h.server)
	return h
}

func (h *labelHands) reset() {
	h.Proposer = machinetest.NewProposer(1, func(int) machine.Machine {
		m := rules.New(1 << 16)
		m.UseRules(m.RulesNewest())
		return m
	})
	h.Now = func() int64 { return h.clock.Now().UnixNano() }
}

type labelAnswer struct {
	status    int
	Code      string
	Accepted  int
	Tubes     []string
	Rows      []struct{ Status, Code string }
	Proposals []struct{ Proposal string }
	Facts     []struct {
		Person string
		From   string `json:"finding_from"`
		To     string `json:"finding_to"`
	}
}

func (h *labelHands) ask(by, method, path string, body any) (a labelAnswer) {
	h.clock.Advance(time.Millisecond)
	r, w := httptest.NewRequest(method, "http://127.0.0.1"+path, bytes.NewReader(must(json.Marshal(body)))), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+h.passes[by])
	h.server.ServeHTTP(w, r)
	check(json.Unmarshal(w.Body.Bytes(), &a))
	if a.status = w.Code; w.Code >= 429 || method == "GET" && w.Code != 200 {
		panic(w.Body.String())
	}
	return a
}

// telling is a story being sent.
type telling struct {
	*labelHands
	before, now findings
	refused     bool
	log         []string
}

// play names the first promise that a story breaks; "": none.
func (h *labelHands) play(s labelStory) (fault string, log []string) {
	h.reset()
	t := &telling{labelHands: h}
	for i := 0; i < len(s.rows) && fault == ""; i++ {
		if s.rows[i].by == "approver" {
			fault = t.approve()
		} else {
			fault = t.send(s.rows[i])
		}
	}
	if fault == "" && s.truth != nil && !t.refused && !maps.Equal(t.now, s.truth) {
		return "every row was taken, and the story came out otherwise", append(t.log, fmt.Sprint("truth\t", s.truth))
	}
	return cmp.Or(fault, t.checkTasks()), t.log
}

func (t *telling) note(what ...any) {
	t.before, t.now = t.now, t.findings()
	t.log = append(t.log, fmt.Sprint(fmt.Sprint(what...), "\n\t", t.now))
}

func swabKey(person []byte, at int64) [2]string {
	return [2]string{identity.Person(person).String(), time.UnixMilli(at).UTC().Format(time.RFC3339)}
}

func (t *telling) approve() (fault string) {
	for _, p := range t.ask("approver", "GET", "/v1/approvals", nil).Proposals {
		shown := t.ask("approver", "GET", "/v1/approvals/"+p.Proposal, nil)
		a := t.ask("approver", "POST", "/v1/approvals", labelFields{"proposal": p.Proposal})
		t.note("approval ", shown.Facts[1:], a.Code)
		switch {
		case a.Accepted == 0:
			t.refused = true
		case !didAsShown(shown, t.before, t.now):
			return "an approval did not do what it showed"
		}
	}
	return ""
}

func (t *telling) send(row labelRow) (fault string) {
	body := maps.Clone(row.body)
	body["tube"] = "TUBE1"
	a := t.ask(row.by, "POST", row.path, body)
	t.note(row.body, a.Accepted, a.Code, a.Rows)
	t.refused = t.refused || a.status != 200 && a.status != 409
	if row.by == "lab-1" || row.by == "lab-2" { // a lab may take back its own
		return ""
	}
	for n := range labelPeople {
		if was := t.before.gravest(labelPerson(n)); was > gravityOf("conflict") && t.now.gravest(labelPerson(n)) < was {
			return "one hand softened a positive by " + row.path
		}
	}
	return ""
}

func (t *telling) checkTasks() (fault string) {
	var swabs []nucleicpb.Swab
	check(json.Unmarshal(must(t.api.Swabs(context.Background(), []byte(`["TUBE1"]`))), &swabs))
	for swab, finding := range t.now {
		named := func(s nucleicpb.Swab) bool { return !s.Void && swab == swabKey(s.Person, s.SampledAt) }
		if gravityOf(finding) >= gravityOf("conflict") && !slices.ContainsFunc(swabs, named) {
			return "nucleic does not name a positive's swab, so it gets no task"
		}
	}
	return ""
}

// didAsShown reports whether people have the positives that were shown for them, and nobody else's have changed.
func didAsShown(shown labelAnswer, before, after findings) bool {
	for n := range labelPeople {
		person, from, to := labelPerson(n), 0, 0
		for _, f := range shown.Facts {
			if f.Person == person {
				from, to = max(from, gravityOf(f.From)), max(to, gravityOf(f.To))
			}
		}
		if was, is := before.gravest(person), after.gravest(person); is < to || is > max(was, to) || is < was && from < was {
			return false
		}
	}
	return true
}

// shrink leaves out the rows that a fault does not need.
func (h *labelHands) shrink(s labelStory, fault string) []string {
	for i := len(s.rows) - 1; i >= 0 && s.truth == nil; i-- {
		less := labelStory{rows: slices.Delete(slices.Clone(s.rows), i, i+1)}
		if f, _ := h.play(less); f == fault {
			s, i = less, len(less.rows)
		}
	}
	_, log := h.play(s)
	return log
}

// findings folds nucleic's feed as a middle store does, and reads everybody.
func (h *labelHands) findings() findings {
	var rows labelStore
	var folder fold.Folder
	for _, b := range h.Blocks(0) {
		check(b.Facts(func(_ uint64, f []byte) bool { check(folder.Fold(&rows, fold.Nucleic, f)); return true }))
	}
	out := findings{}
	for n := range labelPeople {
		new(fold.Reader).Read(&rows, []middlestorepb.PersonID{{byte(n + 1)}}, fold.Window{All: true}, func(_ int, p *middlestorepb.Person) {
			for _, t := range p.Tubes {
				outcome := nucleicpb.Outcome(t.Outcome)
				if t.Conflict {
					outcome = nucleicpb.OutcomeConflict
				}
				out[[2]string{labelPerson(n), time.UnixMilli(t.SampledAt).UTC().Format(time.RFC3339)}] = findingOf(outcome.String(), int(t.Pool))
			}
		})
	}
	return out
}

// labelStore is a fold.Writer and a fold.Iterator. Nucleic's rows have no values.
type labelStore struct {
	keys   []string
	prefix string
	at     int
}

func (s *labelStore) Set(key, _ []byte) {
	if i, held := slices.BinarySearch(s.keys, string(key)); !held {
		s.keys = slices.Insert(s.keys, i, string(key))
	}
}

func (s *labelStore) Seek(prefix []byte) bool {
	first, _ := slices.BinarySearch(s.keys, string(prefix))
	s.prefix, s.at = string(prefix), first-1
	return s.Next()
}

func (s *labelStore) Next() bool {
	s.at++
	return s.at < len(s.keys) && strings.HasPrefix(s.keys[s.at], s.prefix)
}

func (s *labelStore) Key() []byte   { return []byte(s.keys[s.at]) }
func (s *labelStore) Value() []byte { return nil }
