package measures

import (
	"slices"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/rules"
	pb "qianma/middle-store/middlestorepb"
)

// coversCode reports whether any of the outbreaks, all of COVID-19, covers a person: by their home, by a
// restriction, or by the place of a swab that was not negative. Only the swab's place can need a call to a middle store.
func (e *Evaluator) coversCode(covidOutbreaks []*outbreaks.Outbreak, c *code.Evaluation, homes []home, tubes []pb.Tube, now int64) bool {
	if len(covidOutbreaks) == 0 {
		return false
	}
	colouredAt := e.covidSince(c.States(), c.AddedRestrictions(), tubes, now)
	if e.placeOf(covidOutbreaks, homes, "", colouredAt) != "" || restrictedIn(covidOutbreaks, c.States(), now) {
		return true
	}
	return slices.ContainsFunc(tubes, func(t pb.Tube) bool {
		return e.isRecentFinding(&t, now) && !core.IsOutside(t.Tube) && e.swabbedIn(covidOutbreaks, &t)
	})
}

func (e *Evaluator) isRecentFinding(t *pb.Tube, now int64) bool {
	isFinding := t.Conflict || t.Outcome == pb.OutcomePositive || t.Outcome == pb.OutcomeInconclusive
	return isFinding && now-t.SampledAt < e.core.RuleSets.Active(now).Reach().Milliseconds()
}

// swabbedIn reports whether a swab was taken in the territory of any of the outbreaks, or may have been.
func (e *Evaluator) swabbedIn(covidOutbreaks []*outbreaks.Outbreak, t *pb.Tube) bool {
	divisions := e.core.Source.SwabbedIn(t.Tube, t.SampledAt)
	for _, division := range divisions {
		overlaps := func(o *outbreaks.Outbreak) bool { return colour.Meet(division, o.Division) }
		if !rules.IsDivision(division) || slices.ContainsFunc(covidOutbreaks, overlaps) {
			return true
		}
	}
	return len(divisions) == 0
}

// restrictedIn reports whether a person has a current or announced restriction that belongs to any of the outbreaks.
// That is a restriction by an office in the territory, or by a higher office since the outbreak began.
func restrictedIn(covidOutbreaks []*outbreaks.Outbreak, documents residence.Documents, now int64) bool {
	for _, state := range documents {
		for i := range state.Held {
			h := &state.Held[i]
			belongs := func(o *outbreaks.Outbreak) bool {
				byHigherOffice := colour.Within(o.Division, h.Fact.Source) && h.Fact.At >= o.FirstFrom
				return o.Covers(h.Fact.Source) || byHigherOffice
			}
			if core.InForce(h, max(now, h.Fact.From)) && slices.ContainsFunc(covidOutbreaks, belongs) {
				return true
			}
		}
	}
	return false
}
