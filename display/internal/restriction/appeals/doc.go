// Package appeals accepts citizens' appeals and officers' answers.
//
// An appeal objects to restrictions, test results, measures for other diseases, or a link between
// documents. The appellant is the person concerned; the filer is whoever sent the appeal. An acceptance
// is an answer in the appellant's favour, and needs an approver. Package restriction defines event,
// reference and edition (version).
//
// For example:
//
//	Mon  A list restricts a person as a close contact of case A.
//	Tue  The person appeals. The appeal stores the id of Monday's row.
//	Wed  The list's next edition repeats that row under a new id, and adds a contact with case B.
//	Thu  An officer accepts the appeal, and an approver approves the acceptance.
//
// The acceptance releases Wednesday's row about case A, because that row continues the appealed event.
// The contact with case B is another event, and stays in force. history.go makes this distinction.
//
// An appeal concerns only what restricted the person when it was filed. Only the office to which it is
// assigned, or a higher office, can answer it. Nothing is lifted unless the acceptance takes effect. An
// appeal is stored under the appellant's document, and does not affect a document that has been unlinked
// from it.
//
// These rules describe `enforce` mode.
//
// # What an appeal covers
//
// An appeal against a restriction covers its event in every version of the reference, under any linked
// document. `against` lists the rows. It also covers:
//
//   - Rows on the same list with the same reason, and secondary-contact rows next to a close contact,
//     unless their `from`, case or last contact differs.
//   - For a restriction without a reference, its copies (package restrictions) that are in force at filing,
//     and a rule service's copies that start before the acceptance is proposed.
//
// A copy is not covered if it was repeated with another reference, or came after the release. Copies with
// different starts are separate events if they start a day or more apart, if the later copy's `from` is
// five minutes or more from when it was sent, or if the appealed row has ended.
//
// An appeal does not cover these other events:
//
//   - A row with a later start, for the same reason or an exposure. An officer's single restriction must
//     also have other evidence or another lead, unless it is a new event (package references) or updates a
//     rule service's later event.
//   - A rule service's later row with its own evidence, or its copy sent after the appeal with a later
//     `from`.
//   - Any row with other evidence and an earlier start.
//   - A row with another reason, unless it is lower in risk and replaced the appealed row, or is a
//     lower-risk exposure with the same start.
//   - An earlier event or higher-risk exposure that the appealed row replaced. It returns if the mistaken
//     version is withdrawn. Otherwise, send it again with its dates under a new reference.
//   - A row that was handed to another county and approved there.
//
// Acceptance releases the event even if it has ended or been replaced, but not if its list was withdrawn. A
// list that repeats the event gets `reference_closed`. The list can still add a new contact, another
// reason, or a `from` after the acceptance. A single restriction needs a new reference.
//
// An appeal against a `tube` covers the results that existed at filing (package restrictions). `sampled_at`
// selects one sampling. If the person has no county, the swab's county answers.
//
// # Handling appeals
//
//   - A person can have eight open appeals, and can withdraw them. The text is stored encrypted. The phone
//     names no cases, so two contacts from one day look alike.
//   - Appeals are listed urgent first, then oldest first. Passing an appeal to its current office is a
//     `duplicate`, and does not extend the deadline.
//   - The person and their representatives cannot answer, and whoever filed the appeal cannot approve its
//     acceptance (`own_proposal`). An officer who entered it from paper can answer it. If the filer cannot
//     be determined, approval gets `unavailable`.
//   - If the person lived outside the imposing office's county when they appealed, `above` names the city or province
//     above both. For a visitor from another province, that is the next office above. A lower officer's refusal, or
//     a withdrawal that such an officer enters, passes the appeal to that office (`appeal_passed_up`).
//   - A second acceptance gets `conflict`, with the cause `acceptance_waits`, while the first can still be
//     approved. An acceptance with an outdated unlinking must be refused or withdrawn first.
//   - Refusing, withdrawing or passing on the appeal removes a pending acceptance from the approvers'
//     inbox, and frees nobody. If the carriers answered differently during a partition, the acceptance
//     wins.
//   - An appeal cannot be backdated with `at` (`invalid`). A citizen's `at` and `division` are ignored.
package appeals
