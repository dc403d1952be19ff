package reshard

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
)

const (
	// MaxShards is the maximum number of shards of a subsystem.
	MaxShards = 64
	// maxOrigins bounds the origins after resharding, because every response of a middle store lists them all.
	maxOrigins = 1024
)

// Plan says into which origins each origin of a backup is divided. The zero value divides nothing.
type Plan struct {
	shards map[string]int
	parts  map[string][]fact.Origin
}

// New returns the plan for a backup's origins. from and to are the old and new numbers of shards, by
// subsystem. A subsystem without a new number keeps its shards.
func New(origins []string, from, to map[string]int) (Plan, error) {
	p := Plan{shards: map[string]int{}, parts: map[string][]fact.Origin{}}
	for _, s := range slices.Sorted(maps.Keys(to)) {
		switch n := to[s]; {
		case n < 1 || n > MaxShards:
			return Plan{}, problem.New(problem.Invalid, fmt.Sprintf("%s cannot be cut into %d shards", s, n), fmt.Sprintf("use 1 to %d", MaxShards))
		case n == from[s]:
		case homes[s] == nil:
			return Plan{}, problem.New(problem.Invalid, "a restore cannot change the number of shards of "+s, "name nucleic or vaccine; displays and middle stores grow by further processes")
		default:
			p.shards[s] = n
		}
	}
	taken := map[string]bool{}
	for _, name := range origins {
		taken[name] = true
	}
	total := 0
	for _, name := range slices.Sorted(slices.Values(origins)) {
		o, err := fact.ParseOrigin(name)
		if err != nil {
			return Plan{}, err
		}
		if n := p.shards[o.Subsystem]; n > 0 {
			p.parts[name] = divide(o, max(1, from[o.Subsystem]), n, taken)
			total += len(p.parts[name])
		}
	}
	if total > maxOrigins {
		return Plan{}, problem.New(problem.Invalid, fmt.Sprintf("these numbers of shards would make %d chains of facts, and the limit is %d", total, maxOrigins),
			"use a small multiple or a divisor of the backup's number")
	}
	return p, nil
}

// divide returns the origins into which o is split, and adds their names to taken.
//
// A key's shard is its hash modulo the number of shards. An old and a new shard therefore share keys only
// if they are equal modulo gcd(from, to). For example, from 4 shards to 6, shard 1 is split into 1, 3 and 5.
//
// The part that keeps o's name comes last. Otherwise a reader that knows o's watermark could find o
// complete while the other parts are still missing.
func divide(o fact.Origin, from, to int, taken map[string]bool) (parts []fact.Origin) {
	step := gcd(from, to)
	for shard := int(o.Shard) % step; shard < to; shard += step {
		part := o
		if shard == int(o.Shard) {
			continue
		}
		for taken[part.String()] { // loops more than once if the same split was made before
			sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %d %d", part, from, to, shard))
			// Incarnations are timestamps, and the greatest is the live one. The shift keeps these values before 1973.
			part.Shard, part.Incarnation = uint16(shard), binary.BigEndian.Uint64(sum[:])>>8|1
		}
		parts, taken[part.String()] = append(parts, part), true
	}
	if int(o.Shard) < to {
		parts = append(parts, o)
	}
	return parts
}

func gcd(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// Divides reports whether an origin's subsystem gets another number of shards.
func (p Plan) Divides(origin string) bool { return p.parts[origin] != nil }

// Marks maps the last sequence numbers of the backup's origins to the new origins. An origin whose shard no longer
// exists stays in the result, with 0.
func (p Plan) Marks(backup map[string]uint64) map[string]uint64 {
	out := maps.Clone(backup)
	for name, parts := range p.parts {
		out[name] = 0
		for _, part := range parts {
			out[part.String()] = backup[name]
		}
	}
	return out
}

// Split divides consecutive blocks of one origin. Each result has all their sequence numbers.
func (p Plan) Split(o fact.Origin, blocks []fact.Block) ([][]fact.Block, error) {
	parts := p.parts[o.String()]
	if parts == nil {
		return [][]fact.Block{blocks}, nil
	}
	out := make([][]fact.Block, len(parts))
	for _, b := range blocks {
		shards, err := p.route(&b, parts)
		if err == nil { // compact without dropping anything, so that the digest is computed only once
			b, err = b.Compact(func(_ uint64, f []byte) []byte { return f })
		}
		if err != nil {
			return nil, err
		}
		for i, part := range parts {
			kept := filterBlock(&b, shards, part)
			if n := len(out[i]); n == 0 || !out[i][n-1].Extend(&kept, len(kept.Body)) {
				out[i] = append(out[i], kept)
			}
		}
	}
	return out, nil
}

// route finds the new shard of each fact of a block.
func (p Plan) route(b *fact.Block, parts []fact.Origin) (shards []int, refused error) {
	err := b.Facts(func(seq uint64, f []byte) bool {
		shard, ok := homeOf(b.Origin.Subsystem, f, p.shards[b.Origin.Subsystem])
		isTarget := func(o fact.Origin) bool { return int(o.Shard) == shard }
		routable := ok && (shard < 0 || slices.ContainsFunc(parts, isTarget)) // everywhere and nowhere are negative
		if !routable {
			refused = problem.New(problem.Unsupported, fmt.Sprintf("this build does not know in which shard fact %d belongs", seq),
				"use the build that took the backup, or restore into a new directory without --shards")
		}
		shards = append(shards, shard)
		return refused == nil
	})
	if err != nil {
		return nil, err
	}
	return shards, refused
}

// filterBlock returns b with only the facts that belong to part. shards is the result of route.
func filterBlock(b *fact.Block, shards []int, part fact.Origin) fact.Block {
	i := -1
	kept, _ := b.Compact(func(_ uint64, f []byte) []byte { // cannot fail: route has parsed the body
		i++
		if shards[i] == everywhere || shards[i] == int(part.Shard) {
			return f
		}
		return nil
	})
	kept.Origin = part
	return kept
}
