package displaytest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/internal/task/tasks"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// FoundPositive adds an own positive tube of now to a person's tests, and returns when it was sampled.
func (h *Display) FoundPositive(p identity.Person, tube string) time.Time {
	return h.Found(p, tube, pb.OutcomePositive)
}

// Found is FoundPositive with any outcome.
func (h *Display) Found(p identity.Person, tube string, outcome pb.Outcome) time.Time {
	at := h.Clock.Now()
	one := pb.Tube{Tube: tube, Pool: 1, Outcome: outcome, SampledAt: at.UnixMilli(), ReportedAt: at.UnixMilli()}
	h.Stores.Know(p, pb.Person{Tubes: slices.Concat([]pb.Tube{one}, h.Stores.people[pb.PersonID(p)].Tubes)})
	h.Later(time.Minute)
	return at
}

func (h *Display) GateList(division string) (l token.GateList) {
	h.T.Helper()
	h.Read(h.Get("/v1/gate-list?division="+division), &l)
	return l
}

// Surveyed advances the clock, and runs the job that surveys everybody.
func (h *Display) Surveyed(after time.Duration) {
	h.T.Helper()
	h.Clock.Advance(after)
	h.Stores.FreshTo(h.Clock.Now())
	h.MustPass("survey")
}

// OwedBy runs the jobs that find tasks, and returns the worklist of the caller's office.
func (g *Enforced) OwedBy(c access.Caller) []tasks.Answer {
	g.T.Helper()
	g.Later(time.Second)
	g.MustPass("positives")
	g.MustPass("survey")
	var got struct{ Tasks []tasks.Answer }
	g.GetAs(c, "/v1/tasks", &got)
	return got.Tasks
}

// TaskMakers give a resident of 520103 one task of their kind, which is not overdue.
var TaskMakers = map[string]func(*Enforced, identity.Person){
	"positive": func(g *Enforced, p identity.Person) {
		g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 6*time.Hour)}})
	},
	"pool": func(g *Enforced, p identity.Person) {
		g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 10, 6*time.Hour)}})
	},
	"stray": func(g *Enforced, _ identity.Person) {
		g.Stores.Know(identity.Person{}, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 6*time.Hour)}})
	},
	"ending": func(g *Enforced, p identity.Person) {
		g.Imposed(p, "520103", "close_contact", fmt.Sprintf(`,"until":%q`, Now.Add(20*time.Hour).Format(time.RFC3339)))
	},
	"test": func(g *Enforced, p identity.Person) {
		g.Imposed(p, "520103", "close_contact", `,"ends_with":{"negatives":2,"hours_apart":24}`)
		g.Later(30 * time.Hour)
	},
	"help": func(g *Enforced, p identity.Person) {
		g.Imposed(p, "520103", "close_contact", "")
		g.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"food"}`, p)
	},
}

func WithTask(t *testing.T, kind string) (g *Enforced, p identity.Person, task string) {
	t.Helper()
	g = NewEnforced(t)
	p, _ = g.Resident()
	TaskMakers[kind](g, p)
	owed := g.OwedBy(Maker)
	if len(owed) != 1 || owed[0].Kind != kind {
		t.Fatalf("%+v", owed)
	}
	return g, p, owed[0].Task
}

// positives serves the two RPCs about the positive tubes that the stores know.
func (s *Stores) positives(peer, method string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dead[peer] || s.dead["nucleic"] && method == pb.MethodSwabs {
		return nil, errors.New("refused")
	}
	var tubes pb.PositivesResponse
	var swabs pb.SwabsResponse
	for p, known := range s.people {
		for _, t := range known.Tubes {
			if t.Outcome == pb.OutcomePositive || t.Outcome == pb.OutcomeInconclusive {
				tubes.Positives = append(tubes.Positives, pb.Positive{ReportedAt: t.ReportedAt, Tube: t.Tube})
			}
			swabs.Swabs = append(swabs.Swabs, pb.Swab{Tube: t.Tube, Person: p, Site: "GY-1", Reassigned: t.Tube == "REBOUND", SampledAt: t.SampledAt, Division: cmp.Or(s.Sites[t.SampledAt], s.Site, "520103")})
		}
	}
	if method == pb.MethodSwabs {
		return swabs.Append(nil), nil
	}
	return tubes.Append(nil), nil
}
