// A booth with a queue of people sends the rows of a tube together. Each row is in the
// device's database from its scan on, and is shown as "on this device" until it is sent.
"use strict";

const CROWD_SCANS = 10;          // so many scans within CROWD_PERIOD are a queue of people
const CROWD_PERIOD = 5 * 60e3;
const SCAN_PAUSE_MAX = 60e3;     // rows wait no longer for the next scan
const GATHER_MAX = 3 * 60e3;     // and no longer in all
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

// batchOf returns the entries that are sent together with the first unsent entry of a tube.
// A batch that was tried stays as it is, so that its repeat gets the same answer.
function batchOf(first) {
  if (first.batch) return queue.entries.filter((e) => e.batch === first.batch);
  if (!isNewSwab(first)) return [first];
  const unsent = unsentOf(first.body.tube);
  if (unsent.length > 1 && waitsForTube(unsent[1]) && Date.now() - first.due <= GATHER_MAX) return [first];
  const end = unsent.findIndex((e) => !isNewSwab(e) || !isPastUndo(e));
  return end < 0 ? unsent : unsent.slice(0, Math.max(end, 1));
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

// sendBatch sends rows of one tube. Whatever its answer leaves open is then asked row by row.
async function sendBatch(rows) {
  const repeat = Boolean(rows[0].batch);
  if (!repeat) { // from now on a carrier may have them, whatever becomes of this page
    const batch = newKeyFor(rows[0].body.tube);
    for (const e of rows) Object.assign(e, { tried: true, batch });
    await queue.save(rows);
  }
  const query = rows[0].state === "safe" ? ["listed=true", AWAIT_REPLICATED] : ["listed=true"];
  try {
    const options = { subsystem: "nucleic", body: { rows: rows.map((e) => e.body) }, key: rows[0].batch, limit: 8000 };
    const response = await receipts.askWith("/v1/registrations/batch", query, options), answer = await response.json();
    rows.forEach((e, i) => settleRow(e, answer.rows.find((r) => r.row === i), answer, response, repeat));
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
    if (answer.duplicate && !wasSafe) leaveBatch(entry); // the answer does not say which rows are duplicates
    else queue.acknowledge(entry, answer, response);
  } else if (remark.status !== "rejected") {
    queue.acknowledge(Object.assign(entry, remarkOf(remark)), answer, response);
    if (awaitsApproval(entry)) Object.assign(leaveBatch(entry), { state: "safe" }); // alone it learns its proposal
  } else if (wasSafe && remark.code === "registration_voided") { // it was taken out after it had arrived
    queue.acknowledge(entry, answer, response);
  } else { // alone it learns the details of its refusal
    leaveBatch(entry).tried = repeat || Boolean(response.unsure);
  }
}
