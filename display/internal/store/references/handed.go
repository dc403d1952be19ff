package references

import (
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// Handed returns the reference for rows that the office source hands over to another county. For example,
// rows from 520103's list "A7" get "520103/A7". If that is too long, a digest replaces the original
// reference.
func Handed(source, reference string) string {
	source = territory.Office(source)
	if handed := source + "/" + reference; len(handed) <= rules.MaxText {
		return handed
	}
	return source + "/" + displaypb.IDOf([]byte(reference)).String()
}

// OneTable reports whether two restrictions come from the same table: they share a reference, or were
// handed over from it. It compares only the spelling, so an office's own reference that looks like a result
// of Handed also matches.
func OneTable(a, b *displaypb.Restricted) bool {
	if a.Reference == b.Reference {
		// An office's own reference may contain a slash too. A handed reference begins with a division of
		// the same province.
		sender, _, handed := strings.Cut(a.Reference, "/")
		handedWithinProvince := handed && rules.IsDivision(sender) && strings.HasPrefix(a.Source, sender[:2])
		return handedWithinProvince || event.SameReference(a, b)
	}
	return a.Reference == Handed(b.Source, b.Reference) || b.Reference == Handed(a.Source, a.Reference)
}
