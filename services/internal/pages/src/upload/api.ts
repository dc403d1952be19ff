import type { components } from "@api/display";
import type { components as nucleic } from "@api/nucleic";
import { classic, type Fault } from "./classic";
import { type Answers, fileForm } from "./profiles";

/** The kinds of file whose rows are stored. */
export type RecordKind = "registrations" | "results" | "doses";
export type Kind = RecordKind | "pupils";
type VaccineFile = components["schemas"]["VaccineFile"];
export type FileRow = VaccineFile["rows"][number] & { isFinding?: boolean };
export type ParsedFile = Omit<VaccineFile, "rows"> & { rows: FileRow[] };

const LIMIT = 60_000;
const RECORDS_AT_ONCE = 500;
const PUPILS_AT_ONCE = 200;

/** Results go with this browser's sign-in as a lab, and all other kinds with the page's own. */
async function optionsFor(kind: Kind) {
  const subsystem = kind === "doses" ? ("vaccine" as const) : ("nucleic" as const);
  return { subsystem, limit: LIMIT, pass: kind === "results" ? await classic.labPass() : undefined };
}

export async function readFile(kind: Kind, file: Blob, hidden: string, answers?: Answers): Promise<ParsedFile> {
  const query = new URLSearchParams(hidden ? { hidden } : {});
  const form = { file: fileForm(file, answers), form: true, limit: LIMIT };
  if (kind === "results") {
    query.set("lab", classic.labUnit());
    query.set("with_swabs", "true");
  } else if (kind !== "pupils") {
    query.set("site", classic.passClaims().unit);
  }
  if (kind === "doses" || kind === "pupils") return (await ask(`/v1/immunisations/file?kind=${kind}&${query}`, form)).json();

  const response = await ask(`/v1/${kind}/file?${query}`, { ...form, ...(await optionsFor(kind)) });
  const read: nucleic["schemas"]["FileRead"] = await response.json();
  const rows = read.rows.map((r) => ({ ...r, row: r.registration ?? r.result ?? r.finding, isFinding: Boolean(r.finding) }));
  return { ...read, header: read.columns.map(({ name }) => name), rows };
}

export interface Part<K extends Kind = Kind> {
  kind: K;
  file: ParsedFile;
}

/** Reads a file as the chosen kind. A file that is given as swabs may also hold their results, or doses instead. */
export async function readParts(kind: Kind, source: Blob, hidden: string): Promise<Part[]> {
  const readAs = async (kind: Kind) => ({ kind, file: await readFile(kind, source, hidden) });
  const chosen = await readAs(kind);
  if (kind !== "registrations" || !chosen.file.survey) return [chosen];
  if (!chosen.file.survey.recognised && !chosen.file.rows.length) {
    const doses = await readAs("doses").catch(() => undefined);
    return [doses?.file.survey?.recognised ? doses : chosen];
  }
  if (!classic.mayActAsLab()) return [chosen];
  // A lab's ended sign-in must not keep the swabs back. The page then says that no results were read.
  const results = await readAs("results").catch(() => undefined);
  return results?.file.survey?.recognised ? [chosen, results] : [chosen];
}

function* batches(rows: FileRow[], size: number) {
  for (let from = 0; from < rows.length; from += size) yield rows.slice(from, from + size);
}

export interface Report {
  accepted: number;
  duplicate: number;
  /** Both carriers hold every accepted row. */
  replicated: boolean;
  rejected: FileRow[];
  /** Rows that were taken with a remark, or are in conflict. */
  doubtful: FileRow[];
}

/** Rows that went to several shards have a receipt from each shard. */
function isReplicated({ receipt, receipts }: nucleic["schemas"]["WriteAnswer"]): boolean {
  return (receipts ?? [receipt]).every((shard) => shard?.level === "replicated");
}

/** Validates or stores the rows. Storing them again changes nothing, so a failed upload may be repeated. */
export async function submitRecords({ kind, file: { rows } }: Part<RecordKind>, route: "check" | "batch"): Promise<Report> {
  const report: Report = {
    accepted: 0,
    duplicate: 0,
    replicated: true,
    rejected: rows.filter((r) => !r.row && !r.omitted),
    doubtful: rows.filter((r) => r.warning).map((r) => ({ ...r, ...r.warning })),
  };
  const query = route === "batch" ? "?ack=replicated&wait=5s" : "";
  const options = await optionsFor(kind);
  const records = rows.filter((r) => r.row && !r.isFinding);
  const findings = rows.filter((r) => r.isFinding);
  for (const batch of [...batches(records, RECORDS_AT_ONCE), ...batches(findings, RECORDS_AT_ONCE)]) {
    const path = `/v1/${batch[0].isFinding ? "findings" : kind}/${route}${query}`;
    const post = async (rows: unknown[]) => (await ask(path, { ...options, body: { rows }, key: newKey() })).json();
    let answer = await post(batch.map((r) => r.row));
    if (answer.rows.some(({ code }: Fault) => code === "unknown_field")) {
      answer = await post(batch.map((r) => ({ ...r.row, name: undefined, phone: undefined }))); // release 0.4 knows neither
    }
    report.accepted += answer.accepted + (answer.conflict ?? 0);
    report.duplicate += answer.duplicate;
    if (answer.rejected < batch.length && !isReplicated(answer)) report.replicated = false;
    for (const { row, status, code, message, fix } of answer.rows) {
      const list = status === "rejected" ? report.rejected : report.doubtful;
      if (code && status !== "duplicate") list.push({ ...batch[row], code, message, fix });
    }
  }
  report.rejected.sort((a, b) => a.line - b.line);
  return report;
}

export interface PupilResult extends Fault {
  result?: string;
  remarks?: string[];
  courses?: { name: { zh: string; en: string }; status: string; dose?: number }[];
}

/** Returns a result for each row. Rows that share a number are not checked: one child's doses would answer for another. */
export async function checkPupils(rows: FileRow[]): Promise<PupilResult[]> {
  const who = (r: FileRow) => JSON.stringify([r.row?.person, r.row?.document]);
  const counts = new Map<string, number>();
  for (const r of rows) counts.set(who(r), (counts.get(who(r)) ?? 0) + 1);
  const results = new Map<FileRow, PupilResult>();
  for (const batch of batches(
    rows.filter((r) => r.row && counts.get(who(r)) === 1),
    PUPILS_AT_ONCE,
  )) {
    const body = { schedule: "cn", rows: batch.map((r) => r.row) };
    const answer = await (await ask("/v1/immunisations/check", { body, limit: LIMIT })).json();
    for (const [i, r] of batch.entries()) results.set(r, answer.rows[i]);
  }
  return rows.map((r) => results.get(r) ?? (r.row ? { code: "number_repeated" } : r));
}
