// Tasks as rows. A telephone is shown only to the officer in charge.

import type { ComponentChildren } from "preact";
import { Action, Classic, type Task } from "../classic";
import { actOn, isMine, mayClaim } from "./api";
import { takeUp } from "./state";
import { t } from "./texts";
import { doneWord, doubleClaim, isCall, taskSubject, taskTitle } from "./words";

interface Handlers {
  onChanged(): unknown;
  onTube?(tube?: string): void;
  selection?: { has(task: Task): boolean; set(tasks: Task[], selected: boolean): void };
}

export function TaskTable({ id, tasks, ...handlers }: Handlers & { id?: string; tasks: Task[] }) {
  const headings = ["task", "who", "handledIn", "due", "progress"].map((key) => ui.t(key));
  return (
    <div class="table stack tasks">
      <div class="scroll">
        <table id={id} aria-label={ui.t("navTasks")}>
          <thead>
            <tr>
              {[...headings, t.actions].map((heading) => (
                <th key={heading} scope="col">
                  {heading}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {tasks.map((task) => (
              <Row key={task.task + task.kind} task={task} {...handlers} />
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}

const Cell = ({ label, children }: { label?: string; children: ComponentChildren }) => (
  <td data-label={label && ui.t(label)}>
    <div>{children}</div>
  </td>
);

function Row({ task, selection, onChanged, onTube }: Handlers & { task: Task }) {
  const title = <strong>{dotted(task.urgent && ui.t("urgent"), taskTitle(task))}</strong>;
  const pressing = !task.done && (task.urgent || task.kind === "positive");
  // Only the officer in charge can read a name that was given with a swab.
  const name = task.name || (task.person && task.tube && !isMine(task) ? t.nameAfterClaim : undefined);
  return (
    <tr data-tube={task.tube} data-tone={pressing ? "bad" : undefined}>
      <Cell>
        {selection ? (
          <label>
            <input
              type="checkbox"
              checked={selection.has(task)}
              onChange={(event) => selection.set([task], event.currentTarget.checked)}
            />
            {title}
          </label>
        ) : (
          title
        )}
        <div class="hint">{taskSubject(task)}</div>
        {task.pool && (
          <div class="hint">
            {ui.t("poolState", task.pool)}{" "}
            {onTube && (
              <button type="button" class="quiet" onClick={() => onTube(task.tube)}>
                {t.sameTube}
              </button>
            )}
          </div>
        )}
        {task.also_claimed_by && <p class="notice">{doubleClaim(task)}</p>}
      </Cell>
      <Cell label="who">
        <Classic of={name} build={() => (task.person ? personLink(task.person, name) : name)} />
        <Classic of={task.phone} build={() => telephone(task)} />
      </Cell>
      <Cell label="handledIn">{placeName(task.division)}</Cell>
      <Cell label="due">
        <Classic of={task} build={() => dueCell(task.due, task.overdue)} />
      </Cell>
      <Cell label="progress">
        <Classic of={task} build={() => progressOf(task)} />
      </Cell>
      <Cell>{may("officer") && inTerritory(task.division) && <Actions task={task} onChanged={onChanged} />}</Cell>
    </tr>
  );
}

function progressOf(task: Task) {
  if (task.done) return ui.tag("good", dotted(doneWord(task), task.done_at && ui.when(task.done_at)));
  const holder = isMine(task) ? ui.t("mine") : staff(task.operator);
  const state = task.state === "claimed" ? ui.tag("info", holder) : ui.tag("", t.unclaimed);
  return [state, " ", task.retested && ui.tag("good", ui.t("retested")), testsUnknown(task)];
}

function Actions({ task, onChanged }: Handlers & { task: Task }) {
  const record = (act: string, more?: object) => () => actOn([task], act, more).then(onChanged);
  if (task.done) return task.done_at ? <Action label={t.takeBack} run={record("reopened")} /> : null;
  if (!isMine(task)) return mayClaim(task) ? <Action label={ui.t("claim")} run={() => takeUp(task)} /> : null;
  return (
    <>
      {isCall(task) && <Action label={ui.t("called")} run={record("done")} />}
      {isCall(task) && <Action label={t.noAnswer} run={() => record("noted", { reason: "no_answer" })().then(() => t.noted)} />}
      <Action label={ui.t("carryOn")} run={() => takeUp(task)} />
    </>
  );
}
