package fold

import (
	"slices"

	"qianma/nucleic/nucleicpb"
)

// Carriers that are cut apart may take rows which disagree on whether a tube holds one swab. The graver
// reading counts: a negative is a pool's if anybody else is in the tube, and a finding is the person's own
// if any of their rows says single.

// occupant is what a row says of the swabs of a span: their pool, or else whose one of them is.
type occupant struct {
	at     int64
	pool   byte
	person [personSize]byte
}

// sharedAs is the pool of a use that is not one person's alone; 0: it is, as far as rows tell.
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
			pool = max(pool, byte(nucleicpb.PoolFive)) // the smallest
		}
	}
	return pool
}

// poolOf is the pool that a swab counts as.
func (h *tubeRows) poolOf(s *swab, t *tube, uses []nucleicpb.Use, use int, o nucleicpb.Outcome) nucleicpb.Pool {
	pool := nucleicpb.Pool(s.pool)
	switch {
	case s.alsoSingle && (o == nucleicpb.OutcomePositive || o == nucleicpb.OutcomeConflict):
		return nucleicpb.PoolSingle
	case pool.Single() && o == nucleicpb.OutcomeNegative:
		return max(pool, nucleicpb.Pool(t.shared), nucleicpb.Pool(sharedAs(of(h.occupants, t.occupants), uses, use)))
	}
	return pool
}

// dropOccupant forgets the pool that a void swab gave its span. Whoever else is in the span was recalled.
func (h *tubeRows) dropOccupant(t *tube, void occupant) {
	kept := slices.DeleteFunc(of(h.occupants, t.occupants), func(o occupant) bool { return o == void })
	t.occupants.until(int(t.occupants.at) + len(kept))
}
