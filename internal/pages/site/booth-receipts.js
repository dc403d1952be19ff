// Learning that the other carrier has the rows too. An entry that one carrier has keeps its
// receipt, {origin, last, at}. An origin's facts are replicated in order, so its newest receipt
// confirms all earlier ones. An entry without a receipt is sent again instead.
"use strict";

const ORIGINS_MAX = 16;         // in one request
const CONFIRM_WITHIN = 5 * 60e3; // a receipt waits no longer for a registration to travel with

const receipts = {
  misses: 0, // requests of its own in a row that left something unconfirmed
  nextAt: 0, // of performance.now()

  unconfirmed: () => queue.entries.filter((e) => e.state === "safe" && e.receipt),

  // askWith sends a request, and asks with it for the receipts that are not confirmed.
  async askWith(path, query, options) {
    const waiting = receipts.unconfirmed(), newest = new Map();
    for (const { receipt } of waiting) newest.set(receipt.origin, Math.max(receipt.last, newest.get(receipt.origin) || 0));
    const origins = Array.from(newest.keys()).slice(0, ORIGINS_MAX);
    const confirm = origins.map((origin) => origin + ":" + newest.get(origin)).join();
    const search = query.concat(confirm ? "confirm=" + encodeURIComponent(confirm) : []).join("&");
    const askedFor = new Map(waiting.map((e) => [e, e.receipt]));

    const response = await askPaced(search ? path + "?" + search : path, options);
    const levels = (response.headers.get("X-Receipt-Levels") || "").split(",");
    const levelOf = (e) => e.receipt === askedFor.get(e) && levels[origins.indexOf(e.receipt.origin)];
    const decided = receipts.unconfirmed().filter((e) => ["replicated", "none"].includes(levelOf(e)));
    for (const e of decided) Object.assign(e, { state: levelOf(e) === "replicated" ? "both" : "safe", receipt: null });
    await queue.save(decided);
    return response;
  },

  isDue() {
    const [oldest] = receipts.unconfirmed();
    if (!oldest || performance.now() < receipts.nextAt) return false;
    return !pace.expectsScan() || Math.abs(Date.now() - oldest.receipt.at) > CONFIRM_WITHIN;
  },

  // check asks by a request of its own, while no registration is due.
  async check() {
    const waiting = receipts.unconfirmed(), left = () => receipts.unconfirmed().filter((e) => waiting.includes(e));
    let wait = retries.backoff(receipts.misses);
    try {
      await receipts.askWith("/v1/receipts", [], { subsystem: "nucleic", limit: 8000 });
      // A carrier that was restored from a backup may have lost the rows, so the oldest are sent again.
      if (receipts.misses) receipts.forget(left().slice(0, 1));
    } catch (e) {
      if (e.kind === "refused") receipts.forget(left()); // as by a release without this route
      wait = retries.noteFailure(e, receipts.misses);
    }
    const missed = waiting.some((e) => e.state === "safe");
    receipts.nextAt = missed ? performance.now() + wait : 0;
    receipts.misses = missed ? receipts.misses + 1 : 0;
    queue.changed();
  },

  // giveUp has the rows whose receipts are overdue sent to the other carrier: a row has had to go that way.
  giveUp() {
    const overdue = receipts.unconfirmed().filter((e) => Math.abs(Date.now() - e.receipt.at) > SHARE_RETRY);
    for (const e of overdue) Object.assign(e, { receipt: null, waited: true });
  },

  forget(entries) { for (const e of entries) e.receipt = null; },
};
