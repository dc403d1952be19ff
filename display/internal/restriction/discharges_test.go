package restriction_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// positiveUse is a positive in TUBE1, swabbed and tested so many hours ago.
func positiveUse(pool uint32, swabbed, tested time.Duration) pb.Tube {
	ago := func(hours time.Duration) int64 { return Now.Add(-hours * time.Hour).UnixMilli() }
	return pb.Tube{Tube: "TUBE1", Pool: pool, Outcome: pb.OutcomePositive, SampledAt: ago(swabbed), TestedAt: ago(tested), ReportedAt: ago(tested)}
}

func dischargeOfNewest(p identity.Person) string {
	return fmt.Sprintf(`{"person":%q,"tube":"TUBE1","evidence":"form 9"}`, p)
}

// Goal: a discharge stays with its result, however far the swab is moved, and reaches no other use
// of the barcode, however near.
func TestADischargeOutlastsACorrectedTimeAndReachesNoOtherUse(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Uses(p, positiveUse(1, 9, 7))
	g.Approves(g.Propose("/v1/discharges", dischargeOfNewest(p)), NoRemark)
	for _, same := range []pb.Tube{positiveUse(1, 8, 7), positiveUse(1, 33, 7), positiveUse(10, 8, 7), positiveUse(1, 9, 2)} {
		g.Uses(p, same)
		g.Colours("green", p)
		g.Answers(Maker, "/v1/discharges", dischargeOfNewest(p), `"duplicate":1`)
	}
	for _, two := range [][]pb.Tube{{positiveUse(1, 5, 3), positiveUse(1, 8, 7)}, {positiveUse(1, 8, 7), positiveUse(1, 13, 11)}} {
		g.Uses(p, two...)
		g.Colours("red", p)
	}
}

func TestAnAcceptedAppealOutlastsACorrectedTime(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Uses(p, positiveUse(1, 9, 7))
	g.Accepted(g.Appealed(p, "")[0])
	g.Uses(p, positiveUse(1, 8, 7))
	g.Colours("green", p)
}

// foundBy is a positive of the person's own that rests on some results.
func foundBy(results string, swabbed, tested time.Duration) pb.Tube {
	t := positiveUse(1, swabbed, tested)
	t.Findings = results
	return t
}

func TestAnAppealFindsItsResultAfterACorrectedTime(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Uses(p, foundBy("a", 9, 7))
	appeal := g.Appealed(p, "")[0]
	g.Uses(p, foundBy("b", 3, 2), foundBy("a", 8, 7))
	g.Accepted(appeal)
	g.Colours("red", p)
	g.Uses(p, foundBy("a", 8, 7))
	g.Colours("green", p)
}

// Goal: a result that comes after the appeal counts, before or after the acceptance, and its person is called again.
func TestAnAcceptanceLiftsNoLaterResultOfItsTube(t *testing.T) {
	for _, before := range []bool{true, false} {
		g, p := NewEnforced(t), Somebody(1)
		sampled := g.FoundPositive(p, "TUBE1")
		found := func(results string) {
			g.Uses(p, pb.Tube{Tube: "TUBE1", Pool: 1, Outcome: pb.OutcomePositive, SampledAt: sampled.UnixMilli(), ReportedAt: sampled.UnixMilli() + 1, Findings: results})
		}
		owed := func(want int) []tasks.Answer {
			t.Helper()
			g.MustPass("positives")
			got := g.Tasks("520103&kind=" + tasks.KindPositive).Tasks
			if len(got) != want {
				t.Fatalf("want %d tasks: %+v", want, got)
			}
			return got
		}
		found("a")
		call := owed(1)[0].Task
		g.Accept("/v1/tasks/batch", ActJSON(call, "claimed", "n20", ""))
		g.Accept("/v1/tasks/batch", ActJSON(call, "done", "n20", ""))
		appeal := g.Appealed(p, "")[0]
		if before {
			found("a b")
		}
		g.Accepted(appeal)
		found("a b")
		g.Colours("red", p)
		owed(1)
		found("a") // the later one is voided
		g.Colours("green", p)
		owed(0)
		found("a b")
		all := g.Appealed(p, "")
		g.Accepted(all[slices.IndexFunc(all, func(a appeals.Answer) bool { return a.Appeal != appeal.Appeal })])
		g.Colours("green", p)
	}
}

func TestADischargeFromAPoolLiftsNoOwnPositive(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	pool, own := positiveUse(10, 9, 7), positiveUse(1, 9, 7)
	g.Uses(p, pool)
	id := g.Propose("/v1/discharges", dischargeOfNewest(p))
	g.Uses(p, own)
	g.Approves(id, "proposal_outdated")
	g.Uses(p, pool)
	g.Approves(id, NoRemark)
	g.Colours("green", p)
	g.Uses(p, contradicted(own))
	g.Colours("orange", p)
	g.Uses(p, own)
	g.Colours("red", p)
	g.Approves(g.Propose("/v1/discharges", dischargeOfNewest(p)), NoRemark)
	g.Colours("green", p)
}

// Goal: a swab that cannot be read makes nobody a person without a county.
func TestWhileASwabCannotBeReadNoCountyDecidesAboutItsPerson(t *testing.T) {
	for _, dead := range [][]string{{"nucleic"}, {"own", "other"}} {
		for _, outcome := range []pb.Outcome{pb.OutcomeNegative, pb.OutcomePositive} {
			g, stranger := NewEnforced(t), Somebody(1)
			g.Swab(stranger, outcome)
			g.Stores.Kill(dead...)
			join := JoinJSON(stranger, Somebody(2))
			g.Answers(Neighbour, "/v1/joins", join, `"unavailable"`)
			g.Told(Neighbour, "/v1/corrections", `"unavailable"`, `{"person":%q,"fact":%q,"reason":"mistake"}`, stranger, displaypb.ID{1})
			id := g.ProposeAs(Provincial, "/v1/joins", strings.Replace(join, "{", `{"source":"520102",`, 1))
			g.Told(ApproverB, "/v1/approvals", ScopeRefusal, `{"proposal":%q}`, id)
		}
	}
}

// contradicted is a test after a negative has come beside its results.
func contradicted(t pb.Tube) pb.Tube {
	t.Outcome, t.Conflict, t.TestedAt = pb.OutcomePending, true, t.TestedAt+1
	return t
}

// Goal: an acceptance is from the results that it names, whatever the tube comes to at the appeal, the
// proposal, the approval and afterwards.
func TestAnAcceptanceIsFromItsResultsWhateverTheTubeComesTo(t *testing.T) {
	for _, pool := range []uint32{1, 10} {
		positive := foundBy("a", 9, 7)
		positive.Pool = pool
		conflict, overruled := contradicted(positive), positive
		overruled.Outcome, overruled.Findings = pb.OutcomeNegative, ""
		for _, at := range [][3]pb.Tube{
			{positive, conflict, conflict}, {positive, positive, conflict}, {positive, positive, positive},
			{conflict, positive, positive}, {conflict, conflict, conflict}, {positive, overruled, overruled},
		} {
			g := NewEnforced(t)
			p, _ := g.Resident()
			g.Uses(p, at[0])
			appeal := g.Appealed(p, "")[0]
			g.Uses(p, at[1])
			id := g.ProposeAcceptance(appeal)
			g.Uses(p, at[2])
			g.Approves(id, NoRemark)
			other, own := conflict, foundBy("a", 9, 7)
			other.Findings = "a b"
			for _, then := range []struct {
				tube pb.Tube
				want string
			}{{positive, "green"}, {conflict, "green"}, {other, "orange"}, {own, map[uint32]string{1: "green", 10: "red"}[pool]}} {
				g.Uses(p, then.tube)
				g.Colours(then.want, p)
			}
		}
	}
}

func TestANegativeUndoesNoDischarge(t *testing.T) {
	for _, pool := range []uint32{1, 10} {
		for _, waits := range []bool{false, true} {
			g, positive := NewEnforced(t), foundBy("a", 9, 7)
			p, _ := g.Resident()
			positive.Pool = pool
			g.Uses(p, positive)
			id := g.Propose("/v1/discharges", dischargeOfNewest(p))
			if waits {
				g.Uses(p, contradicted(positive))
			}
			g.Approves(id, NoRemark)
			moved, second := contradicted(positive), contradicted(positive)
			moved.SampledAt, second.Findings = moved.SampledAt-1, "a b"
			for _, then := range []pb.Tube{contradicted(positive), moved, second, positive} {
				g.Uses(p, then)
				g.Colours("green", p)
			}
		}
	}
}

// Goal: a conflict is discharged by its results, so the discharge lies in wait for no other.
func TestAConflictCanBeDischarged(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Uses(p, contradicted(foundBy("a", 9, 7)))
	id := g.Propose("/v1/discharges", dischargeOfNewest(p))
	g.Uses(p, contradicted(foundBy("b", 9, 7)))
	g.Approves(id, "proposal_outdated")
	g.Uses(p, contradicted(foundBy("a", 9, 7)))
	g.Approves(id, NoRemark)
	g.Colours("green", p)
	g.Uses(p, foundBy("a", 9, 7))
	g.Colours("green", p)
	g.Uses(p, foundBy("b", 9, 7))
	g.Colours("red", p)
}

func TestADischargeGoesByOneUseOfALabel(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	earlier := g.FoundPositive(p, "TUBE1")
	g.Later(WholeDay)
	g.Stores.Sites = map[int64]string{g.FoundPositive(p, "TUBE1").UnixMilli(): "520102"}
	g.Answers(Neighbour, "/v1/discharges", DischargeJSON(p, "TUBE1", earlier), Forbidden)
	newest := fmt.Sprintf(`{"person":%q,"tube":"TUBE1","evidence":"form 9"}`, p)
	g.Approves(g.Propose("/v1/discharges", newest), "still_restricted")
	g.Answers(Maker, "/v1/discharges", newest, "sampled_at")
}

func TestAnAppealNamesOneUseOfALabel(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	earlier := g.FoundPositive(p, "TUBE1")
	g.Later(WholeDay)
	g.FoundPositive(p, "TUBE1")
	g.Accepted(g.Appealed(p, fmt.Sprintf(`,"tube":"TUBE1","sampled_at":%q`, earlier.Format(time.RFC3339)))[0])
	g.Colours("red", p)
}

func TestOneDecisionRecordsARecovery(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	recovery := fmt.Sprintf(`{"person":%q,"evidence":"form 9"}`, p)
	g.Answers(Maker, "/v1/discharges", recovery, "test_unknown")
	for day := range 6 {
		g.FoundPositive(p, fmt.Sprint("TUBE", day))
		g.Later(WholeDay)
	}
	g.Answers(Neighbour, "/v1/discharges", recovery, Forbidden)
	id := g.Propose("/v1/discharges", recovery)
	g.Colours("red", p)
	g.Approves(id, NoRemark)
	g.Colours("green", p)
	g.Answers(Maker, "/v1/discharges", recovery, `"duplicate":1`)

	g.FoundPositive(p, "RELAPSE1")
	g.Colours("red", p)
	id = g.Propose("/v1/discharges", recovery)
	g.FoundPositive(p, "RELAPSE2")
	g.Approves(id, "still_restricted")
	g.Colours("red", p)
}

// Goal: a positive that nobody saw at the discharge counts, although it was sampled before, and one more decision ends it.
func TestALatePositiveTakesOneMoreDecision(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	recovery := fmt.Sprintf(`{"person":%q,"evidence":"form 9"}`, p)
	first, late, last := Tested(pb.OutcomePositive, 1, 7*WholeDay), Tested(pb.OutcomePositive, 1, 5*WholeDay), Tested(pb.OutcomePositive, 1, 3*WholeDay)
	first.Tube, late.Tube, last.Tube = "FIRST", "LATE", "LAST"
	for _, known := range [][]pb.Tube{{last, first}, {last, late, first}} {
		g.Stores.Know(p, pb.Person{Tubes: known})
		g.Later(time.Minute)
		g.Colours("red", p)
		g.Approves(g.Propose("/v1/discharges", recovery), NoRemark)
		g.Colours("green", p)
	}
}
