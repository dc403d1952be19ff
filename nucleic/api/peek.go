package api

import (
	"bytes"
	"sync"
	"unicode"

	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// peeker reads single rows of the local replica without opening a view, which would cost a booth's request more
// than the reads do. It reads one shard at a time, and holds all the buffers that placing plain swabs needs.
type peeker struct {
	api   *API
	query *query // if set, reads go through it instead
	shard int

	key      [1 + rules.MaxID]byte
	code     [rules.MaxID]byte
	roster   [2 << 10]byte
	fillings [peekedMax]filling
	fact     nucleicpb.Fact
}

var peekers = sync.Pool{New: func() any { return new(peeker) }}

// peekedMax is the most fillings that are read by peeking. More fillings share a view, and its round trips to remote shards.
const peekedMax = 8

func (a *API) newPeeker() *peeker {
	p := peekers.Get().(*peeker)
	p.api = a
	return p
}

func (p *peeker) release() {
	p.api, p.query, p.fillings, p.fact = nil, nil, [peekedMax]filling{}, nucleicpb.Fact{}
	peekers.Put(p)
}

// Get treats an unreadable row as absent: see placeSwabs.
func (p *peeker) Get(key []byte) ([]byte, bool) {
	if p.query != nil {
		return p.query.view(p.shard).Get(key)
	}
	value, found, _ := p.api.proposer.Peek(p.shard, key)
	return value, found
}

func (p *peeker) holds(code []byte) bool {
	p.shard = p.api.shardOf(code)
	return rules.Holds(p, code, p.key[:])
}

func (p *peeker) arePlain(fillings []filling) bool {
	for i := range fillings {
		if !p.isPlain(&fillings[i]) {
			return false
		}
	}
	return true
}

// isPlain reports whether a filling keeps its number whatever its times are, as nearly all do.
func (p *peeker) isPlain(f *filling) bool {
	siteTube := nucleicpb.AppendSiteTube(p.code[:0], f.site, f.number)
	switch {
	case f.otherDisease, hasSuffixOf(f.number, siteTube), p.holds(siteTube):
		return false
	case p.holds(f.number):
		site, isSole := rules.SoleSite(p, f.number, p.key[:], p.roster[:])
		return isSole && bytes.Equal(site, f.site)
	}
	for _, recase := range [...]func(rune) rune{unicode.ToUpper, unicode.ToLower} {
		other := p.code[:0]
		for _, b := range f.number {
			other = append(other, byte(recase(rune(b))))
		}
		if !bytes.Equal(other, f.number) && p.holds(other) {
			return false
		}
	}
	return true
}

// hasSuffixOf reports whether a number ends in the suffix of a site's code.
func hasSuffixOf(number, siteTube []byte) bool {
	return bytes.HasSuffix(number, siteTube[bytes.LastIndexByte(siteTube, '-'):])
}
