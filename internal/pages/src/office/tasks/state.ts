// The officer's place in the worklist. It outlives the view, so Back returns to the same page.

import type { Task } from "../classic";
import { recall, remember } from "../tab";
import { actOn, claimNext, type Filter, isMine, readOwn } from "./api";
import { t } from "./texts";

export const place = {
  filter: { tab: may("officer") ? "unclaimed" : "all" } as Filter,
  /** The filter to return to after a look at one tube. */
  beforeTube: undefined as Filter | undefined,
  /** Where each page up to the shown page begins. */
  cursors: [""],
  selected: new Set<string>(),
  scrollY: 0,
  /** The task whose details are shown. The address does not name it. */
  opened: undefined as Task | undefined,
};

export function turnTo(cursors: string[]) {
  Object.assign(place, { cursors, selected: new Set(), scrollY: 0 });
}

/** Changes the filter. An empty `tube` restores the filter from before that tube was chosen. */
export function narrow(change: Partial<Filter>) {
  if (change.tube) place.beforeTube = place.filter;
  const restored = change.tube === "" && place.filter.tube ? place.beforeTube : undefined;
  place.filter = { ...(restored ?? place.filter), ...change };
  turnTo([""]);
}

function open(task: Task) {
  place.opened = task;
  remember("task", { task: { ...task, name: undefined, phone: undefined }, filter: place.filter });
  nav.go("inbox", "open");
}

/** After a reload, returns to the task that was open, if it is still this officer's. */
export async function reopenAfterReload() {
  const last = recall<{ task: Task; filter: Filter }>("task");
  if (!last) return;
  place.filter = last.filter;
  place.opened = await readOwn(last.task);
}

/** Claims a task unless it is this officer's already, and opens it. */
export async function takeUp(task: Task) {
  if (!isMine(task)) await actOn([task], "claimed");
  open(task);
}

export async function takeNext() {
  let task = await claimNext(place.filter);
  if (!task && place.filter.tube) {
    task = await claimNext({ ...(place.beforeTube ?? place.filter), tube: "" });
    if (task) narrow({ tube: "" });
  }
  return task ? open(task) : { tone: "info", text: t.noneUnclaimed };
}
