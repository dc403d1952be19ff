package decisions

import (
	"cmp"
	"time"

	"qianma/cluster/moment"
	"qianma/display/displaypb"
)

// TellsOf reports whether a rule's row has the office, reason and evidence of one that people imposed, and the two have no different references.
func TellsOf(f, was *displaypb.Restricted) bool { return !ByRule(was) && alike(f, was) }

// Extends reports whether a rule service's row tells of one of people's, and has its beginning or that of the row which it continues.
func Extends(f, was *displaypb.Restricted) bool {
	return ByRule(f) && f.Follows != 0 && (f.From == was.From || f.From == was.ReplacedFrom) && TellsOf(f, was)
}

// Edits reports whether a row that has taken the place of another is people's next word on that one's event. It came before that
// ended, tells of no other reason, case or day of contact, and its list does not keep the event as it was in another of some rows.
func Edits[R any](e Place, was *displaypb.Restricted, rows []R, place func(*R) Place) bool {
	f := e.Restricted
	same := f.Evidence == was.Evidence || f.Cause == was.Cause && EventBegan(f) == EventBegan(was)
	anew := f.From > max(was.From, was.At) && f.LastContact > cmp.Or(was.LastContact, endOfDay(was.From))
	if !same || anew || f.At >= was.Until || !AboutSame(f, was) || OtherEpisode(f, was) || Recurs(f, was) {
		return false
	}
	for i := 0; i < len(rows) && e.List != (displaypb.ID{}); i++ {
		if o := place(&rows[i]); o.List == e.List && *o.Restricted != *f && o.From == was.From && alike(o.Restricted, was) && !Milder(o.Restricted, was) {
			return false
		}
	}
	return true
}

func endOfDay(at int64) int64 {
	year, month, day := time.UnixMilli(at).In(moment.Zone).Date()
	return time.Date(year, month, day+1, 0, 0, 0, 0, moment.Zone).UnixMilli()
}

// ExtendsFirst is Extends, unless people had imposed the same under another reference before: a row ties no two references together.
func ExtendsFirst[R any](f, was *displaypb.Restricted, all []R, fact func(*R) *displaypb.Restricted) bool {
	first := was
	for i := 0; i < len(all) && Extends(f, was); i++ {
		if o := fact(&all[i]); o.Approver != "" && o.Reference != "" && o.At < first.At && Extends(f, o) {
			first = o
		}
	}
	return Extends(f, was) && (was.Reference == "" || first.Reference == was.Reference)
}

// IsSecondReference reports whether a row extends people's under a reference, and belongs to an earlier one.
func IsSecondReference[R any](reference string, f *displaypb.Restricted, all []R, fact func(*R) *displaypb.Restricted) bool {
	for i := range all {
		if was := fact(&all[i]); was.Reference == reference && Extends(f, was) {
			return !ExtendsFirst(f, was, all, fact)
		}
	}
	return false
}

// KeptBy reports whether a list keeps, from an earlier edition, a row of people's that a row extends.
func KeptBy[R any](list displaypb.ID, f *displaypb.Restricted, rows []R, place func(*R) Place) bool {
	for i := 0; i < len(rows) && ByRule(f); i++ {
		if o := place(&rows[i]); o.Kept && o.List == list && Extends(f, o.Restricted) && Milder(o.Restricted, f) {
			return true
		}
	}
	return false
}

// Withdrawals knows which lists were withdrawn.
type Withdrawals interface {
	// Undone reports whether two people have withdrawn a list that was in force.
	Undone(list displaypb.ID) bool
}

// Extension is how the rows of a person are read and changed, to settle one that extends people's.
type Extension[R any] struct {
	Lists     Withdrawals // nil: none is withdrawn
	Place     func(*R) Place
	Overrules func(edition, row *R) bool
	Replace   func(row, by *R)
	Release   func(row, with *R) // if that is released
}

func (x Extension[R]) fact(row *R) *displaypb.Restricted { return x.Place(row).Restricted }

// Settle ends a row with those of people that it extends: by their release at its level, and by a milder
// edition, whichever came first. Both count also where the first row's list is withdrawn. That may
// move the row's beginning: former are the rows as they were read before.
func (x Extension[R]) Settle(row *R, held, waiting, former []R) {
	f := x.fact(row)
	if !ByRule(f) {
		return
	}
	settle := func(imposed *R, stands bool) {
		was := x.Place(imposed)
		if !ExtendsFirst(f, was.Restricted, held, x.fact) || x.withdrawnFirst(f, was.Restricted, waiting) ||
			was.Reference != "" && cmp.Or(EventReference(f, held, x.fact), was.Reference) != was.Reference {
			return
		}
		withOther := false // it has only ended with its reference, when another event was released
		each(held, waiting, func(edition *R, inForce bool) {
			switch e := x.Place(edition); {
			case e.ReleasedBy == displaypb.ID{} && !Milder(e.Restricted, was.Restricted), !x.Overrules(edition, imposed):
			case !Edits(e, was.Restricted, held, x.Place) || !Edits(e, was.Restricted, waiting, x.Place):
				withOther = withOther || e.ReleasedBy == was.ReleasedBy
			case !reaches(e, f) || !stands && (x.Lists == nil || !x.Lists.Undone(was.List)):
			case Milder(e.Restricted, was.Restricted):
				if x.Release(row, edition); inForce {
					x.Replace(row, edition)
				}
			case f.Level <= e.Level && e.From != was.From:
				x.Release(row, edition)
			}
		})
		if f.Level <= was.Level && !withOther {
			x.Release(row, imposed)
		}
	}
	each(held, waiting, settle)
	each(nil, former, settle)
}

// withdrawnFirst reports whether a row belongs to a withdrawn list of another reference than was, which came after both.
func (x Extension[R]) withdrawnFirst(f, was *displaypb.Restricted, waiting []R) bool {
	for i := 0; i < len(waiting) && x.Lists != nil && was.Reference != ""; i++ {
		if o := x.Place(&waiting[i]); max(o.At, f.At) < was.At && o.Reference != was.Reference && Extends(f, o.Restricted) && x.Lists.Undone(o.List) {
			return true
		}
	}
	return false
}

// reaches is false where a single edition was made before the document of an earlier row was joined.
func reaches(edition Place, f *displaypb.Restricted) bool {
	return f.Person == edition.Person || edition.List != displaypb.ID{} || EditionAt(f) > edition.At || SawJoined(edition.Restricted, f)
}

func each[R any](held, waiting []R, fn func(row *R, inForce bool)) {
	for i := range held {
		fn(&held[i], true)
	}
	for i := range waiting {
		fn(&waiting[i], false)
	}
}
