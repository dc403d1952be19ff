package api

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"time"

	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// One pool can be stored under two codes: if its swabs reached different carriers during a partition, or if two
// devices spelt its number differently. Its result is stored under one code, and the other swabs are moved there:
// immediately if the result's request sees them, and otherwise by GatherPools.

// Bounds of GatherPools.
const (
	gatherMinAge = 10 * time.Minute // younger swabs have no result yet
	gatherListed = 250              // entries of the worklist in one call
)

// GatherPools scans one page of a shard's swabs without a result, and moves the swabs whose pool has a result
// under another code. Pass next as after to continue; it is nil at the end of the list.
func (a *API) GatherPools(ctx context.Context, shard int, after []byte) (next []byte, err error) {
	q := a.newQuery(ctx)
	q.local = true
	span := rules.RegistrationsWithoutResult.Range(a.now()-waitingMax.Milliseconds(), a.now()-gatherMinAge.Milliseconds())
	entries := span.List(q.view(shard), after, gatherListed)
	if len(entries) == gatherListed {
		next = entries[gatherListed-1].Place
	}
	var pools []claim
	for _, e := range entries {
		if q.mayHoldPartOfPool(shard, e.Tube) {
			pools = append(pools, q.poolsUnder(e.Tube)...)
		}
	}
	searches := mapSlice(pools, func(c *claim) *report { return &report{result: nucleicpb.Resulted{Tube: c.number()}} })
	q.findCodes(searches)
	var moves []*separation
	for i, c := range pools {
		if m := q.moveToResult(c, searches[i].codes); m != nil {
			moves = append(moves, m)
		}
	}
	if err := q.close(); err != nil {
		return after, err
	}
	return next, a.separate(&submission{ctx: ctx, stores: true}, moves)
}

// mayHoldPartOfPool is a cheap filter that avoids reading the full history of most tubes.
func (q *query) mayHoldPartOfPool(shard int, code []byte) bool {
	text := string(code)
	_, hasSuffix := nucleicpb.NumberOf(text)
	if hasSuffix || text != strings.ToUpper(text) && text != strings.ToLower(text) {
		return true
	}
	_, isSole := rules.SoleSite(q.view(shard), code, nil, nil)
	return !isSole
}

// poolsUnder returns one live swab of each pool under a code.
func (q *query) poolsUnder(code []byte) (pools []claim) {
	label := q.label(code)
	for i := range label.Swabs {
		c := claim{&label.Swabs[i], code, label}
		isListed := func(o claim) bool { return c.isPoolMateOf(&o.Registered) }
		if !c.Void && !c.Pool.Single() && !slices.ContainsFunc(pools, isListed) {
			pools = append(pools, c)
		}
	}
	return pools
}

// isOnePoolWith reports whether swabs under different codes are in the same pool. A barcode may only seem to have a suffix.
func (c claim) isOnePoolWith(o claim) bool {
	return c.isPoolMateOf(&o.Registered) && bytes.EqualFold(c.number(), o.number())
}

// moveBeforeResult plans the move of a pool's other swabs to the code that is about to get its result, or returns nil.
func (q *query) moveBeforeResult(r *report, code []byte) *separation {
	if len(r.codes) == 1 || r.finding != nil || len(q.label(code).Results) > 0 {
		return nil
	}
	own := q.poolsUnder(code)
	for _, other := range r.codes {
		for _, c := range q.poolsUnder(other) {
			if !r.mayBeOf(c.SampledAt) || !slices.ContainsFunc(own, c.isOnePoolWith) {
				continue
			}
			if m := q.planMove(c, code, r.result.Lab); m != nil {
				m.isDue = true
				return m
			}
		}
	}
	return nil
}

// moveToResult plans the move of c's pool to the code under which the rest of the pool has its result, or returns nil.
//
// The move needs no approval, so it must include no swab that arrived after the result. A specimenCode is the exception:
// placeSwabs sends such a swab there anyway, unless a partition hides that code.
func (q *query) moveToResult(c claim, codes [][]byte) *separation {
	for _, code := range codes {
		pools := q.poolsUnder(code)
		mate := slices.IndexFunc(pools, c.isOnePoolWith)
		if mate < 0 {
			continue
		}
		hasMoved := bytes.Equal(code, specimenCode(pools[mate].number(), &pools[mate].Registered))
		for _, result := range q.label(code).Results {
			if !mayBeTestOf(result.TestedAt, c.SampledAt) {
				continue
			}
			isLate := func(s nucleicpb.Registered) bool { return s.DoorAt > result.DoorAt }
			if m := q.planMove(c, code, result.Lab); m != nil && (hasMoved || !slices.ContainsFunc(m.swabs, isLate)) {
				return m
			}
		}
	}
	return nil
}
