package appeals

import (
	"qianma/cluster/access"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
)

// officeAbove returns the office above both the appellant's county and the office that has restricted the appellant.
// It returns "" if the appellant lives in that office's county or territory, or if the home is unknown.
func (a Appeal) officeAbove(snap *office.Snapshot, against *displaypb.AppealDetailed) (string, error) {
	imposer := a.Fact.Division
	if len(against.Restrictions)+len(against.Measures) == 0 {
		return "", nil
	}
	sources, err := snap.SourcesDoubting(a.person(), a.Fact.At, imposer)
	home := sources.Home("").Division
	if err != nil || !rules.IsDivision(home) || colour.Meet(home, core.County(imposer)) {
		return "", err
	}
	city, province := imposer[:4]+"00", imposer[:2]+"0000"
	above := province
	if isVisitor := !roster.SameProvince(home, imposer); colour.Within(home, city) || isVisitor && imposer != city {
		above = city // no office is above both for a visitor, so the next office decides
	}
	if above == imposer {
		return "", nil
	}
	return above, nil
}

// escalate turns a refusal or an office's withdrawal into a handover, if the caller is below the
// appeal's officeAbove. The office that has restricted an outsider can free them, but cannot have the last word.
func escalate(req *office.Request, a Appeal, against *displaypb.AppealDetailed, f *displaypb.AppealAnswered) error {
	closes := f.Outcome == displaypb.AppealRefused || f.Outcome == displaypb.AppealWithdrawn
	if !closes || !req.Visit.Enforced() {
		return nil
	}
	above, err := a.officeAbove(req.Snapshot, against)
	if above != "" && !access.Above(req.Visit.Home(), above) {
		f.Outcome, f.Division, req.Doubt = displaypb.AppealHandedOn, above, rest.CodeAppealPassedUp
	}
	return err
}
