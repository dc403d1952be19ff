package editions

import (
	"cmp"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/references"
	"qianma/display/internal/rowset"
	"qianma/display/rules"
)

// contact is what tells a person's exposures on one table apart. What a row does not state is zero.
type contact struct {
	with string
	day  int64
}

func (t *Table) contactOf(f *displaypb.Restricted) (c contact) {
	if t.NamesCase(f) {
		c.with = f.Evidence
	}
	if f.LastContact != 0 {
		c.day = contactDay(f.LastContact)
	}
	return c
}

// otherContact reports whether a row tells of another contact than an earlier one. Another case or another day
// alone is a correction, unless the table has several contacts of the person.
func (t *Table) otherContact(in Stated, f *displaypb.Restricted, h *rules.Held) bool {
	if !decisions.IsExposure(f.Cause) || f.Evidence == h.Fact.Evidence && f.LastContact == h.Fact.LastContact {
		return false
	}
	is, was := t.contactOf(f), t.contactOf(&h.Fact)
	otherDay := min(is.day, was.day) != 0 && is.day != was.day
	if is.with == "" || is.with == was.with {
		return otherDay && t.lists(func(c contact) bool { return c == was || c == contact{day: was.day} })
	}
	named := was.with != "" && h.List != displaypb.ID{}
	if t.hasOtherCase(f) || h.Siblings.Case {
		renamed := t.renamed(f)
		return in.Adds || renamed == nil || t.contactOf(renamed) != was
	}
	return named && (otherDay || in.Adds || t.knowsApart(f, h))
}

// lists reports whether one of the person's exposures on the list that is read fits.
func (t *Table) lists(fits func(contact) bool) bool {
	return slices.ContainsFunc(t.Listed, func(f *displaypb.Restricted) bool { return decisions.IsExposure(f.Cause) && fits(t.contactOf(f)) })
}

// hasOtherCase reports whether the list that is read has an exposure of the person to another case than a row's.
func (t *Table) hasOtherCase(f *displaypb.Restricted) bool {
	return len(t.Listed) > 1 && t.lists(func(c contact) bool { return c.with != t.contactOf(f).with })
}

// maxOthers bounds the other rows that a statement keeps.
const maxOthers = 32

func otherRow(f *displaypb.Restricted) displaypb.OtherRow {
	return displaypb.OtherRow{Cause: f.Cause, Evidence: f.Evidence, LastContact: f.LastContact}
}

// Others are the person's other rows, for the statement of one: its approval reads it beside them, stored or not.
func (t *Table) Others(f *displaypb.Restricted) (others []displaypb.OtherRow) {
	for _, row := range t.Listed {
		if o := otherRow(row); o != otherRow(f) && len(others) < maxOthers && len(o.Evidence) <= rules.MaxSentence && !slices.Contains(others, o) {
			others = append(others, o)
		}
	}
	return others
}

// withOthers adds those of a statement to some rows.
func (s *Said) withOthers(rows []*displaypb.Restricted) []*displaypb.Restricted {
	for _, o := range s.Others {
		rows = append(rows, &displaypb.Restricted{Cause: o.Cause, Evidence: o.Evidence, LastContact: o.LastContact})
	}
	return rows
}

// renamed is the row of the last edition whose case a row corrects or fills in; nil: none. That is the only one
// of its day whose case has left the table, and the row the only one of that day whose case has come.
func (t *Table) renamed(f *displaypb.Restricted) *displaypb.Restricted {
	is := t.contactOf(f)
	last, _, _ := t.Last(f)
	came := func(c contact) bool {
		return c.day == is.day && !slices.ContainsFunc(t.States, func(s *rules.State) bool {
			return slices.ContainsFunc(s.Held, func(h rules.Held) bool { return h.Fact.Evidence == c.with && decisions.SameReference(&h.Fact, f) })
		})
	}
	if is.day == 0 || !came(is) || t.lists(func(c contact) bool { return c != is && came(c) }) {
		return nil
	}
	left := slices.DeleteFunc(last, func(h *rules.Held) bool {
		was := t.contactOf(&h.Fact)
		return was.day != is.day || t.lists(func(c contact) bool { return c.with == was.with })
	})
	if len(left) != 1 {
		return nil
	}
	return &left[0].Fact
}

// dropsCase reports whether the list that is read lacks a case of the last edition, for which a new event may be another name.
func (t *Table) dropsCase(in Stated, f *displaypb.Restricted, last []*rules.Held) bool {
	return slices.ContainsFunc(last, func(h *rules.Held) bool {
		was := t.contactOf(&h.Fact)
		return decisions.AboutSame(f, &h.Fact) && !in.Adds && !t.laterContact(in, f, h) && t.otherContact(in, f, h) &&
			!t.lists(func(c contact) bool { return c.with == was.with || c.day == was.day && c.day != t.contactOf(f).day })
	})
}

// knowsApart reports whether a row's case has stood beside that of an earlier one, or only in other events.
func (t *Table) knowsApart(f *displaypb.Restricted, h *rules.Held) bool {
	var beginnings []int64
	for _, s := range t.States {
		if decisions.BothListed(f, &h.Fact, s.Held, rules.PlaceOf) {
			return true
		}
		for i := range s.Held {
			if was := &s.Held[i].Fact; was.Evidence == f.Evidence && decisions.SameReference(was, &h.Fact) {
				beginnings = append(beginnings, was.From)
			}
		}
	}
	return len(beginnings) > 0 && !slices.Contains(beginnings, h.Fact.From)
}

// NamesCase reports whether a row has evidence of its own. Without any it has the title or the reference of its list.
func (t *Table) NamesCase(f *displaypb.Restricted) bool {
	if t.titles == nil {
		t.titles = map[string]bool{}
		t.noteTitle(t.list)
		for _, h := range references.Rows(t.States) {
			t.noteTitle(references.ListOf(&h))
		}
	}
	return !t.titles[f.Evidence]
}

func (t *Table) noteTitle(list displaypb.ID) {
	lists, ok := t.States[0].Lists.(rowset.Lists)
	if !ok || list == (displaypb.ID{}) {
		return
	}
	if l := lists.Opening(list); l != nil {
		t.titles[cmp.Or(l.Title, strings.TrimPrefix(l.Reference, references.Handed(l.Sender, "")))] = true
	}
}

// FactsOn are the rows that were sent for a person on a list.
func FactsOn(states []*rules.State, list displaypb.ID) (facts []*displaypb.Restricted) {
	for _, s := range states {
		for _, h := range references.RowsOn(s, list) {
			if list != (displaypb.ID{}) && !h.Beside {
				facts = append(facts, &h.Fact)
			}
		}
	}
	return facts
}
