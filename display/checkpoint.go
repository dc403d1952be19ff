package display

import (
	"context"
	"encoding/json"

	"qianma/cluster/catalog"
	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/display/internal/codepath"
)

// serveCheckpoints tells code servers how current this replica's facts are.
func (s *Service) serveCheckpoints(level *node.Level, retired map[uint64]bool) {
	answer := func(context.Context, []byte) ([]byte, error) { return json.Marshal(s.checkpoint(level, retired)) }
	codeServers := rpc.Callers{Subsystems: []string{catalog.CodeServer}}
	s.RPC.Permit(map[string]rpc.Callers{codepath.MethodCheckpoint: codeServers, codepath.MethodNewest: codeServers})
	s.RPC.Handle(codepath.MethodCheckpoint, answer)
	s.RPC.Handle(codepath.MethodNewest, func(ctx context.Context, _ []byte) ([]byte, error) {
		for shard := range s.Replica.Shards() {
			v, err := s.Replica.View(ctx, shard, true)
			if err != nil {
				return nil, err
			}
			if err := v.Close(); err != nil {
				return nil, err
			}
		}
		return answer(ctx, nil)
	})
}

func (s *Service) checkpoint(level *node.Level, retired map[uint64]bool) codepath.Checkpoint {
	c := codepath.Checkpoint{Known: true, Facts: map[string]uint64{}, Floor: codepath.Floor{Tests: map[uint64]uint64{}, Retired: retired}}
	now := s.Clock.Now()
	for shard := range s.Replica.Shards() {
		heardAt := s.heard(shard)
		others, hasOthers := level.AsOf(shard)
		if !hasOthers {
			others = now
		}
		if heardAt.IsZero() || others.IsZero() || level.Starting(shard) {
			c.Known = false
		} else {
			c.Age, c.OthersAge = max(c.Age, now.Sub(heardAt)), max(c.OthersAge, now.Sub(others))
		}
		// The watermarks are read after the ages. They only grow, so they cover every fact that the ages refer to.
		for origin, mark := range s.Replica.Marks(shard) {
			c.Facts[origin.String()] = mark.Seq
		}
	}
	for _, mark := range s.awaited.Load().tests {
		c.Floor.Tests[mark.Origin] = mark.Seq
	}
	return c
}
