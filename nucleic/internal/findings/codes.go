package findings

import "qianma/cluster/machine"

// The codes that this package defines.
const (
	Counted         = "counted" // with Accepted
	UnknownDisease  = "unknown_disease"
	UnknownTest     = "unknown_test"
	InvalidValue    = "invalid_value"
	WrongUnit       = "wrong_unit"
	ValueOutOfRange = "value_out_of_range"
	Conflict        = "finding_conflict"  // with Conflicts
	Unmatched       = "finding_unmatched" // with Accepted
	Stands          = "finding_stands"
	SwabCounted     = "swab_counted"
	DiseaseNeeded   = "disease_needed"
	SwabAmbiguous   = "swab_ambiguous"
	TubeShared      = "tube_shared" // with Conflicts

	ReportCounted      = "report_counted"
	SwabOfOtherDisease = "swab_of_other_disease"
)

// Refusals has the message and the advice for each code.
var Refusals = []machine.Refusal{
	{Code: Counted, Message: "the row is only counted, and nobody's code changes: its disease has no outbreak now, or the row is from over 30 days before it", Fix: "nothing; if an outbreak is declared, send its swabs and results again"},
	{Code: UnknownDisease, Message: "no such disease is published here; the row was not stored", Fix: "send an id that GET /v1/tests lists, or leave the disease out for COVID-19"},
	{Code: UnknownTest, Message: "this test of this disease is not published here; the row was not stored", Fix: "send only the tests that GET /v1/tests lists; results of COVID-19 go to /v1/results"},
	{Code: InvalidValue, Message: "the value is not a number such as 28.1, >40 or 1:160, or the test is published without a number", Fix: "send the value in one of these forms, or leave it out"},
	{Code: WrongUnit, Message: "the unit is not one that is published for this test", Fix: "convert the value into the unit that GET /v1/tests names, or leave it out"},
	{Code: ValueOutOfRange, Message: "the value lies outside the range that is published for this test", Fix: "check the value and its decimal point; GET /v1/tests has the range"},
	{Code: Conflict, Message: "another report of this test of the tube has a different outcome, or the tube was tested before its swab was taken", Fix: "have the lab that is wrong send its report again as corrected or withdrawn, with a later reported_at"},
	{Code: Unmatched, Message: "the finding is kept, and counts for nobody yet: by its time of testing it is about no swab that is registered in the tube", Fix: "check tested_at; register the swab if the barcode was used again; send a rerun as corrected"},
	{Code: SwabCounted, Message: "a swab of this tube was only counted, so the report could count for the wrong people under its barcode; the row was not stored", Fix: "have the booth send the tube's swabs again, for this disease; if one cannot be sent and is not in the tube, have it rebind the tube's last swab to the same person; then send this row again; to amend a report that is kept, state its time of testing"},
	{Code: ReportCounted, Message: "the barcode may have been used twice, and a report that separates the samplings or amends this report was not stored; the row was not stored", Fix: "send the barcode's corrections and withdrawals again, and then its other reports, the oldest first; if an earlier tube has none that can be kept, have the booth void its swabs; if the tube only filled slowly, have the booth rebind its last swab to the same person; then send this row again"},
	{Code: SwabOfOtherDisease, Message: "the swabs in this tube are registered only for another disease, so a result of COVID-19 would miss their people and could reach others; the row was not stored", Fix: "have the booth register the swabs for COVID-19 too, and send this row again; to amend a result that is kept, state its time of testing"},
	{Code: DiseaseNeeded, Message: "the swab was counted before, and its tube is sealed, full or holds another pool; the row was not stored", Fix: "send it again with the disease that it is tested for, as GET /v1/tests lists it"},
	{Code: TubeShared, Message: "the swab is kept, but its barcode belongs to a tube that is full, sealed or holds another pool; a positive may count for everybody in it", Fix: "void a swab that was scanned by mistake; if the barcode was used again, have the lab send the earlier tube's report first"},
	{Code: SwabAmbiguous, Message: "it is not clear which of the person's swabs under this barcode is meant; nothing has changed", Fix: "send the correction again with the sampled_at of a swab for another disease, or without it for a swab for COVID-19"},
	{Code: Stands, Message: "the row would take a finding that is not negative away from somebody; nothing has changed", Fix: "check tube and times; have the lab withdraw the finding, send this row again, and have the lab report again"},
}

// Codes that package rules has for the same causes.
const (
	malformed           = "malformed"
	alreadyCorrected    = "already_corrected"
	nothingWithdrawn    = "nothing_withdrawn"
	poolMismatch        = "pool_mismatch"
	positiveStands      = "positive_stands"
	registrationUnknown = "registration_unknown"
	registrationVoided  = "registration_voided"
	resultSuperseded    = "result_superseded"
	tubeCrowded         = "tube_crowded"
	tubeFull            = "tube_full"
	tubeUnregistered    = "tube_unregistered"
	withdrawalUnclear   = "withdrawal_unclear"
)
