// The labs that have stopped sending results, or whose grant is about to end.

import type { components } from "@api/nucleic";
import { useEffect, useState } from "preact/hooks";
import { catalogue } from "../shared/catalogue";
import { Classic, mount } from "./classic";

type Labs = components["schemas"]["Labs"];
type Lab = Labs["labs"][number];

const GRANT_NOTICE = 30 * 86400e3;

const t = catalogue(
  {
    title: "检测机构上报情况",
    sum: (silent: number, all: number) => `${all} 家检测机构中，有 ${silent} 家超过 24 小时没有上报结果。`,
    incomplete: "有服务器没有答复，列出的机构可能其实报过。",
    loading: "正在读取…",
    unknown: "暂时查不到。",
    none: "没有检测机构",
    lab: "检测机构",
    last: "最近一次上报",
    never: "近 30 天没有记录",
    silent: "请联系",
    grant: "授权到期",
    ending: "即将到期",
  },
  {
    title: "Labs' feeds",
    sum: (silent, all) => `Labs without a result for 24 hours: ${silent} of ${all}.`,
    incomplete: "A server did not answer, so a lab may wrongly look silent.",
    loading: "Loading…",
    unknown: "Not known at the moment.",
    none: "No labs",
    lab: "Lab",
    last: "Last result",
    never: "none on record in 30 days",
    silent: "silent",
    grant: "Grant ends",
    ending: "soon",
  },
);

export const labsPanel = () => mount(<LabsPanel />);

const endsSoon = (lab: Lab) => Date.parse(lab.grant_until ?? "") - time.now() < GRANT_NOTICE;

function LabsPanel() {
  const [answer, setAnswer] = useState<Labs | "failed">();
  useEffect(
    () => void read<Labs>("/v1/labs", null, { subsystem: "nucleic", limit: 5000 }).then(setAnswer, () => setAnswer("failed")),
    [],
  );
  if (!answer) return <p class="hint">{t.loading}</p>;
  return (
    <section id="labFeeds" class="panel">
      <h2>{t.title}</h2>
      {answer === "failed" ? <p class="hint">{t.unknown}</p> : <LabList {...answer} />}
    </section>
  );
}

function LabList({ labs, complete }: Labs) {
  const silent = labs.filter((lab) => lab.silent).length;
  return (
    <details open={silent > 0 || labs.some(endsSoon)}>
      <summary>{t.sum(silent, labs.length)}</summary>
      {!complete && <p class="hint">{t.incomplete}</p>}
      <Classic build={() => tableOf(labs)} />
    </details>
  );
}

function tableOf(rows: Lab[]) {
  const last = (lab: Lab) => [
    lab.last_result_at ? ui.when(lab.last_result_at) : t.never,
    " ",
    lab.silent && ui.tag("warn", t.silent),
  ];
  const grant = (lab: Lab) => [
    lab.grant_until && civilDay(Date.parse(lab.grant_until)),
    " ",
    endsSoon(lab) && ui.tag("warn", t.ending),
  ];
  return ui.table({
    id: "labs",
    caption: t.title,
    empty: t.none,
    rows,
    columns: [
      { label: t.lab, key: "lab" },
      { label: t.last, cell: last },
      { label: t.grant, cell: grant },
    ],
  });
}
