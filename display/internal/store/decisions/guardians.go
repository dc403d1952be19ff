package decisions

import (
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// SummarizeBinding is a guardian's binding as the approver of its consent sees it.
func SummarizeBinding(f *displaypb.GuardianBound) kinds.Summary {
	return kinds.Summary{Kind: "guardian", Other: identity.Person(f.Guardian).String()}
}
