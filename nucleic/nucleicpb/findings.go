package nucleicpb

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
)

// maxFindings bounds the names in Use.Findings. The last one stands for all the rest.
const maxFindings = 8

// Findings names each result that the verdict rests on, with spaces between: those with its outcome or,
// in a conflict, all but the negatives. A name is opaque, and no correction of a swab changes it.
// A use that is pending or negative has none.
func (u *Use) Findings() string { return u.findings }

// findingsOf names results as they were sent, since what Amend makes of one depends on the others.
func findingsOf(uses []Use, k int, results, amended []Resulted) string {
	verdict := uses[k].Verdict.Outcome
	if verdict == OutcomePending || verdict == OutcomeNegative {
		return ""
	}
	var names []string
	for i := range amended {
		r, sent := &amended[i], &results[i]
		bears := r.Outcome == verdict || verdict == OutcomeConflict && r.Outcome != OutcomeNegative
		if !bears || !r.isResult() || claimant(uses, r.testedAt()) != k {
			continue
		}
		var reported int64 // of a result that is sent twice it may differ
		if sent.Status != StatusFinal {
			reported = sent.ReportedAt
		}
		names = append(names, findingName(fmt.Sprintf("%x %d %d %d %d", sent.Lab, sent.Revision, sent.Outcome, sent.TestedAt, reported)))
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > maxFindings {
		names = append(names[:maxFindings-1], findingName(strings.Join(names[maxFindings-1:], " ")))
	}
	return strings.Join(names, " ")
}

func findingName(of string) string {
	sum := sha256.Sum256([]byte(of))
	return hex.EncodeToString(sum[:8])
}
