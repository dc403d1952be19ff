package rest

import (
	"maps"
	"slices"

	"qianma/cluster/problem"
	"qianma/display/rules"
)

// Codes of rows that handlers refuse before the rules see them.
const (
	CodeWhoMissing      = rules.CodePerson
	CodeWhoTwice        = "person_twice"
	CodeInvalidPerson   = "invalid_person"
	CodeInvalidDocument = "invalid_document"
	CodeInvalidFact     = "invalid_fact"
	CodeNameOrPhone     = "invalid_name"
	CodeSymptoms        = rules.CodeSymptoms
	CodeDoubtful        = "doubtful"         // accepted; the document's number is to be compared
	CodeNumberMasked    = "number_masked"    // accepted; a text had a resident number
	CodeAppealPassedUp  = "appeal_passed_up" // accepted; the office above decides
	CodeReferenceClosed = rules.CodeReferenceClosed
	CodeEventDecided    = "event_decided"
	CodeEventJoined     = "event_joined"
	CodeEnding          = "ending_invalid"
	CodeTestUnknown     = "test_unknown"
	CodeJoinUnknown     = "join_unknown"

	CodeRestrictionUnknown = "restriction_unknown"
	CodeOutdated           = "proposal_outdated"
	CodeStillRestricted    = "still_restricted" // accepted; something else keeps the person from plain green
	CodeStillJoined        = "still_joined"     // accepted; another join connects the parted documents
	CodeColourUnknown      = "colour_unknown"   // accepted; it is not known whether the person is green now

	CodeDivisionUnknown = "division_unknown"

	CodeCountyUnknown      = "county_unknown"   // accepted; the resident is entered under the clerk's county
	CodeTownshipUnknown    = "township_unknown" // accepted; the resident is entered under the county
	CodePhoneShortened     = "phone_shortened"  // accepted; only the first numbers of the cell are kept
	CodeGuardianUnread     = "guardian_unread"  // accepted; the resident is entered without the guardian
	CodeOwnApplication     = "own_application"  // accepted; the removed resident keeps their own application
	CodeResidentRestricted = "resident_restricted"

	CodeListClosed    = "list_closed"
	CodeTerritory     = "out_of_territory"
	CodeChanged       = "changed"            // accepted; something else was in force under the reference
	CodeAlready       = "already_restricted" // accepted; the person is under this level for another reason
	CodeBelowRules    = "below_rules"        // accepted; the rules give the cause a graver level
	CodeListedTwice   = "listed_twice"       // accepted; the list has another row of the person
	CodeOutsidePeriod = "outside_period"     // accepted; the row has ended, or has not begun
	CodeCellUnread    = "cell_unread"        // accepted; an earlier edition's term counts in place of a cell
	CodeLeftOver      = "terms_left_over"    // accepted; a new case has the days or tests of its earlier reason
	CodeEndKept       = "end_kept"           // accepted; a new exposure has the end of an earlier one
	CodeBeginsAgain   = "begins_again"       // accepted; it returns to an earlier reason or names another case, with a new term
	CodeCaseCorrected = "case_corrected"     // accepted; it names another case, and is taken as the same contact
	CodeAlreadyEnded  = "already_ended"      // accepted; time or tests have ended it, and it does not begin again
	CodeNoCovidHere   = "outside_outbreak"   // accepted; the restricting office has no outbreak of COVID-19
	CodeHomeUnknown   = "home_unknown"       // accepted; the province has no such county as the row names
	CodeHandedOver    = "handed_over"        // accepted; the row waits on a list of the county where the person lives
	CodeAdded         = "added"              // accepted; the row joins what is in force under its reference, which stays
	CodeListWaits     = "list_waits"         // accepted; the person is a row of a list that is not approved yet
	CodeStillListed   = "still_listed"       // accepted; the list has the person under a joined document too
	CodeTakenOff      = "taken_off"
	CodeSuperseded    = "list_superseded"
	CodeContactOver   = "contact_expired"
	CodeContactAhead  = "contact_in_future"
	CodeRowsDiffer    = "rows_differ"
	CodeNotRestricted = "not_restricted"
	CodePhone         = "invalid_phone"
)

// words is what happened, and what to do about it.
type words struct{ message, fix string }

// table has the message and fix of each code above. Kinds of fact declare their own. Codes are stable, but
// the wording may change at any time.
var table = map[string]words{
	CodeWhoTwice:        {"both a person and a document are sent", "send one of them"},
	CodeInvalidPerson:   {"the person is not a pseudonym of this system", "send the person as answers of this system give it, or send the document instead"},
	CodeInvalidDocument: {"the document cannot be read", "check kind and number"},
	CodeInvalidFact:     {"that is not the id of a fact", "send it as answers of this system give it: f_ and 26 characters"},
	CodeNameOrPhone:     {"the name is missing or too long, or the telephone number is", "send a name of at most 150 characters and a number of at most 32"},

	CodeDoubtful:        {"the document's number is doubtful: its check digit, its birth date or its kind cannot be right", "compare it with the document; a spreadsheet makes zeros of the last digits. If it is wrong, release this restriction and impose it on the right number"},
	CodeNumberMasked:    {"a text had an ID number, which was masked before it was stored", "other offices read this text: write a case number instead"},
	CodeAppealPassedUp:  {"the person lives in another county, so the appeal stays open, and goes with your reason to the office above", "nothing is needed; that office answers it"},
	rules.CodeReplaced:  {"a newer restriction under this reference was approved first, and holds instead from its beginning", "GET /v1/restrictions shows which; if this one is right, propose it again under a new Idempotency-Key"},
	CodeEventJoined:     {"a linked document has this event already; nothing was done", "send it under the document that GET /v1/restrictions shows as linked, and under this document again if they are unlinked"},
	CodeEventDecided:    {"two people have decided about this event otherwise than the rule, or under a linked document; nothing was done", "have an officer propose the change; give a new event its own evidence or a later from, and a correction the scope and reference of the row that it corrects"},
	CodeReferenceClosed: {"what was imposed under this reference has been released", "if the person is to be restricted again, send a reference of its own"},
	CodeEnding:          {"the tests that end the restriction cannot be read", "send 1 to 10 negatives, at most 336 hours apart"},
	CodeTestUnknown:     {"no positive or contradictory test of this person in this tube is known here", "send tube and sampled_at exactly as GET /v1/record shows them, or leave sampled_at out; a result of a moment ago is on its way"},
	CodeJoinUnknown:     {"these two documents are not linked here", "GET /v1/joins shows what is"},

	CodeRestrictionUnknown: {"a restriction that is named is not known here, so it is not known whose it is", "check the id with GET /v1/restrictions; if it was imposed at the other carrier a moment ago, try again in a minute"},
	CodeOutdated:           {"what the proposal is about has changed since it was made; nothing was done", "refuse it, and have it proposed again"},
	CodeStillRestricted:    {"it is in force, and something else still restricts the person", "GET /v1/record shows what does, and whose it is"},
	CodeStillJoined:        {"the unlinking is in force, and the two documents still count as one person: another link connects them", "GET /v1/joins shows each document's links; remove any other link that is wrong"},
	CodeColourUnknown:      {"it is in force; the person's colour is not known, because their tests or restrictions cannot be read now", "look at GET /v1/record before telling them that they are free"},

	CodeDivisionUnknown: {"the province has no county with this code; nothing was done", "correct the code; a new county or zone is known once it has an officer or approver"},

	CodeCountyUnknown:      {"the province has no county of this name or code, so the person is entered under your own", "write the county's name or code of today; if the person lives in another county, remove them"},
	CodeTownshipUnknown:    {"the county has no township of this name, or several, so the person is entered without it", "write the township's name of today, or give its nine-digit code as the division, and send the row again"},
	CodePhoneShortened:     {"the telephone cell has over 32 bytes, so only the whole numbers that fit are kept", "nothing needs to be done if the first number reaches the person"},
	CodeGuardianUnread:     {"the guardian's document cannot be read, so the person is entered without a guardian", "correct the guardian's number, and send the row again"},
	CodeOwnApplication:     {"the person has applied in this county, and a register does not remove an application: rounds still count them", "if they have moved, have them change their home; if they have died, withdraw the application with POST /v1/corrections"},
	CodeResidentRestricted: {"the person is restricted or positive, and an office may need their name and telephone; they stay in the register", "send the row again when nothing colours their code"},

	CodeListClosed:    {"the list takes no more rows: it is approved or withdrawn, or has waited for seven days", "open its next version with POST /v1/lists, under the same reference"},
	CodeTerritory:     {"the person lives outside the territory of the list", "hand the row to the division where the person lives"},
	CodeChanged:       {"the person is under this reference already, and this row changes it", "once the list is approved this row replaces the earlier ones, also where it is less strict; if those are to hold too, send the whole file again"},
	CodeAlready:       {"the person is restricted as strictly for another reason already", "each reason ends by itself; if this row is to replace the other, that one's office has to release it"},
	CodeBelowRules:    {"the row's level is lower than the one that the rules give its reason", "if the level is the colour that the person had before, withdraw the list and send it without levels"},
	CodeListedTwice:   {"the person stands on this list more than once", "nothing needs to be done: the higher level and the later end count. While the list waits, qianma list withdraw LIST --person takes a person's rows back"},
	CodeNoCovidHere:   {"this office's territory has no outbreak of COVID-19, so the restriction changes the person's colour only if an outbreak elsewhere covers them", "check the person's code; to restrict them, declare an outbreak here (qianma outbreak declare), or ask the office that has the outbreak"},
	CodeOutsidePeriod: {"time or tests have ended the row, or it has not begun, so it does not restrict the person now", "if its days are those of a stay, a journey or an earlier code, withdraw the list and send it without from and until (--ignore HEADER)"},
	CodeCellUnread:    {"a day or condition of the row cannot be read, so that of the earlier version stays, and may free the person too early", "if it has changed, send the file again with the whole day, such as 2022-03-08; for days as well as tests, write 两次阴性 and the first day of the tests in a column negatives_after"},
	CodeLeftOver:      {"the person has become a case, and the row still has the colour, beginning, end or tests of their earlier reason; those cells do not count", "if they are meant for the case, impose it as a single restriction"},
	CodeEndKept:       {"the row tells of a new or higher-risk exposure, and still has the end of the earlier one: it ends then, before the rules would end it", "unless that is meant, correct or empty the cell and send the file again"},
	CodeBeginsAgain:   {"the person had this reason under this reference before, and another since or for a case that the table no longer names; the row begins a new term, also where they had been freed", "if the version in between was a mistake, take the person off this list and withdraw that version; if it is the same case, take them off and write it as before"},
	CodeCaseCorrected: {"the row names another case than before, and is taken as the same contact: it keeps that term, also one that has ended, and ends with an appeal against that contact", "if it is a further contact, withdraw this list, keep the old row in the table and add one for the new case"},
	CodeAlreadyEnded:  {"the person's restriction under this reference has ended, and a version does not begin it again", "to restrict the person again, state from or a later last contact, or send a list with a reference of its own"},
	CodeHomeUnknown:   {"the province has no county with this code, so the person is followed up as if the row named none", "correct the code in the next version; a new county or zone is known once it has an officer or approver"},
	CodeHandedOver:    {"the person lives outside the territory of the list, so the row waits on a list of their own county", "nothing needs to be done: that county approves it, and the list shows whether it has"},
	CodeAdded:         {"the row is added to the person's restrictions under this reference, which stay in force: the higher level and the later end count", "if this row alone is to count, send it in the file of a new version; a contact with another case takes a release"},
	CodeListWaits:     {"the person is on the list now, which waits: it restricts nobody until a second person approves it", "have an approver of its office approve the list; qianma list show LIST says how"},
	CodeStillListed:   {"the rows of one document are taken off the list, which still has the person under a linked document", "if the person is not to be restricted, take that document off too"},
	CodeTakenOff:      {"this person was taken off the list, and neither its file nor its fixed rows put them back", "nothing needs to be done; to restrict the person after all, send them in a file of their own, under the same reference"},
	CodeSuperseded:    {"a later version, sent with release 0.2, rests on the rows of this list", "withdraw the later version first, or release the people who are missing from it"},
	CodeContactOver:   {"the time that the rules give this reason has run out since the last contact, so the row changes nothing", "check the day of the last contact; to restrict the person all the same, state until. Whom an earlier version restricts stays so until released"},
	CodeContactAhead:  {"the last contact lies in the future", "check the day of the last contact"},
	CodeNotRestricted: {"nothing that is meant restricts this person", "GET /v1/restrictions shows what does, and whose it is"},
	CodeRowsDiffer:    {"the list has another number of rows than the approval says", "look at the list again and approve the number that it has"},

	CodePhone: {"the telephone number is missing, or is none", "send 5 to 20 digits"},
}

// problems has a ready problem for each code, so that a refusal under load allocates nothing.
var problems = func() map[string]*problem.Problem {
	out := make(map[string]*problem.Problem, len(table))
	for code, w := range table {
		out[code] = problem.New(problem.Code(code), w.message, w.fix)
	}
	kinds := rules.Table()
	for _, code := range kinds.Codes() {
		out[code] = kinds.Explain(code)
	}
	return out
}()

// Explain returns the shared problem for a code, or nil if the code is unknown.
func Explain(code string) *problem.Problem { return problems[code] }

// Codes returns all codes that Explain knows, sorted.
func Codes() []string { return slices.Sorted(maps.Keys(problems)) }
