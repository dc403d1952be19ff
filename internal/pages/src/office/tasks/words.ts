// A task in words.

import type { Task } from "../classic";
import { t } from "./texts";

declare function diseaseWord(disease?: string): string;
declare function provinceName(province: string): string;
declare function withoutSearchID(reference?: string): string;

/** Whether a call settles the task. */
export const isCall = (task: Task) => ["positive", "disease", "pool"].includes(task.kind);

export const doneWord = (task?: Task) => (task && isCall(task) ? ui.t("called") : t.done);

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
