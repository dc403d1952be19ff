package upload

import (
	"context"
	"encoding/json"
	"slices"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
)

// Two hospitals may print the same specimen number, so each result tells the province whose specimen it is, as far as
// the sender knows. A result with a swab in its row names that swab's site and patient, and is sent only after the swab
// is stored.

// numbering is what a sender has said about its specimen numbers. Spools store it.
type numbering struct {
	// Numbers is profile.Own or profile.Shared if a profile says which, and otherwise numbersUnknown. It is empty if
	// the sender sends only swabs, or is not enrolled.
	Numbers string `json:"numbers,omitzero"`
	// Site is the sender's site, for results that have no swab in their row.
	Site string `json:"site,omitzero"`
}

const numbersUnknown = "unknown"

// deliver sends a batch. Its answer has the batch's row numbers.
func (s *sender) deliver(ctx context.Context, b *batch) (*answer, *sendError) {
	if s.swabs != nil {
		return s.deliverResults(ctx, b)
	}
	return s.deliverRows(ctx, b)
}

// deliverResults registers the swab of each result, which is usually a duplicate by now, and then sends the results
// whose tubes hold their swabs.
func (s *sender) deliverResults(ctx context.Context, b *batch) (*answer, *sendError) {
	swabs := &batch{number: b.number, key: b.key + "s"}
	for _, result := range b.rows {
		if result.Registration != nil {
			swabs.rows = append(swabs.rows, sheet.Row{Number: result.Number, JSON: result.Registration})
		}
	}
	registered, sendErr := s.swabs.deliverRows(ctx, swabs)
	if sendErr != nil {
		return nil, sendErr
	}
	results, held := b.part("", nil), &answer{level: registered.level}
	results.unshared = slices.Concat(b.unshared, registered.missingElsewhere)
	refusals := noticesByRow(registered.notices)
	isRefused := func(number int) bool { return refusals[number] != nil && refusals[number].Status == statusRejected }
	var keptBack []sheet.Row
	for _, result := range b.rows {
		if s.numbering.blocksResult(refusals[result.Number]) {
			held.Rejected++
			holdBack(&result, swabRejected(result.Number))
			result.Reject = locale.Reject(result.Reject)
			keptBack = append(keptBack, result)
			continue
		}
		if result.Registration != nil && !isRefused(result.Number) {
			result.JSON = withOrigin(result.JSON, result.Registration)
		}
		results.rows = append(results.rows, result)
	}
	a, sendErr := s.deliverRows(ctx, results)
	if sendErr != nil {
		return nil, sendErr
	}
	tasks, sendErr := s.reportHeld(ctx, b.part("k", nil), keptBack)
	if sendErr != nil {
		return nil, sendErr
	}
	taskOf := noticesByRow(tasks)
	for _, result := range keptBack {
		held.addNotice(*noticeOfRow(&result, taskOf[result.Number]), result.Number)
	}
	if s.checkOnly { // the upload would have stored the swabs first
		a.dropNotices(func(t *Notice, number int) bool {
			hasSwab := slices.ContainsFunc(swabs.rows, func(swab sheet.Row) bool { return swab.Number == number })
			isMissed := missesSwab(t) && hasSwab && !isRefused(number)
			if isMissed && t.Status == statusRejected {
				a.Rejected, a.Accepted = a.Rejected-1, a.Accepted+1
			}
			return isMissed
		})
	}
	a.join(held)
	return a, nil
}

// withOrigin copies the swab's site and patient into the result's JSON, unless the result already names them.
func withOrigin(result, swab []byte) []byte {
	var resultFields, swabFields map[string]json.RawMessage
	_, _ = json.Unmarshal(result, &resultFields), json.Unmarshal(swab, &swabFields) // the file reader produced this JSON, so it is valid
	namesPatient := resultFields["document"] != nil || resultFields["person"] != nil
	for _, field := range []string{"site", "document", "person"} {
		if swabFields[field] != nil && resultFields[field] == nil && (field == "site" || !namesPatient) {
			result = slices.Concat(result[:len(result)-1], []byte(`,"`+field+`":`), swabFields[field], []byte("}"))
		}
	}
	return result
}

// withOwnSite adds the sender's site to results that name none, if the profile or --numbers says `own`. Such a result
// counts for a booth's tube with the same number only if it names a patient in that tube.
func (n numbering) withOwnSite(results []sheet.Row) []sheet.Row {
	if n.Numbers != profile.Own || n.Site == "" {
		return results
	}
	origin, _ := json.Marshal(map[string]string{"site": n.Site}) // strings always encode
	results = slices.Clone(results)
	for i := range results {
		results[i].JSON = withOrigin(results[i].JSON, origin)
	}
	return results
}

// positiveWithoutSwab is the province's warning about a positive that counts for nobody.
const positiveWithoutSwab = "positive_without_swab"

// missesSwab reports whether a notice says that the province lacks a result's swab.
func missesSwab(t *Notice) bool {
	return t.Code == "tube_unregistered" || t.Code == positiveWithoutSwab || t.Code == "other_patient"
}

// blocksResult reports whether the province's notice about a swab, which may be nil, keeps the swab's result back.
// Under shared barcodes, a lab's file may repeat the swabs of other sites.
func (n numbering) blocksResult(t *Notice) bool {
	if t == nil || t.Status == statusAccepted {
		return false
	}
	return n.Numbers != profile.Shared || t.Code != string(problem.ScopeForbidden)
}

const codeSwabRejected = "swab_rejected"

func swabRejected(row int) *sheet.Reject {
	return &sheet.Reject{
		Row: row, Code: codeSwabRejected,
		Message: "the patient's swab was rejected or is in conflict, so the result may count for somebody else; it is held back",
		Fix:     "find the cause among the rejected registrations, and have the site check who is in the tube; then upload this row again",
	}
}
