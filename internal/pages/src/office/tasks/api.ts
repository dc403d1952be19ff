// Reading and claiming tasks.

import type { components } from "@api/display";
import type { Task } from "../classic";

export type TaskPage = components["schemas"]["Tasks"];
export type Tab = "mine" | "unclaimed" | "all";

/** An empty field selects everything. */
export interface Filter {
  tab: Tab;
  division?: string;
  kind?: string;
  urgency?: string;
  tube?: string;
}

/** The keys of writes that got no answer, by what was sent. */
declare const unanswered: Map<string, string>;

const MAX_CLAIM_ATTEMPTS = 20;
const MAX_SPREAD = 64;
const OWN_TASKS_READ = 1000;

export const isMine = (task: Task) => task.state === "claimed" && isMe(task.operator);
export const mayClaim = (task: Task) => task.state === "open" || Boolean(task.claimable);

function queryOf({ tab, division, ...others }: Filter): object {
  const ofTab = {
    mine: { state: "claimed", mine: true, operator: passed.name ? "" : me.operator },
    unclaimed: { state: "open" },
    all: {},
  };
  return { ...others, ...ofTab[tab], division: division || me.source };
}

/** Reads `limit` tasks if there are so many. The server may end a page early. */
export async function readTasks(filter: Filter, limit: number, more: object = {}): Promise<TaskPage> {
  const page = await read<TaskPage>("/v1/tasks", { ...queryOf(filter), ...more, limit });
  if (!page.next || page.tasks.length >= limit) return page;
  const rest = await readTasks(filter, limit - page.tasks.length, { ...more, after: page.next });
  return { ...rest, tasks: [...page.tasks, ...rest.tasks] };
}

/** Returns a task as it is now, unless the officer no longer has it. */
export async function readOwn({ task, kind, division, tube }: Task): Promise<Task | undefined> {
  const { tasks } = await readTasks({ tab: "mine", kind, division, tube }, OWN_TASKS_READ);
  return tasks.find((other) => other.task === task);
}

/** Throws if every task is refused. Of several tasks, a colleague may have taken some. */
export async function actOn(tasks: Task[], act: string, more?: object) {
  const rows = tasks.map(({ task }) => ({ task, act, operator: me.operator, ...more }));
  const receipt = await write<{ rejected: number }>("/v1/tasks/batch", { rows });
  if (receipt.rejected === tasks.length) outcome(receipt);
  // Once a task has moved on, the same act is a new one. Under its old key it would get the old receipt, and do nothing.
  for (const sent of [...unanswered.keys()]) {
    if (tasks.some(({ task }) => sent.includes(task))) unanswered.delete(sent);
  }
  return receipt;
}

/**
 * Claims the first unclaimed task, if there is any. The server gives a task to one officer only. Whoever
 * loses a race chooses among more of the first tasks, so that a whole shift does not race again.
 */
export async function claimNext(filter: Filter): Promise<Task | undefined> {
  for (let attempt = 0; ; attempt++) {
    const { tasks } = await readTasks({ ...filter, tab: "unclaimed" }, Math.min(4 ** attempt, MAX_SPREAD));
    if (!tasks.length) return;
    const candidates = tasks[0].urgent ? tasks.filter((task) => task.urgent) : tasks;
    const task = candidates[Math.floor(Math.random() * candidates.length)];
    try {
      await actOn([task], "claimed");
      return task;
    } catch (error) {
      const isAboutTask = /^(task_|too_many$)/.test((error as Trouble).code ?? "");
      if (!isAboutTask || attempt === MAX_CLAIM_ATTEMPTS) throw error;
    }
  }
}
