package colour

import (
	"encoding/json"
	"testing"
	"time"
)

// editions is a history of rule sets, told apart by the validity that they give a negative.
type editions struct {
	t    *testing.T
	sets []*RuleSet
}

func day(n int64) int64 { return time.Date(2022, 3, 1, 0, 0, 0, 0, time.UTC).UnixMilli() + n*24*hour }

func (e *editions) add(rs *RuleSet) string {
	e.t.Helper()
	document, err := json.Marshal(rs)
	if err == nil {
		rs, err = ParseRuleSet(document)
	}
	if err != nil {
		e.t.Fatal(err)
	}
	e.sets = append(e.sets, rs)
	return rs.Ref()
}

func (e *editions) publish(hours int, begins int64, takesBack string) string {
	rs := Builtin()
	rs.Version, rs.EffectiveFrom, rs.Validity.Hours, rs.TakesBack = uint32(len(e.sets)), time.UnixMilli(day(begins)), hours, takesBack
	return e.add(rs)
}

func (e *editions) takeBack(ref string, on int64) string {
	return e.add(TakeBack(e.sets, ref, day(on)))
}

func TestRulesThatWereTakenBackNeverReturn(t *testing.T) {
	builtin := Builtin().Validity.Hours
	for name, c := range map[string]struct {
		play func(*editions)
		want int // on day 20
	}{
		"a change after a plan was called off": {func(e *editions) {
			e.takeBack(e.publish(101, 10, ""), 1)
			e.publish(102, 2, "")
		}, 102},
		"a mistake that was in force when a plan was called off": {func(e *editions) {
			mistake := e.publish(101, 1, "")
			e.takeBack(e.publish(102, 10, ""), 2)
			e.takeBack(mistake, 3)
		}, builtin},
		"one step back after another": {func(e *editions) {
			e.publish(101, 1, "")
			e.publish(102, 2, "")
			e.takeBack(e.takeBack(e.publish(103, 3, ""), 4), 5)
		}, 101},
		"a plan that was called off is not fallen back on": {func(e *editions) {
			e.takeBack(e.publish(101, 5, ""), 1)
			e.takeBack(e.publish(102, 6, ""), 7)
		}, builtin},
		"a new plan for the same day": {func(e *editions) {
			e.takeBack(e.publish(101, 10, ""), 1)
			e.publish(102, 10, "")
		}, 102},
		"a plan whose correction was called off": {func(e *editions) {
			e.publish(101, 10, "")
			e.takeBack(e.publish(102, 10, ""), 1)
		}, builtin},
		"a correction that names the plan": {func(e *editions) { e.publish(102, 10, e.publish(101, 10, "")) }, 102},
	} {
		e := &editions{t, []*RuleSet{Builtin()}}
		c.play(e)
		if got := Active(e.sets, day(20)); got.Validity.Hours != c.want {
			t.Errorf("%s: %s with %d hours is in force, want %d", name, got.Ref(), got.Validity.Hours, c.want)
		}
	}
}
