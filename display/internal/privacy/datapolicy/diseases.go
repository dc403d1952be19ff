package datapolicy

import (
	"maps"
	"slices"

	"qianma/display/internal/disease"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/outbreaks"
	pb "qianma/middle-store/middlestorepb"
)

// awaitsFinding reports whether a swab for another disease than COVID-19 lacks a result, and is young enough for one to colour.
func awaitsFinding(c *code.Evaluation, declared *outbreaks.Reading, now int64) bool {
	return c.Person != nil && slices.ContainsFunc(c.Person.Assays, func(a pb.Assay) bool {
		d := declared.Diseases.Find(a.Disease)
		if d == nil || d.File == nil {
			return false
		}
		if a.Test != "" && isFullyTested(d.File, a, c.Person.Assays) {
			return false
		}
		return now-a.SampledAt < max(d.File.Measures[disease.CausePositive].Term(), d.File.Measures[disease.CauseRetest].Term())
	})
}

// isFullyTested reports whether a swab has a result for each strain that a test can rule out. Labs report a swab's
// tests one by one, and do not say which were ordered.
func isFullyTested(file *disease.File, swab pb.Assay, all []pb.Assay) bool {
	reported := map[string]bool{} // by strain
	for _, t := range file.Tests {
		if t.Positive == disease.Infection && t.NegativeProves {
			reported[t.OnlyStrain()] = reported[t.OnlyStrain()] || slices.ContainsFunc(all, func(a pb.Assay) bool {
				sameSwab := a.Tube == swab.Tube && a.SampledAt == swab.SampledAt
				return sameSwab && a.Disease == swab.Disease && a.Test == t.ID
			})
		}
	}
	return reported[""] || !slices.Contains(slices.Collect(maps.Values(reported)), false)
}
