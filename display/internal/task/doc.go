// Package task builds the worklists of officers.
//
//   - tasks lists positives to call, leads to identify and people to follow up.
//   - help turns a restricted person's request for food, medicine or care into a task.
//   - taskstore keeps the most numerous tasks on a display's own disk.
//
// A task is work that an office must do by a deadline, usually a call. Tasks are computed from tests,
// restrictions and lists. What officers do about them, their actions (in the code, acts), is stored as
// facts. A lead is a list's row with a telephone number but no document, and to match it is to identify the
// person.
//
// For example, for one member of a positive pool:
//
//	08:00  The lab reports the pool. A task opens in the person's county, due at 10:00.
//	08:20  An officer claims the task, and can now read the telephone number.
//	08:30  The officer asks the person to take a single test, and marks the task done.
//	20:30  No swab was taken within 12 hours, so the task opens again.
//	later  The single test is negative. The pool no longer colours the code, and the task ends.
//
// # Actions
//
// A task takes up to 64 actions. Each is audited, without its note. Actions survive a new version of the
// list, and the withdrawal of the old version.
//
//   - `claimed`: others cannot claim the task until a day after its last action. A higher office can take
//     it at once. A colleague can take it if the officer was revoked, or it is overdue and idle for 15
//     minutes.
//   - `handed_on`: the task reopens in another known division of the province (`out_of_territory`,
//     `division_unknown`). A lead's deadline restarts. A lead that is no longer listed gets `task_closed`.
//   - `returned`: the task closes with a reason such as `number_dead`, and is counted in the evening
//     report. It can still be handed on.
//   - `done`: the task closes until it is due again, along with other open tasks about the same
//     restriction.
//
// After a partition, the later of two handovers wins. The old division's actions after a handover do not
// count, except a match.
//
// Only the officer who claimed a task can read its name, telephone and notes, through `POST
// /v1/tasks/contact`. That is audited, and needs a token even under `observe`.
//
// # When tasks appear
//
//   - `positive`: one task, however often the person tests positive, until the earlier results stop
//     colouring. A conflict has its own task (`results_conflict`). A negative tested before its swab is
//     only on nucleic's worklist.
//   - `pool`: it reopens 12 hours after a call without a swab, or when the retest is inconclusive, invalid
//     or a day without a result. `?tube=` selects one pool.
//   - `nonresident`: it tells the county of a positive swab about somebody whom another county calls. There
//     is none if the county calls anybody else in the pool, or took an earlier positive swab of the case.
//   - `household`: it tells a county of a case whom only its register places there, and whom the county of the
//     swab calls. There is one for each case, and none for a pool.
//   - `stray`: it names a tube (package nucleic/rules), and goes to the swab's county. A positive or
//     inconclusive result without any swab is a stray 15 minutes after its report time. It goes to the county
//     with which its lab's id begins, else to the province, and ends when the swab arrives. A positive
//     whose swab was too old to colour when it was tested is a stray too (`swab_too_old`).
//   - `handover`: also appears when a restriction's task was handed to this division and nothing else is
//     due.
//   - `test`: no swab for a day, or for `hours_apart` if longer, or a missed test day. It reopens a day
//     after a call without a swab.
//   - `spared`: due in two hours. There is none for a level above the released level, or a row sent after
//     an appeal was accepted.
//   - `softened`: due in two hours. A single restriction replaced a higher-risk row that its author could
//     not see: impose that again if it is right. Or a case kept the dates or tests of their contact row:
//     restrict them under a new reference.
//   - `outside`: due in two hours. It goes to the person's county, else where they first arrived or the
//     test was entered, else the province.
//   - `conflict`: it stays for 30 days, or until done. The province's own are under its division code.
//
// `positive` and `pool` tasks appear within seconds, where the person is (package residence), and end when
// the tube stops colouring the code. A person is called again if a pooled or conflicting swab turns out to
// be their own positive, but not if a withdrawn positive is restored. These tasks are stored on disk. After
// an outage, a display checks all tubes again, and responses have `tubes_to_check`. New tasks
// need both a middle store and nucleic. While either is unreachable, or tubes are left to check, responses
// have `positives_unknown`.
//
// A background scan finds the other kinds. It takes about a minute, or about twenty with a million people
// restricted. Until the first scan after a start ends, responses have `follow_ups_unknown`.
//
// # Leads
//
//   - `qianma list leads` takes the list's file or its rejected rows, even after approval. It skips rows
//     with a valid resident number and rows that are ruled out.
//   - With several numbers in a cell, the lead gets the first, and its note gets all. A number appears once
//     for each name, because families share telephones.
//   - Each version of a list creates its own tasks. Leads of lists older than 30 days are not listed.
//   - A row with another reason than its list's is refused (`lead_reason`). A row's own level, dates and
//     tests are not used (`lead_terms`), nor are the upload's options.
//
// `POST /v1/leads/match` identifies a lead. If the officer's own office's list is pending, the person
// becomes a row of it (`list_waits`). Otherwise, or if a later version has the person, the match is a
// restriction that needs approval. It uses the lead's reference, else that of the row which it continues,
// else the list's. It is released or withdrawn with the list.
//
//   - The person is new to the list: they get the list's reason, with the rules' level and term from the
//     time of the match.
//   - The person is already on an earlier version: they keep their start, end and tests. The match is still
//     proposed, so that they belong to this version too.
//   - The person has a row on the lead's own list: no restriction is needed.
//   - The person is only on an earlier version's pending handover: `conflict`. Match again after that
//     county decides.
//   - The person was freed by time or tests: `already_ended`, and the lead closes. A new contact needs a
//     row with its date.
//   - The person was released: `reference_closed`. Return the lead.
//   - The person is on a later version with the same reason, or on a version sent after the lead with
//     another exposure: `restriction_replaced`. The match applies only while that version is pending or
//     withdrawn.
//
// A row with any other reason, such as a missed test, leaves the match in force. A match that became a row
// of a pending list is replaced like any row.
//
// A replaced match starts with the later version, unless that was withdrawn or lapsed first. If the version
// is withdrawn afterwards, the match starts when the person was first listed.
//
// A pending match gets `proposal_outdated` if a version, link or other match changes what it inherits.
// Refuse it, and match again. A matched lead stays closed. If the match was wrong, remove or release that
// person, and send the right person in a row with `adds`.
package task
