package source

import "sync/atomic"

// budget is a token bucket that limits hedged calls to a tenth of all lookups: when all stores are slow from
// overload, asking twice makes it worse. Credit saved in quiet times covers the interval between a store's
// failure and the opening of its circuit breaker.
type budget struct{ credit atomic.Int64 }

const (
	hedgePrice = 10 // lookups that earn one hedge
	hedgeSaved = 64 // hedges that can be saved up
)

func newBudget() *budget {
	b := new(budget)
	b.credit.Store(hedgePrice * hedgeSaved)
	return b
}

// earn adds the credit for one lookup.
func (b *budget) earn() {
	if b.credit.Add(1) > hedgePrice*hedgeSaved {
		b.credit.Store(hedgePrice * hedgeSaved)
	}
}

// spend takes the credit for one hedge, and reports whether there was enough.
func (b *budget) spend() bool {
	if b.credit.Add(-hedgePrice) >= 0 {
		return true
	}
	b.credit.Add(hedgePrice)
	return false
}

// refund undoes n calls of spend.
func (b *budget) refund(n int) { b.credit.Add(int64(n) * hedgePrice) }
