// The tubes and doses of the last 24 hours as this device knows them, and the writes that change
// them. Whole document numbers are in the queue, and for an hour with removed swabs and in the log that Undo reads.
"use strict";

const UNDO = 5000; // a row is sent after so long, and until then undone without a trace
const SHIFT = 24 * 3600e3;
const SWABS_APART = 3600e3; // a swab so long after its tube's result begins a new use of the label
const TUBE_IDLE = 6 * 3600e3; // a tube that nobody touched for so long is no longer the open one

// A tube: {code, pool, disease, at, touchedAt (by the device's clock), people, voids: {mark: times}, swabbedAt: {mark: time} (of those who were taken out),
// given: {mark: [time]} (of this device's corrections that gave them a swab), removed (see src/booth/shift.ts), lost (rows of this device that the
// province has no more), sealed, box}. Among its voids, a person whom another device entered goes by their pseudonym.
// A person in it: {id (of the queue's entry), at, tail, mark, name, red, alone (needs a single tube), again, person, revision and disease (as the province has them),
// since (the time of the correction by which this device gave them the swab), changed (it was one of this device's, and is somebody else's now)}.
const shift = store.read("shift", { tubes: [], doses: [] });
let tube = store.read("tube", null); // the open one; it is not among shift.tubes

const today = () => civilDay(time.now());
const stamp = (at) => new Date(at || time.now()).toISOString();
const entryOf = (id) => queue.entries.find((e) => e.id === id);
const allTubes = () => shift.tubes.concat(tube || []);
const tubeOf = (code) => allTubes().find((t) => t.code.toUpperCase() === code.toUpperCase());
const newTube = (code, pool, disease) => ({ code, pool, disease, at: time.now(), people: [], voids: {} });
const needsOwnTube = (t, p) => t.pool > 1 && (p.red || p.alone);
const isRefused = (p) => (entryOf(p.id) || {}).state === "refused";
const awaitsApproval = (e) => e.code === "awaits_approval" && !e.approved;
const mayWithdraw = (e) => awaitsApproval(e) && Boolean(e.proposal);
const waitingIn = (code) => queue.entries.filter((e) => mayWithdraw(e) && e.body.tube === code);
const isOvertaken = (e) => Boolean(e && e.before) && e.code === "already_corrected"; // somebody else has changed its swab first
const isHeldUp = (e) => Boolean(e && e.before) && (awaitsApproval(e) || e.state === "refused" && !isIdle(e) && !isOvertaken(e)); // a change that the province has not made
// stayingIn are those whom this device took out of a tube, and the province has not.
const stayingIn = (t) => queue.entries.filter((e) => isHeldUp(e) && e.body.tube === t.code && !t.people.some((p) => p.at === e.before.person.at))
  .map((e) => Object.assign({}, e.before.person, { id: e.id })).filter((p, i, all) => all.findIndex((other) => other.at === p.at) === i);
const everybodyIn = (t) => t.people.concat(stayingIn(t)).sort((a, b) => a.at - b.at);
// The tail of a pseudonym, which has small letters, tells the nurse nothing where the name is known.
const goesByName = (p) => p.name && /[a-z]/.test(p.tail || "");
const nameOf = (p) => goesByName(p) ? p.name : [p.name, p.tail ? "…" + p.tail : ui.t(p.changed ? "changedElsewhere" : "otherDevice")].filter(Boolean).join(" ");

if (tube && !tube.at) { // as 0.2 kept it, with whole numbers as marks
  const mark = (old) => markOf(JSON.parse(old));
  tube.at = time.now();
  for (const p of tube.people) p.mark = mark(p.mark);
  tube.voids = Object.keys(tube.voids).reduce((voids, old) => Object.assign(voids, { [mark(old)]: tube.voids[old] }), {});
}

function keepShift() {
  if (queue.superseded()) return;
  const recent = (x) => time.now() - x.at < SHIFT;
  shift.tubes = shift.tubes.filter((t) => everybodyIn(t).concat(t.lost || [], t.removed || []).length && (recent(t) || t.people.some((p) => entryOf(p.id))));
  shift.doses = shift.doses.filter(recent);
  store.write("tube", tube);
  store.write("shift", shift);
}

// switchTube makes another tube the open one, or none.
function switchTube(next) {
  shift.tubes = allTubes().filter((t) => t !== next);
  tube = next && Object.assign(next, { touchedAt: Date.now() });
  keepShift();
}

// closeIdleTube keeps the morning's first person out of the evening's last tube.
function closeIdleTube() {
  if (tube && Date.now() - (tube.touchedAt || tube.at - time.skew) > TUBE_IDLE) switchTube(null);
  keepShift(); // a label of yesterday's is a new tube
}

const writtenAt = new Map(); // by a tube's code: an answer that was asked for earlier is out of date

function enqueue(path, body, more) {
  const entry = Object.assign({ due: Date.now(), subsystem: "nucleic", path, body }, more);
  for (const code of tubesOfEntry(entry)) writtenAt.set(code, performance.now());
  return queue.add(entry);
}

// A tube may hold swabs that another device took for another disease.
const swabDisease = (t, p) => p.disease === undefined ? t.disease : p.disease;

const voidKey = (p) => p.mark || p.person;

function swabBody(t, p, who) {
  const body = Object.assign({ tube: t.code, pool: t.pool, site: place.site, sampled_at: stamp(p.at), operator: place.operator }, who);
  body.channel = t.sealed ? "offline" : who.person ? "code" : "manual";
  const revision = p.revision || t.voids[voidKey(p)];
  return Object.assign(body, revision && { revision }, swabDisease(t, p) && { disease: swabDisease(t, p) });
}

// keepTime notes when somebody who leaves a tube was swabbed. Put back with a time after its result, they would not get that.
function keepTime(t, p) {
  if (p.mark) t.swabbedAt = Object.assign({}, t.swabbedAt, { [p.mark]: p.at });
}

// scanTime is that of a person's swab. A row is known by its time, and the clock can step back.
function scanTime(t, who) {
  const at = (t.swabbedAt || {})[markOf(who)];
  return at && time.now() - at < SHIFT ? freeTime(t.people, at) : Math.max(time.now(), ...t.people.map((other) => (other.at || 0) + 1));
}

const freeTime = (people, at) => people.some((p) => p.at === at) ? freeTime(people, at + 1) : at;

// rowFor begins a person's row. earlier is the row that they had in the tube before, if they are put back.
const rowFor = (t, who, earlier) => !earlier ? { tail: tailOf(who), mark: markOf(who) } :
  Object.assign({}, earlier, { revision: Math.max(earlier.revision || 0, t.voids[voidKey(earlier)] || 0) });

async function addSwab(t, who, at, earlier) {
  const p = Object.assign(rowFor(t, who, earlier), { at: Math.round(at || scanTime(t, who)) });
  p.id = (await enqueue("/v1/registrations", swabBody(t, p, who), { due: Date.now() + UNDO, note: p.tail })).id;
  t.people = t.people.concat(p).sort((a, b) => a.at - b.at);
  if (!earlier) pace.noteScan();
  t.lost = (t.lost || []).filter((other) => other.mark !== p.mark);
  t.touchedAt = Date.now();
  keepShift();
  return p;
}

// confirmSwab asks whether somebody who is scanned again is still in a tube. Where nobody answers, their row
// is sent once more: that changes nothing if it stands, and is refused if it does not.
async function confirmSwab(t, who) {
  const p = t.people.find((other) => other.mark === markOf(who));
  if (!p || isUndecided(entryOf(p.id))) return;
  if (!line.kind && await readTube(t).catch(() => false)) return;
  p.id = (await enqueue("/v1/registrations", swabBody(t, p, who), { note: p.tail, tried: true, repeated: true })).id;
  keepShift();
}

// whoIs names a swab's person to the province. Where the number is forgotten, that takes a network.
async function whoIs(t, p) {
  const entry = entryOf(p.id), body = entry && (entry.body.rebind || entry.body);
  if (body) return { person: body.person, document: body.document, name: body.name, phone: body.phone };
  if (!p.person && line.kind) throw trouble(line.kind);
  if (!p.person) await readTube(t);
  if (p.person) return { person: p.person };
  show(); // whose the swab is now
  throw trouble("refused", { code: "not_found" });
}

// correctSwab has the province void a swab or give it to who, and returns that entry.
async function correctSwab(t, p, who) {
  const reason = ui.t(who ? "whyRebound" : "whyUndone");
  const { person, document } = await whoIs(t, p);
  const body = Object.assign({ tube: t.code, operator: place.operator, reason, corrected_at: stamp(), person, document }, who && { rebind: who });
  const revision = p.revision || t.voids[voidKey(p)] || 0;
  if (revision) body.revision = revision;
  if (swabDisease(t, p)) body.sampled_at = stamp(p.at);
  const entry = await enqueue("/v1/corrections", body, { note: p.tail, after: p.id, before: { person: p, voids: t.voids[voidKey(p)] || 0 } });
  t.voids[voidKey(p)] = Math.max(revision, 1) + 1; // a row without a revision has the first
  return entry;
}

// changeSwab takes a person out of a tube or, given who, gives the swab to that person, whom it returns.
// What a carrier may have is corrected there. earlier is as for rowFor.
async function changeSwab(t, p, who, earlier) {
  const entry = entryOf(p.id), untaken = entry && entry.path === "/v1/registrations" && (entry.state === "refused" || !entry.tried);
  if (entry && entry.before && entry.state === "refused") { // the swab is still the earlier person's
    await dismiss(entry);
    const first = t.people.find((other) => other.at === p.at);
    return first ? changeSwab(t, first, who, earlier) : who && addSwab(t, who, p.at, earlier);
  }
  let next = null;
  keepTime(t, p);
  if (untaken) {
    if (entry.mayBeHeld) await correctSwab(t, p);
    await queue.drop(entry);
    p.id = ""; // if it is put back, no receipt speaks for it
    if (who) next = await addSwab(t, who, p.at, earlier);
  } else {
    const { id, body } = await correctSwab(t, p, who);
    if (who) t.people.push(next = Object.assign(rowFor(t, who, earlier), { id, at: p.at, disease: p.disease, since: body.corrected_at }));
    if (who) t.given = Object.assign({}, t.given, { [next.mark]: givenAt(t, next).concat(Date.parse(next.since)) });
  }
  t.people = t.people.filter((other) => other !== p).sort((a, b) => a.at - b.at);
  keepShift();
  return next;
}

// followProposals learns what became of the rows that wait for an approver. One that will never count is a refused row.
async function followProposals() {
  for (const e of queue.entries.filter(awaitsApproval)) {
    const p = e.proposal && await ask("/v1/approvals/" + e.proposal, { subsystem: "nucleic", limit: 4000 }).then((r) => r.json()).catch(() => null);
    if (!p || p.state === "waiting" || !queue.entries.includes(e)) continue;
    if (p.approved_by) e.approved = e.read = true;
    else Object.assign(e, { state: "refused", code: "not_approved", text: p.reason || "" });
    await queue.write((entries) => entries.put(e));
    queue.changed();
  }
}

const givenAt = (t, p) => (t.given || {})[p.mark] || [];

// isRowOf reports whether a member of a tube is the person of a row. A swab keeps its time when it is given to
// somebody else, so its time tells only where it came to them as the row did: by a scan, or by this device's correction.
// A tube for another disease lists no corrections: the void swab of the same time is all that is left of one.
function isRowOf(t, p, m, held) {
  if (p.person) return p.person === m.person;
  const at = Date.parse(m.sampled_at), times = held.corrections.filter((c) => c.rebind_to === m.person && c.person !== m.person).map((c) => Date.parse(c.corrected_at));
  if (p.at !== at || held.members.some((other) => other !== m && other.live && other.sampled_at === m.sampled_at)) return false;
  if (swabDisease(t, p)) return Boolean(p.since) || !held.members.some((other) => other.person !== m.person && other.sampled_at === m.sampled_at);
  return p.since ? times.includes(Date.parse(p.since)) : times.every((given) => m.voided_revision > 0 && (given < at || givenAt(t, p).includes(given)));
}

const isOnItsWay = (e) => Boolean(e) && e.state !== "both";
const isUndecided = (e) => isOnItsWay(e) || isHeldUp(e);

// beginReading notes what an answer that is asked for now may not know yet.
const beginReading = () => ({ at: performance.now(), undecided: queue.entries.filter(isUndecided) });

// followMembers makes a tube's rows those of the province, but for swabs that a write of this device is still
// about. It reports whether the answer was new enough for that.
function followMembers(t, held, reading) {
  if (writtenAt.get(t.code) >= reading.at) return false;
  const writes = reading.undecided.concat(queue.entries.filter(isUndecided)).filter((e) => e.body.tube === t.code && !isOvertaken(e));
  const own = t.people.filter((p) => writes.some((e) => e.id === p.id)), rest = t.people.filter((p) => !own.includes(p));
  const spared = own.concat(writes.filter((e) => e.before && !isIdle(e)).map((e) => e.before.person)).map((p) => p.at);
  const recent = (at) => time.now() - at < SHIFT;
  const rows = held.members.filter((m) => m.live && recent(Date.parse(m.sampled_at))).map((m) => {
    const at = Date.parse(m.sampled_at), i = rest.findIndex((p) => isRowOf(t, p, m, held));
    if (i < 0 && spared.includes(at)) return null;
    const row = i < 0 ? { at, changed: t.people.some((p) => p.at === at && (p.mark || p.changed)) } : rest.splice(i, 1)[0];
    return Object.assign(row, { person: m.person, revision: m.revision }, !row.mark && { disease: m.disease || "" });
  }).filter(Boolean);
  for (const p of rest.filter((gone) => gone.mark && recent(gone.at))) {
    const m = held.members.find((other) => !other.live && (p.person ? other.person === p.person : Date.parse(other.sampled_at) === p.at));
    keepTime(t, p);
    if (m) t.voids[p.mark] = m.voided_revision + 1;
    if (!rows.some((other) => other.at === p.at && other.changed)) t.lost = (t.lost || []).concat(p);
  }
  t.people = own.concat(rows).sort((a, b) => a.at - b.at);
  t.lost = (t.lost || []).filter((p) => !rows.some((row) => p.person ? row.person === p.person : row.at === p.at));
  return true;
}

async function readTube(t) {
  const reading = beginReading(), unknown = (e) => e.code === "not_found" ? { members: [] } : Promise.reject(e);
  const followed = followMembers(t, await ask("/v1/tubes/" + t.code, { subsystem: "nucleic", limit: 4000 }).then((r) => r.json(), unknown), reading);
  keepShift();
  return followed;
}

// followRefusal gives up what this device believed of a swab that was changed elsewhere. Until the tube is read, the swab is nobody's that it knows.
function followRefusal(e) {
  const t = isOvertaken(e) && tubeOf(e.body.tube);
  if (!t) return;
  const at = e.before.person.at;
  t.people = t.people.filter((p) => p.at !== at).concat({ at, changed: true }).sort((a, b) => a.at - b.at);
  keepShift();
  readTube(t).then(show, () => { /* the next reading will do */ });
}

// lastDisease is what the newest swab of a tube was taken for.
const lastDisease = (held) => (held.members.filter((m) => m.live).sort((a, b) => Date.parse(b.sampled_at) - Date.parse(a.sampled_at))[0] || {}).disease;

// learnTubes takes over what the province has of this site's day, from all its devices. It reports whether that was all.
async function learnTubes() {
  const reading = beginReading(), pending = new Set([].concat(...queue.entries.filter(isOnItsWay).map(tubesOfEntry)));
  const path = `/v1/sites/${encodeURIComponent(place.site)}/tubes?limit=200`, unlisted = new Set(allTubes());
  let after = "";
  for (let pages = 0; pages < 5 && (!pages || after); pages++) {
    const page = await ask(path + (after && "&after=" + encodeURIComponent(after)), { subsystem: "nucleic", limit: 8000 }).then((r) => r.json());
    for (const held of page.tubes) {
      let t = tubeOf(held.tube);
      if (!t) shift.tubes.push(t = newTube(held.tube, Number(held.pool) || 20, lastDisease(held)));
      unlisted.delete(t);
      if (!followMembers(t, held, reading) || t === tube || pending.has(t.code) || !t.people.length) continue;
      const thisUse = (at) => Date.parse(at) >= t.people[0].at;
      t.at = t.people[0].at;
      t.sealed = Boolean(held.sealed) && thisUse(held.sealed.sealed_at);
      t.box = (held.boxes.filter((b) => thisUse(b.packed_at)).pop() || {}).box;
    }
    after = page.next || "";
  }
  if (unlisted.has(tube) && tube.people.some((p) => !isUndecided(entryOf(p.id)))) await readTube(tube).catch(() => {});
  keepShift();
  return !after;
}

// lookUp learns a masked name and whether the code is red. Nothing waits for it, and busy displays are not asked.
async function lookUp(p, who) {
  if (line.kind || !currentPass() || pace.isBusy("display")) return false;
  try {
    const look = await askPaced("/v1/booths/looks", { subsystem: "display", body: who, limit: 4000, within: 4000 }).then((r) => r.json());
    Object.assign(p, { name: look.name, red: look.red, alone: look.single_tube });
    keepShift();
    return look.red || !look.stale;
  } catch (e) { return false; }
}
