// A person's tests, the newest first. Nothing of them is stored on the phone.

import type { components } from "@api/display";
import { catalogue } from "../../shared/catalogue";
import type { PersonProps } from "../model";
import { Pending, useRequest } from "../request";

type PersonRecord = components["schemas"]["Record"];
type Entry = PersonRecord["entries"][number];

const t = catalogue(
  {
    single: "新冠核酸 · 单采",
    pooled: "新冠核酸 · 混采",
    sampled: "采样时间",
    reported: "报告时间",
    outside: "外省检测",
    entered: "外省检测，凭报告录入",
    lapsed: "此结果已不影响健康码",
    none: "没有检测记录",
    incomplete: "部分记录暂时查不到",
  },
  {
    single: "Single test",
    pooled: "Pooled test",
    sampled: "Sampled",
    reported: "Reported",
    outside: "Tested in another province",
    entered: "Entered from a report of another province",
    lapsed: "This result no longer affects the code",
    none: "No test is on record",
    incomplete: "Some records are unavailable now",
  },
);

const outcomes: Record<string, string> = catalogue(
  { pending: "检测中", negative: "阴性", positive: "阳性", inconclusive: "待复核", conflict: "待复核", invalid: "样本无效" },
  {
    pending: "Pending",
    negative: "Negative",
    positive: "Positive",
    inconclusive: "To be repeated",
    conflict: "To be repeated",
    invalid: "Invalid",
  },
);

const TONES: Record<string, Tone> = { negative: "good", positive: "bad", pending: "info" };

export function Tests({ person: { person } }: PersonProps) {
  const request = useRequest(() => readAbout<PersonRecord>("/v1/record", person, { lang: apiLang() }));
  const record = request.value;
  const entries = record?.entries.filter((entry) => entry.test || entry.result) ?? [];
  return (
    <div id="records">
      <Pending request={request} />
      {record?.whole === false && <p class="notice">{t.incomplete}</p>}
      {record?.whole && !entries.length && <p class="empty">{t.none}</p>}
      {entries.map((entry) => (
        <TestCard key={entry} {...entry} />
      ))}
    </div>
  );
}

/** `test` is a test for COVID-19, and `result` a test for another disease. */
function TestCard({ at, test, result }: Entry) {
  const outcome = (test ?? result)?.outcome ?? "pending";
  const swab = test?.tube_pool === "1" ? t.single : t.pooled;
  return (
    <section class="sheet result">
      <h2 data-tone={test ? (TONES[outcome] ?? "warn") : ""}>
        <span>{result ? spoken(result.name ?? "") : swab}</span> <strong>{outcomes[outcome] ?? outcomes.pending}</strong>
      </h2>
      <dl class="facts">
        <Moment label={t.sampled} at={at} />
        {test?.reported_at && <Moment label={t.reported} at={test.reported_at} />}
      </dl>
      {test?.province && <p class="hint">{test.entered ? t.entered : t.outside}</p>}
      {test?.lapsed && <p class="hint">{t.lapsed}</p>}
    </section>
  );
}

const Moment = ({ label, at }: { label: string; at: string }) => (
  <div>
    <dt>{label}</dt>
    <dd>{dated(at)}</dd>
  </div>
);
