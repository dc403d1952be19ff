// A person's tests, the newest first. Nothing of them is stored on the phone.

import type { components } from "@api/display";
import { catalogue } from "../../shared/catalogue";
import type { PersonProps } from "../model";
import { Pending, useRequest } from "../request";
import { Masked } from "./masked";
import { type Origin, originOf, readOrigins } from "./origins";

type PersonRecord = components["schemas"]["Record"];
type Entry = PersonRecord["entries"][number];
type Holder = { name?: string; number: string };

const t = catalogue(
  {
    single: "新冠核酸 · 单采",
    pooled: "新冠核酸 · 混采",
    name: "姓名",
    number: "证件号码",
    site: "采样点",
    lab: "检测机构",
    tube: "样本编号",
    originsUnknown: "采样点和检测机构暂时查不到",
    sampled: "采样时间",
    reported: "报告时间",
    outside: "外省检测",
    entered: "外省检测，凭报告录入",
    lapsed: "此结果已不影响健康码",
    none: "没有检测记录",
    noneOfCovid: "没有新冠核酸检测记录",
    masked: "为保护隐私，本机可能不显示其他疾病的检测结果，例如登录前的结果。",
    incomplete: "部分记录暂时查不到",
  },
  {
    single: "Single test",
    pooled: "Pooled test",
    name: "Name",
    number: "Document",
    site: "Site",
    lab: "Lab",
    tube: "Sample",
    originsUnknown: "Sites and labs are unavailable now",
    sampled: "Sampled",
    reported: "Reported",
    outside: "Tested in another province",
    entered: "Entered from a report of another province",
    lapsed: "This result no longer affects the code",
    none: "No test is on record",
    noneOfCovid: "No COVID-19 test is on record",
    masked: "For privacy, this phone may not show results for other diseases, such as those from before it signed in. ",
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

export function Tests({ person: { person, tail } }: PersonProps) {
  const request = useRequest(() => readAbout<PersonRecord>("/v1/record", person, { lang: apiLang() }));
  const record = request.value;
  const entries = record?.entries.filter((entry) => entry.test || entry.result) ?? [];
  const tubes = entries.map((entry) => entry.test?.tube ?? "").filter(Boolean);
  const origins = useRequest(() => readOrigins(person, tubes), record);
  const holderOf = (entry: Entry): Holder => {
    const stored = record?.documents.find((document) => document.person === entry.person);
    const typed = entry.person === person && tail ? `****${tail}` : "";
    return { name: stored?.name, number: stored?.number || typed };
  };
  return (
    <div id="records">
      <Pending request={request} />
      {record?.whole === false && <p class="notice">{t.incomplete}</p>}
      {record?.masked && <Masked what={t.masked} />}
      {record?.whole && !entries.length && <p class="empty">{record.masked ? t.noneOfCovid : t.none}</p>}
      {entries.map((entry) => (
        <TestCard
          key={entry}
          entry={entry}
          holder={holderOf(entry)}
          origin={originOf(origins.value ?? [], entry.test?.tube, entry.at)}
        />
      ))}
      {origins.error && <p class="hint">{t.originsUnknown}</p>}
    </div>
  );
}

/** `test` is a test for COVID-19, and `result` a test for another disease. */
function TestCard({ entry: { at, test, result }, holder, origin }: { entry: Entry; holder: Holder; origin?: Origin }) {
  const outcome = (test ?? result)?.outcome ?? "pending";
  const swab = test?.tube_pool === "1" ? t.single : t.pooled;
  return (
    <section class="sheet result">
      <h2 data-tone={test ? (TONES[outcome] ?? "warn") : ""}>
        <span>{result ? spoken(result.name ?? "") : swab}</span> <strong>{outcomes[outcome] ?? outcomes.pending}</strong>
      </h2>
      <dl class="facts">
        <Fact label={t.name} value={holder.name} />
        <Fact label={t.number} value={holder.number} />
        <Fact label={t.sampled} value={dated(at)} />
        <Fact label={t.site} value={origin?.site} />
        <Fact label={t.reported} value={test?.reported_at && dated(test.reported_at)} />
        <Fact label={t.lab} value={origin?.labs.join(" · ")} />
        <Fact label={t.tube} value={origin?.tube} />
      </dl>
      {test?.province && <p class="hint">{test.entered ? t.entered : t.outside}</p>}
      {test?.lapsed && <p class="hint">{t.lapsed}</p>}
    </section>
  );
}

function Fact({ label, value }: { label: string; value?: string | null }) {
  if (!value) return null;
  return (
    <div>
      <dt>{label}</dt>
      <dd>{spoken(value)}</dd>
    </div>
  );
}
