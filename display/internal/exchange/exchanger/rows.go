package exchanger

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// row is an outgoing question, cancellation, statement or notice.
type row struct {
	peer      string
	kind      protocol.Type
	key       string // a later row with the same key replaces this row
	body      json.RawMessage
	repeat    bool // the peer should already have this row
	person    displaypb.Person
	at, until int64 // when the arrival was declared, and when the row expires
}

func encode(v any) json.RawMessage {
	raw, _ := json.Marshal(v) // it cannot fail on the types of the protocol
	return raw
}

// statement builds the row that sends content to one follower.
func (s *Service) statement(f *followed, follower *displaypb.Followed, c protocol.Content, repeat bool) row {
	r := row{peer: follower.Peer, kind: protocol.Statements, repeat: repeat, person: f.person, at: follower.At, until: follower.Until}
	body := protocol.Statement{Handle: follower.Handle, Province: protocol.ProvinceOf(s.Division), Marks: f.marks, MadeAt: s.Now(), CompleteAt: f.complete, Repeat: repeat, Content: c}
	if follower.Unasked {
		r.kind, body.Document = protocol.Notices, f.document
	} else {
		r.until += travel.Kept // a statement made within the term may be delivered after the term
	}
	r.key, r.body = string(r.kind)+follower.Handle, encode(body)
	return r
}

// content selects the records for one follower. Its window starts from the arrival, so time alone does not change the content.
func (s *Service) content(f *followed, follower *displaypb.Followed) (c protocol.Content) {
	s.addMeasures(&c, f, follower)
	if !follower.Unasked {
		s.addTests(&c, f, follower)
		s.addDoses(&c, f)
		for _, p := range f.documents[:min(len(f.documents), protocol.MaxDocuments)] {
			c.Documents = append(c.Documents, s.aliasFor(follower, "document "+p.String()))
		}
	}
	c.Ended = c.Ended[:min(len(c.Ended), protocol.MaxEnded)]
	return c
}

// aliasFor returns the id by which a follower knows the named record.
func (s *Service) aliasFor(follower *displaypb.Followed, name string) string {
	return travel.Alias(s.Hasher, cmp.Or(follower.Asker, follower.Peer), name).String()
}

// test returns a tube of the person as the local code evaluates it.
func (f *followed) test(document, tube int) colour.Test {
	t := &f.records[document].Tubes[tube]
	test := core.TestOf(t)
	test.Discharged = core.Discharged(t, func(tube string, at int64, doubt uint32) bool {
		return slices.ContainsFunc(f.states, func(s rules.State) bool { return s.DischargedOf(tube, at, doubt) })
	})
	return test
}

// tests returns all tests that count in this province, newest first.
func (f *followed) tests() []colour.Test {
	all := slices.Clone(f.outside)
	for i := range f.records {
		for j := range f.records[i].Tubes {
			all = append(all, f.test(i, j))
		}
	}
	slices.SortStableFunc(all, func(a, b colour.Test) int { return cmp.Compare(b.Sampled, a.Sampled) })
	return all
}

// addTests adds the tests from protocol.Term before the arrival onwards. A discharged test is listed as ended.
// Findings, such as positives, come first, so that the limit on tests drops the other results first.
func (s *Service) addTests(c *protocol.Content, f *followed, follower *displaypb.Followed) {
	latest, until := s.Now()+protocol.Skew/2, s.statementCutoff()
	plausibleOrZero := func(at int64) int64 { // a lab's wrong clock must not have the whole statement refused
		if at > latest || at < protocol.Earliest {
			return 0
		}
		return at
	}
	var findings, others []protocol.Test
	for i, record := range f.records {
		for j, tube := range record.Tubes {
			t := f.test(i, j)
			id := s.aliasFor(follower, fmt.Sprintln(f.documents[i], tube.Tube, tube.SampledAt))
			test := protocol.Test{
				ID: id, Outcome: protocol.Outcomes[t.Outcome], Pool: t.Pool, Revision: tube.Revision,
				SampledAt: t.Sampled, ReceivedAt: plausibleOrZero(t.Received), ReportedAt: plausibleOrZero(t.Reported),
			}
			outsideWindow := plausibleOrZero(t.Sampled) < follower.At-protocol.Term || t.Sampled > until
			if outsideWindow {
				continue
			}
			switch _, isFinding := core.Finding(t.Outcome); {
			case t.Discharged:
				c.Ended = append(c.Ended, id)
			case isFinding:
				findings = append(findings, test)
			case !record.Cut: // in a truncated record, a negative does not give green in this province either
				others = append(others, test)
			}
		}
	}
	slices.SortStableFunc(others, func(a, b protocol.Test) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
	c.Tests = append(findings, others...)
	c.Tests = c.Tests[:min(len(c.Tests), protocol.MaxTests)]
}

// addDoses adds the doses up to today, or up to the end of the outbreak if that is earlier.
func (s *Service) addDoses(c *protocol.Content, f *followed) {
	last := protocol.DayOf(min(s.Now(), s.declared.Period(s.Now()).Until))
	for _, record := range f.records {
		for _, d := range record.Doses.Doses {
			day := time.UnixMilli(int64(d.Day) * retention.Day).UTC().Format(time.DateOnly)
			if len(c.Doses) < protocol.MaxDoses && day <= last {
				c.Doses = append(c.Doses, protocol.Dose{Dose: d.Dose, Day: day, Product: textOrEmpty(d.Product)})
			}
		}
	}
}

// textOrEmpty returns s, or "" if the protocol does not allow s.
func textOrEmpty(s string) string {
	if !protocol.IsText(s) {
		return ""
	}
	return s
}

// addMeasures adds the restrictions that are shared with provinces, the latest end first. A restriction that
// was released or ended by tests is listed as ended.
func (s *Service) addMeasures(c *protocol.Content, f *followed, follower *displaypb.Followed) {
	now, tests, until := s.Now(), f.tests(), s.statementCutoff()
	rs := s.RuleSets.Active(now)
	for _, state := range f.states {
		for _, h := range state.Held {
			alreadyOver := h.End() <= max(follower.At, h.Fact.From)
			tooLate := h.Fact.From > now+protocol.Term || min(h.Fact.From, h.Fact.At) > until
			if !s.isSharedWithProvinces(&h.Fact) || alreadyOver || tooLate {
				continue
			}
			id := s.aliasFor(follower, h.ID.String())
			ends := core.EndingOf(&h.Fact)
			if h.ReleasedAt != 0 || ends.Reached(tests, now) {
				c.Ended = append(c.Ended, id)
				continue
			}
			office, _ := rs.OfficeOf(h.Fact.Source)
			c.Measures = append(c.Measures, protocol.Measure{
				ID: id, Cause: h.Fact.Cause.String(), From: max(h.Fact.From, h.End()-protocol.MaxMeasure), Until: h.End(), Office: h.Fact.Source,
				OfficeName: colour.Text{ZH: textOrEmpty(office.Name.ZH), EN: textOrEmpty(office.Name.EN)}, Telephone: textOrEmpty(office.Telephone),
			})
		}
	}
	slices.SortStableFunc(c.Measures, func(a, b protocol.Measure) int { return cmp.Compare(b.Until, a.Until) })
	c.Measures = c.Measures[:min(len(c.Measures), protocol.MaxMeasures)]
}

// hubSubscription returns a fact that subscribes the hub to a person's restrictions.
// It returns nil if there is nothing to send, or if the hub is already subscribed.
func (s *Service) hubSubscription(f *followed, hub *peers.Peer) *displaypb.Followed {
	if hub == nil || s.isStopped() {
		return nil
	}
	follower := &displaypb.Followed{Person: f.person, Peer: hub.Province, At: s.Now(), TakenAt: s.Now(), Unasked: true}
	measures := s.content(f, follower).Measures
	if len(measures) == 0 {
		return nil
	}
	follower.Handle, follower.Until = travel.Alias(s.Hasher, follower.Peer, f.documents[0].String()).String(), measures[0].Until
	if slices.ContainsFunc(f.follows, func(o *displaypb.Followed) bool { return o.Unasked && o.Until >= follower.Until }) {
		return nil
	}
	if f.document == nil {
		s.metrics.ignored.WithLabelValues(noDocument).Inc()
		return nil
	}
	return follower
}

// pack builds a message from the leading rows that have the same type and fit in an envelope.
func pack(rows []row) (m protocol.Message) {
	size := 0
	for _, r := range rows {
		size += len(r.body)
		if r.kind != rows[0].kind || len(m.Rows) == protocol.MaxRows || size > protocol.MaxEnvelope*3/4 {
			break
		}
		m.Type = r.kind
		m.Rows = append(m.Rows, r.body)
	}
	return m
}
