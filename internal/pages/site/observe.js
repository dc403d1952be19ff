// The operator's page asks every process itself. It needs no leader, no supervisor and no
// process in particular. What it does not hear it calls unseen: the fault may lie between.
"use strict";

const POLL = 2000, POLL_LIMIT = 6000, LOOK_LIMIT = 15000, STALE = 30000, HOUR = 3600e3; // milliseconds
const FOLLOWS = {"backbone":[],"codeserver":["display"],"middlestore":["nucleic","vaccine"]}; // every other subsystem holds its own facts
const holds = (subsystem) => FOLLOWS[subsystem] || [subsystem];
const reports = (p) => p.subsystem !== "backbone"; // people ask no backbone, and its clients have its alerts
const distinct = (list) => Array.from(new Set(list));
const flatten = (lists) => [].concat(...lists);
const processesOf = (carrier, subsystem) => doors.list.filter((p) => (!carrier || p.carrier === carrier) && (!subsystem || p.subsystem === subsystem));
const carriersOf = (processes) => distinct(processes.map((p) => p.carrier)).sort();
const groupsOf = (processes) => distinct(processes.map((p) => p.carrier + " " + p.subsystem)).map((key) => processesOf(...key.split(" ")));

// seen has, by process, what it said last: {at, missed, slow, ready, faults, refused, status, marks, shards,
// holders, behind, expected, report, traffic}, and its state with the time at which this page saw it change.
const seen = {};
let observedAt = -Infinity; // when the last round ended, by performance.now()
let changes = store.read("past", []); // the newest first: {at, name, state}

// observing: what is in seen is of now. It is not in a tab that has slept, or without a network.
const observing = () => navigator.onLine !== false && performance.now() - observedAt < STALE;
const seenOf = (p) => seen[p.name] = seen[p.name] || { name: p.name, missed: 0, faults: [], traffic: [] };
const stateOf = (p) => (observing() && seenOf(p).state) || "unseen";
const answers = (p) => stateOf(p) !== "unseen";
const isReady = (p) => stateOf(p) === "ready";

// exercisesNow are the drill and the load run that any process knows of: {kind, name, since}, the drill first.
function exercisesNow() {
  const all = flatten(doors.list.filter(answers).map((p) => (seenOf(p).status || {}).exercises || []));
  return ["drill", "load"].map((kind) => all.find((run) => run.kind === kind)).filter(Boolean);
}

async function look(p, pass) {
  const s = seenOf(p), get = (path) => once(p.url + path, { cache: "default" }, POLL_LIMIT, pass); // with no-store a browser repeats each preflight
  const ready = await get("/readyz?verbose");
  if (!ready.ok && ready.status !== 503) throw trouble("silent"); // a proxy that does not know the process
  time.hear(ready);
  const faults = (await ready.text()).split("\n").filter((l) => l.startsWith("[-]")).map((l) => l.slice(4));
  Object.assign(s, { at: time.now(), missed: 0, ready: ready.ok, faults });
  const status = await get("/v1/status");
  s.refused = status.status === 401 || status.status === 403;
  if (!status.ok) return;
  s.expected = (s.status || {}).expected; // of the look before, so that all marks are newer
  s.status = await status.json();
  const marks = holds(p.subsystem).length ? await get("/v1/marks") : {};
  if (marks.ok) Object.assign(s, await marks.json().then((m) => ({ marks: m.origins, shards: m.shards, holders: m.holders })));
  if (reports(p) && performance.now() >= (s.reportDue || 0)) await readReport(s, get);
}

// readReport adds to the traffic that is known, which so outlasts a restart of the process.
async function readReport(s, get) {
  const last = s.traffic.filter((point) => point.at <= time.now()).pop();
  const answer = await get("/v1/monitor" + (last ? "?after=" + new Date(last.at).toISOString() : ""));
  if (answer.status === 404) Object.assign(s, { report: null, reportDue: performance.now() + 60e3 }); // an older build
  if (!answer.ok) return;
  const report = s.report = await answer.json(), step = 1000 * report.step_seconds;
  const kept = s.traffic.filter((point) => last && point.at <= last.at && time.now() - point.at < HOUR);
  s.traffic = kept.concat(report.traffic.map((point) => Object.assign(point, { at: Date.parse(point.at) })));
  s.reportDue = performance.now() + Math.min(step, Date.parse(report.sampled_at) + step + 500 - time.now() || 0);
}

// A browser aborts the requests of a page that it leaves, which says nothing about the processes.
let leaving = false;
for (const name of ["beforeunload", "pagehide"]) addEventListener(name, () => { leaving = true; setTimeout(() => { leaving = false; }, LOOK_LIMIT); });

// A process that is gone refuses at once; one that is busy may miss a question.
async function observeOne(p, pass) {
  const s = seenOf(p), late = new Promise((_, fail) => setTimeout(fail, LOOK_LIMIT, trouble("slow")));
  await Promise.race([look(p, pass), late]).catch((e) => { s.slow = e.kind === "slow"; s.missed += s.slow ? 1 : 2; });
  if (leaving) return;
  const state = navigator.onLine === false ? undefined : !s.at || s.missed >= 2 ? "unseen" : s.ready ? "ready" : "unready";
  if (state === s.state) return;
  s.changedAt = s.state && state && observing() ? time.now() : 0; // 0: it was so when the page began to look
  s.state = state;
  if (!s.changedAt) return;
  changes = [{ at: s.changedAt, name: p.name, state }].concat(changes).slice(0, 200);
  store.write("past", changes);
}

const owes = (p, subsystem, shard) => holds(p.subsystem).includes(subsystem) && ((seenOf(p).holders || [])[shard] || [p.name]).includes(p.name);

// compareMarks finds by how many facts each process is behind the most that any holds, at two looks in a row.
function compareMarks() {
  const newest = {}, marked = doors.list.filter((p) => answers(p) && seenOf(p).marks);
  for (const p of marked) for (const [origin, mark] of Object.entries(seenOf(p).marks)) newest[origin] = Math.max(newest[origin] || 0, mark.seq);
  for (const p of marked) {
    const s = seenOf(p), origins = Object.keys(newest).filter((origin) => owes(p, ...origin.split("/").slice(1)));
    const lag = origins.reduce((n, origin) => n + newest[origin] - ((s.marks[origin] || {}).seq || 0), 0);
    Object.assign(s, { behind: Math.min(lag, s.lag || 0), lag });
  }
}

// observe looks at all processes every two seconds while the page is shown, and calls changed.
async function observe(changed) {
  try {
    if (document.hidden || signIn.needed()) return;
    if (!doors.list.length) await doors.learn();
    const alive = doors.list.find((p) => stateOf(p) === "ready" && p.subsystem !== "backbone") || {}; // any of them renews a pass
    const pass = await signIn.pass({ subsystem: alive.subsystem, within: POLL });
    const soon = setTimeout(changed, 1000); // who is gone shows without waiting for who is slow
    await Promise.all(doors.list.map((p) => observeOne(p, pass)));
    await diagnose(pass);
    clearTimeout(soon);
    observedAt = performance.now();
    compareMarks();
    if (!doors.list.every(answers)) doors.learn(); // it may have left the province
    changed();
    if (doors.list.some((p) => answers(p) && seenOf(p).refused)) await signIn.check(alive.subsystem);
  } finally {
    setTimeout(observe, POLL, changed);
  }
}
