package mapping

// Builtin returns the meaning of the same kind without anything that the sender has said.
func (m *Meaning) Builtin() *Meaning {
	if m.builtin == nil {
		m.builtin, _ = New(m.Kind, nil) // only a mapping can be wrong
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
