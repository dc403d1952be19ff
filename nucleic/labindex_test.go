package nucleic_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/nucleic"
)

// Goal: a holder that hangs gets only its share of the time, and the next holder then finds the lab's tubes.
// Method: both holders of the shard are processes that have nothing but the call to the index.
func TestAHungHolderOfALabIndexIsPassedOver(t *testing.T) {
	p := emptyProvince(t)
	names := p.add("unicom", 3)
	p.top.Place("unicom", "nucleic", [][]string{names[:2]})
	p.saveTopology()
	var hungCalls atomic.Int32
	for name, handler := range map[string]rpc.Handler{
		names[0]: func(ctx context.Context, _ []byte) ([]byte, error) {
			if deadline, _ := ctx.Deadline(); time.Until(deadline) > nucleic.AskLimit/2 {
				t.Errorf("one holder of two may take %s", time.Until(deadline))
				return nil, context.DeadlineExceeded
			}
			hungCalls.Add(1)
			<-ctx.Done()
			return nil, ctx.Err()
		},
		names[1]: func(context.Context, []byte) ([]byte, error) {
			return []byte(`{"Places":["AQ==","Ag=="],"IsComplete":true}`), nil
		},
	} {
		holder, err := node.OpenBase(p.config(name))
		must(t, err)
		defer holder.Close()
		holder.RPC.Permit(map[string]rpc.Callers{nucleic.MethodLabPlaces: {Kin: true}})
		holder.RPC.Handle(nucleic.MethodLabPlaces, handler)
		holder.Serve()
	}
	p.open(names[2])

	p.until(func() bool {
		before := hungCalls.Load()
		return p.services[names[2]].CountIndexed(t.Context(), "lab-1") == 2 && hungCalls.Load() > before || t.Failed()
	})
}
