// The inbox: the decisions that wait, and below them the team's worklist.

import { waitingDecisions } from "./decisions";
import { refreshDetails, taskDetails } from "./tasks/details";
import { narrow, place, reopenAfterReload } from "./tasks/state";
import { refreshWorklist, worklist } from "./tasks/worklist";

const decisions = document.createElement("div");
const drawDecisions = async () => ui.put(decisions, await waitingDecisions());

/** `rest` is "open" for the open task. Links name a kind of task there, or "overdue". */
export async function inboxView(rest: string) {
  if (rest === "open" && !place.opened) await reopenAfterReload();
  if (rest === "open" && place.opened) return taskDetails(place.opened);
  const kind = choices("taskKinds").some(([known]) => known === rest) ? rest : "";
  const urgency = rest === "overdue" ? rest : "";
  if (kind || urgency) {
    narrow({ tab: "all", division: "", tube: "", kind, urgency });
    history.replaceState(null, "", "#inbox"); // or Back would apply the link again
  }
  await drawDecisions();
  return [decisions, may("officer", "approver") && (await worklist())];
}

/** Updates whichever part of the inbox is shown. */
export async function refreshInbox(decisionsChanged: boolean) {
  await Promise.all([refreshWorklist(), refreshDetails(), decisionsChanged && decisions.offsetParent && drawDecisions()]);
}
