package backup

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/retention"
)

// Contents describes how much remains of a range of facts. It is stored unencrypted, and does not depend on block
// boundaries.
type Contents struct {
	// Weight is the size of the facts in bytes, plus 1 so that 0 means unknown. Sweeps can only lower it. Retention
	// votes that name no person are not counted: they are replaced daily, and must not outdate a backup.
	Weight    int64  `json:"weight,omitempty"`
	Gone      uint64 `json:"gone,omitempty"` // facts that were removed
	Compacted bool   `json:"compacted,omitempty"`
}

// unweighed stands for an unknown weight. It is greater than every known weight.
const unweighed = math.MaxInt64

func (c *Contents) weight() int64 { return cmp.Or(c.Weight, unweighed) }

func (c *Contents) add(b *fact.Block) {
	c.Weight = max(c.Weight, 1)
	c.Compacted = c.Compacted || b.Compacted()
	c.Gone += uint64(b.Count)                      // the facts that remain are subtracted below
	_ = b.Facts(func(_ uint64, fact []byte) bool { // cannot fail: Decode has validated the body
		c.Gone--
		weightless := retention.Is(fact) && isVoteWithoutPersons(fact)
		if !weightless {
			c.Weight += int64(len(fact))
		}
		return true
	})
}

func isVoteWithoutPersons(fact []byte) bool {
	v, ok := retention.DecodeVote(fact)
	return ok && len(v.Preserved) == 0
}

// compaction lists the ranges of an origin from which one replica has deleted facts.
type compaction struct {
	process string
	reach   uint64
	ranges  []member.Range
}

// compactions queries all replicas, including lagging replicas, because each carrier sweeps independently.
func (t *backupRun) compactions(ctx context.Context, o fact.Origin, h holders) (all []compaction) {
	if t.votes.Now == 0 {
		return nil
	}
	for _, process := range slices.Sorted(maps.Keys(h.reach)) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		ranges, err := member.Compacted{Shard: int(o.Shard), Origin: o.String()}.Ask(ctx, t.calls, process)
		cancel()
		if err == nil {
			all = append(all, compaction{process, h.reach[process], ranges})
		}
	}
	return all
}

// version returns a hash of the replica's compacted ranges that overlap p, or "" if there are none.
func (c *compaction) version(p *Piece) string {
	from := sort.Search(len(c.ranges), func(i int) bool { return c.ranges[i].Last >= p.First })
	to := sort.Search(len(c.ranges), func(i int) bool { return c.ranges[i].First > p.Last })
	if from >= to {
		return ""
	}
	return sum(fmt.Append(nil, c.ranges[from:to]))[:16]
}

// chooseSources selects the replicas that have deleted the most from a part, and reports whether there is any
// source. A version is read only once to find its weight, which the manifest then caches.
func (t *backupRun) chooseSources(ctx context.Context, o fact.Origin, p *part, all []compaction) bool {
	weightByVersion := map[string]int64{"": unweighed}
	if !p.Compacted {
		weightByVersion[""] = p.weight()
	}
	maps.Copy(weightByVersion, p.Versions)
	p.Versions = map[string]int64{}
	byWeight := map[int64][]string{}
	for _, c := range all {
		if c.reach < p.Last {
			continue
		}
		version := c.version(&p.Piece)
		if weightByVersion[version] == 0 {
			weight, err := t.weighAt(ctx, o, p.Piece, c.process)
			if err != nil {
				continue
			}
			weightByVersion[version] = weight
		}
		if version != "" {
			p.Versions[version] = weightByVersion[version]
		}
		byWeight[weightByVersion[version]] = append(byWeight[weightByVersion[version]], c.process)
	}
	if len(byWeight) == 0 {
		return false
	}
	least := slices.Min(slices.Collect(maps.Keys(byWeight)))
	p.sources = byWeight[least]
	p.changed = p.changed || least < p.weight()
	p.ahead = least > p.weight()
	return true
}

// weighAt reads a chunk's range from one replica, and returns the weight of the facts that remain there.
func (t *backupRun) weighAt(ctx context.Context, o fact.Origin, p Piece, process string) (int64, error) {
	var contents Contents
	err := t.stream(ctx, o, p, []string{process}, func(b *fact.Block) error {
		contents.add(b)
		return nil
	})
	return contents.Weight, err
}

// wasSwept reports whether any chunk is compacted. That proves that the province has retention votes, even if a
// display that is still catching up has not reported them.
func (b *Backup) wasSwept() bool {
	for _, c := range b.Origins {
		if slices.ContainsFunc(c.Pieces, func(p Piece) bool { return p.Compacted }) {
			return true
		}
	}
	return false
}
