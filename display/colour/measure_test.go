package colour_test

import (
	"strings"
	"testing"
	"time"

	"qianma/display/colour"
	"qianma/internal/domain/moment"
)

// TestNextTest: a swab counts from its numbered day until the next one begins, and hours
// after the one before.
func TestNextTest(t *testing.T) {
	at := func(day, hour int) int64 { return time.Date(2022, 3, day, hour, 0, 0, 0, moment.Zone).UnixMilli() }
	m := colour.Measure{TestDays: []int{1, 3, 5}, HoursApart: 24}
	for _, c := range []struct {
		name  string
		now   int64
		swabs []int64 // newest first
		want  int64
	}{
		{"the first day", at(10, 15), nil, at(11, 0)},
		{"the first is late", at(11, 9), nil, at(11, 0)},
		{"the first was missed, and the second is due", at(12, 9), nil, at(13, 0)},
		{"swabbed on the first day", at(10, 18), []int64{at(10, 16)}, at(13, 0)},
		{"swabbed before it began", at(10, 18), []int64{at(10, 9)}, at(11, 0)},
		{"swabbed between two days", at(11, 18), []int64{at(11, 16)}, at(13, 0)},
		{"too soon after the one before", at(12, 9), []int64{at(12, 8), at(11, 20)}, at(13, 0)},
		{"late enough after it", at(12, 21), []int64{at(12, 20), at(11, 20)}, at(15, 0)},
		{"all done", at(14, 9), []int64{at(14, 8), at(12, 9), at(10, 15)}, 0},
		{"the last was missed", at(20, 9), []int64{at(12, 9)}, 0},
	} {
		tests := make([]colour.Test, len(c.swabs))
		for i, s := range c.swabs {
			tests[i].Sampled = s
		}
		if got := m.NextTest(at(10, 14), at(17, 14), c.now, tests); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, time.UnixMilli(got).In(moment.Zone), time.UnixMilli(c.want).In(moment.Zone))
		}
	}
	if got := m.NextTest(at(10, 14), at(12, 0), at(11, 9), []colour.Test{{Sampled: at(10, 15)}}); got != 0 {
		t.Error("a test is due after the end")
	}
}

// TestShorteningOutlivesItsRules: what a rule set ended stays ended under later ones, and one that
// never began ends nothing.
func TestShorteningOutlivesItsRules(t *testing.T) {
	set := func(version, from string) *colour.RuleSet {
		raw := strings.Replace(string(document(t, `"words": {}`, `"words": {}, "shorten": {"secondary_contact": 0, "close_contact": 192}`)), `"version": 0`, `"version": `+version, 1)
		rs, err := colour.ParseRuleSet([]byte(strings.Replace(raw, "1970-01-01", from, 1)))
		if err != nil {
			t.Fatal(err)
		}
		return rs
	}
	plain := func(version, from string) *colour.RuleSet { // in the place of another
		rs := set(version, from)
		rs.Shorten = nil
		return rs
	}
	kept, taken := set("1", "2022-11-11"), set("2", "2022-12-07")
	got := colour.Shortening([]*colour.RuleSet{colour.Builtin(), kept, taken, plain("3", "2022-12-07"), plain("4", "2022-12-20")})
	if len(got) != 1 || got[0] != kept {
		t.Fatalf("%d rule sets shorten", len(got))
	}
	begins, day := kept.Begins(), 24*time.Hour.Milliseconds()
	for _, c := range []struct {
		cause         string
		imposed, from int64
		want          int64
		ok            bool
	}{
		{"secondary_contact", begins - 1, begins - day, begins, true},
		{"close_contact", begins - 1, begins - day, begins + 7*day, true},
		{"close_contact", begins - 1, begins - 20*day, begins, true},
		{"close_contact", begins, begins, 0, false},
		{"entrant", begins - 1, begins - day, 0, false},
	} {
		if at, ok := kept.Ends(c.cause, c.imposed, c.from, begins); ok != c.ok || ok && at != c.want {
			t.Errorf("%+v: %d %v", c, at, ok)
		}
	}
}
