package source

import (
	"context"

	"qianma/display/lru"
	pb "qianma/middle-store/middlestorepb"
)

// GetInto is Get. It ignores the last argument.
//
// Deprecated: Use Get.
func (s *Source) GetInto(ctx context.Context, person pb.PersonID, seen pb.Marks, _ *pb.Person) Answer {
	return s.Get(ctx, person, seen)
}

// GetToDepth is Find. It ignores the last argument.
//
// Deprecated: Use Find.
func (s *Source) GetToDepth(ctx context.Context, person pb.PersonID, depth Depth, seen pb.Marks, _ *pb.Person) Answer {
	return s.Find(ctx, person, depth, seen)
}

// Answers returns an empty cache.
//
// Deprecated: A Source caches no answers.
func (s *Source) Answers() lru.Resizable { return lru.New[pb.PersonID, struct{}](0) }
