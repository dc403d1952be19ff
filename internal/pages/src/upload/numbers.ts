// Two hospitals may print the same number. So a result names the site and the patient of the swab in its row, and is
// sent only once that swab is stored.
import type { FileRow } from "./api";

/** What a profile of release 0.6 says about its sender's numbers. */
export type Numbers = "own" | "shared" | "unknown";
type Fields = Record<string, unknown>;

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

/** Returns a result that names the site and the patient of its swab. */
export function withOrigin(result: Fields, { site, document, person }: Fields): Fields {
  return { ...result, site, document, person };
}

/** Returns the row that tells the province of a rejected result, if somebody must be called about it. */
export function heldPositive({ row, positive }: FileRow): Fields | undefined {
  const needsOffice = (row?.outcome === "positive" || row?.outcome === "inconclusive") && row.status !== "withdrawn";
  return needsOffice ? { ...row, held: true } : positive;
}
