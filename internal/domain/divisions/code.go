package divisions

import "strings"

// Code is a division code of GB/T 2260. Province, prefecture and county have two digits each.
// Township and village may follow with three digits each. Zeros stand for a whole level, so
// 520100 is all of prefecture 5201.
//
// The methods accept any text, and return strings because facts and requests carry strings.
type Code string

// The length of a code down to each level.
const (
	provinceDigits = 2
	countyDigits   = 6
	townshipDigits = 9
	villageDigits  = 12
)

// Valid reports whether the code has 6, 9 or 12 digits and does not begin with 0. The division need not exist.
func (c Code) Valid() bool {
	switch len(c) {
	case countyDigits, townshipDigits, villageDigits:
		return c[0] != '0' && strings.Trim(string(c), "0123456789") == ""
	}
	return false
}

// Prefix returns the digits that all codes within the division share: 52 for 520000, and
// 520103001 for 520103001000.
func (c Code) Prefix() string {
	prefix := string(c)
	for len(prefix) > countyDigits && strings.HasSuffix(prefix, "000") {
		prefix = prefix[:len(prefix)-3]
	}
	if len(prefix) > countyDigits || len(prefix)%2 != 0 {
		return prefix
	}
	for len(prefix) > provinceDigits && strings.HasSuffix(prefix, "00") {
		prefix = prefix[:len(prefix)-2]
	}
	return prefix
}

// Contains reports whether other is the division or lies within it.
func (c Code) Contains(other Code) bool { return strings.HasPrefix(other.Prefix(), c.Prefix()) }

// County returns the code without its township and village.
func (c Code) County() string { return string(c[:min(len(c), countyDigits)]) }

// Township returns the code without its village. If the code names no township, Township returns
// the county and false.
func (c Code) Township() (code string, named bool) {
	if len(c) < townshipDigits || c[countyDigits:townshipDigits] == "000" {
		return c.County(), false
	}
	return string(c[:townshipDigits]), true
}
