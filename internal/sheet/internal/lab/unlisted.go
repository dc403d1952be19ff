package lab

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/reject"
)

func unlistedName(name string) *reject.Reject {
	return &reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name), Message: lexicon.Named(name) + " or its order speaks of a published disease, and is none of its tests",
		Fix: `name the test as it is published, or as 新冠核酸; or say with --columns what it is: {"NAME OR CODE": "test=DISEASE/TEST"} or "test=other"`}
}

// rejectPanelWithdrawal adds a rejected row to a line that withdraws a possible panel. Only the lab knows which tests that covers.
func (r *findingReader) rejectPanelWithdrawal(row *labRow) {
	v, p := row.Values, r.lexicon.Published
	if len(row.line.findings) > 0 || len(p.All) == 0 && !p.Unknown {
		return
	}
	name := cmp.Or(v[r.at.test], v[r.at.order])
	t, _ := r.lexicon.Test(v[r.at.test]).Under(r.lexicon.Test(v[r.at.order]))
	if t.Class != lexicon.Panel && t.Class != lexicon.OtherTest {
		return
	}
	if s, _ := r.lexicon.Status(v[r.at.status]); s != lexicon.Withdrawn { // an unknown status rejects the line anyway
		return
	}
	if !mayBePanel(t, name, name == v[r.at.order]) {
		return
	}
	f := &finding{test: lexicon.UnlistedTest, name: name, status: lexicon.Withdrawn, values: slices.Clone(v)}
	if p.Unknown {
		f.reject(lexicon.TestsUnknown())
	}
	f.reject(&reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name), Message: lexicon.Named(name) + " is withdrawn without a list of its tests, so results of other diseases than COVID-19 still stand",
		Fix: "withdraw each published test that was reported, in a row or an OBX of its own"})
	row.line.findings, row.line.onlyFindings = []*finding{f}, t.Class == lexicon.OtherTest
}

// rejectPanelNegative adds a rejected row to the negative of a panel with a published disease, which counts for SARS-CoV-2 alone.
func (r *findingReader) rejectPanelNegative(row *labRow) {
	v := row.Values
	name := v[r.at.test]
	if len(row.line.findings) > 0 || r.lexicon.Test(name).Class != lexicon.Panel || !hints.MentionsDisease(r.meaning, name) {
		return
	}
	said, _ := r.lexicon.Outcome(v[r.at.outcome]) // an unknown word rejects the line anyway
	if s, _ := r.lexicon.Status(v[r.at.status]); said != "negative" || s > lexicon.Corrected || row.Reject != nil {
		return
	}
	f := &finding{test: lexicon.UnlistedTest, name: name, values: slices.Clone(v)}
	f.reject(&reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(name), Message: lexicon.Named(name) + " has one negative for several tests, which counts for no other disease than COVID-19",
		Fix: "write a row for each test in its place"})
	row.line.findings = []*finding{f}
}

// mayBePanel reports whether a name may stand for several tests.
func mayBePanel(t lexicon.Test, name string, isOrder bool) bool {
	if t.Class != lexicon.OtherTest {
		return t.Class == lexicon.Panel
	}
	if lexicon.PanelWords.MatchString(strings.ToLower(name)) {
		return true
	}
	return isOrder && lexicon.LoincCode.MatchString(name) && !lexicon.NamesPathogen(name)
}
