package nucleicpb

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
)

// maxFindings limits the number of result IDs in Use.Findings. The last ID is a digest of all remaining IDs.
const maxFindings = 8

// findingPrecision is the precision of times in a result ID, in milliseconds: a resaved spreadsheet drops the seconds.
const findingPrecision = 60_000

// findingsOf returns Findings for use k. IDs come from the results as sent: an amended result depends on other reports.
func findingsOf(uses []Use, k int, results, amended []Resulted) string {
	verdict := uses[k].Verdict.Outcome
	if verdict == OutcomePending || verdict == OutcomeNegative {
		return ""
	}
	outcomes := []Outcome{verdict}
	if verdict == OutcomeConflict {
		outcomes = disputedOutcomes(uses, k, amended)
	}
	var names []string
	for i := range amended {
		r, sent := &amended[i], &results[i]
		if !slices.Contains(outcomes, r.Outcome) || !r.isResult() || claimant(uses, r) != k {
			continue
		}
		var reported int64 // left 0 for a final result, whose report time may change when it is resent
		if sent.Status != StatusFinal {
			reported = sent.ReportedAt
		}
		names = append(names, findingID(fmt.Sprintf("%x %d %d %d %d", sent.Lab, sent.Revision, sent.Outcome, sent.TestedAt/findingPrecision, reported/findingPrecision)))
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > maxFindings {
		names = append(names[:maxFindings-1], findingID(strings.Join(names[maxFindings-1:], " ")))
	}
	return strings.Join(names, " ")
}

// disputedOutcomes returns the outcomes in a conflict that would count against a person if the negatives were ignored, so
// that a negative adds no finding. If there is no such outcome, the conflict comes from an invalid result.
func disputedOutcomes(uses []Use, k int, results []Resulted) []Outcome {
	top := map[Outcome]int64{OutcomePositive: -1, OutcomeInconclusive: -1} // the highest revision not overruled
	for r, of := range claims(uses, results) {
		if of == k && !isOverruled(uses, k, r, results) {
			top[r.Outcome] = max(top[r.Outcome], int64(r.Revision))
		}
	}
	switch positive, inconclusive := top[OutcomePositive], top[OutcomeInconclusive]; {
	case positive > inconclusive:
		return []Outcome{OutcomePositive}
	case positive >= 0:
		return []Outcome{OutcomePositive, OutcomeInconclusive}
	case inconclusive >= 0:
		return []Outcome{OutcomeInconclusive}
	}
	return []Outcome{OutcomeInvalid}
}

func findingID(of string) string {
	sum := sha256.Sum256([]byte(of))
	return hex.EncodeToString(sum[:8])
}
