package healthcode_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	pb "qianma/middle-store/middlestorepb"
)

// stepsAfter returns the codes of the steps that a saved answer shows some hours after Now.
func stepsAfter(a api.Answer, hours time.Duration) string {
	var codes []string
	at := Now.Add(hours * time.Hour)
	for _, s := range append(a.NextSteps, a.LaterSteps...) {
		expired := !s.ExpiresAt.IsZero() && !at.Before(s.ExpiresAt)
		if !expired && !at.Before(s.AppearsAt) && s.Code != "apply" {
			codes = append(codes, s.Code)
		}
	}
	return strings.Join(codes, " ")
}

func TestASavedAnswerShowsTheStepsThatANewAnswerWould(t *testing.T) {
	h, p := NewDisplay(t, 1), Somebody(1)
	swab := pb.Tube{Tube: "T2", Pool: 10, SampledAt: Now.Add(-4 * time.Hour).UnixMilli()}
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{swab, Tested(pb.OutcomeNegative, 10, 62*time.Hour)}})
	saved := h.Show(p, "")
	if saved.Nucleic.Status != "negative" || saved.Nucleic.PendingSince != "2022-03-01T08:00:00Z" {
		t.Errorf("the negative test and today's swab: %+v", saved.Nucleic)
	}
	for i, want := range []string{"await_result test_valid", "await_result", "test_advised"} {
		hours := time.Duration(10 * i)
		if old, fresh := stepsAfter(saved, hours), stepsAfter(h.Show(p, ""), hours); old != want || fresh != want {
			t.Errorf("after %d hours: saved %q, fresh %q, want %q", hours, old, fresh, want)
		}
		h.Later(10 * time.Hour)
	}
}

func TestEverybodyIsAskedToApplyUntilTheyHave(t *testing.T) {
	g := NewEnforced(t)
	p := g.PersonOf(MotherID)
	wantAsked := func(when string, want bool) {
		t.Helper()
		g.Wait()
		steps := g.Show(p, "").NextSteps
		if got := steps[len(steps)-1].Code == "apply"; got != want {
			t.Errorf("%s: %+v", when, steps)
		}
	}
	wantAsked("unknown", true)
	g.Swab(p, pb.OutcomeNegative)
	wantAsked("tested", true)
	g.Accept("/v1/restrictions", RestrictionJSON(p, ""))
	wantAsked("restricted", true)
	g.Accept("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"王芳","division":"520103"}`, Resident(MotherID)))
	wantAsked("applied", false)
}
