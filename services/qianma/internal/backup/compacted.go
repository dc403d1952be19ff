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

// Contents says how much is left of a range of facts, without the key and however it is cut into blocks.
type Contents struct {
	// Weight is one more than the bytes of the facts; 0 in lists that do not say. Sweeps only lower
	// it. Votes that name nobody do not count: they are replaced daily, and outdate no backup.
	Weight    int64  `json:"weight,omitempty"`
	Gone      uint64 `json:"gone,omitempty"` // facts that were removed
	Compacted bool   `json:"compacted,omitempty"`
}

const unweighed = math.MaxInt64

func (c *Contents) weight() int64 { return cmp.Or(c.Weight, unweighed) }

func (c *Contents) add(b *fact.Block) {
	c.Weight = max(c.Weight, 1)
	c.Compacted = c.Compacted || b.Compacted()
	c.Gone += uint64(b.Count)                      // the facts that remain are subtracted below
	_ = b.Facts(func(_ uint64, fact []byte) bool { // Decode has walked the body
		c.Gone--
		weightless := retention.Is(fact) && namesNobody(fact)
		if !weightless {
			c.Weight += int64(len(fact))
		}
		return true
	})
}

func namesNobody(fact []byte) bool {
	v, ok := retention.DecodeVote(fact)
	return ok && len(v.Preserved) == 0
}

// compaction is where one holder has removed facts of an origin.
type compaction struct {
	process string
	reach   uint64
	ranges  []member.Range
}

// compactions asks every holder, also one that is behind: each carrier sweeps by itself.
func (t *taker) compactions(ctx context.Context, o fact.Origin, h holders) (all []compaction) {
	if t.votes.Now == 0 {
		return nil
	}
	for _, process := range slices.Sorted(maps.Keys(h.reach)) {
		ctx, cancel := context.WithTimeout(ctx, askMax)
		ranges, err := member.Compacted{Shard: int(o.Shard), Origin: o.String()}.Ask(ctx, t.calls, process)
		cancel()
		if err == nil {
			all = append(all, compaction{process, h.reach[process], ranges})
		}
	}
	return all
}

// version names what the holder has of a piece's range; "": all of it.
func (c *compaction) version(p *Piece) string {
	from := sort.Search(len(c.ranges), func(i int) bool { return c.ranges[i].Last >= p.First })
	to := sort.Search(len(c.ranges), func(i int) bool { return c.ranges[i].First > p.Last })
	if from >= to {
		return ""
	}
	return sum(fmt.Append(nil, c.ranges[from:to]))[:16]
}

// choose finds the holders that have least left of a part, and reports whether any told. Each
// version is read once to be weighed, and is then known by the list.
func (t *taker) choose(ctx context.Context, o fact.Origin, p *part, all []compaction) bool {
	known := map[string]int64{"": unweighed}
	if !p.Compacted {
		known[""] = p.weight()
	}
	maps.Copy(known, p.Versions)
	p.Versions = map[string]int64{}
	byWeight := map[int64][]string{}
	for _, c := range all {
		if c.reach < p.Last {
			continue
		}
		version := c.version(&p.Piece)
		if known[version] == 0 {
			weight, err := t.weighAt(ctx, o, p.Piece, c.process)
			if err != nil {
				continue
			}
			known[version] = weight
		}
		if version != "" {
			p.Versions[version] = known[version]
		}
		byWeight[known[version]] = append(byWeight[known[version]], c.process)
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
func (t *taker) weighAt(ctx context.Context, o fact.Origin, p Piece, process string) (int64, error) {
	var contents Contents
	err := t.stream(ctx, o, p, []string{process}, func(b *fact.Block) error {
		contents.add(b)
		return nil
	})
	return contents.Weight, err
}

// wasSwept proves that the province has votes. A display that is filling gets its policy long before the newest of them.
func (b *Backup) wasSwept() bool {
	for _, c := range b.Origins {
		if slices.ContainsFunc(c.Pieces, func(p Piece) bool { return p.Compacted }) {
			return true
		}
	}
	return false
}
