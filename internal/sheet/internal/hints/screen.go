package hints

import (
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// Screen returns the Reject that an unread cell or JSON field causes for its row, or nil if the row counts. The sender's
// profile comes first. A result is held for a new value later, once it is known to be negative.
func Screen(m *mapping.Meaning, c *StatusColumn, cell string, values []string) *reject.Reject {
	if IsWaived(m, c.fullHeader, cell) {
		c.verdict = Counts // for a ditto mark below
		return nil
	}
	if bad := m.OmitByProfile(c.fullHeader, cell, values); bad != nil {
		c.verdict = excluded
		return bad
	}
	if bad := m.HoldByProfile(c.fullHeader, cell); bad != nil && !m.Kind.Tested() {
		return bad
	}
	bad := c.Reject(cell, values)
	if bad != nil && IsBlood(cell) && m.IsFinding(values) {
		return nil
	}
	if bad != nil && !c.Screens && m.IsPositive(values) {
		if c.otherState || ExclusionsOf(m).isProse(celltext.Clean(cell)) {
			return nil
		}
	}
	if bad != nil && c.Header != "" && len(m.Screened) < grid.MaxColumns {
		m.Screened[c.Header] = true
	}
	return bad
}

func IsBlood(specimen string) bool {
	return SpecimenType(specimen) == InDoubt && SpecimenType(bloodSpecimen.ReplaceAllString(celltext.Spaced(specimen), "")) == Counts
}

var bloodSpecimen = lazyregexp.New(`血[清浆]|全血|(?:静脉|末梢)血|\b(?:serum|plasma|blood)\b`)
