// Package lists opens lists of people, takes their rows, and shows, approves and withdraws them.
//
// A list is a set of restrictions, its rows, that are approved together. It belongs to the office that is
// its source. Lists with the same source and reference are editions, or versions, of each other. A row
// inherits omitted values from earlier editions (package editions). It is stored in full even if it is
// unchanged, so an edition does not depend on its predecessors. Package core decides which lists are in
// force, because codes need that too.
//
// Twins are duplicate lists from one upload. A row is handed over if it goes to a list of the county
// where its person lives. A census counts what a list does to its people. Package restriction defines
// case, lead and match.
//
// # Example
//
//	Mon 09:00  An officer opens a list (open.go), and sends rows for A and B (rows.go).
//	Mon 09:30  An approver approves 2 people (approval.go). A and B are now restricted.
//	Tue 09:00  The officer sends the next edition, with rows for A and C.
//	Tue 09:30  The approver approves 1 person, C. A is unchanged, and keeps Monday's start.
//	           B is reported as missing, and stays restricted.
//	Tue 15:00  Two people withdraw Tuesday's edition (withdraw.go). C is free, and
//	           Monday's row applies to A again.
//
// The rules below describe `enforce` mode, and use the terms of the rules for restrictions (package
// restrictions).
//
// # Uploads
//
//   - Only the `source` office and higher offices can see or change a list. A city's or county's token
//     supplies `--source`. `--territory` must contain, or lie within, the source.
//   - You can omit `--reason` if all rows have the same reason. A row without a reason is then rejected.
//   - A file with no usable row or lead opens no list. A new list whose rows are all rejected is withdrawn,
//     unless the file came from a pipe. If the leads cannot be read, the command fails and withdraws
//     nothing.
//   - A row that is already active or pending is a duplicate.
//   - A preview is audited as a lookup of each person. People whose rows have ended are counted as `ended`,
//     and also as `known`.
//   - The same files with the same options continue the same list, at either carrier. After approval, only
//     missing rows go onto a new version, and approved handovers are not repeated.
//   - A program identifies an upload with `upload` in `POST /v1/lists`, and a new version as `NAME after
//     LIST`. Without a name, or with `adds`, it continues its newest pending list with the same
//     description.
//   - A reference that differs from an approved reference only in case, spacing or character width is
//     refused.
//
// # Approval
//
//   - The count for `--rows` excludes people who were freed while the list was pending, and rows that have
//     ended. Approve an unchanged version with `--rows 0`; under `observe`, that gets `list_empty`.
//   - An unchanged version whose rows have all ended, been rejected or been superseded cannot be approved.
//   - While no middle store is reachable, `tests_unknown` counts people who may be free, and rows that
//     change test conditions get `unavailable`.
//   - A list is `arriving` until its carrier has the approval and all rows. The command warns if the other
//     carrier lacks the approval after five seconds.
//   - A pending list is also a proposal, whose `q_…` ID changes with its rows. A lapsed list's leads remain
//     tasks, and withdrawing it does not affect the file's next list.
//
// # Rows that meet an approval
//
// An approval names each row, and no other row takes effect. If a row is added or removed during an
// approval, either the approval gets `rows_differ` or the row gets `list_closed`, within four seconds.
//
// After a partition, an approval stands. If both carriers approved, the rows of both approvals count. Where
// the outcome may surprise the office, it gets a `conflict` task.
//
// Two lists from one file count as one for releases, appeals and withdrawals, as do the lists that they
// hand over. The file is identified by `upload`, and for withdrawals also by title, sender and territory.
// Removing a person covers all their rows sent so far, except on a list that only an unreachable carrier
// has opened.
//
// # Conflict tasks
//
// A `conflict` task gives its cause in `why`. The first four causes follow a partition between the carriers.
//
//   - `rows_late`: some rows arrived too late to be approved with the list. Send the file again, including anybody
//     identified from a lead.
//   - `rows_kept`: a removed person was approved with the list. Release them.
//   - `twin_withdrawn`: one file made a list at each carrier, and only one list was withdrawn. Refusing a list as a
//     duplicate does not create this task. Withdraw the remaining list.
//   - `milder_unseen`: this version relaxes another version, which its approver did not know was in force. Withdraw
//     it, or send a version with both sets of rows.
//   - `sender_withdrew`: your county approved a list that another county handed over, and that county has withdrawn
//     the original. Withdraw it if it is wrong.
//   - `not_taken`: the receiving county refused its list, or let it lapse. Ask that county, or send again.
//   - `terms_kept`: the list inherited dates or tests from another office's withdrawn version. Ask that office.
//   - `leads_kept`: a pending list was withdrawn after another office matched its lead. Release the person.
//
// # New versions
//
// A row inherits any start, end or test condition that it omits. A new term starts only with another
// `from`, a later contact, another case, a higher-risk exposure or another reason.
//
//   - A new contact starts at its upload, even if the file still has an old `from`. A contact is "later" if
//     it follows the old row's start, on a day after that row's last contact, or else after its first day.
//   - The same contact keeps its end when the rules change. A later `until` extends the restriction, unless
//     tests have ended it.
//   - A lower-risk exposure gets its own duration from the old start, if that ends sooner.
//   - `shorten` applies to each version as it does to the version that set the term, even if the file
//     repeats the old end or corrects the contact day. Rules from before a row was lowered apply by any
//     exposure that it had until then. A revert restores the full term, shifted by any correction.
//   - A version sets its own term if it states a later end, or an earlier end where its carrier has
//     shortened the old term. Once rules have freed the person, only an end after the old end does so.
//   - A row for a freed person keeps its values. They apply if the negative is voided or the rules are
//     reverted.
//   - A person who had enough results for one version's condition when the next was approved keeps that
//     condition for those swabs. If a swab's time, pool or owner was wrong and they were never free, the
//     new condition applies; release them if that is wrong.
//   - A row with an earlier version's exposure and contact day returns to that event, and stays ended or
//     released. Without the day, it gets `begins_again`; withdraw the version if that is wrong.
//   - A row under a linked document inherits in the same way, and replaces the old document's row while the
//     link lasts.
//   - A pending version restricts nobody. Withdrawing the active version frees its people, but not those
//     whom the pending version handed over or found by leads.
//
// # Matching rows between versions
//
// Each contact is a separate event. So is a risk-area or same-place row next to a contact, and each
// `evidence` of any other reason. A person's new rows are paired one to one with their earlier rows, by the
// first rule that fits:
//
//  1. The case and contact day are the same, even if a version in between lacked the row.
//  2. The case is the same, with the nearest day. A row with `adds` also needs the same kind of exposure.
//  3. For one contact day, exactly one case was removed and exactly one added. This is a correction
//     (`case_corrected`). Filling an empty case needs no day.
//  4. A row without a case pairs with the nearest day or, without a day, with the contact that runs
//     longest.
//  5. The person has exactly one old and one new row of that kind (`case_corrected`). This does not apply
//     if both case and day changed, or the row has `adds`.
//  6. An exposure pairs with the person's only exposure of another kind, if either has no case and the row
//     lacks `adds`.
//
// An unpaired row is a new contact, unless it repeats a known contact. A lead's match, or a row whose only
// evidence is the list's title, keeps the case that it continues. Send `own_evidence` if the case equals
// the title.
//
// A case that a version omits stays in force, and must be released by ID. So does a restriction whose new
// row was rejected or skipped. The list counts these people as `staying`. Uploaders send up to 16 such
// cases in `other_contacts`. When you mix a pipe with files, name the pipe first so that its cases are
// included.
//
// A new kind of reason, such as 确诊 after 密接, replaces the row with the same evidence. If it is the person's
// only row, it replaces their only row of each other kind. Any version replaces a sole row without a case,
// and the rows of a contact search.
//
// # Approvals out of order
//
// Rows are interpreted at approval, against the versions then in force. Values from other pending versions
// do not count, except to detect `terms_left_over`.
//
// These changes can happen while a list is pending:
//
//   - An earlier version was approved or withdrawn, or a document was linked: the row inherits from what is
//     now in force. A new event still starts at its upload.
//   - Tests or a release freed the person: they stay free, and count as `known`.
//   - The rules that set its values were reverted: it gets the current values.
//   - A later version, or a match of its lead, was approved: the later version stays in force, and inherits
//     what only the older version states. If the later version has a lower-risk reason, a `milder_unseen`
//     task follows.
//
// A later row from another county or from no list is left unchanged. The older row takes its start, unless
// it states a start. The older row has ended if a release or tests ended a row with the same reason, or a
// release ended a higher-risk exposure of the same contact.
//
// Of two simultaneous approvals, one gets `rows_differ`. Versions approved on different sides of a
// partition do not inherit from each other, and the later version applies. A release or appeal covers the
// other side's row if case and contact day match. Without a day, that row stays, and creates a `spared`
// task.
//
// # Corrected rows
//
// A corrected file of rejected rows needs only `--reference`, and must keep its list's reason. Keep its
// columns `row`, `code`, `message` and `fix`: `fix` holds the list's ID (`mends` in JSON).
//
//   - A corrected row acts as if it had been in the original file. It replaces earlier versions, and its
//     term counts from when that list was opened.
//   - It only adds to earlier rows if the person is on that list or a later one, if that list was withdrawn
//     or lapsed, or if the ID is missing.
//   - If it was approved with its list, it is a duplicate. Otherwise it joins the newest pending version
//     with the same sender and description.
//   - If no version is pending, corrected rows get their own list. You must withdraw or release that list
//     separately; the commands name it.
//
// # Withdrawals
//
// Whoever opened a pending list, or sent a row, can remove that person under any linked document. A
// passport needs `--kind passport --country KOR`. A person listed under two documents must be removed under
// each (`still_listed`). Removal also reaches a list that was handed over.
//
// Withdrawing an approved version restores what it replaced, except released events. It frees people found
// through its leads. People on a later approved version stay on that version.
//
// Later versions and matches lose the values that they inherited from the withdrawn version, and inherit
// from the version before. Failing that, they start when the person was first listed. Released people stay
// free, but people freed by the withdrawn end or tests may be restricted again. A pending match with such a
// term gets `proposal_outdated`.
//
// These rows keep their inherited values: rows on another county's list, rows under a document that is
// unlinked at the time, and rows changed by a concurrent decision. To fix them, send them under a new
// reference and release the old rows.
//
// # Handing over
//
//   - A handed-over list has a reference such as `520103/G1-0301`. While pending, it is withdrawn with the
//     sender's list, and lapses like any list.
//   - If it is refused, the uploader sees who refused and why. In JSON, it has `state: withdrawn` and
//     `refused: true`.
//   - A list that hands everybody over needs no approval at the sender. In JSON, it has `state: waiting`
//     and `all_handed_over: true`.
//   - A corrected `division` can move a row between these lists. The row inherits as a new version would,
//     and is refused if its event was released on either list. Each office then ends its own rows, and
//     `--missing` covers only its own lists.
//
// # Limits
//
//   - Rows in a request or page: 1,000.
//   - Lists in a page: 500.
//   - List rows for one person: 512.
//   - People released by one request: 200,000.
//   - Concurrent list requests per process: 2.
//   - Age of cached counts, for lists over 10,000 people: ten times the time to count; approvals always
//     recount.
package lists
