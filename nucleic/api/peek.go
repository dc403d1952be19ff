package api

import (
	"bytes"
	"sync"
	"unicode"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// peeker reads single rows of this process's own copy without opening a view, which would cost a booth's request
// more than the reads do. It reads one shard at a time.
type peeker struct {
	proposer machine.Proposer
	shard    int
	key      [1 + rules.MaxID]byte
	code     [rules.MaxID]byte
}

var peekers = sync.Pool{New: func() any { return new(peeker) }}

// Get takes a row that cannot be read for absent: see placeSwabs.
func (p *peeker) Get(key []byte) ([]byte, bool) {
	value, found, _ := p.proposer.Peek(p.shard, key)
	return value, found
}

// peekedMax is the most fillings that are read by peeking. More share a view, and its round trips if a shard lies elsewhere.
const peekedMax = 8

// isPlain reports whether a filling keeps its number whatever its times are, as nearly all do. Unless q is nil, it reads q.
func (a *API) isPlain(f *filling, q *query) bool {
	if f.otherDisease || nucleicpb.IsSiteTube(string(f.number), string(f.site)) {
		return false
	}
	p := peekers.Get().(*peeker)
	defer peekers.Put(p)
	p.proposer = a.proposer
	reader := func(code []byte) rules.Getter {
		if p.shard = a.shardOf(code); q != nil {
			return q.view(p.shard)
		}
		return p
	}
	holds := func(code []byte) bool { return rules.Holds(reader(code), code, p.key[:]) }
	switch {
	case holds(nucleicpb.AppendSiteTube(p.code[:0], f.site, f.number)):
		return false
	case holds(f.number):
		site, isSole := rules.SoleSite(reader(f.number), f.number, p.key[:])
		return isSole && bytes.Equal(site, f.site)
	}
	for _, recase := range [...]func(rune) rune{unicode.ToUpper, unicode.ToLower} {
		other := p.code[:0]
		for _, b := range f.number {
			other = append(other, byte(recase(rune(b))))
		}
		if !bytes.Equal(other, f.number) && holds(other) {
			return false
		}
	}
	return true
}
