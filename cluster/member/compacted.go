package member

import (
	"context"
	"encoding/json"
)

// MethodCompacted lists the compacted blocks of an origin, RangesMax in one answer.
const (
	MethodCompacted = "member.compacted"
	RangesMax       = 10_000
)

// Compacted asks a replica where it has removed facts of an origin.
type Compacted struct {
	Shard  int    `json:"shard"`
	Origin string `json:"origin"`
	After  uint64 `json:"after"` // sequence number
}

// Range is one compacted block.
type Range struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
	Sum   uint64 `json:"sum"` // the first eight bytes of the SHA-256 of its body
}

// Ask returns all that end after r.After, in order.
func (r Compacted) Ask(ctx context.Context, c Calls, process string) (all []Range, err error) {
	for {
		raw, err := ask(ctx, c, process, MethodCompacted, r)
		if err != nil {
			return nil, err
		}
		var page []Range
		if err := json.Unmarshal(raw, &page); err != nil {
			return nil, err
		}
		if all = append(all, page...); len(page) < RangesMax {
			return all, nil
		}
		r.After = page[len(page)-1].Last
	}
}
