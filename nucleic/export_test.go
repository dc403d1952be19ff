package nucleic

import (
	"context"

	"qianma/nucleic/rules"
)

// MethodLabPlaces is the call by which a process asks the holder of a shard.
const MethodLabPlaces = methodLabPlaces

// AskLimit is the time that all holders of a shard have to answer that call.
const AskLimit = askLimit

// CountIndexed returns how many of a lab's tubes the indexes of all shards have, or -1 if one has no answer.
func (s *Service) CountIndexed(ctx context.Context, lab string) (tubes int) {
	for shard := range s.labIndexes.shards {
		places, ok := s.labIndexes.find(ctx, shard, rules.LabQuery{Lab: []byte(lab), End: []byte{0xff}, Limit: 1000})
		if !ok {
			return -1
		}
		tubes += len(places)
	}
	return tubes
}
