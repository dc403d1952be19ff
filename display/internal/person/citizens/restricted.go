package citizens

import (
	"cmp"
	"context"
	"math"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
)

// neverRestricted is the value of RestrictedSince for a person who is not restricted.
const neverRestricted = math.MaxInt64

// RestrictedSince returns the implementation of office.Office.RestrictedSince.
func RestrictedSince(codes *code.Handler) func(context.Context, identity.Person) (int64, error) {
	return func(ctx context.Context, p identity.Person) (since int64, _ error) {
		tx := codes.Begin(ctx)
		codes.Evaluate(ctx, p, func(c *code.Evaluation) { since = ColouredSince(tx, p, c) })
		return since, tx.Close()
	}
}

// ColouredSince returns when the oldest reason that restricts an evaluated code began. A positive counts
// from its report, and a restriction from no earlier than its upload.
func ColouredSince(tx *core.Tx, p identity.Person, c *code.Evaluation) int64 {
	tx.Fail(c.Unread)
	since := DeclaredSince(c, c.Input.Now)
	for _, r := range c.Verdict.Reasons {
		if restricts(r) && r.Code != colour.Positive && r.Code != colour.PoolPositive {
			since = min(since, cmp.Or(earliestStart(tx, p, r), r.Since, c.Input.Now))
		}
	}
	for _, t := range c.Positives() { // the reasons mention only one of several positives
		since = min(since, max(t.SampledAt, t.ReportedAt))
	}
	return since
}

// earliestStart returns the earliest core.Began of the restrictions behind a reason, or 0 if there are none.
func earliestStart(tx *core.Tx, p identity.Person, r colour.Reason) (at int64) {
	for _, document := range tx.Documents(p) {
		s := tx.State(displaypb.Person(document))
		for i := range s.Held {
			if h := &s.Held[i]; h.Fact.From == r.Since && h.Fact.Source == r.Source {
				start := core.Began(s, h)
				at = min(cmp.Or(at, start), start)
			}
		}
	}
	return at
}

// DeclaredSince returns the time of the oldest declaration that colours a code, or math.MaxInt64.
func DeclaredSince(c *code.Evaluation, now int64) int64 {
	since := int64(neverRestricted)
	for _, r := range c.Verdict.Reasons {
		for _, d := range c.Input.Declarations {
			bySymptoms := d.Symptoms && r.Code == colour.DeclaredSymptoms
			byContact := d.Contact && r.Code == colour.DeclaredContact
			stillCounts := now-d.At < r.Until-r.Since
			if (bySymptoms || byContact) && stillCounts {
				since = min(since, d.At)
			}
		}
	}
	return since
}

// restricts reports whether a reason colours a code, and is more than the lack of a recent test.
func restricts(r colour.Reason) bool {
	switch r.Code {
	case colour.NeverTested, colour.NoResult, colour.NegativeExpired:
		return false
	}
	return r.Level > colour.Green
}
