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
