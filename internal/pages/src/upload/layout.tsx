import { useState } from "preact/hooks";
import { useAction } from "./action";
import { classic } from "./classic";
import { type Answers, forgetProfile, importProfile, keepProfile, type Question, type Survey, storedProfiles } from "./profiles";
import { roleName } from "./roles";
import { Table } from "./table";
import { t } from "./texts";

export interface LayoutProps {
  /** Begins the ids of its elements. */
  id?: string;
  title?: string;
  survey: Survey;
  disabled?: boolean;
  /** Has the province read the file again with these answers. */
  resurvey(answers: Answers): Promise<{ survey?: Survey }>;
  /** Is called when an answer changes. From then on, rows that were read earlier must not be sent. */
  onEdit(): void;
  onSaved(): void;
}

/** Shows every column with its proposed role and all open questions, and keeps the confirmed profile. */
export function Layout({ id = "layout", title, survey: first, disabled, resurvey, onEdit, onSaved }: LayoutProps) {
  const [{ survey = first, answers }, setDraft] = useState<{ survey?: Survey; answers: Answers }>({ answers: {} });
  const { busy: isSurveying, error, run } = useAction();
  const busy = isSurveying || Boolean(disabled);

  const answer = (id: string, value: string) =>
    run(async () => {
      onEdit();
      const next = { ...answers, [id]: value };
      for (const other of Object.keys(next)) {
        if (other.startsWith(`${id}:`) || other === `other:${id}`) delete next[other]; // a column with a new role has other questions
      }
      setDraft({ survey: (await resurvey(next)).survey ?? survey, answers: next });
    });
  const confirm = () => {
    keepProfile(survey.profile);
    onSaved();
  };
  const hasProfile = first.questions.some((question) => question.confirmed);
  const rowOf = (question: Question) => ({
    key: question.id,
    tone: (!question.answer || (hasProfile && !question.confirmed) ? "warn" : "") as Tone,
    cells: [
      wording(question),
      question.samples?.join("、"),
      <AnswerField
        key="answer"
        question={question}
        roles={survey.roles}
        disabled={busy}
        onAnswer={(value) => answer(question.id, value)}
      />,
    ],
  });
  return (
    <details id={`${id}Panel`} class="panel" open={first.open}>
      <summary>{title ? `${t.layout} · ${title}` : t.layout}</summary>
      {first.mismatch && (
        <p class="notice" data-tone="warn">
          {t.layoutChanged(first.mismatch.added?.join("、") ?? "—", first.mismatch.missing?.join("、") ?? "—")}
        </p>
      )}
      <p class="hint">{t.layoutHint}</p>
      <Table id={`${id}Columns`} head={[t.column, t.samples, t.role]} rows={survey.questions.filter(isAboutColumn).map(rowOf)} />
      <Table
        id={`${id}Questions`}
        head={[t.question, t.cell, t.answer]}
        rows={survey.questions.filter((q) => !isAboutColumn(q)).map(rowOf)}
      />
      <p class="notice" data-tone="bad" role="alert">
        {error || (survey.refusal ? t.unreadable : null)}
      </p>
      {survey.refusal && (
        <details>
          <summary>{t.cause}</summary>
          <p lang="en">{survey.refusal}</p>
        </details>
      )}
      <p class="actions">
        <button id={`${id}Confirm`} type="button" class="main" disabled={busy || Boolean(survey.refusal)} onClick={confirm}>
          {t.confirm}
        </button>
      </p>
    </details>
  );
}

const isAboutColumn = (question: Question) => question.topic === "column";

function wording({ id, topic, subject, rival, rows = 0 }: Question): string {
  if (rival) return t.aboutRival(subject);
  if (id === "set:pool") return t.aboutPool;
  if (topic === "other") return t.aboutOther(subject);
  if (topic === "unit") return t.aboutUnit(subject);
  if (topic === "day") return t.aboutDay;
  if (topic === "names") return t.aboutNames(subject);
  if (topic === "numbers") return t.aboutNumbers;
  if (topic === "missing") return t.aboutMissing(subject);
  if (topic === "value") return t.aboutValue(subject, rows);
  if (topic === "word") return t.aboutWord(subject, rows);
  if (topic === "field") return t.aboutField(lang === "en" ? `“${roleName(id.replace("set:", ""))}”` : subject);
  return topic === "text" ? t.aboutText(subject) : subject;
}

interface AnswerProps {
  question: Question;
  roles: Survey["roles"];
  disabled: boolean;
  onAnswer(value: string): void;
}

function AnswerField({ question, roles, disabled, onAnswer }: AnswerProps) {
  if (question.needs_column) return <span>{t.needsColumn}</span>;
  const choices = isAboutColumn(question) ? roles : question.choices;
  const label = [wording(question), ...(question.samples ?? [])].join(" ");
  const shared = { name: question.id, "aria-label": label, value: question.answer, disabled };
  if (!choices)
    return <input {...shared} placeholder={t.fillIn} onChange={(event) => onAnswer(event.currentTarget.value.trim())} />;
  const inEnglish = (value: string) =>
    isAboutColumn(question) || (question.topic === "field" && value.endsWith("_at")) ? roleName(value) : value;
  return (
    <select {...shared} onChange={(event) => onAnswer(event.currentTarget.value)}>
      {!question.answer && <option value="">{t.choose}</option>}
      {choices.map(({ value, label }) => (
        <option key={value} value={value}>
          {lang === "en" ? inEnglish(value) : spoken(label)}
        </option>
      ))}
    </select>
  );
}

/** Lists this browser's profiles. An exported profile also serves `qianma upload --columns`. */
export function SavedProfiles() {
  const [status, setStatus] = useState({ text: "" });
  const rows = storedProfiles().map((profile) => {
    const save = () => classic.download(`${profile.name}.json`, JSON.stringify(profile, null, 2), "application/json");
    const forget = () => {
      forgetProfile(profile.name);
      setStatus({ text: t.profilesChanged });
    };
    const buttons = (
      <p class="actions">
        <button type="button" onClick={save}>
          {t.exportProfile}
        </button>
        <button type="button" onClick={forget}>
          {t.forgetProfile}
        </button>
      </p>
    );
    return { key: profile.name, cells: [Object.keys(profile.columns as object).join("、"), buttons] };
  });
  const take = async (file: File) => setStatus({ text: (await importProfile(file)) ? t.profilesChanged : t.noProfile });
  return (
    <details class="panel">
      <summary>{t.savedProfiles(rows.length)}</summary>
      <Table id="profiles" head={[t.column, t.actions]} rows={rows} />
      <FileField id="importProfile" label={t.importProfile} onFile={take} />
      <p role="status">{status.text}</p>
    </details>
  );
}

interface FileFieldProps {
  id: string;
  label: string;
  disabled?: boolean;
  onFile(file: File): void;
}

export function FileField({ id, label, disabled, onFile }: FileFieldProps) {
  const take = (input: HTMLInputElement) => {
    const file = input.files?.[0];
    input.value = ""; // the same file may be chosen again, once it is corrected
    if (file) onFile(file);
  };
  return (
    <p class="actions">
      <input id={id} type="file" hidden onChange={(event) => take(event.currentTarget)} />
      <button type="button" disabled={disabled} onClick={() => $(id).click()}>
        {label}
      </button>
    </p>
  );
}
