package intake

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"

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

// heldClaims is a proposer whose claims return only once a part has been proposed, as if both shared a round.
type heldClaims struct {
	*door
	proposed chan struct{}
}

func (h heldClaims) Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	h.proposed <- struct{}{}
	return h.door.Propose(ctx, shard, p)
}

func (h heldClaims) Claim(ctx context.Context, key, body [16]byte) error {
	select {
	case <-h.proposed:
		return h.door.Claim(ctx, key, body)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func noteKeys() func([16]byte) bool {
	var noted sync.Map
	return func(key [16]byte) bool {
		_, known := noted.LoadOrStore(key, true)
		return !known
	}
}

func rowsIn(word string, shards ...int) (rows []Row) {
	for _, shard := range shards {
		rows = append(rows, Row{Shard: shard, Command: []byte(word)})
	}
	return rows
}

// Goal: a request with a new unique key takes one round, wherever its rows belong.
func TestANewUniqueKeyIsClaimedBesideItsRows(t *testing.T) {
	for _, homes := range [][]int{{1}, {0, 1, 2}} {
		synctest.Test(t, func(t *testing.T) {
			d, in := newDoor()
			in.Proposer, in.Replays, in.NoteKey = heldClaims{d, make(chan struct{}, len(homes))}, true, noteKeys()
			o := web.Options{HasKey: true, UniqueKey: true, Key: [16]byte{1}, Body: [16]byte{2}}
			if _, _, err := in.Many(t.Context(), o, rowsIn("word", homes...)); err != nil {
				t.Fatalf("shards %v: the rows waited for the claim: %v", homes, err)
			}
			if err := d.Claim(t.Context(), o.Key, [16]byte{3}); !problem.Is(err, problem.KeyReused) {
				t.Errorf("shards %v: the key is not claimed: %v", homes, err)
			}
		})
	}
}

// Goal: a reused key is always refused. Its rows are not stored, unless the key is unique and new to the process.
func TestAReusedKeyIsRefused(t *testing.T) {
	for _, c := range []struct{ unique, otherProcess, stored bool }{{false, false, false}, {false, true, false}, {true, false, false}, {true, true, true}} {
		d, in := newDoor()
		in.Replays, in.NoteKey = true, noteKeys()
		o := web.Options{HasKey: true, UniqueKey: c.unique, Key: [16]byte{1}, Body: [16]byte{2}}
		if _, _, err := in.Many(t.Context(), o, rowsIn("first", 0, 1)); err != nil {
			t.Fatal(err)
		}
		if o.Body = [16]byte{3}; c.otherProcess {
			in.NoteKey = noteKeys()
		}
		if _, _, err := in.Many(t.Context(), o, rowsIn("second", 2, 3)); !problem.Is(err, problem.KeyReused) {
			t.Errorf("%+v: %v, want key_reused", c, err)
		}
		again, err := d.Propose(t.Context(), 2, machine.Proposal{Commands: [][]byte{[]byte("second")}})
		if err != nil {
			t.Fatal(err)
		}
		if stored := again.Rows[0].Status == machine.Duplicate; stored != c.stored {
			t.Errorf("%+v: stored is %v", c, stored)
		}
	}
}

// Goal: rows that were committed beside a failed claim are not reported as unwritten.
func TestAFailedClaimBesideRowsIsUnknown(t *testing.T) {
	d, in := newDoor()
	in.Proposer, in.NoteKey = leaderlessClaims{d}, noteKeys()
	o := web.Options{HasKey: true, UniqueKey: true, Key: [16]byte{1}, Body: [16]byte{2}}
	if _, _, err := in.Many(t.Context(), o, rowsIn("word", 1)); !problem.Is(err, problem.Unknown) {
		t.Errorf("got %v, want an unknown outcome", err)
	}
}

type leaderlessClaims struct{ *door }

func (leaderlessClaims) Claim(context.Context, [16]byte, [16]byte) error {
	return problem.New(problem.Unavailable, "no leader", "try again")
}
