package access

import (
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/identity"
)

// territory returns the prefix that all codes within a division share.
func territory(division string) string { return divisions.Code(division).Prefix() }

// IsDivision reports whether an office is named by a code of 6, 9 or 12 digits.
func IsDivision(office string) bool { return divisions.Code(office).Valid() }

// Above reports whether upper is the office or one above it. Offices are division
// codes; any other name stands for the province.
func Above(upper, office string) bool {
	if !IsDivision(upper) {
		return true
	}
	return covers(territory(upper), office)
}

func covers(territory, office string) bool {
	if !IsDivision(office) {
		return len(territory) <= 2
	}
	return strings.HasPrefix(office, territory)
}

// HasSite reports whether a site lies in the caller's territory. Below the province, its id must begin with their division.
func (c *Caller) HasSite(site string) bool {
	return len(c.Division) <= 2 || strings.HasPrefix(site, c.Division)
}

// Covers reports whether the caller is an office or one above it. A request without a
// pass, which only an observing province serves, covers all.
func (v *Visit) Covers(office string) bool {
	return v == nil || v.Caller == nil || covers(v.Caller.Division, office)
}

// Over is Covers as a refusal, which is counted and follows the access mode.
func (v *Visit) Over(office string) *problem.Problem {
	if v.Covers(office) {
		return nil
	}
	return v.refuse(wrongScope)
}

// Office returns the acting office: the claimed office, which must be in the pass's territory, or
// else the pass's own office.
func (v *Visit) Office(claimed string) (string, *problem.Problem) {
	if claimed == "" && v != nil && v.Caller != nil {
		return v.Home(), nil
	}
	return claimed, v.Over(claimed)
}

// Did records an act of the caller, once for each person concerned.
func (v *Visit) Did(what string, people ...identity.Person) {
	if len(people) == 0 {
		v.Wrote(what)
	}
	if v.door == nil || v.Caller == nil {
		return
	}
	for _, p := range people {
		v.note(Note{Person: p.String(), Let: true, Why: what})
	}
}

// Flush waits until the caller's audit entries are on disk.
func (v *Visit) Flush() {
	if v.door == nil || v.Caller == nil {
		return
	}
	if flush := v.door.guard.flush.Load(); flush != nil {
		(*flush)()
	}
}
