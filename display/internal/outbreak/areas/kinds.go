package areas

import (
	"fmt"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/geo"
)

const (
	shard        = 0
	rulesVersion = 7 // the first version of the rules with these kinds of fact

	wordsMax = 1500 // characters
)

// Spans, in milliseconds.
const (
	hour = int64(time.Hour / time.Millisecond)
	day  = 24 * hour

	lengthMax      = 90 * day
	aheadMax       = 7 * day
	listedAfterEnd = 14 * day // how long an area is listed after its end
)

// The grades. Official notices call the rest of a county "low risk", which is not stored as an area.
const (
	high   = "high"
	medium = "medium"
)

// Codes of refusals, and of one remark.
const (
	codeWords    = "area_words"
	codeDivision = "area_division"
	codeGrade    = "area_grade"
	codeTimes    = "area_times"
	codeTooLarge = "area_too_large"
	codeShape    = "area_shape"
	codeOutside  = "area_outside"
	codeExists   = "area_exists"
	codeUnknown  = "area_unknown"
	codeEnded    = "area_ended"
	codeChanged  = "area_changed"
	codeReversed = "ring_reversed"
)

var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.AreaDeclared]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateDeclaration,
		Fold: func(c kinds.Change, f *displaypb.AreaDeclared) {
			id := idOf(f)
			c.Tx.Set(append(placePrefix(id), id[:timeSize]...), id[:])
			fold(c, id, f)
		},
		Approval: &kinds.Approval[*displaypb.AreaDeclared]{
			Role:    access.Approver,
			Names:   func(f *displaypb.AreaDeclared) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.AreaDeclared) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.AreaDeclared) kinds.Summary {
			return kinds.Summary{
				Kind: "area", Reference: f.Words, Scope: f.Division, Grade: f.Grade, Shape: shapeOf(f), Evidence: extentOf(f),
				Source: f.Source, From: kinds.Time(f.From), Until: kinds.Time(f.Until),
			}
		},
		Refusals: []machine.Refusal{
			{Code: codeWords, Message: "the words of the area are missing, or longer than 1,500 characters", Fix: "name the building, estate or village as its residents know it, and no person"},
			{Code: codeDivision, Message: "an area lies in one county, within the office that declares it", Fix: "name its county, township or community by a code of 6, 9 or 12 digits"},
			{Code: codeGrade, Message: "the grade is neither high nor medium", Fix: "say one of them; an area that has become low is lifted"},
			{Code: codeTimes, Message: "the area's beginning or end is missing or out of range", Fix: "let it begin at most seven days ahead, and end in the future, within 90 days of its beginning"},
			{Code: codeTooLarge, Message: "an area is never a whole county or the rest of one, and its shape has at most 25 km² within 10 km of its middle", Fix: "declare the buildings, estates or villages one by one"},
			{Code: codeShape, Message: "the shape cannot be used", Fix: "send its corners in the order of the outline, longitude first, with their datum; or leave the shape out"},
			{Code: codeOutside, Message: "the shape lies outside the province", Fix: "check the coordinates: the longitude comes first"},
			{Code: codeExists, Message: "this place is an area at that time already, with another grade, shape or dates", Fix: "regrade it, or lift it and declare it with a later beginning"},
			{Code: codeEnded, Message: "the area was lifted, or has ended", Fix: "to have it again, declare it with a later beginning"},
			{Code: codeReversed, Message: "the outline ran clockwise, and is taken for what it encloses", Fix: "nothing needs to be done"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.AreaRegraded]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateRegrade,
		Fold:  func(c kinds.Change, f *displaypb.AreaRegraded) { fold(c, f.Area, f) },
		Approval: &kinds.Approval[*displaypb.AreaRegraded]{
			Role:    access.Approver,
			Names:   func(f *displaypb.AreaRegraded) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.AreaRegraded) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.AreaRegraded) kinds.Summary {
			return kinds.Summary{Kind: "area_regrade", Reference: f.Words, Scope: f.Division, Grade: f.Grade, Reason: f.Reason, Source: f.Source, Until: kinds.Time(f.Until)}
		},
		Refusals: []machine.Refusal{
			{Code: codeUnknown, Message: "no such area is known here", Fix: "qianma area list shows those that are approved"},
			{Code: codeChanged, Message: "the area has been changed since this was decided", Fix: "look at it again, and decide again"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.AreaLifted]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateLift,
		Fold:  func(c kinds.Change, f *displaypb.AreaLifted) { fold(c, f.Area, f) },
		Approval: &kinds.Approval[*displaypb.AreaLifted]{
			Role:    access.Approver,
			Names:   func(f *displaypb.AreaLifted) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.AreaLifted) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.AreaLifted) kinds.Summary {
			return kinds.Summary{Kind: "area_lift", Reference: f.Words, Scope: f.Division, Reason: f.Reason, Source: f.Source}
		},
	}),
	editionKind,
}

func shapeOf(f *displaypb.AreaDeclared) *geo.Geometry {
	if f.Shape == "" {
		return nil
	}
	return new(geo.MultiPolygon([]byte(f.Shape)))
}

// extentOf tells an approver at a terminal how large a shape is, and where.
func extentOf(f *displaypb.AreaDeclared) string {
	s, err := geo.MultiPolygon([]byte(f.Shape)).Shape()
	if err != nil {
		return ""
	}
	middle := geo.Centre(s.Corners)
	return fmt.Sprintf("%.0f m², %.4f°N %.4f°E (WGS-84)", s.SquareMetres, middle.Lat, middle.Lon)
}

func isText(s string, maxLength int) bool {
	return strings.TrimSpace(s) != "" && rules.Length(s) <= maxLength
}

func areValidNames(operator, approver string) bool {
	return isText(operator, rules.MaxText) && rules.Length(approver) <= rules.MaxText
}

func isGrade(s string) bool { return s == high || s == medium }

func isValidTerm(from, until, now int64) bool {
	return from <= now+aheadMax && until > max(from, now) && until-from <= lengthMax
}

func validateDeclaration(c *kinds.Command, f *displaypb.AreaDeclared) (machine.Status, string) {
	id := idOf(f)
	switch existing := find(c, id); {
	case !areValidNames(f.Operator, f.Approver):
		return machine.Rejected, rules.CodeText
	case !rules.IsDivision(f.Source):
		return machine.Rejected, rules.CodeDivision
	case !isText(f.Words, wordsMax):
		return machine.Rejected, codeWords
	case !rules.IsDivision(f.Division) || !core.NamesCounty(f.Division) || !access.Above(f.Source, f.Division):
		return machine.Rejected, codeDivision
	case !isGrade(f.Grade):
		return machine.Rejected, codeGrade
	case existing != nil && existing.isOver(c.Now):
		return machine.Rejected, codeEnded
	case existing != nil && existing.isRepeatedBy(f):
		return machine.Duplicate, ""
	case !isValidTerm(f.From, f.Until, c.Now):
		return machine.Rejected, codeTimes
	case existing != nil || overlaps(c, id, f.From, f.Until):
		return machine.Rejected, codeExists
	case undoesLifting(c, f):
		return machine.Rejected, codeEnded
	}
	return machine.Accepted, ""
}

func validateRegrade(c *kinds.Command, f *displaypb.AreaRegraded) (machine.Status, string) {
	switch existing := find(c, f.Area); {
	case !areValidNames(f.Operator, f.Approver) || !isText(f.Reason, rules.MaxSentence):
		return machine.Rejected, rules.CodeText
	case existing == nil:
		return machine.Rejected, codeUnknown
	case existing.isOver(c.Now):
		return machine.Rejected, codeEnded
	case !isGrade(f.Grade):
		return machine.Rejected, codeGrade
	case existing.grade == f.Grade && existing.until == f.Until:
		return machine.Duplicate, ""
	case existing.revision != f.Follows || existing.Source != f.Source:
		return machine.Rejected, codeChanged
	case !isValidTerm(existing.From, f.Until, c.Now):
		return machine.Rejected, codeTimes
	case f.Until > existing.until && overlaps(c, f.Area, existing.until, f.Until):
		return machine.Rejected, codeExists
	}
	return machine.Accepted, ""
}

func validateLift(c *kinds.Command, f *displaypb.AreaLifted) (machine.Status, string) {
	switch existing := find(c, f.Area); {
	case !areValidNames(f.Operator, f.Approver) || !isText(f.Reason, rules.MaxSentence):
		return machine.Rejected, rules.CodeText
	case existing == nil:
		return machine.Rejected, codeUnknown
	case existing.liftedAt != 0:
		return machine.Duplicate, ""
	case existing.revision != f.Follows || existing.Source != f.Source:
		return machine.Rejected, codeChanged
	}
	return machine.Accepted, ""
}
