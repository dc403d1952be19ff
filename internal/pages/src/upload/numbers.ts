// A result names a tube and no patient, and two hospitals may print the same number. So the page asks the province
// under which code each specimen goes, and sends a result only if that tube takes the swab of the result's own row.
import type { FileRow } from "./api";

/** "unknown" is a sender of both swabs and results who has not answered yet. */
export type Numbers = "own" | "shared" | "unknown";
type Fields = Record<string, unknown>;

const DAY = 24 * 3600e3;
/** The province allows an hour for clocks, so this reaches from midnight to the end of the day. */
const REST_OF_DAY = DAY - 3600e3 - 1000;

const UPGRADE_AWAITED = {
  code: "upgrade_awaited",
  message: "a site's own specimen numbers cannot be sent until the operator has upgraded the province",
  fix: "keep the file, and upload it again after the upgrade",
};

/** Returns the code of each specimen's tube. */
export async function chooseTubes(specimens: Fields[], numbers: Numbers | undefined): Promise<unknown[]> {
  const printed = specimens.map(({ tube }) => tube);
  if (!specimens.length || !numbers || numbers === "shared") return printed;
  try {
    const options = { subsystem: "nucleic" as const, body: { rows: specimens }, limit: 60_000 };
    return (await (await ask(`/v1/registrations/tubes?numbers=${numbers}`, options)).json()).tubes;
  } catch (error) {
    if ((error as Trouble).code !== "not_found") throw error;
    // The process lacks the route. Under its printed number, an own specimen could join another site's tube.
    if (numbers === "own") throw trouble("refused", UPGRADE_AWAITED);
    return printed;
  }
}

/** Returns a function that finds the swab in a result's row, or else the first swab of its tube. */
export function swabFinder(swabs: FileRow[]): (result: FileRow) => FileRow | undefined {
  const byLine = new Map<number, FileRow[]>();
  const byTube = new Map<unknown, FileRow>();
  for (const swab of swabs) {
    byLine.set(swab.line, [...(byLine.get(swab.line) ?? []), swab]);
    if (swab.row && !byTube.has(swab.row.tube)) byTube.set(swab.row.tube, swab);
  }
  return (result) => {
    const isOfRow = (swab: FileRow) =>
      (!swab.sheet || !result.sheet || swab.sheet === result.sheet) && (!swab.row || swab.row.tube === result.row?.tube);
    return byLine.get(result.line)?.find(isOfRow) ?? byTube.get(result.row?.tube);
  };
}

/** Reports whether a result stays back because its row has no swab that can be sent. */
export function lacksSwab(swab: FileRow | undefined, numbers: Numbers): boolean {
  if (swab?.row || numbers === "shared") return false;
  return numbers === "own" || Boolean(swab && !swab.omitted);
}

/** Reports whether the province's remark on a swab keeps the swab's result back. */
export function holdsResult({ status, code }: { status: string; code?: string }, numbers: Numbers): boolean {
  const isOtherSites = numbers === "shared" && code === "scope_forbidden";
  return (status === "rejected" || status === "conflict") && !isOtherSites;
}

/** Returns the times by which the province assigns a result to a sampling. null is an unknown time. */
export function timesOf({ tested_at, received_at, day_only, status, revision }: Fields): unknown[] {
  const tested = day_only && tested_at ? new Date(Date.parse(String(tested_at)) + REST_OF_DAY).toISOString() : tested_at;
  const amends = Boolean(status) || Number(revision) > 1;
  return amends && received_at ? [tested ?? null, received_at] : [tested ?? null];
}
