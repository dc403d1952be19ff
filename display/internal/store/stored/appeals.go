package stored

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

// AppealDetailKey returns the key of an appeal's AppealDetailed fact: 'A', the person, the appeal's id.
func AppealDetailKey(p displaypb.Person, appeal displaypb.ID) []byte {
	return slices.Concat([]byte{spaceAppealDetail}, p[:], appeal[:])
}

// AppealDetail returns the fact that says what an appeal is against. It returns nil for an appeal from
// older rules, which have no such fact.
func AppealDetail(r machine.Reader, p displaypb.Person, appeal displaypb.ID) *displaypb.AppealDetailed {
	raw, ok := r.Get(AppealDetailKey(p, appeal))
	if !ok {
		return nil
	}
	f, _ := displaypb.Decode(raw) // it was decoded before it was stored
	detail, _ := f.(*displaypb.AppealDetailed)
	return detail
}
