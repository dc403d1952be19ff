package editions

import (
	"reflect"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// Said is a row as it was sent, before it inherited anything.
type Said struct {
	displaypb.Statement
	Fact displaypb.Restricted // the restriction from the row's cells and the rule set alone
}

// Stated returns which cells the row has filled in.
func (s *Said) Stated() Stated {
	return Stated{From: s.From, Until: s.Until, EndsWith: s.EndsWith, Contact: s.Fact.LastContact, Counted: s.Counted, Adds: s.Adds, Evidence: s.Evidence}
}

// Encode returns the statement to store with row, the restriction that resulted from s. The statement
// includes s.Fact only if that differs from row.
func (s Said) Encode(row *displaypb.Restricted) []byte {
	s.Restriction, s.Fact.Episode = nil, row.Episode
	if !s.Fact.Same(row) {
		s.Restriction = displaypb.Append(nil, &s.Fact)
	}
	return s.Append(nil)
}

// SaidOf reconstructs the stored row h as it was sent, from its encoded statement. ok is false if the
// statement is missing or invalid.
func SaidOf(s *rules.State, h *rules.Held, statement []byte) (said Said, ok bool) {
	if len(statement) == 0 || said.Decode(statement) != nil {
		return Said{}, false
	}
	said.Fact = h.Fact
	if f, ok := stored.DecodeRestricted(said.Restriction); ok {
		said.Fact = *f
	}
	for _, sent := range s.Otherwise {
		if len(said.Restriction) == 0 && sent.Revision == 0 && sent.Row == h.Row {
			said.Fact = sent.Fact
		}
	}
	said.Fact.Approver, said.Fact.Episode = "", 0
	return said, true
}

// IsSaid reports whether any of the candidates was sent with the same cells as row, regardless of when
// and by whom.
func IsSaid(r machine.Reader, s *rules.State, row *rules.Held, candidates []*rules.Held) bool {
	cellsOf := func(h *rules.Held) (Said, bool) {
		said, ok := SaidOf(s, h, rules.RowStatement(r, h))
		f := &said.Fact
		f.At, f.Operator, said.Restriction, said.Others = 0, "", nil, nil
		if !said.From {
			f.From = 0
		}
		if !said.Until {
			f.Until = 0
		}
		return said, ok && !h.Beside
	}
	said, ok := cellsOf(row)
	return ok && slices.ContainsFunc(candidates, func(h *rules.Held) bool {
		other, ok := cellsOf(h)
		return ok && reflect.DeepEqual(said, other) && rules.RowDivision(r, h) == rules.RowDivision(r, row)
	})
}

// inferStatement guesses the statement of a row that was stored without one, as release 0.2 did. A start or end
// counts as stated if it differs from the default under rs.
func inferStatement(f displaypb.Restricted, rs *colour.RuleSet) Said {
	_, term, _ := rs.For(f.Cause.String())
	counted := event.IsExposure(f.Cause) && f.Until == f.LastContact+term.Milliseconds()
	return Said{displaypb.Statement{Level: true, From: f.From != f.At, Until: f.Until != f.From+term.Milliseconds(), Counted: counted, EndsWith: f.Negatives > 0}, f}
}

// Under modifies s.Fact to take its level and end from rs, unless the row states them.
func (s *Said) Under(rs *colour.RuleSet) {
	f := &s.Fact
	level, term, hasTerm := rs.For(f.Cause.String())
	if !s.Level {
		f.Level = max(displaypb.Level(level), s.Least)
	}
	switch {
	case !hasTerm:
	case s.Counted:
		f.Until = f.LastContact + term.Milliseconds()
	case !s.Until:
		f.Until = f.From + term.Milliseconds()
	}
}
