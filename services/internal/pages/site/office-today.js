// Today: what waits for the office, and the people of positive tubes, who are called from here.
"use strict";

const CALL_KINDS = ["positive", "disease", "pool"];
const CALL_ROWS = 200; // of each kind; the rest are among the tasks
const OTHER_ROWS = 10;

let waiting = { kinds: {}, open: 0, overdue: 0, lists: 0, appeals: { open: 0, late: 0 }, proposals: 0 };

async function readWaiting() {
  const desk = may("officer", "approver"), query = { division: me.source, limit: 1 };
  const [today, appeals, inbox, grants, asked] = await Promise.all([
    desk ? read("/v1/today", query) : { counts: {}, lists_waiting: 0 }, desk ? read("/v1/appeals", { division: me.source, counts: true }) : { open: 0, late: 0 },
    passed.name && may("approver", "operator") ? readProposals({ for_me: true, counts: true }) : { proposals: [] }, readWaitingGrants(), readWaitingSearches(),
  ]);
  const sums = Object.values(today.counts).reduce(addTo, { open: 0, overdue: 0 });
  const calls = await Promise.all(CALL_KINDS.filter((kind) => today.counts[kind]).map((kind) =>
    read("/v1/tasks", { division: me.source, kind, limit: CALL_ROWS }).then((page) => page.tasks))); // one may come as another goes
  waiting = {
    calls, vehicles: await countWaitingVehicles(), positivesUnknown: today.positives_unknown, followUpsUnknown: today.follow_ups_unknown,
    kinds: today.counts, open: sums.open, overdue: sums.overdue, lists: today.lists_waiting,
    appeals: { open: appeals.open, late: appeals.late }, proposals: inbox.proposals.length + grants.length + asked.searches.length,
  };
}

const positivesUnknown = () => ui.set(ui.notice("bad", ui.t("positivesUnknown"), ui.t("askTheLabs")), { "data-unknown": "positives" });
const followUpsUnknown = () => ui.el("p", { class: "hint" }, ui.t("followUpsUnknown"));

function todayFigures(unknown) {
  const open = (kind) => (waiting.kinds[kind] || {}).open || (unknown ? null : 0), late = waiting.appeals.late;
  const figure = (id, value, tone, hash, note) => ({ id, label: ui.t(id), value: looked ? value : null, tone: value ? tone : "", href: "#" + hash, note });
  return ui.figures([
    figure("positivesToCall", open("positive"), "bad", "tasks/positive"), figure("poolsToCall", open("pool"), "warn", "tasks/pool"),
    ...open("disease") ? [figure("diseasesToCall", open("disease"), "bad", "tasks/disease")] : [],
    figure("tasksOverdue", waiting.overdue, "bad", "tasks", ui.t("ofOpen", waiting.open)),
    figure("appealsOpen", waiting.appeals.open, late ? "bad" : "info", "appeals", late > 0 && ui.t("nOverdue", late)),
    passed.name && may("approver") ? figure("waitsForMe", waiting.proposals, "warn", "approvals") : figure("listsWaiting", waiting.lists, "info", "lists"),
  ]);
}

// tubeCard is the people of one tube. One press claims them all and shows their telephones.
function tubeCard(tasks) {
  const first = tasks[0], open = tasks.filter((task) => task.state === "open");
  const ownTime = (task) => Math.abs(Date.parse(task.sampled_at) - Date.parse(first.sampled_at)) > 3600e3 && // the label was used again
    ui.el("div", { class: "hint" }, ui.t("tubeOf", task.tube, ui.when(task.sampled_at)));
  const claimAll = () => actOn(open, "claimed").then(redraw);
  const takeOver = (task) => task.claimable && may("officer") && action("claim", () => actOn([task], "claimed").then(redraw));
  const called = (task) => action("called", () => actOn([task], "done").then(() => { lookAgain(); return ui.t("officeDone"); }));
  return ui.el("div", { class: "tube", "data-tube": first.tube, "data-tone": first.pool ? "warn" : "bad" },
    ui.el("h3", {}, taskTitle(first), " ", ui.el("span", { class: "hint" }, ui.t("tubeOf", first.tube, ui.when(first.sampled_at)))),
    first.disease && ui.el("p", {}, dotted(diseaseWord(first.disease), word("diseaseCauses", first.cause))),
    first.pool && ui.el("p", {}, ui.t("poolState", first.pool)),
    open.length > 0 && may("officer") && action("claimAll", claimAll, { kind: "main", label: ui.t("claimAll", open.length) }),
    ui.table({ caption: first.tube, rows: tasks, columns: [
      column("", "who", (task) => [taskPerson(task), ownTime(task)]),
      column("", "telephone", (task) => telephone(task) || ui.el("span", { class: "hint" }, whyNoTelephone(task))),
      column("", "handledIn", (task) => placeName(task.division)), column("", "due", (task) => dueCell(task.due, task.overdue)),
      column("", "progress", taskState), column("", "", (task) => isMine(task) ? called(task) : takeOver(task)),
    ] }));
}

const whyNoTelephone = (task) => ui.t(isMine(task) ? "noTelephone" : "shownWhenClaimed");

// todayCurves come when they are read: no call waits for them, and Figures says if they cannot be.
function todayCurves() {
  const place = ui.el("div");
  usualHistory().then((history) => ui.put(place, history.rows.length > 1 && curves(history, ["restrictedCurve", "testedCurve"])), () => {});
  return place;
}

// peopleOfTube names them when it is pressed: a look is on record.
function peopleOfTube(tube) {
  const cell = ui.el("div", {}, action("read", async () => {
    const { members } = await read("/v1/tubes/" + encodeURIComponent(tube), null, { subsystem: "nucleic" });
    const { facts } = await withNames({ facts: members.map((m) => ({ person: m.person })) });
    ui.put(cell, facts.map((f, i) => ui.el("div", {}, personLink(f.person, f.name, f.number), " ",
      members[i].sampled_at && ui.time(members[i].sampled_at), " ", !members[i].live && ui.tag("warn", ui.t("swabVoid")))));
  }));
  return cell;
}

// takenBack is the positives that their labs took back alone. No call waits for nucleic's answer.
function takenBack() {
  const place = ui.el("div", { id: "takenBack" });
  const load = (after) => read("/v1/worklists/positives-taken-back", { after, limit: PAGE_ROWS }, { subsystem: "nucleic", limit: 8000 })
    .then((page) => ({ rows: page.entries, next: page.next }));
  const columns = [column("tube", "takenBackTube"), column("", "takenBackAt", (e) => ui.time(e.since)), column("", "who", (e) => peopleOfTube(e.tube))];
  const show = (content) => ui.put(place, ui.panel({ title: ui.t("takenBack") }, content));
  endpointsKnown.then(() => load()).then((first) => (first.rows.length || first.next) &&
    show(ui.table({ caption: ui.t("takenBack"), columns, why: refusal, load: (after) => after ? load(after) : Promise.resolve(first) })),
  () => show(ui.notice("warn", "", ui.t("nucleicUnseen"))));
  return place;
}

const tasksOf = (query) => read("/v1/tasks", Object.assign({ division: me.source, names: true }, query));

// otherTasks are the first that are due beside the calls. Where calls fill the first page, each kind is read by itself.
async function otherTasks() {
  const isOther = (kind) => !CALL_KINDS.includes(kind);
  const soonest = await tasksOf({ limit: PAGE_ROWS }), others = soonest.tasks.filter((task) => isOther(task.kind));
  if (!soonest.next || others.length >= OTHER_ROWS) return others.slice(0, OTHER_ROWS);
  const pages = await Promise.all(Object.keys(T().taskKinds).filter(isOther).map((kind) => tasksOf({ kind, limit: OTHER_ROWS })));
  return [].concat(...pages.map((page) => page.tasks)).sort((a, b) => Date.parse(a.due) - Date.parse(b.due)).slice(0, OTHER_ROWS);
}

views.today = async () => {
  const [others, ...calls] = await Promise.all([otherTasks(), ...CALL_KINDS.map((kind) => tasksOf({ kind, limit: CALL_ROWS }))]);
  const tubes = new Map();
  for (const task of [].concat(...calls.map((page) => page.tasks))) {
    const card = task.disease ? taskSubject(task) : task.tube;
    tubes.set(card, (tubes.get(card) || []).concat(task));
  }
  const unknown = calls.some((page) => page.positives_unknown) || waiting.positivesUnknown;
  return [
    todayFigures(unknown),
    ui.panel({ id: "positives", title: ui.t("toCall"), actions: calls.some((page) => page.next) && link("tasks", ui.t("seeAll")) },
      unknown && positivesUnknown(), tubes.size ? Array.from(tubes.values(), tubeCard) : !unknown && ui.empty(ui.t("nobodyToCall"), ui.t("positivesAppear"))),
    await ledgerPanel(),
    may("officer") && takenBack(),
    ui.panel({ title: ui.t("dueFirst"), actions: link("tasks", ui.t("seeAll")) }, waiting.followUpsUnknown && followUpsUnknown(),
      ui.table({ id: "soonest", caption: ui.t("dueFirst"), rows: others, columns: taskColumns(), empty: ui.t("noOtherTasks") })),
    todayCurves(),
  ];
};
