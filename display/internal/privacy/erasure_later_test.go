package privacy_test

import (
	"fmt"
	"testing"
	"time"

	"qianma/cluster/retention"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// The join is wrong, so the erasure would take a stranger's colour for good.
func TestNobodyIsErasedWhomAPartingWouldColour(t *testing.T) {
	refuses := func(g *Enforced, p, stranger identity.Person) {
		t.Helper()
		g.Passes(time.Minute)
		g.Hears(Provincial, "/v1/erasures", Naming(p, ""), "person_restricted", "linked document")
		g.Decides("/v1/partings", p, stranger)
		g.Erases(p)
		g.SweepAll()
	}
	g, stranger := NewEnforced(t), Somebody(1)
	p, _ := g.Resident()
	g.Positive(stranger)
	g.Decides("/v1/joins", p, stranger)
	g.Accepted(g.Appealed(p, "")[0])
	refuses(g, p, stranger)
	g.Colours("red", stranger)

	g, stranger, _ = NewOutbreak(t)
	p, _ = g.Resident()
	pool := AssayOf("rna", pb.OutcomePositive, "", 2*time.Hour)
	pool.Pool = 10
	g.Finds(stranger, pool)
	g.Finds(p, AssayOf("rna", pb.OutcomeNegative, "", time.Hour))
	g.Decides("/v1/joins", p, stranger)
	refuses(g, p, stranger)
	g.Hears(PhoneOf(stranger), "/v1/code?person="+stranger.String(), "", "disease_retest")
}

// A service sends its events every day, and nobody approves them. The erasure has taken the release.
func TestARuleServiceDoesNotRestrictTheErasedAgain(t *testing.T) {
	for _, from := range []string{"", `,"from":"2022-02-28T16:00:00Z"`} {
		g, p := NewEnforced(t), Somebody(1)
		event := func(evidence string) string {
			return Naming(p, fmt.Sprintf(`,"reason":"close_contact","source":"520103","rule":"guizhou","evidence":%q%s`, evidence, from))
		}
		g.Hears(RuleService, "/v1/restrictions", event("case 7"), Taken)
		g.Frees(p)
		g.Erases(p)
		for _, step := range []func(...retention.Preserved){g.BothVote, g.SweepAll} {
			step()
			g.Hears(RuleService, "/v1/restrictions", event("case 7"), `"erased"`)
			g.WantLevel("green", p)
		}
		g.Hears(RuleService, "/v1/restrictions", event("case 8"), Taken)
		g.WantLevel("red", p)
	}
}

// Neither record was the person's when they were erased, so both are still held.
func TestACopyHasOlderRecordsThatCameToThePersonAfterAnErasure(t *testing.T) {
	g, joined := NewEnforced(t), Somebody(1)
	p, _ := g.Resident()
	list := g.Imposes("monday", "", joined)
	g.Appealed(joined, "")
	g.Says(Maker, "/v1/leads/batch", fmt.Sprintf(`{"rows":[{"list":%q,"phone":"13900000002","name":"张三"}]}`, list), OneTaken)
	var owed struct{ Tasks []tasks.Answer }
	g.GetAs(Maker, "/v1/tasks?kind=lead", &owed)
	g.Says(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, owed.Tasks[0].Task), OneTaken)
	g.Erases(p)
	g.MustDecide(First, g.Propose("/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, owed.Tasks[0].Task, p)), false)
	g.Decides("/v1/joins", p, joined)
	if c, text := g.Exported(p); len(c.Appeals) != 1 || len(c.Documents[0].Leads) != 1 || len(c.Documents[0].Tasks) < 2 {
		t.Error(text)
	}
}
