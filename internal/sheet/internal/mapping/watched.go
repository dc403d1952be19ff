package mapping

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/profile"
)

// Watch registers a profile's watched columns, except columns that an option maps or ignores.
func (m *Meaning) Watch(p *profile.Profile) {
	if p == nil {
		return
	}
	m.Watched, m.profiled = map[string]*profile.Column{}, p.Columns
	for _, header := range slices.Sorted(maps.Keys(p.Columns)) {
		c, key := p.Columns[header], m.Key(header)
		if c.IsField() {
			m.watchField(header, c)
		}
		if c.Role != profile.Watched || m.Saved[key] {
			continue
		}
		c.Other = cmp.Or(c.Other, m.DefaultDecision())
		m.Watched[header] = &c
		_, isField := m.Words[key]
		if _, standsIn := m.StandIns[key]; isField || standsIn {
			m.Words[key] = -1
		}
	}
}

// omittedWord is a cell of a field for which the sender omits the row, such as a code for "no result yet".
type omittedWord struct {
	header, word string
	column       int
}

func (m *Meaning) watchField(header string, c profile.Column) {
	if c.Other == profile.Omit && (c.Role == "test" || c.Role == "order") {
		m.OmitsUnknownTests = true
	}
	for word, term := range c.Values {
		if column := m.Kind.At(c.Role); term == profile.Omit && column >= 0 {
			m.omittedWords = append(m.omittedWords, omittedWord{header, word, column})
		}
	}
}

// OmitByWord omits a row for a cell of a field, if the sender has said so. values are by the kind's columns.
func (m *Meaning) OmitByWord(values []string) *reject.Reject {
	for _, o := range m.omittedWords {
		if slices.Contains(strings.Split(values[o.column], celltext.PartsApart), o.word) {
			return omittedUnder(o.header)
		}
	}
	return nil
}

// SendsDoubtfulRows reports whether sending a doubtful row is safer than holding it: a person whose swab is held
// stays green when the pool is positive.
func (m *Meaning) SendsDoubtfulRows() bool {
	return m.Kind.Name == "registrations" || m.Kind.Name == "doses"
}

// DefaultDecision returns the default decision for a new value in a watched column.
func (m *Meaning) DefaultDecision() string {
	if m.SendsDoubtfulRows() {
		return profile.List
	}
	return profile.Hold
}

// decisionOn returns the profile's decision for a cell, and whether the profile names that very value.
// It returns "" if the column is not watched, or if the cell is empty and has no decision.
func (m *Meaning) decisionOn(header, cell string) (decision string, named bool) {
	column := m.Watched[header]
	if column == nil {
		return "", false
	}
	cell = celltext.Clean(cell)
	if decision, named = column.Values[cell]; named || cell == "" || celltext.IsNothing(cell) {
		return decision, named
	}
	return column.Other, false
}

// IsConfirmed reports whether the sender has said that rows with this cell are sent.
func (m *Meaning) IsConfirmed(header, cell string) bool {
	decision, named := m.decisionOn(header, cell)
	return decision == profile.Remove || named && decision == profile.Take
}

// Removes reports whether the sender has said that a register's rows with this cell remove their people.
func (m *Meaning) Removes(header, cell string) bool {
	decision, _ := m.decisionOn(header, cell)
	return decision == profile.Remove
}

// OmitByProfile omits a row for a cell, if the sender has said so. A positive with a value that the profile does not name is
// rejected instead, so that the sender reviews it.
func (m *Meaning) OmitByProfile(header, cell string, values []string) *reject.Reject {
	switch decision, named := m.decisionOn(header, cell); {
	case decision != profile.Omit:
		return nil
	case !named && m.IsPositive(values):
		return unconfirmedUnder(header)
	}
	return omittedUnder(header)
}

func omittedUnder(header string) *reject.Reject {
	return &reject.Reject{Code: reject.CodeExcluded, Subject: celltext.Clip(header), Omitted: true,
		Message: fmt.Sprintf("the profile omits rows with this value under %q", celltext.Clip(header)), Fix: "nothing; to send such rows, change the profile"}
}

// HoldByProfile rejects a row for a cell that the sender has not confirmed.
func (m *Meaning) HoldByProfile(header, cell string) *reject.Reject {
	if decision, _ := m.decisionOn(header, cell); decision != profile.Hold {
		return nil
	}
	return m.Unconfirmed(header)
}

// IsUndecided reports whether the sender has said nothing about a column, in a profile or by an option.
func (m *Meaning) IsUndecided(header string) bool {
	_, listed := m.profiled[header]
	return !listed && !m.TakesUnconfirmed && !m.IsSilenced(header)
}

// Unconfirmed is the rejection of a row for a cell that the sender has not confirmed.
func (m *Meaning) Unconfirmed(header string) *reject.Reject {
	held := unconfirmedUnder(header)
	if m.Kind.Name == "residents" {
		held.Fix += ", or =remove for somebody who has died or left"
	}
	return held
}

// ListByProfile returns the warning for a row that is sent with a new value, or nil.
func (m *Meaning) ListByProfile(header, cell string) *reject.Reject {
	if decision, _ := m.decisionOn(header, cell); decision != profile.List {
		return nil
	}
	return &reject.Reject{Code: "new_value", Subject: celltext.Clip(header),
		Message: fmt.Sprintf("the row is taken, and the column %q has a value that nobody has confirmed", celltext.Clip(header)),
		Fix:     "read the value; if it means that the row does not count, retract the row"}
}

func unconfirmedUnder(header string) *reject.Reject {
	return &reject.Reject{Code: reject.CodeUnconfirmed, Subject: celltext.Clip(header),
		Message: fmt.Sprintf("the column %q has a value that no profile takes", celltext.Clip(header)),
		Fix:     fmt.Sprintf("see it with --check; then upload the file with --confirm --answer %q, or =omit", header+":VALUE=take")}
}
