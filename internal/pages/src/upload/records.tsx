import { useEffect, useState } from "preact/hooks";
import { useAction } from "./action";
import { type FileRow, type ParsedFile, type Part, pairingOf, type RecordKind, type Report, submitRecords } from "./api";
import { classic } from "./classic";
import { Table } from "./table";
import { t } from "./texts";

const SHOWN = 100;
const ADDED_COLUMNS = ["row", "code", "message", "fix"]; // of a file of rejected rows

const ID_PREFIXES = { registrations: "swab", results: "result", doses: "dose" };

/** What a check says of a result only because its swab, in the same file, is not stored yet. */
const AWAITS_SWAB = ["tube_unregistered", "positive_without_swab", "day_unclear"];

function beforeSwabs(report: Report): Report {
  const stays = (r: FileRow) => !AWAITS_SWAB.includes(r.code ?? "");
  const rejected = report.rejected.filter(stays);
  const accepted = report.accepted + report.rejected.length - rejected.length;
  return { ...report, accepted, rejected, doubtful: report.doubtful.filter(stays) };
}

/** Validates a file's rows, and sends them when the clerk says so: swabs first, and then their results. */
export function Records({ parts, name }: { parts: Part<RecordKind>[]; name: string }) {
  const [{ reports, sent }, setState] = useState({ reports: [] as Report[], sent: false });
  const { busy, error, run } = useAction();
  const submit = (route: "check" | "batch") =>
    run(async () => {
      const reports: Report[] = [];
      for (const part of parts) {
        const report = await submitRecords(part, route, pairingOf(parts));
        reports.push(route === "check" && reports.length > 0 ? beforeSwabs(report) : report);
      }
      setState({ reports, sent: route === "batch" });
    });
  useEffect(() => void submit("check"), []);

  const finished = sent && reports.every((report) => report.replicated);
  const hasRows = parts.some(({ file }, i) => file.rows.filter((r) => !r.omitted).length > (reports[i]?.rejected.length ?? 0));
  const buttonID = parts[0].kind === "doses" ? "sendDoses" : "sendSwabs";
  return (
    <div>
      {reports.map((report, i) => (
        <Outcome key={parts[i].kind} {...parts[i]} name={name} report={report} sent={sent} />
      ))}
      <p class="notice" data-tone="bad" role="alert">
        {error ? `${error} ${t.mayRepeat}` : null}
      </p>
      <p class="actions">
        {hasRows && !finished && (
          <button id={buttonID} type="button" class="main" disabled={busy} onClick={() => submit("batch")}>
            {t.send}
          </button>
        )}
      </p>
    </div>
  );
}

function Outcome({ kind, file, name, report, sent }: Part<RecordKind> & { name: string; report: Report; sent: boolean }) {
  const { rejected } = report;
  const omitted = file.rows.filter((r) => r.omitted);
  const listed = [
    ...rejected.map((r) => ({ ...r, state: t.rejected })),
    ...report.doubtful.map((r) => ({ ...r, state: t.doubtful })),
    ...omitted.map((r) => ({ ...r, state: t.omitted })),
  ];
  const finished = sent && report.replicated;
  const positives = file.rows.filter((r) => r.row?.outcome === "positive").length;
  const save = () => classic.downloadTable(`${name}.rejected.csv`, rejectedTable(file.header, rejected));
  return (
    <div>
      <h3>{t[kind]}</h3>
      <p
        id={`${ID_PREFIXES[kind]}Sum`}
        class="notice"
        data-tone={rejected.length ? "warn" : finished ? "good" : "info"}
        role="status"
      >
        {sent ? t.sent : t.notSent} {t.sum(report.accepted, report.duplicate, rejected.length, omitted.length)}{" "}
        {kind === "results" && t.positives(positives)} {sent && !finished && t.oneCarrier}
      </p>
      {rejected.length > 0 && (
        <p class="actions">
          <button type="button" onClick={save}>
            {t.saveRejected}
          </button>
        </p>
      )}
      <Table
        id={`${ID_PREFIXES[kind]}Faults`}
        head={[t.line, t.record, t.state, t.cause]}
        rows={listed
          .slice(0, SHOWN)
          .map((r, key) => ({ key, cells: [`${r.sheet ?? ""} ${r.line}`, tubeAndName(file, r), r.state, classic.faultOf(r)] }))}
      />
      {listed.length > SHOWN && <p class="hint">{t.moreRows(listed.length - SHOWN)}</p>}
    </div>
  );
}

/** The cells by which a clerk knows a row. A rejected row has no fields, so they are found by their columns. */
function tubeAndName({ header, survey }: ParsedFile, { cells }: FileRow): string {
  const identifies = (column: string) => {
    const role = survey?.questions.find(({ id }) => id === column)?.answer;
    return role === "tube" || role === "name" || (role === "auto" && /姓名|name/i.test(column));
  };
  return cells.filter((cell, i) => cell && i < header.length && identifies(header[i])).join(" · ");
}

/** The rows as a file that can be corrected and uploaded again. Their fix keeps what holds them back. */
function rejectedTable(header: string[], rows: FileRow[]): string[][] {
  const names = header.length ? header : ["input"];
  const wasRejected = ADDED_COLUMNS.every((name) => names.includes(name));
  const own = (cells: string[]) =>
    cells.slice(0, names.length).filter((_, i) => !wasRejected || !ADDED_COLUMNS.includes(names[i]));
  return [
    [...own(names), ...ADDED_COLUMNS],
    ...rows.map((r) => [
      ...own(r.cells),
      String(r.line),
      r.code ?? "",
      classic.faultOf(r),
      r.fix ?? "",
      ...r.cells.slice(names.length),
    ]),
  ];
}
