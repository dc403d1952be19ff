// A booth with a queue of people sends the rows of a tube together, and a backlog of several tubes too. Each row is in the
// device's database from its scan on, and is shown as "on this device" until it is sent.
"use strict";

const CROWD_SCANS = 10;          // so many scans within CROWD_PERIOD are a queue of people
const CROWD_PERIOD = 5 * 60e3;
const SCAN_PAUSE_MAX = 60e3;     // rows wait no longer for the next scan
const GATHER_MAX = 3 * 60e3;     // and no longer in all
const BATCH_MAX = 200;           // rows
const BUSY_MIN = 30e3, BUSY_MAX = 2 * 60e3;

// pace is how busy this booth and the servers are. Its times are those of performance.now().
const pace = {
  scans: [],
  busy: {}, // by subsystem: {until, length}

  noteScan() { pace.scans = pace.scans.concat(performance.now()).slice(-CROWD_SCANS); },

  // noteBusy holds back for as long as a server asked, and for longer each time that it asks again.
  noteBusy(subsystem, wait) {
    const before = pace.busy[subsystem];
    const length = Math.max(wait, before ? Math.min(2 * before.length, BUSY_MAX) : BUSY_MIN);
    pace.busy[subsystem] = { until: performance.now() + length, length };
  },

  isBusy: (subsystem) => subsystem in pace.busy && performance.now() < pace.busy[subsystem].until,

  // A peak lasts until an answer says otherwise.
  isPeak: () => "nucleic" in pace.busy || "display" in pace.busy,

  // expectsScan reports whether there is a queue of people, and it has not paused.
  expectsScan() {
    const { scans } = pace, now = performance.now(), sinceScan = now - scans[scans.length - 1];
    if (document.hidden) return false; // the browser may stop the page
    if (pace.isPeak()) return sinceScan < SCAN_PAUSE_MAX;
    if (scans.length < CROWD_SCANS || now - scans[0] > CROWD_PERIOD) return false;
    const gaps = scans.slice(1).map((at, i) => at - scans[i]).sort((a, b) => a - b);
    const usualGap = gaps[gaps.length >> 1];
    return sinceScan < Math.min(Math.max(3 * usualGap, UNDO), SCAN_PAUSE_MAX);
  },
};

// askPaced is ask, and notes what the answer says about the server's load.
async function askPaced(path, options) {
  try {
    const response = await ask(path, options), seconds = Number(response.headers.get("X-Busy"));
    if (seconds) pace.noteBusy(options.subsystem, 1000 * seconds);
    else if (!pace.isBusy(options.subsystem)) delete pace.busy[options.subsystem];
    return response;
  } catch (e) {
    if (e.kind === "busy") pace.noteBusy(options.subsystem, e.wait);
    throw e;
  }
}

const isNewSwab = (e) => e.path === "/v1/registrations" && !e.tried && !e.alone;
const unsentOf = (code) => queue.entries.filter((e) => e.state === "here" && tubesOfEntry(e).includes(code));

// waitsForTube reports whether a row that could be sent waits for the rest of its tube.
function waitsForTube(entry) {
  if (!isNewSwab(entry) || !pace.expectsScan() || Date.now() - entry.due > GATHER_MAX) return false;
  const t = tubeOf(entry.body.tube), unsent = unsentOf(entry.body.tube);
  if (!t || !unsent.every(isNewSwab)) return false;
  // The first row shows whether the province takes the label, before more swabs go into the tube.
  const isFirst = t.people.findIndex((p) => p.id === entry.id) === 0;
  if (isFirst && !pace.isPeak()) return false;
  return isFilling(t) || !unsent.every(isPastUndo);
}

const membersOf = (batch) => queue.entries.filter((e) => e.batch === batch);
const joinsBatches = (e) => e.path === "/v1/registrations" && e.state === "here" && !e.alone && !e.repeated;

// dueRowsOf returns the registrations at the head of a tube's unsent entries that can go now.
function dueRowsOf(code) {
  const unsent = unsentOf(code), [first, second] = unsent;
  if (!first || !joinsBatches(first) || !queue.isDue(first)) return [];
  if (second && waitsForTube(second) && Date.now() - first.due <= GATHER_MAX) return [first];
  const end = unsent.findIndex((e, i) => i > 0 && !(joinsBatches(e) && isPastUndo(e)));
  return end < 0 ? unsent : unsent.slice(0, end);
}

// batchOf returns the entries that are sent together with the first unsent entry of a tube: the due rows of
// that tube, and of as many others as fit. So a backlog that grows between tries makes the batch larger.
function batchOf(first) {
  if (!joinsBatches(first)) return first.batch ? membersOf(first.batch) : [first];
  const batch = new Set([first]);
  for (const code of new Set([first].concat(queue.entries.filter(joinsBatches)).map((e) => e.body.tube))) {
    const rows = dueRowsOf(code);
    if (batch.size + rows.length <= BATCH_MAX) for (const e of rows) batch.add(e);
  }
  return queue.entries.filter((e) => batch.has(e));
}

// newKeyFor returns a key that the tube's own shard keeps, which saves the server a second commit. The last
// four digits of a key choose its shard, so they are the tube's hash, as in the server's machine.ShardOfName.
function newKeyFor(tube) {
  if (typeof BigInt !== "function") return newKey(); // any key is correct
  const multiply = (a, b) => BigInt.asUintN(64, a * BigInt(b));
  let hash = BigInt("0xcbf29ce484222325");
  for (const letter of tube) hash = multiply(hash ^ BigInt(letter.charCodeAt(0)), "0x100000001b3");
  hash = multiply(hash ^ (hash >> BigInt(33)), "0xff51afd7ed558ccd");
  return newKey().slice(0, -4) + (hash >> BigInt(48)).toString(16).padStart(4, "0");
}

// formBatch gives rows a key of their own. A key stands for one body, so the rows that shared a key with them lose it.
function formBatch(rows) {
  const keys = new Set(rows.map((e) => e.batch).filter(Boolean)), former = queue.entries.filter((e) => keys.has(e.batch));
  const batch = newKeyFor(rows[0].body.tube);
  for (const e of former) e.batch = "";
  for (const e of rows) Object.assign(e, { tried: true, batch });
  return former.concat(rows);
}

// sendBatch sends registrations. An unchanged batch keeps its key, so that its repeat gets the same answer.
// Whatever the answer leaves open is then asked row by row.
async function sendBatch(rows) {
  const [{ batch, state, body }] = rows, triedBefore = new Set(rows.filter((e) => e.tried));
  const isRepeat = Boolean(batch) && rows.every((e) => e.batch === batch) && membersOf(batch).length === rows.length;
  if (!isRepeat) await queue.save(formBatch(rows)); // from now on a carrier may have them, whatever becomes of this page
  // Several tubes get a receipt from each shard, and a row cannot tell which is its own.
  const awaitsReplication = state === "safe" || rows.some((e) => e.body.tube !== body.tube);
  const query = ["listed=true", awaitsReplication ? AWAIT_REPLICATED : COMMITTED];
  try {
    const options = { subsystem: "nucleic", body: { rows: rows.map((e) => e.body) }, key: rows[0].batch, limit: 8000 };
    const response = await receipts.askWith("/v1/registrations/batch", query, options), answer = await response.json();
    const remarks = new Map(answer.rows.map((r) => [rows[r.row], r]));
    // The answer does not say which rows are duplicates.
    const doubted = answer.duplicate ? rows.filter((e) => e.state === "here" && !remarks.has(e)) : [];
    const held = doubted.length ? await heldAsSent(doubted) : [];
    for (const e of rows) {
      if (doubted.includes(e) && !held.includes(e)) leaveBatch(e);
      else settleRow(e, remarks.get(e), answer, response, triedBefore.has(e));
    }
    const staying = rows.filter((e) => e.batch);
    if (staying.length && staying.length < rows.length) formBatch(staying);
  } catch (e) {
    if (!isRowsFault(e)) throw e;
    rows.forEach(leaveBatch);
  }
  await queue.save(rows);
}

const leaveBatch = (entry) => Object.assign(entry, { batch: "", alone: true, receipt: null });

// settleRow applies a batch's answer to one of its rows. remark is what the answer says of the row, if anything.
function settleRow(entry, remark, answer, response, repeat) {
  const wasSafe = entry.state === "safe";
  if (!remark) {
    queue.acknowledge(entry, answer, response);
  } else if (remark.status !== "rejected") {
    queue.acknowledge(Object.assign(entry, remarkOf(remark)), answer, response);
    if (awaitsApproval(entry)) Object.assign(leaveBatch(entry), { state: "safe" }); // alone it learns its proposal
  } else if (wasSafe && remark.code === "registration_voided") { // it was taken out after it had arrived
    queue.acknowledge(entry, answer, response);
  } else { // alone it learns the details of its refusal
    leaveBatch(entry).tried = repeat || Boolean(response.unsure);
  }
}
