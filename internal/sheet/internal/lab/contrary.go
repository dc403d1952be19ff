package lab

import (
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/reject"
)

func (r *ResultRows) unknownColumn(header string) hints.UnknownColumn {
	return r.headers.Named(r.meaning, header)
}

// findContradiction rejects the current specimen's negative if an unknown column of its rows contradicts it.
func (r *ResultRows) findContradiction(concluded bool) *reject.Reject {
	for i := range r.observations {
		o := &r.observations[i]
		if o.test.Class == lexicon.Control || o.status == lexicon.Withdrawn {
			continue
		}
		if bad := r.findContradictionIn(&r.rows[o.row], concluded); bad != nil {
			return bad
		}
	}
	return nil
}

func (r *ResultRows) findContradictionIn(row *labRow, concluded bool) *reject.Reject {
	if row.line != nil && row.line.unread != nil {
		return row.line.unread
	}
	if place := row.HeldBy(reject.SaysContrary); place != "" {
		fix := reject.IgnoreIt
		if place == reject.FirstFile {
			fix = reject.EmptyCode
		}
		return reject.Hold{Place: place, Says: reject.SaysContrary}.Reject("results_differ", "", "ask the lab, and fix the row; "+fix)
	}
	for _, f := range row.Others {
		if hints.IsSecondResult(r.meaning, f.Name) && r.disagrees(row, f.Cell) {
			return &reject.Reject{Code: "results_differ", Subject: celltext.Clip(f.Name), Message: f.String() + " has another result, which does not fit a negative",
				Fix: "ask the lab which result is final, and write that result in both columns"}
		}
	}
	for _, f := range row.Others {
		if bad := r.meaning.HoldByProfile(f.Name, f.Cell); bad != nil {
			return bad
		}
	}
	bad := r.disputeNegative(row, hints.Negative(r.headers, concluded))
	for i := 0; bad == nil && i < len(row.Others); i++ {
		bad = hints.HoldUnconfirmed(r.meaning, row.Others[i].Name, row.Others[i].Cell)
	}
	return bad
}

// disagrees reports whether a second result contradicts the negative in a row's own outcome, or in its genes.
func (r *ResultRows) disagrees(row *labRow, second string) bool {
	ownOutcome := row.Values[r.at.outcome]
	if outcome, _ := r.lexicon.Outcome(ownOutcome); outcome != "" && outcome != "negative" {
		return false // the negative belongs to another test in this row
	}
	if celltext.IsNothing(second) {
		return false
	}
	if outcome, err := r.lexicon.Outcome(second); err == nil {
		return outcome != "negative"
	}
	if usesOwnCodes := r.lexicon.Term("outcome", ownOutcome) != ownOutcome; usesOwnCodes {
		return true
	}
	return lexicon.SoundsPositive(second) || hints.SpeaksAgainstNegative(second)
}

// disputeNegative rejects a negative if an unread cell of its row speaks against the claim.
func (r *ResultRows) disputeNegative(row *labRow, claim hints.Claim) *reject.Reject {
	cell := hints.Dispute(r.meaning, row.Others, claim)
	if cell == nil {
		return nil
	}
	return &reject.Reject{Code: "results_differ", Message: cell.String() + " does not fit a negative result",
		Fix: "ask the lab, and fix the row; if that is about something else, " + reject.HowToIgnore(cell.Name)}
}

// otherTestColumn checks a row that does not name its test. It rejects the row if an unknown column names another test, or
// if the row is positive but its SARS-CoV-2 column is negative, so that the positive may be a whole panel's.
func (r *ResultRows) otherTestColumn(row *labRow) *reject.Reject {
	for _, f := range row.Others {
		if r.unknownColumn(f.Name).Virus {
			own, _ := r.lexicon.Outcome(row.Values[r.at.outcome]) // an unknown word is neither positive nor negative
			if said, _ := r.lexicon.Outcome(f.Cell); own == "positive" && said == "negative" {
				return &reject.Reject{Code: "results_differ", Message: f.String() + " does not fit a positive result, which may be that of another test",
					Fix: "if it is the result, " + reject.HowToMap(f.Name, "outcome") + " and ignore the other column with --ignore; if not, " + reject.HowToIgnore(f.Name)}
			}
		}
	}
	if f := hints.Dispute(r.meaning, row.Others, hints.OfNucleicAcid(r.headers)); f != nil {
		return &reject.Reject{Code: reject.CodeUnknownTest, Message: f.String() + " names another test than SARS-CoV-2 nucleic acid",
			Fix: "if it says what was tested, " + reject.HowToMap(f.Name, "test") + "; if not, " + reject.HowToIgnore(f.Name)}
	}
	return nil
}

// holdRemarked holds a row whose tube a remark or footer refers to. Survey has already collected the remarks below the row.
func (r *ResultRows) holdRemarked(row *labRow) {
	if footer := r.meaning.Footers[row.Sheet]; row.Number <= footer.LastRow {
		row.Hold(footer.Place, reject.SaysContrary)
	}
	if len(r.meaning.Remarked) == 0 {
		return
	}
	if place := r.meaning.Remarked[hints.TubeKey(row.Values[r.at.tube])]; place != "" {
		row.Hold(place, reject.SaysContrary)
	}
}
