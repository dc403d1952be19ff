package peers

import (
	"bytes"
	"cmp"
	"slices"
	"sync"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
)

// Peer is a province or a hub that is trusted. Its slices are shared, and never changed.
type Peer struct {
	protocol.Card
	Fingerprint string
	Hub         bool
	Quota       int
	Since       int64 // from when it has been trusted without a break, Unix ms
	TrustedAt   int64 // likewise, by this card
	Reached     int64 // its newest hello or file, Unix ms; 0: none of the last 14 days
}

// Due is how long a peer may say nothing.
func (p *Peer) Due() time.Duration {
	if len(p.URLs) == 0 {
		return 36 * time.Hour
	}
	return 15 * time.Minute
}

// Silent reports whether it has said nothing for longer.
func (p *Peer) Silent(now int64) bool {
	return now-max(p.Reached, p.Since) > p.Due().Milliseconds()
}

// IsLive reports whether it was heard lately, and not by a file. r reads Shard.
func (p *Peer) IsLive(r machine.Reader, now int64) bool {
	return len(p.URLs) > 0 && !p.Silent(now) && !slices.ContainsFunc(Files(r, p.Province), func(f displaypb.PeerReached) bool { return f.At == p.Reached })
}

// List is the peers, by province.
type List []*Peer

// Find is the peer of a code, or nil.
func (l List) Find(province string) *Peer {
	return l.first(func(p *Peer) bool { return p.Province == province })
}

// Hub is the hub, or nil.
func (l List) Hub() *Peer { return l.first(func(p *Peer) bool { return p.Hub }) }

// For is who is asked about a province: itself, else the hub, else nil.
func (l List) For(province string) *Peer { return cmp.Or(l.Find(province), l.Hub()) }

func (l List) first(fits func(*Peer) bool) *Peer {
	if i := slices.IndexFunc(l, fits); i >= 0 {
		return l[i]
	}
	return nil
}

// Book reads peers from the replica. It is safe for concurrent use.
type Book struct {
	core   *core.Core
	parsed sync.Map // province -> parsed
}

// parsed spares a code the reading of a card.
type parsed struct {
	row  []byte
	peer *Peer
}

// NewBook returns a book.
func NewBook(c *core.Core) *Book { return &Book{core: c} }

// Trusted is a peer as it was trusted, without what it has sent since; nil: it is not. It reads one key.
func (b *Book) Trusted(province string) (*Peer, error) {
	row, _, err := b.core.Proposer.Peek(Shard, key(tableDecisions, province))
	return b.parse(province, row), core.Unread(err)
}

func (b *Book) parse(province string, row []byte) (p *Peer) {
	if last, ok := b.parsed.Load(province); ok && bytes.Equal(last.(parsed).row, row) {
		return last.(parsed).peer
	}
	if f, ok := stored.DatedFact[*displaypb.PeerDecided](row); ok {
		if card, err := protocol.ParseCard(f.Card); err == nil {
			p = &Peer{Card: card, Fingerprint: protocol.Fingerprint(f.Card), Hub: f.Hub, Quota: int(f.Quota), Since: cmp.Or(f.Since, f.At), TrustedAt: cmp.Or(f.CardSince, f.At)}
		}
		b.parsed.Store(province, parsed{bytes.Clone(row), p})
	}
	return p
}

// All are the trusted peers, as this replica has them.
func (b *Book) All() (all List, err error) {
	err = b.core.ReadLocal(Shard, func(r machine.Reader) { all = b.In(r) })
	return all, core.Unread(err)
}

// In is All by a reader of Shard.
func (b *Book) In(r machine.Reader) (all List) {
	scan(r, key(tableDecisions, ""), func(province, row []byte) {
		if p := b.parse(string(province), row); p != nil {
			all = append(all, new(*p))
		}
	})
	for _, p := range all {
		row, _ := r.Get(key(tableReached, p.Province))
		p.Reached = stored.DateOf(row)
		row, _ = r.Get(renewalKey(p.Province, p.TrustedAt))
		if f, ok := stored.DatedFact[*displaypb.PeerRenewed](row); ok {
			p.TokenKeys, p.Authorities = f.TokenKeys, f.Authorities
		}
	}
	return all
}

// scan calls fn with the rest of each key under a prefix, and its row.
func scan(r machine.Reader, prefix []byte, fn func(rest, row []byte)) {
	r.Scan(prefix, stored.After(prefix), func(key, row []byte) bool { fn(key[len(prefix):], row); return true })
}

// Ever reports whether the province has had a peer.
func Ever(r machine.Reader) (had bool) {
	scan(r, key(tableDecisions, ""), func(_, _ []byte) { had = true })
	return had
}

// Files are those of a peer that were taken in lately, the oldest first.
func Files(r machine.Reader, province string) (all []displaypb.PeerReached) {
	scan(r, key(tableDays, province), func(at, day []byte) {
		all = append(all, displaypb.PeerReached{Province: province, At: stored.DateOf(at), Day: string(day)})
	})
	return all
}

// sealedAs is the name under which the vault seals the province's keys.
const sealedAs = "exchange key"

// ErrNoCard refuses what needs the province's own keys.
var ErrNoCard = problem.New("no_card", "this province has made no card yet, so it has no key for its peers", "run qianma exchange card")

// keysIn are those that are not retired, the oldest first.
func keysIn(r machine.Reader) (all []*displaypb.ExchangeKeyMade) {
	scan(r, key(tableKeys, ""), func(_, row []byte) {
		if f, ok := stored.DatedFact[*displaypb.ExchangeKeyMade](row); ok && len(f.Sealed) > 0 {
			all = append(all, f)
		} else if ok {
			all = slices.DeleteFunc(all, func(old *displaypb.ExchangeKeyMade) bool { return old.At < f.At })
		}
	})
	return all
}

// Self is this province with its keys, by a reader of Shard.
func (b *Book) Self(r machine.Reader) (protocol.Self, error) {
	self := protocol.Self{Province: protocol.ProvinceOf(b.core.Division)}
	for _, f := range keysIn(r) {
		secret, err := b.core.Vault.OpenBytes(sealedAs, f.KeyID, f.Sealed)
		if err != nil {
			return self, core.Unread(err)
		}
		k, err := protocol.ParseKey(secret)
		if err != nil {
			return self, err
		}
		self.Keys = append(self.Keys, k)
	}
	if len(self.Keys) == 0 {
		return self, ErrNoCard
	}
	return self, nil
}
