package travel

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// Questions are stored outside the person's record, so a question creates no record and adds no cost to a code.
var followedKind = kinds.Declare(kinds.Of[*displaypb.Followed]{
	Since: peers.Since, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Travel,
	Lifetime: func(f *displaypb.Followed) kinds.Lifetime { return kinds.From(f.At).NeededUntil(f.Until) },
	Judge: func(c *kinds.Command, f *displaypb.Followed) (machine.Status, string) {
		return duplicateIf(IsFollowed(c, f))
	},
	Fold: func(c kinds.Change, f *displaypb.Followed) {
		c.Tx.Set(travellerKey(f.Person, c.ID[:]), stored.Dated(f.At, c.Fact))
		if !f.Unasked && !f.Exempt {
			c.Tx.Set(append(questionsKey(f.Peer, f.TakenAt), c.ID[:]...), stored.Dated(f.At, f.Person[:]))
		}
	},
})

var followEndedKind = kinds.Declare(kinds.Of[*displaypb.FollowEnded]{
	Since: peers.Since, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Travel,
	Lifetime: func(f *displaypb.FollowEnded) kinds.Lifetime {
		return kinds.From(f.At) // the retention period is longer than any question's term
	},
	Judge: func(c *kinds.Command, f *displaypb.FollowEnded) (machine.Status, string) {
		return duplicateIf(IsEnded(c, f.Peer, f.Handle))
	},
	Fold: func(c kinds.Change, f *displaypb.FollowEnded) {
		c.Tx.Set(binary.BigEndian.AppendUint64(endKey(f.Peer, f.Handle), uint64(f.At)), []byte{1})
	},
})

func questionsKey(peer string, at int64) []byte {
	return slices.Concat([]byte{stored.SpaceExchange, stored.TableQuestions}, []byte(peer), stored.Dated(at, nil))
}

func endKey(peer, handle string) []byte {
	id := displaypb.IDOf([]byte(peer + handle))
	return append([]byte{stored.SpaceExchange, 'e'}, id[:]...)
}

// IsEnded reports whether a peer has cancelled a question. peersShard must read peers.Shard.
func IsEnded(peersShard machine.Reader, peer, handle string) (ended bool) {
	prefix := endKey(peer, handle)
	peersShard.Scan(prefix, stored.After(prefix), func(_, _ []byte) bool { ended = true; return false })
	return ended
}

// IsFollowed reports whether the question is already stored, with the same or a later end.
func IsFollowed(r machine.Reader, f *displaypb.Followed) bool {
	return slices.ContainsFunc(Follows(r, f.Person), func(o *displaypb.Followed) bool { return sameHandle(o, f) && o.Until >= f.Until })
}

func sameHandle(a, b *displaypb.Followed) bool {
	return a.Peer == b.Peer && a.Handle == b.Handle && a.Unasked == b.Unasked
}

// Follows returns the current and past questions about a person. For each handle it returns the fact that ends last.
func Follows(r machine.Reader, p displaypb.Person) (all []*displaypb.Followed) {
	prefix := travellerKey(p, nil)
	r.Scan(prefix, stored.After(prefix), func(_, row []byte) bool {
		f, ok := stored.DatedFact[*displaypb.Followed](row)
		if !ok {
			return true
		}
		if i := slices.IndexFunc(all, func(o *displaypb.Followed) bool { return sameHandle(o, f) }); i < 0 {
			all = append(all, f)
		} else if f.Until > all[i].Until {
			all[i] = f
		}
		return true
	})
	return all
}

// MayBeAskedUntil returns the latest time at which a peer may still query a person, or 0.
// A check follows an expired question, so the question counts until the peer has had a day to send the check.
func MayBeAskedUntil(follows []*displaypb.Followed, peersShard machine.Reader, trusted peers.List, now int64) (until int64) {
	for _, f := range follows {
		peer := trusted.Find(f.Peer)
		latest := f.At + 2*protocol.Term
		if f.Unasked || peer == nil || now >= latest {
			continue
		}
		checkMayCome := peer.Reached < f.Until+retention.Day
		if checkMayCome && !IsEnded(peersShard, f.Peer, f.Handle) {
			until = max(until, latest)
		}
	}
	return until
}

// Questions counts the questions that a shard charged to a peer's quota in [from, until).
func Questions(r machine.Reader, peer string, from, until int64) (n int) {
	if from < until {
		r.Scan(questionsKey(peer, from), questionsKey(peer, until), func(_, _ []byte) bool { n++; return true })
	}
	return n
}
