package colour

import (
	"strings"

	"qianma/internal/domain/divisions"
)

// Meet reports whether two divisions of GB/T 2260 have a place in common: one lies in
// the other. 520103 (a district) lies in 520100 (its city) and in 520000 (the
// province).
func Meet(a, b string) bool {
	a, b = divisions.Code(a).Prefix(), divisions.Code(b).Prefix()
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// Within reports whether a division lies in another, or is it.
func Within(a, in string) bool { return divisions.Code(in).Contains(divisions.Code(a)) }

// IsDivision reports whether s can be a code of GB/T 2260: 6, 9 or 12 digits
// that do not begin with 0.
func IsDivision(s string) bool { return divisions.Code(s).Valid() }
