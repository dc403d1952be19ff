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
	Since       int64 // when the current period of trust began, in Unix ms
	TrustedAt   int64 // when the peer's current card was trusted, in Unix ms
	Reached     int64 // the time of the newest hello or file, in Unix ms; 0 if there was none in 14 days
}

// Due returns how long the peer may be silent before it is overdue. A peer without URLs sends only a daily
// file.
func (p *Peer) Due() time.Duration {
	if len(p.URLs) == 0 {
		return 36 * time.Hour
	}
	return 15 * time.Minute
}

// Silent reports whether the peer has sent no hello or file for longer than Due.
func (p *Peer) Silent(now int64) bool {
	return now-max(p.Reached, p.Since) > p.Due().Milliseconds()
}

// IsLive reports whether the peer is not overdue, and its last contact was a hello and not a file. r must read
// Shard.
func (p *Peer) IsLive(r machine.Reader, now int64) bool {
	return len(p.URLs) > 0 && !p.Silent(now) && !slices.ContainsFunc(Files(r, p.Province), func(f displaypb.PeerReached) bool { return f.At == p.Reached })
}

// List holds the trusted peers, sorted by province.
type List []*Peer

// Find returns the peer with the given province code, or nil.
func (l List) Find(province string) *Peer {
	return l.first(func(p *Peer) bool { return p.Province == province })
}

// Hub returns the hub, or nil.
func (l List) Hub() *Peer { return l.first(func(p *Peer) bool { return p.Hub }) }

// For returns the peer to query about a province: the province itself, or else the hub, or else nil.
func (l List) For(province string) *Peer { return cmp.Or(l.Find(province), l.Hub()) }

func (l List) first(matches func(*Peer) bool) *Peer {
	if i := slices.IndexFunc(l, matches); i >= 0 {
		return l[i]
	}
	return nil
}

// Book reads peers from the replica. It is safe for concurrent use.
type Book struct {
	core   *core.Core
	parsed sync.Map // province -> cachedPeer
}

// cachedPeer caches the Peer for a stored row, so that showing a health code does not parse a card each time.
type cachedPeer struct {
	row  []byte
	peer *Peer
}

// NewBook returns a book.
func NewBook(c *core.Core) *Book { return &Book{core: c} }

// Trusted returns a peer as its card describes it, without Reached or renewed keys, or nil if the province is
// not trusted. It reads only one key.
func (b *Book) Trusted(province string) (*Peer, error) {
	row, _, err := b.core.Proposer.Peek(Shard, key(tableDecisions, province))
	return b.parse(province, row), core.Unread(err)
}

// parse returns the peer in a stored decision, or nil if the decision has no valid card. It caches the result.
func (b *Book) parse(province string, row []byte) (p *Peer) {
	if last, ok := b.parsed.Load(province); ok && bytes.Equal(last.(cachedPeer).row, row) {
		return last.(cachedPeer).peer
	}
	if f, ok := stored.DatedFact[*displaypb.PeerDecided](row); ok {
		if card, err := protocol.ParseCard(f.Card); err == nil {
			p = &Peer{Card: card, Fingerprint: protocol.Fingerprint(f.Card), Hub: f.Hub, Quota: int(f.Quota), Since: cmp.Or(f.Since, f.At), TrustedAt: cmp.Or(f.CardSince, f.At)}
		}
		b.parsed.Store(province, cachedPeer{bytes.Clone(row), p})
	}
	return p
}

// All returns the trusted peers from the local replica.
func (b *Book) All() (all List, err error) {
	err = b.core.ReadLocal(Shard, func(r machine.Reader) { all = b.In(r) })
	return all, core.Unread(err)
}

// In returns the trusted peers, with their last contact and renewed keys. r must read Shard.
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

// Ever reports whether the province has ever trusted a peer.
func Ever(r machine.Reader) (had bool) {
	scan(r, key(tableDecisions, ""), func(_, _ []byte) { had = true })
	return had
}

// Files returns the recently imported daily files of a peer, oldest first.
func Files(r machine.Reader, province string) (all []displaypb.PeerReached) {
	scan(r, key(tableDays, province), func(at, day []byte) {
		all = append(all, displaypb.PeerReached{Province: province, At: stored.DateOf(at), Day: string(day)})
	})
	return all
}

// sealedAs is the name under which the vault seals the province's keys.
const sealedAs = "exchange key"

// ErrNoCard is returned by operations that need the province's own keys before they exist.
var ErrNoCard = problem.New("no_card", "this province has made no card yet, so it has no key for its peers", "run qianma exchange card")

// keysIn returns the province's keys that are not retired, oldest first. A fact without a secret is a
// retirement: it removes the keys that are older than the fact.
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

// Self returns this province's code and decrypted keys. r must read Shard.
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
