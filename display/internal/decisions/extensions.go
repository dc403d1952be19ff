package decisions

import (
	"cmp"

	"qianma/display/displaypb"
)

// TellsOf reports whether a rule's row has the office, reason and evidence of one that people imposed, and the two have no different references.
func TellsOf(f, was *displaypb.Restricted) bool { return !ByRule(was) && alike(f, was) }

// Extends reports whether a rule service's row tells of one of people's, and has its beginning.
func Extends(f, was *displaypb.Restricted) bool {
	return ByRule(f) && f.Follows != 0 && f.From == was.From && TellsOf(f, was)
}

// Edits reports whether a row that has taken the place of another came before that ended, and is no recurrence.
func Edits(f, was *displaypb.Restricted) bool { return f.At < was.Until && !Recurs(f, was) }

// Extension is how the rows of a person are read and changed, to settle one that extends people's.
type Extension[R any] struct {
	Fact      func(*R) *displaypb.Restricted
	Overrules func(edition, row *R) bool
	Replace   func(row, by *R)
	Release   func(row, with *R) // if that is released
}

// Settle ends a row with those of people that it extends: by their release at its level, and by a milder
// edition, whichever came first. Of a row that is not in force, only an edition counts that waited while the extension came.
func (x Extension[R]) Settle(row *R, held, waiting []R) {
	f := x.Fact(row)
	if !ByRule(f) {
		return
	}
	for n, imposed := range [...][]R{held, waiting} {
		for i := range imposed {
			was := x.Fact(&imposed[i])
			if !Extends(f, was) || was.Reference != "" && cmp.Or(EventReference(f, held, x.Fact), was.Reference) != was.Reference {
				continue
			}
			if f.Level <= was.Level {
				x.Release(row, &imposed[i])
			}
			x.eachMilder(&imposed[i], held, func(edition *R) {
				at := x.Fact(edition).At
				counts := n == 0 || was.At <= f.Follows && f.Follows < at
				if counts && (f.Person == was.Person || f.At > at) { // else the documents may have been joined since
					x.Replace(row, edition)
					x.Release(row, edition)
				}
			})
			x.eachMilder(&imposed[i], waiting, func(edition *R) { x.Release(row, edition) })
		}
	}
}

func (x Extension[R]) eachMilder(row *R, among []R, fn func(edition *R)) {
	for i := range among {
		if f, was := x.Fact(&among[i]), x.Fact(row); x.Overrules(&among[i], row) && Edits(f, was) && Milder(f, was) {
			fn(&among[i])
		}
	}
}
