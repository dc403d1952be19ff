package forget

import (
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
)

// erasedName stands for the name of somebody who is erased.
const erasedName = "erased"

// withoutGuardian returns a ward's encoded fact without the guardian's identity, if isErased reports that the
// guardian is erased. Otherwise it returns fact unchanged. body is the decoded fact, and may be modified in
// either case.
func withoutGuardian(fact []byte, body displaypb.Body, isErased func(displaypb.Person) bool) []byte {
	var guardian displaypb.Person
	switch f := body.(type) {
	case *displaypb.CitizenApplied:
		guardian = f.Guardian
		if guardian != (displaypb.Person{}) {
			f.Guardian, f.Was = displaypb.Person{}, displaypb.FactID(fact)
		}
	case *displaypb.Consented: // the consent ends with the guardian's, but must still supersede earlier consents
		guardian, f.By, f.Ended = kinds.PersonIn(f.By), erasedName, true
	case *displaypb.SessionEnded:
		guardian, f.By = kinds.PersonIn(f.By), erasedName
	case *displaypb.AppealAnswered:
		if f.Outcome == displaypb.AppealWithdrawn {
			guardian, f.Operator = kinds.PersonIn(f.Operator), erasedName
		}
	}
	if guardian == (displaypb.Person{}) || !isErased(guardian) {
		return fact
	}
	return displaypb.Append(nil, body)
}
