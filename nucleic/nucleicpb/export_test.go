package nucleicpb

// ParseBasis reads what String writes.
func ParseBasis(s string) (Basis, bool) {
	i := number(basisNames[:], s)
	return Basis(i), basisNames[i] == s
}
