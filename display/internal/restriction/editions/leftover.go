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
func (t *Table) rowsBeforeCase(f *displaypb.Restricted, handed bool) []rules.Held {
	rows := slices.DeleteFunc(references.Rows(t.States), func(h rules.Held) bool { return h.IsListRow() && h.List == t.list })
	for _, s := range t.States {
		rows = append(rows, s.TakenOff...)
	}
	return slices.DeleteFunc(rows, func(h rules.Held) bool {
		beforeCase := h.Fact.At < f.At && becomesCase(f.Cause, h.Fact.Cause)
		if !beforeCase || !t.inSameTable(&h.Fact, f, handed) {
			return true
		}
		return t.withdrawnUnapproved != nil && h.IsListRow() && t.withdrawnUnapproved(h.List, f.At)
	})
}

// cells is a set of a row's cells.
type cells struct{ start, end, tests, level bool }

// unchangedCells returns the cells in which f equals any of the earlier rows.
func (t *Table) unchangedCells(in *Stated, f *displaypb.Restricted, earlier []rules.Held) (same cells) {
	statesPastStart := in.From && f.From < f.At
	statesTests := in.EndsWith && f.Negatives > 0
	for i := range earlier {
		was := &earlier[i].Fact
		if statesPastStart && f.From == was.From {
			same.start = true
		}
		if in.Until && f.Until == was.Until {
			same.end = true
		}
		if statesTests && f.Negatives == was.Negatives && f.HoursApart == was.HoursApart {
			same.tests = true
		}
		if !same.level && f.Level == was.Level {
			same.level = statesLevel(t, &earlier[i])
		}
	}
	return same
}

// dropLeftOver resets the left-over cells of a case's row, where they are more lenient than the rule
// set. It reports whether it reset any.
func dropLeftOver(t *Table, in *Stated, f *displaypb.Restricted, handed bool) (dropped bool) {
	if !t.Strict || !core.IsCase(f.Cause) {
		return false
	}
	same := t.unchangedCells(in, f, t.rowsBeforeCase(f, handed))
	statesNewPastEnd := in.Until && !same.end && f.Until <= f.At
	if same.start && !statesNewPastEnd {
		if !in.Until {
			f.Until += f.At - f.From
		}
		in.From, f.From = false, f.At
		dropped = true
	}
	level, term, _ := t.Sets.SoundAt(f.At).For(f.Cause.String())
	if end := f.From + term.Milliseconds(); same.end && f.Until < end {
		in.Until, f.Until = false, end
		dropped = true
	}
	if same.tests {
		in.EndsWith = false
		f.Negatives, f.NegativesAfter, f.HoursApart, f.PoolsCount = 0, 0, 0, false
		dropped = true
	}
	if same.level && f.Level < min(displaypb.Level(level), displaypb.Red) {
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
func KeepsEnd(in Stated, r *Reading, live []*rules.Held, term time.Duration) bool {
	if !in.Until || r.Continued != nil {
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
