package displaypb

// Approve notes the time of the approval, unless the rules of its day kept none.
func (m *RuleSetPublished) Approve(at int64) {
	if m.ApprovedAt != 0 {
		m.ApprovedAt = max(m.ApprovedAt, at)
	}
}

// Approve notes the time of the approval.
func (m *PolicyPublished) Approve(at int64) { m.ApprovedAt = max(m.ApprovedAt, at) }

// Approve notes the time of the approval.
func (m *PersonErased) Approve(at int64) { m.ApprovedAt = max(m.ApprovedAt, at) }
