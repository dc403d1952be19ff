package office

import (
	"slices"

	"qianma/cluster/problem"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/divisions"
)

var errTownship = problem.New(rest.CodeDivisionUnknown, "the county is not known to have this township; nothing was done", "check the code, or name the county by its six digits")

// Township refuses a township that its county is not known to have. The caller's own township is always
// accepted, because it may be newer than the table of divisions.
func (req *Request) Township(division string) *problem.Problem {
	if division != req.Visit.Home() && namesUnknownTownship(division) {
		return errTownship
	}
	return nil
}

// namesUnknownTownship reports whether division names a township that is missing from the table of
// divisions. It returns false for a county whose townships the table does not list.
func namesUnknownTownship(division string) bool {
	township, named := divisions.Code(division).Township()
	if !named {
		return false
	}
	all := divisions.In(core.County(division))
	return len(all) > 0 && !slices.ContainsFunc(all, func(d divisions.Division) bool { return d.Code == township })
}
