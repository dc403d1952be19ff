package displaytest

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/api"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func (h *Display) Restrictions(p identity.Person) []restrictions.Answer {
	h.T.Helper()
	var got struct{ Restrictions []restrictions.Answer }
	if r := h.Get("/v1/restrictions?person=" + p.String()); json.Unmarshal(r.Raw, &got) != nil {
		h.T.Fatalf("%s", r.Raw)
	}
	return got.Restrictions
}

const (
	Duplicated   = `"duplicate":1`
	EventJoined  = "event_joined"
	EventDecided = "event_decided"
)

// ByService has the rule service send a row without a reference, a minute later.
func (g *Enforced) ByService(want string, p identity.Person, more string) {
	g.T.Helper()
	g.Later(time.Minute)
	g.Told(RuleService, "/v1/restrictions", want, "%s", ContactJSON(p, `,"rule":"guizhou"`+more))
}

func (h *Display) Uses(p identity.Person, tubes ...pb.Tube) {
	h.Stores.Know(p, pb.Person{Tubes: tubes})
	h.Later(time.Minute)
}

const ByTwo = `{"operator":"n17","approver":"n18","reason":"a mistake"}`

// InForce approves an edition of G1 with the number that it shows, and returns the codes of its rows.
func (h *Display) InForce(more string, who ...identity.Person) (list string, codes []string) {
	h.T.Helper()
	h.Later(time.Minute)
	list = h.OpenedList("G1")
	for _, r := range h.Post("/v1/lists/rows/batch", "", RowsJSON(list, more, who...)).Body.Rows {
		codes = append(codes, r.Code)
	}
	h.Accept("/v1/lists/"+list+"/approval", fmt.Sprintf(`{"approver":"n18","rows":%d}`, *h.List(list).Rows))
	return list, codes
}

// Restricted follows the pages of GET /v1/restricted.
func (h *Display) Restricted(query string) (who []string) {
	h.T.Helper()
	for after := ""; ; {
		var page struct {
			People []restrictions.RestrictedAnswer
			Next   string
		}
		h.Read(h.Get("/v1/restricted?"+query+after), &page)
		for _, p := range page.People {
			who = append(who, p.Person)
		}
		if after = "&after=" + page.Next; page.Next == "" {
			return who
		}
	}
}

const (
	StatedFrom   = `,"from":"2022-03-01T10:00:00Z"`
	ContactToday = `,"last_contact":"2022-03-01T16:00:00Z"` // the end of the day of the first edition
	ByOneTest    = `,"ends_with":{"negatives":1}`
	LongerTerm   = `,"until":"2022-04-01T00:00:00Z"`
)

// NegativeNow gives a person one negative test of their own.
func (h *Display) NegativeNow(p identity.Person) {
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: h.Clock.Now().UnixMilli()}}})
	h.Later(time.Hour)
}

// FindLeads sends leads to an approved list, and matches and approves each open lead. who maps masked names to people.
func (g *Enforced) FindLeads(list string, who map[string]identity.Person, names ...string) {
	g.T.Helper()
	g.Later(time.Minute)
	var rows []string
	for _, name := range names {
		rows = append(rows, fmt.Sprintf(`{"list":%q,"phone":"13900000002","name":%q}`, list, name))
	}
	body := `{"rows":[` + strings.Join(rows, ",") + `]}`
	g.Says(Maker, "/v1/leads/batch", body, fmt.Sprintf(`"accepted":%d`, len(who)))
	g.Says(Maker, "/v1/leads/batch", body, fmt.Sprintf(`"duplicate":%d`, len(names)))
	var owed struct{ Tasks []tasks.Answer }
	g.GetAs(Maker, "/v1/tasks?kind=lead&state=open&names=true", &owed)
	for _, one := range owed.Tasks {
		g.Says(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, one.Task), OneTaken)
		g.MustDecide(First, g.Propose("/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, one.Task, who[one.Name])), false)
	}
}

const LeadPhone, LeadName = "13985550123", "王小明"

func LeadJSON(list, more string) string {
	return fmt.Sprintf(`{"rows":[{"list":%q,"phone":"+86 139-8555-0123","name":%q,"note":"was on the train","division":"520103001","operator":"n17"%s}]}`, list, LeadName, more)
}

// Tasks is a worklist, read anew.
func (h *Display) Tasks(query string) (out struct {
	Tasks                   []tasks.Answer
	Open, Overdue, Returned int
}) {
	h.T.Helper()
	h.Clock.Advance(3 * time.Second)
	h.Read(h.Get("/v1/tasks?division="+query), &out)
	return out
}

func ActJSON(task, act, operator, more string) string {
	return fmt.Sprintf(`{"rows":[{"task":%q,"act":%q,"operator":%q%s}]}`, task, act, operator, more)
}

// Crowd gives a person the maximum number of restrictions.
func (g *Enforced) Crowd(person identity.Person) {
	g.T.Helper()
	var commands [][]byte
	at := g.Clock.Now().UnixMilli()
	for i := range rules.MaxRestrictions {
		commands = append(commands, displaypb.Append(nil, &displaypb.Restricted{Person: displaypb.Person(person), Cause: displaypb.CloseContact, Level: displaypb.Red, Evidence: fmt.Sprint(i),
			Source: "520103", Scope: "province", From: at, Until: at + 3600_000, At: at, Operator: "wang", Approver: "li"}))
	}
	if _, err := g.Proposer.Propose(context.Background(), g.API.Internals().Core.ShardOf(person), machine.Proposal{Commands: commands, Wait: time.Minute}); err != nil {
		g.T.Fatal(err)
	}
}

const (
	RowsPath = "/v1/lists/rows/batch"
	OneTaken = `"accepted":1`
)

func PersonJSON(p identity.Person) string { return fmt.Sprintf(`{"person":%q}`, p) }

func (g *Enforced) ApproveList(c access.Caller, list string, people int, want string) {
	g.T.Helper()
	g.Says(c, "/v1/lists/"+list+"/approval", fmt.Sprintf(`{"rows":%d}`, people), want)
}

func (g *Enforced) Undo(list string) {
	g.T.Helper()
	g.MustDecide(First, g.Propose("/v1/lists/"+list+"/withdrawal", `{"reason":"wrong train"}`), false)
}

// MatchLead adds a lead to a list, and proposes whom it is.
func (g *Enforced) MatchLead(list string, n int) (proposal string) {
	g.T.Helper()
	return g.Propose("/v1/leads/match", g.ClaimedLead(list, n))
}

// ClaimedLead adds and claims a lead, and returns the request that matches it with Somebody(n).
func (g *Enforced) ClaimedLead(list string, n int) string {
	g.T.Helper()
	return g.ClaimedLeadWith(list, "", n)
}

func (g *Enforced) ClaimedLeadWith(list, more string, n int) string {
	g.T.Helper()
	g.Says(Maker, "/v1/leads/batch", fmt.Sprintf(`{"rows":[{"list":%q,"phone":"1390000000%d"%s}]}`, list, n, more), OneTaken)
	var owed struct{ Tasks []tasks.Answer }
	g.GetAs(Maker, "/v1/tasks?kind=lead&state=open", &owed)
	task := owed.Tasks[0].Task
	g.Says(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, task), OneTaken)
	return fmt.Sprintf(`{"task":%q,"person":%q}`, task, Somebody(n))
}

var (
	ClerkB    = Caller("qian", "520102", access.Officer)
	ApproverB = Caller("sun", "520102", access.Approver)
)

// Says sends a GET, or a POST if body is not empty. The response must contain text.
func (g *Enforced) Says(c access.Caller, path, body, text string) string {
	g.T.Helper()
	method := "POST"
	if body == "" {
		method = "GET"
	}
	_, out, _ := g.As(c, method, path, body)
	if !strings.Contains(out, text) {
		g.T.Fatalf("%s of %s: %s, want %s", path, c.Principal, out, text)
	}
	return out
}

func (g *Enforced) Decoded(c access.Caller, path string, into any) {
	g.T.Helper()
	if out := g.Says(c, path, "", ""); json.Unmarshal([]byte(out), into) != nil {
		g.T.Fatal(out)
	}
}

// ListOf opens a list of the maker's office.
func (g *Enforced) ListOf(more string) string {
	_, _, head := g.As(Maker, "POST", "/v1/lists", `{"reference":"G1","reason":"close_contact"`+more+`}`)
	return strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
}

// OpenedList begins a list and returns its id.
func (h *Display) OpenedList(reference string) string {
	h.T.Helper()
	r := h.Post("/v1/lists", "", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"close_contact","title":"train G1","territory":"520100","operator":"n17"}`, reference))
	if r.Status != http.StatusOK {
		h.T.Fatalf("%s", r.Raw)
	}
	return strings.TrimPrefix(r.Header.Get("Location"), "/v1/lists/")
}

func RowsJSON(list string, more string, people ...identity.Person) string {
	var rows []string
	for _, p := range people {
		rows = append(rows, fmt.Sprintf(`{"person":%q,"list":%q%s}`, p, list, more))
	}
	return `{"rows":[` + strings.Join(rows, ",") + `]}`
}

func (h *Display) List(id string) (l lists.Answer) {
	h.T.Helper()
	if r := h.Get("/v1/lists/" + id); json.Unmarshal(r.Raw, &l) != nil || r.Status != http.StatusOK {
		h.T.Fatalf("%s", r.Raw)
	}
	return l
}

func (h *Display) Colours(want string, people ...identity.Person) {
	h.T.Helper()
	h.Wait()
	for i, p := range people {
		if a := h.Show(p, ""); a.Colour != want {
			h.T.Errorf("person %d is %s because %s, want %s", i, a.Colour, ReasonsOf(a), want)
		}
	}
}

func People(from, to int) (out []identity.Person) {
	for i := from; i < to; i++ {
		out = append(out, Somebody(i))
	}
	return out
}

// ApproveAsShown approves a list with the number of people that it shows.
func (g *Enforced) ApproveAsShown(list string) {
	g.T.Helper()
	var shown struct{ Rows int }
	g.Says(First, "/v1/lists/"+list+"/rows", "", "")
	g.Decoded(First, "/v1/lists/"+list, &shown)
	g.ApproveList(First, list, shown.Rows, OneTaken)
}

const (
	CaseA   = `,"evidence":"case A"`
	CaseB   = `,"evidence":"case B"`
	UnderG1 = `,"reference":"G1"`
)

// EditionWith puts a list in force that has a row of a person for each set of cells. Its title is its name.
func (g *Enforced) EditionWith(name string, p identity.Person, rows ...string) (list string) {
	g.T.Helper()
	g.Later(time.Hour)
	list = g.ListOf(fmt.Sprintf(`,"upload":%q,"title":%[1]q`, name))
	for _, cells := range rows {
		g.Says(Maker, RowsPath, RowsJSON(list, cells, p), "")
	}
	g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(9)), "")
	g.ApproveAsShown(list)
	return list
}

const UnderR1 = `,"reference":"R1"`

// Shorten has rules end close contacts after so many hours, from a time on. New ones keep their term.
func (g *Enforced) Shorten(version, hours int, from time.Time) {
	g.T.Helper()
	g.Accept("/v1/rule-sets", RulesJSON(g.T.(*testing.T), version, from, `"unproven":`, fmt.Sprintf(`"shorten":{"close_contact":%d},"unproven":`, hours)))
	g.Later(time.Hour)
}

const WholeDay = 24 * time.Hour

// CodeNow returns a person's code after all caches have expired.
func (g *Enforced) CodeNow(p identity.Person) (a api.Answer) {
	g.T.Helper()
	g.Passes(time.Second)
	g.GetAs(Provincial, "/v1/code?person="+p.String(), &a)
	return a
}

func (g *Enforced) WantSilent(ids ...string) {
	g.T.Helper()
	a := g.CodeNow(Somebody(9))
	if !slices.EqualFunc(a.Silent, ids, func(s code.AnswerSilent, id string) bool { return s.ID == id }) || a.Colour != "green" || a.Data.Stale {
		g.T.Fatalf("silent are %v, want %v; the code is %s, %+v", a.Silent, ids, a.Colour, a.Data)
	}
}

// storyEvent is one real cause for restricting the story's person, such as a contact.
type storyEvent struct {
	reason, contact string
	period          string // the cells that state its beginning and end
	byTests         bool   // an edition has let tests end it
	undone          int    // the step that last withdrew all its editions
	freed           bool   // by two people
	unspecified     bool   // the model cannot tell whether the person is freed
}

var storyLevels = []string{"orange", "red", "purple"}

type storyEdition struct {
	*storyEvent
	list, reason, county string
	level                int // of storyLevels
	document             identity.Person
	approved, withdrawn  bool
}

// pendingRelease is a release, or an appeal's acceptance, that awaits approval.
type pendingRelease struct {
	id           string
	ends, mayEnd []*storyEvent
	step         int
	named        []*storyEdition
	appeal       bool
}

// TableStory is a model test. It takes random steps with one person's rows in an office's table, and Check compares the
// person's colour with the model after each step.
type TableStory struct {
	*Enforced
	*rand.Rand
	Steps           []string
	Colour          string // of the person, after the last step
	Documents       []identity.Person
	Counties        []string // where the table says that the person lives
	events          []*storyEvent
	editions        []*storyEdition
	open            *appeals.Answer
	filed           int // the step of the open appeal
	against         []*storyEvent
	pendingReleases []pendingRelease
	tubes           []pb.Tube
}

func (s *TableStory) logStep(format string, args ...any) {
	s.Steps = append(s.Steps, fmt.Sprintf(format, args...))
}

func OneOf[T any](s *TableStory, all ...T) T { return all[s.IntN(len(all))] }

func (s *TableStory) editionsWhere(fit func(*storyEdition) bool) []*storyEdition {
	return slices.DeleteFunc(slices.Clone(s.editions), func(e *storyEdition) bool { return e.withdrawn || !fit(e) })
}

// editionsInForce are the newest edition in force, and those that stand beside it: of another county, or of another event under another document.
func (s *TableStory) editionsInForce() (out []*storyEdition) {
	for _, e := range s.editionsWhere(func(e *storyEdition) bool { return e.approved }) {
		out = append(slices.DeleteFunc(out, func(was *storyEdition) bool {
			return was.county == e.county && (was.document == e.document || was.storyEvent == e.storyEvent)
		}), e)
	}
	return out
}

func (s *TableStory) eventsInForce() (out []*storyEvent) {
	for _, e := range s.editionsInForce() {
		out = append(out, e.storyEvent)
	}
	return out
}

// Check takes a step, and compares the person's colour with the model.
func (s *TableStory) Check(step func()) {
	done := len(s.Steps)
	before, eventsBefore, standing := s.Colour, s.eventsInForce(), len(s.editionsWhere(func(e *storyEdition) bool { return e.approved }))
	if step(); len(s.Steps) == done {
		return
	}
	s.Later(time.Second)
	s.Colour = s.Show(s.Documents[0], "").Colour
	got, want := s.Colour, "green"
	withdrew := len(s.editionsWhere(func(e *storyEdition) bool { return e.approved })) < standing
	graver := slices.ContainsFunc(s.editionsInForce(), func(e *storyEdition) bool { return e.reason != e.storyEvent.reason }) // than what has ended
	if before == "green" && got != "green" && !withdrew && !(graver && len(s.Counties) > 1) && !slices.ContainsFunc(s.eventsInForce(), func(e *storyEvent) bool { return !slices.Contains(eventsBefore, e) }) {
		s.T.Fatalf("the person was free, and is %s for the same event", got)
	}
	for _, e := range s.editionsInForce() {
		switch {
		case e.freed:
		case e.unspecified || e.byTests && len(s.tubes) > 0:
			return
		case e.level > 0:
			want = "red"
		case want == "green":
			want = "orange"
		}
	}
	if got != want {
		s.T.Fatalf("the person is %s, want %s", got, want)
	}
}

// Happen adds an event that a table can tell from all earlier events: by its day of contact, or because it is a case.
func (s *TableStory) Happen() {
	if len(s.events) > 2 || len(s.events) > 0 && s.events[len(s.events)-1].reason == "confirmed" {
		return
	}
	s.Later(30 * time.Hour)
	e := &storyEvent{reason: OneOf(s, "close_contact", "close_contact", "secondary_contact", "confirmed")}
	if e.reason != "confirmed" && (len(s.events) > 0 || s.IntN(2) == 0) {
		e.contact = fmt.Sprintf(`,"last_contact":%q`, s.Clock.Now().Add(-time.Minute).Format(time.RFC3339))
	}
	for cell, after := range []time.Duration{-time.Hour, 20 * WholeDay} {
		if s.IntN(3) == 0 {
			e.period += fmt.Sprintf(`,%q:%q`, []string{"from", "until"}[cell], s.Clock.Now().Add(after).Format(time.RFC3339))
		}
	}
	s.events = append(s.events, e)
	s.logStep("event %d: %s%s", len(s.events), e.reason, e.contact+e.period)
}

func (s *TableStory) Reclassify() {
	if e := s.events[len(s.events)-1]; e.reason == "close_contact" {
		e.reason = "secondary_contact"
		s.logStep("reclassify")
	}
}

func (s *TableStory) Join() {
	if len(s.Documents) == 1 && s.IntN(3) == 0 {
		card, _ := s.Resident()
		s.MustDecide(CityApprover, s.ProposeAs(City, "/v1/joins", JoinJSON(card, s.Documents[0])), false)
		s.Documents = append(s.Documents, card)
		s.logStep("join")
	}
}

func (s *TableStory) Send() { s.sendOf(s.events[len(s.events)-1]) }

// Resend sends an old file. Its day of contact tells which event it is of, if an edition of that is in force.
func (s *TableStory) Resend() {
	e := OneOf(s, s.events...)
	if e.contact != "" && len(s.Counties) == 1 && len(s.editionsWhere(func(x *storyEdition) bool { return x.approved && x.storyEvent == e && x.reason == e.reason })) > 0 {
		s.logStep("of event %d", slices.Index(s.events, e)+1)
		s.sendOf(e)
	}
}

func (s *TableStory) sendOf(event *storyEvent) {
	e := &storyEdition{storyEvent: event, reason: event.reason, county: OneOf(s, s.Counties...), document: OneOf(s, s.Documents...), level: s.IntN(len(storyLevels))}
	cells := fmt.Sprintf(`,"level":%q`, storyLevels[e.level])
	orangeContact := func(was *storyEdition) bool {
		return was.reason != "confirmed" && was.level == 0 && (was.approved || !was.withdrawn)
	}
	if e.reason == "confirmed" && e.level == 0 && slices.ContainsFunc(s.editions, orangeContact) { // the cell is left over
		e.level = slices.Index(storyLevels, "purple")
	}
	if ending := OneOf(s, 0, 0, 0, 1, 2); ending > 0 {
		cells, e.byTests = cells+fmt.Sprintf(`,"ends_with":{"negatives":%d}`, ending), true
	}
	e.list = s.ListOf(fmt.Sprintf(`,"upload":"step %d","territory":"520103"`, len(s.Steps)))
	county := fmt.Sprintf(`,"division":%q`, e.county)
	said := s.Says(Maker, RowsPath, RowsJSON(e.list, fmt.Sprintf(`,"reason":%q`, e.reason)+e.contact+e.period+cells+county, e.document), "")
	s.Says(Maker, RowsPath, RowsJSON(e.list, county, Somebody(100+len(s.Steps))), Taken) // so that the edition has news
	if e.county != "520103" {
		var handed struct{ Lists []lists.Answer }
		s.Decoded(CityApprover, "/v1/lists?state=waiting&source="+e.county, &handed)
		e.list = handed.Lists[0].List
	}
	s.logStep("send %d (document %d, %s%s)", len(s.editions), slices.Index(s.Documents, e.document), e.county, cells)
	if strings.Contains(said, `"rejected":0`) {
		s.editions = append(s.editions, e)
		return
	}
	s.logStep("refused")
	if !strings.Contains(said, "reference_closed") || !slices.ContainsFunc(s.events, func(e *storyEvent) bool { return e.freed || e.unspecified }) {
		s.T.Fatal(said)
	}
}

func (s *TableStory) Approve() {
	waiting := s.editionsWhere(func(e *storyEdition) bool { return !e.approved })
	if len(waiting) == 0 {
		return
	}
	e := OneOf(s, waiting...)
	var shown struct{ Rows int }
	s.Says(CityApprover, "/v1/lists/"+e.list+"/rows", "", "")
	s.Decoded(CityApprover, "/v1/lists/"+e.list, &shown)
	said := s.Says(CityApprover, "/v1/lists/"+e.list+"/approval", fmt.Sprintf(`{"rows":%d}`, shown.Rows), "")
	s.logStep("approve %d", slices.Index(s.editions, e))
	if e.approved = strings.Contains(said, OneTaken); e.approved {
		return
	}
	if s.logStep("refused"); !strings.Contains(said, "list_closed") && !(e.county != "520103" && strings.Contains(said, "list_empty")) {
		s.T.Fatal(said)
	}
}

func (s *TableStory) Withdraw() {
	standing := s.editionsWhere(func(*storyEdition) bool { return true })
	if len(standing) == 0 {
		return
	}
	e := OneOf(s, standing...)
	s.logStep("withdraw %d", slices.Index(s.editions, e))
	if e.withdrawn = true; e.approved || e.county != "520103" {
		s.MustDecide(CityApprover, s.ProposeAs(City, "/v1/lists/"+e.list+"/withdrawal", `{"reason":"wrong train"}`), false)
	} else {
		s.Says(Maker, "/v1/lists/"+e.list+"/withdrawal", `{"reason":"wrong train"}`, OneTaken)
	}
	if len(s.editionsWhere(func(x *storyEdition) bool { return x.approved && x.storyEvent == e.storyEvent })) == 0 {
		e.undone = len(s.Steps)
	}
}

// Release proposes to end what restricts the person. That closes the reference for the events before it too, up to its level.
func (s *TableStory) Release() {
	var held struct{ Restrictions []restrictions.Answer }
	s.Decoded(CityApprover, "/v1/restrictions?person="+s.Documents[0].String(), &held)
	ids := []string{}
	for _, r := range held.Restrictions {
		if r.State == "in_force" {
			ids = append(ids, r.ID)
		}
	}
	if len(ids) == 0 {
		return
	}
	named, _ := json.Marshal(ids)
	id := s.ProposeAs(City, "/v1/releases", fmt.Sprintf(`{"person":%q,"restrictions":%s,"reason":"step %d","evidence":"ticket"}`, s.Documents[0], named, len(s.Steps)))
	s.pendingReleases = append(s.pendingReleases, pendingRelease{id, s.restricting(), s.everInForce(), len(s.Steps), s.editionsInForce(), false})
	s.logStep("release")
}

// restricting are the events in force that certainly restrict the person.
func (s *TableStory) restricting() []*storyEvent {
	all := s.eventsInForce()
	return slices.DeleteFunc(slices.Clone(all), func(e *storyEvent) bool { return len(all) > 1 && (e.unspecified || e.byTests && len(s.tubes) > 0) })
}

// everInForce are the events that an edition has told of by the time of the newest in force.
func (s *TableStory) everInForce() (out []*storyEvent) {
	speakers := s.editionsInForce()
	for _, e := range s.editions[:slices.Index(s.editions, speakers[len(speakers)-1])+1] {
		out = append(out, e.storyEvent)
	}
	return out
}

func (s *TableStory) Appeal() {
	if s.open == nil && len(s.pendingReleases) == 0 && s.Colour != "green" && len(s.Counties) == 1 {
		known := s.AppealsOf(s.Documents[0])
		all := slices.DeleteFunc(s.Appealed(s.Documents[0], ""), func(a appeals.Answer) bool {
			return slices.ContainsFunc(known, func(k appeals.Answer) bool { return k.Appeal == a.Appeal })
		})
		s.open, s.against, s.filed = &all[0], s.eventsInForce(), len(s.Steps)
		s.logStep("appeal")
	}
}

// Accept proposes the acceptance of the appeal. It releases no event whose editions are all withdrawn.
func (s *TableStory) Accept() {
	if s.open == nil {
		return
	}
	s.logStep("accept")
	ends := slices.DeleteFunc(slices.Clone(s.against), func(e *storyEvent) bool {
		return len(s.against) > 1 && (e.unspecified || e.byTests && len(s.tubes) > 0) || len(s.editionsWhere(func(x *storyEdition) bool { return x.approved && x.storyEvent == e })) == 0
	})
	s.pendingReleases = append(s.pendingReleases, pendingRelease{s.ProposeAcceptance(*s.open), ends, s.against, s.filed, s.editionsInForce(), true})
	s.open = nil
}

func (s *TableStory) Sign() {
	if len(s.pendingReleases) == 0 {
		return
	}
	f := s.pendingReleases[0]
	s.pendingReleases = s.pendingReleases[1:]
	_, said := s.Decide(CityApprover, f.id, false)
	s.logStep("sign")
	if strings.Contains(said, "proposal_outdated") {
		s.logStep("refused")
		return
	}
	for _, e := range f.mayEnd {
		e.unspecified = true
	}
	for _, e := range f.ends {
		unnamed := s.editionsWhere(func(x *storyEdition) bool { // a graver one, or another county's
			return x.approved && x.storyEvent == e && !slices.ContainsFunc(f.named, func(n *storyEdition) bool {
				return n.storyEvent == e && n.county == x.county && n.level >= x.level
			})
		})
		graver := f.appeal && len(s.editionsWhere(func(x *storyEdition) bool { return x.storyEvent == e && x.reason != e.reason })) > 0 // may return
		e.freed = e.freed || len(unnamed) == 0 && !graver && e.undone <= f.step
	}
}

func (s *TableStory) Test() {
	if s.IntN(2) == 0 {
		s.tubes = append(s.tubes, pb.Tube{Tube: fmt.Sprint("TUBE", len(s.tubes)), Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: s.Clock.Now().UnixMilli()})
		s.Stores.Know(s.Documents[0], pb.Person{Tubes: s.tubes})
		s.logStep("negative")
	}
}

// HandsOver sends a row of somebody of the next county, which approves it. It returns the list of that county.
func (g *Enforced) HandsOver(p identity.Person) (list string) {
	g.T.Helper()
	g.Later(time.Minute)
	g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"file","territory":"520103"`), `,"division":"520102"`, p), "handed_over")
	var waiting struct{ Lists []lists.Answer }
	g.Decoded(ClerkB, "/v1/lists?source=520102&state=waiting", &waiting)
	g.ApproveList(ApproverB, waiting.Lists[0].List, 1, OneTaken)
	return waiting.Lists[0].List
}

func (g *Enforced) Cell(name string, after time.Duration) string {
	return fmt.Sprintf(`,%q:%q`, name, g.Clock.Now().Add(after).Format(time.RFC3339))
}

// OnWorklist wants the worklist to have a person, or not.
func (g *Enforced) OnWorklist(want bool, p identity.Person) {
	g.T.Helper()
	if g.MustPass("roster"); strings.Contains(g.Says(Maker, "/v1/restricted?source=520103", "", ""), p.String()) != want {
		g.T.Errorf("the person is on the worklist: %v, want %v", !want, want)
	}
}

// Sent uploads a list with the reference G1 and one person, under the given upload name.
func (g *Enforced) Sent(upload, more string, p identity.Person) (list string) {
	g.T.Helper()
	g.Later(time.Minute)
	list = g.ListOf(fmt.Sprintf(`,"upload":%q`, upload))
	g.Says(Maker, RowsPath, RowsJSON(list, more, p), `"rejected":0`)
	return list
}

// Imposes is like Sent, but also approves the list.
func (g *Enforced) Imposes(upload, more string, p identity.Person) (list string) {
	g.T.Helper()
	list = g.Sent(upload, more, p)
	g.ApproveList(First, list, 1, OneTaken)
	return list
}

func (g *Enforced) Frees(p identity.Person) {
	g.T.Helper()
	g.Later(time.Minute)
	g.MustDecide(First, g.Propose("/v1/releases/batch", ReleasesJSON(p)), false)
}

// WantRestrictions wants a person to be under so many restrictions at each display.
func WantRestrictions(want int, p identity.Person, displays ...*Enforced) {
	displays[0].T.Helper()
	displays[0].Later(time.Second)
	for i, at := range displays {
		if got := at.InForce(p); len(got) != want {
			at.T.Errorf("display %d has %d in force, want %d", i, len(got), want)
		}
	}
}
