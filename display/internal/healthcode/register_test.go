package healthcode_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// TestEverybodyIsJudgedAsTheirCodes gives people all that a colour can depend on, in every
// combination, and has each looked at among everybody and by a phone.
func TestEverybodyIsJudgedAsTheirCodes(t *testing.T) {
	for _, shards := range []int{1, 4} {
		h := NewDisplay(t, shards)
		h.API.Internals().Codes.PerLookup = 100
		list := h.OpenedList("G1")
		var all, listed []identity.Person
		for i := range 3 * 100 { // more than one part, and parts of which one side knows little
			p := identity.Person{byte(i >> 4), byte(i << 4), 1}
			all = append(all, p)
			known := false
			has := func(bit int) bool {
				is := (i*7/4)>>bit&1 == 1 && (i < 100 || i > 200 || bit > 1)
				known = known || is
				return is
			}
			var x pb.Person
			if has(0) {
				x.Tubes = append(x.Tubes, Tested(pb.OutcomeNegative, 1, time.Duration(i%100)*time.Hour))
			}
			if has(1) {
				x.Tubes = append(x.Tubes, Tested(pb.OutcomePositive, uint32(1+i%2*9), 200*time.Hour))
			}
			if len(x.Tubes) > 0 {
				h.Stores.Know(p, x)
			}
			if has(2) {
				listed = append(listed, p)
			}
			if has(3) {
				h.Accept("/v1/restrictions", RestrictionJSON(p, `,"level":"orange","ends_with":{"negatives":1,"after":"2022-02-01T00:00:00Z"}`))
			}
			if has(4) {
				h.Accept("/v1/declarations", fmt.Sprintf(`{"person":%q,"contact":true}`, p))
			}
			if i%50 == 7 {
				h.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"renewed","operator":"n17","approver":"n18","source":"520103"}`, p, all[i-3]))
				known = true
			}
			if !known {
				h.Stores.Know(p, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1}})
			}
		}
		for at := 0; at < len(listed); at += api.MaxRows {
			h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"division":"520103001"`, listed[at:min(len(listed), at+api.MaxRows)]...))
		}
		h.Accept("/v1/lists/"+list+"/approval", fmt.Sprintf(`{"approver":"n18","rows":%d}`, len(listed)))
		h.Wait()
		at, ctx := h.API.Internals().Core.Now(), context.Background()
		got := map[identity.Person]string{}
		for last, n := (identity.Person{}), 130; n == 130; {
			var err error
			n, last, err = h.API.Internals().Codes.EvaluateAll(ctx, last, 130, h.API.Internals().Core.RuleSets.Active(at), source.Recent, at, func(who *rules.Entry, c *code.Evaluation) {
				c.Judge(at, "", "")
				var reasons []string
				for _, r := range c.Verdict.Reasons {
					reasons = append(reasons, string(r.Code))
				}
				got[identity.Person(who.Person)] = c.Verdict.Colour.String() + " " + c.Verdict.Level.String() + " " + strings.Join(reasons, " ")
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		colours := map[string]int{}
		for i, p := range all {
			a := h.Show(p, "")
			if want := a.Colour + " " + a.Level + " " + ReasonsOf(a); got[p] != want {
				t.Fatalf("%d shards, person %d: %q among everybody, and the code says %q", shards, i, got[p], want)
			}
			colours[a.Colour]++
		}
		if len(got) != len(all) || len(colours) < 3 {
			t.Fatalf("%d people, want %d: %v", len(got), len(all), colours)
		}
	}
}
