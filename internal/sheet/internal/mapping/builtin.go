package mapping

// Builtin returns a Meaning for the same kind without the sender's options or profile.
func (m *Meaning) Builtin() *Meaning {
	if m.builtin == nil {
		m.builtin, _ = New(m.Kind, nil) // New fails only for an invalid column mapping
		m.builtin.Lexicon.Published = m.Lexicon.Published
		m.builtin.loose = m.builtin.looseWords()
	}
	return m.builtin
}

// BuiltinField returns the field that a header may mean without a profile, or "".
func (m *Meaning) BuiltinField(header string) string {
	builtin := m.Builtin()
	key := builtin.Key(header)
	column, known := builtin.Words[key]
	if !known {
		column, known = builtin.StandIns[key]
	}
	if !known {
		column, known = builtin.loose[LooseKey(key)]
	}
	if !known || column < 0 {
		return ""
	}
	return m.Kind.Columns[column].Field
}
