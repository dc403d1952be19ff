package serve_test

import (
	"errors"
	"fmt"
	"testing"

	"qianma/cluster/retention"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

// A person has more swabs than a lookup reads: two at each moment, of which one was scanned again,
// so that pages end among both. Each comes once, until it is erased.
func TestAHistoryHasEveryTestOnce(t *testing.T) {
	const days = 400
	h, p, other := newHouse(t, calm), person(1), person(2)
	var facts [][]byte
	swab := func(who middlestorepb.PersonID, tube string, at int64) {
		facts = append(facts, (&nucleicpb.Registered{Tube: []byte(tube), Person: who[:], Pool: nucleicpb.PoolTen, SampledAt: at}).AppendFact(nil))
	}
	for day := range int64(days) {
		at := noon - day*retention.Day
		swab(p, fmt.Sprint("A", day), at)
		swab(p, fmt.Sprint("B", day), at)
		if day != 100 {
			swab(p, fmt.Sprint("B", day), at+1)
		}
		swab(other, fmt.Sprint("C", day), at)
	}
	h.fold(t, "unicom", "nucleic", facts...)
	want := func(days int) {
		t.Helper()
		n := 0
		for req := (middlestorepb.HistoryRequest{Person: p}); ; {
			var got middlestorepb.HistoryResponse
			raw, err := h.pool.Call(ctx, "unicom-middlestore-1", middlestorepb.MethodHistory, req.Append(nil))
			if err = errors.Join(err, got.Decode(raw)); err != nil || got.Page.Persons[0].Cut || len(got.Page.Persons[0].Tubes) > 200 {
				t.Fatalf("after %d tubes: cut, too long, or %v", n, err)
			}
			for _, tube := range got.Page.Persons[0].Tubes {
				if tube.Tube != fmt.Sprintf("%c%d", "AB"[n%2], n/2) {
					t.Fatalf("tube %d is %+v", n, tube)
				}
				n++
			}
			if req.Before = got.Next; got.Next == 0 {
				break
			}
		}
		if n != 2*days {
			t.Fatalf("%d tubes of %d days", n, days)
		}
	}
	want(days)
	h.fold(t, "unicom", "nucleic", retention.Erasure{Person: p, Until: noon - 3*retention.Day + 1}.Fact())
	want(3)
}
