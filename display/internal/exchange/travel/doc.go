// Package travel stores travellers' arrivals, the records that other provinces have sent about them, and other
// provinces' queries about local people. It adds the received records to every code.
//
// The result does not depend on the order in which statements arrive. Risk levels always come from the local
// rule set. Received records stop counting 14 days after their subscription ends, except for tests that a local
// restriction still depends on. Package exchanger does the sending and receiving.
//
// # Terms
//
//   - An arrival is a traveller's declaration that they came from other provinces.
//   - A question subscribes to the traveller's records at one of those provinces, under an opaque handle.
//     The asking province "follows" the traveller, and the other province stores a Followed fact.
//   - A statement is the reply: a snapshot of tests, doses and restrictions ("measures"). It is stored as a Heard fact.
//   - A statement's marks are the sender's version vector. They order statements without a clock.
//   - A check is a daily question after the arrival has ended.
//   - A record is "set aside" when a local office has decided that it does not count.
//
// # Example
//
// The sender's carriers, a and b, are partitioned after statement 1, and reconnect before statement 4:
//
//	statement  marks    stored afterwards
//	1          a:5 b:5  1
//	2          a:7 b:5  2, whose marks cover those of 1
//	3          a:5 b:6  2 and 3: neither covers the other, so readers merge their records
//	4          a:7 b:6  4
//
// # Received records
//
// A received restriction keeps its dates, and gets the local level for its cause. It colours nobody if the
// cause is not recognised or no COVID-19 outbreak covers the person. People with a received restriction or
// positive are on every county's offline restriction list.
//
// A received negative lasts until 28 days after the declaration or 30 after the swab, whichever is first.
// It cannot end a local restriction that outlasts it. Nor can it settle another province's or a local
// result that colours for over 14 days after the swab. The code then says `local_test_needed`.
//
// The person's county sets a record aside; failing that, the county of their first arrival, or the
// province. A change of county outdates the proposal. The decision survives later statements, but does not
// cover another cause, another start or an extension.
//
// # Expiry and erasure
//
// Received records stop counting 14 days after the arrival's term, or after the last statement that
// followed an early end. An early end neither shortens nor revives a restriction. If a received result
// restarted a local count of negatives, received tests count until that restriction's term ends.
//
// They are deleted two to three days later, with or without a policy, unless preserved. With linked
// documents, an arrival with a negative is kept for its full term, and statements for 28 days after their
// last non-negative result. The sender deletes a query after its full term.
//
// An erasure removes arrivals, statements and queries. Later statements are refused; later queries are
// answered. The erasure must wait:
//
//   - At the receiver (`arrival_open`), until each arrival has ended, and up to five more days for a file
//     peer or an overdue peer.
//   - At the sender (`person_followed`), while a peer follows or checks the person. An expired query counts
//     until the peer is heard from a day later.
//   - For the full term of any restriction that the hub was told of, even if released.
package travel
