import { catalogue } from "../../shared/catalogue";

export const t = catalogue(
  {
    covid: "新冠疫苗",
    noCovidDoses: "本省没有您的新冠疫苗接种记录。",
    dose: (number: number) => `第 ${number} 剂`,
    others: "其他疫苗",
    hint: "接种安排以接种门诊为准。",
    masked: "本机登录前如有接种，已计入下表，但不逐条显示。",
    given: "接种记录",
    birthDate: "出生日期（只用于本次查询，不保存）",
    showDue: "查看应种疫苗",
    nextDose: (number: number, day: string) => `第 ${number} 剂，建议 ${day} 起接种`,
    unsettled: "有剂次的品种或日期不明确，请接种门诊核对",
  },
  {
    covid: "COVID-19",
    noCovidDoses: "The province has no record of a COVID-19 dose.",
    dose: (number) => `Dose ${number}`,
    others: "Other vaccines",
    hint: "Your clinic decides what is given.",
    masked: "Any doses from before this phone signed in are counted below, but not listed. ",
    given: "Doses",
    birthDate: "Birth date (it is not stored)",
    showDue: "Show what is due",
    nextDose: (number, day) => `Dose ${number}, recommended from ${day}`,
    unsettled: "The kind or day of a dose is unclear. Ask the clinic",
  },
);

export const courseStates = catalogue<Record<string, string>>(
  {
    overdue: "逾期",
    due: "应种",
    unknown: "无法判断",
    not_yet: "未到时间",
    complete: "已完成",
    aged_out: "超龄，不再补种",
    immune: "视为免疫",
    contraindicated: "禁忌",
  },
  {
    overdue: "Overdue",
    due: "Due",
    unknown: "Not known",
    not_yet: "Not yet",
    complete: "Complete",
    aged_out: "Too old to catch up",
    immune: "Immune",
    contraindicated: "Contraindicated",
  },
);

export const doseStates = catalogue<Record<string, string>>(
  { valid: "有效", too_early: "过早，不计入", extra: "程序外剂次", not_judged: "未判定" },
  { valid: "Valid", too_early: "Too early, does not count", extra: "Extra", not_judged: "Not judged" },
);

export const doseReasons = catalogue<Record<string, string>>(
  {
    age: "未到起始月龄",
    interval: "与上一剂间隔不足",
    live_vaccine: "与另一种活疫苗间隔不足",
    repeated: "重复记录",
    before_birth: "早于出生日期",
    not_in_schedule: "不在免疫规划程序内",
  },
  {
    age: "below the least age",
    interval: "too soon after the last dose",
    live_vaccine: "too soon after another live vaccine",
    repeated: "recorded twice",
    before_birth: "before the birth date",
    not_in_schedule: "not in the national schedule",
  },
);

export const remarks = catalogue<Record<string, string>>(
  {
    no_record: "本省没有您其他疫苗的记录，不等于未接种。可带接种证到接种门诊补录。",
    no_birth_date: "不知道出生日期，只列出记录。",
    birth_date_differs: "出生日期与证件号码不一致",
    stale: "最新的记录可能还没有到",
    cut: "部分记录暂时查不到",
  },
  {
    no_record:
      "The province has no record of other vaccines, which does not mean that none was given. A clinic enters them from your record.",
    no_birth_date: "Without a birth date the doses are only listed.",
    birth_date_differs: "The birth date is not that of the document",
    stale: "The newest doses may be missing",
    cut: "Some records are missing now",
  },
);
