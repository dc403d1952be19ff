package machine

// Canonical is a Machine whose replicas may store the same facts in different rows. For example,
// two replicas of a Packer may have started packing at different moments.
type Canonical interface {
	// CanonicalRows calls emit with the logical rows that a stored row represents, in a form that
	// is the same on every replica. The slices are valid only during a call.
	CanonicalRows(key, value []byte, emit func(key, value []byte))
}
