package hints

import (
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

var (
	departureDate = lazyregexp.New(`(?:死亡|去世|迁出|注销)(?:日期|时间)`)
	death         = lazyregexp.New(`死亡|已故|去世|身故|病故|健在`)
	move          = lazyregexp.New(`迁`)
)

// IsDepartureDate reports whether a register's column has the day on which somebody died or left.
func IsDepartureDate(m *mapping.Meaning, header string) bool {
	return m.Kind.Name == schema.Residents.Name && departureDate.MatchString(header)
}

// SaysDeceased reports whether the ground for which a clerk removes somebody is their death, and cannot be a move.
func SaysDeceased(ground string) bool { return death.MatchString(ground) && !move.MatchString(ground) }
