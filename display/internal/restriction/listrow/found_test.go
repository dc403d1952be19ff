package listrow

import (
	"testing"

	"qianma/display/colour"
)

// Release 0.3 required no interval under a rule set that stated none. An upgrade must not change that.
func TestAPublishedRuleSetKeepsItsTestInterval(t *testing.T) {
	for name, c := range map[string]struct {
		rules *colour.RuleSet
		want  uint32
	}{
		"built-in":         {colour.Builtin(), 24},
		"without interval": {&colour.RuleSet{Version: 1}, 0},
		"with interval":    {&colour.RuleSet{Version: 1, Measures: map[string]colour.Measure{"spacetime": {HoursApart: 48}}}, 48},
	} {
		if got := hoursBetweenTests(c.rules); got != c.want {
			t.Errorf("%s: got %d hours, want %d", name, got, c.want)
		}
	}
}
