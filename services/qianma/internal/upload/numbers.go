package upload

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/nucleic/nucleicpb"
	"qianma/services/qianma/internal/cli/locale"
)

// A result names a tube and no patient, and two hospitals may print the same number. A sender of both swabs and
// results therefore asks the province under which code each specimen goes, and sends a result only once that tube
// has taken the swab of the result's own row. A lab asks likewise for results that have no swab in their rows.

// numbering says how the specimen numbers of an upload become the codes of tubes.
type numbering struct {
	// Numbers is profile.Own, profile.Shared or numbersUnknown. It is empty if the sender sends only swabs,
	// or is not enrolled.
	Numbers string `json:"numbers,omitzero"`
	// Site is the sender's site, for results that have no swab in their row.
	Site string `json:"site,omitzero"`
}

// numbersUnknown stands for the answer of a sender who has not been asked yet.
const numbersUnknown = "unknown"

func (n numbering) mayChangeNumbers() bool {
	return n.Numbers == profile.Own || n.Numbers == numbersUnknown
}

// deliver sends a batch. Its answer has the batch's row numbers.
func (s *sender) deliver(ctx context.Context, b *batch) (*answer, *sendError) {
	switch {
	case s.swabs != nil:
		return s.deliverResults(ctx, b)
	case s.numbering.mayChangeNumbers():
		tubes, sendErr := s.chooseTubes(ctx, s.numbering, b)
		if sendErr != nil {
			return nil, sendErr
		}
		return s.deliverSwabs(ctx, s.numbering, b, b, tubes)
	}
	return s.deliverRows(ctx, b)
}

// deliverSwabs sends swabs under their chosen codes. Another site may have taken a number since the choice, so it
// asks again about the swabs that are rejected under their numbers. It sends those that move, and updates tubes.
func (s *sender) deliverSwabs(ctx context.Context, n numbering, specimens, swabs *batch, tubes chosenTubes) (*answer, *sendError) {
	first, sendErr := s.deliverRows(ctx, swabs.inTubes(tubes))
	if sendErr != nil || first.Rejected == 0 || s.checks {
		return first, sendErr
	}
	notices := noticesByRow(first.notices)
	refused := specimens.only("", func(row sheet.Row) bool {
		t := notices[row.Number]
		return t != nil && t.Status == statusRejected && tubes[row.Number].code == tubeOf(row.JSON)
	})
	chosen, sendErr := s.chooseTubes(ctx, n, refused)
	if sendErr != nil {
		return nil, sendErr
	}
	maps.DeleteFunc(chosen, func(number int, tube chosenTube) bool { return tube == tubes[number] })
	if len(chosen) == 0 {
		return first, nil
	}
	hasMoved := func(number int) bool { return chosen[number].code != "" }
	moved := swabs.only("m", func(row sheet.Row) bool { return hasMoved(row.Number) })
	second, sendErr := s.deliverRows(ctx, moved.inTubes(chosen))
	if sendErr != nil {
		return nil, sendErr
	}
	maps.Copy(tubes, chosen)
	first.dropNotices(func(_ *Notice, number int) bool { return hasMoved(number) })
	first.Rejected -= len(moved.rows)
	first.join(second)
	return first, nil
}

// deliverResults registers the swab of each result, which is usually a duplicate by now, and then sends the results
// whose tubes hold their swabs. It asks for the codes with each batch, so a resumed upload needs no stored answer.
func (s *sender) deliverResults(ctx context.Context, b *batch) (*answer, *sendError) {
	specimens, loose, swabs := &batch{number: b.number}, &batch{number: b.number}, &batch{number: b.number, key: b.key + "s"}
	for _, result := range b.rows {
		if result.Registration == nil {
			loose.rows = append(loose.rows, result)
			continue
		}
		specimen, swab := s.specimenOf(&result)
		specimens.rows = append(specimens.rows, sheet.Row{Number: result.Number, JSON: specimen})
		swabs.rows = append(swabs.rows, sheet.Row{Number: result.Number, JSON: swab})
	}
	ofSwabs, sendErr := s.swabs.chooseTubes(ctx, s.numbering, specimens)
	if sendErr != nil {
		return nil, sendErr
	}
	ofLoose, sendErr := s.chooseTubes(ctx, s.numbering, loose)
	if sendErr != nil {
		return nil, sendErr
	}
	registered, sendErr := s.swabs.deliverSwabs(ctx, s.numbering, specimens, swabs, ofSwabs)
	if sendErr != nil {
		return nil, sendErr
	}
	results, held := b.inTubes(ofSwabs).inTubes(ofLoose), &answer{level: registered.level}
	results.unshared = slices.Concat(b.unshared, registered.missingElsewhere)
	refusals := noticesByRow(registered.notices)
	var keptBack []sheet.Row
	results.rows = slices.DeleteFunc(results.rows, func(result sheet.Row) bool {
		var reason *sheet.Reject
		switch tube, chosen := ofLoose[result.Number]; {
		case chosen && tube.code == "":
			reason = numberAmbiguous(result.Number)
		case s.numbering.holdsResult(refusals[result.Number]):
			reason = swabRejected(result.Number)
		default:
			return false
		}
		held.Rejected++
		holdBack(&result, reason)
		keptBack = append(keptBack, result)
		held.addNotice(*noticeOfReject(rejectionOf(&result)), result.Number)
		return true
	})
	a, sendErr := s.deliverRows(ctx, results)
	if sendErr == nil {
		sendErr = s.reportHeld(ctx, b.part("k", nil), keptBack)
	}
	if sendErr != nil {
		return nil, sendErr
	}
	if s.numbering.Numbers == numbersUnknown {
		a.listWaiting(results.rows, ofLoose)
	}
	if s.checks { // the upload would have stored the swabs first
		a.dropNotices(func(t *Notice, number int) bool {
			hasSwab := slices.ContainsFunc(swabs.rows, func(swab sheet.Row) bool { return swab.Number == number })
			isRefused := refusals[number] != nil && refusals[number].Status == statusRejected
			return missesSwab(t) && hasSwab && !isRefused
		})
	}
	a.join(held)
	return a, nil
}

// listWaiting gives a notice to each stored result that waits under a site's suffix, also if it is a duplicate. The
// province's own warning does not say that the swab may be there under the printed number.
func (a *answer) listWaiting(results []sheet.Row, tubes chosenTubes) {
	byRow := noticesByRow(a.notices)
	a.notices = nil
	for _, result := range results {
		t := byRow[result.Number]
		hasOtherNotice := t != nil && !missesSwab(t)
		if tubes[result.Number].waits && !hasOtherNotice && !slices.Contains(a.counted, result.Number) {
			t = noticeOfReject(locale.Reject(notAtSite(&result)))
			t.Status = statusAccepted
		}
		if t != nil {
			a.addNotice(Notice{Status: t.Status, Code: t.Code, Message: t.Message, Fix: t.Fix}, result.Number)
		}
	}
}

// The codes of the warnings about a positive that counts for nobody.
const (
	positiveWithoutSwab = "positive_without_swab"
	positiveNotAtSite   = "positive_not_at_site"
)

// missesSwab reports whether a notice is the province's warning that a result's tube is empty.
func missesSwab(t *Notice) bool {
	return t.Code == "tube_unregistered" || t.Code == positiveWithoutSwab
}

const notAtSiteFix = "if another site or a booth took the swab, upload this row again with --confirm --answer tube:numbers=shared (a listener: --numbers shared); if your site took it, upload the swab"

func notAtSite(result *sheet.Row) *sheet.Reject {
	var fields struct{ Outcome, Status string }
	_ = json.Unmarshal(result.JSON, &fields) // the reader wrote it
	if fields.Outcome == "positive" && fields.Status != "withdrawn" {
		return &sheet.Reject{Code: positiveNotAtSite, Message: "the result is POSITIVE, but your site has no swab with this number, so nobody is restricted or called", Fix: notAtSiteFix}
	}
	return &sheet.Reject{Code: "swab_not_at_site", Message: "your site has no swab with this number, so the result counts for nobody yet", Fix: notAtSiteFix}
}

// holdsResult reports whether the province's notice about a swab, which may be nil, keeps the swab's result back.
// Under shared barcodes, a lab's file may repeat the swabs of other sites.
func (n numbering) holdsResult(t *Notice) bool {
	if t == nil || t.Status == statusAccepted {
		return false
	}
	return n.Numbers != profile.Shared || t.Code != string(problem.ScopeForbidden)
}

func swabRejected(row int) *sheet.Reject {
	return &sheet.Reject{
		Row: row, Code: "swab_rejected",
		Message: "the patient's swab was rejected or is in conflict, so the result may count for somebody else; it is held back",
		Fix:     "find the cause among the rejected registrations, and have the site check who is in the tube; then upload this row again",
	}
}

func numberAmbiguous(row int) *sheet.Reject {
	return &sheet.Reject{
		Row: row, Code: "number_ambiguous",
		Message: "a site uses this number as its own, and this computer names no site, so the result may count for somebody else; it is held back",
		Fix:     "if your hospital took the swab, enrol this computer as its site too; if the barcode is unique in the province, answer tube:numbers=shared; then upload this row again",
	}
}

// resultFields are the fields of a result or finding that decide for whom it counts.
type resultFields struct {
	Status   string     `json:"status"`
	Revision int        `json:"revision"`
	Tested   *time.Time `json:"tested_at"`
	Received *time.Time `json:"received_at"`
	DayOnly  bool       `json:"day_only"`
}

// times returns the times by which the province assigns the result to a sampling. nil is an unknown time.
func (r *resultFields) times() []*time.Time {
	times := []*time.Time{r.Tested}
	if r.DayOnly && r.Tested != nil { // the province allows for clocks, so this reaches to the end of the day
		times[0] = new(r.Tested.Add(24*time.Hour - nucleicpb.Skew - time.Second))
	}
	if amends := r.Status != "" || r.Revision > 1; amends && r.Received != nil {
		times = append(times, r.Received)
	}
	return times
}

// specimenOf returns a result's row for chooseTubes, and the swab to register before it.
func (s *sender) specimenOf(result *sheet.Row) (specimen, swab []byte) {
	var fields resultFields
	_ = json.Unmarshal(result.JSON, &fields) // the reader wrote it
	times, _ := json.Marshal(fields.times())
	swab = result.Registration
	specimen = slices.Concat(swab[:len(swab)-1], []byte(`,"alone_at":`), times, []byte("}"))
	// alone_at is sent only with a single swab that will be stored. A pool always holds other people, and a check
	// cannot tell a new use of a tube from its last use.
	if isSingleSwab(swab) && !s.checks {
		swab = specimen
	}
	return specimen, swab
}

// chosenTube is the province's choice for a row.
type chosenTube struct {
	code  string // empty for a result whose number is ambiguous
	waits bool   // the row is a result, and its code has a site's suffix and no swab
}

// chosenTubes are by row number.
type chosenTubes map[int]chosenTube

// chooseTubes returns the tube of each row. It returns nil if the numbers stay as they are.
func (s *sender) chooseTubes(ctx context.Context, n numbering, specimens *batch) (chosenTubes, *sendError) {
	if !n.mayChangeNumbers() || len(specimens.rows) == 0 {
		return nil, nil
	}
	var chosen struct {
		Tubes   []string
		Waiting []int
	}
	request := nucleicapi.ChooseTubes(nucleicapi.ChooseTubesParams{Numbers: n.Numbers}, nucleicapi.ChooseTubesRequest{}).Request()
	if s.path != registrationsPath {
		request = nucleicapi.ChooseResultTubes(nucleicapi.ChooseResultTubesParams{Numbers: n.Numbers, Site: n.Site}, nucleicapi.ChooseResultTubesRequest{}).Request()
	}
	request.Body, request.Prefer = specimens.body(), s.firstCarrier(specimens) // the rows are encoded already
	res, err := s.try(ctx, request)
	if err != nil {
		return s.tubesAfterFailure(ctx, n, specimens, sendErrorOf(err))
	}
	if res.Decode(&chosen) != nil || len(chosen.Tubes) != len(specimens.rows) {
		return nil, &sendError{Code: string(problem.Unavailable), Message: "the answer has no code for each tube", where: res.Carrier}
	}
	tubes := chosenTubes{}
	for i, row := range specimens.rows {
		tubes[row.Number] = chosenTube{code: chosen.Tubes[i], waits: slices.Contains(chosen.Waiting, i)}
	}
	return tubes, nil
}

// tubesAfterFailure never guesses a suffix, because only the province knows which swabs it holds under their printed
// numbers. If the province lacks the route, own numbers wait in the spool and other numbers stay as they are.
func (s *sender) tubesAfterFailure(ctx context.Context, n numbering, specimens *batch, failure *sendError) (chosenTubes, *sendError) {
	lacksRoute := failure.Code == string(problem.NotFound)
	switch {
	case lacksRoute && n.Numbers == profile.Own:
		return nil, &sendError{
			Code: "upgrade_awaited", where: failure.where,
			Message: "a site's own specimen numbers cannot be sent until the operator has upgraded the province",
			Fix:     "ask the operator to finish the upgrade; the rows wait in the spool",
		}
	case lacksRoute:
		return nil, nil
	case failure.kind != failureBadRows:
		return nil, failure
	case len(specimens.rows) == 1: // sending the row reports what is wrong with it
		return nil, nil
	}
	tubes := chosenTubes{}
	for _, half := range specimens.halves() {
		chosen, sendErr := s.chooseTubes(ctx, n, half)
		if sendErr != nil {
			return nil, sendErr
		}
		maps.Copy(tubes, chosen)
	}
	return tubes, nil
}

// inTubes returns a copy of the batch whose rows have these codes, by row number.
func (b *batch) inTubes(tubes chosenTubes) *batch {
	moved := *b
	moved.rows = slices.Clone(b.rows)
	for i := range moved.rows {
		row := &moved.rows[i]
		if tube := tubes[row.Number].code; tube != "" {
			row.JSON = bytes.Replace(row.JSON, tubeField(tubeOf(row.JSON)), tubeField(tube), 1)
		}
	}
	return &moved
}

func tubeField(code string) []byte {
	quoted, _ := json.Marshal(code)
	return append([]byte(`"tube":`), quoted...)
}
