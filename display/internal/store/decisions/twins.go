package decisions

import (
	"bytes"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/display/displaypb"
)

// Two carriers that do not hear each other may each take an approval of one proposal, by
// different people. Its facts then exist twice, equal but for the approver's name, and are read
// as one: that with the lower id. So are those of one request that reached both carriers, which differ
// in their times too.

// twoApprovers reports whether passes proved two different approvers.
func twoApprovers(a, b string) bool {
	return a != b && strings.HasPrefix(a, access.Proven) && strings.HasPrefix(b, access.Proven)
}

// repeatWithin is how soon, in milliseconds, a request under the same key is a repeat.
const repeatWithin = int64(24 * time.Hour / time.Millisecond)

// TwinRestrictions reports whether two restrictions are one that was approved or sent twice.
func TwinRestrictions(a, b *displaypb.Restricted) bool {
	if a.At != b.At {
		return a.Request != displaypb.ID{} && a.Request == b.Request && max(a.At-b.At, b.At-a.At) < repeatWithin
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

// Earlier is the first of two withdrawals of a list. Either may be nil.
func Earlier(a, b *displaypb.ListWithdrawn) *displaypb.ListWithdrawn {
	if a == nil || b != nil && b.At < a.At {
		return b
	}
	return a
}
