// One task, for the officer in charge.

import type { operations } from "@api/display";
import { Action, Classic, mount, type Task, type Values } from "../classic";
import { actOn, readOwn } from "./api";
import { type Contact, contactOf, isAboutNobody } from "./contact";
import { place, takeNext } from "./state";
import { t } from "./texts";
import { doubleClaim, isCall, noteReason, taskSubject, taskTitle } from "./words";

type HelpRequests = operations["showHelp"]["responses"][200]["content"]["application/json"];
type HelpRequest = HelpRequests["requests"][number];

declare function peopleOfTube(tube?: string): Node;

async function requestOf(task: Task): Promise<HelpRequest | undefined> {
  if (task.kind !== "help") return;
  const { requests } = await read<HelpRequests>("/v1/help", { person: task.person });
  return requests.find((request) => request.task === task.task);
}

async function readDoubleClaim(task: Task): Promise<string> {
  const current = await readOwn(task);
  return (current && doubleClaim(current)) || "";
}

/** The other carrier's claim may arrive while the task is open. */
export async function refreshDetails() {
  const warning = document.getElementById("doubleClaim");
  if (!place.opened || !warning?.parentElement?.offsetParent) return;
  const text = await readDoubleClaim(place.opened);
  if (text !== warning.textContent) warning.textContent = text;
}

export async function taskDetails(task: Task): Promise<Node> {
  const [contact, request] = await Promise.all([contactOf(task).catch((error) => explainRefusal(task, error)), requestOf(task)]);
  const lost = typeof contact === "string";
  return mount(
    <>
      <div class="panel-head">
        <p>
          <a href="#inbox">← {ui.t("backToAll")}</a>
        </p>
        <Action label={t.takeNext} run={() => storeNote(task).then(takeNext)} />
      </div>
      <section id="task" class="panel">
        <h2>{taskTitle(task)}</h2>
        <p class="hint">{taskSubject(task)}</p>
        <p id="doubleClaim" class="notice" role="alert">
          {lost ? contact : null}
        </p>
        {!lost && (
          <Classic build={() => [factsOf(task, contact, request), moveFormOf(task, contact), notesOf(contact), formsOf(task)]} />
        )}
      </section>
    </>,
  );
}

/** Says who is in charge after a double claim. Any other error is thrown again. */
async function explainRefusal(task: Task, error: Trouble): Promise<string> {
  const explanation = error.code === "not_in_charge" && (await readDoubleClaim(task));
  if (!explanation) throw error;
  return explanation;
}

function factsOf(task: Task, contact: Contact, request?: HelpRequest): Node {
  const phone = [...new Set([request?.phone, contact.phone, contact.swab_phone])].filter(Boolean).join(" / ");
  const who = task.person ? personLink(task.person, contact.name) : contact.name;
  const noTelephone = ui.t(passed.name ? "noTelephone" : "signInForTelephone");
  const { document: card, guardian } = contact;
  return ui.facts([
    who && [ui.t("who"), who],
    card && [word("documentKinds", card.kind), dotted(card.country, card.number)],
    contact.doubtful && [ui.t("note"), ui.tag("bad", t.doubtfulNumber)],
    task.kind === "nonresident" && [ui.t("note"), t.calledElsewhere],
    task.kind === "household" && [ui.t("note"), t.household],
    !isAboutNobody(task) && [ui.t("telephone"), telephone({ phone }) || noTelephone],
    guardian && [t.guardian, [guardian.name, " ", telephone(guardian)]],
    contact.incomplete && [ui.t("note"), ui.tag("warn", t.contactIncomplete)],
    request && [
      ui.t("askedFor"),
      [request.urgent && ui.tag("bad", ui.t("urgent")), " ", dotted(word("needs", request.need), request.text)],
    ],
    task.kind === "stray" && [
      ui.t("who"),
      task.no_swab ? t.noSwab(task.lab ?? "") : [task.swab_too_old ? t.swabTooOld : ui.t("strayHint"), peopleOfTube(task.tube)],
    ],
    task.why && [ui.t("listName"), link(`lists/${task.list}`, word("conflictWhys", task.why))],
    task.proposal && !task.why && [ui.t("proposal"), link(`approvals/display.${task.proposal}`, ui.t("read"))],
    contact.note && [ui.t("note"), contact.note],
    [ui.t("handledIn"), placeName(task.division)],
    [ui.t("due"), dueCell(task.due, task.overdue)],
  ]);
}

/** Moves a swab with a mistyped number to its owner, with the name and telephone that were given for it. */
function moveFormOf(task: Task, contact: Contact): Node | undefined {
  if (!contact.doubtful) return;
  const move = ({ kind, number, country }: Values) => {
    const phone = contact.swab_phone ?? contact.phone;
    const rebind = { document: documentOf(kind, number, country), sampled_at: task.sampled_at, name: contact.name, phone };
    const correction = { tube: task.tube, document: contact.document, rebind, reason: t.numberMistyped, operator: me.operator };
    return writeToBoth("/v1/corrections", correction, "nucleic");
  };
  return decision({ id: "moveSwab", label: t.moveSwab, kind: "main", fields: documentFields(), run: move });
}

const notesOf = ({ notes }: Contact) =>
  ui.timeline(
    notes.map(({ at, operator, note, reason }) => ({ at, title: staff(operator), text: dotted(noteReason(reason), note) })),
  );

/** Stores what is typed in the note's field, so that leaving the task does not lose it. */
async function storeNote(task: Task) {
  const field = document.querySelector<HTMLInputElement>("#taskNote");
  if (!field?.value.trim()) return;
  await actOn([task], "noted", { note: field.value });
  field.value = "";
}

function formsOf(task: Task): Node[] {
  const note = input("note", { id: "taskNote" });
  const noteForm = inlineForm({ label: ui.t("addNote"), fields: { note }, run: () => storeNote(task).then(redraw) });
  noteForm.classList.add("decision"); // so that it is hidden once the task is decided
  return [noteForm, ...decisionsOf(task)];
}

function decisionsOf(task: Task): Node[] {
  const act = (what: string, values?: object) => storeNote(task).then(() => actOn([task], what, values));
  const handOn = decision({
    label: ui.t("handOn"),
    fields: { to: placeInput("toDivision") },
    run: ({ to }) => act("handed_on", { division: codeOf(to) }),
  });
  if (task.kind !== "lead") {
    const settle = decision({ id: "settle", label: ui.t("settled"), kind: "main", run: () => act("done") });
    const noAnswer = inlineForm({ label: t.noAnswer, run: () => act("noted", { reason: "no_answer" }).then(redraw) });
    noAnswer.classList.add("decision");
    return isCall(task) ? [settle, noAnswer, handOn] : [settle, handOn];
  }

  const match = async ({ kind, number, country, approver }: Values) => {
    await storeNote(task);
    return write("/v1/leads/match", {
      task: task.task,
      document: documentOf(kind, number, country),
      operator: me.operator,
      approver,
    });
  };
  const matchFields = { ...documentFields(), approver: approverField({ required: false }) };
  const reason = input("reasonWhy", { options: choices("returns") });
  return [
    decision({ id: "match", label: ui.t("isPerson"), kind: "main", fields: matchFields, run: match }),
    decision({ label: ui.t("giveBack"), fields: { reason }, run: (values) => act("returned", values) }),
    handOn,
  ];
}
