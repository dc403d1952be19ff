// The officer's place in the worklist. It outlives the view, so Back returns to the same page.

import type { Task } from "../classic";
import { actOn, claimNext, type Filter, isMine } from "./api";
import { t } from "./texts";

export const place = {
  filter: { tab: may("officer") ? "unclaimed" : "all" } as Filter,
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

export function narrow(change: Partial<Filter>) {
  place.filter = { ...place.filter, ...change };
  turnTo([""]);
}

function open(task: Task) {
  place.opened = task;
  nav.go("inbox", "open");
}

/** Claims a task unless it is this officer's already, and opens it. */
export async function takeUp(task: Task) {
  if (!isMine(task)) await actOn([task], "claimed");
  open(task);
}

export async function takeNext() {
  const task = await claimNext(place.filter);
  return task ? open(task) : { tone: "info", text: t.noneUnclaimed };
}
