package datapolicy

import (
	"context"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/outbreak/outbreaks"
)

// Orders returns the current retention periods and preservations, from which the carrier casts its vote. It
// fails while the replica may lack decisions. After the horizon of tests or measures has moved, each call scans
// a part of the records, and fails until the scan is complete.
func (h *Handler) Orders(ctx context.Context) (o retention.Orders, err error) {
	now := h.Now()
	sets, known := h.RuleSets.Coming(now - retention.Margin) // a clock that is a little ahead ends nothing early
	if !known || h.AnyShard(h.IsUnknown) {
		return o, errUnknown
	}
	var allPolicies policies
	var orders []*Order
	var declared *outbreaks.Reading
	if err := h.ReadLocal(shard, func(r machine.Reader) {
		allPolicies, orders, o.Travel = policiesOf(r), OrdersInForce(r, now-retention.Margin), peers.Ever(r)
		declared, o.Confirmed = h.board.In(r), h.confirmedAt(r, now)
	}); err != nil {
		return o, err
	}
	lastApprovedAt := allPolicies.confirmed()
	steadyNow := h.steady.now(now, h.Clock.Elapsed().Milliseconds(), lastApprovedAt)
	o.Days = allPolicies.at(steadyNow).extendToCover(sets, declared.Diseases.Files())
	if o.Preserved, err = h.preservedBy(orders); err != nil {
		return o, err
	}
	forDiseases, err := h.forDiseases.List(ctx, h.Core, declared, lastApprovedAt, o.Days[retention.Tests], o.Preserved)
	o.Preserved = append(o.Preserved, forDiseases...)
	if err != nil || o.Days[retention.Tests]+o.Days[retention.Measures] == 0 {
		return o, err
	}
	counted, err := h.counted.List(ctx, h.Core, periods(o.Days).horizons(now), lastApprovedAt, o.Preserved)
	o.Preserved = append(o.Preserved, counted...)
	return o, err
}

// preservedBy returns what the orders preserve, under the documents that they name and any documents linked
// since.
func (h *Handler) preservedBy(orders []*Order) (kept []retention.Preserved, err error) {
	for _, o := range orders {
		for _, named := range o.Documents {
			joined, err := h.Documents(named)
			if err != nil {
				return nil, err
			}
			for _, p := range joined {
				kept = append(kept, retention.Preserved{Person: p, From: o.From, Until: o.Until})
			}
		}
	}
	return sortPreserved(kept), nil
}
