package editions

import (
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/references"
	"qianma/display/internal/rowset"
	"qianma/display/rules"
)

// otherCase reports whether a row tells of a contact with another case than an earlier row of a list. Other
// evidence alone may be a correction: the row also has a later day of contact, or its edition keeps the earlier case.
func (t *Table) otherCase(in Stated, f *displaypb.Restricted, h *rules.Held) bool {
	was := &h.Fact
	if f.Evidence == was.Evidence || h.List == (displaypb.ID{}) || !decisions.IsExposure(f.Cause) || f.From == was.From {
		return false
	}
	later := was.LastContact != 0 && contactDay(in.Contact) > contactDay(was.LastContact)
	return (later || in.Beside || slices.Contains(t.Cases, was.Evidence)) && t.NamesCase(f) && t.NamesCase(was)
}

// NamesCase reports whether a row has evidence of its own. Without any it has the title or the reference of its list.
func (t *Table) NamesCase(f *displaypb.Restricted) bool {
	lists, ok := t.States[0].Lists.(rowset.Lists)
	describes := func(list displaypb.ID) bool {
		if list == (displaypb.ID{}) {
			return false
		}
		l := lists.Opening(list)
		return l != nil && (l.Title == f.Evidence || strings.HasSuffix("/"+l.Reference, "/"+f.Evidence))
	}
	return ok && !describes(t.list) && !slices.ContainsFunc(references.Rows(t.States), func(h rules.Held) bool { return describes(references.ListOf(&h)) })
}

// CasesOn is the evidence of a person's rows of a list.
func CasesOn(states []*rules.State, list displaypb.ID) (cases []string) {
	for _, s := range states {
		for _, h := range references.RowsOn(s, list) {
			if list != (displaypb.ID{}) && !h.Beside {
				cases = append(cases, h.Fact.Evidence)
			}
		}
	}
	return cases
}
