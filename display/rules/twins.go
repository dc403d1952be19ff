package rules

import (
	"slices"

	"qianma/display/internal/store/decisions"
)

// mergeTwins merges the two copies of a restriction that both carriers approved. The first release of either ends it.
func (s *State) mergeTwins() {
	for i := len(s.Held) - 1; i > 0; i-- {
		twin := &s.Held[i]
		for j := range s.Held[:i] {
			h := &s.Held[j]
			if h.IsListRow() || twin.IsListRow() || !decisions.TwinRestrictions(&h.Fact, &twin.Fact) {
				continue
			}
			h.Twin = twin.ID
			if twin.ReleasedAt != 0 && (h.ReleasedAt == 0 || twin.ReleasedAt < h.ReleasedAt) {
				h.ReleasedAt, h.ReleasedBy = twin.ReleasedAt, twin.ReleasedBy
			}
			s.Held = slices.Delete(s.Held, i, i+1)
			break
		}
	}
}
