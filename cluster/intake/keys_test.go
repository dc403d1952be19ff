package intake

import (
	"cmp"
	"fmt"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
)

// Goal: whichever rows are refused in a request and in its repeat, no row gets the answer of another.
func TestARepeatAnswersNoRowWithTheReceiptOfAnother(t *testing.T) {
	o := web.Options{HasKey: true, Key: [16]byte{1}, Body: [16]byte{2}}
	for n := range shards * shards * 8 * 8 {
		homes, first, second := []int{n % shards, n % shards, n / shards % shards}, n/(shards*shards)%8, n/(shards*shards*8)
		d, in := newDoor()
		in.Replays = true
		for attempt, refused := range []int{first, second, second} {
			rows := make([]Row, len(homes))
			for i, shard := range homes {
				if rows[i] = (Row{Shard: shard, Command: fmt.Append(nil, "word ", i)}); refused>>i&1 == 1 {
					rows[i].Problem = problem.New(problem.Invalid, "not now", "wait")
				}
			}
			receipts, _, err := in.Many(t.Context(), o, rows)
			if err != nil {
				t.Fatalf("shards %v, refused %03b and then %03b: %v", homes, first, second, err)
			}
			for _, r := range receipts {
				if attempt == 2 && !r.Replayed {
					t.Fatalf("shards %v, refused %03b: the same rows are judged again", homes, second)
				}
			}
			for i, row := range rows {
				if row.Problem != nil {
					continue
				}
				again, err := d.Propose(t.Context(), row.Shard, machine.Proposal{Commands: [][]byte{row.Command}})
				if err != nil || again.Rows[0].Status != machine.Duplicate {
					t.Fatalf("shards %v, refused %03b and then %03b: row %d is answered and not stored (%v)", homes, first, second, i, err)
				}
			}
		}
	}
}

// Goal: each caller of a key gets their own receipt again, and the first shares it with a release that knows no callers.
func TestCallersShareNoReceipt(t *testing.T) {
	for _, order := range [][]string{{"", "a", "b", "c", "a", "b", "c"}, {"a", "b", "", "b", "a"}} {
		for shard := range shards {
			_, in := newDoor()
			in.Replays = true
			sent := map[string]bool{}
			for i, caller := range order {
				who := cmp.Or(caller, "a")
				o := web.Options{HasKey: true, Key: [16]byte{1}, Body: [16]byte{2}, Caller: caller}
				r, err := in.One(t.Context(), o, Row{Shard: shard, Command: []byte("word of " + who)})
				if err != nil || r.Replayed != sent[who] || r.Rows[0].Status != machine.Accepted {
					t.Fatalf("%q in shard %d: %+v, %v", order[:i+1], shard, r, err)
				}
				sent[who] = true
			}
		}
	}
}
