package replica

import (
	"context"
	"encoding/json"
	"time"

	"qianma/cluster/member"
)

// serveSeal answers member.Seal, when no entry that began before it is in flight.
func (r *Replica) serveSeal(ctx context.Context, req []byte) ([]byte, error) {
	var in member.Seal
	if err := member.Read(req, &in); err != nil {
		return nil, err
	}
	was := r.isSealed()
	r.sealed.Store(new(time.Now().Add(in.For)))
	for _, s := range r.slots {
		if g := s.group.Load(); g != nil {
			release, err := g.writer.reserve(ctx)
			if err != nil {
				return nil, err
			}
			release()
		}
	}
	return json.Marshal(was)
}
