package healthcode_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

var eastGate, nurse = Caller("east-gate", "520103", access.Gate), Caller("nurse", "520103", access.Booth)

func TestTurnstileBoothAndOfflineListAgree(t *testing.T) {
	tested := func(tubes ...pb.Tube) func(*Enforced, identity.Person) {
		return func(g *Enforced, p identity.Person) { g.Stores.Know(p, pb.Person{Tubes: tubes}) }
	}
	pool, retest := Tested(pb.OutcomePositive, 10, 20*time.Hour), Tested(pb.OutcomeNegative, 1, 7*time.Hour)
	retest.Tube = "RETEST"
	for name, c := range map[string]struct {
		history     func(*Enforced, identity.Person)
		instruction string
		singleTube  bool
		listed      int
	}{
		"negative":           {tested(retest), "pass", false, 0},
		"positive":           {tested(Tested(pb.OutcomePositive, 1, 7*time.Hour)), "stop", true, 1},
		"in a positive pool": {tested(pool), "ask", true, 1},
		"retested":           {tested(retest, pool), "pass", false, 0},
		"under management":   {func(g *Enforced, p identity.Person) { g.Imposed(p, "520103", "spacetime", "") }, "ask", false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			p, document := g.Resident()
			c.history(g, p)
			g.OwedBy(Maker)
			g.Told(eastGate, "/v1/verify", `"instruction":"`+c.instruction, `{"document":%s}`, document)
			if look := g.Told(nurse, "/v1/booths/looks", `"red"`, `{"document":%s}`, document); strings.Contains(look, `"single_tube":true`) != c.singleTube {
				t.Errorf("the booth is told %s", look)
			}
			if list := g.GateList("520103"); list.People != c.listed {
				t.Errorf("%d people are on the offline list, want %d", list.People, c.listed)
			}
		})
	}
}

// A display for codes alone has the same follower as a code server.
func TestAProcessWithoutTasksKnowsPositivesWhenTheStoresStop(t *testing.T) {
	g := NewEnforced(t, func(c *api.Config) { c.CodesOnly = true })
	healthy, infected := Somebody(1), Somebody(2)
	for _, p := range []identity.Person{healthy, infected} {
		g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, 20*time.Hour)}})
		g.Told(eastGate, "/v1/verify", `"instruction":"pass"`, `{"person":%q}`, p)
	}
	g.FoundPositive(infected, "T1")
	g.Stores.Kill("own", "other")
	eventually := func(p identity.Person, want string) {
		t.Helper()
		for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) { // the copy is written lazily
			g.Later(time.Second)
			_, said, _ := g.As(eastGate, "POST", "/v1/verify", Naming(p, ""))
			if strings.Contains(said, want) {
				return
			}
			if p == infected && strings.Contains(said, `"colour":"green"`) || time.Now().After(end) {
				t.Fatalf("the gate is told %s, want %s", said, want)
			}
		}
	}
	eventually(infected, "may have missed a positive")

	g.Stores.Revive("own")
	g.MustPass("follow-positives")
	g.Stores.Kill("own")
	eventually(infected, `"instruction":"stop"`)
	eventually(healthy, `"instruction":"ask","known":true,"colour":"green"`)
}

func TestABoothIsNotReassuredByACopyThatMayLackPositives(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, 20*time.Hour)}})
	g.Show(p, "")
	g.Stores.Kill("own", "other")
	g.LastKnown(p, "green")
	g.API.Source.Follow() // as at a code server that has just started
	said := g.Told(nurse, "/v1/booths/looks", "may have missed a positive", `{"person":%q}`, p)
	if !strings.Contains(said, `"retry_after_ms"`) {
		t.Errorf("the refusal does not say when to ask again: %s", said)
	}
}

// The proxy asks a display when a code server refuses, so the display must not be more trusting.
func TestADisplayWithUnreadPositivesShowsNoGreenFromItsCopy(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, 20*time.Hour)}})
	g.Show(p, "")
	g.Stores.Kill("own", "other", "nucleic")
	g.LastKnown(p, "green")

	g.Stores.Revive("own")
	g.FoundPositive(p, "T1")
	if g.Pass("positives") == nil {
		t.Fatal("the tube was read without nucleic")
	}
	g.Stores.Kill("own")
	g.Told(eastGate, "/v1/verify", "may have missed a positive", `{"person":%q}`, p)
}

func TestATurnstileKeepsWorkingWhileOneCarrierIsLost(t *testing.T) {
	hourAgo := Now.Add(-time.Hour)
	for name, c := range map[string]struct {
		lost        []string
		heard       *time.Time
		instruction string
	}{
		"one carrier's tests are old":  {lost: []string{"mobile"}, instruction: "pass"},
		"both carriers' tests are old": {lost: []string{"mobile", "unicom"}, instruction: "ask"},
		"its own restrictions are old": {heard: &hourAgo, instruction: "ask"},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, 20*time.Hour)}})
			g.Heard.Store(c.heard)
			g.Stores.Change(func(s *Stores) {
				for i := range s.Fresh {
					if slices.Contains(c.lost, s.Fresh[i].Carrier) {
						s.Fresh[i].AsOf = hourAgo.UnixMilli()
					}
				}
			})
			g.Hears(eastGate, "/v1/verify", Naming(p, ""), `"instruction":"`+c.instruction, `"colour":"green"`, `"stale":true`)
		})
	}
}
