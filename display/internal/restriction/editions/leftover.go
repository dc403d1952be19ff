package editions

import (
	"cmp"
	"slices"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// When a contact becomes a case, offices often change only the cause in their table. The row's other
// cells are left over from the contact, and would free the case too early.

func isDiagnosed(c displaypb.Cause) bool {
	return c == displaypb.Confirmed || c == displaypb.Asymptomatic
}

// becomesCase reports whether cause is an infection that was unknown, or only suspected, under the earlier cause.
func becomesCase(cause, earlier displaypb.Cause) bool {
	return core.IsCase(cause) && cause != earlier && !isDiagnosed(earlier)
}

// rowsBeforeCase returns the table's rows from before f's person became a case. It includes rows that
// are not in force, so that a later approval or withdrawal does not change how f is read.
func (t *Table) rowsBeforeCase(f *displaypb.Restricted, handedOver bool) []rules.Held {
	earlier := slices.DeleteFunc(references.Rows(t.States), func(h rules.Held) bool { return h.IsListRow() && h.List == t.list })
	for _, s := range t.States {
		earlier = append(earlier, s.TakenOff...)
	}
	return slices.DeleteFunc(earlier, func(h rules.Held) bool {
		beforeCase := h.Fact.At < f.At && becomesCase(f.Cause, h.Fact.Cause)
		if !beforeCase || !t.inSameTable(&h.Fact, f, handedOver) {
			return true
		}
		return t.withdrawnUnapproved != nil && h.IsListRow() && t.withdrawnUnapproved(h.List, f.At)
	})
}

// cells is a set of a row's cells.
type cells struct{ start, end, tests, level bool }

// unchangedCells returns the cells in which f equals any of the earlier rows.
func (t *Table) unchangedCells(stated *Stated, f *displaypb.Restricted, earlier []rules.Held) (unchanged cells) {
	statesPastStart := stated.From && f.From < f.At
	statesTests := stated.EndsWith && f.Negatives > 0
	for i := range earlier {
		old := &earlier[i].Fact
		if statesPastStart && f.From == old.From {
			unchanged.start = true
		}
		if stated.Until && f.Until == old.Until {
			unchanged.end = true
		}
		if statesTests && f.Negatives == old.Negatives && f.HoursApart == old.HoursApart {
			unchanged.tests = true
		}
		if !unchanged.level && f.Level == old.Level {
			unchanged.level = statesLevel(t, &earlier[i])
		}
	}
	return unchanged
}

// dropLeftOver resets the left-over cells of a case's row, where they are more lenient than the rule
// set. It reports whether it reset any.
func dropLeftOver(t *Table, stated *Stated, f *displaypb.Restricted, handedOver bool) (dropped bool) {
	if !t.Strict || !core.IsCase(f.Cause) {
		return false
	}
	unchanged := t.unchangedCells(stated, f, t.rowsBeforeCase(f, handedOver))
	statesNewPastEnd := stated.Until && !unchanged.end && f.Until <= f.At
	if unchanged.start && !statesNewPastEnd {
		if !stated.Until {
			f.Until += f.At - f.From
		}
		stated.From, f.From = false, f.At
		dropped = true
	}
	level, term, _ := t.Sets.SoundAt(f.At).For(f.Cause.String())
	if end := f.From + term.Milliseconds(); unchanged.end && f.Until < end {
		stated.Until, f.Until = false, end
		dropped = true
	}
	if unchanged.tests {
		stated.EndsWith = false
		f.Negatives, f.NegativesAfter, f.HoursApart, f.PoolsCount = 0, 0, 0, false
		dropped = true
	}
	if unchanged.level && f.Level < min(displaypb.Level(level), displaypb.Red) {
		f.Level = displaypb.Level(level)
		dropped = true
	}
	return dropped
}

// statesLevel reports whether the sender filled in the level of the list row h. Without a statement, it
// assumes so.
func statesLevel(t *Table, h *rules.Held) bool {
	if t.Statement == nil || !h.IsListRow() {
		return h.IsListRow()
	}
	said, known := SaidOf(t.States[0], h, t.Statement(h))
	return !known || said.Level
}

// KeepsEnd reports whether a new exposure states the same end as a live restriction, earlier than its
// own term would give. The office may intend that, so the cell is not reset.
func KeepsEnd(stated Stated, r *Reading, live []*rules.Held, term time.Duration) bool {
	if !stated.Until || r.Continued != nil {
		return false
	}
	f := r.Fact
	endsEarly := f.Until < cmp.Or(f.LastContact, f.From)+term.Milliseconds()
	return endsEarly && slices.ContainsFunc(live, func(h *rules.Held) bool { return h.Fact.Until == f.Until })
}

// KeepsLeftOver reports whether a case's row has left-over cells that its upload could not detect. The
// earlier row was on the same list, hidden by a partition, or under a document that was linked later.
func KeepsLeftOver(c *core.Core, s *rules.State, h *rules.Held) bool {
	if !h.IsListRow() || !core.IsCase(h.Fact.Cause) {
		return false
	}
	joined, _ := c.JoinedStates(identity.Person(h.Fact.Person), s) // on an error, the next periodic survey tries again
	t := &Table{Sets: c.RuleSets, States: append(joined, s), Strict: true, Handed: c.Lists.IsHanded, withdrawnUnapproved: c.Lists.Dropped}
	f := h.Fact
	return dropLeftOver(t, &Stated{From: true, Until: true, EndsWith: true}, &f, false)
}
