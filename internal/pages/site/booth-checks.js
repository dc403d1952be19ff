// What the booth asks the province about a row, where the answer to the write would come too late or say too little.
// A device cannot tell that a phone's code and a card are one person, and a correction voids a person, not a row.
"use strict";

const KEPT_ANYWAY = ["dose_differs", "sampled_after_test", "tube_shared"]; // answered with 409, and stored

const askAbout = (e, path, body) => ask(path, { subsystem: e.subsystem, body, limit: 8000 }).then((r) => r.json());
const orNoAnswer = (e) => e.kind === "refused" && !e.signedOut ? null : Promise.reject(e);

// objectionTo answers {code, text} for an entry that would be stored, though it is most likely a slip: a dose
// whose number the person has had, or a swab given to somebody who is in the tube.
async function objectionTo(e) {
  if (e.path === "/v1/doses" && !e.meant) {
    const answer = await askAbout(e, "/v1/doses/check", { rows: [e.body] }).catch(orNoAnswer);
    return answer && answer.conflict && { code: answer.rows[0].code, text: answer.rows[0].message };
  }
  const t = e.body.rebind && tubeOf(e.body.tube);
  if (!t) return null;
  const disease = swabDisease(t, e.before.person);
  const row = Object.assign({ tube: t.code, pool: t.pool, site: place ? place.site : passClaims().unit, sampled_at: stamp(e.before.person.at) }, disease && { disease }, e.body.rebind);
  const rows = [1, 2, 3].map((revision) => Object.assign({ revision }, row)); // they may have been taken out and scanned again
  const answer = await askAbout(e, "/v1/registrations/check", { rows }).catch(orNoAnswer);
  return answer && (answer.duplicate || answer.rows.some((r) => r.code === "swab_unclear")) && { code: "in_tube_already", text: "" };
}

// heldAsSent returns those registrations that the province has. The swab's time tells a row's own repeat from another row of its person.
async function heldAsSent(entries) {
  const tubes = new Map();
  for (const e of entries) if (!tubes.has(e.body.tube)) tubes.set(e.body.tube, await askAbout(e, "/v1/tubes/" + e.body.tube).catch(orNoAnswer));
  return entries.filter(({ body }) => {
    const held = tubes.get(body.tube);
    return !held || held.members.some((m) => m.live && Date.parse(m.sampled_at) === Date.parse(body.sampled_at));
  });
}

// refuseSecondRow ends an entry whose person is in the tube by another row. What was done to it meanwhile must not
// reach that row. If that row may be on its way out, this one tries again behind it.
async function refuseSecondRow(e) {
  const t = tubeOf(e.body.tube), later = queue.entries.slice(queue.entries.indexOf(e) + 1).filter((c) => c.before && c.body.tube === e.body.tube);
  const next = later.find((c) => c.after === e.id);
  if (!next && later.length) {
    queue.entries = queue.entries.filter((other) => other !== e).concat(e);
    return Object.assign(e, { key: newKey(), tried: false, code: "" });
  }
  queue.refuse(Object.assign(e, { code: "in_tube_already" }), false);
  if (!next) return;
  const rebind = next.body.rebind;
  if (t) t.voids[voidKey(next.before.person)] = next.before.voids;
  if (e.before) Object.assign(next, { body: Object.assign({}, e.body, { rebind }), before: e.before, after: e.after });
  else if (rebind) {
    const body = Object.assign({}, e.body, { person: undefined, document: undefined, revision: undefined }, rebind, t && t.sealed && { channel: "offline" });
    Object.assign(next, { path: e.path, body, note: tailOf(rebind), before: null, after: "" });
  }
  if (t) for (const p of t.people) if (p.id === next.id) p.since = next.body.corrected_at;
  const gone = e.before || rebind ? [e] : [e, next];
  queue.entries = queue.entries.filter((other) => !gone.includes(other));
  await queue.write((entries) => { entries.put(next); for (const one of gone) entries.delete(one.id); });
  keepShift();
}
