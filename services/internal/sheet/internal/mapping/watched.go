package mapping

import (
	"cmp"
	"fmt"

	"qianma/services/internal/sheet/internal/celltext"
	"qianma/services/internal/sheet/internal/reject"
	"qianma/services/internal/sheet/profile"
)

// Watch registers a profile's watched columns, except columns that an option maps or ignores.
func (m *Meaning) Watch(p *profile.Profile) {
	if p == nil {
		return
	}
	m.Watched = map[string]map[string]string{}
	for header, c := range p.Columns {
		if key := m.Key(header); c.Role == profile.Watched && !m.Saved[key] {
			m.Watched[header] = c.Values
			_, isField := m.Words[key]
			if _, standsIn := m.StandIns[key]; isField || standsIn {
				m.Words[key] = -1
			}
		}
	}
}

// decisionOn returns the profile's decision for a cell: profile.Take, Omit or Hold. A new value gets Hold.
// It returns "" if the column is not watched, or if the cell is empty and has no decision.
func (m *Meaning) decisionOn(header, cell string) string {
	values, watched := m.Watched[header]
	if !watched {
		return ""
	}
	if cell = celltext.Clean(cell); cell == "" || celltext.IsNothing(cell) {
		return values[cell]
	}
	return cmp.Or(values[cell], profile.Hold)
}

// IsConfirmed reports whether the sender has said that rows with this cell are taken.
func (m *Meaning) IsConfirmed(header, cell string) bool {
	return m.decisionOn(header, cell) == profile.Take
}

// OmitByProfile omits a row for a cell, if the sender has said so.
func (m *Meaning) OmitByProfile(header, cell string) *reject.Reject {
	if m.decisionOn(header, cell) != profile.Omit {
		return nil
	}
	return &reject.Reject{Code: reject.CodeExcluded, Subject: celltext.Clip(header), Omitted: true,
		Message: fmt.Sprintf("the profile omits rows with this value under %q", celltext.Clip(header)), Fix: "nothing; to send such rows, change the profile"}
}

// HoldByProfile rejects a row for a cell that the sender has not confirmed.
func (m *Meaning) HoldByProfile(header, cell string) *reject.Reject {
	if m.decisionOn(header, cell) != profile.Hold {
		return nil
	}
	return &reject.Reject{Code: reject.CodeUnconfirmed, Subject: celltext.Clip(header),
		Message: fmt.Sprintf("the column %q has a value that the profile does not take", celltext.Clip(header)),
		Fix:     fmt.Sprintf("see it with --check; then upload the file with --confirm --answer %q, or =omit", header+":VALUE=take")}
}
