package office

import (
	"slices"

	"qianma/cluster/divisions"
	"qianma/cluster/problem"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
)

var errTownship = problem.New(rest.CodeDivisionUnknown, "the county is not known to have this township; nothing was done", "check the code, or name the county by its six digits")

// Township refuses one that its county is not known to have. The caller's own may be newer than the table.
func (req *Request) Township(division string) *problem.Problem {
	if division != req.Visit.Home() && namesUnknownTownship(division) {
		return errTownship
	}
	return nil
}

// namesUnknownTownship reports whether the table has the townships of a division's county, and not the one that it names.
func namesUnknownTownship(division string) bool {
	township, named := divisions.Code(division).Township()
	if !named {
		return false
	}
	all := divisions.In(core.County(division))
	return len(all) > 0 && !slices.ContainsFunc(all, func(d divisions.Division) bool { return d.Code == township })
}
