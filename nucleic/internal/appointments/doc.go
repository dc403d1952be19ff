// Package appointments is the HTTP side of public sites, slots, queues and bookings.
//
// Under overload, these routes are shed before any swab is refused. A booking is shown only to its person,
// their guardian and, on its day, its booth. The audit log never records who booked where.
//
// A slot is a half hour at a site, with numbered seats. A booking holds one seat. It is provisional until both
// carriers have it, and then confirmed. A move is a booking that replaces another booking. Package booking has
// the state machine, and package sales has the protocol between the carriers, with an example.
//
// # Sites
//
//   - A row replaces everything published about its site. A second row with the same ID gets
//     `site_repeated`. To undo an upload, send the earlier file.
//   - `division` is a code or a Guizhou county's name. It defaults to the site's own, then the uploader's.
//     An unknown code, or a default that is no county, gets `invalid_division`. A site that names a city is
//     in no county's list.
//   - A row without a division gets `row_in_doubt` under a heading or worksheet that names a county, unless
//     `--set division=` agrees.
//   - `POST /v1/sites` with another county moves the site, and changes nothing else. While the site's shard
//     is unreadable, listings use the last published county.
//   - Coordinates can be decimal or in degrees, minutes and seconds. Responses use WGS-84. `address` and
//     `note` are public, with up to 300 bytes each.
//   - Closing a site needs no hours. Closing an unknown site gets `site_unknown`. A closure mentioned only
//     in another column gets `row_in_doubt`.
//   - Listings are up to 30 seconds old. A queue is `busy` from 25 minutes and `crowded` from 50. It
//     becomes unknown after half an hour, and at midnight.
//
// # Bookings
//
//   - A slot must lie wholly within the hours. A booking outside changed hours shows `site_closed`.
//   - Each document can make ten bookings for one day, and hold one. Linked documents count separately. A
//     guardian can book with consent.
//   - A move is atomic: if it fails, the old booking stands. Retrying a cancelled booking with its
//     idempotency key books nothing.
//   - Each run of `qianma booking` is a new request. After an unknown outcome, run `qianma booking list` at
//     each carrier first.
//   - The phone fetches nearby counties' sites and sorts them itself, so its position is never sent.
//     Family members are booked separately.
//   - A booth ticks off bookings whose QR code it has scanned, but not ID cards. This needs a network.
//   - If a guardian's access token does not name the ward, nucleic asks display for the consent. While display is
//     unreachable, that booking gets `unavailable`.
//   - A provisional booking is lost if its carrier loses its disks before the other carrier has the booking.
//
// # No seat is confirmed twice
//
// When a carrier's half of the seats is gone, it forwards requests to the other carrier.
//
// Faults have these effects:
//
//   - The other carrier is unreachable: bookings are provisional, and listings are `stale`. The first site
//     cannot be published, and moving a site gets `site_not_moved`.
//   - Both carriers publish a site during a partition: the later row wins. For this reason, an unchanged
//     row counts as accepted, not as a duplicate.
//   - An upload of sites is retried or resumed: its rows are dated at the upload's start, and get
//     `site_changed` if there is a later change. Other clients should send `?age=90s` with a retry.
//   - A person books at both carriers during a partition: both bookings stand, marked `twice`. One request
//     that reached both blocks two seats. A move wins over a cancellation.
//   - A carrier loses its disks: it books nothing until it has caught up. A cancellation that returned
//     `one_carrier` can be lost.
//   - The province is restored: bookings in the backup stand. The open days get `booking_paused`.
//   - Both clocks jump ahead and return: days that expired get `booking_paused`, for at most three days.
//
// # What is kept
//
// A booking that was moved to an earlier day is deleted after the later day. Preservation orders do not
// cover bookings. Partitions, restores, restarts and clock jumps delay deletion. Without a retention
// policy, old backups keep their bookings, so limit them with `--keep`.
//
// An erasure hides bookings at once, and its sweep frees the seats. Middle stores hold no bookings. The
// audit log records that a booth read its list or a guardian acted, but not who booked where.
//
// All appointments are in nucleic's shard 0. `make sim-bookings` tests 10,000 fault schedules, and `make
// bench-bookings` measures a million bookings.
package appointments
