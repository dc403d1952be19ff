import { useEffect, useState } from "preact/hooks";
import { useAction } from "./action";
import { type FileRow, type ParsedFile, type Part, pairingOf, type RecordKind, type Report, submitRecords } from "./api";
import { classic } from "./classic";
import { rejectedTable } from "./rejected";
import { Table } from "./table";
import { t } from "./texts";

const SHOWN = 100;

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
export function Records({ parts, name, disabled }: { parts: Part<RecordKind>[]; name: string; disabled: boolean }) {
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
  const rejected = reports.reduce((rows, report) => rows.concat(report.rejected), [] as FileRow[]);
  const save = () => classic.downloadTable(`${name}.rejected.csv`, rejectedTable(parts[0].file.header, rejected));
  const buttonID = parts[0].kind === "doses" ? "sendDoses" : "sendSwabs";
  return (
    <div>
      {reports.map((report, i) => (
        <Outcome key={parts[i].kind} {...parts[i]} report={report} sent={sent} />
      ))}
      <p class="notice" data-tone="bad" role="alert">
        {error ? `${error} ${t.mayRepeat}` : null}
      </p>
      <p class="actions">
        {hasRows && !finished && (
          <button id={buttonID} type="button" class="main" disabled={busy || disabled} onClick={() => submit("batch")}>
            {t.send}
          </button>
        )}
        {rejected.length > 0 && (
          <button type="button" onClick={save}>
            {t.saveRejected}
          </button>
        )}
      </p>
    </div>
  );
}

const isPositive = (r: FileRow) => (r.row ?? r.positive)?.outcome === "positive" && r.row?.status !== "withdrawn";

function Outcome({ kind, file, report, sent }: Part<RecordKind> & { report: Report; sent: boolean }) {
  const { rejected } = report;
  const heldPositives = rejected.filter(isPositive);
  const omitted = file.rows.filter((r) => r.omitted);
  const listed = [
    ...[...heldPositives, ...rejected.filter((r) => !isPositive(r))].map((r) => ({
      ...r,
      state: isPositive(r) ? `${t.positive} · ${t.rejected}` : t.rejected,
    })),
    ...report.doubtful.map((r) => ({ ...r, state: t.doubtful })),
    ...omitted.map((r) => ({ ...r, state: t.omitted })),
  ];
  const finished = sent && report.replicated;
  const positives = file.rows.filter(isPositive).length - heldPositives.length;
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
        {kind === "results" && t.positives(positives)} {heldPositives.length > 0 && t.positivesHeld(heldPositives.length)}{" "}
        {sent && !finished && t.oneCarrier}
      </p>
      <Table
        id={`${ID_PREFIXES[kind]}Faults`}
        head={[t.line, t.record, t.state, t.cause]}
        rows={listed.slice(0, SHOWN).map((r, key) => ({
          key,
          tone: isPositive(r) ? "bad" : undefined,
          cells: [`${r.sheet ?? ""} ${r.line}`, tubeAndName(file, r), r.state, classic.faultOf(r)],
        }))}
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
