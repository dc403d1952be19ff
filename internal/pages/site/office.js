// The office's page: navigation between its views, and the counts of what waits.
"use strict";

const DESK = ["officer", "approver"];
const OFFICER = ["officer"];
const NAVIGATION = { // by group: [view, its label, the roles that have it]
  work: [["today", "navToday", DESK], ["inbox", "navInbox"], ["approvals", "navApprovals"], ["appeals", "navAppeals", DESK]],
  people: [
    ["person", "navPerson", OFFICER], ["lists", "navLists", DESK], ["upload", "navUpload", OFFICER], ["searches", "navSearches", DESK], ["restricted", "navRestricted", DESK],
    ["register", "navRegister", OFFICER],
  ],
  testing: [["sites", "navSites", OFFICER], ["rounds", "navRounds", DESK], ["trace", "navTrace", OFFICER]],
  places: [["areas", "navAreas", DESK], ["venues", "navVenues", OFFICER], ["vehicles", "navVehicles", DESK]],
  province: [["figures", "navFigures"], ["report", "navReport"], ["rules", "navRules"], ["outbreaks", "navOutbreaks"], ["peers", "navPeers"], ["grants", "navGrants", ["operator"]]],
};
const NEEDS_PASS = ["approvals", "grants", "searches"];
const LOOK_EVERY = 5000;

const endpointsKnown = doors.learn();
const working = () => Boolean(me) && !signIn.needed();
let looked = 0;                       // when the counts were last read
let opened = { view: "", rest: "" };  // the newest; a slower answer for an earlier one is dropped
let behind = false;                   // the counts could not be read, though somebody answers
let failed = false;                   // the view could not be read

// openView draws a view anew. What belongs to another address goes at once. Its forms depend on the mode of access and the endpoints.
// Read in the background, it replaces nothing that somebody has begun to use, and a failure is not shown.
async function openView(view, rest, inBackground) {
  const before = opened, mine = opened = { view, rest }, place = $(view + "View");
  freshness.reset();
  if (!working() || !place) return;
  if (before.view !== view || before.rest !== rest) ui.put(place, ui.empty(ui.t("loading")));
  const known = Promise.all([signIn.known(), doors.list.length || doors.learn()]);
  const content = await known.then(() => views[view](rest)).then((nodes) => ({ nodes }), (e) => ({ e }));
  if (mine !== opened) return;
  if (inBackground && (content.e || freshness.isInUse())) return freshness.postpone();
  failed = Boolean(content.e);
  ui.put(place, failed ? ui.notice("bad", content.e.kind === "refused" || !content.e.kind ? ui.why(content.e, refusal) : ui.t("notRead")) : content.nodes);
}

const redraw = () => openView(opened.view, opened.rest);

const navItems = (group) => NAVIGATION[group].map(([id, label, roles]) => ({
  id, group, label: () => ui.t(label), hidden: Boolean(roles && !may(...roles)) || (NEEDS_PASS.includes(id) && !passed.name),
}));
const nav = ui.nav($("nav"), [].concat(...Object.keys(NAVIGATION).map(navItems)), openView);

const decisionsWaiting = () => JSON.stringify([waiting.appeals, waiting.proposalIDs, waiting.vehicles]);

// look reads the counts. They name nobody, so no audit entry comes of it.
async function look() {
  const decisionsBefore = decisionsWaiting();
  await readWaiting();
  looked = time.now();
  nav.count("inbox", waiting.open, waiting.overdue ? "bad" : "info");
  nav.count("appeals", waiting.appeals.open, waiting.appeals.late ? "bad" : "info");
  nav.count("approvals", waiting.proposals, "warn");
  nav.count("vehicles", waiting.vehicles, "warn");
  nav.count("work", (may("officer") ? waiting.open + waiting.appeals.open : 0) + waiting.proposals + waiting.vehicles, "warn");
  const shown = opened, outdated = await freshness.isDue(shown.view) && shown === opened;
  if (failed || await openSearchWasDecided()) await redraw();
  else if (outdated) await openView(opened.view, opened.rest, true);
  else await refreshInbox(decisionsWaiting() !== decisionsBefore);
}

let looking = false;
async function lookAgain() {
  if (looking || !working() || document.hidden) return;
  looking = true;
  behind = await look().then(() => false, (e) => e.kind !== "refused"); // of a refusal the view tells
  showLine();
  looking = false;
}

function showLine() {
  const text = line.kind || behind ? ui.t((line.kind || "behind") + "Office", looked ? ui.when(looked) : "") : "";
  if ($("state").textContent !== text) $("state").textContent = text; // or a screen reader says it again
}

function offer(select, options, usual) {
  const chosen = select.value || usual;
  ui.put(select, options.map(([value, text]) => ui.el("option", { value }, text))).value = chosen;
}

function show() {
  $("setup").hidden = Boolean(me);
  $("work").hidden = !me;
  $("change").hidden = !me || Boolean(passed.division);
  $("where").textContent = working() ? dotted(placeName(me.source), me.operator) : "";
  offer($("cause"), choices("causes"), "close_contact");
  offer($("documentKind"), choices("documentKinds"), "resident");
  offer($("hiddenRows"), [["", ui.t("undecided")]].concat(choices("hiddenChoices")), "");
  $("source").setAttribute("list", placeList("places"));
  showLine();
  nav.draw();
  if (opened.view) redraw();
}

ui.act($("setup"), () => {
  me = { operator: $("operator").value.trim(), source: codeOf($("source").value) };
  store.write("officer", me);
  forgetPreview();
  show();
  lookAgain();
}, { why: refusal });
$("change").onclick = () => {
  $("operator").value = me.operator;
  $("source").value = me.source;
  me = null;
  show();
};
$("operator").value = passed.name;
$("operatorline").hidden = Boolean(passed.name);
if ($("slipPart")) $("slipPlace").appendChild($("slipPart"));

for (const name of Object.keys(views)) {
  for (const type of ["input", "click", "submit"]) if ($(name + "View")) $(name + "View").addEventListener(type, freshness.noteUse, true);
}
shownPerson = recall("person") || "";

ui.language(show);
line.watch("display", showLine);
if (working()) readDiseases().catch(() => { /* ids stand for the names */ });
lookAgain();
line.poll(lookAgain, LOOK_EVERY);
