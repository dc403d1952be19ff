package rules

import "qianma/cluster/machine"

var _ machine.Canonical = (*Machine)(nil)

// CanonicalRows implements machine.Canonical: a roster stands for the rows of its members.
func (m *Machine) CanonicalRows(key, value []byte, emit func(key, value []byte)) {
	if key[0] != tableRoster {
		emit(key, value)
		return
	}
	for person, member := range unpackRoster(value).all() {
		emit(pairKey(m.key[:], tableMember, key[1:], person), member)
	}
}
