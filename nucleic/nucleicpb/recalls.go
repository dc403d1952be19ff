package nucleicpb

import (
	"iter"

	"google.golang.org/protobuf/encoding/protowire"
)

// AppendRecalled adds a swab to a fact's Recalls, the copies of swabs that stores must keep individually.
func AppendRecalled(recalls []byte, swab Registered) []byte {
	swab.Tube, swab.Recalls = nil, nil
	var room [160]byte
	return protowire.AppendBytes(recalls, swab.Append(room[:0]))
}

// Recalled yields the swabs in the Recalls of a tube's fact, up to the first that is malformed.
func Recalled(tube, recalls []byte) iter.Seq[Registered] {
	return func(yield func(Registered) bool) {
		for rest := recalls; len(rest) > 0; {
			var swab Registered
			body, n := protowire.ConsumeBytes(rest)
			if n < 0 || swab.Decode(body) != nil || len(swab.Person) != PersonSize {
				return
			}
			if swab.Tube, rest = tube, rest[n:]; !yield(swab) {
				return
			}
		}
	}
}
