package replica

import (
	"context"
	"encoding/json"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/problem"
)

var errSealed = problem.New(problem.Unavailable, "this process is leaving the province; nothing was written", "send it to the other carrier, or again in a minute").After(millis(1000))

func (p *process) isSealed() bool {
	until := p.sealed.Load()
	return until != nil && time.Now().Before(*until)
}

// serveSeal answers member.Seal, when no entry that began before it is under way.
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
