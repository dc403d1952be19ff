package sheet

import (
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// These patterns shape the questions about a register of residents, and classify a removal that the clerk has chosen. A
// match alone never removes a resident.
var (
	departureDate = lazyregexp.New(`(?:死亡|去世|迁出|注销)(?:日期|时间)`)
	death         = lazyregexp.New(`死亡|已故|去世|身故|病故|健在`)
	move          = lazyregexp.New(`迁`)
)

// isDepartureDate reports whether a register's column has the date on which a resident died or moved away.
func isDepartureDate(m *mapping.Meaning, header string) bool {
	return m.Kind.Name == schema.Residents.Name && departureDate.MatchString(header)
}

// saysDeceased reports whether the reason for removing a resident mentions death and does not mention moving.
func saysDeceased(ground string) bool { return death.MatchString(ground) && !move.MatchString(ground) }
