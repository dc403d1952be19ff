package preview

import (
	"context"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// undo applies to the scenario the revisions that the withdrawal would make to the people's rows on later
// editions.
func (s *scenario) undo(ctx context.Context, people []displaypb.Person) error {
	revisions, err := s.Undo(ctx, s.withdrawn, people)
	if err != nil {
		return err
	}
	facts := make([]displaypb.Body, len(revisions))
	for i, f := range revisions {
		facts[i] = f
	}
	return s.fold(facts)
}

// sideEffectRows returns a row for each of the person's unreplaced restrictions that the decision on a list
// would change as a side effect. Row.Lifts has the restriction's present form.
func (s *scenario) sideEffectRows(p displaypb.Person) (rows []Row) {
	for _, document := range s.tx.Documents(identity.Person(p)) {
		after := s.Codes.NewState()
		s.reread(document, &after)
		before := s.tx.State(displaypb.Person(document)).Held
		for _, h := range after.Held {
			if h.ReplacedAt != 0 || h.List == s.approved && h.List != (displaypb.ID{}) {
				continue
			}
			row := s.Brief(&h.Fact)
			row.Follows = identity.Person(p).String()
			for _, old := range before { // a revision may give a row another id
				sameRow := h.IsListRow() && old.List == h.List && old.Row == h.Row
				if sameRow || old.ID == h.ID {
					row.Lifts = append(row.Lifts, decisions.SummarizeRestriction(s.shortened(&old.Fact)))
				}
			}
			if !slices.ContainsFunc(row.Lifts, func(old kinds.Summary) bool {
				sameTerm := row.From == old.From && row.Until == old.Until
				return sameTerm && row.Negatives == old.Negatives && row.Level == old.Level
			}) {
				rows = append(rows, row)
			}
		}
	}
	return rows
}
