// Package figures counts people: colours by county, the evening report, and what a draft of the rules would
// change. It also builds the offline restriction lists for gates.
//
// It writes no fact. No metric, file or public response has a count below ten. Requests either scan one
// page of people themselves, or use the last result of two background scans:
//
//   - The survey (survey.go) reads the records of restricted people. It finds follow-up tasks, the people
//     for the gates' lists, and the counts by office.
//   - The count (counts.go) evaluates everybody's code, for the metrics and the history.
//
// For example, when a county approves a list:
//
//	at once                 GET /v1/figures counts its people under their new colour.
//	within about 15 s       The county's offline list is outdated, and the next request rebuilds it.
//	after the next survey   The people have follow-up tasks, and are in the counts by office.
//	after the next count    The colours in the metrics and the history include them.
//	at 18:00                The evening report shows them as gained.
//
// # The offline restriction list
//
// A division's list has its restricted residents, the people whom it restricts, and people with a
// `positive` task there. Members of a positive pool are not listed. Restrictions that start later that day
// count, and so do lists whose state is unknown. Moving house or reassigning a task adds a person to the
// new division without removing them from the old.
//
//   - Format: a signed Golomb-coded set, as in BIP 158; see `display/token/gatelist.go`. It takes 2 MB for
//     a million people, and holds up to two million.
//   - Privacy: each list has its own hash key. Anyone with a list can test numbers against it, so only
//     officers and the division's gates receive it.
//   - Freshness: it is rebuilt after five minutes, or after 15 seconds if an office in or above the division
//     has approved a list. It then has everybody whom the division restricts or follows up. Releases
//     and other changes wait for the next survey, whose start is `as_of`. The
//     first request after a start can get 503. Above 100,000 people a background job builds it, and gates
//     get the day's previous list meanwhile.
//   - `people`: the number of documents: those from applications and lists, and documents linked to them.
//   - `missing`: the number of people whose document number is unknown, plus unread positive tubes and
//     unreadable records. To add people who were restricted by pseudonym, send their list with numbers.
//   - `positives_unknown`: not all positive tubes have been read yet.
//
// With `positives_unknown`, the gate's page also checks the day's last complete list. Without a complete
// list, it admits nobody by card alone, and retries every 20 seconds. `qianma code gate-list` refuses to
// replace its file with an incomplete list or an earlier day's list.
//
// # Who is counted
//
// Figures include everybody who applied, was tested, or is on an approved list. Their county comes from
// their application, else their newest list row, else it is empty. Synthetic people are counted only with
// `--division 529800`. A request for one county evaluates only its people. Colours and `what-if` count
// codes, so two linked documents count twice. `?days=true` adds swabs and positives by day, as far back as
// the rules look.
//
// A page covers about 20,000 people. Under `enforce`, the cursor is encrypted, because chosen cursors could
// reveal one person's colour. A display runs two such requests at a time, and they bypass the caches that
// serve codes.
//
// A person is synthetic only if their home, tubes, doses and restricting offices are all in the reserved range. The
// count of codes shown omits reserved pseudonyms, and requests whose `User-Agent` ends in `qianma-load`.
//
// # Small counts
//
// Under `enforce`, each output hides small counts in its own way:
//
//   - `GET /v1/figures`: counts below 10 are omitted on each page, so totals are too low.
//   - `qianma figures`: it sums exact pages for the officer's territory, then shows `<10` and omits those
//     counts from totals. `--least` changes the threshold.
//   - Evening report: rounded down to tens. An exact report outside the officer's territory is refused.
//   - History, offices, days and metrics: rounded down to tens by county. Under `observe` they are not
//     rounded, but only daily counts go below 10.
//   - `what-if`: rounded down, except in an officer's own territory. The remainders are summed in a row
//     without a division, so a change to fewer than ten people is invisible to operators.
//
// # History
//
// Each carrier's leading display scans continuously. It uses 1% of a core, including its waits for the middle
// stores, or up to half a core to finish in time, and yields to codes. A scan should finish within a day. For
// an hour after a request for the history at any display of the carrier, it should finish within an hour.
//
// Other displays copy its progress each minute. `as_of` is the scan's start, or the end of the test data
// if that is over a minute earlier.
//
// A display stores one row a minute in `figures`, about 1.5 MB a day and at most 8 MiB. Counts below 10 are
// not stored. It has no rows for times when it was down.
//
// `GET /v1/figures/shown` counts one process's responses, not people, and not by county. The office's page
// sums all processes. A stopped process loses its last minute.
//
// # The evening report
//
//   - `freed` is split into `date`, `test`, `decision`, `appeal` and `rules`. `other_level` means that the
//     person moved between lines.
//   - A person counts once, at their highest level. Somebody restricted and released between two reports is
//     in neither.
//   - People count at their newest application's home, else their list's. People with neither are missing
//     from county reports.
//   - Earlier reports use today's knowledge of homes, links, corrections and late facts.
//   - CSV cells are escaped, so none can run as a formula.
//   - Reports are not stored. Each is computed from the facts that are dated up to its closing time.
//
// # Metrics
//
// Every display reports the whole province, so aggregate these metrics with `max`, not `sum`.
//
// `qianma_display_unequal_groups` counts groups that one office restricted on one day, for the same reason
// and evidence, but at different levels. `GET /v1/reports/unequal` shows them to that office and higher
// offices. If the difference is intended, record why in the evidence.
package figures
