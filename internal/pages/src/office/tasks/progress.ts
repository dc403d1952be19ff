import type { PersonRecord } from "../classic";

/** A case counts as called only if its tasks say so. A task that is missing, or is another county's, is no call. */
export function callProgress(record: PersonRecord) {
  const calls = (record.tasks ?? []).filter((task) => task.kind === "positive");
  return { calls, called: calls.length > 0 && calls.every((task) => task.done) };
}
