package colour

// Origin is what the publication of a rule set says beside its document.
type Origin struct {
	// TakesBackFrom is when the rule set that it takes back begins, Unix ms: a contested version has several.
	TakesBackFrom int64
	// Retracted reports whether a rule set went with that one when this was decided. Without it, that is
	// the rule set which the named one looks like a copy of.
	Retracted func(*RuleSet) bool
	// Digest is that of the document as it was published.
	Digest [16]byte
	// Proposed is when it was sent, Unix ms.
	Proposed int64
	// Missed reports whether its carrier lacked a rule set when it was proposed; nil: that was not recorded.
	Missed func(*RuleSet) bool
}

func (o *Origin) saw(rs *RuleSet) bool { return o.Missed == nil || !o.Missed(rs) }

// Follows reports whether a rule set was proposed in the knowledge of another. Where that was not recorded, the versions tell.
func (rs *RuleSet) Follows(o *RuleSet) bool {
	if rs == o || !rs.saw(o) {
		return false
	}
	recorded := rs.Missed != nil
	return recorded || o.Version < rs.Version
}

// Concurrent reports whether each of two rule sets is known to have missed the other.
func (rs *RuleSet) Concurrent(o *RuleSet) bool { return rs != o && !rs.saw(o) && !o.saw(rs) }
