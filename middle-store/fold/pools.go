package fold

import (
	"slices"

	"qianma/nucleic/nucleicpb"
)

// During a partition, the carriers may accept rows that disagree on whether a tube holds a single swab. The
// higher-risk reading counts: a negative counts as pooled if anybody else is in the tube, and a
// positive counts as individual if any of the person's rows says single.

// occupant is what one row records about the swabs of a span: their pool size, or else the person of one swab.
type occupant struct {
	at     int64
	pool   byte
	person [personSize]byte
}

// sharedAs returns the pool size of a sampling that several people share, or 0 if the rows show no sharing.
func sharedAs(occupants []occupant, uses []nucleicpb.Use, use int) (pool byte) {
	var first *occupant
	for i := range occupants {
		switch o := &occupants[i]; {
		case nucleicpb.UseAt(uses, o.at) != use:
		case o.pool != 0:
			pool = max(pool, o.pool)
		case first == nil:
			first = o
		case first.person != o.person:
			pool = max(pool, byte(nucleicpb.PoolFive)) // the smallest pool size
		}
	}
	return pool
}

// poolOf returns the pool size with which a swab is evaluated.
func (h *tubeRows) poolOf(s *swab, t *tube, uses []nucleicpb.Use, use int, o nucleicpb.Outcome) nucleicpb.Pool {
	pool := nucleicpb.Pool(s.pool)
	switch {
	case s.alsoSingle && (o == nucleicpb.OutcomePositive || o == nucleicpb.OutcomeConflict):
		return nucleicpb.PoolSingle
	case pool.Single() && o == nucleicpb.OutcomeNegative:
		return max(pool, nucleicpb.Pool(t.shared), nucleicpb.Pool(sharedAs(sliceOf(h.occupants, t.occupants), uses, use)))
	}
	return pool
}

// dropOccupant removes the pool size that a void swab gave its span. The span's other swabs have their own rows.
func (h *tubeRows) dropOccupant(t *tube, void occupant) {
	kept := slices.DeleteFunc(sliceOf(h.occupants, t.occupants), func(o occupant) bool { return o == void })
	t.occupants.until(int(t.occupants.at) + len(kept))
}
