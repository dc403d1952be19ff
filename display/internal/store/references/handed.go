package references

import (
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// Handed is the reference under which an office restricts the people of another office's list.
func Handed(source, reference string) string {
	source = territory.Office(source)
	if handed := source + "/" + reference; len(handed) <= rules.MaxText {
		return handed
	}
	return source + "/" + displaypb.IDOf([]byte(reference)).String()
}

// OneTable reports whether two restrictions stand under one reference, or under those of a list and of what it hands over.
// It goes by their spelling alone, which an office's own reference may share.
func OneTable(a, b *displaypb.Restricted) bool {
	if a.Reference == b.Reference {
		sender, _, handed := strings.Cut(a.Reference, "/") // an office's own may have a slash too; rows are handed over within a province
		handedWithinProvince := handed && rules.IsDivision(sender) && strings.HasPrefix(a.Source, sender[:2])
		return handedWithinProvince || event.SameReference(a, b)
	}
	return a.Reference == Handed(b.Source, b.Reference) || b.Reference == Handed(a.Source, a.Reference)
}
