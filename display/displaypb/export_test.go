package displaypb

// Causes returns every known cause.
func Causes() []Cause {
	out := make([]Cause, 0, len(causes)-1)
	for i := range causes[1:] {
		out = append(out, Cause(i+1))
	}
	return out
}
