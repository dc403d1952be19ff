package task_test

import (
	"fmt"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
)

// The follower rechecks all tubes whenever Progress.RuleSet changes.
func TestAGracePeriodRechecksNoTubes(t *testing.T) {
	g := NewEnforced(t)
	g.FoundPositive(Somebody(1), "TUBE1")
	followedRules := func() string {
		g.Later(time.Minute)
		g.MustPass("positives")
		return g.API.Internals().Tasks.Progress().RuleSet
	}
	before := followedRules()

	grace := fmt.Sprintf(`"unproven":"green","grace":{"extra_hours":24,"until":%q}`, g.Clock.Now().Add(time.Hour).Format(time.RFC3339))
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), `"unproven": "green"`, grace))
	if followedRules() != before {
		t.Error("a grace period begins a recheck")
	}
	g.Accept("/v1/rule-sets", RulesJSON(t, 2, g.Clock.Now(), `"positive": {"level": "red", "hours": 336}`, `"positive": {"level": "red", "hours": 168}`))
	if followedRules() == before {
		t.Error("a shorter term for positives begins no recheck")
	}
}
