// What a person's record says of the office's own work: tasks, calls, and the decisions that wait.

import type { components } from "@api/display";
import { Classic, mount, type PersonRecord } from "./classic";
import { TaskTable } from "./tasks/table";
import { actTitle, taskTitle } from "./tasks/words";
import { caseworkTexts as t } from "./texts";

type Proposal = components["schemas"]["Proposal"];
type ProposedRow = components["schemas"]["ProposedRow"];

declare function proposalSummary(proposal: Proposal): Node[];

const Waiting = ({ proposal }: { proposal: Proposal }) => (
  <p class="notice" data-tone="info">
    <a href={`#approvals/display.${proposal.proposal}`}>{t.waits(staff(proposal.by), ui.when(proposal.at))}</a>
  </p>
);

/** Returns a link to a waiting proposal with a matching row, if any. Callers show it instead of the form that proposes it. */
export function waitingDecision(among: { proposals?: Proposal[] }, matches: (row: ProposedRow) => unknown): Node | undefined {
  const proposal = among.proposals?.find(({ facts }) => facts.some(matches));
  return proposal && mount(<Waiting proposal={proposal} />);
}

export function proposalsPanel({ proposals }: PersonRecord): Node | undefined {
  if (!proposals?.length) return;
  return mount(
    <section id="pending" class="panel">
      <h2>{t.pending}</h2>
      {proposals.map((proposal) => (
        <div key={proposal.proposal}>
          <Classic build={() => proposalSummary(proposal)} />
          <Waiting proposal={proposal} />
        </div>
      ))}
    </section>,
  );
}

/** `besideCase` says that the steps of a case are shown too. They have the task to call the person, so it is left out here. */
export function tasksPanel(record: PersonRecord, besideCase: boolean): Node | undefined {
  const tasks = (record.tasks ?? []).filter((task) => !besideCase || task.kind !== "positive");
  if (!tasks.length && !record.tasks_unknown) return;
  return mount(
    <section id="personsTasks" class="panel">
      <h2>{ui.t("navTasks")}</h2>
      {record.tasks_unknown && <p class="notice">{t.tasksUnknown}</p>}
      {tasks.length > 0 && <TaskTable tasks={tasks} onChanged={redraw} />}
    </section>,
  );
}

/** Returns the acts as events of the record's time line. */
export function actEvents({ acts = [], tasks = [] }: PersonRecord) {
  return acts.map((act) => {
    const task = tasks.find((other) => other.task === act.task);
    return { at: act.at, title: actTitle(act, task), text: dotted(staff(act.operator), task && taskTitle(task), act.note) };
  });
}

export function restrictPanel({ person }: PersonRecord): Node {
  const form = () =>
    decision({
      id: "restrict",
      label: t.propose,
      fields: {
        reason: ui.field({ label: ui.t("cause"), options: choices("causes"), value: "close_contact" }),
        evidence: input("", { label: t.evidence }),
        approver: approverField(),
      },
      run: (values) => writeToBoth("/v1/restrictions", signed({ ...partyOf(person), ...values })),
    });
  return mount(
    <details id="restricting" class="panel">
      <summary>{t.restrict}</summary>
      <p class="hint">{t.restrictHint}</p>
      <Classic build={form} />
    </details>,
  );
}
