// Staff who have read unusually many people, and offices that restrict many people from elsewhere.

import type { operations } from "@api/display";
import { useEffect, useState } from "preact/hooks";
import { catalogue, counted } from "../shared/catalogue";
import { mount } from "./classic";

type Report = operations["showUnusual"]["responses"][200]["content"]["application/json"];
type Reader = Report["readers"][number];

const t = catalogue(
  {
    title: "需要上级留意",
    office: (office: string, people: number) => `${office}正在管控 ${people} 名外地居民`,
    reader: (r: Reader) =>
      `${r.principal} 一小时内查看 ${r.people} 人，其中辖区外 ${r.outsiders} 人；发放登录码 ${r.sign_in_codes} 个`,
    refused: "已达上限",
    more: (hours: number) => `另有 ${hours} 条`,
  },
  {
    title: "For the office above",
    office: (office, people) => `${office} restricts ${counted(people, "person who lives", "people who live")} elsewhere`,
    reader: (r) =>
      `In one hour, ${r.principal} looked up ${counted(r.people, "person", "people")}, ${r.outsiders} of them from elsewhere, and issued ${counted(r.sign_in_codes, "sign-in code")}`,
    refused: "Reached a limit",
    more: (hours) => `${hours} more`,
  },
);

const MAX_READERS = 20;

export const unusualPanel = () => mount(<UnusualPanel />);

function UnusualPanel() {
  const [report, setReport] = useState<Report>();
  useEffect(() => void read<Report>("/v1/reports/unusual").then(setReport, () => {}), []);
  if (!report || report.offices.length + report.readers.length === 0) return null;
  return (
    <section id="unusual" class="panel">
      <h2>{t.title}</h2>
      <ul>
        {report.offices.map(({ source, people }) => (
          <li key={source}>{t.office(placeName(source), people)}</li>
        ))}
        {report.readers.slice(0, MAX_READERS).map((r) => (
          <li key={r.principal + r.hour}>
            {dotted(ui.when(r.hour), r.division && placeName(r.division), t.reader(r), r.refused > 0 && t.refused)}
          </li>
        ))}
      </ul>
      {report.readers.length > MAX_READERS && <p class="hint">{t.more(report.readers.length - MAX_READERS)}</p>}
    </section>
  );
}
