package forget

import (
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
)

// erasedName stands for the name of somebody who is erased.
const erasedName = "erased"

// withoutGuardian is a ward's fact without the guardian that it names, if they are gone. It may change f.
func withoutGuardian(fact []byte, body displaypb.Body, gone func(displaypb.Person) bool) []byte {
	var guardian displaypb.Person
	switch f := body.(type) {
	case *displaypb.CitizenApplied:
		guardian = f.Guardian
		if guardian != (displaypb.Person{}) {
			f.Guardian, f.Was = displaypb.Person{}, displaypb.FactID(fact)
		}
	case *displaypb.Consented: // it has lapsed with the guardian's own, and still outweighs earlier ones
		guardian, f.By, f.Ended = kinds.PersonIn(f.By), erasedName, true
	case *displaypb.SessionEnded:
		guardian, f.By = kinds.PersonIn(f.By), erasedName
	case *displaypb.AppealAnswered:
		if f.Outcome == displaypb.AppealWithdrawn {
			guardian, f.Operator = kinds.PersonIn(f.Operator), erasedName
		}
	}
	if guardian == (displaypb.Person{}) || !gone(guardian) {
		return fact
	}
	return displaypb.Append(nil, body)
}
