package api

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

// Goal: who approves a list by its rows sees all that its proposal shows.
func TestAListsRowsSayWhatItsProposalDoes(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("a", "", p)
	list := g.sent("b", `,"level":"yellow","evidence":"bus","ends_with":{"negatives":2,"hours_apart":24,"pools":true`+g.cell("after", time.Hour)+`}`, p)
	var got struct{ Rows, Facts, Proposals []map[string]any }
	g.decoded(first, "/v1/approvals", &got)
	g.decoded(first, "/v1/approvals/"+got.Proposals[0]["proposal"].(string), &got)
	g.decoded(first, "/v1/lists/"+list+"/rows", &got)
	for field, want := range got.Facts[1] {
		if !reflect.DeepEqual(got.Rows[0][field], want) {
			t.Errorf("%s is %v, and %v in the proposal", field, got.Rows[0][field], want)
		}
	}
	for field := range strings.FieldsSeq("colour_from colour_to lifts evidence negatives hours_apart pools_count negatives_after") {
		if got.Rows[0][field] == nil {
			t.Errorf("the row lacks %s", field)
		}
	}
	g.says(first, "/v1/lists/"+list, "", `"ends_by_tests":1,"fewest_negatives":2`)
}

func TestAListsRowShowsWhatItChangesInALaterEdition(t *testing.T) {
	g, p := newGate(t), somebody(1)
	older := g.sent("a", `,"ends_with":{"negatives":1}`, p)
	g.imposes("b", "", p)
	g.says(first, "/v1/lists/"+older+"/rows", "", `"later":[{"kind":"restriction"`)
}

func TestARowThatWouldEndAnotherRestrictionIsNoDuplicate(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("a", "", p)
	const check, table = "/v1/lists/rows/check", `,"reference":"G1","reason":"close_contact"`
	g.later(time.Minute)
	next := g.listOf(`,"upload":"b"`)
	g.answers(maker, check, rowsJSON(next, "", p), duplicated)
	g.serviceSends(oneTaken, serviceRow(p, "confirmed", "case", 0, `,"reference":"G1"`))
	g.answers(maker, check, rowsJSON(next, `,"adds":true`, p), duplicated)
	g.answers(maker, check, rowsJSON("", table, p), `"changed"`)
	g.answers(maker, rowsPath, rowsJSON(next, "", p), `"changed"`)
}

func TestACodeShowsTheEndOfTheEditionThatTakesOver(t *testing.T) {
	for level, days := range map[string]time.Duration{"red": 12, "yellow": 3} {
		g, p := newGate(t), somebody(1)
		want := g.clock.Now().Add(days * wholeDay)
		second := underR1 + `,"level":"` + level + `"` + g.cell("from", 3*wholeDay) + g.cell("until", 9*wholeDay)
		third := underR1 + g.cell("from", 6*wholeDay) + g.cell("until", 12*wholeDay)
		for _, row := range []string{underR1, second, third} {
			g.restrict(p, row)
			g.later(time.Minute)
		}
		var got struct{ Reasons []struct{ Until time.Time } }
		if g.decoded(maker, "/v1/code?person="+p.String(), &got); got.Reasons[0].Until.Unix() != want.Unix() {
			t.Errorf("before a %s edition the code says %v, want %v", level, got.Reasons[0].Until, want)
		}
	}
}
