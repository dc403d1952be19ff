package nucleicpb

// MethodSwabs is the RPC method by which a middle store asks who is in some tubes. The request is a JSON array of
// at most MaxSwabTubes tube codes, and the response is a JSON array of Swab.
const MethodSwabs = "nucleic.Swabs"

// MethodAssaySwabs is MethodSwabs for the tests of other diseases than COVID-19.
const MethodAssaySwabs = "nucleic.AssaySwabs"

// MethodPlaces asks where some swabs were taken. Request and response are JSON arrays of Swab, and the request has
// only Tube, Person and SampledAt. If a swab is not found, the response has what MethodSwabs says of its tube.
const MethodPlaces = "nucleic.Places"

// MaxSwabTubes bounds a request of MethodSwabs.
const MaxSwabTubes = 200

// Swab is a registration that is not void. A Swab whose person is all zeros is a stray: it is unclear whom a
// positive of the tube belongs to, and the swab's division must investigate.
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
	// Void marks the exception: a void swab in a positive tube. It counts as a stray if the middle store holds
	// another scan of the swab, and is ignored otherwise.
	Void bool `json:"void,omitempty"`
	// UnmatchedSince is the report time of a positive or inconclusive result that matches no swab. Such a
	// stray has its lab as Site, the lab's division, and the time of the test as SampledAt.
	UnmatchedSince int64 `json:"unmatched_since,omitempty"`
}
