package travel

import (
	"fmt"
	"slices"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	pb "qianma/middle-store/middlestorepb"
)

// HasHeard reports whether the entries include a statement from another province.
func HasHeard(entries []stored.Entry) bool {
	return slices.ContainsFunc(entries, func(e stored.Entry) bool { return e.Tag == stored.TagHeard })
}

// AppendEntries appends the entries of s that this package reads: s.Extra, and the local restrictions that tests can end.
func AppendEntries(entries []stored.Entry, s *rules.State) []stored.Entry {
	for i := range s.Held {
		if h := &s.Held[i]; stored.EndsByTests(&h.Fact) {
			entries = append(entries, stored.Entry{Tag: stored.TagRestricted, Key: h.ID[:], Value: displaypb.Append(nil, &h.Fact)})
		}
	}
	return append(entries, s.Extra...)
}

// MayColour reports whether any statement among the entries has a restriction or a positive.
func MayColour(entries []stored.Entry) bool {
	isPositive := func(t displaypb.HeardTest) bool { return colour.Outcome(t.Outcome) == colour.OutcomePositive }
	return slices.ContainsFunc(statementsIn(entries), func(s statement) bool { return len(s.Measures) > 0 || slices.ContainsFunc(s.Tests, isPositive) })
}

// Colours reports whether an evaluated code has a positive from another province,
// or another province's restriction that has not ended and begins before the given time.
func Colours(c *code.Evaluation, before int64) bool {
	for _, r := range c.Input.Restrictions {
		if !r.Heard || r.Scope != "" {
			continue
		}
		_, _, knownCause := c.Rules.For(string(r.Cause))
		if knownCause && r.From < before && r.Until > c.Input.Now {
			return true
		}
	}
	return slices.ContainsFunc(c.Positives(), func(t pb.Tube) bool { return core.TestOf(&t).Province != "" })
}

// Contributor adds other provinces' records to every evaluation of a code.
func Contributor(book *peers.Book) code.Contributor {
	return code.Contributor{Find: func(c *code.Evaluation, now int64) {
		hasStatement := false
		for _, s := range c.States() {
			hasStatement = hasStatement || HasHeard(s.Extra)
		}
		if hasStatement {
			contribute(c, book, now)
		}
	}}
}

// contribute adds the received restrictions, tests and doses to c, except the records that are set aside.
func contribute(c *code.Evaluation, book *peers.Book, now int64) {
	var entries []stored.Entry
	for _, s := range c.States() {
		entries = AppendEntries(entries, s)
	}
	received, err := Read(book, entries, now)
	if err != nil {
		c.AddBasis(core.Basis{}) // an empty basis marks the code's data as unknown
	}
	for _, m := range received.Measures {
		if m.Aside < m.Until {
			c.AddRestriction(m.restriction())
		}
	}
	var records pb.Person
	for _, t := range received.Tests {
		if t.Aside == 0 {
			records.Tubes = append(records.Tubes, t.Tube())
		}
	}
	for _, d := range received.Doses {
		records.Doses.Doses = append(records.Doses.Doses, pb.Dose{Dose: d.Dose, Day: int32(d.Day), Product: d.Product, Site: d.Province})
		records.HasDoses = true
		records.Doses.Count++
		records.Doses.LastDay = max(records.Doses.LastDay, int32(d.Day))
	}
	c.AddRecords(&records)
}

// restriction converts m for evaluation. It sets no level, because the local rule set decides the level.
func (m Measure) restriction() colour.Restriction {
	r := colour.Restriction{
		Cause: colour.Code(m.Cause), From: max(m.From, m.Aside), Until: m.Until, Source: m.Office, Heard: true,
		Office: &colour.Office{Name: colour.Text{ZH: m.Chinese, EN: m.English}, Telephone: m.Telephone},
	}
	if !protocol.IsNational(m.Cause) {
		r.Cause, r.Scope = colour.Restricted, m.Province
	}
	return r
}

// Tube converts t to the form in which codes evaluate tests.
func (t Test) Tube() pb.Tube {
	tube := pb.Tube{
		Tube: core.OutsideTube(t.Province, fmt.Sprintf("%X", t.ID[:6]), false), Pool: t.Pool, Revision: t.Revision,
		SampledAt: t.SampledAt, ReceivedAt: t.ReceivedAt, ReportedAt: t.ReportedAt, Conflict: colour.Outcome(t.Outcome) == colour.OutcomeConflict,
	}
	if !tube.Conflict {
		tube.Outcome = pb.Outcome(t.Outcome)
	}
	core.SetLapse(&tube, t.Lapses)
	return tube
}
