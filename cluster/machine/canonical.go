package machine

// Canonical is a Machine whose holders may keep the same facts in different rows, as those of a
// Packer do that were told at different moments.
type Canonical interface {
	// CanonicalRows calls emit with what a row stands for, in a form that all holders share.
	// The slices are valid only during a call.
	CanonicalRows(key, value []byte, emit func(key, value []byte))
}
