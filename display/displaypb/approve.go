package displaypb

// Approve records the time of the approval. It leaves a zero ApprovedAt, from a version without that field.
func (m *RuleSetPublished) Approve(at int64) {
	if m.ApprovedAt != 0 {
		m.ApprovedAt = max(m.ApprovedAt, at)
	}
}

// Approve notes the time of the approval.
func (m *PolicyPublished) Approve(at int64) { m.ApprovedAt = max(m.ApprovedAt, at) }

// uncheckedMargin is how many milliseconds before a check a fact can be dated, and still be missed by the check. A fact
// is dated before its commit, and perhaps by a clock that is behind.
const uncheckedMargin = 60_000

// Approve extends the erasure to the facts that the approval's check has seen. at is when the check began.
func (m *PersonErased) Approve(at int64) { m.ApprovedAt = max(m.ApprovedAt, at-uncheckedMargin) }

// Approve dates the lifting at its approval, because the risk area was in force until then.
func (m *AreaLifted) Approve(at int64) { m.At = max(m.At, at) }

// Approve dates the disease's new version at its approval.
func (m *DiseasePublished) Approve(at int64) { m.At = max(m.At, at) }

// Approve dates the decision: an outbreak begins and ends with an approval.
func (m *OutbreakDecided) Approve(at int64) { m.At = max(m.At, at) }
