package exchanger

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/internal/domain/synthetic"
)

const (
	// maxFollows limits a peer's unexpired questions about one document.
	maxFollows = 128
	// maxChecks is how many checks of one arrival are outside the quota: one for each day.
	maxChecks = 28
)

// question validates a peer's question, and returns the fact to commit. The fact has the pseudonym but not the document.
// A person who is unknown here is followed like any other.
func (in *inbound) question(q *protocol.Question) (displaypb.Body, protocol.Result) {
	if refused := q.Check(in.now); refused != "" {
		return nil, refused
	}
	relayedByNonHub := q.Asker != "" && !in.peer.Hub
	if q.Province != in.self.Province || relayedByNonHub {
		return nil, protocol.WrongProvince
	}
	doc, flags, err := q.Document.Normalize()
	if err != nil || flags.Doubt() != "" {
		return nil, protocol.InvalidDocument
	}
	if doc.Kind == identity.Resident && synthetic.IsDivision(doc.Number) { // the range is reserved for drills and load tests
		return nil, protocol.InvalidDocument
	}
	person := in.Hasher.Person(doc)
	f := &displaypb.Followed{Person: displaypb.Person(person), Peer: in.peer.Province, Handle: q.Handle, At: q.At, Until: q.Until, TakenAt: in.now, Asker: q.Asker}
	f.At = max(f.At, in.Erased(f.Person)+1) // date the question after any erasure, which would otherwise cover it
	unexpired, ofArrival := in.countQuestions(f)
	f.Exempt = q.IsCheck && ofArrival > 0 && ofArrival <= maxChecks
	repeats := func(o *displaypb.Followed) bool {
		return o.Person == f.Person && o.Handle == f.Handle && o.Until >= f.Until
	}
	switch {
	case travel.IsEnded(in.tx.Shard(peers.Shard), f.Peer, f.Handle):
		return nil, protocol.Ended
	case travel.IsFollowed(in.tx.Reader(f.Person), f) || slices.ContainsFunc(in.asked, repeats):
		return f, protocol.Taken // the commit of a duplicate tells whether the other carrier has it
	case f.Exempt: // needs neither an outbreak nor quota
	case in.isStopped():
		return nil, protocol.NoOutbreak
	case in.left <= 0 || unexpired >= maxFollows:
		return nil, protocol.OverQuota
	default:
		in.left--
	}
	in.asked = append(in.asked, f)
	in.visit.Did("asked for tests, doses and national measures, for "+cmp.Or(q.Asker, f.Peer)+", until "+protocol.DayOf(q.Until), person)
	return f, protocol.Taken
}

// countQuestions counts the peer's questions about f's document: the unexpired questions, and the questions of f's arrival.
func (in *inbound) countQuestions(f *displaypb.Followed) (unexpired, ofArrival int) {
	for _, o := range append(travel.Follows(in.tx.Reader(f.Person), f.Person), in.asked...) {
		if o.Person != f.Person || o.Peer != f.Peer || o.Unasked {
			continue
		}
		if o.Until > in.now {
			unexpired++
		}
		if o.At == f.At {
			ofArrival++
		}
	}
	return unexpired, ofArrival
}

// end validates a peer's cancellation of a question, and returns the fact to commit.
func (in *inbound) end(e *protocol.End) (displaypb.Body, protocol.Result) {
	if !protocol.IsName(e.Handle) {
		return nil, protocol.Invalid
	}
	return &displaypb.FollowEnded{Peer: in.peer.Province, Handle: e.Handle, At: in.now}, protocol.Taken
}

// quota counts a peer's questions since midnight. Questions are facts, so every process gets the same count.
// The count of questions older than a minute is cached, and refreshed once a minute.
type quota struct {
	sync.Mutex        // held until new questions are committed
	until       int64 // Unix ms
	cachedCount int   // the questions from midnight to until
}

func (s *Service) quotaOf(p *peers.Peer) *quota {
	q, _ := s.quotas.LoadOrStore(p.Province, new(quota))
	return q.(*quota)
}

// used returns how many questions the peer has asked today. It refreshes q.cachedCount.
func (q *quota) used(s *Service, tx *core.Tx, p *peers.Peer, now int64) int {
	count := func(from, until int64) (n int) {
		for shard := range s.Proposer.Shards() {
			n += travel.Questions(tx.Shard(shard), p.Province, from, until)
		}
		return n
	}
	midnight := moment.DayOf(now).Start()
	minuteAgo := time.UnixMilli(now).Add(-time.Minute).Truncate(time.Minute).UnixMilli()
	if until := max(midnight, minuteAgo); until != q.until || q.cachedCount == 0 {
		q.until, q.cachedCount = until, count(midnight, until)
	}
	return q.cachedCount + count(q.until, math.MaxInt64)
}
