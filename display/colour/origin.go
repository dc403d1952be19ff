package colour

// Origin is the metadata of a rule set's publication, which is not part of its JSON document.
type Origin struct {
	// TakesBackFrom is the start of the reverted rule set, in Unix ms. It tells apart rule sets that share a version.
	TakesBackFrom int64
	// Retracted reports whether this revert also undid the given rule set, as recorded when it was decided.
	// If it is nil, the revert undoes the rule set of which the reverted set looks like a copy.
	Retracted func(*RuleSet) bool
	// Digest is the hash of the document as it was published.
	Digest [16]byte
	// Proposed is when the rule set was proposed, in Unix ms.
	Proposed int64
	// Missed reports whether the proposing carrier lacked the given rule set. It is nil if that was not recorded.
	Missed func(*RuleSet) bool
}

func (o *Origin) saw(rs *RuleSet) bool { return o.Missed == nil || !o.Missed(rs) }

// Follows reports whether the proposer of rs knew o. If that was not recorded, it compares their versions.
func (rs *RuleSet) Follows(o *RuleSet) bool {
	if rs == o || !rs.saw(o) {
		return false
	}
	recorded := rs.Missed != nil
	return recorded || o.Version < rs.Version
}

// Concurrent reports whether each of two rule sets is known to have missed the other.
func (rs *RuleSet) Concurrent(o *RuleSet) bool { return rs != o && !rs.saw(o) && !o.saw(rs) }
