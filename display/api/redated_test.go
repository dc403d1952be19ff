package api

import (
	"fmt"
	"testing"
	"time"
)

// Goal: an answer is lost, the person changes their mind, and the first request then reaches the other carrier.
func TestARepeatAtTheOtherCarrierUndoesNoLaterWord(t *testing.T) {
	p := somebody(1)
	type request struct{ path, more string }
	declare, takeBack := request{"/v1/declarations", `,"contact":true`}, request{"/v1/declarations/withdrawal", ""}
	give, end := request{"/v1/consents", `,"group":"school"`}, request{"/v1/consents/end", `,"group":"school"`}
	for _, c := range []struct {
		before, repeated, since request
		route, want             string
	}{
		{give, declare, takeBack, "code", `"level":"green"`},
		{declare, takeBack, declare, "code", `"level":"yellow"`},
		{declare, give, end, "consents", `"consents":[]`},
		{give, end, give, "consents", "school"},
	} {
		t.Run(c.repeated.path, func(t *testing.T) {
			g, me := newGate(t), phoneOf(p)
			other := g.otherCarrier()
			body := func(r request) string { return fmt.Sprintf(`{"person":%q%s}`, p, r.more) }
			g.says(me, c.before.path, body(c.before), `"accepted":1`)
			g.underOneKey(me, c.repeated.path, body(c.repeated), `"accepted":1`)
			g.says(me, c.since.path, body(c.since), `"accepted":1`)
			exchange(g, other)
			g.later(time.Hour)
			other.underOneKey(me, c.repeated.path, body(c.repeated), `"duplicate":1`)
			exchange(g, other)
			g.says(me, "/v1/"+c.route+"?person="+p.String(), "", c.want)
		})
	}
}

func TestARepeatAtTheOtherCarrierReachesNoLaterFact(t *testing.T) {
	p := somebody(1)
	for path, c := range map[string]struct{ more, first, again string }{
		"/v1/appeals":                 {`,"text":"another seat"`, `"accepted":1`, `"duplicate":1`},
		"/v1/help":                    {`,"need":"food"`, `"accepted":1`, `"duplicate":1`},
		"/v1/declarations/withdrawal": {"", "declaration_unknown", "declaration_unknown"},
	} {
		g, me, body := newGate(t), phoneOf(p), fmt.Sprintf(`{"person":%q%s}`, p, c.more)
		other := g.otherCarrier()
		g.underOneKey(me, path, body, `"code":`) // too early
		g.restrict(p, "")
		g.underOneKey(me, path, body, c.first)
		g.restrict(p, underG1)
		g.says(me, "/v1/declarations", fmt.Sprintf(`{"person":%q,"contact":true}`, p), `"accepted":1`)
		exchange(g, other)
		other.underOneKey(me, path, body, c.again)
	}
}

func TestARepeatAfterAReleaseIsNotRefused(t *testing.T) {
	p := somebody(1)
	for path, more := range map[string]string{"/v1/appeals": `"text":"another seat"`, "/v1/help": `"need":"food"`} {
		g, body := newGate(t), fmt.Sprintf(`{"person":%q,%s}`, p, more)
		g.restrict(p, "")
		g.underOneKey(phoneOf(p), path, body, `"accepted":1`)
		g.frees(p)
		g.underOneKey(phoneOf(p), path, body, `"rejected":0`)
	}
}

func TestARepeatedApplicationMovesNobodyBack(t *testing.T) {
	g := newGate(t)
	other, p := g.otherCarrier(), g.personOf(numberHere)
	in := func(county string) string {
		return fmt.Sprintf(`{"document":%s,"name":"王芳","division":%q}`, resident(numberHere), county)
	}
	g.underOneKey(phoneOf(p), "/v1/citizens", in("520103"), `"accepted":1`)
	g.says(phoneOf(p), "/v1/citizens", in("520102"), `"accepted":1`)
	exchange(g, other)
	other.underOneKey(phoneOf(p), "/v1/citizens", in("520103"), `"duplicate":1`)
	other.says(phoneOf(p), "/v1/citizens/"+p.String(), "", `"division":"520102"`)
}

// Goal: the repeat is known although a restriction since has it dated anew.
func TestARepeatedApplicationWithAnOldTimeIsKnown(t *testing.T) {
	g := newGate(t)
	other, p := g.otherCarrier(), g.personOf(numberHere)
	body := fmt.Sprintf(`{"document":%s,"name":"王芳","division":"520103"%s}`, resident(numberHere), g.cell("at", -3*wholeDay))
	g.underOneKey(phoneOf(p), "/v1/citizens", body, `"accepted":1`)
	g.restrict(p, "")
	exchange(g, other)
	other.underOneKey(phoneOf(p), "/v1/citizens", body, `"duplicate":1`)
}
