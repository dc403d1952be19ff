import { useState } from "preact/hooks";
import { useAction } from "./action";
import { checkPupils, type ParsedFile, type PupilResult } from "./api";
import { classic } from "./classic";
import { Table } from "./table";
import { pupilWords, t } from "./texts";

/** Checks a class against the national schedule. */
export function Pupils({ file, name, disabled }: { file: ParsedFile; name: string; disabled: boolean }) {
  const [results, setResults] = useState<PupilResult[]>();
  const { busy, error, run } = useAction();
  if (!results) {
    const check = () => run(async () => setResults(await checkPupils(file.rows)));
    return (
      <div>
        <p class="notice" data-tone="bad" role="alert">
          {error || null}
        </p>
        <p class="actions">
          <button id="checkPupils" type="button" class="main" disabled={busy || disabled} onClick={check}>
            {t.check(file.rows.length)}
          </button>
        </p>
      </div>
    );
  }
  const head = [t.result, t.lacking, t.remark];
  const nameAt = file.header.findIndex((header) => /^(学生|幼儿|儿童|新生)?姓名$|^name$/i.test(header.replace(/[\s*]/g, "")));
  const count = (result?: string) => results.filter((r) => r.result === result).length;
  const save = () =>
    classic.downloadTable(`${name}.vaccines.csv`, [
      [...head, ...file.header],
      ...file.rows.map((r, i) => [...inWords(results[i]), ...r.cells]),
    ]);
  const rows = file.rows.map((r, i) => ({
    key: i,
    cells: [`${r.sheet ?? ""} ${r.line}`, r.cells[nameAt], ...inWords(results[i])],
  }));
  return (
    <div>
      <p id="pupilSum" class="notice" data-tone="info" role="status">
        {t.pupilSum(count("up_to_date"), count("lacking"), count("unknown"), count(undefined))}
      </p>
      <p class="actions">
        <button type="button" onClick={save}>
          {t.saveResults}
        </button>
      </p>
      <Table id="pupils" head={[t.line, t.name, ...head]} rows={rows} />
    </div>
  );
}

/** The result, the lacking vaccines and the remarks of one child. */
function inWords(child: PupilResult): string[] {
  if (!child.result) return [t.notChecked, "", pupilWords[child.field ?? child.code ?? ""] ?? classic.faultOf(child)];
  // What is in doubt is not told as missing.
  const courses = child.result === "lacking" ? (child.courses ?? []) : [];
  const lacking = courses.filter(({ status }) => status === "due" || status === "overdue");
  const remarks = (child.remarks ?? []).map((code) => pupilWords[code] ?? code);
  if (!remarks.length && child.courses?.some(({ status }) => status === "unknown")) remarks.push(t.askClinic);
  return [
    pupilWords[child.result],
    lacking.map((c) => t.fromDose(c.name[apiLang()], c.dose ?? 1)).join("; "),
    remarks.join("; "),
  ];
}
