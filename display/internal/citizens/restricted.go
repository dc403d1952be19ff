package citizens

import (
	"cmp"
	"context"
	"math"

	"qianma/cluster/identity"
	"qianma/display/colour"
	"qianma/display/internal/code"
)

// never is the beginning of what restricts a person whom nothing does.
const never = math.MaxInt64

// RestrictedSince is core.Core.RestrictedSince. A positive counts from its result.
func RestrictedSince(codes *code.Handler) func(context.Context, identity.Person) int64 {
	return func(ctx context.Context, p identity.Person) int64 {
		since := int64(never)
		codes.Evaluate(ctx, p, func(c *code.Evaluation) {
			now := codes.Now()
			for _, r := range c.Verdict.Reasons {
				if restricts(r) && r.Code != colour.Positive && r.Code != colour.PoolPositive {
					since = min(since, cmp.Or(r.Since, now))
				}
			}
			for _, t := range c.Positives() { // a reason tells of one alone
				since = min(since, max(t.SampledAt, t.ReportedAt))
			}
			since = min(since, DeclaredSince(c, now))
		})
		return since
	}
}

// DeclaredSince is the time of the oldest declaration that colours a code; math.MaxInt64: none does.
func DeclaredSince(c *code.Evaluation, now int64) int64 {
	since := int64(never)
	for _, r := range c.Verdict.Reasons {
		for _, d := range c.Input.Declarations {
			if (d.Symptoms && r.Code == colour.DeclaredSymptoms || d.Contact && r.Code == colour.DeclaredContact) && now-d.At < r.Until-r.Since {
				since = min(since, d.At)
			}
		}
	}
	return since
}

// restricts reports whether a reason colours a code, and is more than the lack of a recent test.
func restricts(r colour.Reason) bool {
	return r.Level > colour.Green && r.Code != colour.NeverTested && r.Code != colour.NoResult && r.Code != colour.NegativeExpired
}
