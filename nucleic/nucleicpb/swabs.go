package nucleicpb

// MethodSwabs is the RPC method by which a middle store asks who is in some tubes. The request is
// a JSON array of at most MaxSwabTubes tubes, and the answer one of Swab.
const MethodSwabs = "nucleic.Swabs"

// MethodAssaySwabs is MethodSwabs for the tests of other diseases than COVID-19.
const MethodAssaySwabs = "nucleic.AssaySwabs"

// MaxSwabTubes bounds a request of MethodSwabs.
const MaxSwabTubes = 200

// Swab is a registration that is not void. One whose person is all zeros is a stray: it is
// in doubt whose a positive of the tube is, and its division has to find out.
type Swab struct {
	Tube      string `json:"tube"`
	Person    []byte `json:"person"`
	SampledAt int64  `json:"sampled_at"`
	Division  string `json:"division,omitempty"` // where it was taken, if that is known
	Site      string `json:"site,omitempty"`
	Operator  string `json:"operator,omitempty"`
	Outlives  int64  `json:"outlives,omitempty"` // as in Registered
	// Reassigned marks a single swab that was another person's.
	Reassigned bool `json:"reassigned,omitempty"`
	// Void marks the exception: a void swab of a positive. It is a stray if the middle store holds another
	// scan of it, and else nothing.
	Void bool `json:"void,omitempty"`
	// UnmatchedSince is the report time of a positive or inconclusive result that matches no swab. Such a
	// stray has its lab as Site, the lab's division, and the time of the test as SampledAt.
	UnmatchedSince int64 `json:"unmatched_since,omitempty"`
}
