import { catalogue } from "../../shared/catalogue";

export const t = catalogue(
  {
    heading: (days: number) => `您在 ${days} 天内到达或途经`,
    list: (items: string[]) => items.join("、"),
    line: (source: string, days: string) => `${source}：${days}`,
    none: "已收到的数据中没有记录",
    incomplete: "不完整",
    withheld: (day: string) => `为保护隐私，${day} 之前的行程未显示。`,
    disputed: "（有异议）",
    starMeans: "* 该城市有风险区，不表示您去过风险区",
    riskUnknown: "? 该城市的风险情况不详",
    simEnding: (digits: string) => `尾号 ${digits}`,
    gaps: "部分日期缺少数据",
    noDataSince: (day: string) => `自 ${day} 起没有数据`,
    notMe: "不是我",
    disputeWarning: "这段行程将标为有异议，不能撤销。",
    dispute: "提出异议",
    cancel: "取消",
    privacy: "只有您和监护人能查看。行程不改变健康码的颜色，14 天后销毁。",
  },
  {
    heading: (days) => `Where you were in the last ${days} days`,
    list: (items) => items.join(", "),
    line: (source, days) => `${source}: ${days}`,
    none: "Nothing in the data received",
    incomplete: "Incomplete",
    withheld: (day) => `For privacy, days before ${day} are hidden. `,
    disputed: " (disputed)",
    starMeans: "* The city has a risk area. You need not have been in it",
    riskUnknown: "? The city's risk is not known",
    simEnding: (digits) => `…${digits}`,
    gaps: "Some days have no data",
    noDataSince: (day) => `no data since ${day}`,
    notMe: "Not me",
    disputeWarning: "The trip will be marked as disputed. You cannot undo this.",
    dispute: "Dispute",
    cancel: "Cancel",
    privacy: "Only you and a guardian can read this. A trip changes no colour, and is destroyed after 14 days.",
  },
);

export const sourceKinds = catalogue<Record<string, string>>(
  { mobile: "通信", rail: "铁路", air: "民航" },
  { mobile: "Telephone", rail: "Rail", air: "Air" },
);
