// Where a result is on its way from the swab to the code. The rules are those of `qianma trace`.

import type { components } from "@api/nucleic";
import type { PersonRecord } from "./classic";

export type Tube = components["schemas"]["Tube"];

/** What one carrier knows. A part is null if the carrier has none, and absent if it did not answer. */
export interface CarrierView {
  tube?: Tube | null;
  record?: PersonRecord | null;
  code?: { data: { source: string } } | null;
}

const progressOf = (tube: Tube) => tube.members.length + tube.receptions.length + tube.results.length + tube.corrections.length;

/** Returns the copy of the tube that knows most. */
export function fullestTube(carriers: CarrierView[]): Tube | undefined {
  return carriers
    .map((carrier) => carrier.tube)
    .filter((tube) => !!tube)
    .sort((a, b) => progressOf(b) - progressOf(a))[0];
}

export function whereabouts(person: string | undefined, carriers: CarrierView[]) {
  const tube = fullestTube(carriers);
  const member = tube?.members.find((candidate) => candidate.person === person);
  const someTubeUnread = carriers.some((carrier) => carrier.tube === undefined);
  if (!tube || !member) return someTubeUnread ? "unreachable" : "not_registered";
  if (!member.live) return "voided";
  if (tube.outcome === "pending" && someTubeUnread) return "unreachable";
  if (tube.outcome === "pending") return tube.receptions.length ? "no_result" : "not_received";
  if (tube.outcome === "conflict") return "conflict";
  if (someTubeUnread || carriers.some(({ record, code }) => !record || !code)) return "unreachable";
  if (carriers.some((carrier) => carrier.tube?.outcome !== tube.outcome)) return "not_replicated";
  const hasResult = ({ record }: CarrierView) =>
    record?.entries.some(({ test }) => test?.tube === tube.tube && test.outcome === tube.outcome);
  if (!carriers.every(hasResult)) return "not_applied";
  return carriers.some(({ code }) => /last_known|none/.test(code?.data.source ?? "")) ? "stale_code" : "arrived";
}
