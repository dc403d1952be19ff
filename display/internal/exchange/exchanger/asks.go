package exchanger

import (
	"fmt"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// followings returns a travel.Following for each province that is queried about any of the document's arrivals.
func (s *Service) followings(tx *core.Tx, trusted peers.List, p displaypb.Person, now int64) (all []travel.Following) {
	entries := travel.Entries(tx.Reader(p), p)
	arrivals := travel.Arrivals(entries, now)
	endedEarly := slices.ContainsFunc(entries, func(e stored.Entry) bool { return e.Tag == stored.TagArrivalEnded })
	if slices.ContainsFunc(arrivals, func(a travel.Arrival) bool { return !a.Follows(now) }) || endedEarly {
		// A linked document may have set a record aside, or may have a restriction that keeps the arrival open.
		for _, linked := range tx.Documents(identity.Person(p))[1:] {
			entries = append(entries, travel.Entries(tx.Reader(displaypb.Person(linked)), displaypb.Person(linked))...)
		}
		arrivals = slices.DeleteFunc(travel.Arrivals(entries, now), func(a travel.Arrival) bool { return a.Person != p })
	}
	for _, a := range arrivals {
		all = append(all, a.Followings(entries, trusted, s.RuleSets.Active(now), s.Division, now)...)
	}
	return all
}

// questionRows returns the questions and cancellations that are due for a person.
func (s *Service) questionRows(tx *core.Tx, trusted peers.List, p displaypb.Person) (rows []row) {
	now := s.Now()
	for _, f := range s.followings(tx, trusted, p, now) {
		q := protocol.Question{Handle: f.Handle.String(), Province: f.Province, At: f.At, Until: f.Until}
		if f.Follows(now) {
			rows = s.appendQuestion(rows, f, q, now)
			continue
		}
		rows = appendEnds(rows, f, q, now)
		if f.Open {
			rows = s.appendQuestion(rows, f, checkOf(f, f.DayAt(now)), now)
		} else if f.HeardAt > f.End { // cancel the daily checks; the final statement may have arrived a day late
			for day := f.DayAt(f.End); day <= f.DayAt(min(now, f.HeardAt+retention.Day)); day++ {
				rows = appendEnds(rows, f, checkOf(f, day), now)
			}
		}
	}
	return rows
}

// checkOf returns the daily question for an open following. The check has its own handle,
// so earlier cancellations do not affect it, and it expires by itself.
func checkOf(f travel.Following, day int64) protocol.Question {
	until := f.At + min(day*retention.Day+protocol.CheckTerm, 2*protocol.Term)
	return protocol.Question{Handle: fmt.Sprintf("%s-%02d", f.Handle, day), Province: f.Province, At: f.At, Until: until, IsCheck: true}
}

// parseHandle extracts the arrival's handle from the handle of a question or check. It returns zero for an invalid name.
func parseHandle(name string) displaypb.ID {
	id, _ := displaypb.ParseID(name[:min(len(name), len(displaypb.ID{1}.String()))])
	return id
}

// appendQuestion appends the row for q, with the decrypted document. It appends nothing without an outbreak.
func (s *Service) appendQuestion(rows []row, f travel.Following, q protocol.Question, now int64) []row {
	if s.isStopped() {
		return rows
	}
	var err error
	if q.Document, err = f.Document(s.Vault); err != nil { // the next pass tries again: this host may be given the key
		s.metrics.ignored.WithLabelValues(noDocument).Inc()
		return rows
	}
	return append(rows, row{peer: f.Peer.Province, kind: protocol.Questions, key: "ask " + q.Handle, body: encode(q), repeat: f.IsAnswered(now), person: f.Person, at: q.At, until: q.Until})
}

// appendEnds appends a cancellation of q for each peer that may answer q, unless q has expired.
func appendEnds(rows []row, f travel.Following, q protocol.Question, now int64) []row {
	if now >= q.Until {
		return rows
	}
	for _, peer := range f.Senders {
		rows = append(rows, row{peer: peer, kind: protocol.Ends, key: "ask " + q.Handle, body: encode(protocol.End{Handle: q.Handle}), person: f.Person, at: q.At, until: q.Until})
	}
	return rows
}
