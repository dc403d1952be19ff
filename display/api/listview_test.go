package api

import (
	"fmt"
	"testing"

	"qianma/cluster/access"
	"qianma/display/internal/lists"
	"qianma/display/internal/listview"
	"qianma/display/internal/rest"
)

// handsTo520102 sends a row of the next county, and returns the list that it went on.
func (g *gate) handsTo520102(list string, who int) string {
	g.t.Helper()
	g.says(maker, rowsPath, rowsJSON(list, `,"division":"520102"`, somebody(who)), rest.CodeHandedOver)
	return g.listAs(maker, list).HandedOver[0].List
}

func (g *gate) listAs(c access.Caller, list string) (l lists.Answer) {
	g.t.Helper()
	g.decoded(c, "/v1/lists/"+list, &l)
	return l
}

// Goal: a refusal is told from a withdrawal, and its reason reaches nobody who could not read it as a proposal.
func TestTheSenderIsToldThatAnotherCountyRefused(t *testing.T) {
	for _, by := range []access.Caller{approverB, first} {
		g := newGate(t)
		list := g.waitingList("G1", somebody(1))
		want := listview.Related{List: g.handsTo520102(list, 2), State: "withdrawn", Source: "520102", Refused: by.Principal == approverB.Principal}
		g.says(by, "/v1/approvals", fmt.Sprintf(`{"proposal":%q,"refuse":true,"reason":"not ours"}`, g.listed(by, "")[0].Proposal), `"rejected":0`)
		if got := g.listAs(caller("sun", "520103", access.Officer), list).HandedOver[0]; got != want {
			t.Errorf("refused by %s, a colleague is told %+v", by.Principal, got)
		}
		if want.Refused {
			want.RefusedBy, want.Withdrawn = access.Proven+by.Principal, "not ours"
		}
		for _, c := range []access.Caller{maker, caller("zhou", "520100", access.Officer)} {
			if got := g.listAs(c, list).HandedOver[0]; got != want {
				t.Errorf("refused by %s, %s is told %+v", by.Principal, c.Principal, got)
			}
		}
	}
}
