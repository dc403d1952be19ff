// An officer's own tasks as a spreadsheet, for door-to-door visits.

import type { Task } from "../classic";
import { type Filter, isMine, readTasks } from "./api";
import { completeContacts } from "./contact";
import { t } from "./texts";
import { taskSubject, taskTitle } from "./words";

// From site/cells.js.
declare function asText(cell: string): string;
declare function table(rows: string[][]): string;
declare function download(name: string, text: string): void;

const ROWS_A_REQUEST = 1000;

/** A file is also read on later days, so it never says "today". */
function withDate(moment: string): string {
  const at = Date.parse(moment);
  return `${civilDay(at)} ${clock(at, "second")}`;
}

function rowOf(task: Task): string[] {
  const title = dotted(task.urgent && ui.t("urgent"), taskTitle(task), taskSubject(task, withDate));
  return [placeName(task.division), task.name ?? "", task.phone ?? "", title, withDate(task.due), ""];
}

export async function downloadMine(filter: Filter) {
  const tasks: Task[] = [];
  let after: string | undefined;
  do {
    const page = await readTasks({ ...filter, tab: "mine" }, ROWS_A_REQUEST, { names: true, purpose: "download", after });
    tasks.push(...page.tasks.filter(isMine));
    after = page.next;
  } while (after);
  await completeContacts(tasks);
  tasks.sort((a, b) => a.division.localeCompare(b.division));
  const head = [t.place, ui.t("who"), ui.t("telephone"), ui.t("task"), ui.t("due"), t.visitResult];
  download(`visits-${civilDay(time.now())}.csv`, table([head, ...tasks.map((task) => rowOf(task).map(asText))]));
  return { tone: "info", text: t.downloadHint };
}
