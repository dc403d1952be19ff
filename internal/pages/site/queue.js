// Writes that this device owes the province. Each is kept here, under a key of its
// own, until both carriers have it: sending one again changes nothing.
"use strict";

const AWAIT_REPLICATED = "ack=replicated&wait=2s", COMMITTED = "ack=committed";
const SHARED_PATHS = ["/v1/registrations", "/v1/doses"], SHARE_RETRY = 30000;

// An entry: {id, due, subsystem, path, body, tube, state, tried, mayBeHeld, meant, after, key, carrier, origin, code, text, proposal, details, note}.
// mayBeHeld: a carrier may have it although its last try was refused. after: the id of the entry that it corrects.
// meant: it was sent again in spite of an objection. behindProposal: it was refused while a change of its tube waited for an approver.
// repeated: its row was uploaded before. batch: the key that it shares with other rows. alone: it joins no batch.
// receipt: see booth-receipts.js. waited: it has waited for replication in vain, and goes to the other carrier next.
// state: "here", on this device alone; "safe", one carrier has it; "both"; "refused".
const queue = {
  entries: [], // in the order in which they are sent
  kept: true,  // false: this browser keeps nothing, as in a private window
  fault: null, // why nothing is sent at the moment
  changed: () => {},
  name: "", tab: newKey(),
  writes: 0, // to the database, unfinished
  db: null, busy: false, failures: 0, refusals: 0, timer: 0,
  notBefore: 0, // of performance.now(): a busy or silent server is left alone until then, whatever is scanned
  shareAt: 0,   // of performance.now(): the other carrier is left alone until then
  failed: new WeakMap(), // when an entry last got no answer

  // Each tab has a copy of the entries in its memory, so only the one that opened them last works.
  superseded: () => Boolean(queue.name) && (store.get("tab:" + queue.name) || queue.tab) !== queue.tab,

  async open(name) {
    store.set("tab:" + (queue.name = name), queue.tab);
    addEventListener("storage", (event) => { if (event.key === "tab:" + name) queue.changed(); });
    try {
      queue.db = await asked(Object.assign(indexedDB.open(name, 1), {
        onupgradeneeded: (event) => event.target.result.createObjectStore("entries", { keyPath: "id" }),
      }));
      queue.entries = await asked(queue.db.transaction("entries").objectStore("entries").getAll());
      queue.entries.sort((a, b) => a.id < b.id ? -1 : 1); // ids begin with their time
    } catch (e) { queue.kept = false; }
    queue.pump();
  },

  // add is done when the entry would survive the end of the page.
  async add(entry) {
    Object.assign(entry, { id: newKey(), state: "here", carrier: "", code: "", text: "" });
    await queue.write((entries) => entries.put(entry));
    queue.entries.push(entry);
    queue.pump();
    return entry;
  },

  async drop(entry) {
    queue.entries = queue.entries.filter((e) => e !== entry);
    await queue.write((entries) => entries.delete(entry.id));
  },

  // save stores what has changed in entries that are still queued.
  async save(changed) {
    const queued = changed.filter((e) => queue.entries.includes(e));
    if (queued.length) await queue.write((entries) => queued.forEach((e) => entries.put(e)));
  },

  write(change) {
    if (queue.superseded()) return Promise.reject(trouble("superseded"));
    if (!queue.db) return Promise.resolve();
    queue.writes++;
    const written = new Promise((done, fail) => {
      const work = queue.db.transaction("entries", "readwrite", { durability: "strict" });
      work.oncomplete = done;
      work.onerror = work.onabort = () => fail(work.error);
      change(work.objectStore("entries"));
    }), ended = () => queue.writes--;
    written.then(ended, ended);
    return written;
  },

  // pump sends what is due, one request at a time; afterwards it asks whether
  // the other carrier has it too.
  async pump() {
    clearTimeout(queue.timer);
    if (queue.busy) return;
    queue.busy = true;
    let wait = Math.max(0, queue.notBefore - performance.now());
    while (!wait) {
      if (queue.superseded()) return;
      const open = queue.entries.filter((e) => e.state === "here" || e.state === "safe");
      const next = queue.choose(open);
      if ((!next || next.state === "safe") && receipts.isDue()) {
        await receipts.check();
        continue;
      }
      if (!next) { wait = open.length ? 500 : 60000; break; }
      try {
        await queue.send(next);
        queue.fault = null;
        queue.failures = queue.refusals = 0;
        retries.noteSuccess();
      } catch (e) {
        for (const tried of next.batch ? membersOf(next.batch) : [next]) queue.failed.set(tried, performance.now());
        queue.fault = e.kind ? e : trouble("silent");
        wait = retries.noteFailure(queue.fault, e.code === "overloaded" ? queue.refusals++ : queue.failures++);
        if (e.kind === "busy" || e.kind === "silent") queue.notBefore = performance.now() + wait;
      }
      queue.changed();
    }
    queue.busy = false;
    queue.timer = setTimeout(queue.pump, wait);
  },

  // choose is the entry to send next. Those of one tube keep their order; beyond that, one that
  // gets no answer gives way to all others.
  choose(open) {
    const earlier = new Set(), failedAt = (e) => queue.failed.get(e) || 0;
    const ready = open.filter((e) => {
      if (e.state === "safe") return !e.receipt;
      const tubes = tubesOfEntry(e), first = !tubes.some((code) => earlier.has(code));
      for (const code of tubes) earlier.add(code);
      return first && queue.isDue(e);
    });
    const [unsent, unconfirmed] = ["here", "safe"].map((state) =>
      ready.filter((e) => e.state === state).reduce((best, e) => !best || failedAt(e) < failedAt(best) ? e : best, null));
    const justFailed = unsent && failedAt(unsent) && performance.now() - failedAt(unsent) < 5000;
    return (justFailed && unconfirmed) || unsent || unconfirmed;
  },

  isDue: (e) => isPastUndo(e) && !waitsForTube(e),

  async send(entry) {
    const batch = batchOf(entry);
    if (entry.state === "safe" && entry.waited && await queue.share(batch)) return;
    for (const e of batch) e.waited = e.state === "safe";
    if (batch.length > 1) return sendBatch(batch);
    const repeat = entry.tried, objection = !repeat && await objectionTo(entry);
    if (!queue.entries.includes(entry)) return; // undone meanwhile
    if (objection && objection.code === "in_tube_already") await refuseSecondRow(entry);
    else if (objection) queue.refuse(Object.assign(entry, objection), false);
    else await queue.post(entry, repeat);
    await queue.save([entry]);
  },

  // share sends swabs or doses that stay at one carrier to the other, and reports whether that has taken them.
  async share(entries) {
    const [{ path, subsystem, origin }] = entries;
    if (!SHARED_PATHS.includes(path) || !origin || performance.now() < queue.shareAt) return false;
    const answer = { receipt: { origin }, rows: [] }, query = subsystem === "nucleic" ? "?listed=true" : "";
    await shareRows(path + "/batch" + query, entries.map((e) => e.body), answer, { subsystem });
    if (answer.receipt.level !== "replicated") {
      queue.shareAt = performance.now() + SHARE_RETRY;
      return false;
    }
    for (const e of entries) if (e.state === "safe") Object.assign(e, { state: "both", receipt: null });
    receipts.giveUp();
    await queue.save(entries);
    return true;
  },

  async post(entry, repeat) {
    entry.sending = true;
    if (!entry.tried) { // from now on a carrier may have it, whatever becomes of this page
      entry.tried = true;
      await queue.write((entries) => entries.put(entry));
    }
    const options = { subsystem: entry.subsystem, body: entry.body, key: entry.key || entry.id, limit: 8000 };
    const again = entry.state === "safe", ack = again ? AWAIT_REPLICATED : COMMITTED, confirms = entry.path === "/v1/registrations" && !again;
    try {
      const response = await (confirms ? receipts.askWith(entry.path, [ack], options) : askPaced(entry.path + "?" + ack, options)).catch(asKept);
      const answer = await response.json();
      if (entry.state === "refused") return; // by an approver, while this was on its way
      if (answer.rows.length) Object.assign(entry, remarkOf(answer.rows[0]));
      entry.rejected = answer.rows.filter((r) => r.status === "rejected").map((r) => r.row);
      const duplicate = entry.path === "/v1/registrations" && answer.duplicate && entry.state === "here";
      if (duplicate && !((repeat || response.unsure) && (await heldAsSent([entry])).length)) await refuseSecondRow(entry);
      else if (answer.rejected) queue.refuse(entry, repeat || response.unsure);
      else queue.acknowledge(entry, answer, response);
    } catch (e) {
      if (!isRowsFault(e)) throw e;
      if (e.code === "swab_unclear" && entry.state === "here") await refuseSecondRow(entry);
      else queue.refuse(Object.assign(entry, { code: e.code, text: e.problem.message || "", details: e.problem.details }), repeat || e.unsure);
    } finally { entry.sending = false; }
  },

  // acknowledge notes that the carrier which answered has an entry.
  acknowledge(entry, answer, response) {
    const { origin, last } = answer.receipt || {};
    const replicated = receiptsOf(answer).every((r) => r.level === "replicated"); // a box has a receipt for each shard
    const { carrier = "" } = doors.list.find((d) => response.url.indexOf(d.url + "/") === 0) || {};
    const secondCarrier = Boolean(entry.carrier && carrier) && carrier !== entry.carrier;
    if (entry.state === "both") return; // a receipt was confirmed meanwhile
    entry.carrier = entry.carrier || carrier;
    entry.origin = receiptsOf(answer).map((r) => r.origin).find(Boolean) || entry.origin;
    entry.state = replicated || secondCarrier ? "both" : "safe";
    if (entry.state === "both") receipts.nextAt = 0;
    // A receipt covers only the facts that its request made, so no duplicate.
    const covered = entry.subsystem === "nucleic" && last > 0 && !answer.duplicate;
    entry.receipt = covered && entry.state === "safe" ? { origin, last, at: Date.now() } : null;
  },

  // refuse ends an entry, but for a correction that has come to the other carrier before its row.
  // That is sent again, under a key whose answer is not kept.
  refuse(entry, mayBeHeld) {
    const early = entry.code === "registration_unknown" && queue.entries.some((e) => e.id === entry.after && e.state === "safe");
    if (early) { // its row is sent again, and goes first
      receipts.forget(queue.entries.filter((e) => e.id === entry.after));
      queue.failed.set(entry, performance.now());
    }
    entry.behindProposal = /^(registration_unknown|in_tube_already|tube_full)$/.test(entry.code) && waitingIn(entry.body.tube).length > 0;
    Object.assign(entry, early ? { state: "here", key: newKey(), due: Date.now() + 2000, code: "", text: "" } : { state: "refused", mayBeHeld });
    followRefusal(entry);
  },
};

// asKept makes a conflict, which comes as a refusal, the answer of a row that was taken with a remark.
const asKept = (e) => KEPT_ANYWAY.includes(e.code) ? { url: "", json: () => ({ receipt: e.problem.receipt, rows: [e.problem] }) } : Promise.reject(e);

// isPastUndo also holds where the device's clock was put back meanwhile.
const isPastUndo = (e) => e.due <= Date.now() || e.due > Date.now() + 60000;

// A pass that does not count is no fault of the rows.
const isRowsFault = (e) => e.kind === "refused" && !/^(pass|role)_/.test(e.code);

const remarkOf = (row) => ({ code: row.code, text: row.message, proposal: (row.details || {}).proposal, details: row.details });

const tubesOfEntry = (e) => [].concat(e.tube || e.body.tubes || e.body.tube || []);

function asked(request) {
  return new Promise((done, fail) => {
    request.onsuccess = () => done(request.result);
    request.onerror = request.onblocked = () => fail(request.error);
  });
}

addEventListener("online", () => queue.pump());
document.addEventListener("visibilitychange", () => queue.pump());
