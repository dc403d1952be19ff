// Writes that this device owes the province. Each is kept here, under a key of its
// own, until both carriers have it: sending one again changes nothing.
"use strict";

const PAUSE = [1000, 2000, 5000, 10000, 30000]; // after so many failures in a row

// An entry: {id, due, subsystem, path, body, tube, state, tried, mayBeHeld, meant, after, key, carrier, code, text, proposal, details, note}.
// mayBeHeld: a carrier may have it although its last try was refused. after: the id of the entry that it corrects.
// meant: it was sent again in spite of an objection. behindProposal: it was refused while a change of its tube waited for an approver.
// repeated: its row was uploaded before.
// state: "here", on this device alone; "safe", one carrier has it; "both"; "refused".
const queue = {
  entries: [], // in the order in which they are sent
  kept: true,  // false: this browser keeps nothing, as in a private window
  fault: null, // why nothing is sent at the moment
  changed: () => {},
  name: "", tab: newKey(),
  db: null, busy: false, failures: 0, timer: 0,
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

  write(change) {
    if (queue.superseded()) return Promise.reject(trouble("superseded"));
    if (!queue.db) return Promise.resolve();
    return new Promise((done, fail) => {
      const work = queue.db.transaction("entries", "readwrite", { durability: "strict" });
      work.oncomplete = done;
      work.onerror = work.onabort = () => fail(work.error);
      change(work.objectStore("entries"));
    });
  },

  // pump sends what is due, one after another; afterwards it asks of each whether
  // the other carrier has it too.
  async pump() {
    clearTimeout(queue.timer);
    if (queue.busy) return;
    queue.busy = true;
    let wait = 0;
    while (!wait) {
      if (queue.superseded()) return;
      const open = queue.entries.filter((e) => e.state === "here" || e.state === "safe");
      const next = queue.choose(open);
      if (!next) { wait = open.length ? 500 : 60000; break; }
      try {
        await queue.send(next);
        queue.fault = null;
        queue.failures = 0;
      } catch (e) {
        queue.failed.set(next, performance.now());
        queue.fault = e.kind ? e : trouble("silent");
        wait = Math.max(queue.fault.wait, PAUSE[Math.min(queue.failures++, PAUSE.length - 1)] * (0.5 + Math.random()));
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
      if (e.state === "safe") return true;
      const tubes = tubesOfEntry(e), first = !tubes.some((code) => earlier.has(code));
      for (const code of tubes) earlier.add(code);
      return first && queue.isDue(e);
    });
    const [unsent, unconfirmed] = ["here", "safe"].map((state) =>
      ready.filter((e) => e.state === state).reduce((best, e) => !best || failedAt(e) < failedAt(best) ? e : best, null));
    const justFailed = unsent && failedAt(unsent) && performance.now() - failedAt(unsent) < 5000;
    return (justFailed && unconfirmed) || unsent || unconfirmed;
  },

  // isDue also holds where the device's clock was put back meanwhile.
  isDue(e) { return e.due <= Date.now() || e.due > Date.now() + 60000; },

  async send(entry) {
    const repeat = entry.tried, objection = !repeat && await objectionTo(entry);
    if (!queue.entries.includes(entry)) return; // undone meanwhile
    if (objection && objection.code === "in_tube_already") await refuseSecondRow(entry);
    else if (objection) queue.refuse(Object.assign(entry, objection), false);
    else await queue.post(entry, repeat);
    if (queue.entries.includes(entry)) await queue.write((entries) => entries.put(entry));
  },

  async post(entry, repeat) {
    entry.sending = true;
    if (!entry.tried) { // from now on a carrier may have it, whatever becomes of this page
      entry.tried = true;
      await queue.write((entries) => entries.put(entry));
    }
    const again = entry.state === "safe" ? "?ack=replicated&wait=2s" : "";
    try {
      const response = await ask(entry.path + again, { subsystem: entry.subsystem, body: entry.body, key: entry.key || entry.id, limit: 8000 }).catch(asKept);
      const answer = await response.json(), door = doors.list.find((d) => response.url.indexOf(d.url + "/") === 0);
      if (entry.state === "refused") return; // by an approver, while this was on its way
      const carrier = (door && door.carrier) || "", odd = answer.rows[0];
      if (odd) Object.assign(entry, { code: odd.code, text: odd.message, proposal: (odd.details || {}).proposal, details: odd.details });
      entry.rejected = answer.rows.filter((r) => r.status === "rejected").map((r) => r.row);
      const duplicate = entry.path === "/v1/registrations" && answer.duplicate && entry.state === "here";
      if (duplicate && !((repeat || response.unsure) && await heldAsSent(entry))) await refuseSecondRow(entry);
      else if (answer.rejected) queue.refuse(entry, repeat || response.unsure);
      else if ((answer.receipt || {}).level === "replicated" || (entry.carrier && carrier && carrier !== entry.carrier)) entry.state = "both";
      else entry.state = "safe";
      entry.carrier = entry.carrier || carrier;
    } catch (e) {
      if (e.kind !== "refused" || /^(pass|role)_/.test(e.code)) throw e; // a pass that does not count is no fault of the row
      if (e.code === "swab_unclear" && entry.state === "here") await refuseSecondRow(entry);
      else queue.refuse(Object.assign(entry, { code: e.code, text: e.problem.message || "", details: e.problem.details }), repeat || e.unsure);
    } finally { entry.sending = false; }
  },

  // refuse ends an entry, but for a correction that has come to the other carrier before its row.
  // That is sent again, under a key whose answer is not kept.
  refuse(entry, mayBeHeld) {
    const early = entry.code === "registration_unknown" && queue.entries.some((e) => e.id === entry.after && e.state === "safe");
    entry.behindProposal = /^(registration_unknown|in_tube_already|tube_full)$/.test(entry.code) && waitingIn(entry.body.tube).length > 0;
    Object.assign(entry, early ? { state: "here", key: newKey(), due: Date.now() + 2000, code: "", text: "" } : { state: "refused", mayBeHeld });
    followRefusal(entry);
  },
};

// asKept makes a conflict, which comes as a refusal, the answer of a row that was taken with a remark.
const asKept = (e) => KEPT_ANYWAY.includes(e.code) ? { url: "", json: () => ({ receipt: e.problem.receipt, rows: [e.problem] }) } : Promise.reject(e);

const tubesOfEntry = (e) => [].concat(e.tube || e.body.tubes || e.body.tube || []);

function asked(request) {
  return new Promise((done, fail) => {
    request.onsuccess = () => done(request.result);
    request.onerror = request.onblocked = () => fail(request.error);
  });
}

addEventListener("online", () => queue.pump());
