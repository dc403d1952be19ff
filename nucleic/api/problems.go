package api

import (
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/rules"
)

// Codes of rows that the API refuses before the rules see them.
const (
	personMissing   = "person_missing"
	personTwice     = "person_twice"
	invalidDocument = "invalid_document"
	wrongKind       = "wrong_kind"
	notNucleicAcid  = "not_nucleic_acid"
	numberAmbiguous = "number_ambiguous"
	otherPatient    = "other_patient"
	heldBySender    = "held_by_sender"
	otherKind       = "other_kind"
	unknownList     = "unknown_worklist"
	invalidHours    = "invalid_hours"
	invalidLimit    = "invalid_limit"
	invalidAfter    = "invalid_after"
	invalidDay      = "invalid_day"

	// The remark of a rejected row that has become a task.
	positiveHeld = "positive_held"

	// Warnings on accepted rows whose document number is doubtful (identity.Flags).
	checkDigit = "check_digit"
	birthDate  = "birth_date"
)

// explanation says what happened, and what to do about it.
type explanation struct{ message, fix string }

// explanations holds the text of every code of this subsystem. Codes are stable; the texts may be improved at any time.
var explanations = map[string]explanation{
	rules.Malformed:        {"the row is not one of this system's facts", "build it from nucleic.proto, or send JSON"},
	rules.InvalidTube:      {"the tube's code is missing or not 4 to 32 letters, digits or hyphens", "scan the barcode on the tube again"},
	rules.InvalidPerson:    {"the person is not a pseudonym of this system", "send the person as answers of this system give it, or send the document instead"},
	rules.InvalidPool:      {"the pool is not one of 1, 5, 10, 20 or household", "send the number of swabs the tube is made for; larger pools do not exist, because a pool is never pooled again"},
	rules.InvalidSite:      {"the site is missing, longer than 64 bytes or not printable", "send the site's id as it was opened"},
	rules.InvalidName:      {"the site's name is longer than 128 characters or not printable", "shorten it"},
	rules.InvalidDivision:  {"the division is not a code of 6 to 12 digits", "send the GB/T 2260 code, such as 520115, or leave it out"},
	rules.InvalidChannel:   {"the channel is not one of code, id_card, manual or offline", "send how the person was read, or leave it out"},
	rules.InvalidOperator:  {"the operator is missing, longer than 64 bytes or not printable", "send the operator's number, never a name"},
	rules.InvalidDevice:    {"the device is longer than 64 bytes or not printable", "send the device's number, or leave it out"},
	rules.InvalidLab:       {"the lab is missing, longer than 64 bytes or not printable", "send the lab's id"},
	rules.InvalidBox:       {"the box's code is missing, longer than 64 bytes or not printable", "scan the barcode on the box again"},
	rules.InvalidRevision:  {"the revision is not between 1 and 1000", "send 1 for a first report and one more for each later one"},
	rules.InvalidOutcome:   {"the outcome is not one of negative, positive, inconclusive or invalid", "send one of these words"},
	rules.InvalidStatus:    {"the status is not one of final, corrected or withdrawn", "send one of these words, or leave it out; do not send a preliminary result"},
	rules.InvalidMethod:    {"the method is longer than 64 bytes or not printable", "shorten it, or leave it out"},
	rules.InvalidReason:    {"the reason is missing, longer than 500 characters or not printable", "say in one sentence why this is corrected, without any name"},
	rules.InvalidCount:     {"the count is more than one tube can hold", "count the swabs again, or leave the count out"},
	rules.TimeMissing:      {"a time is missing", "send every time that is not optional, such as 2022-01-19T08:30:00+08:00"},
	rules.TimeTooOld:       {"a time lies before December 2019", "check the date that was typed"},
	rules.TimeInFuture:     {"a time lies more than 10 minutes in the future", "check the date that was typed and the clock of the device"},
	rules.SampledInFuture:  {"the sampling time lies more than 10 minutes in the future", "check the clock of the booth's device"},
	rules.SampledTooOld:    {"the sampling time lies before December 2019", "check the date that was typed"},
	rules.TimesOutOfOrder:  {"the times contradict one another: a tube is received, then tested, then reported", "check the three times with the lab"},
	rules.PoolOfPools:      {"a tube cannot be filled from other tubes: a pool is never pooled again", "open one tube for each group of people, and test it by itself"},
	rules.ReceptionOfWhat:  {"a reception is of tubes or of one box, never of both or of neither", "send either tubes or box"},
	rules.CorrectionOfWhat: {"it is not clear what the correction voids", "send a person (or document) to void a registration, or a revision to void a result, not both"},

	rules.SampledAfterTest: {"the swab was taken after the tube was tested", "check that this tube was not used twice; void the registration or the result that is wrong"},
	rules.TestedBeforeSwab: {"the tube was tested before a swab in it was taken", "check that this tube was not used twice, and the clocks of booth and lab; void what is wrong"},
	rules.ResultConflict:   {"another result of this tube and revision has a different outcome", "ask the lab which is right, then void the wrong one with a correction or report a higher revision"},

	rules.TubeUsedAgain:     {"the tube was tested before, too long ago for one use: its number may have come again. A result that is not negative holds the earlier people until that is settled", "register who was swabbed into it since, and the result is theirs; if it is about the earlier swabs, report it with a higher revision. GET /v1/tubes shows both"},
	rules.ResultSuperseded:  {"the result is kept and does not count: its lab has corrected or withdrawn it in a report that is not older, or a higher revision stands", "nothing, if that is right; if this result is the newer one, send it as corrected, with a later reported_at"},
	rules.PositiveStands:    {"the withdrawal retracted a result, and a positive of this tube still counts", "nothing, if that is right; else the lab that reported the positive withdraws it, with outcome positive and its tested_at"},
	rules.PositiveWithdrawn: {"the withdrawal states no outcome, and retracts a positive, which then restricts nobody", "if that is not meant, send the positive again as corrected, with its tested_at and a new reported_at"},
	rules.NothingWithdrawn:  {"the withdrawal is kept, but retracts nothing: no result of this lab and test counts here that was reported before it, or only a higher-risk result, such as a positive, which still counts", "compare tube, lab, outcome and times with the result; if that is still to come, it will not count"},
	rules.CorrectionUnclear: {"by its time of testing this corrects nothing: the tube was used again after the lab's last result", "send it with tested_at of the result that it corrects; if it is about the new swabs, send it as final"},
	rules.NothingCorrected:  {"the result counts for the tube's new swabs, and the lab's result of the use before stands", "if it is to correct that one, withdraw it, and send it with tested_at of that result"},
	rules.UseUnclear:        {"the barcode seems to be on more than one tube, and the row's times do not say which it is about; it is not kept", "send a rerun as the next revision, with tested_at of its tube's first result, whichever lab reported that, and without received_at. Send the newest tube's first result as final with revision 1 and its own received_at, and its revisions once its swab has arrived. If an earlier tube has no result, have its people swabbed again"},
	rules.ReceptionDiffers:  {"this result is held already, for another tube with this barcode than received_at says; nothing has changed", "if the held one is wrong, void it first (POST /v1/corrections); then send this row with the next revision and a later reported_at"},
	rules.UseInDoubt:        {"the result counts, but perhaps for the wrong people: the barcode seems to be on more than one tube, and the row's times do not say which it is about. The county has a task", "see its use in GET /v1/tubes/{tube}; if that is wrong, void it and send the next revision with tested_at of the right tube's first result; if that has none, tell the county"},
	rules.OtherSwabsVoided:  {"the person had several swabs under this barcode, and a correction voids all of them", "look at the tube; send a swab that was right again, with revision one higher"},
	rules.WithdrawalUnclear: {"it is not clear which result is withdrawn, so none is", "send it again with tested_at of the result and reported_at of the withdrawal"},
	rules.UpgradeUnfinished: {"not every process of the province knows other diseases or corrected and withdrawn results yet, or changes that wait for a second person", "finish the upgrade of both carriers, then send it again; the lab that has the tube may send a higher revision, or a correction that voids its result"},
	rules.TubeUnregistered:  {"the result was accepted, but nobody is registered in this tube here", "compare the tube's code with its label (a spreadsheet drops leading zeros), and report under the right one; if another site took the swab, name that site or the patient; if the registration is still to come, nothing needs doing"},
	rules.TubeUnknown:       {"nobody has registered into this tube or opened it here", "scan the tube again; if it was registered at the other carrier a moment ago, try again in a minute"},
	rules.TubeFull:          {"the tube already holds as many people as its pool allows", "take the next tube for this person"},
	rules.TubeSealed:        {"the tube is sealed", "take the next tube; a swab taken before the seal and kept without network is sent with channel offline"},
	rules.TubeCrowded:       {"more has been recorded of this tube than of any real one", "take another tube, and tell operations its code"},
	rules.SwabUnclear:       {"this person is in the tube already, swabbed more than an hour from this time; the row was not stored", "if the barcode was used twice, send the row again once the earlier sampling has its result; to correct the time, rebind the swab to its own person"},
	rules.PoolMismatch:      {"the tube is in use for another pool", "send the pool the tube was opened for, or take another tube; to correct the pool of a swab, rebind it to its own person, with a pool that holds everybody in the tube"},
	rules.CountMismatch:     {"the number of swabs counted is not the number of people registered", "find the registration that is missing or too many, then seal; or seal without a count"},
	rules.BoxFull:           {"the box already holds 1000 tubes", "take the next box"},
	rules.RegistrationVoid:  {"this registration was voided by a correction", "if the person's swab is in the tube after all, send the row again with revision one higher"},
	rules.RevisionUnclear:   {"the row has a higher revision than a swab of this person that counts under this barcode on another day", "if it is a new swab, send it with that swab's revision; to move that swab, send a correction with rebind and sampled_at"},
	rules.RegistrationNone:  {"this person is not registered in this tube here", "check tube and person; if it was registered at the other carrier a moment ago, try again in a minute"},
	rules.ResultVoid:        {"this result was voided by a correction", "report again with a higher revision"},
	rules.ResultNone:        {"this tube has no such result here", "check tube, revision, lab and outcome"},
	rules.ResultAmbiguous:   {"the tube has several results of this revision", "name the lab, the outcome, the status and tested_at of the one to void"},
	rules.AlreadyCorrected:  {"this registration was corrected before, in another way", "look at the tube, and correct the person who is bound now"},
	rules.RebindWithoutBind: {"a result cannot be given to another person", "leave rebind out; to move a swab, correct the registration"},

	rules.AwaitsApproval:   {"waits for a second person, and is not in force: it changes a result or a row that is not the sender's alone", "have an approver of the county see to it (qianma access waiting); GET /v1/approvals?mine=true says what became of it"},
	rules.InvalidDecision:  {"a proposal is approved, refused or withdrawn, and not two of these", "send either refuse with a reason, or withdraw, or neither"},
	rules.ProposalEnded:    {"the proposal waits no longer: it was decided, or has expired", "GET /v1/approvals/{proposal} says what became of it; send the change again, under a new key, if it is still wanted"},
	rules.ProposalOutdated: {"the tube has changed, so the proposal would no longer do what it shows; nothing was approved", "refuse it, and have the change sent again"},
	rules.OwnProposal:      {"nobody approves what they proposed, or a change of a tube that they had a part in", "have another approver approve it"},

	positiveWithoutSwab: {"the result was accepted and is POSITIVE, but nobody is registered in this tube here, so nobody is restricted or called", "compare the tube's code with its label now (a spreadsheet drops leading zeros). If it is wrong, report under the right code and withdraw this result; if another site took the swab, send the row again with that site or the patient; otherwise ask the site to upload its swabs"},

	numberAmbiguous: {"several specimens have this number, and the row does not single one out, so it counts for nobody", "send it again with the document of a person in the tube (in a file: a column 身份证号); the swab's site (送检单位) is enough only if that site has not used the number on another day; if the row has the document already, ask the site to register the swab under a new number"},
	otherPatient:    {"the patient whom the row names has no swab under this number, and other people do, so it counts for nobody", "compare the number and the patient's document with the label; if both are right, have the site upload or correct the swab, and send the row again"},
	heldBySender:    {"the sender has marked the row as held, so it counts for nobody", "mend the row, and send it again without held"},

	invalidDay:      {"day is not a date", "send one such as day=2026-03-12, or leave it out for today"},
	personMissing:   {"the row says neither person nor document", "send one of them"},
	personTwice:     {"the row says both person and document", "send one of them"},
	invalidDocument: {"the document cannot be read", "check kind and number"},
	checkDigit:      {"the row was accepted, but the document's check digit does not fit its number", "compare the number with the document; if it was typed wrong, give the swab to the right number with a correction"},
	otherKind:       {"the number is that of another kind of document, so the swab would not count for its holder; it was not stored", "send residence_permit for a number that begins with 810000, 820000 or 830000, foreign_permanent if it begins with 9, and resident for an identity card"},
	birthDate:       {"the row was accepted, but the document's number names a birthday that no calendar has", "compare the number with the document; if it was typed wrong, give the swab to the right number with a correction"},
	wrongKind:       {"the fact is not of the kind this endpoint takes", "send registrations and results to their own endpoints"},
	notNucleicAcid:  {"the method says that this is a test for antigen or antibodies; only a nucleic-acid test counts", "leave the row out, and swab whoever was positive for a nucleic-acid test; if it is one, name its method, such as RT-PCR"},
	unknownList:     {"there is no such worklist", "ask for results-without-registration, registrations-without-result, conflicts, packed-not-received or positives-taken-back"},
	invalidHours:    {"hours is not a whole number from 0 to 8760", "send how long an entry must have waited, such as hours=24"},
	invalidLimit:    {"limit is not a whole number from 1 to 1000", "send how many entries a page has, such as limit=100"},
	invalidAfter:    {"after is not a place in this worklist", "send the value of next from the page before"},
}

// problems holds a ready-made problem for each code, so that a refusal under load allocates nothing.
var problems = func() map[string]*problem.Problem {
	out := make(map[string]*problem.Problem, len(explanations))
	for code, w := range explanations {
		out[code] = problem.New(problem.Code(code), w.message, w.fix)
	}
	for _, r := range slices.Concat(retention.Refusals, findings.Refusals) {
		out[r.Code] = problem.New(problem.Code(r.Code), r.Message, r.Fix)
	}
	return out
}()

// explain returns the problem for a code, or nil for an unknown code.
func explain(code string) *problem.Problem {
	if id, waits := rules.Awaited(code); waits {
		p := problem.New(rules.AwaitsApproval, "waits for a second person, and is not in force until "+id+" is approved",
			"have an approver of the county send POST /v1/approvals, or run: qianma access approve "+id).With("proposal", id)
		if strings.HasSuffix(code, rules.OtherSwabsVoided) {
			p = p.With("remark", rules.OtherSwabsVoided)
			p.Message += " (" + problems[rules.OtherSwabsVoided].Message + ")"
		}
		return p
	}
	return problems[code]
}
