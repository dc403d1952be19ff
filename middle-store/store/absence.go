package store

import (
	"errors"
	"strings"

	"qianma/cluster/fact"
	"qianma/cluster/retention"
	"qianma/middle-store/fold"
)

// A correction can void a swab. If a store is down for longer than the retention period, the logs can delete the
// correction before the store reads it. The store cannot tell what it missed, so it discards its data.

var errMissedRetention = errors.New("middle-store: the store was down for longer than the retention period; " +
	"at the next start it discards its data and copies another store")

// missedRetention reports whether data is a vote that shows such a downtime: it is the carrier's first vote in a
// shard of nucleic since Open, and its horizon is later than all votes that the store holds for the shard.
func (o *orders) missedRetention(from fact.Origin, data []byte) bool {
	v, isVote := retention.DecodeVote(data)
	if !isVote || from.Subsystem != fold.Nucleic {
		return false
	}
	o.mu.RLock()
	defer o.mu.RUnlock()
	prefix := votesPrefix(from.Subsystem, int(from.Shard))
	for key, stored := range o.votes {
		if strings.HasPrefix(key, prefix) && stored.at >= v.Horizons[retention.Tests] {
			return false
		}
	}
	return o.votes[prefix+v.Carrier].loaded
}
