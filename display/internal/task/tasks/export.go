package tasks

import (
	"maps"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// AboutTest returns every id that a task for p's swab may have had as its About. The id depends on the
// result, which may have been corrected, so all outcomes are included. Ids may repeat.
func AboutTest(snap *office.Snapshot, p identity.Person, t *pb.Tube) (all []displaypb.ID) {
	states := map[identity.Person]*rules.State{}
	for _, document := range snap.Documents(p) {
		states[document] = new(snap.Office.NewState())
		states[document].Read(snap.Tx.Reader(displaypb.Person(document)), displaypb.Person(document))
	}
	for _, name := range []string{t.Tube, t.Tube + dischargedSuffix(maps.All(states), t)} {
		for _, o := range []colour.Outcome{colour.OutcomePositive, colour.OutcomeInconclusive, colour.OutcomeConflict} {
			for _, single := range []bool{true, false} {
				all = append(all, aboutOf(name, &colour.Test{Sampled: t.SampledAt, Outcome: o, Single: single}))
			}
		}
	}
	return all
}
