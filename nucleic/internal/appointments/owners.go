package appointments

import (
	"context"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/rules"
)

// ownersWait limits how long a public response waits for other shards.
const ownersWait = 3 * time.Second

// applyOwnerDivisions sets each site's Division to the division that owns the site, which is stored in the
// site's opening and may have changed since the publication. A site keeps its published division if that lies
// within the owner's, or if the opening cannot be read.
func (h *Handler) applyOwnerDivisions(ctx context.Context, sites ...*pb.Site) {
	ctx, cancel := context.WithTimeout(ctx, ownersWait)
	defer cancel()
	byShard := map[int][]*pb.Site{}
	for _, s := range sites {
		shard := h.ShardOf([]byte(s.Site))
		byShard[shard] = append(byShard[shard], s)
	}
	for shard, all := range byShard {
		v, err := h.Intake.Proposer.View(ctx, shard, false)
		if err == nil {
			for some := range slices.Chunk(all, pageSize) {
				setDivisions(v, some)
			}
			err = v.Close() // a read that failed has found no opening
		}
		h.logUnread(shard, err)
	}
}

// logUnread logs only the first of a shard's consecutive failures, because every public request may hit the
// failure.
func (h *Handler) logUnread(shard int, err error) {
	if err == nil {
		h.unreadShards.Delete(shard)
	} else if _, logged := h.unreadShards.LoadOrStore(shard, true); !logged && h.Log != nil {
		h.Log.Info("the openings of sites cannot be read; sites keep their published divisions", "shard", shard, "reason", err)
	}
}

func setDivisions(r machine.Reader, sites []*pb.Site) {
	machine.Prefetch(r, func(r machine.Reader) {
		for _, s := range sites {
			rules.ReadSite(r, []byte(s.Site))
		}
	})
	for _, s := range sites {
		opened, _ := rules.ReadSite(r, []byte(s.Site))
		if owner := string(opened.Division); owner != "" && !access.Above(owner, s.Division) {
			s.Division = owner
		}
	}
}
