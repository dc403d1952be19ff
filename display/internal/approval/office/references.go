package office

import (
	"slices"

	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/listindex"
	"qianma/display/rules"
)

// referenceToStore hides the ID numbers in a typed reference. If a list, or a restriction of the input's person, is
// stored in another spelling of it, it returns that spelling: editions and releases find each other by equal references.
func (req *Request) referenceToStore(typed string) string {
	hasher := req.Office.Hasher
	hidden := hasher.HideNumbers(typed)
	if hidden == "" {
		return ""
	}
	isOtherSpelling := func(stored string) bool { return stored != hidden && rest.SameReference(hasher, stored, hidden) }
	if req.who != nil {
		hidden = rest.HideDocument(hasher, hidden, req.who.Document)
		if person, _, bad := req.Office.Identify(req.who); bad == nil { // the handler reports a bad document
			for _, state := range req.Tx.Person(person) {
				for _, h := range slices.Concat(state.Held, state.Waiting) {
					if isOtherSpelling(h.Fact.Reference) {
						return h.Fact.Reference
					}
				}
			}
		}
	}
	if !rest.HasHiddenNumber(hidden) {
		return hidden
	}
	if lists := req.Office.Lists.Select(req.Tx.Shard(rules.ListShard), func(l listindex.Head) bool { return isOtherSpelling(l.Reference) }); len(lists) > 0 {
		return lists[0].Opened.Reference
	}
	return hidden
}
