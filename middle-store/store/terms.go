package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/fact"
	"qianma/cluster/retention"
	"qianma/middle-store/fold"
)

// The keys of retention:
//
//	'~' 's' at                       the time of the first vote that was folded
//	'~' 't' ^until person            an erasure
//	'~' 'v' subsystem/shard/carrier  = its newest vote
const (
	keySince   = string(retention.Table) + "s"
	keyErasure = string(retention.Table) + "t"
	keyVote    = string(retention.Table) + "v"
)

func erasureKey(e retention.Erasure) []byte {
	return append(binary.BigEndian.AppendUint64([]byte(keyErasure), ^uint64(e.Until)), e.Person[:]...)
}

func votesPrefix(subsystem string, shard int) string {
	return fmt.Sprintf("%s%s/%d/", keyVote, subsystem, shard)
}

// orders are the votes and erasures of all feeds, in memory. They are safe for concurrent use.
type orders struct {
	mu       sync.RWMutex
	votes    map[string]vote // by key
	erasures map[retention.Person][]int64
	since    int64  // the time of the first vote; see keySince
	version  uint64 // counts changes

	agreeing sync.Mutex // held while last is computed; taken before mu
	last     *agreed
}

type vote struct {
	fact    []byte
	number  uint64
	at      int64 // see votedAt
	flushed bool
	loaded  bool // read from disk by Open
}

// votedAt returns when a carrier voted. While the carrier's clock is behind, Trusted is nearer to the truth.
func votedAt(v retention.Vote) int64 { return max(v.At, v.Trusted) }

func newOrders() *orders {
	return &orders{votes: map[string]vote{}, erasures: map[retention.Person][]int64{}}
}

// fold applies a fact for which retention.Is is true, and reports whether this build understands it.
func (o *orders) fold(w fold.Writer, from fact.Origin, data []byte) bool {
	e, isErasure := retention.DecodeErasure(data)
	v, isVote := retention.DecodeVote(data)
	o.mu.Lock()
	defer o.mu.Unlock()
	if isErasure && !slices.Contains(o.erasures[e.Person], e.Until) {
		o.erasures[e.Person] = append(o.erasures[e.Person], e.Until)
		w.Set(erasureKey(e), nil)
		o.version++
	}
	if isVote && o.since == 0 {
		o.since = v.At
		w.Set(binary.BigEndian.AppendUint64([]byte(keySince), uint64(v.At)), nil)
	}
	key := votesPrefix(from.Subsystem, int(from.Shard)) + v.Carrier
	if held := o.votes[key]; isVote && cmp.Or(cmp.Compare(v.Number, held.number), bytes.Compare(data, held.fact)) > 0 {
		o.votes[key] = vote{fact: bytes.Clone(data), number: v.Number, at: votedAt(v)}
		o.version++
	}
	return isErasure || isVote
}

// flush writes the new votes. They are held back until a flush, because a memtable allows only one value for a key.
func (o *orders) flush(w fold.Writer) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for key, v := range o.votes {
		if !v.flushed {
			w.Set([]byte(key), v.fact)
			v.flushed = true
			o.votes[key] = v
		}
	}
}

// load reads one stored row during Open.
func (o *orders) load(key, value []byte) error {
	if rest, ok := bytes.CutPrefix(key, []byte(keyErasure)); ok && len(rest) == 8+len(retention.Person{}) {
		p := retention.Person(rest[8:])
		o.erasures[p] = append(o.erasures[p], int64(^binary.BigEndian.Uint64(rest)))
		return nil
	}
	if rest, ok := bytes.CutPrefix(key, []byte(keySince)); ok && len(rest) == 8 {
		o.since = int64(binary.BigEndian.Uint64(rest))
		return nil
	}
	v, ok := retention.DecodeVote(value)
	if !ok {
		return errors.Join(errLayout, errors.New("an unreadable vote"))
	}
	o.votes[string(key)] = vote{fact: bytes.Clone(value), number: v.Number, at: votedAt(v), flushed: true, loaded: true}
	return nil
}

// ErasedUntil returns the time up to which a person's swabs and doses are hidden, or 0 without an erasure.
func (s *Store) ErasedUntil(p retention.Person) (until int64) {
	s.orders.mu.RLock()
	defer s.orders.mu.RUnlock()
	for _, at := range s.orders.erasures[p] {
		until = max(until, at)
	}
	return until
}

// forgetsSince implements fold.Reader.ForgetsSince. Voting starts only after an upgrade is finished, and sweeps need
// votes.
func (s *Store) forgetsSince() int64 {
	s.orders.mu.RLock()
	defer s.orders.mu.RUnlock()
	return s.orders.since
}

// agreed holds the retention terms that all carriers allow in all shards. It is immutable.
type agreed struct {
	*retention.Terms
	preserved map[retention.Preserved]bool
	version   uint64
}

// agree computes the agreed terms. Rows do not record their shard, so one missing vote prevents all deletion.
func (o *orders) agree(shards map[string]int) *agreed {
	o.agreeing.Lock()
	defer o.agreeing.Unlock()
	o.mu.RLock()
	if o.last != nil && o.last.version == o.version {
		o.mu.RUnlock()
		return o.last
	}
	o.last = &agreed{Terms: &retention.Terms{}, preserved: map[retention.Preserved]bool{}, version: o.version}
	held := maps.Clone(o.votes)
	var erasures []retention.Erasure
	for p, times := range o.erasures {
		for _, until := range times {
			erasures = append(erasures, retention.Erasure{Person: p, Until: until})
		}
	}
	o.mu.RUnlock()
	var all []retention.Vote
	for subsystem, n := range shards {
		for shard := range n {
			votes := o.last.read(held, votesPrefix(subsystem, shard))
			if len(votes) == 0 || len(retention.Missing(votes)) > 0 {
				return o.last
			}
			all = append(all, votes...)
		}
	}
	if len(all) > 0 {
		all[0].Preserved = slices.Collect(maps.Keys(o.last.preserved))
	}
	o.last.Terms = retention.Agree(all, erasures)
	return o.last
}

// read decodes a shard's votes. Their preservation orders are nearly identical, so it stores each order once.
func (a *agreed) read(held map[string]vote, prefix string) (votes []retention.Vote) {
	for key, stored := range held {
		if strings.HasPrefix(key, prefix) {
			v, _ := retention.DecodeVote(stored.fact)
			for _, p := range v.Preserved {
				a.preserved[p] = true
			}
			v.Preserved = nil
			votes = append(votes, v)
		}
	}
	return votes
}

// narrows reports whether the terms a may keep a row that the earlier terms delete.
func (a *agreed) narrows(earlier *agreed) bool {
	horizon := earlier.Horizons[retention.Tests]
	oldest := max(horizon+retention.Margin, earlier.Horizons[retention.Brief]) // findings expire even without a retention policy
	for p := range a.preserved {
		erased := earlier.ErasedUntil(p.Person) > 0 || p.Person == retention.Person{} && earlier.ErasedSum != 0
		if !earlier.preserved[p] && (erased || p.From < oldest) {
			return true
		}
	}
	return a.At == 0 || a.Horizons[retention.Tests] < horizon
}
