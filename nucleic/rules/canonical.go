package rules

import "qianma/cluster/machine"

var _ machine.Canonical = (*Machine)(nil)

// CanonicalRows implements machine.Canonical: it expands a roster into one row per member. Shadowed facts are left
// out, because earlier releases kept none.
func (m *Machine) CanonicalRows(key, value []byte, emit func(key, value []byte)) {
	switch key[0] {
	case tableShadowed:
	case tableRoster:
		for person, member := range unpackRoster(value).all() {
			emit(pairKey(m.key[:], tableMember, key[1:], person), member)
		}
	default:
		emit(key, value)
	}
}
