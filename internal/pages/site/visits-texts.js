// The words of posters, the diary and consents to visits.
"use strict";

Object.assign(TEXTS.zh, {
  diary: "到访日记", diaryHint: "只保存在本机，14 天后删除。", emptyDiary: "清空日记", visitConsents: "接触提醒设置",
  visitsHint: "同意后，新冠疫情期间的记录加密保存 14 天，只用于查找与阳性者接触的人。被查到时会通知您，并可能被列入管控名单。不同意也能扫码，画面相同。撤回后，以前的记录不再被查到。",
  purposes: { venues: "上传我扫的场所", position: "打开健康码时上传位置（在医疗机构等场所未扫码时也会上传）" }, agreementWaits: "本机已同意，尚未确认，请再次同意", switchOn: "已同意", switchOff: "未同意", agreedElsewhere: "已在别处同意，本机不上传", withdrawalWaits: "本机已停止，撤回尚待确认", agreeVisits: "同意", withdrawVisits: "撤回同意",
  searchCounts: "本月排查公示", searchCount: (o, n, found, refused) => `${o}：排查 ${n} 次，查到 ${found} 人，被拒 ${refused} 次`, noSearchCounts: "本月没有排查",
});

Object.assign(TEXTS.en, {
  diary: "Diary", diaryHint: "It stays on this phone, for 14 days.", emptyDiary: "Empty the diary", visitConsents: "Being told of contacts",
  visitsHint: "If you agree, visits during an outbreak of COVID-19 are kept sealed for 14 days, only to find who was near a positive case. If you are found you are told, and may be put on a list. A scan looks the same either way. A withdrawal hides all earlier visits.",
  purposes: { venues: "Send the venues that I scan", position: "Send my position when I open my code (also in a clinic or the like, unless I scan its poster)" }, switchOn: "agreed", agreementWaits: "agreed here, but not confirmed; agree again", switchOff: "not agreed", agreedElsewhere: "agreed elsewhere; this phone sends nothing", withdrawalWaits: "stopped here; the withdrawal is not confirmed yet", agreeVisits: "Agree", withdrawVisits: "Withdraw",
  searchCounts: "This month's searches", searchCount: (o, n, found, refused) => `${o} - searches ${n}, found ${found}, refused ${refused}`, noSearchCounts: "There were none",
});
