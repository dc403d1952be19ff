package source

import pb "qianma/middle-store/middlestorepb"

// Kind says where an answer comes from.
type Kind uint8

// The kinds, best first.
const (
	None         Kind = 0 // no store answered, and the last-known copy lacks the person
	MiddleStore  Kind = 1
	OtherCarrier Kind = 2
	LastKnown    Kind = 3
)

var kindNames = [...]string{"none", "middle_store", "other_carrier", "last_known"}

// String is the kind as the API shows it.
func (k Kind) String() string { return kindNames[k] }

// Answer is what is known about one person.
type Answer struct {
	Kind   Kind
	Person *pb.Person
	// Batch is the response that contained the person, with its watermarks and freshness.
	Batch *pb.LookupResponse
	// Behind is set if the answer is older than the requested watermarks, or than a finding that the process knows.
	Behind bool
	// Stood is always false, because no answer is cached.
	Stood bool
}
