// A task in words.

import type { components } from "@api/display";
import type { Task } from "../classic";
import { t } from "./texts";

declare function diseaseWord(disease?: string): string;
declare function provinceName(province: string): string;
declare function withoutSearchID(reference?: string): string;

/** Whether a call settles the task. */
export const isCall = (task: Task) => ["positive", "disease", "pool"].includes(task.kind);

export const doneWord = (task?: Task) => (task && isCall(task) ? ui.t("called") : t.done);

/** `task` is absent if it has ended. */
export function actTitle({ act, reason, division }: components["schemas"]["TaskAct"], task?: Task): string {
  if (act === "done") return doneWord(task);
  if (act === "handed_on") return t.handedTo(placeName(division ?? ""));
  if (act === "reopened") return t.reopened;
  if (act === "noted") return reason ? noteReason(reason) : ui.t("note");
  return act === "returned" ? word("returns", reason) : t.taken;
}

export const noteReason = (reason?: string) => (reason === "no_answer" ? t.noAnswer : word("returns", reason));

export const taskTitle = (task: Task) => (task.results_conflict ? reasonWord("results_conflict") : word("taskKinds", task.kind));

export function taskSubject(task: Task, when = (moment: string) => ui.when(moment)): string {
  return dotted(
    diseaseWord(task.disease),
    word("diseaseCauses", task.cause),
    word("needs", task.need),
    reasonWord(task.reason),
    withoutSearchID(task.reference),
    task.tube && (task.sampled_at && !task.no_swab ? ui.t("tubeOf", task.tube, when(task.sampled_at)) : task.tube),
    task.day,
    ...(task.from ?? []).map(provinceName),
    word("originRisks", task.risk),
  );
}

export const doubleClaim = (task: Task) =>
  task.also_claimed_by && t.claimedTwice(staff(task.also_claimed_by), staff(task.operator));
