package exchanger

import (
	"cmp"
	"slices"
	"time"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	pb "qianma/middle-store/middlestorepb"
)

// statement validates a peer's statement, and returns the fact to commit, if any.
func (in *inbound) statement(s *protocol.Statement) (displaypb.Body, protocol.Result) {
	if refused := s.Check(in.now); refused != "" {
		return nil, refused
	}
	authorized := s.Province == in.peer.Province || in.peer.Hub
	if s.Province == in.self.Province || !authorized {
		return nil, protocol.WrongProvince
	}
	following, found := in.followingOf(s)
	switch {
	case !found:
		return nil, protocol.UnknownHandle
	case s.MadeAt > following.End && !following.Open:
		return nil, protocol.Ended
	}
	f := in.toFact(following.Arrival, s)
	if s.Repeat && in.changesNothing(following, f) {
		return nil, protocol.Taken
	}
	return f, protocol.Taken
}

// changesNothing reports whether a repeated statement can be acknowledged without storing it.
func (in *inbound) changesNothing(following travel.Following, f *displaypb.Heard) bool {
	if !following.IsAnswered(f.MadeAt) || following.IsClosedBy(f, in.RuleSets.Active(in.now), in.now) {
		return false
	}
	return travel.Repeats(in.tx.Reader(f.Person), f)
}

// followingOf finds the following with the statement's handle and province.
func (in *inbound) followingOf(s *protocol.Statement) (travel.Following, bool) {
	handle := parseHandle(s.Handle)
	for shard := range in.Proposer.Shards() {
		if p, ok := travel.PersonOf(in.tx.Shard(shard), handle); ok {
			for _, f := range in.followings(in.tx, in.trusted, p, in.now) {
				if f.Handle == handle && f.Province == s.Province {
					return f, true
				}
			}
		}
	}
	return travel.Following{}, false
}

// minUniqueIDLength is the length from which a peer's id is unique in its province. A shorter id is unique only within a document.
const minUniqueIDLength = 24

// toFact converts a statement to a fact. It stores digests of the peer's ids, because the ids may contain anything.
func (in *inbound) toFact(a travel.Arrival, s *protocol.Statement) *displaypb.Heard {
	digestOf := func(name string) displaypb.ID {
		if len(name) < minUniqueIDLength {
			return displaypb.IDOf(slices.Concat(a.Person[:], []byte(name)))
		}
		return displaypb.IDOf([]byte(name))
	}
	var marks pb.Marks
	for name, seq := range s.Marks {
		marks = append(marks, pb.Mark{Origin: pb.OriginKey(name), Seq: seq})
	}
	marks.Sort()
	f := &displaypb.Heard{Person: a.Person, Arrival: a.Arrival, ArrivedAt: a.At, Until: a.Until, Province: s.Province, Peer: in.peer.Province, Marks: marks.String(), MadeAt: s.MadeAt}
	f.CompleteAt = min(max(s.CompleteAt, 0), s.MadeAt)
	for _, t := range s.Tests {
		if t.SampledAt >= a.At-protocol.Term {
			f.Tests = append(f.Tests, displaypb.HeardTest{
				ID: digestOf(t.ID), Outcome: uint32(slices.Index(protocol.Outcomes, t.Outcome)), Pool: t.Pool, Revision: t.Revision,
				SampledAt: t.SampledAt, ReceivedAt: t.ReceivedAt, ReportedAt: t.ReportedAt,
			})
		}
	}
	for _, d := range s.Doses {
		day, _ := time.Parse(time.DateOnly, d.Day) // Statement.Check has validated the day
		f.Doses = append(f.Doses, displaypb.HeardDose{Dose: d.Dose, Day: uint32(day.UnixMilli() / retention.Day), Product: d.Product})
	}
	for _, m := range s.Measures {
		if protocol.ProvinceOf(m.Office) != s.Province {
			in.metrics.ignored.WithLabelValues(passedOn).Inc()
			continue
		}
		if !protocol.IsNational(m.Cause) {
			in.metrics.ignored.WithLabelValues(unknownCause).Inc()
		}
		f.Measures = append(f.Measures, displaypb.HeardMeasure{
			ID: digestOf(m.ID), Cause: m.Cause, From: m.From, Until: m.Until, Office: m.Office, Telephone: cmp.Or(m.Telephone, in.peer.Telephone),
			Chinese: cmp.Or(m.OfficeName.ZH, in.peer.Name.ZH), English: cmp.Or(m.OfficeName.EN, in.peer.Name.EN),
		})
	}
	for _, name := range s.Documents {
		f.Documents = append(f.Documents, digestOf(name))
	}
	for _, name := range s.Ended {
		f.Ended = append(f.Ended, digestOf(name))
	}
	return f
}
