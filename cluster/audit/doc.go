// Package audit stores the audit log: lookups of other people, refusals, grants and approvals.
//
// A process appends entries to a log of its own. The log is a Merkle tree as in
// Certificate Transparency (golang.org/x/mod/sumdb/tlog): a process of the other carrier
// is its witness, and remembers how long the log was and the hash of all of it. So an
// entry that is changed, left out or moved is found, by Verify, also where somebody wrote
// the whole log anew. That process also holds a copy of the entries (Copies), which searches
// read too. Entries hold pseudonyms, never documents or names of people looked at.
//
// Under a retention policy the oldest segments expire, and a Cut stands for them.
//
// The package does not decide who may read entries. All types are safe for concurrent use.
//
// # What is recorded
//
//   - Each proposal, approval, refusal, withdrawal, list row and rule service's row is logged once for each
//     person concerned. So is viewing the names in a proposal, and a decision refused as another office's.
//   - Nucleic logs lookups, corrections, proposals, decisions and results, for each person whose swab has
//     arrived. It does not log swabs or first negatives, whose facts already name the site, lab and
//     operator.
//   - Requests without a token that `observe` serves are not logged. Supervisor actions go to
//     `logs/supervisor.log`.
//   - Commands print control characters in users' text as escapes, such as `\u001b`.
//
// Failures have these effects:
//
//   - A process is killed: it loses up to a second of entries. Approvals, refusals, and display's proposals
//     and rule-service rows are synced before the response.
//   - 16,384 entries are waiting for the disk: officers, approvers, operators and rule services wait. Other
//     entries and refusals are dropped, and their number is logged.
//   - A process dies during an approval: the log has `approving` without `approved`. The proposal shows the
//     outcome.
//   - A request times out, or reaches only some shards: the entry says `outcome unknown`. A retry may be
//     logged again.
//   - A tube's shard fails just after a change: the entry says `people unknown`, so a search by person
//     misses it.
//
// # Searching
//
// Any process answers `GET /v1/audit`, and lists unreachable processes in `silent`. Only a display also
// searches linked documents, which it lists in `persons`. A page has up to `limit` entries (at most 1,000),
// plus any with the same time as the last. Send `next` as `to` for the next page.
//
// Logs are stored in indexed segments of up to 65,536 entries.
//
// The fields of an item in `missing` tell the cause of the gap:
//
//   - `after`: the process, or the log that it handed over, is unreachable. Its copy is complete until that
//     time.
//   - `after`, `before`: the process lost its log. Without `after`, there was no copy.
//   - Neither: neither the process nor a complete copy is reachable.
//
// A search needs an access token even under `observe`.
//
// An export has one JSON object on each line, oldest first, with these fields:
//
//   - `at`, `process`: when and where the request was handled.
//   - `by`, `roles`: who made the request; absent without an access token.
//   - `address`: the IP address, if the caller is staff. Only auditors see it.
//   - `did`, `why`: the route, and the subject of a grant or decision.
//   - `person`: the pseudonym of the person concerned.
//   - `code`: why the request was refused.
//   - `let`: the request was served anyway, because the mode is `observe`.
//   - `count`: the number of identical events in that second.
//
// # Copies
//
//   - A copy is kept in `audit-copies/PROCESS/N` by the matching process at the other carrier. After 30
//     seconds without that process, the next process gets the whole log. One process may therefore hold a
//     copy for every member of a group.
//   - A process that `apply` removes hands its log, and any irreplaceable copies, to a remaining process as
//     `audit-copies/PROCESS@ID/N`. `apply` also saves the log in the control machine's `audit-archive/`.
//   - If the removed process is down, `apply` hands over all archived logs of its subsystem. If its host is
//     down too, searches use the copy and report the rest as missing.
//   - Within ten seconds, a process tells the other carrier which logs it has inherited, so their loss is
//     reported too.
//   - Backups hold logs, not copies. Entries between the last backup and a disk's loss exist only in the
//     copy.
//   - On the control machine, `qianma audit verify` reads all logs through the supervisors. On a host, it
//     reads that host's logs and copies. The last five seconds have no witness yet.
//
// # Expiry
//
// A process deletes its oldest segments once all their entries have expired and its witness has recorded
// the same horizon. Under a policy, a new segment starts at least every six days. The file `cut` keeps the
// tree's edge, so proofs still work. A witness cannot check a deletion from before it first saw the log.
//
//   - An erasure removes no entries.
//   - A preservation order stops expiry at the start of its period, for everybody. An unreachable carrier
//     stops expiry too.
//   - Everything after a missing segment stays for ever. Everything after an entry with a future date stays
//     until that date expires.
//   - A damaged log or copy is deleted whole when all of it has expired. A gap is reported until its end
//     has expired.
//   - `qianma backup` trims `audit-archive/`. You must delete exports yourself.
package audit
