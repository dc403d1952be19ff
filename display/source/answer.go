package source

import pb "qianma/middle-store/middlestorepb"

// Kind says where an answer comes from.
type Kind uint8

// The kinds, best first.
const (
	None         Kind = 0 // nobody answered and there is no copy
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
	// Batch is the response the person came in: marks and freshness.
	Batch *pb.LookupResponse
	// Behind: older than the marks that were asked for, or than a finding that the process was told of.
	Behind bool
	// Stood is always false, because no answer is cached.
	Stood bool
}
