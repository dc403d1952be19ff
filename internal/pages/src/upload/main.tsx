// The page on which a site uploads its swabs, a clinic its doses, and a teacher checks a class.
import { render } from "preact";
import { useState } from "preact/hooks";
import { useAction } from "./action";
import { type Kind, type Part, type RecordKind, readFile, readParts, unconfirmedKinds } from "./api";
import { classic } from "./classic";
import { FileField, Layout, SavedProfiles } from "./layout";
import { notesOfParts } from "./notes";
import { Pupils } from "./pupils";
import { Records } from "./records";
import { t } from "./texts";

/** The kinds of file that the pass is good for. Without a pass the province decides. */
function allowedKinds(): Kind[] {
  const { roles } = classic.passClaims();
  const isClinic = roles.includes("booth");
  const isSchool = roles.includes("group") || roles.includes("officer");
  if (isClinic === isSchool) return ["registrations", "doses", "pupils"];
  return isClinic ? ["registrations", "doses"] : ["pupils"];
}

function Page() {
  const kinds = allowedKinds();
  const [kind, setKind] = useState(kinds[0]);
  return (
    <div>
      {kinds.length > 1 && (
        <label class="field">
          <span>{t.task}</span>
          <select id="kind" value={kind} onChange={(event) => setKind(event.currentTarget.value as Kind)}>
            {kinds.map((value) => (
              <option key={value} value={value}>
                {t[value]}
              </option>
            ))}
          </select>
        </label>
      )}
      <Upload key={kind} kind={kind} />
    </div>
  );
}

interface Opened {
  source: File;
  hidden: string;
  parts: Part[];
  /** The parts whose rows differ from what their proposed answers would send. */
  unconfirmed: Kind[];
}

async function read(kind: Kind, source: File, hidden: string): Promise<Opened> {
  const parts = await readParts(kind, source, hidden);
  return { source, hidden, parts, unconfirmed: await unconfirmedKinds(parts, source, hidden) };
}

/** The key under which this browser remembers that files of swabs, with their names, may leave it. */
const AGREED = "mayReadSwabFiles";

function Upload({ kind }: { kind: Kind }) {
  const [opened, setOpened] = useState<Opened>();
  const { busy, error, run } = useAction();
  const [agreed, setAgreed] = useState(kind !== "registrations" || store.read(AGREED, false));
  const agree = () => {
    store.write(AGREED, true);
    setAgreed(true);
  };
  const open = (source: File) =>
    run(async () => {
      setOpened(undefined);
      setOpened(await read(kind, source, ""));
    });
  return (
    <div>
      <section class="panel">
        <div class="panel-head">
          <h2>{t[kind]}</h2>
          <a href={`/v1/templates?kind=${kind}`} download>
            {t.template}
          </a>
        </div>
        <p class="hint">{kind === "pupils" ? t.pupilsHint : t.recordsHint}</p>
        {agreed ? (
          <FileField id="file" label={busy ? t.reading : t.chooseFile} disabled={busy} onFile={open} />
        ) : (
          <Agreement onAgree={agree} />
        )}
        <p class="notice" data-tone="bad" role="alert">
          {error || null}
        </p>
      </section>
      {opened && <Reading chosenKind={kind} opened={opened} />}
      <SavedProfiles />
    </div>
  );
}

/** The province reads the file, so the names in it leave this computer before any question about columns. */
function Agreement({ onAgree }: { onAgree(): void }) {
  return (
    <div>
      <p class="notice" data-tone="info">
        {t.wholeFile}
      </p>
      <p class="actions">
        <button id="agree" type="button" class="main" onClick={onAgree}>
          {t.agree}
        </button>
      </p>
    </div>
  );
}

const isRecords = (part: Part): part is Part<RecordKind> => part.kind !== "pupils";

function Reading({ chosenKind, opened }: { chosenKind: Kind; opened: Opened }) {
  const [{ source, hidden, parts, unconfirmed, readings }, setRead] = useState({ ...opened, readings: 0 });
  // The layouts with a changed answer, and the reading at which each layout was last confirmed.
  const [edited, setEdited] = useState<Kind[]>([]);
  const [confirmedAt, setConfirmedAt] = useState<Partial<Record<Kind, number>>>({});
  const { busy, error, run } = useAction();
  const markEdited = (kind: Kind) => setEdited((kinds) => [...kinds, kind]);
  const reopen = (hidden: string, confirmed?: Kind) =>
    run(async () => {
      if (confirmed) markEdited(confirmed); // if the reading fails, the rows are still those of before
      setRead({ ...(await read(chosenKind, source, hidden)), readings: readings + 1 });
      if (!confirmed) return;
      setEdited((kinds) => kinds.filter((kind) => kind !== confirmed));
      setConfirmedAt({ ...confirmedAt, [confirmed]: readings + 1 });
    });
  const awaitsConfirming = parts.some(({ kind }) => unconfirmed.includes(kind) || edited.includes(kind));
  const isBlocked = busy || awaitsConfirming;
  const { kind, file } = parts[0];
  const hiddenRows = file.rows.filter((r) => r.code === "hidden" && !r.omitted).length;
  const readable = parts.filter((part) => part.file.rows.length > 0);
  const onlySwabs = readable.length === 1 && readable[0].kind === "registrations";
  return (
    <div>
      {parts.map(
        ({ kind, file: { survey } }) =>
          survey && (
            <Layout
              key={`${kind} ${confirmedAt[kind]}`}
              id={kind === "results" ? "resultLayout" : "layout"}
              title={t[kind]}
              survey={survey}
              resurvey={(answers) => readFile(kind, source, { hidden, combined: parts.length > 1, answers })}
              disabled={busy}
              onEdit={() => markEdited(kind)}
              onSaved={() => reopen(hidden, kind)}
            />
          ),
      )}
      <section class="panel">
        <h2>{source.name}</h2>
        {notesOfParts(parts).map((note) => (
          <p key={note} class="hint">
            {note}
          </p>
        ))}
        {hiddenRows > 0 && (
          <p class="actions">
            {t.hiddenRows(hiddenRows)}
            <button type="button" disabled={busy} onClick={() => reopen("read")}>
              {t.readHidden}
            </button>
            <button type="button" disabled={busy} onClick={() => reopen("skip")}>
              {t.skipHidden}
            </button>
          </p>
        )}
        {onlySwabs && (
          <p class="hint">
            {t.onlySwabs} <a href="/lab">{t.labPage}</a>
          </p>
        )}
        <p class="notice" data-tone="bad" role="alert">
          {error || null}
        </p>
        <p class="notice" data-tone="warn" role="status">
          {awaitsConfirming && !busy ? t.confirmFirst : null}
        </p>
        {!file.rows.length && <p>{t.noRows}</p>}
        {file.rows.length > 0 && kind === "pupils" && (
          <Pupils key={readings} file={file} name={source.name} disabled={isBlocked} />
        )}
        {file.rows.length > 0 && kind !== "pupils" && (
          <Records key={readings} parts={readable.filter(isRecords)} name={source.name} disabled={isBlocked} />
        )}
      </section>
    </div>
  );
}

classic.ui.language(() => {
  $("heading").textContent = t.heading;
  render(<Page />, $("upload"));
});
classic.doors.learn();
