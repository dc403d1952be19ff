import type { components } from "@api/display";
import type { components as nucleic } from "@api/nucleic";
import { classic, type Fault } from "./classic";
import { heldPositive, holdsResult, lacksSwab, type Numbers, swabFinder, withOrigin } from "./numbers";
import { type Answers, fileForm, needsConfirming } from "./profiles";

/** The kinds of file whose rows are stored. */
export type RecordKind = "registrations" | "results" | "doses";
export type Kind = RecordKind | "pupils";
type VaccineFile = components["schemas"]["VaccineFile"];
export type FileRow = VaccineFile["rows"][number] & { isFinding?: boolean; positive?: Record<string, unknown> };
export type ParsedFile = Omit<VaccineFile, "rows"> & { rows: FileRow[] };

const LIMIT = 60_000;
const RECORDS_AT_ONCE = 500;
const PUPILS_AT_ONCE = 200;

/** Results go with this browser's sign-in as a lab, and all other kinds with the page's own. */
async function optionsFor(kind: Kind) {
  const subsystem = kind === "doses" ? ("vaccine" as const) : ("nucleic" as const);
  return { subsystem, limit: LIMIT, pass: kind === "results" ? await classic.labPass() : undefined };
}

export interface Reading {
  hidden: string;
  /** The file holds both swabs and results. */
  combined?: boolean;
  answers?: Answers;
}

export async function readFile(kind: Kind, file: Blob, { hidden, combined, answers }: Reading): Promise<ParsedFile> {
  const query = new URLSearchParams(hidden ? { hidden } : {});
  if (kind === "registrations" && combined) query.set("with_results", "true");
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

/** Returns the kinds of those parts that cannot be sent before their layout is confirmed. */
export async function unconfirmedKinds(parts: Part[], source: Blob, hidden: string): Promise<Kind[]> {
  const kinds: Kind[] = [];
  for (const { kind, file } of parts) {
    const resurvey = (answers: Answers) => readFile(kind, source, { hidden, combined: parts.length > 1, answers });
    if (await needsConfirming(file, resurvey)) kinds.push(kind);
  }
  return kinds;
}

/** Reads a file as the chosen kind. A file that is given as swabs may also hold their results, or doses instead. */
export async function readParts(kind: Kind, source: Blob, hidden: string): Promise<Part[]> {
  const readAs = async (kind: Kind, combined = false) => ({ kind, file: await readFile(kind, source, { hidden, combined }) });
  const chosen = await readAs(kind);
  if (kind !== "registrations" || !chosen.file.survey) return [chosen];
  if (!chosen.file.survey.recognised && !chosen.file.rows.length) {
    const doses = await readAs("doses").catch(() => undefined);
    return [doses?.file.survey?.recognised ? doses : chosen];
  }
  if (!classic.mayActAsLab()) return [chosen];
  // A lab's ended sign-in must not keep the swabs back. The page then says that no results were read.
  const results = await readAs("results").catch(() => undefined);
  return results?.file.survey?.recognised ? [await readAs(kind, true), results] : [chosen];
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

type Route = "check" | "batch";
type Fields = Record<string, unknown>;

/** Validates or stores one batch. Rows that stay at one carrier are sent to the other too, except at the indexes in unshared. */
async function post(name: string, route: Route, rows: Fields[], options: AskOptions, unshared?: number[]) {
  const path = `/v1/${name}/${route}`;
  const query = route === "batch" ? "?ack=replicated&wait=5s" : "";
  const answer = await (await ask(path + query, { ...options, body: { rows }, key: newKey() })).json();
  return route === "batch" ? shareRows(path, rows, answer, options, unshared) : answer;
}

const SWAB_REJECTED = {
  code: "swab_rejected",
  message: "the patient's swab was rejected or is in conflict, so the result may count for somebody else; it is held back",
  fix: "fix the swab in this row, and upload the row again",
};

interface Remark {
  row: number;
  status: string;
}

/** A row of the file, and what is sent for it. */
interface Outgoing {
  source: FileRow;
  fields: Fields;
  /** The other carrier has not accepted the result's swab, so the result is not copied there. */
  unshared?: boolean;
}

/** The swabs of a file that also holds results, and what its sender has said about its numbers. */
export interface Pairing {
  swabs: FileRow[];
  numbers?: Numbers;
}

/**
 * Registers the swab of each result, which is usually a duplicate by now. Returns the results whose tubes hold their
 * swabs.
 */
async function withSwabs(results: FileRow[], { swabs, numbers = "unknown" }: Pairing, route: Route): Promise<Outgoing[]> {
  const swabOf = swabFinder(swabs);
  const sendable = results.filter((r) => !lacksSwab(swabOf(r), numbers));
  const outgoing: Outgoing[] = sendable.map((source) => ({ source, fields: { ...source.row } }));
  const paired = outgoing.filter(({ source }) => swabOf(source)?.row);
  if (!paired.length) return outgoing;
  const specimens: Fields[] = paired.map(({ source }) => ({ ...swabOf(source)?.row }));
  const answer = await post("registrations", route, specimens, await optionsFor("registrations"));
  for (const i of answer.missingElsewhere ?? []) paired[i].unshared = true;
  const held = new Set<Outgoing>();
  for (const remark of answer.rows) if (holdsResult(remark, numbers)) held.add(paired[remark.row]);
  const refused = new Set(answer.rows.filter(({ status }: Remark) => status === "rejected").map(({ row }: Remark) => row));
  for (const [i, result] of paired.entries()) {
    // A check stores no swab, so the province would find the patient missing.
    if (route === "batch" && !refused.has(i)) result.fields = withOrigin(result.fields, specimens[i]);
    else if (!refused.has(i)) result.fields = { ...result.fields, site: specimens[i].site };
  }
  return outgoing.filter((result) => !held.has(result));
}

async function prepare(kind: RecordKind, rows: FileRow[], route: Route, pairing?: Pairing): Promise<Outgoing[]> {
  if (kind === "results" && pairing) return withSwabs(rows, pairing, route);
  return rows.map((source) => ({ source, fields: { ...source.row } }));
}

/** Has the county told of the positives that are kept back here. The province rejects each of these rows by design. */
async function reportHeld(rows: FileRow[], options: AskOptions) {
  const positives = rows.filter(heldPositive);
  for (const name of ["results", "findings"]) {
    const ofRoute = positives.filter((r) => (heldPositive(r)?.disease ? "findings" : "results") === name);
    for (const batch of batches(ofRoute, RECORDS_AT_ONCE))
      await post(name, "batch", batch.map(heldPositive) as Fields[], options);
  }
}

/** Validates or stores the rows. Storing them again changes nothing, so a failed upload may be repeated. */
export async function submitRecords({ kind, file: { rows } }: Part<RecordKind>, route: Route, pairing?: Pairing) {
  const report: Report = {
    accepted: 0,
    duplicate: 0,
    replicated: true,
    rejected: rows.filter((r) => !r.row && !r.omitted),
    doubtful: rows.filter((r) => r.warning).map((r) => ({ ...r, ...r.warning })),
  };
  const keptBack = [...report.rejected];
  const options = await optionsFor(kind);
  const records = rows.filter((r) => r.row && !r.isFinding);
  const findings = rows.filter((r) => r.isFinding);
  for (const batch of [...batches(records, RECORDS_AT_ONCE), ...batches(findings, RECORDS_AT_ONCE)]) {
    const outgoing = await prepare(kind, batch, route, pairing);
    const sent = new Set(outgoing.map(({ source }) => source));
    const unsent = batch.filter((r) => !sent.has(r)).map((r) => ({ ...r, ...SWAB_REJECTED }));
    for (const list of [keptBack, report.rejected]) list.push(...unsent);
    if (!outgoing.length) continue;
    const fields = outgoing.map((row) => row.fields);
    const unshared = outgoing.map((_, i) => i).filter((i) => outgoing[i].unshared);
    const answer = await post(batch[0].isFinding ? "findings" : kind, route, fields, options, unshared);
    report.accepted += answer.accepted + (answer.conflict ?? 0);
    report.duplicate += answer.duplicate;
    if (answer.rejected < outgoing.length && !isReplicated(answer)) report.replicated = false;
    for (const { row, status, code, message, fix } of answer.rows) {
      const list = status === "rejected" ? report.rejected : report.doubtful;
      if (code && status !== "duplicate") list.push({ ...outgoing[row].source, code, message, fix });
    }
  }
  if (kind === "results" && route === "batch") await reportHeld(keptBack, options);
  report.rejected.sort((a, b) => a.line - b.line);
  return report;
}

/** Returns the pairing of a file whose first part is swabs. */
export function pairingOf(parts: Part[]): Pairing | undefined {
  const [{ kind, file }] = parts;
  if (kind !== "registrations") return undefined;
  return { swabs: file.rows, numbers: file.survey?.profile.numbers as Numbers | undefined };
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
