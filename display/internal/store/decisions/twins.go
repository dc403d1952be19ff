package decisions

import (
	"bytes"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/display/displaypb"
)

// During a partition, different people may approve the same proposal at each carrier. Its facts then exist twice,
// and differ only in the approver. Readers count such twins once, as the fact with the lower id. A request that
// reached both carriers also creates twins, which differ in their times too.

// twoApprovers reports whether a and b are different authenticated approvers.
func twoApprovers(a, b string) bool {
	return a != b && strings.HasPrefix(a, access.Proven) && strings.HasPrefix(b, access.Proven)
}

// retryWindow is the time, in milliseconds, within which a request under the same idempotency key is a retry.
const retryWindow = int64(24 * time.Hour / time.Millisecond)

// TwinRestrictions reports whether a and b are the same restriction, approved or sent twice.
func TwinRestrictions(a, b *displaypb.Restricted) bool {
	if a.At != b.At {
		sameRequest := a.Request != displaypb.ID{} && a.Request == b.Request
		return sameRequest && max(a.At-b.At, b.At-a.At) < retryWindow
	}
	same := *b
	same.Approver = a.Approver
	return twoApprovers(a.Approver, b.Approver) && same.Same(a)
}

// TwinRuleSets reports whether two rule sets are one proposal that was approved twice.
func TwinRuleSets(a, b *displaypb.RuleSetPublished) bool {
	if approvedTwice := twoApprovers(a.Approver, b.Approver) || a.ApprovedAt != b.ApprovedAt; !approvedTwice {
		return false
	}
	return a.At == b.At && a.Operator == b.Operator && bytes.Equal(a.Document, b.Document)
}

// Earlier returns the earlier of two withdrawals of a list. If either is nil, it returns the other.
func Earlier(a, b *displaypb.ListWithdrawn) *displaypb.ListWithdrawn {
	if a == nil || b != nil && b.At < a.At {
		return b
	}
	return a
}
