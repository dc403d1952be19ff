package sheet

import (
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// These words shape a clerk's question about a register, and name the ground of a removal that the clerk has chosen.
// They remove nobody.
var (
	departureDate = lazyregexp.New(`(?:死亡|去世|迁出|注销)(?:日期|时间)`)
	death         = lazyregexp.New(`死亡|已故|去世|身故|病故|健在`)
	move          = lazyregexp.New(`迁`)
)

// isDepartureDate reports whether a register's column has the day on which somebody died or left.
func isDepartureDate(m *mapping.Meaning, header string) bool {
	return m.Kind.Name == schema.Residents.Name && departureDate.MatchString(header)
}

// saysDeceased reports whether the ground for which a clerk removes somebody is their death, and cannot be a move.
func saysDeceased(ground string) bool { return death.MatchString(ground) && !move.MatchString(ground) }
