package lab

import (
	"slices"

	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/reject"
)

// The text around a finding may put its test or its negative outcome in doubt.

// isAboutRow reports whether a column is not silenced, and is not about the past or another person.
func (r *findingReader) isAboutRow(header string) bool {
	return !r.meaning.IsSilenced(header) && !r.unknownColumn(header).Label.Foreign
}

// rejectWrongMethod rejects a finding whose method does not fit its test. Where its name has no method, as "Flu A",
// the order and the title have to fit too.
func (r *findingReader) rejectWrongMethod(row *labRow, f *finding) *reject.Reject {
	if !f.test.IsKnown() {
		return nil
	}
	v := row.Values
	methodTexts := []string{v[r.at.method]}
	namesNoMethod := lexicon.MethodsOf(f.name) == (lexicon.Methods{}) && !lexicon.LoincCode.MatchString(f.name)
	if namesNoMethod {
		methodTexts = append(methodTexts, v[r.at.order], v[r.at.test])
	}
	for _, text := range methodTexts {
		if text != "" && f.test.Methods.Excludes(lexicon.MethodsOf(text)) {
			return &reject.Reject{Code: reject.CodeUnknownTest, Subject: lexicon.TestName(f.name), Message: lexicon.Named(f.name) + " and its method " + lexicon.Named(text) + " do not fit", Fix: "fix whichever is wrong"}
		}
	}
	underImmunoHeading := row.Heading != "" && r.meaning.HeadsImmuno
	if namesNoMethod && underImmunoHeading && f.test.Methods.Excludes(lexicon.Methods{Immuno: true}) {
		return reject.Hold{Place: row.Heading, Says: reject.SaysOut}.Reject(reject.CodeInDoubt, ", since the file has tests for antigen or antibodies",
			"see whether this one is for nucleic acid; "+reject.EmptyCode)
	}
	return nil
}

// rejectBlankWithdrawal rejects a line that is withdrawn and has nothing in any test's column.
func (r *findingReader) rejectBlankWithdrawal(row *labRow) {
	v := row.Values
	if s, _ := r.lexicon.Status(v[r.at.status]); s != lexicon.Withdrawn { // an unknown status rejects the line anyway
		return
	}
	f := &finding{test: lexicon.UnlistedTest, status: lexicon.Withdrawn, values: slices.Clone(v)}
	f.reject(&reject.Reject{Code: reject.CodeUnknownTest, Message: "the row does not say which tests are withdrawn, so all results of its tube still stand",
		Fix: "write the outcome that was reported into the column of each test that is withdrawn"})
	row.line.findings = []*finding{f}
}
