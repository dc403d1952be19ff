// The booth's page binds swabs to people: a tube is scanned, then up to twenty people, with
// no tap between them. Each row is kept on this device until both carriers have it.
"use strict";

let place = store.read("booth", null); // {site, operator}
if (place && passClaims().unit) place.site = passClaims().unit;
let done = store.read("done", { day: "", n: 0 }); // rows of today that both carriers have
let said = null;    // {kind, text()}: the answer to the last scan
let offered = "";   // a text that is a tube's code only if somebody says so
let doubted = "";   // a code that came while a tube was half full

const scansHere = () => nav.current !== "tubes" && nav.current !== "bookings";
const hasRoom = (t) => Boolean(t) && everybodyIn(t).length < t.pool;

const heldUpWord = (e) => isHeldUp(e) || isOvertaken(e) ? " · " + ui.t(awaitsApproval(e) ? "delivery.waits" : "delivery.refused") : "";

// kind is "good", "ask" or "bad".
function tell(kind, text) {
  said = { kind, text };
  signal(kind);
  show();
}
const say = (kind, key, ...args) => tell(kind, () => ui.t(key, ...args));

// take is whatever a hand scanner, a camera or a hand brought.
const take = (text) => inTurn(() => enter(text.trim()).catch(sayFailure));
isSaving = () => queue.writes > 0;

function sayFailure(e) {
  if (e.kind) return tell("bad", () => signInForm.why(e));
  console.error(e);
  say("bad", "notKept");
}

async function enter(text) {
  if (!text) return;
  if (queue.superseded()) return signal("bad");
  closeIdleTube();
  offered = "";
  const scan = readScan(text, $("kind").value, $("country").value.trim().toUpperCase()), doses = nav.current === "doses";
  if (!scan.fault && await actions.finishFix(scan)) return;
  if (scan.who && !doses && tube) await confirmSwab(tube, scan.who);
  const placeless = scan.who && !doses && !hasRoom(tube);
  offered = scan.maybeTube && !doses && (scan.fault || placeless) ? text : "";
  if (scan.fault === "errors.country_missing") return lacksCountry(text, () => say("bad", scan.fault));
  if (scan.fault) return say(scan.fault === "halfPassport" ? "good" : "bad", scan.fault);
  if (placeless) return say("bad", tube ? "tubeFullRefused" : "tubeFirst");
  if (doses) return scan.who ? addDose(scan.who) : say("bad", "scanPerson");
  if (scan.tube) return openTube(scan.tube);
  const earlier = tube.people.find((p) => p.mark === markOf(scan.who));
  if (earlier) return sayTwice(earlier);
  await actions.scanInto(tube, scan.who);
}

// sayTwice answers a second scan by what has become of the first, also when that is known later.
function sayTwice(p) {
  tell("bad", () => {
    const e = entryOf(p.id) || {};
    return ui.t(e.state === "refused" ? "twiceRefused" : e.repeated && e.state === "here" ? "twiceUnchecked" : "twice") + (awaitsApproval(e) ? heldUpWord(e) : "");
  });
}

function openTube(code) {
  const earlier = tubeOf(code);
  if (earlier && earlier === tube) return say("ask", "sameTube");
  if (earlier && earlier.sealed) return say("bad", "tubeSealed");
  if (hasRoom(tube) && tube.people.length && doubted !== code) {
    doubted = code;
    return say("ask", "reallyNew");
  }
  doubted = "";
  const isUsed = earlier && everybodyIn(earlier).length > 0, settings = { pool: Number($("pool").value), disease: nextDisease };
  actions.changeTube(isUsed ? earlier : Object.assign(earlier || newTube(code), settings));
  tidy();
  if (isUsed) say("ask", "tubeAgain", tube.people.length);
  else say("good", "tubeOpen");
}

// swabbed answers the scan of a person. done words what it did, if that is more than entering them.
function swabbed(t, p, who, done) {
  const before = allTubes().find((other) => other !== t && other.people.some((q) => q.mark === p.mark && civilDay(q.at || 0) === today()));
  if (before) p.again = before.code;
  keepShift();
  const scanned = time.now(), bound = done || (() => ui.t(t === tube && !hasRoom(t) ? "boundLast" : "bound", nameOf(p))), odd = () => oddTime(t, p, scanned);
  const refused = () => isRefused(p) && !entryOf(p.id).before && nameOf(p) + " · " + ui.t("delivery.refused");
  readBack(p, who, () => refused() || bound() + heldUpWord(entryOf(p.id)) + (odd() ? " · " + ui.t(odd(), ui.when(p.at)) : ""), odd() || p.again || !hasRoom(t));
}

// oddTime is what to say of a swab that is dated long before its scan, or long after the first of its tube.
const oddTime = (t, p, scanned) => scanned - p.at > SWABS_APART ? (t.swabbedAt || {})[p.mark] && "earlierSwab" : t.people.some((other) => p.at - other.at > SWABS_APART) && "lateSwab";

// readBack answers a scan at once, and again with the name when that has come. A red code is
// heard even if the next person has been scanned meanwhile.
function readBack(p, who, text, remarkable) {
  let checked = true;
  const kind = who.document && who.document.kind !== "resident" && who.document.kind; // a slip of the hand can look like another kind
  usualKind();
  tell(remarkable ? "ask" : "good", () => text() + (kind ? " · " + ui.t(kind) : "") + (p.red ? " · " + ui.t("redWord") : p.alone ? " · " + ui.t("aloneWord") : checked ? "" : " · " + ui.t("unchecked")));
  const mine = Object.assign(said, { row: p });
  lookUp(p, who).then((known) => {
    checked = known;
    if (p.red || allTubes().some((t) => t.people.includes(p) && needsOwnTube(t, p))) signal(mine.kind = "bad");
    show();
  });
}

// tidy forgets rows that both carriers have, but for those of the open tube and those that somebody has to read.
function tidy() {
  if (queue.superseded()) return;
  for (const e of queue.entries.slice()) {
    if (awaitsApproval(e) && Date.now() - e.due < 8 * SHIFT) continue; // a proposal waits for seven days
    if ((e.state !== "both" && !isIdle(e)) || needsAttention(e) || actions.needsEntry(e.id) || (tube && tube.people.some((p) => p.id === e.id))) continue;
    if (done.day !== today()) done = { day: today(), n: 0 };
    if (isRow(e)) done.n++;
    store.write("done", done);
    queue.drop(e).catch(() => { /* it is dropped at the next start */ });
  }
}
const isRow = (e) => !e.repeated && (e.path === "/v1/registrations" || e.path === "/v1/doses");

function show() {
  const f = line.kind ? { kind: line.kind } : queue.fault;
  const superseded = queue.superseded();
  $("setup").hidden = Boolean(place) || superseded;
  $("work").hidden = !place || superseded;
  $("takeOver").hidden = !superseded;
  $("state").textContent = superseded ? ui.t("otherTab") : !queue.kept ? ui.t("keepsNothing") : !f ? "" : f.kind === "refused" ? signInForm.why(f) : ui.t("boothLine." + f.kind);
  showCamera();
  if (!place) return;
  $("where").textContent = siteName() + " · " + place.operator;
  showTube();
  showScanner();
  showWarnings();
  showAttention();
  if (nav.current === "tubes") showTubes();
  if (nav.current === "doses") doseTable.set(shift.doses.slice().reverse());
  const n = (state) => queue.entries.filter((e) => e.state === state && (state !== "both" || isRow(e))).length;
  const counts = { here: n("here"), safe: n("safe"), both: n("both") + (done.day === today() ? done.n : 0) };
  ui.put($("counts"), Object.keys(counts).map((state) => ui.el("div", {}, ui.el("dt", {}, ui.t("delivery." + state)), ui.el("dd", {}, counts[state]))));
}

function showTube() {
  $("code").textContent = tube ? tube.code : ui.t("noTubeYet");
  const people = tube ? everybodyIn(tube) : [];
  $("sizeline").hidden = !tube;
  if (tube && $("size").value !== String(tube.pool)) $("size").value = tube.pool;
  $("filled").textContent = tube ? (tube.disease || diseaseChoices().length > 1 ? diseaseName(tube.disease) + " · " : "") + people.length + " / " + tube.pool : "";
  ui.put($("slots"), tube && Array.from({ length: tube.pool }, (_, i) => {
    const p = people[i], waits = p && awaitsApproval(entryOf(p.id) || {});
    return p ? ui.el("li", { class: isRefused(p) ? "refused" : p.red ? "in red" : "in" }, (!goesByName(p) && p.tail) || "✓", ui.el("small", {}, waits ? ui.t("delivery.waits") : p.changed ? ui.t("changedElsewhere") : p.name)) : ui.el("li");
  }));
}

function showScanner() {
  const doses = nav.current === "doses", fixing = actions.fixPrompt(), person = doses || Boolean(fixing) || hasRoom(tube); // else a tube is next
  $("scanner").hidden = $("camera").hidden = !scansHere();
  $("said").hidden = $("buttons").hidden = nav.current === "bookings";
  $("wanted").textContent = fixing || ui.t(person ? "scanPerson" : "scanTube");
  $("kindline").hidden = !person;
  $("poolline").hidden = person;
  $("diseaseline").hidden = person || diseaseChoices().length < 2;
  if (!person) usualKind();
  const text = said ? said.text() : "";
  ui.set($("said"), { "data-tone": said ? { good: "good", ask: "warn", bad: "bad" }[said.row && isRefused(said.row) ? "bad" : said.kind] : "" });
  if ($("said").textContent !== text) $("said").textContent = text; // or a screen reader says it again
  ui.put($("offer"), offered && press("itIsATube", () => { learnForm(doubted = offered); return enter(offered); }, "quiet"),
    fixing && press("stopMending", actions.cancelFix));
  showContactForm(doses ? undefined : said && said.row);
  Object.assign($("undo"), actions.undoButton());
  $("next").hidden = nav.current !== "swabs";
  $("next").disabled = !tube;
}

$("setup").onsubmit = (event) => {
  event.preventDefault();
  place = { site: passClaims().unit || $("site").value.trim(), operator: $("operator").value.trim() };
  store.write("booth", place);
  learnDiseases();
  if (nav.current === "bookings") showBookings();
  show();
  $("text").focus();
};
$("change").onclick = () => {
  $("site").value = place.site;
  $("operator").value = place.operator;
  place = null;
  show();
};
$("take").onsubmit = (event) => {
  event.preventDefault();
  if (strayScan()) return say("bad", "scannedIntoCountry");
  const text = $("text").value;
  $("text").value = "";
  $("text").focus();
  take(text);
};
addEventListener("keydown", (event) => { // a scan is not lost, and its Enter reports no queue
  if (nav.current === "bookings" && /^\S$/.test(event.key) && !event.ctrlKey && !event.metaKey && !event.target.matches("input, select")) nav.go("swabs");
});
catchScans("text", "box");
$("takeOver").onclick = () => location.reload();
$("kind").onchange = () => { $("countryline").hidden = $("kind").value !== "passport"; };
$("pool").value = store.get("pool") || $("pool").value;
$("pool").onchange = () => { store.set("pool", $("pool").value); $("text").focus(); };
$("size").onchange = () => { const t = tube, pool = Number($("size").value); inTurn(() => actions.changePool(t, pool)); $("text").focus(); };
$("undo").onclick = () => { actions.pressUndo(); $("text").focus(); };
$("next").onclick = () => { actions.changeTube(null); tidy(); say("ask", "scanTube"); $("text").focus(); };
signInForm.warning = actions.uploadWarning;
addEventListener("beforeunload", (event) => {
  if (!queue.kept && queue.entries.some((e) => e.state === "here")) event.preventDefault();
});

let latest = { text: "", at: 0 };
scanWith(async (text) => { // a camera sees the same code many times
  if (text === latest.text && Date.now() - latest.at < 3000) { latest.at = Date.now(); return; }
  latest = { text, at: Date.now() };
  if (scansHere()) await take(text);
});
$("site").value = passClaims().unit;
$("siteline").hidden = Boolean(passClaims().unit);
queue.changed = () => { tidy(); show(); };
const opened = inTurn(() => queue.open("booth").then(queue.changed)); // scans wait for what was kept
opened.then(actions.expire).then(followProposals);
setInterval(() => { actions.expire(); show(); }, 5 * 60e3);
const nav = ui.nav($("nav"), ["swabs", "tubes", "doses", "bookings"].map((id) => ({ id, label: () => ui.t("boothViews." + id) })), (id) => {
  actions.endFix();
  said = null;
  offered = "";
  show();
  if (scansHere()) $("text").focus();
  else if (place) opened.then(id === "tubes" ? refreshTubes : showBookings);
});
ui.language(() => { nav.draw(); drawDiseases(); show(); });
$("lang").addEventListener("change", () => place && nav.current === "bookings" && showBookings());
doors.learn().then(() => place && learnDiseases());
line.watch("nucleic", show);
setInterval(() => doors.learn().then(followProposals).then(learnDiseases), 10 * 60e3);
