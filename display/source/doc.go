// Package source looks up people's tests and doses. It asks a middle store of this carrier, then one of the
// other carrier, and finally this process's own last-known copy.
//
// A lookup returns within a second, even if stores are dead, paused or unreachable, and the answer says where
// it comes from and how old it is. Concurrent requests are batched: one call asks for up to Batch persons,
// and a request waits for others only until linger after the previous call. Answers are written to the
// last-known copy asynchronously. A crash can lose the latest writes, which only makes the copy older.
//
// It caches no answer. Most codes are a person's first of the day, and the proxy
// spreads a phone's refreshes over all code servers.
//
// It does not interpret the data: colours and texts are computed elsewhere. Everything here is safe for
// concurrent use. An Answer is shared by all requests of a batch, and must not be modified.
//
// # Hedging and timeouts
//
// Calls to a store go through a circuit breaker. A slow call is hedged, which means that the next store is
// asked too. The losing call of a hedged pair runs on to its timeout of 400 ms, so that the breaker counts
// the failure. At most a tenth of calls are hedged, and none while the process
// is overloaded, because asking twice makes things worse when all stores are slow. An overloaded process also
// raises the timeout to 1.2 s, because it is too busy to read even a healthy store's answer in time.
// After a timeout the next store is asked, unless such retries have been in vain for over a tenth of the
// lookups. A store that is filling its cache after a start is asked after its carrier's other stores.
//
// # A lagging middle store
//
// A lagging store must not turn a positive person green. A process remembers each positive or doubtful test for
// an hour after a store last reported it. If an answer lacks that test and is too old to contain its
// correction, the process asks the other stores, and then the last-known copy. If none has the test, the code
// is marked `stale` and `older_than_seen`. For 15 minutes after a start, the process also looks for such tests
// in the copy whenever a store's data is older than the start.
//
// This does not cover a test that the process has never seen, or has lost in a crash. A client that has not
// seen the test itself then gets the earlier colour, with the data's age in `as_of`. The answer is marked `stale`
// once the age passes the rule set's `data.fresh_seconds`, by default 15 minutes. A phone that has shown a
// positive keeps showing it for an hour against such answers.
//
// # The last-known copy
//
// The copy holds the people whose phone or gate asked this process, and everybody whom the process has found
// positive or doubtful. It leaves out negative tests that a newer test supersedes, so a person with three doses
// takes 180 bytes. It has two generations: when the newer generation fills half of the limit, the older
// generation is dropped.
//
// A display finds positives as it builds the office's tasks. A process without tasks runs a [Follower].
//
// The copy is written five times a second, without a log or a sync. A crash loses its last half minute. A QR
// token or a gate's lookup that rests on the copy is `stale` at any age.
//
// # Several middle stores
//
// With one or two stores at its carrier, a display sends all lookups to one store. With three or more, each
// person is assigned to a store, the same at every display and code server. The first ten bits of the pseudonym
// choose it by rendezvous hashing, so a store caches only its own ranges of people, and a new store takes only
// its share. Tubes are shared between people, and every store caches them.
//
// With three or more stores:
//
//   - Batches: each store gets its own batch. Busy displays send in rounds that their clocks synchronise. A
//     round lasts 15 ms for each store, up to 100 ms. A batch of 32 people is sent at once.
//   - A store is dead, slow or still catching up: lookups of its people go to the display's next store, then at
//     the other carrier.
//   - Many stores hang: after four timeouts no further store is asked for that batch.
//   - Counts, lists and other work about many people: each display sends all such work to one store.
package source
