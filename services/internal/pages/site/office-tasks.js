// The tasks of an office. A telephone is shown to the officer in charge alone.
"use strict";

let openTask = null; // the one whose details are shown; the address does not name it

const isMine = (task) => task.state === "claimed" && isMe(task.operator);
const telephone = (task) => task.phone && task.phone.split(" / ").map((number) => [ui.el("a", { href: "tel:" + number.replace(/[^\d+]/g, "") }, number), " "]);
const taskPerson = (task) => task.person ? personLink(task.person, task.name) :
  task.name || (task.state === "open" && task.kind === "lead" && ui.t("shownWhenClaimed"));
const taskTitle = (task) => task.results_conflict ? reasonWord("results_conflict") : word("taskKinds", task.kind);
const taskSubject = (task) => dotted(diseaseWord(task.disease), word("diseaseCauses", task.cause), word("needs", task.need), reasonWord(task.reason), withoutSearchID(task.reference), task.tube, task.day, ...(task.from || []).map(provinceName), word("originRisks", task.risk));
const aboutNobody = (task) => task.kind === "conflict" || task.kind === "stray";
const taskState = (task) => [
  task.state === "claimed" ? ui.tag("info", isMine(task) ? ui.t("mine") : staff(task.operator)) : ui.tag("", ui.t("unclaimed")), " ",
  task.retested && ui.tag("good", ui.t("retested")), testsUnknown(task),
];

async function actOn(tasks, act, more) {
  const receipt = await write("/v1/tasks/batch", { rows: tasks.map((task) => Object.assign({ task: task.task, act, operator: me.operator }, more)) });
  if (receipt.rejected === tasks.length) outcome(receipt); // of several, a colleague may have taken some: the table says who
  return receipt;
}

// takeUp claims a task unless it is this officer's already, and opens it.
async function takeUp(task) {
  if (!isMine(task)) await actOn([task], "claimed");
  openTask = task;
  nav.go("tasks", "open");
}

const taskColumns = () => [
  column("", "task", (task) => [taskTitle(task), ui.el("div", { class: "hint" }, taskSubject(task))]),
  column("", "who", taskPerson), column("", "handledIn", (task) => placeName(task.division)),
  column("", "due", (task) => dueCell(task.due, task.overdue)), column("", "progress", taskState),
  column("", "", (task) => may("officer") && action(isMine(task) ? "carryOn" : "claim", () => takeUp(task))),
];

// contactOf is what the officer in charge is told.
async function contactOf(task) {
  const nobody = { notes: [] };
  if (aboutNobody(task) || !passed.name) return nobody;
  return write("/v1/tasks/contact", { task: task.task, operator: me.operator }).catch((e) => e.code === "not_found" ? nobody : Promise.reject(e));
}

// requestOf is what somebody wrote who asked for help.
async function requestOf(task) {
  if (task.kind !== "help") return {};
  return (await read("/v1/help", { person: task.person })).requests.find((r) => r.task === task.task) || {};
}

// taskDecisions end an officer's work on a task, so a note that is still in its field is stored first.
function taskDecisions(task, storeNote = async () => {}) {
  const act = (what) => (values) => storeNote().then(() => actOn([task], what, values));
  const handOn = decision({ label: ui.t("handOn"), fields: { to: placeInput("toDivision") }, run: (v) => act("handed_on")({ division: codeOf(v.to) }) });
  if (task.kind !== "lead") return [decision({ id: "settle", label: ui.t("settled"), kind: "main", run: act("done") }), handOn];
  const match = (v) => storeNote().then(() =>
    write("/v1/leads/match", { task: task.task, document: documentOf(v.kind, v.number, v.country), operator: me.operator, approver: v.approver }));
  return [
    decision({ label: ui.t("isPerson"), kind: "main", fields: Object.assign(documentFields(), { approver: approverField({ required: false }) }), run: match }),
    decision({ label: ui.t("giveBack"), fields: { reason: input("reasonWhy", { options: choices("returns"), maxlength: null }) }, run: act("returned") }),
    handOn,
  ];
}

async function taskDetails(task) {
  const [contact, request] = await Promise.all([contactOf(task), requestOf(task)]), note = input("note", { id: "taskNote" });
  const phone = Array.from(new Set([request.phone, contact.phone].filter(Boolean))).join(" / ");
  const storeNote = async () => {
    if (note.input.value.trim()) await actOn([task], "noted", { note: note.input.value });
    note.input.value = "";
  };
  const noteForm = inlineForm({ label: ui.t("addNote"), fields: { note }, run: () => storeNote().then(redraw) });
  noteForm.classList.add("decision"); // it goes with the others
  return [backTo("tasks"), ui.panel({ id: "task", title: taskTitle(task), hint: taskSubject(task) },
    ui.facts([
      (task.person || contact.name) && [ui.t("who"), task.person ? personLink(task.person, contact.name) : contact.name],
      !aboutNobody(task) && [ui.t("telephone"), telephone({ phone }) || ui.t(passed.name ? "noTelephone" : "signInForTelephone")],
      request.need && [ui.t("askedFor"), [request.urgent && ui.tag("bad", ui.t("urgent")), " ", dotted(word("needs", request.need), request.text)]],
      task.kind === "stray" && [ui.t("tubeOf", task.tube, ui.when(task.sampled_at)), [ui.t("strayHint"), peopleOfTube(task.tube)]],
      task.why && [ui.t("listName"), link("lists/" + task.list, word("conflictWhys", task.why))],
      task.proposal && !task.why && [ui.t("proposal"), link("approvals/display." + task.proposal, ui.t("read"))],
      contact.note && [ui.t("note"), contact.note], [ui.t("handledIn"), placeName(task.division)], [ui.t("due"), dueCell(task.due, task.overdue)],
    ]),
    ui.timeline(contact.notes.map((n) => ({ at: n.at, title: staff(n.operator), text: n.note }))),
    noteForm, taskDecisions(task, storeNote))];
}

views.tasks = (rest) => {
  if (rest === "open" && openTask) return taskDetails(openTask);
  const kind = T().taskKinds[rest] ? rest : "", count = (k) => ` (${ui.number((waiting.kinds[k] || {}).open || 0)})`;
  const options = [["", ui.t("allKinds")]].concat(choices("taskKinds").map(([k, text]) => [k, text + count(k)]));
  return ui.el("div", { class: "panel" }, waiting.positivesUnknown && positivesUnknown(), waiting.followUpsUnknown && followUpsUnknown(),
    ui.field({ id: "taskKind", label: ui.t("task"), options, value: kind, onchange: (event) => nav.go("tasks", event.target.value) }),
    pagedTable("/v1/tasks", { division: me.source, kind, names: true }, "tasks",
      { id: "tasks", caption: ui.t("navTasks"), columns: taskColumns(), empty: ui.t("noTasks") }));
};
