// Reading, checking and sending a household register.

import type { components } from "@api/display";
import { type Answers, fileForm } from "../../upload/profiles";

export type RegisterFile = components["schemas"]["VaccineFile"];
export type RegisterRow = RegisterFile["rows"][number];
type Written = components["schemas"]["Written"];

export const CHANGES = ["removed", "taken_over", "changed", "added"] as const;
export type Change = (typeof CHANGES)[number];

export interface Report {
  changes: Record<Change, RegisterRow[]>;
  accepted: number;
  unchanged: number;
  rejected: RegisterRow[];
  doubtful: RegisterRow[];
}

const ROWS_AT_ONCE = 500;
const COUNTY_DIGITS = 6;

export const readRegister = (file: Blob, answers?: Answers) =>
  read<RegisterFile>("/v1/residents/file", null, { file: fileForm(file, answers), form: true, limit: 60_000 } as AskOptions);

export const numberOf = ({ row }: RegisterRow) => (row?.document as { number?: string } | undefined)?.number?.toUpperCase();

/**
 * Leaves out the removal of anybody whom the file also enters, such as a person who has left and come back.
 * The server cannot do that, because the two rows may be in different batches.
 */
function sendable(rows: RegisterRow[]): RegisterRow[] {
  const entered = new Set(rows.filter(({ row }) => row && !row.action).map(numberOf));
  return rows.filter((r) => r.row && !(r.row.action && entered.has(numberOf(r))));
}

/** Validates or stores the rows. Storing them again changes nothing, so a failed upload may be repeated. */
export async function submit({ rows }: RegisterFile, route: "check" | "batch", onProgress: (done: number, of: number) => void) {
  const outgoing = sendable(rows);
  const report: Report = {
    changes: { removed: [], taken_over: [], changed: [], added: [] },
    accepted: 0,
    unchanged: rows.filter((r) => r.row).length - outgoing.length,
    rejected: rows.filter((r) => !r.row && !r.omitted),
    doubtful: rows.filter((r) => r.warning).map((r) => ({ ...r, ...r.warning })),
  };
  const division = me.source.length >= COUNTY_DIGITS ? me.source : undefined;
  for (let from = 0; from < outgoing.length; from += ROWS_AT_ONCE) {
    onProgress(from, outgoing.length);
    const batch = outgoing.slice(from, from + ROWS_AT_ONCE);
    const answer = await write<Written>(`/v1/residents/${route}`, { rows: batch.map(({ row }) => ({ division, ...row })) });
    report.accepted += answer.accepted;
    report.unchanged += answer.duplicate;
    for (const change of CHANGES) report.changes[change].push(...(answer.changes?.[change] ?? []).map((i) => batch[i]));
    for (const { row, status, code, message, fix } of answer.rows) {
      (status === "rejected" ? report.rejected : report.doubtful).push({ ...batch[row], code, message, fix });
    }
  }
  return report;
}

const REGISTER_HEADER = /户籍状态|户号|户主|与户主关系|死亡日期|迁出日期|监护人身份证|监护人证件/;
const REGISTER_NAME = /实有人口|常住人口|户籍人口|居民名册|户籍名册/;
const LIST_FIELDS = ["reason", "level", "last_contact", "until"];

/** Reports whether a file that was read as a list of restrictions is more likely a register. */
export function seemsRegister(name: string, columns: { name: string; field?: string }[]): boolean {
  if (columns.some(({ field }) => field && LIST_FIELDS.includes(field))) return false;
  return REGISTER_NAME.test(name) || columns.some((column) => REGISTER_HEADER.test(column.name));
}
