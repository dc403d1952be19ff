package decisions

import (
	"bytes"
	"strings"

	"qianma/cluster/access"
	"qianma/display/displaypb"
)

// Two carriers that do not hear each other may each take an approval of one proposal, by
// different people. Its facts then exist twice, equal but for the approver's name, and are read
// as one: that with the lower id.

// twoApprovers reports whether passes proved two different approvers.
func twoApprovers(a, b string) bool {
	return a != b && strings.HasPrefix(a, access.Proven) && strings.HasPrefix(b, access.Proven)
}

// TwinRestrictions reports whether two restrictions are one that was approved twice.
func TwinRestrictions(a, b *displaypb.Restricted) bool {
	same := *b
	same.Approver = a.Approver
	return twoApprovers(a.Approver, b.Approver) && same == *a
}

// TwinRuleSets reports the same of two rule sets.
func TwinRuleSets(a, b *displaypb.RuleSetPublished) bool {
	return twoApprovers(a.Approver, b.Approver) && a.At == b.At && a.Operator == b.Operator && bytes.Equal(a.Document, b.Document)
}
