package machine

// Packer is a Machine that can store in one row the data that the first release stored in many. It
// reads both layouts at all times, and writes packed rows once it has been told to.
type Packer interface {
	Machine
	// UsePacked says whether Fold may write packed rows: every member of the group
	// reads them, and none can go back to a build that does not. All replicas are told
	// at the same entry. Reset does not change it.
	UsePacked(bool)
}

// UsePacked calls m.UsePacked if m is a Packer.
func UsePacked(m Machine, packed bool) {
	if p, ok := m.(Packer); ok {
		p.UsePacked(packed)
	}
}

// Pack appends the stored form of a value to dst. It is a pure function.
type Pack func(dst, value []byte) []byte

// PackingTx is a Tx that packs a value when it is read or committed, so that a row
// which many facts in turn add to is packed once.
type PackingTx interface {
	Tx
	// SetPacked sets key to the packed form of value, which must not be empty. The value is not
	// copied: its owner may append to it, but never changes it.
	SetPacked(key, value []byte, pack Pack)
}

// SetPacked is PackingTx.SetPacked for any Tx.
func SetPacked(tx Tx, key, value []byte, pack Pack) {
	if p, ok := tx.(PackingTx); ok {
		p.SetPacked(key, value, pack)
		return
	}
	tx.Set(key, pack(nil, value))
}
