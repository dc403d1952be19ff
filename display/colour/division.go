package colour

import (
	"strings"

	"qianma/internal/domain/divisions"
)

// Meet reports whether two GB/T 2260 divisions overlap, that is, one contains the other. For example, the district 520103
// lies in the city 520100 and in the province 520000.
func Meet(a, b string) bool {
	a, b = divisions.Code(a).Prefix(), divisions.Code(b).Prefix()
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// Within reports whether division a equals the division in, or lies within it.
func Within(a, in string) bool { return divisions.Code(in).Contains(divisions.Code(a)) }

// IsDivision reports whether s can be a code of GB/T 2260: 6, 9 or 12 digits
// that do not begin with 0.
func IsDivision(s string) bool { return divisions.Code(s).Valid() }
