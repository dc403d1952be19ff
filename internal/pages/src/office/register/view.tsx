// A household register: its layout, then what it would change, and only then the change.

import { useState } from "preact/hooks";
import { useAction } from "../../upload/action";
import { classic } from "../../upload/classic";
import { FileField, Layout } from "../../upload/layout";
import { Classic, mount } from "../classic";
import { CHANGES, numberOf, type RegisterFile, type RegisterRow, type Report, readRegister, submit } from "./api";
import { t } from "./texts";

const ROWS_A_PAGE = 20;

export const registerView = () => mount(<Register />);

function Register() {
  const [opened, setOpened] = useState<{ source: File; file: RegisterFile }>();
  const [shown, setShown] = useState<{ report: Report; applied?: boolean }>();
  const [progress, setProgress] = useState("");
  const { busy, error, run } = useAction();
  const onProgress = (done: number, of: number) => setProgress(t.progress(done, of));

  const open = (source: File) =>
    run(async () => {
      setOpened(undefined);
      setShown(undefined);
      setProgress(ui.t("loading"));
      const file = await readRegister(source);
      setOpened({ source, file });
      if (!file.survey?.open) setShown({ report: await submit(file, "check", onProgress) });
    });
  const apply = (file: RegisterFile) =>
    run(async () => setShown({ report: await submit(file, "batch", onProgress), applied: true }));
  const editing = { disabled: busy, onEdit: () => setShown(undefined) };

  return (
    <div>
      <section class="panel">
        <p class="hint">{t.hint}</p>
        <FileField id="registerFile" label={t.choose} disabled={busy} onFile={open} />
        <p role="status">{busy ? progress : opened && !shown && !error && t.confirmFirst}</p>
        <p class="notice" data-tone="bad" role="alert">
          {error || null}
        </p>
      </section>
      {opened?.file.survey && (
        <Layout
          survey={opened.file.survey}
          {...editing}
          resurvey={(answers) => {
            editing.onEdit();
            return readRegister(opened.source, answers);
          }}
          onSaved={() => open(opened.source)}
        />
      )}
      {opened && shown && (
        <section id="registerReport" class="panel">
          <h2>{opened.source.name}</h2>
          {shown.applied ? (
            // A row counts as unchanged if an earlier try, whose answer was lost, has stored it.
            <p role="status">{t.applied(shown.report.accepted + shown.report.unchanged, shown.report.rejected.length)}</p>
          ) : (
            <Preview report={shown.report} notes={classic.notesOf(opened.file)} busy={busy} onApply={() => apply(opened.file)} />
          )}
          <Rows id="rejected" rows={shown.report.rejected} />
          <Rows id="doubtful" rows={shown.report.doubtful} />
        </section>
      )}
    </div>
  );
}

function Preview({ report, notes, busy, onApply }: { report: Report; notes: string[]; busy: boolean; onApply(): void }) {
  const counts = CHANGES.map((change) => `${t[change]} ${ui.number(report.changes[change].length)}`);
  return (
    <>
      <p role="status">
        <strong>{dotted(...counts, `${t.unchanged} ${report.unchanged}`, `${t.rejected} ${report.rejected.length}`)}</strong>
      </p>
      {notes.map((note) => (
        <p key={note} class="hint">
          {note}
        </p>
      ))}
      {CHANGES.map((change) => (
        <Rows key={change} id={change} rows={report.changes[change]} />
      ))}
      <p class="actions">
        {report.accepted ? (
          <button type="button" class="main" disabled={busy} onClick={onApply}>
            {t.apply}
          </button>
        ) : (
          t.nothing
        )}
      </p>
    </>
  );
}

function Rows({ id, rows }: { id: keyof Report["changes"] | "rejected" | "doubtful"; rows: RegisterRow[] }) {
  if (!rows.length) return null;
  const table = () =>
    ui.table({
      id: `register-${id}`,
      caption: t[id],
      empty: "",
      rows,
      size: ROWS_A_PAGE,
      columns: [
        { label: ui.t("lineColumn"), cell: (r) => dotted(r.sheet, ui.t("lineOf", r.line)) },
        { label: ui.t("who"), cell: (r) => r.row?.name as string | undefined },
        { label: ui.t("documentNumber"), cell: numberOf },
        { label: ui.t("note"), cell: (r) => r.code && classic.faultOf(r) },
      ],
    });
  return (
    <>
      <h3>{t[id]}</h3>
      <Classic of={rows} build={table} />
    </>
  );
}
