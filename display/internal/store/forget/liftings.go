package forget

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// sparesLifting reports whether an erasure must spare the lifting that rec has for the time at. A lifting
// ends a measure for another disease. If the measure survives the erasure, its lifting must survive too, or
// the measure would colour the code again. A contest of the lifting has the same time, so it is spared as
// well.
func sparesLifting(rec stored.Record, erasure retention.Erasure, at int64) bool {
	var survivingIDs []displaypb.ID
	var lifted []displaypb.NamedMeasure
	for e := range rec.All() {
		switch e.Tag {
		case stored.TagImposed:
			if f, ok := stored.DatedFact[*displaypb.MeasureImposed](e.Value); ok && f.At <= erasure.Until && !erasure.Covers(f.At, f.Until) {
				survivingIDs = append(survivingIDs, disease.IDOf(f))
			}
		case stored.TagLifted:
			if f, ok := stored.DatedFact[*displaypb.MeasureLifted](e.Value); ok && f.At == at {
				lifted = append(lifted, f.Measures...)
			}
		}
	}
	return slices.ContainsFunc(lifted, func(m displaypb.NamedMeasure) bool { return slices.Contains(survivingIDs, m.ID) })
}

// spares reports whether f is a lifting, or a contest of a lifting, that sparesLifting keeps. r reads the
// shard of f's person.
func (e Erased) spares(r machine.Reader, f displaypb.Body) bool {
	switch f.(type) {
	case *displaypb.MeasureLifted, *displaypb.LiftContested:
		return sparesLifting(stored.RecordOf(r, displaypb.PersonOf(f)), e(displaypb.PersonOf(f)), kinds.LifetimeOf(f).At)
	}
	return false
}
