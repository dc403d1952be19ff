package listindex

import (
	"context"
	"maps"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
	"qianma/display/rules"
)

// Sweep returns a step that drops the heads of lists that have expired and were deleted from the replica.
func (f Finder) Sweep(t *retention.Terms) jobs.Step {
	return func(context.Context) (done bool, err error) {
		if f.Index == nil || t.Horizons[retention.Measures] == 0 {
			return true, nil
		}
		all, _ := f.indexed()
		gone := map[displaypb.ID]Head{}
		err = f.Read(rules.ListShard, func(r machine.Reader) {
			for id, h := range all {
				if t.Horizons.Passed(retention.Measures, h.Last) && rules.ListOf(r, id).Opened == nil {
					gone[id] = h
				}
			}
		})
		if err == nil && len(gone) > 0 {
			f.Index.drop(gone)
		}
		return true, err
	}
}

// drop removes the given heads, unless they have changed since. It also marks the index as incomplete: an
// old list may have looked deleted only because its facts were not visible yet.
func (x *Index) drop(gone map[displaypb.ID]Head) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.heads, x.shared, x.complete = maps.Clone(x.heads), false, false
	x.generation++
	maps.DeleteFunc(x.heads, func(id displaypb.ID, h Head) bool { return gone[id] == h })
}
