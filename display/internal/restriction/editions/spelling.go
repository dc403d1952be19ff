package editions

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// Alike reports whether a person would take a and b for editions of the same list. Their references may
// differ in case, spaces and character width, as "G1-0301" and "ｇ1 -0301" do, and their office codes in
// trailing zeros.
func Alike(a, b *displaypb.ListOpened) bool {
	return strings.EqualFold(strings.Map(normaliseRune, a.Reference), strings.Map(normaliseRune, b.Reference)) && access.Above(a.Source, b.Source) && access.Above(b.Source, a.Source)
}

// normaliseRune drops white space, and converts a full-width character to its ASCII form.
func normaliseRune(r rune) rune {
	switch {
	case unicode.IsSpace(r):
		return -1
	case '！' <= r && r <= '～':
		return r - '！' + '!'
	}
	return r
}

// SpeltAs returns the lists in alike that have exactly the office and reference of the new list f.
//
// If strict is set, it fails when a similar spelling is in force and the exact spelling is not. f is then
// probably a mistyped edition. As a separate list it would restart every term, and restrict people who
// were released.
func SpeltAs(alike []rules.List, f *displaypb.ListOpened, strict bool) ([]rules.List, error) {
	same := slices.DeleteFunc(slices.Clone(alike), func(l rules.List) bool {
		return l.Opened.Reference != f.Reference || territory.Office(l.Opened.Source) != territory.Office(f.Source)
	})
	inForce := func(l rules.List) bool { return l.Approved != nil && l.Withdrawn == nil }
	if i := slices.IndexFunc(alike, inForce); strict && i >= 0 && !slices.ContainsFunc(same, inForce) {
		return nil, problem.New(problem.Invalid, fmt.Sprintf("the list %s is spelt almost the same, with the reference %q and the source %s; nothing was done", alike[i].ID, alike[i].Opened.Reference, alike[i].Opened.Source),
			"for a new version send exactly these; for another list, a reference that differs clearly")
	}
	return same, nil
}
