// Package signer reports whether two names belong to the same person. Replicas validate commands with it
// and must agree, so it uses its own Unicode tables and not those of the Go release.
package signer

import (
	"sort"
	"strings"
)

// samePerson reports whether two names are equal apart from case, spaces and character width.
func samePerson(a, b string) bool { return normalise(a) == normalise(b) }

// TwoPeople reports whether an approver is named, and is a different person from the operator.
func TwoPeople(operator, approver string) bool {
	return normalise(approver) != "" && !samePerson(operator, approver)
}

// Blank reports whether a name has only white space and invisible characters.
func Blank(name string) bool { return normalise(name) == "" }

func normalise(s string) string { return strings.Map(normaliseRune, s) }

// fullWidthOffset is the distance from a printable ASCII character to its full-width form.
const fullWidthOffset = 0xfee0

// normaliseRune folds one character's case and width by the tables of this package. It returns -1 for an invisible one.
func normaliseRune(r rune) rune {
	if r >= '!'+fullWidthOffset && r <= '~'+fullWidthOffset {
		r -= fullWidthOffset
	}
	i := sort.Search(len(invisible), func(i int) bool { return invisible[i].last >= r })
	if i < len(invisible) && r >= invisible[i].first {
		return -1
	}
	i = sort.Search(len(caseFold), func(i int) bool { return caseFold[i].last >= r })
	if i < len(caseFold) && r >= caseFold[i].first && (r-caseFold[i].first)%caseFold[i].stride == 0 {
		return r + caseFold[i].delta
	}
	return r
}
