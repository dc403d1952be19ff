package lab

import (
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/reject"
)

// ctOrder checks whether each bare Ct value directly follows its test, in a table's columns or a tube's lines.
type ctOrder struct {
	first     string // the name of the first test
	several   bool
	unpaired  int  // tests without a bare Ct value after them, plus bare Ct values after no test
	afterTest bool // the last name added was a test
}

func (o *ctOrder) add(name string, t lexicon.Test) {
	isTest := t.MayHaveCt(name)
	switch {
	case isTest:
		if o.unpaired++; o.first == "" {
			o.first = name
		}
		o.several = o.several || name != o.first
	case t.IsBareCt() && o.afterTest:
		o.unpaired--
	case t.IsBareCt():
		o.unpaired++
	}
	o.afterTest = isTest
}

func (o *ctOrder) isClear() bool { return !o.several || o.unpaired == 0 }

// rejectAmbiguousCt rejects a bare Ct value that could belong to several tests of its tube. The hold persists in a file of rejected
// rows.
func (f *finding) rejectAmbiguousCt() {
	if f.tubeCtOrder == nil {
		return
	}
	testIsClear := f.tubeCtOrder.isClear() && !f.test.Methods.Immuno
	if testIsClear && f.row.HeldBy(reject.SaysOtherDisease) == "" {
		return
	}
	if f.test = lexicon.UnlistedTest; f.row.Reject != nil && !f.row.Reject.Omitted {
		f.row.Reject = nil // that error assumed the wrong test
	}
	bad := reject.Hold{Place: "another result of the tube", Says: reject.SaysOtherDisease}.Reject(reject.CodeUnknownTest, ", and "+lexicon.Named(f.name)+" does not say whose it is",
		"name its test, as in 甲流核酸Ct值, and upload it with that test's result")
	bad.Subject = lexicon.TestName(f.name)
	f.reject(bad)
}

// hasCompetingTest reports whether a line has a column or field for a test other than own, to which a bare number may belong.
func (r *findingReader) hasCompetingTest(row *labRow, own *lexicon.PublishedTest) bool {
	isRival := func(name string, t lexicon.Test) bool { return t.Listed.Test != own && t.MayHaveCt(name) }
	return slices.ContainsFunc(slices.Concat(r.columns, r.ResultRows.columns), func(c testColumn) bool { return isRival(r.summary.Header[c.cell], c.test) }) ||
		slices.ContainsFunc(row.findings, func(o observation) bool { return isRival(o.name, o.test) })
}

// skipStrayCts leaves bare Ct values beside published tests unread, so that they do not produce a SARS-CoV-2 row in a line
// without other SARS-CoV-2 data. It reports whether there are any.
func (r *findingReader) skipStrayCts(row *labRow, beside []observation) bool {
	var stray []string
	published := len(r.columns) > 0
	for _, o := range beside {
		switch published = published || o.test.Listed.Test != nil; {
		case o.value == "", celltext.IsNothing(o.value), o.test.Class == lexicon.Control, o.test.IsForeign():
		case o.test.IsBareCt():
			stray = append(stray, o.name)
		default:
			return false
		}
	}
	if !published || len(r.lexicon.Published.All) == 0 {
		return false
	}
	row.line.unreadHeaders = append(row.line.unreadHeaders, slices.Compact(stray)...)
	return stray != nil
}
