// The day's tubes: their rows and mending them, sealing and boxing, and what the province did not take.
"use strict";

let chosen = ""; // the code of the tube whose rows are shown
const ticks = new Map(); // by a tube's code, whether somebody chose it for the next box

const canPack = (t) => !t.box && t.people.length > 0 && !t.people.some(isRefused);
const isFilling = (t) => t === tube && hasRoom(t);
const isTicked = (t) => ticks.has(t.code) ? ticks.get(t.code) : !isFilling(t) && t.people.some((p) => p.id); // another device may still be filling its tube
const toPack = () => allTubes().filter((t) => canPack(t) && isTicked(t)).slice(0, 1000);

// press is a button whose task takes its turn among the scans; the scanner's field gets the keyboard back.
const press = (label, task, kind) => ui.action({ label: ui.t(label), kind, run: () => inTurn(task).then(() => { show(); $("text").focus(); }) });

function tubeTag(t) {
  if (t.people.some(isRefused)) return ui.tag("bad", ui.t("tubeStates.refused"));
  if (t.box) return ui.tag("good", ui.t("tubeStates.boxed", t.box));
  return t.sealed ? ui.tag("info", ui.t("tubeStates.sealed")) : ui.tag("", ui.t(t === tube ? "tubeStates.open" : "tubeStates.unsealed"));
}

const dayTable = $("day").appendChild(ui.table({
  caption: () => ui.t("boothViews.tubes"), empty: () => ui.t("noTubesToday"), sort: "-at", stack: false, size: 20,
  columns: [
    { label: () => ui.t("intoBox"), cell: (t) => canPack(t) && ui.el("input", {
      type: "checkbox", checked: isTicked(t), "aria-label": ui.t("intoBox") + " " + t.code,
      onchange: (event) => { ticks.set(t.code, event.target.checked); showPacking(); },
    }) },
    { key: "at", label: () => ui.t("tubeWord"), cell: (t) => [
      ui.el("button", { type: "button", class: "quiet", onclick: () => { chosen = t.code; show(); $("chosen").focus(); } }, t.code),
      ui.el("div", { class: "hint" }, ui.when(t.at), t.disease && " " + diseaseName(t.disease)),
    ] },
    { label: () => ui.t("peopleWord"), cell: (t) => everybodyIn(t).length + "/" + t.pool },
    { label: () => ui.t("stateWord"), cell: tubeTag },
  ],
}));

function showPacking() {
  const tubes = toPack();
  ui.put($("packing"), ui.t("packing", tubes.length, tubes.reduce((n, t) => n + everybodyIn(t).length, 0)),
    isFilling(tube) && canPack(tube) && !isTicked(tube) && [" ", ui.el("strong", {}, ui.t("stillFilling", tube.code))]);
}

const rowActions = (t, p) => ui.el("div", { class: "actions" },
  press("mendRow", () => actions.beginFix(t, p)), press("removeRow", () => actions.takeOut(t, p)));

function showTubes() {
  const t = chosen && tubeOf(chosen);
  dayTable.set(allTubes());
  showPacking();
  $("chosen").hidden = !t;
  if (!t) return;
  const elsewhere = (p) => p.again || (p.person && allTubes().some((other) => other !== t && other.people.some((q) => q.person === p.person)));
  const removed = new Map(actions.removedFrom(t).map((r) => [r.swab, r]));
  ui.put($("chosen"), ui.el("h2", {}, t.code, " ", tubeTag(t)), ui.table({
    caption: t.code, rows: everybodyIn(t).concat(Array.from(removed.keys())), columns: [
      { label: ui.t("personWord"), cell: (p) =>
        [nameOf(p), " ", p.red && ui.colour("red", ui.t("redWord")), elsewhere(p) && ui.tag("warn", ui.t("againWord"))] },
      { label: ui.t("stateWord"), cell: (p) => [p.at && clock(p.at), " ", removed.has(p) ? ui.tag("", ui.t("takenOut")) : deliveryTag(p)] },
      { cell: (p) => removed.has(p) ? press("restoreRow", () => actions.putBack(t, removed.get(p))) : t.people.includes(p) && rowActions(t, p) },
    ],
  }), ui.el("div", { class: "actions" },
    waitingIn(t.code).map(withdrawal), !t.sealed && canPack(t) && press("sealTube", () => actions.sealTubes([t])), press("closeRows", () => { chosen = ""; })));
}

function deliveryTag(p) {
  const entry = entryOf(p.id), state = !entry ? (p.id ? "both" : "held") : awaitsApproval(entry) ? "waits" : entry.state;
  return ui.tag({ both: "good", refused: "bad", waits: "warn", here: "warn" }[state], ui.t("delivery." + state));
}

async function refreshTubes() {
  await followProposals();
  const whole = await learnTubes().catch(() => null);
  $("listed").textContent = whole ? "" : ui.t(whole === null ? "ownTubesOnly" : "firstTubesOnly");
  show();
}

let doubtedBox = ""; // a label that looks like a tube's or a document's is a box's when it comes twice

function boxFault(box) {
  const again = doubtedBox === box, scan = readScan(box, "resident", "");
  doubtedBox = box;
  if (!box) return "boxCode";
  if (endsInPerson(box) || /^QM\d:|<</i.test(box)) return "boxIsPerson"; // also a health code, or a passport's line
  if (tubeOf(box)) return "boxIsTube";
  if (!again && allTubes().some((t) => formOf(t.code) === formOf(box))) return "boxLikeTube";
  if (!again && (scan.who || scan.fault === "misread")) return "boxLikeDocument";
  return toPack().length ? "" : "nothingToPack";
}

ui.act($("pack"), async () => {
  const box = $("box").value.trim(), tubes = toPack(), fault = boxFault(box);
  $("box").value = ""; // or the next scan is added to it
  if (fault) {
    signal("bad");
    return { tone: "bad", text: ui.t(fault) };
  }
  await inTurn(() => actions.sealTubes(tubes, box));
  ticks.clear();
  show();
  return ui.t("packed", box, tubes.length);
});

// needsAttention holds for an entry that was refused, or taken with a remark that nobody has read.
const needsAttention = (e) => e.state === "refused" ? !isIdle(e) || Boolean(e.body.rebind) : Boolean(e.code) && !e.read;
const isIdle = (e) => e.path === "/v1/corrections" && e.code === "registration_unknown" && !e.behindProposal; // what it voids had never arrived

// withdrawChange takes a change back that waits for an approver. Until then it can be approved, whatever is scanned after it.
async function withdrawChange(e) {
  const answer = await ask("/v1/approvals", { subsystem: "nucleic", body: { proposal: e.proposal, withdraw: true }, key: newKey(), limit: 8000 }).then((r) => r.json());
  if (answer.rows.some((r) => r.code === "unconfirmed")) return { tone: "warn", text: ui.t("withdrawalUnconfirmed") };
  await followProposals();
}

const withdrawal = (e) => ui.action({ label: ui.t("withdrawChange", subjectOf(e)), run: () => withdrawChange(e) });

// subjectOf names the person whom an entry is about, as their row does.
function subjectOf(e) {
  const p = e.before ? e.before.person : shift.doses.concat(...allTubes().map((t) => t.people)).find((other) => other.id === e.id);
  return p ? nameOf(p) : e.note ? "…" + e.note : "";
}

// dismiss forgets a refused entry, and what this device had assumed of it.
async function dismiss(e) {
  if (e.state !== "refused") {
    e.read = true;
    await queue.write((entries) => entries.put(e));
    return tidy();
  }
  const own = e.mayBeHeld && !e.repeated && e.path === "/v1/registrations" && tubeOf(e.body.tube), swab = own && own.people.find((p) => p.id === e.id);
  if (swab) return changeSwab(own, swab);
  const codes = tubesOfEntry(e).filter((_, i) => !e.rejected || !e.rejected.length || e.rejected.includes(i));
  for (const t of codes.map(tubeOf).filter(Boolean)) {
    if (e.body.box) t.box = "";
    if (e.tube) t.sealed = false;
    t.people = t.people.filter((p) => p.id !== e.id);
    if (isHeldUp(e)) restoreSwab(t, e.before);
  }
  shift.doses = shift.doses.filter((d) => d.id !== e.id);
  await queue.drop(e);
  keepShift();
}

// restoreSwab puts back whom a refused correction had taken out of a tube.
function restoreSwab(t, { person, voids }) {
  t.voids[voidKey(person)] = voids;
  if (!t.people.some((p) => p.at === person.at)) t.people = t.people.concat(person).sort((a, b) => a.at - b.at);
}

// voidedAt is when the swab was taken that a refused row can put back, if there is one.
const voidedAt = (e) => e.code === "registration_voided" && Date.parse((e.details || {}).sampled_at);
const voidedPool = (e) => Number(e.details.pool) || e.body.pool;

// resend sends a refused entry anew, from the site that the device now works for. putBack: as the swab that was voided.
async function resend(e, putBack = voidedAt(e)) {
  const body = Object.assign({}, e.body, e.body.site && { site: place.site }, e.code === "tube_sealed" && { channel: "offline" });
  if (e.code === "registration_voided") body.revision = Math.max((e.details || {}).revision || 0, (body.revision || 1) + 1); // taken out by code and scanned by card, or at another device
  const t = tubeOf(body.tube || ""), at = putBack && freeTime(t ? t.people.filter((p) => p.id !== e.id) : [], voidedAt(e));
  if (at) Object.assign(body, { sampled_at: stamp(at), pool: voidedPool(e) });
  if (at && t && t.people.length === 1) t.pool = body.pool;
  const next = await enqueue(e.path, body,
    { subsystem: e.subsystem, tube: e.tube, note: e.note, before: e.before, after: e.after, tried: e.mayBeHeld, meant: e.code === "dose_differs" });
  for (const p of shift.doses.concat(...allTubes().map((t) => t.people))) if (p.id === e.id) Object.assign(p, { id: next.id }, !e.before && { revision: body.revision }, at && { at });
  await queue.drop(e);
  keepShift();
}

function entryFault(e) {
  if (e.code === "not_approved") return ui.t("notApproved", e.text);
  if (isOvertaken(e)) return ui.t("overtaken", nameOf(e.before.person));
  if (e.behindProposal) return ui.t("behindProposal");
  if (voidedAt(e)) return ui.t("putsBack", ui.when(voidedAt(e)), voidedPool(e));
  if (e.code === "in_tube_already") return ui.t("inTubeAlready");
  if (e.code === "scope_forbidden" && e.body.site && e.body.site !== place.site) return ui.t("otherSite", e.body.site, place.site);
  const fault = e.code === "awaits_approval" ? ui.t("awaitsApproval") : faultOf({ code: e.code, message: e.text });
  if (e.state === "refused") return e.code === "dose_differs" ? ui.t("doseHeldBack") : fault;
  if ((e.details || {}).remark === "other_swabs_voided") return fault + " · " + ui.t("voidsOtherSwabs");
  return KEPT_ANYWAY.includes(e.code) ? ui.t("keptAnyway", fault) : fault;
}

function showAttention() {
  const entries = queue.entries.filter(needsAttention);
  $("refused").hidden = !entries.length;
  ui.put($("faults"), entries.slice(0, 50).map((e) => {
    const t = e.body.tube && tubeOf(e.body.tube), p = t && t.people.find((other) => other.id === e.id), refused = e.state === "refused";
    const isOwnSwab = p && refused && !e.before && !e.repeated;
    const codes = e.body.tubes && e.rejected ? e.rejected.map((i) => e.body.tubes[i]) : tubesOfEntry(e);
    const title = [ui.t("entryKinds." + e.path.split("/")[2]), e.body.box].concat(codes, subjectOf(e)).filter(Boolean).join(" ");
    return ui.el("li", {}, ui.el("strong", {}, title), " ", refused && ui.tag("bad", ui.t("delivery.refused")),
      ui.el("div", {}, entryFault(e)),
      refused && e.mayBeHeld && !e.repeated && ui.el("div", {}, ui.t("mayBeHeld")),
      ui.el("div", { class: "actions" }, p && !(refused && e.before) && press("mendRow", () => actions.beginFix(t, p)), refused && !isOvertaken(e) && press(voidedAt(e) ? "putBack" : "resend", () => resend(e)),
        refused && voidedAt(e) > 0 && press("asScanned", () => resend(e, false)),
        p && ["sampled_after_test", "tube_shared"].includes(e.code) && press("removeRow", () => actions.takeOut(t, p).then(() => dismiss(e))),
        (e.behindProposal ? waitingIn(e.body.tube) : [e].filter(mayWithdraw)).map(withdrawal),
        press(refused && !isOvertaken(e) ? "dropRow" : "understood", () => isOwnSwab ? actions.takeOut(t, p) : dismiss(e))));
  }));
}

// showWarnings names red people in pools, second swabs and people who were taken out elsewhere, until somebody has acted or read it.
function showWarnings() {
  const warnings = [];
  for (const t of allTubes()) {
    for (const p of t.lost || []) {
      warnings.push(ui.notice("warn", nameOf(p) + " · " + t.code, ui.t("lostSwab"),
        ui.el("div", { class: "actions" }, press("understood", () => { t.lost = t.lost.filter((other) => other !== p); keepShift(); }))));
    }
    for (const p of t.people) {
      const alone = needsOwnTube(t, p);
      if (p.read || !(alone || p.again)) continue;
      warnings.push(ui.notice(alone ? "bad" : "warn", nameOf(p) + " · " + t.code, alone ? ui.t(p.red ? "redInPool" : "aloneInPool") : ui.t("swabbedBefore", p.again),
        ui.el("div", { class: "actions" }, press("removeRow", () => actions.takeOut(t, p)), press("understood", () => { p.read = true; keepShift(); }))));
    }
  }
  ui.put($("warnings"), warnings.sort((a, b) => (a.dataset.tone === "bad") - (b.dataset.tone === "bad")).slice(-3));
}
