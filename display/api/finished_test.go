package api

import (
	"fmt"
	"testing"
	"time"

	"qianma/display/displaypb"
)

func TestAFinishedCorrectionIsADuplicate(t *testing.T) {
	g := newGate(t)
	p := g.personOf(numberHere)
	g.told(phoneOf(p), "/v1/declarations", taken, `{"person":%q,"contact":true}`, p)
	declared := &displaypb.Declared{Person: displaypb.Person(p), At: now.UnixMilli(), Contact: true, Apart: true}
	correction := fmt.Sprintf(`{"document":%s,"fact":%q,"reason":"mistyped"}`, resident(numberHere), displaypb.IDOf(displaypb.Append(nil, declared)))
	g.mustDecide(first, g.propose("/v1/corrections", correction), false)
	g.later(time.Minute)
	g.answers(neighbour, "/v1/corrections", correction, scopeRefusal)
	if g.told(maker, "/v1/corrections", `"duplicate":1`, "%s", correction); len(g.waiting()) > 0 {
		t.Error("it waits")
	}
}

func TestAFinishedPartingIsADuplicate(t *testing.T) {
	g, a, b := newGate(t), somebody(1), somebody(2)
	g.imposes("first", "", a)
	for range 2 { // a new join needs a new parting
		g.decides("/v1/joins", a, b)
		g.colours("red", b)
		g.decides("/v1/partings", a, b)
		g.colours("green", b)
		g.later(time.Minute)
		if g.told(maker, "/v1/partings", `"duplicate":1`, `{"person":%q,"other":%s,"evidence":"again"}`, b, personJSON(a)); len(g.waiting()) > 0 {
			t.Error("it waits")
		}
	}
}
